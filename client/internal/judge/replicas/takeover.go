package replicas

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/states"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/record"
)

// This file finds out what a set leaves to the next.

// takeOver advances the history to the end of a set.
func (h *History) takeOver(set *record.Set) {
	p := Follow(indexed.New(set))
	h.balances = map[int64]int64{}
	for _, item := range p.Items() {
		if _, exists := p.x.OwnerAtEnd(item); exists {
			h.balances[item] = set.StartBalance(item)
		}
	}
	book(set, h.balances, set.Carried, 1)
	book(set, h.balances, set.Calls, 1)
	h.undecided, h.evident = p.undecided(), p.evident()
	h.openStage(p)

	before := h.nodes
	h.nodes = map[string]*replica{}
	for cluster, nodes := range p.x.NodesOfCluster {
		mistaken := lists.Filtered(nodes, p.mistaken)
		voters := p.voters(cluster, mistaken)
		if loss := p.Lost(cluster); loss != nil {
			mistaken = lists.Including(mistaken, loss.Nodes[0])
			if voters == nil && loss.Reason == Acknowledged {
				voters = loss.Nodes[:1]
			}
		}
		if voters != nil {
			h.adopt(p, cluster, voters)
		}
		for _, n := range nodes {
			h.nodes[n.ID] = h.replicaAfter(p, n, before[n.ID], slices.Contains(mistaken, n))
		}
	}
}

// replicaAfter returns what is known of a node after a set. before is nil after the first.
func (h *History) replicaAfter(p *Progression, n *record.Node, before *replica, mistaken bool) *replica {
	if !n.Complete() {
		return &replica{wrong: slices.Sorted(maps.Keys(p.x.Set.Deviations[n.ID]))}
	}
	r := &replica{balances: map[int64]int64{}, current: p.due(n), live: p.state.Live(n.ID)}
	maps.Copy(r.balances, n.Balances)
	r.wrong = slices.Sorted(maps.Keys(h.differing(p.x, n.ID, n.Balances)))
	if !mistaken {
		stillWrong := func(item int64) bool {
			_, was := p.x.Set.Deviations[n.ID][item]
			return was && !r.current
		}
		r.wrong = lists.Filtered(r.wrong, stillWrong)
	}
	switch {
	case r.current && p.undisturbed():
		r.earliest = len(h.stages)
	case before != nil && !before.rebuilds(p, n.ID):
		r.earliest = before.earliest
	}
	return r
}

// voters returns the nodes whose balances replace those of a cluster, if most are mistaken and no current one is right.
func (p *Progression) voters(cluster int, mistaken []*record.Node) []*record.Node {
	due := lists.Filtered(p.x.NodesOfCluster[cluster], p.due)
	answered := lists.Count(p.x.NodesOfCluster[cluster], (*record.Node).Complete)
	outweighed := 2*len(mistaken) <= answered || len(lists.Intersection(due, mistaken)) < len(due)
	voters := mistaken
	if len(due) > 0 {
		voters = due
	}
	onlySlow := func(n *record.Node) bool {
		return !p.undisturbed() && p.Possible(p.Show(n, Standing{Undecided: anyTransfer}))
	}
	if outweighed || slices.ContainsFunc(voters, onlySlow) {
		return nil
	}
	return voters
}

// adopt replaces the balances of a cluster by what some of its nodes show.
func (h *History) adopt(p *Progression, cluster int, voters []*record.Node) {
	h.unexplained = lists.Including(h.unexplained, cluster)
	for item, right := range h.balances {
		if home, _ := p.x.OwnerAtEnd(item); home == cluster {
			h.balances[item] = p.vote(voters, item, right)
		}
	}
}

// vote returns the right balance of an item if one of some nodes has it, and else that of most.
func (p *Progression) vote(nodes []*record.Node, item, right int64) int64 {
	votes, winner := map[int64]int{}, right
	for _, n := range nodes {
		balance := p.x.Balance(n, item)
		if balance == right {
			return right
		}
		votes[balance]++
		if votes[balance] > votes[winner] {
			winner = balance
		}
	}
	return winner
}

// mistaken reports whether a node shows what no right one can.
func (p *Progression) mistaken(n *record.Node) bool {
	s := p.standing(n)
	return n.Complete() && p.Former(n, s) == states.Impossible && !p.Possible(p.Show(n, s))
}

// standing is that of a node by the faults alone, under any rules.
func (p *Progression) standing(n *record.Node) Standing {
	due := p.due(n)
	return Standing{
		Bounded: p.FaultsExecuted(), WaitedFor: due || p.undisturbed(), Current: due,
		Undecided: func(transfer int) bool { return !due || n.Prepared > 0 || !p.connected(transfer) },
	}
}

// due reports whether a node has answered, and has to have all that its cluster has decided.
func (p *Progression) due(n *record.Node) bool {
	missed := p.bounds[n.ID].missed
	if m := p.x.Set.Midflight; m != nil { // its end is a barrier, and the runner has noted who may lag then
		_, outdated := p.x.Set.Outdated[n.ID]
		missed = slices.Contains(m.Lagging, n.ID) || missed && outdated
	}
	return n.Complete() && p.x.LiveAndConnected(n.ID) && slices.Contains(p.x.Set.QuorumAtEnd, n.Cluster) && !missed
}

// undisturbed reports whether all nodes have had the time to apply what they had to.
func (p *Progression) undisturbed() bool {
	return lists.All(p.x.Set.Problems, func(problem record.Problem) bool { return problem.Kind == record.NoStepDown })
}

// connected reports whether the clusters of a transfer can work together at the end.
func (p *Progression) connected(transfer int) bool {
	from, to := p.Clusters(transfer)
	a, b, working := &p.x.Topology.Clusters[from], &p.x.Topology.Clusters[to], p.x.Set.QuorumAtEnd
	return slices.Contains(working, a.ID) && slices.Contains(working, b.ID) && !p.x.Cuts.Apart(a, b)
}

// undecided returns the transfers with an outcome that may still be prepared in one of their clusters. A fault between two
// batches leaves none behind, unless it cuts links.
func (p *Progression) undecided() (calls []record.Call) {
	set := p.x.Set
	cut := faults.Cuts.In(&set.Set)
	prepared := slices.ContainsFunc(set.Nodes, func(n record.Node) bool { return n.Prepared > 0 })
	for i, t := range p.Transfers {
		unsettled := t.Cross && t.Fate != states.Open && t.Settled == states.Never
		interrupted := cut || set.Midflight != nil || i < len(p.carried)
		if unsettled && (prepared || interrupted && !p.connected(i)) {
			calls = append(calls, *p.Call(i))
		}
	}
	return calls
}

// maxEvident bounds the searches of evident. Further transfers stay open.
const maxEvident = 50

// evident returns the transfers of unknown outcome without which no execution gives the current nodes their balances. A
// bank that does not offer Resolve tells their outcome in no other way.
func (p *Progression) evident() map[indexed.Request]bool {
	var current []states.Node
	for _, id := range p.x.NodesWhere(p.due) {
		n := p.x.Node(id)
		current = append(current, p.Show(n, p.standing(n)).Parts...)
	}
	evident, candidates := map[indexed.Request]bool{}, states.Explain(p.Transfers, current).Committed
	for _, i := range candidates[:min(len(candidates), maxEvident)] {
		p.Transfers[i].Fate = states.Refused
		evident[indexed.RequestOf(p.Call(i))] = states.Decide(p.Transfers, current) == states.Impossible
		p.Transfers[i].Fate = states.Open
	}
	return evident
}

func anyTransfer(int) bool { return true }
