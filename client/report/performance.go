package report

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/record/speed"
	"paxbank/client/support/textfmt"
)

// mostlyWaiting is said of figures for which speed.Speed.MostlyWaiting holds.
const mostlyWaiting = "mostly measures the wait for a failed node or a timeout, not the bank's speed"

// overlapped is said of figures that other copies of the bank have influenced.
const overlapped = "some sets ran in parallel on copies of the bank; --no-overlap measures each set alone"

// widePerformance is the width from which the tables have the column p95. It is fixed, so that the
// column does not come and go with the figures.
const widePerformance = 100

// kindLabels name the kinds of commands in the table.
var kindLabels = map[record.CallKind]string{
	record.IntraCall: "within a cluster",
	record.CrossCall: "across clusters",
	record.ReadCall:  "reads",
	record.MoveCall:  "moves of items",
}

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

	if !sentCommands(*set) {
		p.title("Performance")
		p.printf("The set sent no transfers or reads.\n")
		return p.err
	}

	p.performance(&record.Run{Sets: []record.Set{*set}}, 1, lockNote(speed.HistogramLatency(&set.LockHold)))
	return p.err
}

// sentCommands is false for a set that did not run, and for a console, whose commands are not seen.
func sentCommands(set record.Set) bool { return len(set.OwnCalls()) > 0 }

// healthyRow has the commands that no failure delayed.
const healthyRow = "healthy"

// speedRow is a row of the table of sets.
type speedRow struct {
	name     string
	measured *speed.Speed
}

// performance prints the Performance of a run: a table with a row for each group of so many sets, a table with a row
// for each kind of command, and notes that say how to read them. A row that would repeat another is left out.
func (p *printer) performance(run *record.Run, group int, moreNotes ...string) {
	whole := speed.Measure(run.Sets...)
	if len(whole.ByKind) == 0 {
		return
	}

	rows := setRows(run.Sets, group, whole)
	if len(rows) > 1 {
		rows = append(rows, speedRow{"all", whole})
	}
	if !speed.AllHealthy(run.Sets...) {
		healthy := speed.Healthy(run.Sets...)
		if partlyHealthy := healthy.All.Calls > 0 && healthy.All.Calls < whole.All.Calls; partlyHealthy {
			rows = append(rows, speedRow{healthyRow, healthy})
		}
	}

	p.title("Performance")
	p.setTable(rows)
	p.kindTable(whole)

	p.performanceNotes(slices.Concat(
		[]string{overlapNote(whole), marksNote(rows, whole), failoverNote(run.Sets)},
		moreNotes, []string{leftOutNote(whole)}))
}

// setRows returns a row for each group of sets that sent commands. whole is the speed of all sets.
func setRows(all []record.Set, group int, whole *speed.Speed) (rows []speedRow) {
	for chunk := range slices.Chunk(all, group) {
		sets := slices.DeleteFunc(slices.Clone(chunk), func(set record.Set) bool { return !sentCommands(set) })
		if len(sets) == 0 {
			continue
		}

		row := speedRow{strconv.Itoa(sets[0].Set.Number), whole}
		if len(sets) > 1 {
			row.name += "-" + strconv.Itoa(sets[len(sets)-1].Set.Number)
		}
		if len(chunk) < len(all) { // measuring millions of commands again would take seconds
			row.measured = speed.Measure(sets...)
		}
		rows = append(rows, row)
	}
	return rows
}

func (p *printer) setTable(rows []speedRow) {
	header, statistics := p.latencyColumns()
	t := newTable(append([]string{">Set", ">Succeeded", ">Throughput"}, header...)...)
	for _, r := range rows {
		all := &r.measured.All
		cells := []string{r.name, succeeded(all), throughputCell(r.measured)}
		t.add(append(cells, latencyCells(all.Latency(), statistics)...)...)
	}
	p.table(t)
}

func (p *printer) kindTable(whole *speed.Speed) {
	onlyMoves := whole.All.Calls == 0 // which the table of sets does not count
	if len(whole.ByKind) == 1 && !onlyMoves {
		return
	}

	header, statistics := p.latencyColumns()
	t := newTable(append([]string{"Kind of command", ">Succeeded"}, header...)...)
	for _, kind := range kinds {
		if calls := whole.ByKind[kind]; calls != nil {
			cells := []string{kindLabels[kind], succeeded(calls)}
			t.add(append(cells, latencyCells(calls.Latency(), statistics)...)...)
		}
	}
	p.printf("\n")
	p.table(t)
}

// latencyColumns returns the header of the latencies that fit the width, and the statistic of each column.
func (p *printer) latencyColumns() (header, statistics []string) {
	if columns := columnsOf(p.w); columns > 0 && columns < widePerformance {
		return []string{">Latency: mean", ">p50", ">p99", ">max"},
			[]string{testset.CheckMean, testset.CheckP50, testset.CheckP99, testset.CheckMax}
	}
	return []string{">Latency: mean", ">p50", ">p95", ">p99", ">max"},
		[]string{testset.CheckMean, testset.CheckP50, testset.CheckP95, testset.CheckP99, testset.CheckMax}
}

// succeeded returns a cell such as 3/4: the transfers that committed and the reads that returned a balance.
func succeeded(calls *speed.Tally) string {
	return fmt.Sprintf("%d/%d", calls.Committed+calls.Read, calls.Calls)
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
		return "* " + textfmt.Rate(tps) + "/s"
	}
	return textfmt.Rate(tps) + "/s"
}

// latencyCells formats some statistics. Those that depend on a call without an answer begin with ">".
func latencyCells(l speed.Latency, statistics []string) (cells []string) {
	for _, name := range statistics {
		switch us, atLeast := l.Statistic(name); {
		case l.Count == 0:
			cells = append(cells, "-")
		case atLeast:
			cells = append(cells, ">"+textfmt.Latency(us))
		default:
			cells = append(cells, textfmt.Latency(us))
		}
	}
	return cells
}

// rounded returns a throughput for a leaderboard, without digits that are noise.
func rounded(perSecond float64) float64 {
	if perSecond < 100 {
		return math.Round(perSecond*10) / 10
	}
	return math.Round(perSecond)
}
