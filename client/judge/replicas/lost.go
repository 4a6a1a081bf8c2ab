package replicas

import (
	"maps"
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/judge/states"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file looks for a committed transfer that a fault has made a cluster lose. After faults, any single node may
// rightly lag, so checking each node alone would miss that.
//
// For example, item 1 starts with 10. The bank answers a transfer of 3 from it as committed, and then a link is cut. No
// node restarts. At the end, all three nodes of the cluster show 10. Each of them might be the one that lags, but the
// node that executed the transfer must show 7. So the commit is lost.
//
// Nodes report balances, and not transfers. A node therefore lacks a commit if package states finds no execution in
// which the node has applied that commit and ends with its balances.

// Reason says why nodes had to have a commit that they lack.
type Reason int

const (
	// Acknowledged means that the bank has answered the transfer as committed, so one of the nodes has executed it.
	Acknowledged Reason = iota
	// Served means that this very node has answered the transfer, or a read that shows it.
	Served
	// Applied means that the node reports as high an applied index as a node that has the transfer.
	Applied
)

// Loss says that some nodes all lack a commit that one of them has to have.
type Loss struct {
	Reason Reason
	Nodes  []*record.Node
	// Item is an item whose balance on the first node shows the loss. It is 0 if only several items show it together.
	Item int64
}

// FindLostCommit returns the first loss that it finds in a cluster. It tests three things, one for each Reason:
//   - Some node has all commits that the cluster's answers have shown.
//   - Each node has the commits that its own answers have shown.
//   - A node that claims to have applied as much as the nodes with all those commits has them too.
//
// It returns nil if all of that holds, if the set has no faults, or if a problem of the run leaves it open.
func (p *Progression) FindLostCommit(cluster int) *Loss {
	set := p.index.Set

	// Only a node that has reported its complete state can be compared.
	nodes := lists.Filtered(p.index.NodesOfCluster[cluster], (*record.Node).Complete)
	hasFaults := faults.Disturbs.In(&set.Set) // without faults, every node has to have everything anyway
	if len(nodes) == 0 || !hasFaults || slices.ContainsFunc(set.Problems, hidesProgress) {
		return nil
	}

	// A node has served a commit if one of its answers proves that it has applied the commit. The node that has served
	// most should be furthest ahead. Put it first, because what that node lacks shows the loss, and not mere lag.
	served := findServed(p, cluster)
	slices.SortStableFunc(nodes, func(a, b *record.Node) int {
		return len(served.byNode[b.ID]) - len(served.byNode[a.ID])
	})

	hasAll := func(node *record.Node) bool { return canInclude(p, node, served.bySomeNode) }
	nodesWithAll := lists.Filtered(nodes, hasAll)
	if len(nodesWithAll) == 0 {
		return describeLoss(p, Acknowledged, served.bySomeNode, nodes...)
	}

	for _, node := range nodes {
		if !canInclude(p, node, served.byNode[node.ID]) {
			return describeLoss(p, Served, served.byNode[node.ID], node)
		}
		if !slices.Contains(nodesWithAll, node) && claimsToBeAsFar(p, node, nodesWithAll) {
			return describeLoss(p, Applied, served.bySomeNode, node)
		}
	}
	return nil
}

// hidesProgress reports whether a problem of the run makes it uncertain how far the nodes have come: they may still
// have been applying what they had answered, or a fault command may not have stopped them. Records of early releases
// have problems without a kind.
func hidesProgress(problem record.Problem) bool {
	kinds := []record.ProblemKind{"", record.NotIdle, record.NotIdleAtEnd, record.NotExecuted, record.Stopped}
	return slices.Contains(kinds, problem.Kind)
}

// claimsToBeAsFar reports whether a node was live and up to date throughout the set, and has by its own report applied
// at least as many log entries as each of the others.
func claimsToBeAsFar(p *Progression, node *record.Node, others []*record.Node) bool {
	liveThroughout := p.state.Live(node.ID) && !p.bounds[node.ID].restarted
	_, laggedAtStart := p.index.Set.Outdated[node.ID]
	isNotAhead := func(other *record.Node) bool {
		reportsIndex := other.AppliedIndex > 0
		return reportsIndex && other.AppliedIndex <= node.AppliedIndex
	}
	return liveThroughout && !laggedAtStart && lists.All(others, isNotAhead)
}

// canInclude reports whether the balances of a node can include some commits. In doubt, it says yes.
func canInclude(p *Progression, node *record.Node, commits commitSet) bool {
	return len(commits) == 0 || p.Decide(describeWithCommits(p, node, commits)) != states.Impossible
}

// describeWithCommits describes a node for package states: its balances, and the demand that it has some commits. The
// node may lag in any other way.
func describeWithCommits(p *Progression, node *record.Node, commits commitSet) []states.Node {
	// While a node reports an unfinished two-phase commit, any cross-shard commit may be that one, and is not demanded.
	isInTwoPhaseCommit := node.Prepared+node.Locks+node.Decided > 0
	mustHave := func(transfer int) bool {
		mayBeUnfinished := isInTwoPhaseCommit && p.Transfers[transfer].Cross
		return commits[transfer] && !mayBeUnfinished
	}

	// Demand only these commits. Any cross-shard transfer may be in the balances as prepared and undecided.
	demands := Demands{MayBePrepared: anyTransfer, KnownToHave: mustHave}
	return p.ChangesOf(node, demands).ItemGroups
}

// maxLossSteps limits the search for an item that shows a loss. Each item takes one step for each transfer.
const maxLossSteps = 1 << 24

// describeLoss returns the loss of some commits on some nodes. It looks for one item that shows the loss on the first
// node.
func describeLoss(p *Progression, reason Reason, commits commitSet, nodes ...*record.Node) *Loss {
	for _, part := range describeWithCommits(p, nodes[0], commits) {
		items := slices.Sorted(maps.Keys(part.Changes))
		for _, item := range lists.First(items, maxLossSteps/len(p.Transfers)) {
			alone := part
			alone.Changes = map[int64]int64{item: part.Changes[item]}
			if p.Decide([]states.Node{alone}) == states.Impossible {
				return &Loss{Reason: reason, Nodes: nodes, Item: item}
			}
		}
	}
	return &Loss{Reason: reason, Nodes: nodes}
}
