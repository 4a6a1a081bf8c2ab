package runner

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/session"
	"paxbank/client/nodes/stall"
	"paxbank/client/record"
	"paxbank/client/record/events"
)

const (
	// stallTick is how often the watcher looks at the open waits. It is odd, so that in virtual time no tick falls on a
	// deadline.
	stallTick = 251 * time.Millisecond
	// locksDelay is the time without progress after which it asks for the locked items.
	locksDelay = stall.Shown - time.Second
	// maxShownStalls is how many stalls of one set the user is shown. A slow bank may have one at each command.
	maxShownStalls = 3
)

// stallWatcher follows all waits of a set, and carries out what package stall decides about them. It asks the nodes in
// a stall, shows the one countdown of the set, sends the facts when they are due, and keeps them for the record.
//
// Its methods may be called concurrently.
type stallWatcher struct {
	clock   runClock
	session *session.Session
	limits  *waitLimits
	loss    *setLoss
	display *progressDisplay
	sampler *statusSampler
	facts   *stallFacts
	// situation describes the bank as the set has left it. Only open calls it.
	situation func() situation

	// lastProgress is the time.Duration of the run at which the bank last made progress, or a fault command hit it.
	lastProgress atomic.Int64

	mu              sync.Mutex
	waits           map[*openWait]bool
	latestSituation situation
	watch           stall.Watch
	// stalledWaits are the waits that have said most about the latest stall.
	stalledWaits waitSummary
	// kept are the facts of the stall that has decided the set, or nil.
	kept *record.Stall
	// shown are the facts that the user has seen last, and shownUntil is the latest tick of their stall.
	shown       *record.Stall
	shownUntil  time.Duration
	calls       hungCalls
	shownStalls int
	// hungNode has left a call of Status unanswered for as long as a stuck check lasts, or is "".
	hungNode string
}

// situation is a copy of what the watcher needs to know of the runner's other parts.
type situation struct {
	// running are the nodes that should answer, and crashed those whose processes have ended by themselves.
	running, crashed []string
	// asksForProgress is false in the part of a set that asks only for safety.
	asksForProgress bool
	// canFail says that a stall can still fail the set. checksSilence says that a node without any answer can.
	canFail, checksSilence bool
}

// start lets the watcher work until stop is called.
func (w *stallWatcher) start(ctx context.Context) (stop func()) {
	stopTicking := inBackground(ctx, func(ctx context.Context) {
		previous := w.clock.now()
		for readiness.Pause(ctx, stallTick) {
			now := w.clock.now()
			w.tick(ctx, now, now-previous)
			previous = now
		}
	})
	return func() {
		stopTicking()
		w.sampler.calls.Wait()
	}
}

// noteProgress begins the time since the last progress anew.
func (w *stallWatcher) noteProgress() { w.lastProgress.Store(int64(w.clock.now())) }

// noteFault begins all counts anew after paxbank has changed the bank, which may have freed it. command is the fault
// command that has hit some clusters, or "".
func (w *stallWatcher) noteFault(command string, clusters []int) {
	w.noteProgress()
	w.sampler.forget()

	w.mu.Lock()
	defer w.mu.Unlock()
	w.watch.NoteFault()
	w.facts.noteFault(command, clusters)
}

// noteReadWithoutLeader begins the time of the clusters anew that have no leader, because the bank has answered a read.
// Such a bank may elect only when a transfer arrives.
func (w *stallWatcher) noteReadWithoutLeader(clusters []int) {
	w.mu.Lock()
	defer w.mu.Unlock()

	for _, cluster := range clusters {
		if !w.facts.hasLeader(cluster) {
			w.watch.Credit([]int{cluster}, 0)
		}
	}
}

// credit returns for how long some clusters have made no progress, but at most limit, from which the countdown then
// goes on.
func (w *stallWatcher) credit(clusters []int, limit time.Duration) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.endStallAfterProgress()
	return w.watch.Credit(clusters, limit)
}

// endStallAfterProgress ends the current stall if the bank has made progress since. The caller holds the lock.
func (w *stallWatcher) endStallAfterProgress() {
	if w.watch.NoteProgress(time.Duration(w.lastProgress.Load())) {
		w.display.events.Send(events.Recovered{})
	}
}

// tick looks at the open waits. elapsed is the time since the tick before.
func (w *stallWatcher) tick(ctx context.Context, now, elapsed time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.endStallAfterProgress()
	if w.loss.endsSet() {
		w.display.endWait()
		return
	}

	var open []awaited
	for wait := range w.waits {
		open = append(open, wait.awaited)
	}
	seen := w.observe(now, elapsed)
	if open == nil {
		found := w.watch.Step(seen)
		w.loseBySilence(found.Silent)
		if !w.followCalls(ctx, now) && !found.Lasts {
			w.display.endWait()
		}
		return
	}

	waits := summarize(open)
	if !waits.first.isOwed() {
		w.display.showExcusedWait(waits.first, now-max(seen.ProgressAt, waits.since))
		return
	}

	seen.IsOwed, seen.Since, seen.Owing = true, waits.since, waits.owing
	switch found := w.watch.Step(seen); {
	case found.Begins:
		w.stalledWaits = waits
		w.sample(ctx, 0)
	case found.Lasts:
		w.stalledWaits = waits.continuing(w.stalledWaits)
		w.sample(ctx, found.Age)
		w.follow(found, now)
	default:
		w.display.endWait()
	}
}

// observe returns the latest answers of the nodes, and the limits that hold now. The caller holds the lock.
func (w *stallWatcher) observe(now, elapsed time.Duration) stall.Observation {
	look := progress.Look{Elapsed: elapsed, Paused: stallTick}
	for _, id := range w.latestSituation.running {
		look.Nodes = append(look.Nodes, w.sampler.answerOf(id, w.facts.clusterOf[id]))
	}

	whole, deadline := w.limits.current().StuckCheck(), w.limits.settings.Deadline
	limits := stall.Limits{StuckCheck: whole}
	if w.latestSituation.canFail {
		// With a long deadline or a short stuck check, the tries of a command take longer than that check.
		limits.FailsAfter = max(whole, maxTries*deadline+max(lastTryTime(whole), deadline))
	}
	if w.latestSituation.checksSilence {
		limits.Silence = w.silenceLimit()
	}

	progressAt := time.Duration(w.lastProgress.Load())
	return stall.Observation{Now: now, ProgressAt: progressAt, Look: look, Backlog: w.session.Backlog(), Limits: limits}
}

// follow shows what is due in a stall that lasts. The caller holds the lock.
func (w *stallWatcher) follow(found stall.Finding, now time.Duration) {
	if found.Moved {
		w.display.events.Send(events.Recovered{})
	}
	if found.IsSlow {
		w.display.events.Send(events.SlowAnswers{})
	}
	w.loseBySilence(found.Silent)
	if w.loss.isLost() {
		found.FailsIn = 0
	}

	w.display.showStall(w.facts.headline(w.stalledWaits, found.Age), found.FailsIn, found.IsSlow && found.SlowFor >= time.Second)
	if found.IsDue {
		w.show(found.FailsIn)
	}
	if found.Age >= stall.Shown {
		w.shownUntil = now
	}
}

// loseBySilence declares the set lost by a node that has been silent for too long, unless id is "".
func (w *stallWatcher) loseBySilence(id string) {
	if id != "" && !w.loss.isLost() {
		w.hungNode = id
		w.keep()
		w.loss.declare()
	}
}

// sample asks the nodes again, in a stall of some age.
func (w *stallWatcher) sample(ctx context.Context, age time.Duration) {
	for _, id := range w.latestSituation.running {
		w.sampler.ask(ctx, id, age >= locksDelay)
	}
}

// silenceLimit is as long as a stuck check, or as a longer deadline: a user may hold a node in a debugger.
func (w *stallWatcher) silenceLimit() time.Duration {
	return max(w.limits.current().StuckCheck(), w.limits.settings.Deadline)
}

// show shows the facts of the current stall. A set that has broken the protocol need not wait any longer.
func (w *stallWatcher) show(failsIn time.Duration) {
	if w.loss.isLost() {
		return
	}
	if w.sampler.connections.HasViolations() {
		w.keep()
		w.loss.declare()
		failsIn = 0
	}

	w.shown = w.gather(w.latestSituation)
	w.showUnlessTooMany(w.shown, failsIn)
}

func (w *stallWatcher) showUnlessTooMany(facts *record.Stall, failsIn time.Duration) {
	w.shownStalls++
	if w.shownStalls <= maxShownStalls {
		shown := *facts
		shown.OffersStacks = w.facts.hasStacks()
		w.display.events.Send(events.Stalled{Set: w.display.setNumber, Topology: w.facts.topology, Facts: &shown, FailsIn: failsIn})
	}
}

// keepFacts keeps the facts of the current stall for the record, because it has decided the set.
func (w *stallWatcher) keepFacts() {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.endStallAfterProgress()
	w.keep()
}

// keep is keepFacts for a caller that holds the lock. The first stall that decides a set stays.
func (w *stallWatcher) keep() {
	if w.kept == nil {
		w.kept = w.gather(w.latestSituation)
	}
}

// gather returns the facts of the current stall, or nil if there is none. The caller holds the lock.
func (w *stallWatcher) gather(situation situation) *record.Stall {
	began, lasts := w.watch.Began()
	if !lasts {
		return nil
	}
	return w.facts.gather(w.stalledWaits, situation, began, w.clock.now())
}

// foundHungNode returns the node that has left a call of Status unanswered for as long as a stuck check lasts, or "".
func (w *stallWatcher) foundHungNode() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.hungNode
}

// recordIn writes into a record the facts of the stall that has decided the set, or else of one that has not ended.
// The stall ends with that.
func (w *stallWatcher) recordIn(set *record.Set, interrupted bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.endStallAfterProgress()
	set.SlowStall = w.watch.WasSlow()
	_, lasts := w.watch.Began()

	switch {
	case w.kept != nil:
		set.Stall = w.kept
		set.Stall.Hung = lasts || w.loss.endsSet()
	case lasts:
		set.Stall = w.gather(w.situation())
		set.Stall.Hung = interrupted
	case interrupted && w.shown != nil && w.clock.now()-w.shownUntil < stall.Shown:
		facts := *w.shown // the user has pressed Ctrl-C because of these
		facts.Nodes = slices.Clone(facts.Nodes)
		facts.Hung, facts.IsOver = true, true
		set.Stall = &facts
	}
	w.watch.End()
	w.display.forgetWait()
}
