package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// PrintSet prints all tables of a set: transactions, PrintDB, PrintBalance of the items that
// were read, PrintView, performance, the checks that did not pass, and the verdict. opts
// selects logs, statuses and locks in addition.
func PrintSet(w io.Writer, set *record.Set, v *result.SetVerdict, opts Options) error {
	p := &printer{w: w}
	live := "all nodes live"
	if set.Set.Live != nil {
		live = "live " + strings.Join(set.Set.Live, " ")
	}
	p.printf("\n=== Set %d (line %d): %s ===\n", set.Set.Number, set.Set.Line, live)
	p.setTitle(set)
	if set.Skipped {
		p.printf("skipped\n")
		return p.err
	}
	for _, text := range slices.Concat(triedTexts(set.Earlier), set.BadReplays) {
		p.text("", 0, 2, text)
	}
	for _, problem := range set.Problems {
		p.text("problem: ", 9, 9, problem.Text)
	}
	p.leftOut(set)
	p.call(func() error { return PrintTransactions(w, set, opts) })
	p.asked(set)
	p.call(func() error { return PrintReshards(w, set, opts) })
	p.call(func() error { return printDB(w, set, opts.maxItems(), wrongItemsOf(set, v)) })
	read, at := readItems(set), set.Owners()
	for i, item := range read {
		if len(read) > maxRows && i == excerptRows {
			p.printf("\n… %d more items were read\n", len(read)-i)
			break
		}
		p.title("PrintBalance(%s)", set.Topology.ItemName(item))
		p.text("", 0, 2, balanceText(set, at, item, ""))
	}
	p.call(func() error { return PrintViews(w, set) })
	if set.Console == nil { // otherwise "empty" would be a claim about what it does not show
		p.optional(set, opts)
	}
	p.call(func() error { return PrintPerformance(w, set) })
	if len(v.Causes) > 0 {
		p.title("Causes")
		p.causes(set, v, len(v.Causes))
	}
	p.endingSections(set, v)
	if len(v.Statements) > 0 {
		p.title("History of each wrong item")
		p.statements(v.Statements)
	}
	p.call(func() error { return PrintChecks(w, set, v, opts) })
	return p.err
}

// setTitle prints what a set tests, if its file says so.
func (p *printer) setTitle(set *record.Set) {
	if set.Set.Title != "" {
		p.text("Title: ", 7, 7, oneLine(set.Set.Title, maxMessage))
	}
}

// optional prints the logs, statuses and locks that opts selects.
func (p *printer) optional(set *record.Set, opts Options) {
	if opts.Log {
		p.call(func() error { return PrintLog(p.w, set, "") })
	}
	if opts.Status {
		p.call(func() error { return PrintStatus(p.w, set, 0) })
	}
	if opts.Locks {
		p.call(func() error { return PrintLocks(p.w, set) })
	}
}

// call calls a printing function unless an error has occurred.
func (p *printer) call(f func() error) {
	if p.err == nil {
		p.err = f()
	}
}

// readItems returns the items that the set reads, each once, in file order.
func readItems(set *record.Set) []int64 {
	var items []int64
	seen := map[int64]bool{}
	for i := range set.Set.Commands {
		if c := &set.Set.Commands[i]; c.Kind == testset.Read && !seen[c.Item] {
			seen[c.Item] = true
			items = append(items, c.Item)
		}
	}
	return items
}

// PrintTransactions prints the set's calls with outcome and latency, and the fault commands
// between them. If there are more than maxRows, it prints the number of calls by kind and
// outcome, the first and last calls, and those that were not committed.
func PrintTransactions(w io.Writer, set *record.Set, opts Options) error {
	if set.Console != nil {
		return nil // a console shows no answers
	}
	p := &printer{w: w}
	p.title("Transactions")
	if len(set.Calls) == 0 && len(set.Set.Commands) == 0 {
		p.printf("none\n")
		return p.err
	}
	limit := maxRows
	if len(set.Calls) <= limit {
		p.calls(set, func(int) bool { return true }, true)
		return p.err
	}
	p.table(outcomeTable(set))
	unusual, omitted := map[int]bool{}, 0
	for i := range set.Calls {
		c := &set.Calls[i]
		if c.Outcome.Succeeded() {
			continue
		}
		if len(unusual) < limit/4 {
			unusual[i] = true
		} else {
			omitted++
		}
	}
	const ends = 5
	p.printf("\nThe first and last %d calls, and those that were not committed:\n", ends)
	p.calls(set, func(i int) bool {
		return i < ends || i >= len(set.Calls)-ends || unusual[i]
	}, len(faultCommands(set)) <= excerptRows)
	if omitted > 0 {
		p.printf("… %d more calls that were not committed\n", omitted)
	}
	p.printf("All %d calls are in the files of the run.\n", len(set.Calls))
	return p.err
}

// faultCommands returns the fault commands of the set.
func faultCommands(set *record.Set) (list []testset.Command) {
	for _, c := range set.Set.Commands {
		if c.Marker() {
			list = append(list, c)
		}
	}
	return list
}

// calls prints a table of the calls that show selects, in file order, with the fault commands
// between them if withFaults is true.
func (p *printer) calls(set *record.Set, show func(int) bool, withFaults bool) {
	full := newTable(">Line", ">Batch", "Command", "Kind", "Outcome", ">Value", ">Latency", ">Sends", "Note")
	// On a narrow screen the last column has the value, the note and the number of sends.
	// Fault commands separate the batches.
	short := newTable(">Line", "Command", "Kind", ">Latency", "Outcome")
	type line struct {
		testset.Command
		call *record.Call // nil for a fault command
	}
	var lines []line
	for i := range set.Calls {
		if show(i) {
			lines = append(lines, line{set.Calls[i].Command, &set.Calls[i]})
		}
	}
	if withFaults {
		for _, m := range faultCommands(set) {
			lines = append(lines, line{m, nil})
		}
	}
	slices.SortStableFunc(lines, func(a, b line) int {
		return cmp.Or(cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column))
	})
	for _, l := range lines {
		number, c := strconv.Itoa(l.Line), l.call
		if c == nil {
			full.add(number, "", l.Text, "", "", "", "", "", "")
			short.add(number, l.Text, "", "", "")
			continue
		}
		value, answer := "", string(c.Outcome)
		if c.Outcome == outcome.Value {
			value = strconv.FormatInt(c.Value, 10)
			answer += " " + value
		}
		note := noteOf(c)
		if note != "" {
			answer += ": " + note
		}
		if c.Attempts > 1 {
			answer += fmt.Sprintf("; sent %d times", c.Attempts)
		}
		latency := span(c.SinceDue())
		if c.Attempts == 0 { // it was not sent
			latency = "-"
		}
		full.add(number, strconv.Itoa(c.Batch), l.Text, string(c.Kind), string(c.Outcome), value, latency, strconv.Itoa(c.Attempts), note)
		short.add(number, l.Text, string(c.Kind), latency, answer)
	}
	p.oneOf(full, short)
}

// noteOf returns why a call was not committed, and whether its outcome was found out later.
func noteOf(c *record.Call) string {
	note := ""
	if !c.Outcome.Succeeded() {
		note = Clip(oneLine(c.Message, maxCell), 100)
	}
	if c.FirstRefusal != "" {
		note = strings.TrimSpace(fmt.Sprintf("%s at first. %s", c.FirstRefusal, note))
	}
	if c.Resolved {
		note = strings.TrimSpace("resolved after " + span(c.ResolvedAt-c.Start) + " " + note)
	}
	return note
}

// outcomeTable returns the number of calls by kind and outcome.
func outcomeTable(set *record.Set) *table {
	count := map[record.CallKind]map[outcome.Outcome]int{}
	seen := map[outcome.Outcome]bool{}
	for i := range set.Calls {
		c := &set.Calls[i]
		if count[c.Kind] == nil {
			count[c.Kind] = map[outcome.Outcome]int{}
		}
		count[c.Kind][c.Outcome]++
		seen[c.Outcome] = true
	}
	header := []string{"Kind", ">Calls"}
	var columns []outcome.Outcome
	for _, o := range outcome.All {
		if seen[o] {
			header, columns = append(header, ">"+string(o)), append(columns, o)
		}
	}
	t := newTable(header...)
	for _, kind := range kinds {
		if count[kind] == nil {
			continue
		}
		total := 0
		row := []string{string(kind), ""}
		for _, o := range columns {
			row = append(row, strconv.Itoa(count[kind][o]))
			total += count[kind][o]
		}
		row[1] = strconv.Itoa(total)
		t.add(row...)
	}
	return t
}

// PrintChecks prints the checks that did not pass, and the verdict of the set.
func PrintChecks(w io.Writer, set *record.Set, v *result.SetVerdict, opts Options) error {
	return printChecks(w, set.Set.Number, v, opts)
}

func printChecks(w io.Writer, set int, v *result.SetVerdict, opts Options) error {
	p := &printer{w: w}
	bad := notPassed(v.Checks)
	if len(bad) > 0 {
		p.title("Checks that did not pass")
	}
	for _, c := range bad {
		p.printf("%-7s  %s", opts.paint(c.Verdict), c.Heading())
		if c.ExpectedLine > 0 {
			p.printf(", line %d of the expected file", c.ExpectedLine)
		}
		if c.Source == result.SourceExpected && c.Points != 1 {
			p.printf(" (%s points)", points(c.Points))
		}
		p.printf("\n")
		p.message(c.Message)
	}
	printRemarks(p, v)
	if len(v.NotJudged) > 0 {
		p.title("Not judged")
		p.notJudged(v.NotJudged)
	}
	for i := range v.Checks {
		if c := &v.Checks[i]; c.Check == result.CheckWitness && c.Verdict == result.Pass {
			p.title("Witness")
			p.footnote(true, "A witness is an order of the commands that explains all the results")
			p.printf("%s\n", c.Actual)
			p.message(c.Message)
		}
	}
	p.printf("\nSet %d: %s, %s of %s points, %d of %d checks passed\n", set, opts.paint(v.Verdict),
		points(v.Score), points(v.MaxScore), len(v.Checks)-len(bad), len(v.Checks))
	return p.err
}

// notPassed returns the checks that failed or are unknown.
func notPassed(checks []result.Check) (list []*result.Check) {
	for i := range checks {
		if checks[i].Verdict != result.Pass {
			list = append(list, &checks[i])
		}
	}
	return list
}

// notJudged prints what a verdict does not cover.
func (p *printer) notJudged(gaps []gap.Gap) {
	for _, g := range gaps {
		p.text("", 0, 2, gapText(g))
	}
}

// gapText returns the sentence on something that was not judged.
func gapText(g gap.Gap) string {
	switch {
	case gap.Kind(g.Kind) != gap.NotRun || len(g.Sets) == 0:
		return g.String()
	case len(g.Sets) == 1:
		return fmt.Sprintf("Set %d was not run.", g.Sets[0])
	}
	return fmt.Sprintf("Sets %s were not run.", textfmt.List(g.Sets, textfmt.MaxNamed))
}

// printRemarks prints the remarks of checks that passed.
func printRemarks(p *printer, v *result.SetVerdict) {
	first := true
	for i := range v.Checks {
		c := &v.Checks[i]
		if !c.Remark || c.Verdict != result.Pass {
			continue
		}
		if first {
			p.title("Remarks, which do not affect the verdict")
			first = false
		}
		p.printf("%s\n", c.Heading())
		p.message(c.Message)
	}
}

// message prints the message of a check below it.
func (p *printer) message(s string) {
	const indent = "         "
	if s == "" {
		return
	}
	for line := range strings.SplitSeq(lines(s, maxMessage), "\n") {
		p.text(indent, len(indent), len(indent), line)
	}
}

func orDash(s string) string { return cmp.Or(s, "-") }

func points(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) }

// PrintRun prints a table with a row for each set, and the verdict of the run.
func PrintRun(w io.Writer, run *record.Run, rv *result.RunVerdict, opts Options) error {
	p := &printer{w: w}
	p.printf("\n=== %s ===\n", run.TestSet)
	t := newTable(">Set", ">Commands", ">Committed", ">Reads", "Other outcomes", "Verdict", ">Points")
	for i := range run.Sets {
		set := &run.Sets[i]
		v := verdictAt(run, rv.Sets, i)
		verdict := string(v.Verdict)
		if set.Skipped {
			verdict += " (skipped)"
		}
		outcomes := finalOutcomes(set)
		committed, reads := strconv.Itoa(outcomes[outcome.Committed]), strconv.Itoa(outcomes[outcome.Value])
		if set.Console != nil { // its calls are not seen
			committed, reads = "-", "-"
		}
		t.add(strconv.Itoa(set.Set.Number), strconv.Itoa(ownCommands(set)), committed, reads,
			otherOutcomes(outcomes), verdict, points(v.Score)+"/"+points(v.MaxScore))
	}
	if len(run.Sets) > 0 {
		p.table(t)
	}
	if len(run.Sets) > 1 { // PrintSet has that of a single set
		p.performance(run, 1)
	}
	p.mismatches("the expected file", rv.Sets)
	p.excused(rv.Sets)
	if run.NodesFailed != "" {
		p.text("", 0, 2, "the run could not go on: "+nodesFailed(run))
	}
	if run.Interrupted {
		p.printf("interrupted\n")
	}
	if run.Error != "" {
		p.text("", 0, 2, firstLine(run.Error))
	}
	if len(run.Sets) == 0 {
		p.printf("\n%s: %s, no set was run\n", run.TestSet, opts.paint(rv.Verdict))
		return p.err
	}
	p.printf("\n")
	p.countExcused(rv.Sets)
	p.faults(run, true)
	p.notJudged(rv.NotJudged)
	p.printf("%s: %s, %s of %s points%s\n", run.TestSet, opts.paint(rv.Verdict), points(rv.Score), points(rv.MaxScore),
		withoutFaults(rv.Sets, "set"))
	return p.err
}

// finalOutcomes counts how the commands of a set have ended, after any second try.
func finalOutcomes(set *record.Set) map[outcome.Outcome]int {
	counts := map[outcome.Outcome]int{}
	calls := set.OwnCalls()
	for i := range calls {
		counts[calls[i].Outcome]++
	}
	return counts
}

// nodesFailed returns in one line why the nodes failed. Their output is in the error and in
// summary.json.
func nodesFailed(run *record.Run) string {
	first, _, _ := strings.Cut(run.NodesFailed, "\n")
	if introducesLines := strings.HasSuffix(first, ":"); introducesLines {
		first, _, _ = strings.CutLast(first, "; ")
	}
	return first
}

// nodesOf returns the nodes of a set by cluster, in topology order.
func nodesOf(set *record.Set) [][]*record.Node {
	if unnamed := unnamedReplicas(set); unnamed != nil {
		return unnamed
	}
	out := make([][]*record.Node, len(set.Topology.Clusters))
	for i := range set.Nodes {
		n := &set.Nodes[i]
		if _, c, ok := set.Topology.Lookup(n.ID); ok {
			out[c] = append(out[c], n)
		}
	}
	return out
}

// label returns a node's id, with "(down)" if it was not live at the end of the set.
func label(set *record.Set, n *record.Node) string {
	if isDown(set, n) {
		return n.ID + " (down)"
	}
	return n.ID
}
