package onnodes

import (
	"cmp"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/replicas"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/serial"
)

// This file derives, once, the facts that several checks need from the record of a test set. The record has the set's
// commands, the bank's answer to each request (a call), and the state that each node has reported at the end.
// From it follows, for example, which node stands for each cluster, and whether a transfer that timed out has happened.

// Evidence is what follows from the record of a set that ran on nodes. Checks read it, and never change it.
type Evidence struct {
	Set   *record.Set
	Index *indexed.Index

	// HasQuorum says, by cluster, whether the fault commands leave it a connected majority at the end.
	HasQuorum []bool
	// majorityAnswered says, by cluster, whether it has a quorum, and a majority has also reported its state. It can
	// differ from HasQuorum only if nodes have failed that no command has stopped.
	majorityAnswered []bool
	// MayLag names the live nodes that need not have caught up with their cluster. See nodesThatMayLag.
	MayLag []string
	// MostAdvanced has, by cluster, the node that has applied most log entries among the CurrentNodes, which must be up
	// to date. It stands for its cluster in most checks. It is nil if the cluster has no quorum or no current node.
	MostAdvanced []*record.Node
	// prepared has, by cluster, the transfers that the most advanced node has prepared and not decided.
	prepared []preparedTransfers

	// UnknownTransfers are the transfers whose outcome the client has not learned.
	UnknownTransfers []*record.Call
	// InferredOutcomes has what the final balances show of UnknownTransfers: outcome.Committed or outcome.Failed.
	InferredOutcomes map[*record.Call]outcome.Outcome
	// changes compares how the balances have changed with how the committed transfers change them.
	changes balanceChanges

	// The oracle predicts, from the commands of a test set alone, which results a correct bank may give. Predicted also
	// allows for the commands that have timed out in this run. Gather leaves both nil, and Check fills them in if the
	// set can be predicted.
	PredictedWithoutTimeouts *oracle.Expectation
	Predicted                *Prediction
	// commits tells the oracle between which faults each cluster has committed. It is nil if no prediction needs that.
	commits oracle.Commits

	// These are computed on first use, because many sets do not need them.
	progression func() *replicas.Progression           // how far each node must and can have come
	unfinished  func() *unfinishedTransfers            // what two-phase commit may leave open
	logIndexes  func() map[indexed.Request]serial.Hint // where the logs have each transfer
}

// Gather derives what the checks need from the record of a set that ran on nodes: which clusters have a quorum, their
// most advanced nodes, the nodes that may lag, and what the balances say of transfers without an answer. It makes no
// prediction.
func Gather(set *record.Set) *Evidence {
	ev := &Evidence{Set: set, Index: indexed.New(set)}
	ev.progression = lists.Lazy(func() *replicas.Progression { return replicas.Follow(ev.Index) })
	ev.unfinished = lists.Lazy(func() *unfinishedTransfers { return findUnfinished(ev.Index, ev.majorityAnswered) })
	ev.logIndexes = lists.Lazy(func() map[indexed.Request]serial.Hint { return findLogIndexes(ev) })

	// Each step uses what the steps before it have found.
	ev.commits = commitsByBatch(ev) // a batch is the commands between two faults
	ev.MayLag = nodesThatMayLag(ev)
	locateMovedItems(ev)

	for cluster := range set.Topology.Clusters {
		hasQuorum := slices.Contains(set.QuorumAtEnd, ev.Index.ClusterID(cluster))
		var mostAdvanced *record.Node
		if hasQuorum {
			mostAdvanced = highestApplied(ev.CurrentNodes(cluster))
		}

		ev.HasQuorum = append(ev.HasQuorum, hasQuorum)
		ev.majorityAnswered = append(ev.majorityAnswered, hasQuorum && majorityReported(ev.Index, cluster))
		ev.MostAdvanced = append(ev.MostAdvanced, mostAdvanced)
		ev.prepared = append(ev.prepared, preparedOn(mostAdvanced))
	}

	ev.UnknownTransfers = transfersWithoutOutcome(set)
	ev.changes = compareChanges(ev)
	ev.InferredOutcomes = inferOutcomes(ev)
	return ev
}

// CurrentNodes returns the nodes of a cluster that must have applied everything, and that have reported their state.
func (ev *Evidence) CurrentNodes(cluster int) []*record.Node {
	return lists.Filtered(ev.Index.NodesOfCluster[cluster], func(node *record.Node) bool {
		hasReportedState := node.Complete()
		return ev.mustBeCurrent(node) && hasReportedState
	})
}

// mustBeCurrent reports whether a node must have applied all that its cluster has committed, at the end of the set.
func (ev *Evidence) mustBeCurrent(node *record.Node) bool {
	return ev.Index.LiveAndConnected(node.ID) && !slices.Contains(ev.MayLag, node.ID)
}

// failedUnexpectedly reports whether a cluster should have a majority at the end, but too few of its nodes answered.
func (ev *Evidence) failedUnexpectedly(cluster int) bool {
	return ev.HasQuorum[cluster] && !ev.majorityAnswered[cluster]
}

// OutcomeOf returns what became of a call. For a transfer without an answer, that is what the final balances show, if
// they show anything. A read without an answer has failed.
func (ev *Evidence) OutcomeOf(call *record.Call) outcome.Outcome {
	if inferred, ok := ev.InferredOutcomes[call]; ok {
		return inferred
	}
	if call.Kind == record.ReadCall && !call.Outcome.Definite() {
		return outcome.Failed
	}
	return call.Outcome
}

// highestApplied returns the first of the nodes that have applied most log entries, or nil if there are no nodes.
func highestApplied(nodes []*record.Node) *record.Node {
	if len(nodes) == 0 {
		return nil
	}
	return slices.MaxFunc(nodes, func(a, b *record.Node) int { return cmp.Compare(a.AppliedIndex, b.AppliedIndex) })
}

// majorityReported reports whether a majority of a cluster's nodes is live at the end and has reported its state.
func majorityReported(index *indexed.Index, cluster int) bool {
	reported := lists.Count(index.NodesOfCluster[cluster], func(node *record.Node) bool {
		return slices.Contains(index.Set.LiveAtEnd, node.ID) && node.Complete()
	})
	return reported > len(index.Topology.Clusters[cluster].Nodes)/2
}

// transfersWithoutOutcome returns the transfers of a set whose outcome the client has not learned.
func transfersWithoutOutcome(set *record.Set) (calls []*record.Call) {
	for i := range set.Calls {
		if call := &set.Calls[i]; call.Command.Kind == testset.Transfer && !call.Outcome.Definite() {
			calls = append(calls, call)
		}
	}
	return calls
}

// locateMovedItems tells the index where the items are whose move to another cluster has no known outcome. If the
// current nodes of only one cluster list such an item, that cluster has it.
func locateMovedItems(ev *Evidence) {
	owners := ev.Index.Owners
	for _, item := range owners.Moved() {
		listingClusters := lists.Filtered(owners.AtEnd(item), func(cluster int) bool {
			return len(nodesThatList(ev.CurrentNodes(cluster), item)) > 0
		})
		if len(listingClusters) == 1 {
			owners.Seen(item, listingClusters[0])
		}
	}
}

// nodesThatList returns the nodes whose reported balances include an item.
func nodesThatList(nodes []*record.Node, item int64) []*record.Node {
	return lists.Filtered(nodes, func(node *record.Node) bool {
		_, listed := node.Balances[item]
		return listed
	})
}

func idsOf(nodes []*record.Node) []string {
	return lists.Map(nodes, func(node *record.Node) string { return node.ID })
}
