package progress

import (
	"cmp"
	"slices"
	"time"
)

// This file decides how long the runner waits during one set. It has no clock and makes no calls.
//
// The runner reports events, such as "the wait for a leader has timed out". A History sums them up, and Timeouts
// derives the time for the next wait from it. The idea: a bank that may be right gets all its time, and a wait that has
// failed is not made twice in a set. The scenarios in testdata show how each event changes the limits.

// EventKind says what has happened. The comment of each kind names the fields of Event that it uses.
type EventKind string

// Events that concern the whole bank.
const (
	// BecameIdle: a wait for idle nodes has succeeded.
	BecameIdle EventKind = "became-idle"
	// IdleTimedOut: a wait for idle nodes has timed out.
	IdleTimedOut EventKind = "idle-timed-out"
	// TotalLimitReached: a wait has reached its total limit, although the bank was still making progress.
	TotalLimitReached EventKind = "total-limit-reached"
)

// Events that concern the clusters in Event.Clusters.
const (
	// ElectionTimedOut: the wait for their leader after a fault command has timed out.
	ElectionTimedOut EventKind = "election-timed-out"
	// NodeReturned: one of their nodes has come back.
	NodeReturned EventKind = "node-returned"
	// NotSeenReady: a wait has ended without seeing them ready for requests. A command that they refuse is tried
	// again.
	NotSeenReady EventKind = "not-seen-ready"
	// ProvedReady: they have committed a transfer.
	ProvedReady EventKind = "proved-ready"
)

// Events that concern the nodes in Event.Nodes.
const (
	// NodeUnresponsive: they have given no status during a whole wait.
	NodeUnresponsive EventKind = "node-unresponsive"
	// NodeResponsive: they answer again.
	NodeResponsive EventKind = "node-responsive"
	// StepDownTimedOut: they have not noticed in time that their cluster has no majority.
	StepDownTimedOut EventKind = "step-down-timed-out"
)

// Events that concern one command of the set, which may take several requests.
const (
	// CommandCommitted: it has committed at the time At.
	CommandCommitted EventKind = "command-committed"
	// CommandAnswered: it has ended with an answer, or the bank owed none.
	CommandAnswered EventKind = "command-answered"
	// CommandUnanswered: it began at the time At, and has ended without the answer that the bank owed.
	CommandUnanswered EventKind = "command-unanswered"
	// TriesUsedUp: it was sent as often as allowed, and had no effect.
	TriesUsedUp EventKind = "tries-used-up"
)

// Events that concern a stuck check: the long wait after a timeout that tells a stuck bank from a slow one.
const (
	// CheckFoundStuck: the check has seen no progress, although the nodes answered its polls at once.
	CheckFoundStuck EventKind = "check-found-stuck"
	// CheckInconclusive: the check has seen no progress, but the machine may have been too busy.
	CheckInconclusive EventKind = "check-inconclusive"
	// AllowAnotherStuckCheck: no check has blamed the bank so far, so the set may make another check.
	AllowAnotherStuckCheck EventKind = "allow-another-stuck-check"
	// MidflightSetStuck: the check has blamed the bank during a mid-flight set, which has therefore failed.
	MidflightSetStuck EventKind = "midflight-set-stuck"
)

// Event is something that has happened during a set, and that changes later waits. At counts from the start of the run.
type Event struct {
	Kind     EventKind
	At       time.Duration
	Clusters []int
	Nodes    []string
}

// History sums up the events of one set. The zero value stands for the start of a set. A History never changes: After
// returns a new one.
type History struct {
	// idleTimedOut is cleared when the nodes become idle.
	idleTimedOut      bool
	totalLimitReached bool

	// failedToElect are the clusters whose election has timed out, until one of their nodes returns.
	failedToElect []int
	notKnownReady []int

	unresponsive, failedToStepDown []string

	lastCommitAt time.Duration
	// unansweredSince is the start of the first command since the last answer, or 0 if the last command had an answer.
	unansweredSince time.Duration
	triesUsedUp     bool

	// failedCheck is CheckFoundStuck or CheckInconclusive, or "" if no stuck check has failed.
	failedCheck         EventKind
	midflightSetIsStuck bool
}

// After returns the history with one more event.
func (h History) After(event Event) History {
	switch event.Kind {
	case BecameIdle:
		h.idleTimedOut = false
	case IdleTimedOut:
		h.idleTimedOut = true
	case TotalLimitReached:
		h.totalLimitReached = true

	case ElectionTimedOut:
		h.failedToElect = with(h.failedToElect, event.Clusters)
	case NodeReturned:
		h.failedToElect = without(h.failedToElect, event.Clusters)
	case NotSeenReady:
		h.notKnownReady = with(h.notKnownReady, event.Clusters)
	case ProvedReady:
		h.notKnownReady = without(h.notKnownReady, event.Clusters)

	case NodeUnresponsive:
		h.unresponsive = with(h.unresponsive, event.Nodes)
	case NodeResponsive:
		h.unresponsive = without(h.unresponsive, event.Nodes)
	case StepDownTimedOut:
		h.failedToStepDown = with(h.failedToStepDown, event.Nodes)

	case CommandCommitted:
		h.lastCommitAt = event.At
	case CommandAnswered:
		h.unansweredSince = 0
	case CommandUnanswered:
		h.unansweredSince = cmp.Or(h.unansweredSince, event.At)
	case TriesUsedUp:
		h.triesUsedUp = true

	case CheckFoundStuck, CheckInconclusive:
		h.failedCheck = event.Kind
	case AllowAnotherStuckCheck:
		if h.failedCheck == CheckFoundStuck {
			h.failedCheck = "" // an inconclusive check stays, because another one would only be inconclusive too
		}
	case MidflightSetStuck:
		h.midflightSetIsStuck = true

	default:
		panic("unknown kind of event: " + event.Kind)
	}
	return h
}

// with returns a copy of a list that has each of the added values once.
func with[T comparable](list, added []T) []T { return append(without(list, added), added...) }

// without returns a copy of a list that has none of the removed values.
func without[T comparable](list, removed []T) []T {
	return slices.DeleteFunc(slices.Clone(list), func(value T) bool { return slices.Contains(removed, value) })
}

// NodesBecameIdle reports whether the last wait for idle nodes has succeeded. It is also true before the first one.
func (h History) NodesBecameIdle() bool { return !h.idleTimedOut }

// MidflightSetIsStuck reports whether the bank has proved to be stuck in a set that injects faults while transfers are
// under way. Such a set then skips its further requests and faults.
func (h History) MidflightSetIsStuck() bool { return h.midflightSetIsStuck }

// HasFailedStuckCheck reports whether the long retries after a timeout have ended without success in this set, because
// the bank was stuck or the machine too busy to tell. No further timeout is then followed by such retries.
func (h History) HasFailedStuckCheck() bool { return h.failedCheck != "" }

// StuckCheckWasInconclusive reports whether the long retries after a timeout have ended without telling a stuck bank
// from a busy machine.
func (h History) StuckCheckWasInconclusive() bool { return h.failedCheck == CheckInconclusive }

// GaveUpOnBusyBank reports whether paxbank has stopped waiting for a bank that may only have been slow: a wait reached
// its total time limit despite progress, or the retries after a timeout could not tell a stuck bank from a busy
// machine.
func (h History) GaveUpOnBusyBank() bool { return h.totalLimitReached || h.StuckCheckWasInconclusive() }

// IdleTimeoutNeedsCheck reports whether the last wait for idle nodes has timed out, and a longer wait could still tell
// a stuck bank from a slow one. It could not if one has already failed, or a wait has reached its total limit.
func (h History) IdleTimeoutNeedsCheck() bool {
	return h.idleTimedOut && !h.HasFailedStuckCheck() && !h.totalLimitReached
}

// UnresponsiveNodes returns the nodes that have given no status during a whole wait, and have not answered since.
func (h History) UnresponsiveNodes() []string { return h.unresponsive }

// FailedToStepDown reports whether a node has once failed to notice in time that its cluster has no majority.
func (h History) FailedToStepDown(id string) bool { return slices.Contains(h.failedToStepDown, id) }

// FailedToElect reports whether the wait for a cluster's leader has timed out, and none of its nodes has returned
// since.
func (h History) FailedToElect(cluster int) bool { return slices.Contains(h.failedToElect, cluster) }

// ClustersNotKnownReady returns the clusters that a wait has not seen ready, and that have committed no transfer since.
// They may refuse a command only because it came too early.
func (h History) ClustersNotKnownReady() []int { return h.notKnownReady }

// AllowsRetries reports whether a command that had no effect by its deadline is sent again. It is not once a command of
// the set has used up all its tries.
func (h History) AllowsRetries() bool { return !h.triesUsedUp }

// CommittedAfter reports whether the last commit came after the given time of the run.
func (h History) CommittedAfter(at time.Duration) bool { return h.lastCommitAt > at }

// TimeWithoutAnswer returns for how long the bank has answered no command, at the given time of the run.
func (h History) TimeWithoutAnswer(now time.Duration) time.Duration {
	return now - cmp.Or(h.unansweredSince, now)
}
