package replicas

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/states"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/record"
)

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

// Lost returns a committed transfer that is missing from all nodes of a cluster, from a node that has answered with it,
// or from a node that claims to have applied as much as those that have it. It returns nil if there is none, if the set
// has no faults, or if a problem of the run leaves that open.
func (p *Progression) Lost(cluster int) *Loss {
	set := p.index.Set
	nodes := lists.Filtered(p.index.NodesOfCluster[cluster], (*record.Node).Complete)
	hasFaults := faults.Disturbs.In(&set.Set) // without faults, every node has to have everything anyway
	if len(nodes) == 0 || !hasFaults || slices.ContainsFunc(set.Problems, hidesProgress) {
		return nil
	}

	// Put the node first that has served most, because it lacks only what is lost.
	served := findServed(p, cluster)
	slices.SortStableFunc(nodes, func(a, b *record.Node) int {
		return len(served.byNode[b.ID]) - len(served.byNode[a.ID])
	})

	holders := lists.Filtered(nodes, func(node *record.Node) bool { return canInclude(p, node, served.bySomeNode) })
	if len(holders) == 0 {
		return describeLoss(p, Acknowledged, served.bySomeNode, nodes...)
	}

	for _, node := range nodes {
		if !canInclude(p, node, served.byNode[node.ID]) {
			return describeLoss(p, Served, served.byNode[node.ID], node)
		}
		if !slices.Contains(holders, node) && claimsToBeAsFar(p, node, holders) {
			return describeLoss(p, Applied, served.bySomeNode, node)
		}
	}
	return nil
}

// hidesProgress reports whether a problem of the run leaves open that nodes were still applying what they had answered,
// or were not stopped when the record says so. Records of early releases have problems without a kind.
func hidesProgress(problem record.Problem) bool {
	kinds := []record.ProblemKind{"", record.NotIdle, record.NotIdleAtEnd, record.NotExecuted, record.Stopped}
	return slices.Contains(kinds, problem.Kind)
}

// claimsToBeAsFar reports whether a node was live and up to date throughout the set, and reports an applied index that
// is at least as high as that of each other node.
func claimsToBeAsFar(p *Progression, node *record.Node, others []*record.Node) bool {
	liveThroughout := p.state.Live(node.ID) && !p.bounds[node.ID].restarted
	_, laggedAtStart := p.index.Set.Outdated[node.ID]
	isNotAhead := func(other *record.Node) bool {
		return 0 < other.AppliedIndex && other.AppliedIndex <= node.AppliedIndex
	}
	return liveThroughout && !laggedAtStart && lists.All(others, isNotAhead)
}

// canInclude reports whether the balances of a node can include some commits. In doubt, it says yes.
func canInclude(p *Progression, node *record.Node, commits commitSet) bool {
	return len(commits) == 0 || states.Decide(p.Transfers, showWith(p, node, commits)) != states.Impossible
}

// showWith returns a node's final balance changes as input for the search for an execution. The node may lag in any
// way, but must have the given commits, except cross-shard ones while it reports an unfinished two-phase commit.
func showWith(p *Progression, node *record.Node, commits commitSet) []states.Node {
	isInTwoPhaseCommit := node.Prepared+node.Locks+node.Decided > 0
	mustHave := func(transfer int) bool {
		mayBeUnfinished := isInTwoPhaseCommit && p.Transfers[transfer].Cross
		return commits[transfer] && !mayBeUnfinished
	}
	return p.Show(node, Standing{Undecided: anyTransfer, Has: mustHave}).Parts
}

// maxLossSteps limits the search for an item that shows a loss. Each item takes one step for each transfer.
const maxLossSteps = 1 << 24

// describeLoss returns the loss of some commits on some nodes. It looks for one item that shows the loss on the first
// node.
func describeLoss(p *Progression, reason Reason, commits commitSet, nodes ...*record.Node) *Loss {
	for _, part := range showWith(p, nodes[0], commits) {
		items := slices.Sorted(maps.Keys(part.Changes))
		for _, item := range lists.First(items, maxLossSteps/len(p.Transfers)) {
			alone := part
			alone.Changes = map[int64]int64{item: part.Changes[item]}
			if states.Decide(p.Transfers, []states.Node{alone}) == states.Impossible {
				return &Loss{Reason: reason, Nodes: nodes, Item: item}
			}
		}
	}
	return &Loss{Reason: reason, Nodes: nodes}
}
