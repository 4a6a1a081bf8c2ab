package runner

import (
	"context"
	"slices"
	"time"

	"paxbank/client/internal/nodes/control"
	"paxbank/client/internal/nodes/timeouts"
	"paxbank/client/record"
)

// idleMoment says at which point of a set the runner waits for idle nodes.
type idleMoment struct {
	isEndOfSet bool
	// blockedAfter matters if a cluster has no majority, so that transfers in other clusters cannot finish. The wait
	// ends once these have not changed for so long.
	blockedAfter time.Duration
}

// The moments at which the runner waits for idle nodes.
var (
	betweenCommands = idleMoment{blockedAfter: 500 * time.Millisecond}
	atEndOfSet      = idleMoment{isEndOfSet: true, blockedAfter: 2 * time.Second}
	// afterAudit follows atEndOfSet, which has already given the blocked transfers their time.
	afterAudit = idleMoment{isEndOfSet: true}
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

	traits     *bankTraits          // what is known about the kind of bank
	nodes      *nodeStates          // which nodes are live, and which clusters have a majority
	control    *nodeControl         // configures, connects and queries the nodes
	record     *recorder            // the record of the set
	limits     *waitLimits          // how long waits may last, given how earlier ones have ended
	exits      *exitMonitor         // notices crashed nodes
	responsive *responsiveNodes     // the live nodes that have not crashed, and still answer
	poller     *poller              // polls the nodes until a condition holds
	prompter   *electionPrompter    // sends the reads that make some banks elect a leader
	unfinished *unfinishedTransfers // the transfers for which the bank may still hold locks
	decisions  *decisionWaiter      // waits for coordinators to abort
	checker    *stuckChecker        // makes stuck checks: 45 s of further tries after a timeout
	replicas   *replicaStuckChecker // gives lagging nodes and held locks a further 45 s
}

// waitUntilIdle waits until coordinators have decided the transfers that they must abort, and the nodes are idle. If
// that times out, it checks whether the bank is stuck or only slow, and waits once more for a slow one. It returns the
// problems that these waits have found.
func (w *idleWaiter) waitUntilIdle(ctx context.Context, moment idleMoment) []record.Problem {
	// A stuck check is a further 45 s of tries after a timeout. To save time, a set makes no more of them after the
	// first that has seen no progress. That check may have ended without blaming the bank, because its transfer was
	// rightly waiting for a lock. It must then not keep this wait from making its own.
	if !w.record.saysBankIsStuck() {
		w.limits.addToHistory(timeouts.AllowAnotherStuckCheck)
	}
	w.nodes.markCutOffNodesAsBehind()

	undecided := w.decisions.waitForDecisions(ctx)
	setHasProblems := w.record.hasProblems() || len(undecided) > 0

	notIdle := w.pollUntilIdle(ctx, moment, setHasProblems)
	wasOnlySlow, stuck := w.replicas.checkAllClusters(ctx)
	if wasOnlySlow {
		// The timeout above does not count against the bank then. Wait once more for whatever else it had left to do.
		w.retryUnresponsiveNodes(ctx)
		notIdle = w.pollUntilIdle(ctx, moment, setHasProblems)
	}
	return slices.Concat(undecided, notIdle, stuck)
}

// pollUntilIdle polls the nodes until they are idle, or have made no progress for 10 s. It notes the result for later
// waits, and returns a problem after a timeout. It does not find out whether the bank is stuck or only slow.
func (w *idleWaiter) pollUntilIdle(ctx context.Context, moment idleMoment, setHasProblems bool) []record.Problem {
	if ctx.Err() != nil {
		return nil
	}
	w.exits.recordCrashes()

	polls := w.newIdlePolls(moment)
	timeout := w.limits.timeout(timeouts.Idle, setHasProblems) + w.roundTrip
	result := w.poller.pollUntil(ctx, timeout, polls.poll)
	if result.timeout == "" {
		w.limits.addToHistory(timeouts.BecameIdle)
		w.unfinished.noteBankIsIdle()
		return result.problems
	}

	busyClusters := polls.latest.busyClusters
	w.limits.addToHistory(timeouts.IdleTimedOut)
	w.limits.addToHistory(timeouts.NotSeenReady, busyClusters...) // a command that they refuse is tried again
	if polls.unresponsiveNode != "" {
		event := timeouts.Event{Kind: timeouts.NodeUnresponsive, Nodes: []string{polls.unresponsiveNode}}
		w.limits.addEventsToHistory(event)
	}

	problem := record.Problem{
		Kind:   record.NotIdle,
		Reason: polls.reason,
		// No cluster is named if only two-phase commits were missing, because those concern several clusters.
		Clusters: w.nodes.clusterIDs(busyClusters...),
		// This wait is too short to tell a wrong bank from a slow one, unless the bank has shown another bug. A run
		// that only searches for a smaller failing set (Shrinking) needs no certainty.
		Inconclusive: !w.checker.bankHasOtherBug() && !w.limits.settings.Shrinking,
		Text:         result.timeout,
	}
	if moment.isEndOfSet {
		problem.Kind = record.NotIdleAtEnd
	}
	return append(result.problems, problem)
}

// newIdlePolls returns the state of one wait for idle nodes, before its first poll.
func (w *idleWaiter) newIdlePolls(moment idleMoment) *idlePolls {
	return &idlePolls{
		moment:    moment,
		roundTrip: w.roundTrip,
		allowance: w.unfinished.whatMayStayOpen(),

		traits:     w.traits,
		nodes:      w.nodes,
		control:    w.control,
		limits:     w.limits,
		exits:      w.exits,
		responsive: w.responsive,
		prompter:   w.prompter,

		logs:           control.IdleTracker{NodesReportIdleness: w.traits.statusHasQuietField},
		appliedIndex:   map[string]uint64{},
		promptSchedule: control.NewPromptSchedule(control.FirstPromptDelay),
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
			w.limits.addEventsToHistory(timeouts.Event{Kind: timeouts.NodeResponsive, Nodes: []string{ids[i]}})
			anyAnswered = true
		}
	}
	return anyAnswered
}
