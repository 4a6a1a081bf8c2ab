package report

import (
	"maps"
	"slices"

	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// maxDiffering bounds the items that a failed set begins with. PrintDB has the others.
const maxDiffering = 12

// balanceTable has the balances of one cluster that are wrong or that differ between its nodes.
type balanceTable struct {
	Header []htmlCell
	Rows   [][]htmlCell
	More   int // items of all clusters that are left out; set in the last table
}

// wrongBalance is what a failed check says about one item.
type wrongBalance struct {
	want  string
	nodes []string // that have another balance; none if the check does not name them
}

// isOn reports whether a node that shows this balance is one of those that are wrong.
func (w *wrongBalance) isOn(node, balance string) bool {
	if len(w.nodes) > 0 {
		return slices.Contains(w.nodes, node)
	}
	return w.want != "" && balance != w.want && balance != "?"
}

// wrongBalances returns the items of a set that have a wrong balance. A row of the expected file that is itself wrong does
// not count.
func wrongBalances(set *record.Set, v *result.SetVerdict) map[int64]wrongBalance {
	wrong := map[int64]wrongBalance{}
	for item, c := range balanceFailures(v) {
		if _, owned := set.Topology.Items.Cluster(item); owned && !isWrongRow(c) {
			wrong[item] = wrongBalance{wantedBalance(c, len(c.Nodes)), c.Nodes}
		}
	}
	return wrong
}

// replicasDiffer reports whether two live nodes show different balances of an item.
func replicasDiffer(set *record.Set, nodes []*record.Node, item int64) bool {
	shown := map[string]bool{}
	for _, n := range nodes {
		if balance := balanceOn(set, n, item); balance != "?" && slices.Contains(set.LiveAtEnd, n.ID) {
			shown[balance] = true
		}
	}
	return len(shown) > 1
}

// differing returns, by cluster and node, the balances that failed a check or on which live
// replicas disagree.
func (s *GradedSet) differing() (tables []balanceTable) {
	set := s.Result
	if set == nil || set.Skipped || s.Verdict != result.Fail {
		return nil
	}
	at, byCluster, wrong := set.Owners(), nodesOf(set), wrongBalances(set, &s.SetVerdict)
	items := slices.Sorted(maps.Keys(wrong))
	for _, item := range modifiedItems(set) {
		c, _ := at.End(item)
		if _, listed := wrong[item]; !listed && replicasDiffer(set, byCluster[c], item) {
			items = append(items, item)
		}
	}
	shown := items[:min(len(items), maxDiffering)]
	slices.Sort(shown)
	for c, nodes := range byCluster {
		t := balanceTable{Header: []htmlCell{{Text: "Item", Right: true}, {Text: "Expected", Right: true}}}
		for _, n := range nodes {
			t.Header = append(t.Header, htmlCell{Text: oneLine(label(set, n), maxName), Right: true})
		}
		for _, item := range shown {
			if owner, _ := at.End(item); owner == c {
				t.Rows = append(t.Rows, balanceRow(set, nodes, item, wrong[item]))
			}
		}
		if len(t.Rows) > 0 {
			tables = append(tables, t)
		}
	}
	if len(tables) > 0 {
		tables[len(tables)-1].More = len(items) - len(shown)
	}
	return tables
}

func balanceRow(set *record.Set, nodes []*record.Node, item int64, wrong wrongBalance) []htmlCell {
	row := []htmlCell{{Text: oneLine(set.Topology.ItemName(item), maxName), Right: true}, {Text: oneLine(orDash(wrong.want), maxName), Right: true}}
	for _, n := range nodes {
		balance := balanceOn(set, n, item)
		row = append(row, htmlCell{Text: balance, Right: true, Wrong: wrong.isOn(n.ID, balance)})
	}
	return row
}
