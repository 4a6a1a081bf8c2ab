package runner

import (
	"context"
	"slices"
	"time"

	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/readiness"
	"paxbank/client/record"
)

// idleWaiter waits until the nodes are idle. That means, in each cluster with a majority:
//
//   - There is a leader.
//   - All live nodes have applied the same entries, and have no more work.
//   - Every two-phase commit has ended, unless it has to wait for a cluster without a majority.
//
// Each wait returns its problems, and the caller decides whether to record them.
type idleWaiter struct {
	// roundTrip is the longest time for which the proxy delays a message and its answer.
	roundTrip time.Duration

	traits     *bankTraits
	nodes      *nodeStates
	control    *nodeControl
	record     *recorder
	limits     *waitLimits
	exits      *exitMonitor
	responsive *responsiveNodes
	poller     *poller
	prompter   *electionPrompter
	unfinished *unfinishedTransfers
	decisions  *decisionWaiter
	checker    *stuckChecker
	replicas   *replicaStuckChecker

	// finalIndex has the applied index of each node when the bank was found idle after the last command. It is nil
	// before that, and after a timeout.
	finalIndex map[string]uint64
	// finalTracker is that of the same wait, or nil.
	finalTracker *readiness.IdleTracker
}

// idleWaitKind has what differs between the waits for idle nodes at different points of a set.
type idleWaitKind struct {
	isEndOfSet bool
	// blockedAfter matters if a cluster has no majority, so that transfers in other clusters cannot finish. The wait
	// ends once these transfers have not changed for so long.
	blockedAfter time.Duration
	// problemKind is the kind of problem that the wait returns if it times out.
	problemKind record.ProblemKind
}

// The points of a set at which the runner waits for idle nodes.
var (
	betweenCommands = idleWaitKind{blockedAfter: 500 * time.Millisecond, problemKind: record.NotIdle}
	atEndOfSet      = idleWaitKind{isEndOfSet: true, blockedAfter: 2 * time.Second, problemKind: record.NotIdleAtEnd}
	// afterAudit follows atEndOfSet, which has already given the blocked transfers their time.
	afterAudit = idleWaitKind{isEndOfSet: true, problemKind: record.NotIdleAtEnd}
)

// waitUntilIdle waits until coordinators have decided the transfers that they must abort, and the nodes are idle. If
// that times out, it checks whether the bank is stuck or only slow, and waits once more for a slow one. It returns the
// problems that these waits have found.
func (w *idleWaiter) waitUntilIdle(ctx context.Context, kind idleWaitKind) []record.Problem {
	// Allow a new stuck check, unless the bank is recorded as stuck already. A check takes 45 s, so a set normally
	// makes only one that sees no progress. But an earlier check may have found only a transfer that rightly waited for
	// a lock.
	if !w.record.saysBankIsStuck() {
		w.limits.addToHistory(progress.AllowAnotherStuckCheck)
	}
	w.nodes.markNodesOutOfReachAsBehind()

	decisionProblems := w.decisions.waitForDecisions(ctx)
	setHasProblems := w.record.hasProblems() || len(decisionProblems) > 0

	firstWaitProblems := w.pollUntilIdle(ctx, kind, setHasProblems)
	wasOnlySlow, stuckProblems := w.replicas.checkAllClusters(ctx) // does nothing unless the wait has timed out
	if !wasOnlySlow {
		return slices.Concat(decisionProblems, firstWaitProblems, stuckProblems)
	}

	// The first timeout does not count against a slow bank. Wait once more for whatever else the bank had left to do.
	w.retryUnresponsiveNodes(ctx)
	secondWaitProblems := w.pollUntilIdle(ctx, kind, setHasProblems)
	return slices.Concat(decisionProblems, secondWaitProblems, stuckProblems)
}

// pollUntilIdle polls the nodes until they are idle, or have made no progress for 10 s. It notes the result for later
// waits, and returns a problem after a timeout. It does not find out whether the bank is stuck or only slow.
func (w *idleWaiter) pollUntilIdle(ctx context.Context, kind idleWaitKind, setHasProblems bool) []record.Problem {
	if ctx.Err() != nil {
		return nil
	}
	w.exits.recordCrashes()

	polls := w.newIdlePolls(kind)
	if kind == afterAudit && w.finalTracker != nil { // reads that have changed no log need no new wait
		polls.observer.tracker.GoOnFrom(w.finalTracker)
	}
	timeout := w.limits.shortenedIfShrinking(progress.Idle, setHasProblems) + w.roundTrip
	result := w.poller.pollUntil(ctx, timeout, polls.owedBy, polls.poll)
	w.finalIndex, w.finalTracker = nil, nil
	if !result.timedOut() {
		if kind.isEndOfSet {
			w.finalIndex, w.finalTracker = polls.observer.appliedIndex, &polls.observer.tracker
		}
		w.limits.addToHistory(progress.BecameIdle)
		w.unfinished.noteBankIsIdle(kind.isEndOfSet)
		return result.problems
	}

	w.noteTimeout(polls)
	return append(result.problems, w.timeoutProblem(kind, polls, result))
}

// hasMovedOn reports whether a node has applied further entries since the bank was found idle after the last command.
func (w *idleWaiter) hasMovedOn(report nodeReport) bool {
	index, wasIdle := w.finalIndex[report.state.ID]
	return wasIdle && report.state.AppliedIndex > index
}

// noteTimeout notes for the later waits and commands of the set that a wait for idle nodes has timed out, which
// clusters were still busy, and which node gave no status.
func (w *idleWaiter) noteTimeout(polls *idlePolls) {
	w.limits.addToHistory(progress.IdleTimedOut)
	w.limits.retryRefusalsIn(polls.busyClusters...)

	if id := polls.observer.unresponsiveNode; id != "" {
		w.limits.addEventsToHistory(progress.Event{Kind: progress.NodeUnresponsive, Nodes: []string{id}})
	}
}

// timeoutProblem returns the problem for a wait for idle nodes that has timed out.
func (w *idleWaiter) timeoutProblem(kind idleWaitKind, polls *idlePolls, result pollResult) record.Problem {
	// 10 s are too short to tell a wrong bank from a slow one, unless the bank has shown another bug. A run that only
	// searches for a smaller failing set (Shrinking) needs no certainty.
	timeoutSuffices := w.checker.bankHasOtherBug() || w.limits.settings.Shrinking

	return record.Problem{
		Kind:   kind.problemKind,
		Reason: polls.timeoutReason,
		// No cluster is named if only two-phase commits were left, because those concern several clusters.
		Clusters:     w.nodes.clusterIDs(polls.busyClusters...),
		Inconclusive: !timeoutSuffices || result.wasCutShort,
		Text:         result.timeoutText,
	}
}

// newIdlePolls returns the state of one wait for idle nodes, before its first poll.
func (w *idleWaiter) newIdlePolls(kind idleWaitKind) *idlePolls {
	observer := &workObserver{
		allowance:    w.unfinished.whatMayStayOpen(),
		tracker:      readiness.IdleTracker{NodesReportIdleness: w.traits.nodesReportIdleness},
		appliedIndex: map[string]uint64{},

		traits: w.traits, nodes: w.nodes, control: w.control, exits: w.exits, responsive: w.responsive,
	}
	return &idlePolls{
		isEndOfSet:     kind.isEndOfSet,
		blockedAfter:   kind.blockedAfter,
		roundTrip:      w.roundTrip,
		promptSchedule: readiness.NewPromptSchedule(readiness.FirstPromptDelay),

		nodes: w.nodes, limits: w.limits, prompter: w.prompter, observer: observer,
	}
}

// retryUnresponsiveNodes asks the nodes again that gave no status during an earlier wait, and reports whether any of
// them answers now. Later waits include such a node again, which matters because it may be the leader of its cluster.
func (w *idleWaiter) retryUnresponsiveNodes(ctx context.Context) (anyAnswered bool) {
	ctx, cancel := context.WithTimeout(ctx, quickTryTimeout)
	defer cancel()

	ids := w.limits.history().UnresponsiveNodes()
	for i, status := range w.control.statuses(ctx, ids) {
		if status != nil {
			w.limits.addEventsToHistory(progress.Event{Kind: progress.NodeResponsive, Nodes: []string{ids[i]}})
			anyAnswered = true
		}
	}
	return anyAnswered
}
