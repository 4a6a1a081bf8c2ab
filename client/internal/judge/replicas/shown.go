// Package replicas states a record in the terms of package states: the transfers of a set, how far each node must and can
// have come (Follow), and what it shows (Progression.Show). With kept balances, History joins the sets of a run.
package replicas

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/states"
	"paxbank/client/record"
)

// Standing says what can be demanded of a node at the end of a set.
type Standing struct {
	// Bounded: its faults were executed, so it has nothing that was sent while it was away.
	Bounded bool
	// WaitedFor: no wait for it has timed out, so it has what was settled while it was reached.
	WaitedFor bool
	// Current: it has all that its cluster has decided.
	Current bool
	// Has and Undecided are those of states.Node.
	Has, Undecided func(transfer int) bool
}

// Shown has all balances of a node. Each is in one of the parts, or in one of the counts.
type Shown struct {
	// Parts are for the rule. An item that may have been elsewhere is a part of its own, since it has followed other logs.
	Parts []states.Node
	// Disputed are the items that an earlier set has paid for.
	Disputed []int64
	// Foreign counts the changed balances of items that are not known to have been in its cluster.
	Foreign int
}

// Show sorts the balances of a node, and gives them the bounds that follow from its standing.
func (p *Progression) Show(n *record.Node, s Standing) (shown Shown) {
	cluster, whole := p.x.ClusterOfNode[n.ID], p.bounded(n, s)
	for _, item := range p.Items() {
		balance := p.x.Balance(n, item)
		change := balance - p.x.Set.StartBalance(item)
		home, exists := p.x.OwnerAtEnd(item)
		own := exists && home == cluster
		_, listed := n.Balances[item]
		_, disputed := slices.BinarySearch(p.x.Set.Disputed, item)
		switch {
		case own && (s.Current || !disputed && !p.moved[item]):
			whole.Changes[item] = change
		case own && disputed:
			shown.Disputed = append(shown.Disputed, item)
		case !listed: // nothing was collected
		case slices.Contains(p.x.Owners.Visited(item), cluster):
			alone := whole
			alone.Changes = map[int64]int64{item: change}
			alone.Since, alone.Current, alone.Has = 0, false, nil
			shown.Parts = append(shown.Parts, alone)
		case balance != p.x.Topology.Balance(item):
			shown.Foreign++
		}
	}
	if len(whole.Changes) > 0 {
		shown.Parts = append(shown.Parts, whole)
	}
	return shown
}

// bounded returns a node without balances.
func (p *Progression) bounded(n *record.Node, s Standing) states.Node {
	node := states.Node{
		ID: n.ID, Changes: map[int64]int64{}, Until: len(p.Transfers), Current: s.Current, Has: s.Has, Undecided: s.Undecided,
		Repeated: func(transfer int) bool { return n.Prepared > 0 || p.Call(transfer).Attempts > 1 },
	}
	if s.Bounded && !s.Current {
		node.Until = p.bounds[n.ID].until
	}
	if s.WaitedFor && n.Prepared == 0 { // otherwise the bank was not at rest, by its own word
		node.Since = p.bounds[n.ID].since
	}
	return node
}

// Items returns all items that the set names, that it inherits or that a node lists, ascending.
func (p *Progression) Items() []int64 {
	if p.items == nil {
		p.items = Items(p.x.Set)
	}
	return p.items
}

// Items is Progression.Items without a progression.
func Items(set *record.Set) []int64 {
	seen := map[int64]int64{}
	for _, calls := range [][]record.Call{set.Carried, set.Calls} {
		for i := range calls {
			if c := &calls[i].Command; calls[i].Kind != "read" {
				seen[c.From], seen[c.To], seen[c.Item] = 0, 0, 0
			}
		}
	}
	maps.Copy(seen, set.StartBalances)
	for i := range set.Nodes {
		maps.Copy(seen, set.Nodes[i].Balances)
	}
	return slices.Sorted(maps.Keys(seen))
}

// Possible reports whether the transfers of the set can give a node what it shows. It errs only towards yes.
func (p *Progression) Possible(shown Shown) bool {
	return states.Explain(p.Transfers, shown.Parts).Verdict != states.Impossible
}

// Former says whether a node rightly shows a state from before the set. It is TooMany if the record cannot tell.
func (p *Progression) Former(n *record.Node, s Standing) states.Verdict {
	set := p.x.Set
	caughtUp := s.Current || s.WaitedFor && !p.bounds[n.ID].inherited
	if set.StartBalances == nil || caughtUp {
		return states.Impossible
	}
	former, found := set.Former[n.ID]
	otherwise := states.Impossible
	if !p.oneHistory() { // only what the node had after the set before is known
		former, otherwise = set.Outdated[n.ID], states.TooMany
	} else if found && former == nil {
		otherwise = states.TooMany
	}
	shown := p.Show(n, s)
	former = maps.Clone(former)
	for _, item := range set.Disputed {
		delete(former, item)
	}
	if len(former) > 0 && maps.Equal(p.differences(shown), former) {
		return states.Possible
	}
	return otherwise
}

// differences returns the balances in the parts of a node that are not those of the start.
func (p *Progression) differences(shown Shown) map[int64]int64 {
	balances := map[int64]int64{}
	for _, part := range shown.Parts {
		for item, change := range part.Changes {
			if change != 0 {
				balances[item] = p.x.Set.StartBalance(item) + change
			}
		}
	}
	return balances
}
