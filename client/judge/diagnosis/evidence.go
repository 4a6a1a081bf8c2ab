package diagnosis

import (
	"maps"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/onnodes"
	"paxbank/client/judge/oracle"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file gathers the evidence: the facts about a failed set from which the rules (rule_*.go) work out its mistakes.
//
// Most of it is about how far each node should have come. Say a set has 10 calls, and n3 is failed after the fourth.
// Then n3 rightly lacks the last 6 calls, and its balances must be compared with the balances after 4 calls.

// violationOfTwoBalances is the field Call of the protocol violation in which a node reports two balances for one item.
const violationOfTwoBalances = "Balance, Database"

// evidence is what the rules know about a set that ran on nodes. No rule changes it.
//
// Calls are given by their position in the record, and clusters by their position in the topology.
type evidence struct {
	set   *record.Set
	index *indexed.Index
	nodes *onnodes.Evidence // nil if the set has no results

	rows       []testset.Expectation // of the expected file
	findings   []finding.Finding     // the results of all checks
	open       []int                 // the positions of the findings that are to be explained
	statements statements            // the reports on the wrong items; nil until the balances are explained
	// refutedByOtherSets has the mistakes that other sets of the run have ruled out.
	refutedByOtherSets Refuted
	// anyOrder accepts every answer that some order of the commands explains.
	anyOrder bool

	// replayable means that the record is complete enough to replay its calls. Otherwise the fields below are not set.
	replayable bool
	// prediction has the answers that the test set allows. It is nil for a set with mid-flight faults.
	prediction *oracle.Expectation
	// timeline says which nodes were live when, and how many calls each has applied.
	timeline *indexed.Timeline

	namedItems [][]int64 // by cluster: the items that the set's commands name, ascending
	isNamed    map[int64]bool
	// mayLag has the nodes that came back, and rightly have not caught up yet.
	mayLag map[string]bool
	// reportsTwoBalances has the nodes that contradict themselves, so that their balances prove nothing.
	reportsTwoBalances map[string]bool
	// undecided has, by node, the changes of prepared transfers that may rightly wait for a cluster out of reach.
	undecided map[string]amountByItem
}

// gatherEvidence returns the evidence of a failed set that ran on nodes. If the set cannot be replayed, the evidence
// has only the record, the findings and the index.
func gatherEvidence(f failure) *evidence {
	j := f.judgement
	e := &evidence{
		set: j.Set, nodes: j.Nodes, rows: j.Rows, findings: j.Findings, open: f.open, refutedByOtherSets: f.refuted,
	}
	e.anyOrder = e.set.Order == setting.Free && !e.hasMidflightFaults()
	if e.nodes == nil { // the set has not run to its end
		e.index = indexed.New(e.set)
		return e
	}
	e.index = e.nodes.Index

	requestsInTestSet := len(e.index.CommandOfCall)
	if allRequestsWereSent := len(e.set.Calls) == requestsInTestSet; !allRequestsWereSent {
		return e
	}
	if e.hasMidflightFaults() {
		// After a crash in mid-flight, the other nodes may have failed only because the crashed node was missing.
		e.replayable = len(e.set.Crashed) == 0
	} else {
		e.prediction = onnodes.Predict(e.set)
		e.replayable = e.prediction != nil
	}

	if e.replayable {
		e.gatherItems()
		e.gatherProgress()
		e.gatherUnreliableBalances()
	}
	return e
}

// gatherItems notes which items the set names.
func (e *evidence) gatherItems() {
	e.isNamed = map[int64]bool{}
	for i := range e.set.Calls {
		for _, item := range e.call(i).Command.Items() {
			e.isNamed[item] = true
		}
	}

	e.namedItems = make([][]int64, len(e.index.Topology.Clusters))
	for _, item := range slices.Sorted(maps.Keys(e.isNamed)) {
		if cluster, exists := e.index.OwnerAtEnd(item); exists {
			e.namedItems[cluster] = append(e.namedItems[cluster], item)
		}
	}
}

// gatherProgress notes for each node how many calls it must and may have applied, and whether it may lag.
func (e *evidence) gatherProgress() {
	e.timeline = e.index.Timeline()
	applied := e.timeline.Applied // by node: how many of the first calls it has applied, at least and at most

	// A node that may lag need not have applied any call. Its balances are examined only if a check blames the node.
	e.mayLag = map[string]bool{}
	for id := range e.index.ClusterOfNode {
		if slices.Contains(e.nodes.MayLag, id) || e.hadNoReasonToCatchUp(id) {
			e.mayLag[id] = true
			blamed := slices.ContainsFunc(e.open, func(i int) bool { return slices.Contains(e.findings[i].Nodes, id) })
			applied[id] = indexed.AppliedRange{AtLeast: 0, AtMost: applied[id].AtMost, MayHaveOldState: !blamed}
		}
	}

	// A node that is cut off may have applied the transfers that it has itself answered as committed.
	for i := range e.set.Calls {
		if c := e.call(i); c.Outcome == outcome.Committed && slices.Contains(e.index.CutOff, c.Node) {
			span := applied[c.Node]
			span.AtMost = max(span.AtMost, i+1)
			applied[c.Node] = span
		}
	}
}

// gatherUnreliableBalances notes where the balances of nodes cannot be taken as they are: what each node has changed
// for transfers that are still undecided, and which nodes have reported two balances for one item.
func (e *evidence) gatherUnreliableBalances() {
	e.undecided = map[string]amountByItem{}
	for i := range e.set.Nodes {
		e.undecided[e.set.Nodes[i].ID] = e.undecidedChanges(&e.set.Nodes[i])
	}

	e.reportsTwoBalances = map[string]bool{}
	for _, v := range e.set.Violations {
		if v.Call == violationOfTwoBalances {
			e.reportsTwoBalances[v.Node] = true
		}
	}
}

// hadNoReasonToCatchUp reports whether a node has come back and may still lag, because its cluster has committed
// nothing since. Only the lenient rules of judging allow that: a node may learn what it has missed with the next
// commit.
func (e *evidence) hadNoReasonToCatchUp(id string) bool {
	absences := e.timeline.Absences[id] // the times in which it was down or cut off
	n := e.index.Node(id)
	if absences == nil || !e.index.Lenient() || n == nil {
		return false
	}

	cluster := e.clusterOf(id)
	hasCaughtUp := n.AppliedIndex > 0 && lists.All(e.index.NodesOfCluster[cluster], func(peer *record.Node) bool {
		return peer.AppliedIndex <= n.AppliedIndex
	})
	if hasCaughtUp {
		return false
	}

	cameBack := absences[len(absences)-1].To
	return lists.All(e.transfersSince(e.namedItems[cluster], cameBack), func(call int) bool {
		// If the node has refused the transfer itself, it has acted as the leader, and a leader must have caught up.
		refusedByOtherNode := e.call(call).Outcome.WithoutEffect() && e.call(call).Node != id
		return refusedByOtherNode || !e.wasLive(id, call)
	})
}

// undecidedChanges returns what a node has changed for prepared transfers that may rightly stay undecided.
func (e *evidence) undecidedChanges(n *record.Node) amountByItem {
	cluster := e.clusterOf(n.ID)
	changes := amountByItem{}
	for _, row := range onnodes.PreparedEntries(n) {
		// A cluster without a majority cannot decide, so it may keep whatever it has prepared.
		if e.nodes.HasQuorum[cluster] && !e.nodes.MayStayPrepared(cluster, row) {
			continue
		}
		if row.Role == "coordinator" {
			changes[row.From] -= row.Amount
		} else {
			changes[row.To] += row.Amount
		}
	}
	return changes
}

// hasMidflightFaults reports whether the set has run with commands that inject faults while requests are under way. Its
// requests then overlap, and their answers cannot be predicted.
func (e *evidence) hasMidflightFaults() bool { return e.set.Midflight != nil }

// failedChecks returns the positions of the open findings of a kind that have failed.
func (e *evidence) failedChecks(kind *finding.Kind) []int {
	return lists.Filtered(e.open, func(i int) bool {
		return e.findings[i].Kind == kind && finding.Fails(e.findings[i])
	})
}

// clusterOf returns the cluster of a node.
func (e *evidence) clusterOf(node string) int { return e.index.ClusterOfNode[node] }

// clusterID returns the name of a cluster, such as "c1".
func (e *evidence) clusterID(cluster int) string { return e.index.Topology.Clusters[cluster].ID }

// firstNodeOf returns the node that the topology lists first in a cluster.
func (e *evidence) firstNodeOf(cluster int) string {
	return e.index.Topology.Clusters[cluster].Nodes[0].ID
}

// mustBeUpToDate reports whether a node must have all that its cluster has committed, at the end of the set.
func (e *evidence) mustBeUpToDate(n *record.Node) bool {
	return e.index.LiveAndConnected(n.ID) && !e.mayLag[n.ID]
}

// isComparable reports whether the balances of a node can be compared with a replay: it has reported them, without
// contradicting itself, and it is known how far it should have come.
func (e *evidence) isComparable(n *record.Node) bool {
	return n.Complete() && !e.progressIsUnknown(n) && !e.reportsTwoBalances[n.ID]
}

// balanceWithoutUndecided returns the balance of an item on a node, without the transfers that may rightly stay
// undecided.
func (e *evidence) balanceWithoutUndecided(n *record.Node, item int64) int64 {
	return e.index.Balance(n, item) - e.undecided[n.ID][item]
}

// isBehind reports whether a node that must be up to date is merely behind: it has applied fewer log entries than
// another node, and its cluster can have had its balances earlier. That takes a search, so it is false unless the set
// is small.
func (e *evidence) isBehind(n *record.Node) bool {
	mostAdvanced := e.nodes.MostAdvanced[e.clusterOf(n.ID)]
	appliedFewer := mostAdvanced != nil && n.AppliedIndex < mostAdvanced.AppliedIndex
	return appliedFewer && e.mustBeUpToDate(n) && e.isSmallSet() && e.nodes.HasPastState(n)
}

// fewestCallsApplied returns how many of the set's first calls a node must have applied.
func (e *evidence) fewestCallsApplied(n *record.Node) int { return e.timeline.Applied[n.ID].AtLeast }

// mostCallsApplied returns how many of the set's first calls a node can have applied.
func (e *evidence) mostCallsApplied(n *record.Node) int { return e.timeline.Applied[n.ID].AtMost }

// progressIsUnknown reports whether nothing is known about how far a node has come. It may even have the state of an
// earlier set.
func (e *evidence) progressIsUnknown(n *record.Node) bool {
	return e.timeline.Applied[n.ID].MayHaveOldState
}

// stalledWhileResponsive reports whether a wait of the runner has timed out although the nodes answered at once. A slow
// machine is then no excuse.
func stalledWhileResponsive(problem record.Problem) bool { return problem.Watched > 0 }

// The sizes of sets, in calls, above which the rules search less.
const (
	// maxCallsOfSmallSet is the size up to which all rival explanations are collected.
	maxCallsOfSmallSet = 500
	// ManyCalls is the size above which only the likeliest explanation of wrong balances is tested by a replay.
	ManyCalls = 5000
)

// isSmallSet reports whether the set has at most maxCallsOfSmallSet calls, which is few enough to collect all rival
// explanations.
func (e *evidence) isSmallSet() bool { return len(e.set.Calls) <= maxCallsOfSmallSet }

// isHugeSet reports whether the set has more than ManyCalls calls, so that repeated passes over them take too long.
func (e *evidence) isHugeSet() bool { return len(e.set.Calls) > ManyCalls }
