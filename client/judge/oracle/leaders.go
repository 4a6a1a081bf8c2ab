package oracle

import (
	"slices"

	"paxbank/client/input/owners"
	"paxbank/client/input/testset"
)

// WithAnyLeaders returns the prediction for a bank that may have elected any nodes when the set begins. That widens
// Commands, CSV and After; all else is still about the leaders of the options.
func (e *Expectation) WithAnyLeaders() *Expectation {
	wider := *e
	wider.found = slices.Clone(e.found)
	for _, leaders := range e.set.Elections(e.topology)[1:] {
		set, opt := *e.set, e.opt
		set.Commands = e.set.Reelected(e.topology, e.opt.Leaders, leaders)
		opt.Leaders, opt.Commits = leaders, nil
		other := expectWithin(&set, e.topology, opt, e.limits)
		wider.others = append(wider.others, other)
		for i := range other.found {
			if f := &other.found[i]; f.outcomes&value != 0 {
				wider.found[i].addValues(f.values)
			}
			wider.found[i].outcomes |= other.found[i].outcomes
		}
	}
	wider.listOutcomes()
	return &wider
}

// underAllLeaders returns the union of what the predictions for all leaders give, unless one of them does not know.
func (e *Expectation) underAllLeaders(predict func(*Expectation) (Values, bool)) (Values, bool) {
	all, known := predict(e)
	for _, other := range e.others {
		v, alsoKnown := predict(other)
		all, known = all.union(v), known && alsoKnown
	}
	return all, known
}

// ownersUnderAllLeaders returns where the items may be after the set.
func (e *Expectation) ownersUnderAllLeaders() *owners.Map {
	if e.others == nil {
		return e.owners
	}
	all := e.owners.Next()
	for _, other := range e.others {
		for _, item := range slices.Concat(e.owners.Moved(), other.owners.Moved()) {
			for _, cluster := range other.owners.AtEnd(item) {
				all.MayMove(owners.Before, item, cluster)
			}
		}
	}
	return all
}

// nameOf returns how a row names a node: by its role, if the set names the nodes of its cluster so.
func (e *Expectation) nameOf(node string) string {
	_, cluster, _ := e.node(node)
	byRole := func(c testset.Command) bool { return c.ByRole() && c.Touches(&e.topology.Clusters[cluster]) }
	if !slices.ContainsFunc(e.set.Commands, byRole) {
		return node
	}
	return e.set.RoleOf(node, e.topology, e.opt.Leaders)
}
