package runner

import (
	"cmp"
	"context"
	"slices"
	"time"

	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/rpc"
	"paxbank/client/support/lists"
	pb "paxbank/proto/paxbank/v1"
)

// workObserver asks the nodes what work they have left, once for each poll of a wait for idle nodes. It only gathers
// the facts, such as "c1 has no leader" or "n4 holds 2 locks". idlePolls decides from them whether the wait is over.
type workObserver struct {
	// allowance is how many locks and two-phase commits each cluster may keep open, because another cluster has no
	// majority.
	allowance openAllowance

	traits     *bankTraits
	nodes      *nodeStates
	control    *nodeControl
	exits      *exitMonitor
	responsive *responsiveNodes

	// The remaining fields last from one poll to the next.

	// tracker knows for how long the log and the open transactions of each node have stayed the same.
	tracker readiness.IdleTracker
	// appliedIndex has the last index that each node has reported as applied.
	appliedIndex map[string]uint64
	// unresponsiveNode is a node that has missed a poll and has not answered since, or "".
	unresponsiveNode string
}

// remainingWork is what one poll has seen of all clusters.
type remainingWork struct {
	// busyClusters lack a leader, or have a node that is still at work or gave no status.
	busyClusters []int
	// firstBusyClusterNeeds completes the words "waiting for", as in "a leader in c1".
	firstBusyClusterNeeds string
	// clustersToPrompt are the clusters that a read may help, because they lack a leader or a node lacks entries.
	clustersToPrompt []int
	lacksLeader      bool

	// openTransactions describes the first node that has unfinished two-phase commits, or is "".
	openTransactions string
	// someTransactionCouldFinish says that a node keeps more open than the allowance of its cluster explains.
	someTransactionCouldFinish bool
}

// allNodesAnswer reports whether the last node to miss a poll, if there was any, has answered since.
func (o *workObserver) allNodesAnswer() bool { return o.unresponsiveNode == "" }

// unchangedFor returns for how long the polls have seen no change in any log or open transaction.
func (o *workObserver) unchangedFor() time.Duration { return o.tracker.UnchangedFor() }

// observeAllClusters asks the nodes for their status, and returns the work that they have left. It skips a cluster that
// has no majority of nodes which can be expected to answer. It also notes in the bank's traits if a node reports itself
// as idle.
func (o *workObserver) observeAllClusters(ctx context.Context) (work remainingWork) {
	for cluster := range o.nodes.topology.Clusters {
		if !o.responsive.formMajorityIn(cluster) {
			continue
		}

		waitingFor := o.observeCluster(ctx, cluster, &work)
		if waitingFor != "" {
			work.busyClusters = append(work.busyClusters, cluster)
			work.firstBusyClusterNeeds = cmp.Or(work.firstBusyClusterNeeds, waitingFor)
		}
	}

	// Later waits then rely on the nodes' own word, and no longer take a log that stands still for an idle node.
	o.traits.noteReportsIdleness(o.tracker.NodesReportIdleness)
	return work
}

// observeCluster asks the nodes of one cluster for their status, and adds what they say to work. It returns what the
// cluster has left to do apart from two-phase commits, or "" if its nodes are idle and have equal logs.
func (o *workObserver) observeCluster(ctx context.Context, cluster int, work *remainingWork) (waitingFor string) {
	// Without cut links, the nodes in reach of the leader and the possible leaders are both simply the live nodes.
	inReach := o.nodes.nodesInReachOfLeader(cluster)
	relevant := slices.Concat(inReach, o.nodes.possibleLeaders(cluster))
	ids := lists.Filtered(o.responsive.inCluster(cluster), func(id string) bool { return slices.Contains(relevant, id) })

	statuses, silentNode := o.control.bank.PollForIdleness(ctx, &o.tracker, ids) // also updates the tracker
	if silentNode != "" {
		o.noteMissedPoll(ctx, silentNode)
		return statusOfNode + silentNode
	}
	if slices.Contains(ids, o.unresponsiveNode) {
		o.unresponsiveNode = "" // it has answered again
	}

	for _, status := range statuses {
		o.appliedIndex[status.GetNodeId()] = status.GetAppliedIndex()
		work.openTransactions = cmp.Or(work.openTransactions, readiness.DescribeOpenTransactions(status))
		work.someTransactionCouldFinish = work.someTransactionCouldFinish || o.allowance.isExceededBy(cluster, status)
	}

	if !slices.ContainsFunc(statuses, isReadyLeader) {
		work.lacksLeader = true
		work.clustersToPrompt = append(work.clustersToPrompt, cluster)
		return "a leader in " + o.nodes.clusterID(cluster)
	}

	mustBeEqual := lists.Filtered(statuses, func(status *pb.StatusReply) bool {
		id := status.GetNodeId()
		hearsLeader := slices.Contains(inReach, id) || isReadyLeader(status)
		return hearsLeader && !o.nodes.mayBeBehind.gaveUpAt(id, status.GetAppliedIndex())
	})
	waitingFor, lacksEntries := o.tracker.WhatKeepsBusy(o.nodes.clusterID(cluster), mustBeEqual)
	if lacksEntries {
		work.clustersToPrompt = append(work.clustersToPrompt, cluster)
	}
	return waitingFor
}

// noteMissedPoll remembers a node that gave no status as unresponsive, and records a crash if there was one.
func (o *workObserver) noteMissedPoll(ctx context.Context, id string) {
	o.exits.recordCrashes()

	waitIsEnding := rpc.CutShort(ctx) // the end of the wait cuts the call off, which is not the node's fault
	if !waitIsEnding {
		o.unresponsiveNode = id
	}
}
