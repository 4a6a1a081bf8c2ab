package runner

import (
	"context"
	"slices"
	"strings"
	"time"

	"paxbank/client/nodes/session"
	"paxbank/client/nodes/stall"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file is the part of the stallWatcher for calls such as Reset and Database, which no wait announces. Such a call
// has a deadline of its own, and its time counts towards no stuck check.

// hungCalls is what the watcher knows of such calls.
type hungCalls struct {
	// facts are those of the latest call that has hung, or nil. isShown says that the user has seen them.
	facts   *record.Stall
	isShown bool
	// progressAt is stallWatcher.lastProgress at the time of the facts. Later progress outdates them.
	progressAt int64
}

// followCalls looks for a call that hangs, shows what is due, and reports whether there is one. The caller holds the
// lock.
func (w *stallWatcher) followCalls(ctx context.Context, now time.Duration) bool {
	calls := lists.Filtered(w.sampler.connections.OpenCalls(), func(c session.OpenCall) bool { return c.Silence >= stall.Noticed })
	if len(calls) == 0 {
		w.calls.isShown = false
		return false
	}

	oldest := calls[0]
	hangs := func(id string) bool {
		return slices.ContainsFunc(calls, func(c session.OpenCall) bool { return c.Node == id && c.Method == oldest.Method })
	}
	ids := lists.Filtered(w.facts.ids, hangs)
	for _, id := range ids {
		const wantsLocks = false
		w.sampler.ask(ctx, id, wantsLocks)
	}
	if oldest.Silence < longWait {
		return false
	}

	facts := &record.Stall{For: record.Duration(oldest.Silence), Awaited: strings.Join(ids, " ") + " to finish the call " + oldest.Method}
	for _, id := range ids {
		facts.Nodes = append(facts.Nodes, w.facts.node(id, situation{running: ids}, now))
	}
	w.calls.facts, w.calls.progressAt = facts, w.lastProgress.Load()

	const failsIn, isSlow = 0, false
	w.display.showStall(facts, failsIn, isSlow)
	if oldest.Silence >= stall.Shown && !w.calls.isShown && !w.loss.isLost() {
		w.calls.isShown = true
		w.showUnlessTooMany(facts, failsIn)
	}
	return true
}

// recordHungCall writes the facts of a call that has hung into a record that has no other stall. It does so only if a
// call has kept the set from running as written, or the set was interrupted.
func (w *stallWatcher) recordHungCall(set *record.Set, interrupted bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	callHasFailed := slices.ContainsFunc([]record.ProblemKind{record.Stopped, record.NoState, record.NotReset}, set.HasProblem)
	hasFacts := w.calls.facts != nil && w.calls.progressAt == w.lastProgress.Load()
	if set.Stall == nil && hasFacts && (callHasFailed || interrupted) {
		set.Stall = w.calls.facts
		set.Stall.Hung = true
	}

	// A node that does not even show its state after a stall still hangs, also if a busy machine leaves that unproven.
	if set.Stall != nil && set.HasProblem(record.NoState) {
		set.Stall.Hung = true
	}
}
