package replicas

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/states"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/record"
)

// A fault can excuse the lag of every single node. It never excuses a lost commit.

// Reason says why nodes had to have a commit.
type Reason int

// The reasons.
const (
	// Acknowledged: one of them has executed it.
	Acknowledged Reason = iota
	// Served: the node has answered it, or a read that shows it.
	Served
	// Applied: the node reports the applied index of one that has it.
	Applied
)

// Loss says that some nodes all lack what one of them has to have.
type Loss struct {
	Reason Reason
	Nodes  []*record.Node
	// Item has a balance on the first of Nodes that shows the loss by itself; 0 if only several do together.
	Item int64
}

// Lost returns the loss of a cluster, or nil.
func (p *Progression) Lost(cluster int) *Loss {
	nodes := lists.Filtered(p.x.NodesOfCluster[cluster], (*record.Node).Complete)
	// Without faults every node has to have everything.
	if len(nodes) == 0 || !faults.Disturbs.In(&p.x.Set.Set) || slices.ContainsFunc(p.x.Set.Problems, notAtRest) {
		return nil
	}
	s := p.serviceOf(cluster)
	// The node that has served most comes first, since it lacks only what is lost.
	slices.SortStableFunc(nodes, func(a, b *record.Node) int { return len(s.byNode[b.ID]) - len(s.byNode[a.ID]) })
	holders := lists.Filtered(nodes, func(n *record.Node) bool { return p.canHave(n, s.byAny) })
	if len(holders) == 0 {
		return p.loss(Acknowledged, s.byAny, nodes...)
	}
	for _, n := range nodes {
		if !p.canHave(n, s.byNode[n.ID]) {
			return p.loss(Served, s.byNode[n.ID], n)
		}
		if !slices.Contains(holders, n) && p.claimsAsMuch(n, holders) {
			return p.loss(Applied, s.byAny, n)
		}
	}
	return nil
}

// notAtRest reports whether a problem leaves open that nodes were still applying what they had answered, or were not where
// the events say.
func notAtRest(problem record.Problem) bool {
	return slices.Contains([]record.ProblemKind{"", record.NotIdle, record.NotIdleAtEnd, record.NotExecuted, record.Stopped}, problem.Kind)
}

// claimsAsMuch reports whether a node that was live throughout has applied as many entries as some others, by its own word.
func (p *Progression) claimsAsMuch(n *record.Node, others []*record.Node) bool {
	steady := p.state.Live(n.ID) && !p.bounds[n.ID].restarted
	_, outdated := p.x.Set.Outdated[n.ID]
	notAhead := func(other *record.Node) bool { return other.AppliedIndex > 0 && other.AppliedIndex <= n.AppliedIndex }
	return steady && !outdated && lists.All(others, notAhead)
}

// canHave reports whether the balances of a node can contain some commits.
func (p *Progression) canHave(n *record.Node, commits vouched) bool {
	return len(commits) == 0 || states.Decide(p.Transfers, p.having(n, commits)) != states.Impossible
}

// having returns the balances of a node that may lag, but not behind some commits.
func (p *Progression) having(n *record.Node, commits vouched) []states.Node {
	inTwoPhaseCommit := n.Prepared+n.Locks+n.Decided > 0
	has := func(transfer int) bool {
		return commits[transfer] && !(inTwoPhaseCommit && p.Transfers[transfer].Cross)
	}
	return p.Show(n, Standing{Undecided: anyTransfer, Has: has}).Parts
}

// maxLossSteps bounds the search for the item of a loss. Each item takes a step for each transfer.
const maxLossSteps = 1 << 24

func (p *Progression) loss(reason Reason, commits vouched, nodes ...*record.Node) *Loss {
	loss := &Loss{Reason: reason, Nodes: nodes}
	for _, part := range p.having(nodes[0], commits) {
		changes := part.Changes
		items := slices.Sorted(maps.Keys(changes))
		for _, item := range items[:min(len(items), maxLossSteps/len(p.Transfers))] {
			part.Changes = map[int64]int64{item: changes[item]}
			if states.Decide(p.Transfers, []states.Node{part}) == states.Impossible {
				loss.Item = item
				return loss
			}
		}
	}
	return loss
}
