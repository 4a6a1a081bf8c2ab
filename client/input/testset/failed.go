package testset

import (
	"cmp"
	"slices"

	"paxbank/internal/lazy/regexp"

	"paxbank/internal/topology"
)

var noNodes = regexp.MustCompile(`^[\[{(]?\s*(?i:none|no|nil|null|n/a|-+)?\s*[\])}]?$`)

// failedCell parses the nodes that are not live at the start of a set.
func (p *parser) failedCell(c cell) {
	list, ok := listed{}, true
	if !noNodes.MatchString(c.Text) {
		if list, ok = nodeList(c, failedList, &p.cellDiag); ok && list.nodes == nil {
			p.cellDiag.Error(c.Place(), "%q leaves no node live", c.Text)
		}
	}
	switch set := p.current(); {
	case !ok || set == nil:
	case set.failed == nil && set.count == 0:
		set.failed = &list
	case list.nodes != nil && (set.failed == nil || !list.equal(set.failed.nodes)):
		p.lists = append(p.lists, laterList{c, "failed", list, cmp.Or(set.failed, &listed{}).nodes, Fail})
	}
}

// Failed returns the nodes that a column of failed nodes lists for the start of the set. File.Check derives Live from them.
func (s *Set) Failed() []string { return cmp.Or(s.failed, &listed{}).nodes }

// checkLive checks the live nodes of a set, or derives them from its failed ones.
func checkLive(diag *diagnostics, set *Set, t *topology.Topology) {
	if set.failed == nil || set.failed.nodes == nil || set.liveAt != nil {
		set.Live = checkNodes(diag, set, liveList, set.Live, set.liveAt, t)
	}
	if set.failed == nil || set.failed.nodes == nil {
		return
	}
	failed, at := checkNodes(diag, set, failedList, set.failed.nodes, set.failed.at, t), set.failed.at
	if set.liveAt != nil {
		if i := slices.IndexFunc(failed, func(id string) bool { return slices.Contains(set.Live, id) }); i >= 0 {
			diag.Error(at[i], "set %d: node %s is listed as live and as failed", set.Number, failed[i])
		}
		return
	}
	set.Live, set.LiveLine, set.LiveColumn = nil, at[0].Line, at[0].Column
	for _, n := range t.Nodes() {
		if !slices.Contains(failed, n.ID) {
			set.Live = append(set.Live, n.ID)
		}
	}
	if set.Live == nil {
		diag.Error(at[0], "set %d: the failed nodes leave no node live", set.Number)
	}
}
