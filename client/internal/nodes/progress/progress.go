// Package progress has the one rule for waiting on a bank. It takes what was observed over time, and answers: go on
// waiting, done, stuck, or cannot tell.
//
// A bank gets nearer to what is awaited if a node stores or applies an entry that its cluster had when the wait began, has
// fewer open transactions than before, or if another command of the set is executed. Each of these can happen only so
// often. A stuck bank can make any number of elections and new entries. So elections do not count, and new entries only
// as far as they can be the backlog of paxbank's own requests.
package progress

import "time"

// Answer is the decision about a wait.
type Answer int

// The answers.
const (
	Waiting Answer = iota
	Done
	// Stuck is the only answer that may fail a set.
	Stuck
	CannotTell
)

const (
	// StuckAfter is the usual Limits.Stall of a watch. It is far longer than an election.
	StuckAfter = 45 * time.Second
	// Extension is how many times as long as a watch any wait can last while the bank gets nearer.
	Extension = 4

	// promptStatus is below any usual election timeout. Nodes that need longer for their status may lack the
	// processor time for an election.
	promptStatus = 100 * time.Millisecond
	// promptWhileLed replaces it while every cluster has a leader. Nodes that keep their leaders are not starved.
	promptWhileLed = 250 * time.Millisecond

	// entriesPerRequest is what a cross-shard transfer takes: its prepare, its decision and its end.
	entriesPerRequest = 3
	// backlogStep is the number of new entries that count as one step nearer. It is more than a bank writes that only logs
	// the two long attempts of a watch, and never answers them.
	backlogStep = 2*entriesPerRequest + 1

	// graceLooks keeps one slow look from using up a Look.Grace.
	graceLooks = 5
)

// HowToStop ends the progress line of a long wait. The command line recognises such a line by it.
const HowToStop = "(Ctrl-C stops the run)"

// Limits end a wait.
type Limits struct {
	// Stall is how long the bank may get no nearer, and Total how long the wait may last in any case.
	Stall, Total time.Duration
	// Watch says that Stall is long enough to call a bank stuck. Only the time counts then in which all nodes were quick
	// to answer, since a right bank may be starved.
	Watch bool
	// Backlog is the number of requests that the bank may have queued, and not yet logged, when the wait begins.
	Backlog uint64
}

// Node is one answer to Status.
type Node struct {
	ID              string
	Cluster         int
	Answered, Ready bool
	Took            time.Duration
	Stored, Applied uint64 // log indexes
	Open            uint64 // locks, undo records and unfinished two-phase commits
}

// Look is one observation.
type Look struct {
	// Elapsed is the time since the last look, of which the observer meant to sleep for Paused.
	Elapsed, Paused time.Duration
	Done            bool
	Nodes           []Node
	// Executed counts the commands of the set that the bank has executed so far.
	Executed int64
	// Grace, if not 0, is a shorter Limits.Stall: what is missing now has had a whole wait before.
	Grace time.Duration
}

// Wait adds up the looks of one wait.
type Wait struct {
	Limits
	// Elapsed is the whole time. Of that since the bank last got nearer, all nodes answered at once for Prompt.
	Elapsed, Prompt time.Duration
	// Grace is that of the look that has ended the wait early, or 0.
	Grace time.Duration

	slow     time.Duration  // the rest of the time since then
	looks    int            // since then
	goals    map[int]uint64 // by cluster: the highest index in the first answers of its nodes
	best     map[string]Node
	executed int64
}

// Begin returns a wait without looks.
func Begin(limits Limits) *Wait {
	return &Wait{Limits: limits, goals: map[int]uint64{}, best: map[string]Node{}}
}

// Add takes the next look, and decides.
func (w *Wait) Add(look Look) Answer {
	w.Elapsed += look.Elapsed
	w.looks++
	switch {
	case look.Done:
		return Done
	case w.nearer(look):
		w.Prompt, w.slow, w.looks = 0, 0, 0
	case w.Watch && prompt(look):
		w.Prompt += look.Elapsed
	default:
		w.slow += look.Elapsed
	}
	switch {
	case w.Prompt >= w.Stall:
		return Stuck
	case w.Left() <= 0:
		return CannotTell
	case look.Grace > 0 && w.slow >= look.Grace && w.looks >= graceLooks:
		w.Grace = look.Grace
		return CannotTell
	}
	return Waiting
}

// Left returns how long the wait goes on if no node answers any more.
func (w *Wait) Left() time.Duration { return min(w.Stall-w.slow, w.Total-w.Elapsed) }

// Outlasted reports whether a wait that has ended was cut short by its total limit.
func (w *Wait) Outlasted() bool { return w.Elapsed >= w.Total && max(w.Prompt, w.slow) < w.Stall }

func (w *Wait) nearer(look Look) bool {
	nearer := look.Executed > w.executed
	w.executed = look.Executed
	for _, n := range look.Nodes {
		if !n.Answered {
			continue
		}
		before, seen := w.best[n.ID]
		if !seen {
			w.goals[n.Cluster] = max(w.goals[n.Cluster], n.Stored, n.Applied)
			before = n
		}
		goal, best := w.goals[n.Cluster], before
		best.Stored = max(before.Stored, min(n.Stored, goal))
		best.Applied = max(before.Applied, min(n.Applied, goal)+w.workedOff(n.Applied, goal))
		best.Open = min(before.Open, n.Open)
		w.best[n.ID] = best
		nearer = nearer || best != before
	}
	return nearer
}

// workedOff returns how many of the entries that a node has applied beyond its goal count as backlog, in whole steps.
func (w *Wait) workedOff(applied, goal uint64) uint64 {
	beyond := max(applied, goal) - goal
	entries := min(beyond, w.Backlog*entriesPerRequest)
	return entries - entries%backlogStep
}

// prompt reports whether a look shows that neither the nodes nor the observer were held up.
func prompt(look Look) bool {
	var slowest time.Duration
	clusters, led := map[int]bool{}, map[int]bool{}
	for _, n := range look.Nodes {
		if !n.Answered {
			return false
		}
		if n.Ready {
			led[n.Cluster] = true
		}
		clusters[n.Cluster] = true
		slowest = max(slowest, n.Took)
	}
	allowed := promptStatus
	if len(led) == len(clusters) {
		allowed = promptWhileLed
	}
	return slowest <= allowed && look.Elapsed <= look.Paused+2*allowed
}
