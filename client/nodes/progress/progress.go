// Package progress decides when a wait for a bank ends. It gets what each poll has seen, and answers: go on waiting,
// done, stuck, or cannot tell. It has no clock and makes no calls.
//
// A wait goes on as long as the bank makes progress. These count as progress:
//
//   - A node stores or applies a log entry that its cluster already had when the wait began.
//   - A node has fewer open transactions than at any time before in this wait.
//   - The bank executes another command of the set.
//
// Each of these can happen only a limited number of times. Elections and new log entries do not count, because a stuck
// bank can produce any number of them. The exception is new entries for requests that paxbank has sent before the wait.
package progress

import "time"

// Answer is the decision about a wait.
type Answer int

const (
	// Waiting means that the wait goes on.
	Waiting Answer = iota
	// Done means that the awaited condition holds.
	Done
	// Stuck means that the bank has made no progress, although its nodes answered every poll at once. It is the only
	// answer that may fail a set.
	Stuck
	// CannotTell means that the time is up, and the bank may only be slow.
	CannotTell
)

const (
	// StuckAfter is how long a bank must make no progress to count as stuck. It is far longer than an election.
	StuckAfter = 45 * time.Second
	// Extension limits a wait during which the bank does make progress: it may last so many times StuckAfter.
	Extension = 4

	// quickAnswer is below any usual election timeout. Nodes that need longer for their status may lack the processor
	// time for an election.
	quickAnswer = 100 * time.Millisecond
	// QuickAnswerWithLeaders replaces it while every cluster has a leader. Nodes that manage to keep their leaders are
	// evidently not short of processor time.
	QuickAnswerWithLeaders = 250 * time.Millisecond

	// entriesPerRequest is the most log entries for one transfer: its prepare, its decision and its end.
	entriesPerRequest = 3
	// backlogStep is the number of new entries that count as one step of progress. During the 45 s in which paxbank
	// tests whether a bank is stuck, it sends the same transfer up to two more times. A stuck bank may log both, which
	// makes 6 entries. That must not look like progress.
	backlogStep = 2*entriesPerRequest + 1

	// minPollsBeforeShortStall keeps a single slow poll from using up a Look.ShortStall.
	minPollsBeforeShortStall = 5
)

// Limits say when a wait is given up.
type Limits struct {
	// WithoutProgress is how long the bank may make no progress.
	WithoutProgress time.Duration
	// Total is how long the wait may last, even with progress.
	Total time.Duration
	// IsStuckCheck says that WithoutProgress is long enough for the answer Stuck. Only the time in which all nodes
	// answered quickly counts towards that answer, because a right bank may get no processor time.
	IsStuckCheck bool
	// Backlog is the number of requests that the bank may have in its queues, and not yet in its logs, when the wait
	// begins.
	Backlog uint64
	// Credit is for how long the nodes had answered quickly, without any progress, when a stuck check began. It counts
	// towards WithoutProgress.
	Credit time.Duration
}

// Node is what one node has answered to Status.
type Node struct {
	ID      string
	Cluster int
	// Answered is false if the call failed. Ready says that the node leads its cluster and takes requests.
	Answered, Ready bool
	// Took is the duration of the call.
	Took time.Duration
	// Overdue says that the call has not ended yet, and is no longer quick. Only a Stall uses it.
	Overdue bool
	// Stored and Applied are the indexes of the last log entries that the node has stored and applied.
	Stored, Applied uint64
	// Open counts the node's locks, undo records and unfinished two-phase commits.
	Open uint64
}

// Look is what one poll has seen.
type Look struct {
	// Elapsed is the time since the previous poll ended. Paused is the part of it that was a planned pause.
	Elapsed, Paused time.Duration
	// Done says that the awaited condition holds.
	Done  bool
	Nodes []Node
	// Executed counts the commands of the set that the bank has executed since the wait began.
	Executed int64
	// ShortStall replaces Limits.WithoutProgress if it is not 0. A poll sets it if an earlier wait has already used the
	// full time on the same bank, without success.
	ShortStall time.Duration
}

// Wait adds up the polls of one wait. It keeps two separate totals of the time since the last progress. One has the
// time in which all nodes answered the polls quickly, and when it reaches the limit, the bank is stuck. The other has
// all other time, and when it reaches the limit, the wait cannot tell. Only a stuck check (Limits.IsStuckCheck) uses
// the first total.
type Wait struct {
	Limits Limits
	// Elapsed is the duration of the wait so far.
	Elapsed time.Duration
	// TimeAnsweringAtOnce is the time since the last progress in which all nodes answered quickly.
	TimeAnsweringAtOnce time.Duration
	// ShortStall is the Look.ShortStall that has ended the wait early, or 0.
	ShortStall time.Duration

	// lackedLeader says that some poll has found a cluster without a leader. ledFor is the time since the last such poll.
	lackedLeader bool
	ledFor       time.Duration

	// otherTime is the rest of the time since the last progress, and polls the number of polls since then.
	otherTime time.Duration
	polls     int

	// goals has, by cluster, the highest log index that its nodes had when they first answered.
	goals map[int]uint64
	// best has, by node, the highest indexes up to the goal and the fewest open transactions that it has reported.
	best     map[string]Node
	executed int64
}

// Begin returns a wait that has had no poll yet.
func Begin(limits Limits) *Wait {
	return &Wait{Limits: limits, TimeAnsweringAtOnce: limits.Credit, goals: map[int]uint64{}, best: map[string]Node{}}
}

// Add takes the result of the next poll, and decides whether the wait goes on.
func (w *Wait) Add(look Look) Answer {
	w.Elapsed += look.Elapsed
	w.polls++
	if look.Done {
		return Done
	}

	w.ledFor += look.Elapsed
	if !allHaveLeaders(look) {
		w.lackedLeader, w.ledFor = true, 0
	}

	madeProgress := w.noteProgress(look)
	switch {
	case madeProgress:
		w.TimeAnsweringAtOnce = 0
		w.otherTime = 0
		w.polls = 0
	case w.Limits.IsStuckCheck && allAnsweredAtOnce(look):
		w.TimeAnsweringAtOnce += look.Elapsed
	default:
		w.otherTime += look.Elapsed
	}

	shortStallIsOver := look.ShortStall > 0 && w.otherTime >= look.ShortStall && w.polls >= minPollsBeforeShortStall
	switch {
	case w.TimeAnsweringAtOnce >= w.Limits.WithoutProgress:
		return Stuck
	case w.Left() <= 0:
		return CannotTell
	case shortStallIsOver:
		w.ShortStall = look.ShortStall
		return CannotTell
	}
	return Waiting
}

// NewLeadersFor returns for how long all clusters have had a leader, if one has had none earlier in the wait. It is 0
// otherwise.
func (w *Wait) NewLeadersFor() time.Duration {
	if !w.lackedLeader {
		return 0
	}
	return w.ledFor
}

// Left returns how much longer the wait goes on if no node answers any more.
func (w *Wait) Left() time.Duration {
	return min(w.Limits.WithoutProgress-w.otherTime, w.Limits.Total-w.Elapsed)
}

// ReachedTotalLimit reports whether a wait has ended by its total limit, while the bank was still making progress.
func (w *Wait) ReachedTotalLimit() bool {
	withoutProgress := max(w.TimeAnsweringAtOnce, w.otherTime)
	return w.Elapsed >= w.Limits.Total && withoutProgress < w.Limits.WithoutProgress
}

// noteProgress compares a poll with the earlier ones, and reports whether the bank has made progress: it has executed
// more commands, or a node has fewer open transactions, or has stored or applied more entries. Entries added since the
// first poll count only as far as requests from before the wait can explain them.
func (w *Wait) noteProgress(look Look) (madeProgress bool) {
	madeProgress = look.Executed > w.executed
	w.executed = look.Executed

	for _, node := range look.Nodes {
		if !node.Answered {
			continue
		}

		before, hasAnsweredBefore := w.best[node.ID]
		if !hasAnsweredBefore {
			w.goals[node.Cluster] = max(w.goals[node.Cluster], node.Stored, node.Applied)
			before = node
		}

		goal := w.goals[node.Cluster]
		best := before
		best.Stored = max(before.Stored, min(node.Stored, goal))
		best.Applied = max(before.Applied, min(node.Applied, goal)+w.backlogApplied(node.Applied, goal))
		best.Open = min(before.Open, node.Open)

		w.best[node.ID] = best
		madeProgress = madeProgress || best != before
	}
	return madeProgress
}

// backlogApplied returns how many of a node's applied log entries above the index goal count as progress. goal is the
// highest index that its cluster had when the wait began. Only requests that were queued by then (Limits.Backlog)
// count, with up to 3 entries each.
//
// The result is rounded down to a multiple of 7. So with 10 queued requests, 20 entries above goal count as 14.
func (w *Wait) backlogApplied(applied, goal uint64) uint64 {
	beyondGoal := max(applied, goal) - goal
	entries := min(beyondGoal, w.Limits.Backlog*entriesPerRequest)
	return entries - entries%backlogStep
}

// allAnsweredAtOnce reports whether a poll shows a machine that is not overloaded: all nodes answered quickly, and
// paxbank itself was not held up either.
func allAnsweredAtOnce(look Look) bool {
	var slowest time.Duration
	for _, node := range look.Nodes {
		if !node.Answered {
			return false
		}
		slowest = max(slowest, node.Took)
	}

	allowed := quickAnswer
	if allHaveLeaders(look) {
		allowed = QuickAnswerWithLeaders
	}
	return slowest <= allowed && look.Elapsed <= look.Paused+2*allowed
}

// allHaveLeaders reports whether each cluster of a poll has a node that leads it.
func allHaveLeaders(look Look) bool {
	clusters, clustersWithLeader := map[int]bool{}, map[int]bool{}
	for _, node := range look.Nodes {
		clusters[node.Cluster] = true
		if node.Ready {
			clustersWithLeader[node.Cluster] = true
		}
	}
	return len(clustersWithLeader) == len(clusters)
}
