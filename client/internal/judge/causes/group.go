package causes

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/record"
)

// A console shows balances, and not how they came about. So every known mistake is tried on a group of items
// without a witness: it fits if a right execution, with that mistake added, gives exactly the balances that were
// shown. A mistake, transfer or node is named only if all that fit agree on it.

// explanation is what a group of items shows.
type explanation struct {
	mistake *mistake
	// form is a special case of the mistake, or nil.
	form *mistake
	// suspects are the mistakes that fit, if there are several. mistake then only says what was seen.
	suspects  []*mistake
	transfers []int    // the positions of those that the mistake was made with
	nodes     []string // that made it, unless all did
	// fits are the explanations that agree on this one.
	fits []explanation
	// disagreement shows the item on which replicas differ, if that is all that the mistake says.
	disagreement *finding.Finding
}

// explain returns the explanation of a group. reason is the finding that refutes it.
func (r *refutedGroup) explain(reason *finding.Finding) *explanation {
	views := r.currentViews()
	switch {
	case reason == nil:
		return &explanation{mistake: wrongPrinted}
	case reason.Kind.Reason == onboth.ReplicasDiffer:
		return r.agreedBy(r.replicaMistakes(views), replicasPart)
	case reason.Kind.Reason == onboth.WrongLag:
		return r.laggingMistake(reason, views)
	case reason.Kind.Reason == onboth.WithoutMajority && !slices.ContainsFunc(reason.Transfers, r.showsOneSide):
		return &explanation{mistake: noMajority, transfers: reason.Transfers}
	case reason.Kind.Reason == onboth.WrongAnswer && reason.Transfers == nil:
		return &explanation{mistake: contradicted}
	}
	var fits []explanation
	if m := unwitnessed[reason.Kind.Reason]; m != wrongPrinted {
		fits = append(fits, explanation{mistake: m, transfers: reason.Transfers})
	}
	final := balancesOf(views, make([]int, len(views)))
	fits = append(fits, r.clusterMistakes(final)...)
	if slices.ContainsFunc(slices.Collect(maps.Keys(final)), func(item int64) bool { return final[item] < min(r.Evidence.StartBalance(item), 0) }) {
		return r.agreedBy(fits, overdraft)
	}
	return r.agreedBy(fits, wrongPrinted)
}

// showsOneSide reports whether an item of a transfer is unchanged on every node. An abort that was not undone
// looks like that too.
func (r *refutedGroup) showsOneSide(transfer int) bool {
	t := &r.Evidence.Commands[transfer]
	unchanged := func(item int64) bool {
		return !slices.ContainsFunc(slices.Collect(maps.Values(r.Evidence.Printed[item])), func(b *record.Printed) bool { return b.Balance != r.Evidence.StartBalance(item) })
	}
	return unchanged(t.From) || unchanged(t.To)
}

// unwitnessed has the mistakes by the reason why a group of items has no witness.
var unwitnessed = map[string]*mistake{
	onboth.ReplicasDiffer:  replicasPart,
	onboth.WrongTotal:      wrongPrinted,
	onboth.WrongBalances:   wrongPrinted,
	onboth.WrongLag:        impossibleState,
	onboth.WrongAnswer:     contradicted,
	onboth.WithoutMajority: noMajority,
	onboth.WithoutReason:   dropped,
}

// agreedBy is consensus, unless a search has given up. An explanation by few transfers then likely has a rival.
func (r *refutedGroup) agreedBy(fits []explanation, seen *mistake) *explanation {
	x := consensus(fits, seen)
	if r.GaveUp && len(x.transfers) <= fewItems && x.mistake != dropped {
		return &explanation{mistake: seen}
	}
	return x
}

// consensus returns what some explanations agree on. If that is no mistake, it returns what was seen.
func consensus(fits []explanation, seen *mistake) *explanation {
	if len(fits) == 0 {
		return &explanation{mistake: seen}
	}
	x := fits[0]
	x.mistake, x.fits = seen, fits
	for i := range fits {
		other := &fits[i]
		x.suspects = lists.Including(x.suspects, other.mistake)
		if other.form != x.form {
			x.form = nil
		}
		x.transfers, x.nodes = lists.Intersection(x.transfers, other.transfers), lists.Intersection(x.nodes, other.nodes)
	}
	if len(x.suspects) == 1 {
		x.mistake, x.suspects = cmp.Or(x.form, x.suspects[0]), nil
	}
	return &x
}

// view is a state of a group's items that current nodes of one cluster show.
type view struct {
	balances map[int64]int64
	nodes    []string
}

// currentViews returns the different ones of each cluster that has any, the most frequent first.
func (r *refutedGroup) currentViews() (views [][]view) {
	byCluster := make([][]view, len(r.Evidence.Index.Topology.Clusters))
	for _, o := range r.Group.Observations {
		if o.ID >= 0 || o.InDoubt {
			continue
		}
		node, balances := r.Hypothesis.ReplicaOf(&o), map[int64]int64{}
		for _, b := range o.Balances {
			balances[b.Item] = b.Value
		}
		list := &byCluster[node.Cluster]
		k := slices.IndexFunc(*list, func(v view) bool { return maps.Equal(v.balances, balances) })
		if k < 0 {
			k, *list = len(*list), append(*list, view{balances: balances})
		}
		(*list)[k].nodes = append((*list)[k].nodes, node.ID)
	}
	for _, list := range byCluster {
		if slices.SortStableFunc(list, func(a, b view) int { return len(b.nodes) - len(a.nodes) }); list != nil {
			views = append(views, list)
		}
	}
	return views
}

// balancesOf joins one view of each cluster, given by its position.
func balancesOf(views [][]view, at []int) change {
	balances := change{}
	for c, k := range at {
		maps.Copy(balances, views[c][k].balances)
	}
	return balances
}

// laggingMistake explains a node that need not be current, and shows a state that it cannot have had.
func (r *refutedGroup) laggingMistake(reason *finding.Finding, views [][]view) *explanation {
	k := slices.IndexFunc(r.Hypothesis.Replicas, func(n onconsole.Replica) bool { return slices.Contains(reason.Nodes, n.ID) })
	if k < 0 {
		return &explanation{mistake: impossibleState}
	}
	node, balances := &r.Hypothesis.Replicas[k], change{}
	for _, item := range r.Group.Items() {
		if b := r.Evidence.Printed[item][node.ID]; b != nil {
			balances[item] = b.Balance
		}
	}
	current := slices.ContainsFunc(slices.Concat(views...), func(v view) bool { return maps.Equal(v.balances, balances) })
	var fits []explanation
	if reason.Behind {
		fits = append(fits, explanation{mistake: failedEarly})
	}
	if current && !node.Live {
		fits = append(fits, explanation{mistake: ignored})
	}
	if fits == nil {
		return &explanation{mistake: impossibleState}
	}
	for _, steps := range r.executions(balancesOf(views, make([]int, len(views)))) {
		steps = slices.DeleteFunc(steps, func(s witness.Step) bool { return r.Evidence.BatchOf(s.ID) > node.Until })
		rivals := r.fitting(nodePatterns, steps, balances)
		fits = append(fits, slices.DeleteFunc(rivals, func(x explanation) bool { return reason.Behind && x.mistake == leftOut })...)
	}
	return consensus(fits, impossibleState)
}
