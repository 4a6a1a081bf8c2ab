// Package stall decides when a bank has stalled: it owes something, and makes no progress. It serves nodes and consoles,
// and is pure. The caller looks at the bank a few times a second, and passes what it has seen to [Watch.Step].
package stall

import (
	"time"

	"paxbank/client/nodes/progress"
)

const (
	// Noticed is the time without progress after which a stall begins. Only then is it worth asking the nodes.
	Noticed = time.Second
	// Shown is the age at which the user gets the facts of a stall. That decides nothing.
	Shown = 5 * time.Second
	// slowShare says when slow answers have mattered: in a stall, they have taken one part in slowShare of a stuck check.
	slowShare = 10
)

// Observation is one look at a bank. Its times are on any one clock.
type Observation struct {
	Now time.Duration
	// ProgressAt is when the bank last made progress.
	ProgressAt time.Duration
	// IsOwed says that paxbank is waiting for something that a right bank brings about, and Since for how long.
	IsOwed bool
	Since  time.Duration

	// Only nodes have the rest. Owing are the clusters that are waited for, and Backlog is progress.Limits.Backlog.
	Owing   []int
	Look    progress.Look
	Backlog uint64
	Limits  Limits
}

// Limits say when a stall fails a set. A zero means never.
type Limits struct {
	// StuckCheck is the time without progress that makes a bank stuck. FailsAfter is when paxbank has seen that.
	StuckCheck, FailsAfter time.Duration
	// Silence is for how long a node may leave a call of Status unanswered.
	Silence time.Duration
}

// Finding is what follows from an observation.
type Finding struct {
	// Begins and Lasts say whether a stall has begun with this observation, or before it.
	Begins, Lasts bool
	Age           time.Duration
	// Moved says that the bank has made progress by itself, as by catching up, so the stall begins anew.
	Moved bool
	// IsDue says that the stall has just become old enough to be shown.
	IsDue bool
	// IsSlow says that the nodes answer so slowly that the time does not count. SlowFor is how long they have.
	IsSlow  bool
	SlowFor time.Duration
	// FailsIn is how much longer the stall may last before the set fails, or 0 if it cannot fail the set.
	FailsIn time.Duration
	// Silent is a node that has passed Limits.Silence, or "".
	Silent string
}

// Watch follows the stalls of one set. The zero value is ready to use.
type Watch struct {
	times   progress.Stall
	current *period
	wasSlow bool
}

// period is one time without progress.
type period struct {
	progressAt, began, slowFor time.Duration
	isShown                    bool
}

// Step takes the next observation.
func (w *Watch) Step(o Observation) Finding {
	w.NoteProgress(o.ProgressAt)
	stillSince := max(o.ProgressAt, o.Since)

	switch {
	case w.current != nil && o.IsOwed:
		return w.follow(o)
	case w.current != nil: // the silence of a node goes on, since paxbank's own calls to that node take seconds
		w.times.Add(o.Look, nil, 0)
		return Finding{Lasts: true, Age: o.Now - w.current.began, Silent: w.silentNode(o)}
	case o.IsOwed && o.Now-stillSince >= Noticed:
		w.current = &period{progressAt: o.ProgressAt, began: stillSince}
		o.Look.Elapsed = 0
		w.times.Add(o.Look, nil, 0) // a node that has answered since an earlier stall is no longer silent
		return Finding{Begins: true, Age: o.Now - stillSince}
	}
	return Finding{}
}

// follow adds an observation to the current stall.
func (w *Watch) follow(o Observation) Finding {
	current := w.current
	moved := w.times.Add(o.Look, o.Owing, o.Backlog)
	if moved {
		*current = period{progressAt: current.progressAt, began: o.Now}
	}

	f := Finding{Lasts: true, Moved: moved, Age: o.Now - current.began, Silent: w.silentNode(o), FailsIn: w.failsIn(o)}
	if f.Age < Shown {
		return f
	}
	f.IsDue, current.isShown = !current.isShown, true
	if f.IsSlow = progress.IsSlow(o.Look); f.IsSlow {
		current.slowFor += o.Look.Elapsed
		w.wasSlow = w.wasSlow || current.slowFor >= o.Limits.StuckCheck/slowShare
	}
	f.SlowFor = current.slowFor
	return f
}

// longestSilence returns the node that has left a call of Status unanswered for the longest time, if that can fail the set.
func (w *Watch) longestSilence(o Observation) (id string, silence time.Duration) {
	for _, node := range o.Look.Nodes {
		if o.Limits.Silence > 0 && w.times.Silence(node.ID) > silence {
			id, silence = node.ID, w.times.Silence(node.ID)
		}
	}
	return id, silence
}

func (w *Watch) silentNode(o Observation) string {
	if id, silence := w.longestSilence(o); silence >= o.Limits.Silence {
		return id
	}
	return ""
}

func (w *Watch) failsIn(o Observation) time.Duration {
	if o.Limits.FailsAfter == 0 {
		return 0
	}

	left := o.Limits.FailsAfter
	for _, cluster := range o.Owing {
		left = min(left, o.Limits.FailsAfter-w.times.Time([]int{cluster}))
	}
	if id, silence := w.longestSilence(o); id != "" {
		left = min(left, o.Limits.Silence-silence)
	}
	return max(left, time.Second)
}

// NoteProgress takes the time of the last progress between two observations, and reports whether that has ended a stall.
func (w *Watch) NoteProgress(at time.Duration) (hasEnded bool) {
	if w.current == nil || w.current.progressAt == at {
		return false
	}
	w.current = nil
	w.times.Restart()
	return true
}

// NoteFault begins all counts anew after paxbank has changed the bank, which may have freed it.
func (w *Watch) NoteFault() { w.times = progress.Stall{} }

// End forgets the current stall.
func (w *Watch) End() { w.current = nil }

// Began returns when the current stall began, if there is one.
func (w *Watch) Began() (at time.Duration, lasts bool) {
	if w.current == nil {
		return 0, false
	}
	return w.current.began, true
}

// Credit returns for how long some clusters have made no progress, but at most limit, from which their time then goes on.
func (w *Watch) Credit(clusters []int, limit time.Duration) time.Duration {
	w.times.Cap(clusters, limit)
	return w.times.Time(clusters)
}

// WasSlow reports whether slow answers have kept some stall from being judged in time.
func (w *Watch) WasSlow() bool { return w.wasSlow }
