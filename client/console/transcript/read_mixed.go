package transcript

import (
	"maps"
	"slices"
	"strings"
	"unicode"

	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file reads tables that several nodes print at the same time:
//
//	Server 1:
//	Server 2:
//	A: 7
//	A: 7
//
// The last heading does not tell whose a row is then. But if an item has as many rows as there are headings above them,
// each of these nodes has printed one. If they agree, it does not matter which. Otherwise none counts: with kept
// balances, a wrong guess of who lags would fail a right bank, even in a later set. With fewer rows none counts either,
// since nobody knows whose table lacks the item.

// MixedTables says why balances cannot be given to their nodes.
const MixedTables = "the tables of several nodes are mixed"

// nodeHeading is a row that has no balance, and names the node of the rows below it.
type nodeHeading struct {
	node  string
	words string // without digits. Nodes that run the same code print the same ones
}

func (f *findings) noteNodeHeading(r row, node string) {
	words := strings.Join(strings.FieldsFunc(r.text, unicode.IsDigit), "")
	f.headings = append(f.headings, nodeHeading{node, strings.TrimSpace(words)})
}

// itemRows are the rows of an item, each of which another node can have printed.
type itemRows struct {
	rows []*foundBalance
	// nodes hold the item, and have a heading above its last row. They are in the order of their headings.
	nodes []string
	// isAmbiguous: some row can be that of several nodes.
	isAmbiguous bool
	// showsMixing: some row cannot be that of the last heading above it.
	showsMixing bool
}

// unmixTables gives the rows to their nodes anew, if some show that the tables are mixed.
func (f *findings) unmixTables() {
	if len(f.headings) < 2 {
		return
	}

	byItem := map[int64][]*foundBalance{}
	for i := range f.all {
		b := &f.all[i]
		byItem[b.printed.Item] = append(byItem[b.printed.Item], b)
	}
	var items []itemRows
	for _, item := range slices.Sorted(maps.Keys(byItem)) {
		if rows, ok := f.onePerNode(byItem[item]); ok {
			items = append(items, rows)
		}
	}
	if !slices.ContainsFunc(items, func(r itemRows) bool { return r.showsMixing }) {
		return
	}

	var withoutRow []foundBalance
	for _, item := range items {
		withoutRow = append(withoutRow, item.giveToNodes()...)
	}
	f.all = append(f.all, withoutRow...)
}

// onePerNode reports whether each row of an item can come from another node, whose heading is above it.
func (f *findings) onePerNode(rows []*foundBalance) (found itemRows, ok bool) {
	found.rows = rows
	for i, b := range rows {
		if b.heading == 0 || !f.isLikeLast(f.headings[b.heading-1]) {
			return found, false
		}
		found.nodes = f.nodesWithTables(b)
		if len(found.nodes) <= i {
			return found, false
		}

		sharesHeading := i > 0 && b.heading == rows[i-1].heading
		found.showsMixing = found.showsMixing || sharesHeading || !slices.Contains(found.nodes, b.printed.Node)
		found.isAmbiguous = found.isAmbiguous || len(found.nodes) > i+1
	}
	// Forms take long to find, and are needed only for rows that would change their node.
	staysAsItIs := !found.isAmbiguous && !found.showsMixing
	return found, staysAsItIs || lists.All(rows, func(b *foundBalance) bool { return b.linePattern() == rows[0].linePattern() })
}

func (f *findings) isLikeLast(heading nodeHeading) bool {
	return heading.words == f.headings[len(f.headings)-1].words
}

// nodesWithTables returns the nodes that can have printed a row, in the order of their headings. Only headings like the
// last one count.
func (f *findings) nodesWithTables(b *foundBalance) (nodes []string) {
	owner, _ := f.names.bank.Items.Cluster(b.printed.Item)
	for _, heading := range f.headings[:b.heading] {
		node := f.names.inCluster(heading.node, owner, f.part)
		if f.isLikeLast(heading) && f.names.holds(node, b.printed.Item) && !slices.Contains(nodes, node) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// giveToNodes gives one row to each node, and marks them as mixed unless it is certain what each node has. It returns
// such a mark for each node that is left without a row.
func (r itemRows) giveToNodes() (withoutRow []foundBalance) {
	agree := lists.All(r.rows, func(b *foundBalance) bool { return b.printed.Balance == r.rows[0].printed.Balance })
	isCertain := !r.isAmbiguous || agree && len(r.rows) == len(r.nodes)
	for i, b := range r.rows {
		b.printed.Node, b.mixed, b.inMixedTables = r.nodes[i], !isCertain, true
		if !isCertain {
			b.printed.Text += " (" + MixedTables + ")"
		}
	}

	for _, node := range r.nodes[len(r.rows):] {
		mark := *r.rows[len(r.rows)-1]
		mark.printed.Node, mark.inMixedTables = node, false // it is no further row
		withoutRow = append(withoutRow, mark)
	}
	return withoutRow
}

// mixing is what mixed tables have done to the balances of a set.
type mixing struct {
	seen      bool
	ownerless []record.Printed // rows that count for no node
}

func (m *mixing) note(b foundBalance) {
	m.seen = m.seen || b.inMixedTables
	if b.inMixedTables && b.mixed {
		m.ownerless = append(m.ownerless, b.printed)
	}
}

// TablesAreMixed reports whether the output shows that several nodes have printed their tables at once.
func (r *Reading) TablesAreMixed() bool { return r.shown.mixing.seen }

// HasOwnerlessRows reports whether mixed tables have rows that count for no node.
func (r *Reading) HasOwnerlessRows() bool { return r.shown.mixing.ownerless != nil }

// ReliesOnTidyTables reports whether an item counts as unchanged on one node, because its row stands below the heading
// of another. Mixed tables can look like that by chance.
func (r *Reading) ReliesOnTidyTables() bool {
	hasRow, lacksRow := map[int64]bool{}, map[int64]bool{}
	for _, b := range r.Record.Console.Balances {
		if IsOmission(r.shown.linePatternOf(&b)) {
			lacksRow[b.Item] = true
		} else {
			hasRow[b.Item] = true
		}
		if hasRow[b.Item] && lacksRow[b.Item] {
			return !r.TablesAreMixed()
		}
	}
	return false
}
