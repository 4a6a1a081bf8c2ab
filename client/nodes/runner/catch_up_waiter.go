package runner

import (
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/readiness"
	"paxbank/client/record"
	pb "paxbank/proto/paxbank/v1"
)

// promptsBeforeGivingUp is the number of reads after which the runner gives up on a recovered node that does not catch
// up. Only a bank that is allowed to wait for the next transfer gets such reads.
const promptsBeforeGivingUp = 2

// catchUpWaiter waits until a node that was away has applied the entries that it missed.
//
// The lenient rules (Options.Lenient) let a bank put that off until a request arrives. The waiter then sends reads, which
// are called prompts. If two prompts do not help, it gives up, because the node may catch up with the next transfer.
type catchUpWaiter struct {
	nodes      *nodeStates
	items      *itemLocations
	control    *nodeControl
	record     *recorder
	limits     *waitLimits
	exits      *exitMonitor
	responsive *responsiveNodes
	poller     *poller
	prompter   *electionPrompter
}

// waitForCatchUp waits until a node that has just come back has applied all entries that its cluster has committed. It
// returns a problem if the node does not. It returns nil at once if the node has crashed, its cluster has no majority,
// or no leader can reach it.
func (w *catchUpWaiter) waitForCatchUp(ctx context.Context, id string) []record.Problem {
	cluster := w.nodes.clusterOf[id]
	w.exits.recordCrashes()
	if !w.responsive.formMajorityIn(cluster) || w.nodes.exited[id] || !w.nodes.isInReachOfLeader(id) {
		return nil
	}

	began := time.Now()
	timeout := w.limits.shortenedIfShrinking(catchUpTimeout, w.record.hasProblems())
	result := w.poller.pollUntil(ctx, timeout, func() []int { return []int{cluster} }, w.newPoll(id))

	if w.nodes.mayBeBehind.gaveUpOn(id) {
		text := fmt.Sprintf("node %s did not catch up when %s was read, so it may do so with the next transfer",
			id, w.nodes.clusterID(cluster))
		return append(result.problems, w.noteNotCaughtUp(id, text))
	}
	if result.timedOut() {
		return append(result.problems, w.noteNotCaughtUp(id, result.timeoutText))
	}

	if wasInterrupted := ctx.Err() != nil; !wasInterrupted {
		w.record.note(noLine, "node %s caught up after %s", id, time.Since(began).Round(time.Millisecond))
	}
	return result.problems
}

// noteNotCaughtUp notes that the cluster of a node that has not caught up may not be ready for requests. It returns the
// problem for the record, with the given text.
func (w *catchUpWaiter) noteNotCaughtUp(id, text string) record.Problem {
	cluster := w.nodes.clusterOf[id]
	w.limits.retryRefusalsIn(cluster)

	clusters := w.nodes.clusterIDs(cluster)
	return record.Problem{Kind: record.NotCaughtUp, Clusters: clusters, Nodes: []string{id}, Text: text}
}

// newPoll returns a function that checks once whether a node has caught up with its leader. If the bank may put off
// catching up until a request comes, the function also sends reads. If two of them bring the node no further, it gives
// up on the node, and reports that it is done.
func (w *catchUpWaiter) newPoll(id string) readiness.Poll {
	cluster := w.nodes.clusterOf[id]
	possibleLeaders := w.nodes.possibleLeaders(cluster)
	promptSchedule := readiness.NewPromptSchedule(readiness.FirstPromptDelay)

	var lastApplied uint64
	promptsWithoutProgress := 0

	return func(ctx context.Context) (done bool, waitingFor string) {
		statuses := w.control.statuses(ctx, w.responsive.inCluster(cluster))
		node, leader := findNodeAndLeader(statuses, id, possibleLeaders)
		if leader != nil && readiness.CaughtUp(node, leader, statuses) {
			return true, ""
		}

		if w.prompter.promptIfDue(ctx, promptSchedule, []int{cluster}) {
			promptsWithoutProgress++
		}
		if leader == nil {
			return false, "a leader in " + w.nodes.clusterID(cluster)
		}
		if node == nil {
			return false, statusOfNode + id
		}

		if node.GetAppliedIndex() != lastApplied {
			lastApplied = node.GetAppliedIndex()
			promptsWithoutProgress = 0
		}
		if promptsWithoutProgress >= promptsBeforeGivingUp {
			w.nodes.giveUpOn(id, lastApplied)
			return true, ""
		}

		return false, fmt.Sprintf("node %s to catch up with %s (applied %d of %d)",
			id, leader.GetNodeId(), node.GetAppliedIndex(), leader.GetCommitIndex())
	}
}

// findNodeAndLeader picks two of a cluster's statuses: the status of the node with the given id, and the status of a
// ready leader among the possible leaders. Each is nil if there is none.
func findNodeAndLeader(statuses []*pb.StatusReply, id string, possibleLeaders []string) (node, leader *pb.StatusReply) {
	for _, status := range statuses {
		if isReadyLeader(status) && slices.Contains(possibleLeaders, status.GetNodeId()) {
			leader = status
		}
		if status.GetNodeId() == id {
			node = status
		}
	}
	return node, leader
}

// noteCommittedTransfers finds the clusters that have committed a transfer among some calls, and marks them as ready
// for requests. It also takes their nodes off the list of recovered nodes that may still lack log entries.
func (w *catchUpWaiter) noteCommittedTransfers(calls []record.Call) {
	for i := range calls {
		doubtfulNodesAndClusters := len(w.nodes.mayBeBehind) + len(w.limits.history().ClustersNotKnownReady())
		if doubtfulNodesAndClusters == 0 {
			return // this saves a pass over a large batch
		}

		call := &calls[i]
		if call.Command.Kind != testset.Transfer || call.Outcome != outcome.Committed {
			continue
		}

		clusters := w.items.routeOf(&call.Command).clusters
		w.limits.addToHistory(progress.ProvedReady, clusters...)
		w.nodes.noteCommitIn(clusters)
	}
}
