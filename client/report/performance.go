package report

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/judge/speed"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// mostlyWaiting is said of figures for which speed.Speed.MostlyWaiting holds.
const mostlyWaiting = "mostly measures the wait for a failed node or a timeout, not the bank's speed"

// overlapped is said of figures that other copies of the bank have influenced.
const overlapped = "measured beside other copies of the bank; --no-overlap measures it alone"

const cutShort = "> At least this long: a failover was cut short"

// PrintPerformance prints the throughput of a set, the latencies by kind, and the time for which locks
// were held.
func PrintPerformance(w io.Writer, set *record.Set) error {
	p := &printer{w: w}
	if c := set.Console; c != nil {
		if c.Performance != "" {
			p.title("Performance")
			p.text("", 0, 2, "self-reported, not measured: "+c.Performance)
		}
		return p.err
	}
	perf := performanceOf(*set)
	p.title("Performance")
	if perf.Transactions == 0 {
		p.printf("no transactions\n")
		return p.err
	}
	p.text("", 0, 2, throughput(set, &perf))
	full := newTable("Latency", ">Count", ">Committed", ">Mean", ">p50", ">p95", ">p99", ">Max")
	short := newTable("Latency", ">Count", ">Mean", ">p50", ">p95", ">p99", ">Max")
	row := func(name string, count int, committed string, l Latency) {
		cells := latencyCells(speed.Latency(l), testset.CheckMean, testset.CheckP50, testset.CheckP95, testset.CheckP99, testset.CheckMax)
		full.add(append([]string{name, strconv.Itoa(count), committed}, cells...)...)
		short.add(append([]string{name, strconv.Itoa(count)}, cells...)...)
	}
	row("all", perf.Transactions, strconv.Itoa(perf.Committed), perf.LatencyMicros)
	for _, kind := range kinds {
		if k, ok := perf.ByKind[kind]; ok {
			committed := strconv.Itoa(k.Committed)
			if kind == "read" {
				committed = ""
			}
			row(kind, k.Transactions, committed, k.LatencyMicros)
		}
	}
	if h := perf.Healthy; h != nil && h.Transactions < perf.Transactions {
		row("healthy", h.Transactions, strconv.Itoa(h.Committed), h.LatencyMicros)
	}
	if perf.Failover.Count > 0 {
		row("failover", perf.Failover.Count, "", perf.Failover)
	}
	if perf.LockHold.Count > 0 {
		row("lock hold", perf.LockHold.Count, "", perf.LockHold)
	}
	p.oneOf(full, short)
	p.footnote(perf.Overlapped, sentence(overlapped))
	p.unanswered(perf.LatencyMicros.Unanswered)
	p.footnote(perf.Failover.Unanswered > 0, cutShort)
	return p.err
}

// throughput returns a text with the committed transfers and answered reads per second, and what else was answered.
func throughput(set *record.Set, perf *Performance) string {
	var counted []string
	if n := perf.Committed - perf.ByKind["move"].Committed; n > 0 {
		counted = append(counted, count(n, "transfer", "transfers"))
	}
	if n := perf.Outcomes[outcome.Value]; n > 0 {
		counted = append(counted, count(n, "read", "reads"))
	}
	text := "nothing was committed"
	if len(counted) > 0 {
		text = fmt.Sprintf("throughput %s transactions/s (%s in %s)", rate(perf.ThroughputTPS), strings.Join(counted, ", "), span(set.Busy))
	}
	if others := otherOutcomes(perf.Outcomes); others != "" {
		text += "; not counted: " + others
	}
	if perf.MostlyWaiting {
		text += ". This " + mostlyWaiting + "."
	}
	return text
}

// otherOutcomes lists the calls that throughput does not count: "2 aborted, 1 unknown".
func otherOutcomes(outcomes map[outcome.Outcome]int) string {
	var list []string
	for _, o := range outcome.All {
		if n := outcomes[o]; n > 0 && !o.Succeeded() {
			list = append(list, fmt.Sprintf("%d %s", n, o))
		}
	}
	return strings.Join(list, ", ")
}

// widePerformance is the usual width of the table with the column Reads. Below it, that column must not come and go with
// the figures.
const widePerformance = 83

// performance prints the Performance table of a run: a row for each group of so many sets, for each kind of
// command, for the whole run, for its healthy commands and for its failovers.
// A console's commands are not seen, so it has none.
func (p *printer) performance(run *record.Run, group int) {
	whole := speed.Measure(run.Sets...)
	if whole.All.Calls == 0 {
		return
	}
	full := newTable(">Set", ">Committed", ">Reads", ">Throughput", ">Mean", ">p50", ">p99", ">Max")
	short := newTable(">Set", ">Committed", ">Throughput", ">Mean", ">p50", ">p99", ">Max")
	marks := "" // that the rows have
	row := func(name, throughput string, counted map[string]*speed.Tally, timed *speed.Tally) {
		marks += throughput
		committed, reads := shares(counted)
		times := latencyCells(timed.Latency(), testset.CheckMean, testset.CheckP50, testset.CheckP99, testset.CheckMax)
		full.add(append([]string{name, committed, reads, throughput}, times...)...)
		if name == "read" {
			committed = reads
		}
		short.add(append([]string{name, committed, throughput}, times...)...)
	}
	for sets := range slices.Chunk(run.Sets, group) {
		measured := whole
		if len(sets) < len(run.Sets) {
			measured = speed.Measure(sets...)
		}
		name := strconv.Itoa(sets[0].Set.Number)
		if len(sets) > 1 {
			name += "-" + strconv.Itoa(sets[len(sets)-1].Set.Number)
		}
		row(name, throughputCell(measured), measured.ByKind, &measured.All)
	}
	for _, kind := range kinds {
		if calls := whole.ByKind[kind]; calls != nil && len(whole.ByKind) > 1 {
			row(kind, sharedMark(whole), map[string]*speed.Tally{kind: calls}, calls)
		}
	}
	row("all", throughputCell(whole), whole.ByKind, &whole.All)
	notes := []string{"No command is known to be healthy"}
	if healthy := speed.Healthy(run.Sets...); healthy.All.Calls > 0 {
		row("healthy", throughputCell(healthy), healthy.ByKind, &healthy.All)
		notes[0] = "healthy: with a leader and a majority"
	}
	failovers := speed.Failovers("", run.Sets...)
	if failovers.Calls > 0 {
		row("failover", "", nil, failovers)
		notes = append(notes, "failover: until it serves ("+count(failovers.Calls, "time", "times")+")")
	}
	var warnings []string
	for _, note := range []string{"* Mostly the wait for a fault or a timeout", "+ Beside other copies of the bank"} {
		if strings.Contains(marks, note[:1]) {
			warnings = append(warnings, note)
		}
	}
	p.title("Performance")
	if columns := columnsOf(p.w); columns > 0 && columns < widePerformance {
		full = short
	}
	p.oneOf(full, short)
	p.footnote(true, strings.Join(notes, ". "))
	p.footnote(warnings != nil, strings.Join(warnings, ". "))
	p.unanswered(whole.All.Latency().Unanswered)
	p.footnote(failovers.Latency().Unanswered > 0, cutShort)
}

// sharedMark marks a row whose figures other copies of the bank have influenced.
func sharedMark(measured *speed.Speed) string {
	if measured.Shared {
		return "+"
	}
	return ""
}

// shares returns the cells Committed and Reads, such as 3/4.
func shares(byKind map[string]*speed.Tally) (committed, answered string) {
	var commits, calls int
	for _, t := range byKind {
		commits += t.Committed
		calls += t.Calls
	}
	reads := cmp.Or(byKind["read"], &speed.Tally{})
	return share(commits, calls-reads.Calls), share(reads.Read, reads.Calls)
}

func share(part, all int) string {
	if all == 0 {
		return "-"
	}
	return fmt.Sprintf("%d/%d", part, all)
}

func (p *printer) footnote(applies bool, text string) {
	if applies {
		p.text("", 0, 2, text+".")
	}
}

func throughputCell(measured *speed.Speed) string {
	tps, ok := measured.Throughput()
	switch {
	case !ok:
		return "-"
	case measured.MostlyWaiting():
		return "*" + sharedMark(measured) + " " + rate(tps) + "/s"
	}
	return strings.TrimSpace(sharedMark(measured) + " " + rate(tps) + "/s")
}

// latencyCells formats some statistics. Those that depend on a call without an answer begin with ">".
func latencyCells(l speed.Latency, statistics ...string) (cells []string) {
	for _, name := range statistics {
		switch us, atLeast := l.Statistic(name); {
		case l.Count == 0:
			cells = append(cells, "-")
		case atLeast:
			cells = append(cells, ">"+micros(us))
		default:
			cells = append(cells, micros(us))
		}
	}
	return cells
}

// unanswered explains the ">" of latencyCells.
func (p *printer) unanswered(calls int) {
	p.footnote(calls > 0, fmt.Sprintf("> At least this long: %s no answer", count(calls, "command had", "commands had")))
}

// rate formats a throughput, with a decimal place if it is low.
func rate(perSecond float64) string { return strconv.FormatFloat(rounded(perSecond), 'f', -1, 64) }

// rounded returns a throughput as precisely as people are shown it.
func rounded(perSecond float64) float64 {
	if perSecond < 100 {
		return math.Round(perSecond*10) / 10
	}
	return math.Round(perSecond)
}
