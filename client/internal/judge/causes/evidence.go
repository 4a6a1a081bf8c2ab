package causes

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// This file gathers the evidence: the facts about a failed set on which the rules work. A rule is a function that looks
// for one kind of mistake. Most rules compare the record with the model, a bank without replicas that replays the set.
//
// The timeline says how far each node should have come. The Span of a node bounds the calls that it has applied: at
// least the first From, and at most the first To. Its Absences are the times in which it was down or cut off before it
// came back. Under the lenient rules of judging, a node that comes back need not catch up until its cluster commits
// again.

// violationOfTwoBalances is the field Call of the protocol violation in which a node reports two balances for one item.
const violationOfTwoBalances = "Balance, Database"

// evidence is what the rules know about a set that ran on nodes. Nothing changes it after gatherEvidence.
//
// Calls are given by their position in the record, and clusters by their position in the topology.
type evidence struct {
	set   *record.Set
	index *indexed.Index
	nodes *onnodes.Evidence // nil if the set has no results

	rows       []testset.Expectation // of the expected file
	findings   []finding.Finding
	open       []int      // the positions of the findings that are to be explained
	statements statements // the reports on the wrong items
	refuted    Refuted    // the mistakes that other sets of the run have ruled out

	// replayable means that the record is complete enough for the model. Otherwise the fields below are not set.
	replayable bool
	// anyOrder accepts every answer that some order of the commands explains.
	anyOrder bool
	// prediction is nil for a set with mid-flight commands.
	prediction *oracle.Expectation
	timeline   *indexed.Timeline

	namedItems [][]int64 // by cluster: the items that the set names, ascending
	isNamed    map[int64]bool
	// mayLag has the nodes that came back, and rightly have not caught up yet.
	mayLag map[string]bool
	// reportsTwoBalances has the nodes that contradict themselves, so that their balances prove nothing.
	reportsTwoBalances map[string]bool
	// undecided has, by node, the changes of prepared transfers that may rightly wait for a cluster out of reach.
	undecided map[string]change
}

// gatherEvidence collects what the search for mistakes needs of a set that ran on nodes: its record, its findings and
// an index. It decides whether the set can be replayed, and if so notes the items that it names and how far each node
// should have come. anyOrder accepts every answer that some order of the commands explains.
func gatherEvidence(f failure, anyOrder bool) *evidence {
	j := f.judgement
	e := &evidence{
		set: j.Set, nodes: j.Nodes, rows: j.Rows, findings: j.Findings,
		open: f.open, statements: f.statements, refuted: f.refuted, anyOrder: anyOrder,
	}
	if e.nodes == nil && e.set.Unfinished == "" {
		e.nodes = onnodes.Gather(e.set)
	}
	if e.nodes == nil {
		e.index = indexed.New(e.set)
		return e
	}
	e.index = e.nodes.Index

	if len(e.index.CommandOfCall) != len(e.set.Calls) {
		return e
	}
	if e.midflight() {
		// After a crash in mid-flight, the other nodes may have failed only because that one was missing.
		e.replayable = len(e.set.Crashed) == 0
	} else {
		e.prediction = onnodes.Predict(e.set)
		e.replayable = e.prediction != nil
	}

	if e.replayable {
		e.gatherItems()
		e.gatherNodes()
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

// gatherNodes notes for each node how many calls it must and may have executed, whether it may lag, what it has changed
// for transfers that are still undecided, and whether it has reported two different balances for an item.
func (e *evidence) gatherNodes() {
	e.timeline = e.index.Timeline()
	spans := e.timeline.Applied

	e.mayLag = map[string]bool{}
	for id := range e.index.ClusterOfNode {
		if slices.Contains(e.nodes.MayLag, id) || e.sawNoCommitSinceRecovery(id) {
			e.mayLag[id] = true
			blamed := slices.ContainsFunc(e.open, func(i int) bool { return slices.Contains(e.findings[i].Nodes, id) })
			// It may have applied any number of calls up to To. It is compared with the model only if a check blames
			// it.
			spans[id] = indexed.AppliedRange{AtMost: spans[id].AtMost, MayHaveOldState: !blamed}
		}
	}

	// A node that is cut off may have applied what it has answered itself.
	for i := range e.set.Calls {
		if c := e.call(i); c.Outcome == outcome.Committed && slices.Contains(e.index.CutOff, c.Node) {
			span := spans[c.Node]
			span.AtMost = max(span.AtMost, i+1)
			spans[c.Node] = span
		}
	}

	e.undecided = map[string]change{}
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

// sawNoCommitSinceRecovery reports whether a node has come back under lenient rules, has not caught up, and has had no
// reason to, because its cluster has committed nothing since.
func (e *evidence) sawNoCommitSinceRecovery(id string) bool {
	absences := e.timeline.Absences[id]
	n := e.index.Node(id)
	if absences == nil || !e.index.Lenient() || n == nil {
		return false
	}

	cluster := e.clusterOf(id)
	notAhead := func(peer *record.Node) bool { return peer.AppliedIndex <= n.AppliedIndex }
	if n.AppliedIndex > 0 && lists.All(e.index.NodesOfCluster[cluster], notAhead) {
		return false
	}

	since := e.index.TransfersOf(e.namedItems[cluster], absences[len(absences)-1].To)
	return lists.All(since, func(i int) bool {
		refusedByOther := e.call(i).Outcome.WithoutEffect() && e.call(i).Node != id // a leader must have caught up
		return refusedByOther || !e.wasLive(id, i)
	})
}

// undecidedChanges returns what a node has changed for prepared transfers that may rightly stay undecided.
func (e *evidence) undecidedChanges(n *record.Node) change {
	cluster := e.clusterOf(n.ID)
	changes := change{}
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

// midflight reports whether the set has run with commands that inject faults while requests are under way. Its requests
// then overlap, and their answers cannot be predicted.
func (e *evidence) midflight() bool { return e.set.Midflight != nil }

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

// mustBeCurrent reports whether a node must have all that its cluster has committed, at the end of the set.
func (e *evidence) mustBeCurrent(n *record.Node) bool {
	return e.index.LiveAndConnected(n.ID) && !e.mayLag[n.ID]
}

// isComparable reports whether the balances of a node can be compared with the model: it has reported them, without
// contradicting itself, and it is known how far it should have come.
func (e *evidence) isComparable(n *record.Node) bool {
	return n.Complete() && !e.timeline.Applied[n.ID].MayHaveOldState && !e.reportsTwoBalances[n.ID]
}

// decidedBalance returns the balance of an item on a node, without the transfers that may rightly stay undecided.
func (e *evidence) decidedBalance(n *record.Node, item int64) int64 {
	return e.index.Balance(n, item) - e.undecided[n.ID][item]
}

// isBehind reports whether a node that must be current has applied fewer entries than another, and has a state that its
// cluster can have had.
func (e *evidence) isBehind(n *record.Node) bool {
	best := e.nodes.MostAdvanced[e.clusterOf(n.ID)]
	appliedFewer := best != nil && n.AppliedIndex < best.AppliedIndex
	return appliedFewer && e.mustBeCurrent(n) && e.isSmall() && e.nodes.HasPastState(n)
}

// The sizes of sets, in calls, above which the rules search less.
const (
	// smallSet is the size up to which all rival explanations are collected.
	smallSet = 500
	// ManyCalls is the size above which only the way of misapplying transfers that explains most balances is tried on
	// the model.
	ManyCalls = 5000
)

// isSmall reports whether the set has at most smallSet calls, which is few enough to collect all rival explanations.
func (e *evidence) isSmall() bool { return len(e.set.Calls) <= smallSet }

// isHuge reports whether the set has more than ManyCalls calls, so that repeated passes over them take too long.
func (e *evidence) isHuge() bool { return len(e.set.Calls) > ManyCalls }
