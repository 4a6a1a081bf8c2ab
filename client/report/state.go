package report

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/owners"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// notReported stands for a table or a row of which the nodes have said nothing. A single cell has a question mark.
const notReported = "not reported"

// PrintDB prints the balance of every modified item on the nodes of its cluster: a table for each
// cluster, next to each other. A cell contains a question mark if the node could not be reached.
func PrintDB(w io.Writer, set *record.Set) error { return printDB(w, set, math.MaxInt, wrongItems{}) }

// printDB prints the modified items and the wrong ones, with a column for the balances that were expected. If these are
// more than limit items, it prints an excerpt.
func printDB(w io.Writer, set *record.Set, limit int, wrong wrongItems) error {
	p := &printer{w: w}
	p.title("PrintDB")
	p.footnote(set.OmittedGain != nil, "Items that have not changed since the earlier sets are left out")

	items := append(modifiedItems(set), slices.Collect(maps.Keys(wrong.expected))...)
	slices.Sort(items)
	items = slices.Compact(items)
	if len(items) == 0 {
		p.none("no item was modified", slices.ContainsFunc(set.Nodes, func(n record.Node) bool { return n.Complete() }))
		return p.err
	}

	at, byCluster, want := set.Owners(), nodesOf(set), wrong.expected
	all, shown := len(items), ""
	if all > limit {
		items, shown = excerpt(set, at, byCluster, items, wrong.items, limit)
	}
	if _, ok := w.(*blocks); ok {
		t := itemTable(set, slices.Concat(byCluster...))
		var wants []string
		for _, item := range items {
			row, _ := dbRow(set, at, byCluster, item)
			t.add(row...)
			wants = append(wants, want[item])
		}
		t.addColumn("Expected", wants)
		p.table(t)
	} else {
		p.beside(divide(clusterTables(set, at, byCluster, items, want), columnsOf(w)))
	}
	if slices.ContainsFunc(items, func(item int64) bool {
		row, _ := dbRow(set, at, byCluster, item)
		return slices.Contains(row[1:], "?")
	}) {
		p.footnote(true, "? means that the node did not report the balance")
	}
	warmUp := itemsOfWarmUp(set, items)
	p.footnote(len(warmUp) > 0, "paxbank's own warm-up transfers used the items "+strings.Join(warmUp, ", "))
	p.footnote(len(items) < all,
		fmt.Sprintf("Only %d of %d items are shown: %s. All are in summary.txt, beside the report", len(items), all, shown))
	return p.err
}

// itemsOfWarmUp returns the names of those among some items that the warm-up of a set has used.
func itemsOfWarmUp(set *record.Set, items []int64) (names []string) {
	if set.Midflight == nil { // such a set has no warm-up, and may have millions of calls
		return nil
	}
	used := map[int64]bool{}
	for i := range set.Calls {
		if c := &set.Calls[i].Command; c.WarmUp {
			used[c.From], used[c.To] = true, true
		}
	}
	return lists.Map(lists.Filtered(items, func(item int64) bool { return used[item] }), set.Topology.ItemName)
}

// none prints what an empty table means, if the nodes have reported its content.
func (p *printer) none(meaning string, reported bool) {
	if !reported {
		meaning = notReported
	}
	p.printf("%s\n", meaning)
}

// excerpt chooses among too many items, and says how. It takes at most limit items that went wrong or on which live
// nodes disagree. If none went wrong, it adds the first items of every cluster.
func excerpt(set *record.Set, at *owners.Map, byCluster [][]*record.Node, items, wrong []int64, limit int) ([]int64, string) {
	chosen := map[int64]bool{}
	for _, item := range wrong[:min(len(wrong), limit)] {
		chosen[item] = true
	}
	for _, item := range items {
		if _, differs := dbRow(set, at, byCluster, item); differs && len(chosen) < limit {
			chosen[item] = true
		}
	}
	if len(wrong) > 0 {
		return slices.Sorted(maps.Keys(chosen)), "those involved in the failure"
	}

	first := min(excerptRows/2, max(limit/len(byCluster), 1))
	seen := make([]int, len(byCluster))
	for _, item := range items {
		c, _ := at.End(item)
		if seen[c]++; seen[c] <= first {
			chosen[item] = true
		}
	}
	return slices.Sorted(maps.Keys(chosen)), "the first ones of each cluster, and any on which live nodes disagree"
}

// modifiedItems returns the items that were modified, ascending: those that a committed transfer
// or move of the set names, and those that do not have their initial balance on every node.
func modifiedItems(set *record.Set) []int64 {
	modified := map[int64]bool{}
	for _, calls := range [][]record.Call{set.Carried, set.Calls} {
		for i := range calls {
			if c := &calls[i]; c.Outcome == outcome.Committed {
				modified[c.Command.From], modified[c.Command.To], modified[c.Command.Item] = true, true, true
			}
		}
	}
	for _, r := range reshardsOf(set) {
		for _, m := range r.Moved {
			modified[m.Item] = true
		}
	}
	for i := range set.Nodes {
		for item, b := range set.Nodes[i].Balances {
			if b != set.Topology.Balance(item) {
				modified[item] = true
			}
		}
	}
	if set.Console != nil { // which shows no outcomes
		for i := range set.Console.Balances {
			modified[set.Console.Balances[i].Item] = true
		}
	}
	maps.DeleteFunc(modified, func(item int64, _ bool) bool {
		_, owned := set.Topology.Items.Cluster(item) // a node may report any item
		return !owned
	})
	return slices.Sorted(maps.Keys(modified))
}

// wantedBalance returns what a check wants of one item. If it wants another balance on every node,
// the most frequent one comes first, and the others follow with their nodes: "8, n5: 9".
func wantedBalance(c *result.Check, nodes int) string {
	if len(c.Balances) == 0 {
		return c.Expected
	}
	on := map[string][]string{}
	for _, b := range c.Balances {
		on[b.Want] = append(on[b.Want], b.Node)
	}
	balances := slices.SortedFunc(maps.Keys(on), func(a, b string) int {
		return cmp.Or(cmp.Compare(len(on[b]), len(on[a])), cmp.Compare(on[a][0], on[b][0]))
	})
	for i, balance := range balances {
		if i > 0 || len(c.Nodes) > 0 && len(c.Nodes) < nodes {
			balances[i] = strings.Join(on[balance], " ") + ": " + balance
		}
	}
	return strings.Join(balances, ", ")
}

// clusterTables returns a table of items for each cluster that has any.
func clusterTables(set *record.Set, at *owners.Map, byCluster [][]*record.Node, items []int64, want map[int64]string) []*table {
	tables, wants := make([]*table, len(byCluster)), make([][]string, len(byCluster))
	for c, nodes := range byCluster {
		tables[c] = itemTable(set, nodes)
	}
	for _, item := range items {
		c, _ := at.End(item)
		row := []string{set.Topology.ItemName(item)}
		for _, n := range byCluster[c] {
			row = append(row, balanceOn(set, n, item))
		}
		tables[c].add(row...)
		wants[c] = append(wants[c], want[item])
	}
	for c, t := range tables {
		t.addColumn("Expected", wants[c])
	}
	return slices.DeleteFunc(tables, func(t *table) bool { return len(t.rows) == 0 })
}

// itemTable returns an empty table with a column for each node.
func itemTable(set *record.Set, nodes []*record.Node) *table {
	header := []string{">Item"}
	for _, n := range nodes {
		header = append(header, ">"+label(set, n))
	}
	return newTable(header...)
}

// dbRow returns the row of an item in PrintDB, and whether live replicas differ.
func dbRow(set *record.Set, at *owners.Map, byCluster [][]*record.Node, item int64) (row []string, differs bool) {
	row = []string{set.Topology.ItemName(item)}
	owner, _ := at.End(item)
	first := ""
	for c, nodes := range byCluster {
		for _, n := range nodes {
			cell := ""
			if c == owner {
				cell = balanceOn(set, n, item)
				if slices.Contains(set.LiveAtEnd, n.ID) {
					differs = differs || first != "" && cell != first
					first = cell
				}
			}
			row = append(row, cell)
		}
	}
	return row, differs
}

// balanceOn returns the balance of item that node n reports. Nodes do not list items that were
// never modified; these have their initial balance.
func balanceOn(set *record.Set, n *record.Node, item int64) string {
	_, ok := n.Balances[item]
	mayLack := n.Err != "" || neverBegan(set)
	if !n.Reachable || !ok && mayLack {
		return "?"
	}
	return strconv.FormatInt(set.BalanceIn(n.Balances, item), 10)
}

// neverBegan reports whether a set ended before its first command, so that the nodes may not even have their items.
func neverBegan(set *record.Set) bool {
	return set.Unfinished != "" && len(set.Calls) == 0 && set.Console == nil
}

// PrintBalance prints one item on the nodes of its cluster: n4 : 8, n5 : 8, n6 : 10.
func PrintBalance(w io.Writer, set *record.Set, item int64) error {
	p := &printer{w: w}
	p.text("", 0, 2, balanceText(set, set.Owners(), item, ""))
	return p.err
}

// balanceText is the line of PrintBalance, wherever that is printed. expected is the right balance of a wrong item, or "".
func balanceText(set *record.Set, at *owners.Map, item int64, expected string) string {
	owner, ok := at.End(item)
	if !ok {
		return fmt.Sprintf("no cluster owns item %d", item)
	}

	var parts []string
	nodes := nodesOf(set)[owner]
	for _, n := range nodes {
		parts = append(parts, n.ID+" : "+balanceOn(set, n, item))
	}
	return strings.Join(parts, ", ") + balanceRemark(set, nodes, expected)
}

// PrintViews prints every NEW-VIEW message with all its parameters, and a row for each of its
// log entries.
func PrintViews(w io.Writer, set *record.Set) error { return printViews(w, set, math.MaxInt) }

// printViews prints at most limit rows.
func printViews(w io.Writer, set *record.Set, limit int) error {
	p := &printer{w: w}
	p.title("PrintView")
	if len(set.Views) == 0 {
		p.printf("%s\n", withoutViews(set))
		return p.err
	}
	t := newTable("Cluster", "Ballot", "Leader", ">First index", ">Commit index", ">Entries", "Seen by", ">Index", ">Seq", "Phase", "Entry", "Accepted", "Origin")
	for i := range set.Views {
		v := &set.Views[i]
		head := []string{v.Cluster, v.Ballot, v.Leader, strconv.FormatUint(v.FirstIndex, 10), strconv.FormatUint(v.CommitIndex, 10), strconv.Itoa(len(v.Entries)), strings.Join(v.SeenBy, " ")}
		if v.FirstIndex == 0 && v.CommitIndex == 0 { // logs begin at index 1, so the node has left both out
			head[3], head[4] = "-", "-"
		}
		if len(v.Entries) == 0 {
			t.add(append(head, "", "", "", "", "", "")...)
		}
		for j := range v.Entries {
			e := &v.Entries[j]
			t.add(append(head, uintText(e.Index), uintText(e.Seq), e.Phase, logText(e), e.Ballot, e.Origin)...)
			head = []string{"", "", "", "", "", "", ""}
		}
	}
	short := shortViews(set)
	if set.Console != nil {
		t, short = printedViews(set), printedViews(set)
	}
	more := len(t.rows) - limit
	t.rows, short.rows = t.rows[:min(len(t.rows), limit)], short.rows[:min(len(short.rows), limit)]
	p.oneOf(t, short)
	if more > 0 {
		p.printf("%s in summary.txt, beside the report.\n", textfmt.Count(more, "more row is", "more rows are"))
	}
	p.viewLegend(set.Views, set.Console == nil && (columnsOf(w) == 0 || t.width() <= columnsOf(w)))
	failed := failedLeaders(set)
	p.footnote(failed != "", failed)
	return p.err
}

// withoutViews says why PrintView has no rows.
func withoutViews(set *record.Set) string {
	switch {
	case !set.NoViews:
		return "no new-view message was sent or received"
	case set.Console != nil:
		return notReported
	}
	return notReported + ": " + cmp.Or(failedOptionalCall(set, "Views"), "it needs the optional call Inspect.Views")
}

// failedOptionalCall quotes the first node that has answered a call of Inspect with an error, or returns "".
func failedOptionalCall(set *record.Set, method string) string {
	for i := range set.Nodes {
		if text := set.Nodes[i].CallErrors[method]; text != "" {
			return fmt.Sprintf("Inspect.%s fails on %s: %s", method, set.Nodes[i].ID, safe(oneLine(text, maxMessage)))
		}
	}
	return ""
}

// maxFailedLeaders is the number of fault commands that PrintView names.
const maxFailedLeaders = 3

// failedLeaders says which commands failed the leaders of PrintView without naming them, or returns "".
func failedLeaders(set *record.Set) string {
	kinds := []record.EventKind{record.Failed, record.LeaderFailed, record.EventOf(testset.Kill)}
	neverLed := func(id string) bool {
		return !slices.ContainsFunc(set.Views, func(v record.View) bool { return v.Leader == id })
	}

	var faults []string
	for _, e := range set.Events {
		leaders := slices.DeleteFunc(slices.Clone(e.Nodes), neverLed)
		command := e.CommandText()
		namesNode := strings.HasSuffix(command, "("+strings.Join(e.Nodes, ", ")+")")
		if slices.Contains(kinds, e.Kind) && len(leaders) > 0 && e.Line > 0 && !namesNode {
			faults = append(faults, fmt.Sprintf("%s in line %d failed %s", command, e.Line, strings.Join(leaders, ", ")))
		}
	}
	if more := len(faults) - maxFailedLeaders; more > 0 {
		faults = append(faults[:maxFailedLeaders], "and "+textfmt.Count(more, "more fault"))
	}
	return strings.Join(faults, "; ")
}

// printedViews returns the NEW-VIEW messages without their entries and indexes, which are not read from a console.
func printedViews(set *record.Set) *table {
	t := newTable("Cluster", "Ballot", "Leader", "Seen by")
	for _, v := range set.Views {
		t.add(v.Cluster, v.Ballot, v.Leader, strings.Join(v.SeenBy, " "))
	}
	return t
}

// shortViews returns the NEW-VIEW messages with fewer columns. An entry is its index, phase and
// transfer, and the ballot in which it was accepted if that is an earlier one.
func shortViews(set *record.Set) *table {
	if !slices.ContainsFunc(set.Views, func(v record.View) bool { return len(v.Entries) > 0 }) {
		return printedViews(set)
	}

	t := newTable("Cluster", "Ballot", "Leader", "Seen by", "First log entries")
	for i := range set.Views {
		v := &set.Views[i]
		head := []string{v.Cluster, v.Ballot, v.Leader, strings.Join(v.SeenBy, " ")}
		if len(v.Entries) == 0 {
			t.add(append(head, "none")...)
		}
		for j := range v.Entries {
			e := &v.Entries[j]
			text := fmt.Sprintf("entry %d: %s", e.Index, entryInWords(e))
			if e.Ballot != "" && e.Ballot != v.Ballot {
				text += " from ballot " + e.Ballot
			}
			t.add(append(head, text)...)
			head = []string{"", "", "", ""}
		}
	}
	return t
}

var phaseNames = map[string]string{"P": "prepare", "C": "commit", "A": "abort"}

// entryInWords describes a log entry without abbreviations: "prepare (3, 12, 20)".
func entryInWords(e *record.LogRow) string {
	text := logText(e)
	if text == "view" {
		return "no-op"
	}
	return strings.TrimSpace(cmp.Or(phaseNames[e.Phase], e.Phase) + " " + text)
}

// uintText formats an index or a sequence number. 0 means that there is none and becomes "".
func uintText(v uint64) string {
	if v == 0 {
		return ""
	}
	return strconv.FormatUint(v, 10)
}

// PrintStatus prints the status of transactions on every node of their cluster, by sequence
// number: A accepted, C committed, E executed, X none. If seq is 0 it prints all transactions.
func PrintStatus(w io.Writer, set *record.Set, seq uint64) error {
	p := &printer{w: w}
	phases, statuses := map[string]bool{}, map[string]bool{}
	for c, nodes := range nodesOf(set) {
		if len(nodes) == 0 {
			continue
		}
		header := []string{">Seq"}
		byNode := make([]map[uint64]*record.StatusRow, len(nodes))
		var seqs []uint64
		for i, n := range nodes {
			header = append(header, label(set, n))
			byNode[i] = map[uint64]*record.StatusRow{}
			for j := range n.Statuses {
				r := &n.Statuses[j]
				byNode[i][r.Seq] = r
				if seq == 0 || r.Seq == seq {
					seqs = append(seqs, r.Seq)
				}
			}
		}
		if seq != 0 {
			seqs = append(seqs, seq)
		}
		slices.Sort(seqs)
		seqs = slices.Compact(seqs)
		p.title("PrintStatus, cluster %s", set.Topology.Clusters[c].ID)
		if len(seqs) == 0 {
			p.none("no transfers", slices.ContainsFunc(nodes, func(n *record.Node) bool { return n.Reachable && !n.NoStatuses }))
			failure := failedOptionalCall(set, "TransactionStatus")
			p.footnote(failure != "", failure)
			continue
		}
		t := newTable(append(header, "Phase", "Transfer")...)
		for _, s := range seqs {
			row := []string{uintText(s)}
			phase, text := "", ""
			for i, n := range nodes {
				cell := "X"
				if !n.Reachable || n.NoStatuses {
					cell = "?"
				}
				if r := byNode[i][s]; r != nil {
					cell = r.Status
					phase, text = later(phase, r.Phase), r.Text
				}
				row, statuses[cell] = append(row, cell), true
			}
			t.add(append(row, phase, text)...)
			phases[phase] = true
		}
		p.table(t)
	}
	p.footnote(len(statuses) > 0, seqLegend)
	p.explain("On a node", statusTerms, statuses)
	p.explain("Phase", phaseTerms, phases)
	return p.err
}

// later returns the phase that a transaction reaches later.
func later(a, b string) string {
	rank := map[string]int{"": 0, "P": 1, "C": 2, "A": 2}
	if rank[b] >= rank[a] {
		return b
	}
	return a
}

// PrintLocks prints the locks that leaders hold.
func PrintLocks(w io.Writer, set *record.Set) error {
	p := &printer{w: w}
	p.title("Locks")
	t := newTable("Node", ">Item", "Transaction", ">Held for", ">Waiting for it")
	for i := range set.Nodes {
		n := &set.Nodes[i]
		for _, l := range n.LockTable {
			held := "-"
			if l.Held > 0 {
				held = span(time.Duration(l.Held))
			}
			t.add(label(set, n), set.Topology.ItemName(l.Item), l.TxnID, held, strconv.Itoa(l.Waiters))
		}
		switch {
		case n.Locks > 0 && len(n.LockTable) == 0:
			t.add(label(set, n), "", textfmt.Count(n.Locks, "lock")+", which the node does not list", "", "")
		case n.Live && (!n.Reachable || n.NoLockTable):
			t.add(label(set, n), "", notReported, "", "")
		}
	}
	if len(t.rows) == 0 {
		p.printf("no locks are held\n")
		return p.err
	}
	p.table(t)
	failure := failedOptionalCall(set, "Locks")
	p.footnote(failure != "", failure)
	return p.err
}

// unnamedReplicas returns one column for each cluster if a console does not say which node has a
// balance, and nil otherwise.
func unnamedReplicas(set *record.Set) (byCluster [][]*record.Node) {
	if set.Console == nil || !slices.ContainsFunc(set.Console.Balances, func(p record.Printed) bool { return p.Node == "" }) {
		return nil
	}
	balances := map[int64]int64{}
	for _, p := range set.Console.Balances {
		balances[p.Item] = p.Balance
	}
	for _, c := range set.Topology.Clusters {
		byCluster = append(byCluster, []*record.Node{{ID: c.ID, Cluster: c.ID, Reachable: true, Err: "only what the console printed is known", Balances: balances}})
	}
	return byCluster
}
