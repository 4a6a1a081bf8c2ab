package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
	"paxbank/internal/topology"
)

// This file draws what paxbank saw of a bank that made no progress: while it lasts, with the verdict, and in reports.

const (
	// stallLines is the room for the facts of a stall, with the line above them and the line below.
	stallLines = 15
	// maxStallRows is the number of rows in the table of nodes.
	maxStallRows = 6
	// maxFactLines is the room for one fact, which may quote the bank.
	maxFactLines = 3
	// stallColumns is the width for a writer without one. A quotation must not take the room of the other facts.
	stallColumns = 120
)

// PrintStall prints the facts of a stall that is going on. failsIn is how much longer it may last before the set fails,
// or 0 if it does not fail the set. A benchmark has the set 0.
func PrintStall(w io.Writer, set int, t *topology.Topology, facts *record.Stall, failsIn time.Duration) error {
	outlook := "paxbank goes on waiting."
	switch {
	case failsIn <= 0:
	case facts.Next != "":
		outlook = fmt.Sprintf("If nothing changes for %.0f s, paxbank %s.", failsIn.Seconds(), facts.Next)
	default:
		outlook = fmt.Sprintf("The set fails if nothing moves for %.0f s.", failsIn.Seconds())
	}
	outlook += textfmt.If(facts.OffersStacks, " Ctrl-C shows the nodes' stacks.")

	p := &printer{w: w}
	below := fitFact("", outlook, p.stallWidth())
	p.stall(textfmt.If(set > 0, "Set %d: ", set), t, facts, stallLines-len(below))
	p.printLines(below)
	return p.err
}

// hang prints the facts and the stacks of a set that has stalled and not passed. lead begins the first sentence.
func (p *printer) hang(lead string, set *record.Set, v *result.SetVerdict, room int) {
	if set.Stall == nil || v.Verdict == result.Pass {
		return
	}
	p.stall(lead, set.Topology, set.Stall, stallLines)
	p.stacks(set.Stall, room)
}

func (p *printer) stallWidth() int { return cmp.Or(columnsOf(p.w), stallColumns) }

func (p *printer) printLines(lines []string) {
	for _, line := range lines {
		p.printf("%s\n", safe(line))
	}
}

// stall prints what the bank has not done, the table of the nodes, and as many further facts as fit into some lines.
func (p *printer) stall(lead string, t *topology.Topology, facts *record.Stall, room int) {
	columns := p.stallWidth()
	lines := fitFact("", lead+stallHeadline(facts), columns)
	for _, row := range stallTable(t, facts) {
		lines = append(lines, Clip("  "+row, columns))
	}

	for _, fact := range furtherFacts(facts) {
		if more := fitFact("  ", fact, columns); len(lines)+len(more) <= room {
			lines = append(lines, more...)
		}
	}
	p.printLines(lines)
}

// fitFact wraps a text, and cuts it after maxFactLines.
func fitFact(indent, text string, columns int) []string {
	width := columns - len(indent)
	parts := wrap(oneLine(text, maxMessage), width, width-2)
	if len(parts) > maxFactLines {
		rest := strings.Join(parts[maxFactLines-1:], " ")
		parts = append(parts[:maxFactLines-1], Clip(rest, width-2))
	}

	for i := range parts {
		parts[i] = indent + textfmt.If(i > 0, "  ") + parts[i]
	}
	return parts
}

func stallHeadline(facts *record.Stall) string {
	text := facts.Missing(true) + textfmt.If(facts.After != "", ", after %s", facts.After) + "."
	if facts.Typed != "" {
		text += fmt.Sprintf(" It last typed `%s` into %s.", facts.Typed, strings.Join(facts.Asked, " "))
	}
	if facts.Others > 0 {
		text += " " + textfmt.Count(facts.Others, "more command waits", "more commands wait") + "."
	}
	return text
}

// stallColumn is a column of the table of nodes. A column whose cells are all empty is left out.
type stallColumn struct {
	name string
	cell func(n *record.StalledNode) string
}

func stallColumnsFor(t *topology.Topology, nodes []record.StalledNode) []stallColumn {
	ofStatus := func(cell func(n *record.StalledNode) string) func(*record.StalledNode) string {
		return func(n *record.StalledNode) string { return textfmt.If(n.HasStatus(), "%s", cell(n)) }
	}
	number := func(n uint64) string { return strconv.FormatUint(n, 10) }

	// Stored and Committed are worth their room only if they tell more than Applied.
	hasUncommitted := slices.ContainsFunc(nodes, func(n record.StalledNode) bool { return n.Last > n.Committed })
	hasUnapplied := slices.ContainsFunc(nodes, func(n record.StalledNode) bool { return n.Committed > n.Applied })
	return []stallColumn{
		{"Role", func(n *record.StalledNode) string { return roleText(n, nodes) }},
		{"Ballot", func(n *record.StalledNode) string { return n.Ballot }},
		{"Stored", ofStatus(func(n *record.StalledNode) string { return textfmt.If(hasUncommitted, "%s", number(n.Last)) })},
		{"Committed", ofStatus(func(n *record.StalledNode) string { return textfmt.If(hasUnapplied, "%s", number(n.Committed)) })},
		{"Applied", ofStatus(func(n *record.StalledNode) string { return number(n.Applied) })},
		{"Undecided", func(n *record.StalledNode) string { return textfmt.If(n.Undecided > 0, "%d", n.Undecided) }},
		{"Locks", func(n *record.StalledNode) string { return locksText(t, n) }},
	}
}

// roleText names the role of a node. A follower's leader is named if that is no leader among the nodes.
func roleText(n *record.StalledNode, nodes []record.StalledNode) string {
	isItsLeader := func(other record.StalledNode) bool { return other.ID == n.Leader && other.Role == record.Leader }
	switch {
	case n.Role == record.Follower && !slices.ContainsFunc(nodes, isItsLeader):
		return "follows " + n.Leader
	case n.Role == record.Leaderless:
		return "knows no leader"
	case n.Role == record.NotReady:
		return "leads, not ready"
	case n.Role == record.Silent || n.Role == record.StatusFails:
		return "no status"
	}
	return string(n.Role)
}

// locksText gives the number of a node's locks, and their items if it has listed them: "2: items 7, 9".
func locksText(t *topology.Topology, n *record.StalledNode) string {
	count := max(int(min(n.Locks, 1<<30)), len(n.Locked))
	if len(n.Locked) == 0 {
		return textfmt.If(count > 0, "%d", count)
	}

	names := strings.Join(lists.Map(n.Locked, t.ItemName), ", ")
	return fmt.Sprintf("%d: item%s %s%s", count, textfmt.If(count > 1, "s"), names, textfmt.If(count > len(n.Locked), ", …"))
}

// stallTable returns the lines of the table of nodes. Nodes of one cluster share a row if all their cells are equal.
func stallTable(t *topology.Topology, facts *record.Stall) []string {
	nodes := facts.Nodes
	firstHeading, possible := "Node", stallColumnsFor(t, nodes)
	if facts.OfConsole {
		firstHeading = "Process"
		possible = []stallColumn{{"State", func(n *record.StalledNode) string { return string(n.Role) }}}
	}

	columns := lists.Filtered(possible, func(column stallColumn) bool {
		return slices.ContainsFunc(nodes, func(n record.StalledNode) bool { return column.cell(&n) != "" })
	})
	if len(columns) == 0 {
		return nil
	}
	cellsOf := func(n record.StalledNode) string {
		return strings.Join(lists.Map(columns, func(column stallColumn) string { return oneLine(column.cell(&n), maxName) }), "\t")
	}
	groups := lists.GroupBy(nodes, func(n record.StalledNode) string {
		if facts.OfConsole {
			return cellsOf(n) // processes belong to no cluster
		}
		_, cluster, _ := t.Lookup(n.ID)
		return fmt.Sprint(cluster, "\t", cellsOf(n))
	})

	var text strings.Builder
	aligned := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintf(aligned, "%s\t%s\n", firstHeading, strings.Join(lists.Map(columns, func(c stallColumn) string { return c.name }), "\t"))
	shown := 0
	for _, group := range mostTelling(groups) {
		shown += len(group)
		fmt.Fprintf(aligned, "%s\t%s\n", oneLine(idsOf(group), maxName), cellsOf(group[0]))
	}
	_ = aligned.Flush() // a strings.Builder takes everything

	rows := strings.Split(strings.TrimSuffix(text.String(), "\n"), "\n")
	if rest := len(nodes) - shown; rest > 0 {
		rows = append(rows, fmt.Sprintf("and %d more", rest))
	}
	return lists.Map(rows, func(row string) string { return strings.TrimRight(row, " ") })
}

// mostTelling returns at most maxStallRows rows, in their order. Nodes that are down go first, and then followers.
func mostTelling(rows [][]record.StalledNode) [][]record.StalledNode {
	for _, role := range []record.Role{record.Down, record.Follower} {
		for i := len(rows) - 1; i >= 0 && len(rows) > maxStallRows; i-- {
			if rows[i][0].Role == role {
				rows = slices.Delete(rows, i, i+1)
			}
		}
	}
	return lists.First(rows, maxStallRows)
}

// idsOf names some nodes, as in "n8 n9".
func idsOf(nodes []record.StalledNode) string {
	return someIDs(lists.Map(nodes, func(n record.StalledNode) string { return n.ID }))
}

func someIDs(ids []string) string {
	const named = 6
	return strings.Join(lists.First(ids, named), " ") + textfmt.If(len(ids) > named, " and %d more", len(ids)-named)
}

// furtherFacts returns the sentences below the table, the most telling first.
func furtherFacts(facts *record.Stall) (sentences []string) {
	nodes := byInterest(facts)

	// Nodes of which the same is true share a sentence.
	add := func(format string, factOf func(n record.StalledNode) string) {
		concerned := lists.Filtered(nodes, func(n record.StalledNode) bool { return factOf(n) != "" })
		for _, group := range lists.GroupBy(concerned, factOf) {
			sentences = append(sentences, fmt.Sprintf(format, idsOf(group), factOf(group[0])))
		}
	}

	if silent := lists.Filtered(nodes, func(n record.StalledNode) bool { return n.Role == record.Silent }); silent != nil {
		sentences = append(sentences, fmt.Sprintf("%s %s not even answer Status.", idsOf(silent), cmp.Or(textfmt.If(len(silent) > 1, "do"), "does")))
	}
	add("Status of %s fails: %s", func(n record.StalledNode) string { return n.Error })

	// The most telling calls must not lose their room to exceptions, which may only follow from them.
	calls := lists.Map(facts.Calls, failedCallsText)
	sentences = append(sentences, lists.First(calls, 1)...)
	add("%s printed: %s", func(n record.StalledNode) string { return n.Exception })
	sentences = append(sentences, calls[min(len(calls), 1):]...)
	if facts.Said != "" {
		sentences = append(sentences, "At the last try: "+facts.Said)
	}
	add("%s last printed: %s", func(n record.StalledNode) string { return lastLinesText(n.Printed) })
	return sentences
}

// lastLinesText joins the last lines of a node. If they are long, it takes only the very last, which must not be cut.
func lastLinesText(printed []string) string {
	const room = 120
	if all := strings.Join(printed, " | "); len(all) <= room {
		return all
	}
	return printed[len(printed)-1]
}

// byInterest returns the nodes of a stall, beginning with those that most likely hold it up.
func byInterest(facts *record.Stall) []record.StalledNode {
	rank := func(n record.StalledNode) int {
		switch {
		case n.Role == record.Silent || n.Role == record.StatusFails || n.Role == record.Crashed:
			return 0
		case slices.Contains(facts.Asked, n.ID):
			return 1
		case n.Role != record.Follower:
			return 2
		}
		return 3
	}
	return slices.SortedStableFunc(slices.Values(facts.Nodes), func(a, b record.StalledNode) int { return rank(a) - rank(b) })
}

// failedCallsText says how some calls between nodes have ended.
func failedCallsText(calls record.FailedCalls) string {
	total := textfmt.Thousands(int64(calls.Total))
	share := fmt.Sprintf("%s of %s calls", textfmt.Thousands(int64(calls.Count)), total)
	switch {
	case calls.Total == 1:
		share = "The one call"
	case calls.Count == calls.Total:
		share = fmt.Sprintf("All %s calls", total)
	}

	text := fmt.Sprintf("%s of %s from %s to %s", share, calls.Method, someIDs(calls.From), someIDs(calls.To))
	if all := lists.Merged(calls.From, calls.To); len(calls.From) > 3 {
		text = fmt.Sprintf("%s of %s between %d nodes", share, calls.Method, len(all))
	}
	switch {
	case calls.Status == "":
		return text + " got no answer."
	case calls.Message == "":
		return text + " ended with " + calls.Status + "."
	}
	return text + " ended with " + calls.Status + ": " + calls.Message
}
