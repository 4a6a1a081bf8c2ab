package bench

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/reading/netdelay"
	"paxbank/client/internal/reading/setting"
	"paxbank/client/internal/support/figure"
)

// conditions says in three lines which bank ran, what load all points have in common, and how each was measured.
func (s *sweep) conditions() []string {
	t := &s.Points[0].Result.Settings
	runs, length := "one run", fmt.Sprintf("%g s", t.DurationSeconds)
	if t.Repeat > 1 {
		runs = fmt.Sprintf("the median of %d runs", t.Repeat)
	}
	if t.Transactions > 0 {
		length = figure.Count(t.Transactions) + " operations"
	}
	return []string{
		s.common().String(),
		"Load: " + s.workload(),
		fmt.Sprintf("For each value of %s: %s of %s", s.flagNames(), runs, length),
	}
}

// workload describes the load, without what the sweep varies.
func (s *sweep) workload() string {
	t := &s.Points[0].Result.Settings
	parts := []string{cmp.Or(when(s.varies("read"), "reads and transfers"), t.Preset, t.Mix)}
	add := func(flag, text string) {
		if !s.varies(flag) && text != "" {
			parts = append(parts, text)
		}
	}

	add("cross", fmt.Sprintf("%g %% across clusters", t.CrossPercent))
	add("skew", strings.TrimPrefix(setting.Skew(t.Skew, t.Hot), ", "))
	switch {
	case t.TargetPerS > 0:
		add("rate", t.pressure())
	case s.searched():
		add("", "with the operations in flight that gave the highest throughput")
	case s.varies("clients") && s.varies("inflight"):
	case s.loweredFrom() > 0: // each row says to what
		add("", "up to "+figure.Count(int64(s.loweredFrom()))+" operations in flight")
	case s.varies("clients"):
		add("", "operations in flight per client: "+figure.Count(int64(t.Inflight)))
	case s.varies("inflight"):
		add("", "clients: "+figure.Count(int64(t.Clients)))
	default:
		add("", t.pressure())
	}
	add("", when(t.Submission != "stream", "one gRPC call per operation"))
	add("", when(t.FaultsBy != "", "with faults"))
	return strings.Join(parts, ", ")
}

// common returns the setting without the load, and without what the sweep varies.
func (s *sweep) common() setting.Setting {
	common := s.Points[0].Result.Settings.setting()
	common.Load = ""
	if s.varies("delay") {
		common.Delay = ""
	}
	if slices.ContainsFunc(sweptSizes, s.varies) {
		common.Bank += " at the first value"
	}
	return common
}

func (s *sweep) searched() bool {
	return slices.ContainsFunc(s.Points, func(p sweepPoint) bool { return p.Result.Settings.Searched })
}

// header returns the columns of the swept flags, and then some others.
func (s *sweep) header(others ...string) (columns []string) {
	for _, flag := range s.flags() {
		columns = append(columns, ">--"+flag)
	}
	return append(columns, others...)
}

// loweredFrom returns the load that some point did not bear, or 0.
func (s *sweep) loweredFrom() (from int) {
	for _, p := range s.Points {
		from = max(from, p.Result.Settings.LoweredFrom)
	}
	return from
}

// print writes the tables of the sweep, and what limits their figures.
func (s *sweep) print(w io.Writer) error {
	p := &printer{w: w}
	p.line("%s", strings.Join(s.conditions(), "\n"))
	for _, table := range s.sections() {
		p.section(table)
	}
	if remarks := s.remarks(); len(remarks) > 0 {
		p.line("\n%s", strings.Join(remarks, "\n"))
	}
	p.line("\n%s%s", s.verdict(), s.afterVerdict())
	return p.err
}

// afterVerdict continues the verdict with how much was measured, and whether the machine was busy.
func (s *sweep) afterVerdict() string {
	busy := slices.ContainsFunc(s.Points, func(p sweepPoint) bool { runs, _ := p.Result.busyRuns(); return runs > 0 })
	measured := slices.DeleteFunc(slices.Clone(s.Points), func(p sweepPoint) bool { return p.Result.Verdict != Pass })
	return fmt.Sprintf("%s: %d of %d values measured", when(busy, " (machine busy)"), len(measured), s.size())
}

// sections returns the table of the full load, and then the figures to report if there was a light load too.
func (s *sweep) sections() []section {
	at := slices.IndexFunc(s.Points, func(p sweepPoint) bool { return p.Result.LightLoad != nil })
	if at < 0 {
		return []section{s.loadSection("Throughput and latency")}
	}
	return []section{s.loadSection("Under the full load"), s.reportSection(s.Points[at].Result.throughputName())}
}

// medianCells returns the medians of some latencies.
func (r *Result) medianCells(latencies ...func(*Run) *float64) (cells []string) {
	for _, of := range latencies {
		cells = append(cells, cell(r.median(of), figure.Latency))
	}
	return cells
}

func (s *sweep) loadSection(title string) section {
	t := section{Title: title, Header: s.header(">Committed/s", ">Latency: mean", ">p50", ">p99", "Verdict")}
	for _, p := range s.Points {
		r := p.Result
		latencies := r.medianCells((*Run).mean, (*Run).p50, (*Run).p99)
		latencies[0] = when(s.queued(p), "* ") + latencies[0]
		row := slices.Concat(s.each(p, valueLabel), []string{cell(r.median((*Run).committedPerS), figure.Rate)}, latencies)
		t.Rows = append(t.Rows, append(row, r.cautionedVerdict()))
	}

	unknownQueue := func(p sweepPoint) bool { return p.Result.lightMean() == nil && p.Result.Settings.queues() }
	t.Remark = paragraphs(
		when(slices.ContainsFunc(s.Points, s.queued), "* Mostly time in a queue, not the time that one operation alone takes."),
		when(unknownQueue(s.Points[0]), queueAdvice),
		s.emptyCellsRemark(t),
		when(slices.ContainsFunc(s.Points, func(p sweepPoint) bool { return p.Result.Settings.Reads != "" }), readsRemark),
		`"pass" means that paxbank checked the balances afterwards, and they were right.`)
	return t
}

// queued reports whether the latency of a point is mostly queueing. Where the sweep varies how hard the bank is
// driven, the first point of a curve stands in for the light load.
func (s *sweep) queued(p sweepPoint) bool {
	light := p.Result.median((*Run).lightMean)
	if s.Flag == "rate" || slices.Contains(sweptCounts, s.Flag) {
		sameCurve := func(q sweepPoint) bool { return p.SecondValue == nil || *q.SecondValue == *p.SecondValue }
		light = s.Points[slices.IndexFunc(s.Points, sameCurve)].Result.median((*Run).mean)
	}
	behind := p.Result.Verdict == Pass && p.Result.behindRuns() > 0
	return behind || mostlyQueueing(p.Result.median((*Run).mean), light)
}

func (s *sweep) reportSection(throughputName string) section {
	t := section{
		Title:  "Figures to report",
		Header: s.header(">"+capitalized(throughputName), ">Light-load mean", ">p50", ">p99"),
	}
	slowest := 0.0
	for _, p := range s.Points {
		perSecond := p.Result.median((*Run).committedPerS)
		throughput := p.Result.throughputText(perSecond) + when(perSecond != nil, "/s")
		latencies := p.Result.medianCells((*Run).lightMean, (*Run).lightP50, (*Run).lightP99)
		t.Rows = append(t.Rows, slices.Concat(s.each(p, valueLabel), []string{throughput}, latencies))
		slowest = max(slowest, *cmp.Or(p.Result.lightMean(), new(0.0)))
	}
	t.Remark = paragraphs("The latencies are those under a light load, in which no operation queues.",
		s.emptyCellsRemark(t), when(t.measuredRows(len(s.flags())).tooFewRemark() != "", longerLightAdvice(slowest)))
	return t
}

// emptyCellsRemark says why cells of a table with a row for each point are empty.
func (s *sweep) emptyCellsRemark(t section) string {
	measured := t.measuredRows(len(s.flags()))
	return paragraphs(measured.tooFewRemark(),
		when(len(measured.Rows) < len(t.Rows), "A row without figures has its reason below."))
}

// measuredRows returns the table without the rows that lack a mean. That follows the flags and the throughput.
func (s section) measuredRows(flags int) *section {
	s.Rows = slices.DeleteFunc(slices.Clone(s.Rows), func(row []string) bool { return row[flags+1] == noValue })
	return &s
}

// remarks say what went wrong at each point, and what limits the figures.
func (s *sweep) remarks() (all []string) {
	busy := 0.0
	for _, p := range s.Points {
		r := p.Result
		say := func(text string) { all = append(all, s.name(p)+": "+text) }
		if r.Verdict != Pass {
			say(strings.Join(r.Problems, "; "))
		}
		for _, run := range r.Runs {
			for _, text := range cmp.Or(run.LightLoad, &lightLoad{}).Problems {
				say("no latency under a light load: " + text)
			}
		}
		if text := r.peakRemark(); text != "" {
			say(text)
		}
		if r.strainedByDelay() {
			all = append(all, netdelay.LikelyCause(r.Settings.Delay))
		}
		for _, t := range r.Thresholds {
			if t.Verdict != Pass {
				say(fmt.Sprintf("threshold %s: %s, got %s", t.Threshold, thresholdWords[t.Verdict], t.gotText()))
			}
		}
		_, percent := r.busyRuns()
		busy = max(busy, percent)
	}

	if busy > 0 {
		all = append(all, busyRemark("", busy))
	}
	return all
}

// csv writes a row for each point: the medians, each with its 95 % interval if there is one.
func (s *sweep) csv(w io.Writer) error {
	// The mean, the light load and a second flag come last, so that programs find the other columns in their places.
	first := slices.Concat([]quantity{throughputQuantity}, percentileFigures, usageFigures)
	last := append([]quantity{meanQuantity}, lightFigures...)

	column := func(flag string, _ float64) string { return strings.TrimSuffix(flag+"_"+sweptUnits[flag], "_") }
	exact := func(_ string, value float64) string { return figure.Exact(value) }
	flags := s.each(s.Points[0], column)
	rows := [][]string{slices.Concat(
		[]string{flags[0], "verdict", "runs", "runs_behind_schedule", "runs_machine_busy"}, intervalHeader(first),
		[]string{"in_flight", "lowered_from", "setting"}, intervalHeader(last), []string{"peak_limit"}, flags[1:])}
	for _, p := range s.Points {
		r, t := p.Result, &p.Result.Settings
		busy, _ := r.busyRuns()
		rows = append(rows, slices.Concat(
			[]string{figure.Exact(p.Value), r.verdict(), strconv.Itoa(len(r.Runs)), strconv.Itoa(r.behindRuns()), strconv.Itoa(busy)},
			r.intervalCells(first),
			[]string{strconv.Itoa(t.Clients * t.Inflight), strconv.Itoa(t.LoweredFrom), t.setting().String()},
			r.intervalCells(last), []string{t.PeakLimit}, s.each(p, exact)[1:]))
	}
	return csv.NewWriter(w).WriteAll(rows)
}

func intervalHeader(quantities []quantity) (names []string) {
	for _, q := range quantities {
		names = append(names, q.name, q.name+"_low", q.name+"_high")
	}
	return names
}

func (r *Result) intervalCells(quantities []quantity) (cells []string) {
	for _, q := range quantities {
		interval := r.Repeated[q.name]
		cells = append(cells, optional(r.median(q.of), tenths), optional(interval.Low, tenths), optional(interval.High, tenths))
	}
	return cells
}
