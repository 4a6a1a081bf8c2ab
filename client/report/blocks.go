package report

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// block is a part of a printed set: a title, followed by text or a table.
type block struct {
	Title string
	Text  string // lines
	Table *table // nil for none
	// Long blocks are collapsed in formats that support it.
	Long bool
}

// blocks is a writer that collects titles and tables as structures instead of text. Markdown and HTML
// therefore contain the same tables as the terminal, from the same code.
type blocks struct {
	list []block
	long bool // the value of Long for the next blocks
}

func (b *blocks) title(text string) {
	b.list = append(b.list, block{Title: text, Long: b.long})
}

// open returns the block to add to. What comes first, or after a table, begins one without a title.
func (b *blocks) open() *block {
	if len(b.list) == 0 || b.list[len(b.list)-1].Table != nil {
		b.title("")
	}
	return &b.list[len(b.list)-1]
}

func (b *blocks) table(t *table) {
	at := b.open()
	if rest := len(t.rows) - maxRows; rest > 0 {
		at.Text += fmt.Sprintf("The first %d of %d rows; all are in summary.txt.\n", maxRows, len(t.rows))
		t.rows = t.rows[:maxRows]
	}
	at.Table = t
}

// Write adds text.
func (b *blocks) Write(p []byte) (int, error) {
	b.open().Text += string(p)
	return len(p), nil
}

// logCalls is the maximum number of calls of a set whose logs and statuses are included in
// report.md and report.html. For larger sets they are in summary.txt.
const logCalls = 100

// blocks returns the tables of a set, in the order that course reports require. Logs and
// statuses are optional for nodes, and left out if no node returned any.
func (s *GradedSet) blocks() []block {
	set := s.Result
	if set == nil || set.Skipped {
		return nil
	}
	b := &blocks{}
	p := &printer{w: b}
	p.endingSections(set, &s.SetVerdict)
	p.possibleBalances(s)
	p.call(func() error { return PrintTransactions(b, set, Options{}) })
	p.balances(set)
	p.call(func() error { return printDB(b, set, maxRows, wrongItemsOf(set, &s.SetVerdict)) })
	if len(set.Calls) <= logCalls {
		b.long = true
		if slices.ContainsFunc(set.Nodes, func(n record.Node) bool { return len(n.Log) > 0 }) {
			p.call(func() error { return PrintLog(b, set, "") })
		}
		if slices.ContainsFunc(set.Nodes, func(n record.Node) bool { return len(n.Statuses) > 0 }) {
			p.call(func() error { return PrintStatus(b, set, 0) })
		}
		b.long = false
	}
	p.call(func() error { return PrintViews(b, set) })
	p.call(func() error { return PrintPerformance(b, set) })
	return b.trimmed()
}

// trimmed returns the blocks without blank lines around their texts.
func (b *blocks) trimmed() []block {
	for i := range b.list {
		b.list[i].Text = strings.TrimSpace(b.list[i].Text)
	}
	return b.list
}

// balances prints PrintBalance of all items that were read as one table, with a row for
// each item and a column for each node.
func (p *printer) balances(set *record.Set) {
	items := readItems(set)
	if len(items) == 0 {
		return
	}
	p.title("PrintBalance")
	byCluster, owners := nodesOf(set), set.Owners()
	t := itemTable(set, slices.Concat(byCluster...))
	for i, item := range items {
		if i == maxRows {
			p.printf("%d more items were read.\n", len(items)-i)
			break
		}
		row, _ := dbRow(set, owners, byCluster, item)
		t.add(row...)
	}
	p.table(t)
}

// failures returns the checks that did not pass and the verdict line, as printed; "" if the
// set has no checks.
func (s *GradedSet) failures() string {
	if len(s.Checks) == 0 || s.Skipped {
		return ""
	}
	var b strings.Builder
	// Writing to a strings.Builder cannot fail.
	_ = printChecks(&b, s.Set, &s.SetVerdict, Options{})
	return strings.TrimSpace(b.String())
}

// printed returns the tables of a set as text, without its logs.
func (s *GradedSet) printed() string {
	set := s.Result
	if set == nil || set.Skipped {
		return ""
	}
	var b strings.Builder
	p := &printer{w: &b}
	p.printf("Tables of set %d\n", s.Set)
	p.endingSections(set, &s.SetVerdict)
	p.call(func() error { return PrintTransactions(&b, set, Options{}) })
	p.balances(set)
	p.call(func() error { return printDB(&b, set, maxRows, wrongItemsOf(set, &s.SetVerdict)) })
	p.call(func() error { return PrintViews(&b, set) })
	p.call(func() error { return PrintPerformance(&b, set) })
	return strings.TrimSpace(b.String())
}

// ofRun returns the excused rows and the table Performance of a run, and nothing for the grade of a suite.
func (g *Grade) ofRun() []block {
	var run record.Run
	var verdicts []result.SetVerdict
	for i := range g.Sections {
		if s := &g.Sections[i]; len(s.Sets) == 1 && s.isSet(&s.Sets[0]) && s.Sets[0].Result != nil {
			run.Sets = append(run.Sets, *s.Sets[0].Result)
			verdicts = append(verdicts, s.Sets[0].SetVerdict)
		}
	}
	// Sets share rows where the table would be cut before its totals.
	const totals = 3 // all, healthy and failover
	group := 1 + len(run.Sets)/(maxRows-len(kinds)-totals)
	b := &blocks{}
	p := &printer{w: b}
	p.excused(verdicts)
	p.performance(&run, group)
	return b.trimmed()
}
