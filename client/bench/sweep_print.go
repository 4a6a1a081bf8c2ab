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
	parts := []string{
		cmp.Or(when(s.varies("read"), "reads and transfers"), t.Preset, t.Mix),
		when(!s.varies("cross"), fmt.Sprintf("%g %% across clusters", t.CrossPercent)),
		when(!s.varies("skew"), strings.TrimPrefix(setting.Skew(t.Skew, t.Hot), ", ")),
		s.pressure(),
		when(t.Submission != "stream", "one gRPC call per operation"),
		when(t.FaultsBy != "", "with faults"),
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ", ")
}

// pressure says how hard all points drive the bank. It is "" if the swept flags say that in each row.
func (s *sweep) pressure() string {
	t := &s.Points[0].Result.Settings
	switch {
	case s.varies("rate"), t.TargetPerS == 0 && s.varies("clients") && s.varies("inflight"):
		return ""
	case t.TargetPerS > 0:
		return t.pressure()
	case s.searched():
		return "with the operations in flight that gave the highest throughput"
	case s.loweredFrom() > 0: // a note under the table says to what
		return "up to " + figure.Count(int64(s.loweredFrom())) + " operations in flight"
	case s.varies("clients"):
		return "operations in flight per client: " + figure.Count(int64(t.Inflight))
	case s.varies("inflight"):
		return "clients: " + figure.Count(int64(t.Clients))
	}
	return t.pressure()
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

// afterVerdict continues the verdict with the cautions of all points, and with how much was measured.
func (s *sweep) afterVerdict() string {
	cautions := s.cautions()
	measured := slices.DeleteFunc(slices.Clone(s.Points), func(p sweepPoint) bool { return p.Result.Verdict != Pass })
	return when(cautions != nil, " ("+strings.Join(cautions, ", ")+")") +
		fmt.Sprintf(": %d of %d values measured", len(measured), s.size())
}

// cautions returns the cautions of all points, each once.
func (s *sweep) cautions() (all []string) {
	for _, p := range s.Points {
		for _, caution := range p.Result.cautions() {
			if !slices.Contains(all, caution) {
				all = append(all, caution)
			}
		}
	}
	return all
}

// cautionsRemark has a line for each caution, with the rows that it is about. In the table they would be too wide.
func (s *sweep) cautionsRemark() string {
	var lines []string
	for _, caution := range s.cautions() {
		var names []string
		for _, p := range s.Points {
			if slices.Contains(p.Result.cautions(), caution) {
				names = append(names, s.name(p))
			}
		}
		if len(names) == len(s.Points) {
			names = []string{"all rows"}
		}
		lines = append(lines, capitalized(caution)+": "+strings.Join(names, "; ")+".")
	}
	return paragraphs(lines...)
}

// sections returns the table of the full load, and then the figures to report if there was a light load too.
func (s *sweep) sections() []section {
	at := slices.IndexFunc(s.Points, func(p sweepPoint) bool { return p.Result.LightLoad != nil })
	if at < 0 {
		return []section{s.loadSection("Throughput and latency")}
	}
	return []section{s.loadSection("Throughput and latency under the full load"), s.reportSection(s.Points[at].Result.throughputName())}
}

// medianCells returns the medians of some latencies.
func (r *Result) medianCells(latencies ...func(*Run) *float64) (cells []string) {
	for _, of := range latencies {
		cells = append(cells, cell(r.median(of), figure.Latency))
	}
	return cells
}

func (s *sweep) loadSection(title string) section {
	t := section{Title: title, Header: s.header(">Committed/s", ">Mean", ">p50", ">p99", "Verdict")}
	for _, p := range s.Points {
		r := p.Result
		latencies := r.medianCells((*Run).mean, (*Run).p50, (*Run).p99)
		latencies[0] = when(s.queued(p), "* ") + latencies[0]
		row := slices.Concat(s.each(p, valueLabel), []string{cell(r.median((*Run).committedPerS), figure.Rate)}, latencies)
		t.Rows = append(t.Rows, append(row, r.verdict()))
	}

	unknownQueue := func(p sweepPoint) bool { return p.Result.lightMean() == nil && p.Result.Settings.queues() }
	passed := func(p sweepPoint) bool { return p.Result.verdict() == Pass }
	t.Remark = paragraphs(
		s.cautionsRemark(),
		when(slices.ContainsFunc(s.Points, s.queued), queueFootnote),
		when(unknownQueue(s.Points[0]), queueAdvice),
		s.emptyCellsRemark(t, (*Run).mean),
		when(slices.ContainsFunc(s.Points, func(p sweepPoint) bool { return p.Result.Settings.Reads != "" }), readsRemark),
		when(slices.ContainsFunc(s.Points, passed), `"pass" means that paxbank checked the balances afterwards, and they were right.`))
	return t
}

const queueFootnote = "* Mostly time in a queue, not the time that one operation alone takes."

// queued reports whether the latency of a point is mostly queueing.
func (s *sweep) queued(p sweepPoint) bool {
	light := p.Result.median((*Run).lightMean)
	if slices.ContainsFunc(s.flags(), setsPressure) {
		light = s.lightestLike(p).Result.median((*Run).mean)
	}
	behind := p.Result.Verdict == Pass && p.Result.behindRuns() > 0
	return behind || mostlyQueueing(p.Result.median((*Run).mean), light)
}

// setsPressure reports whether a flag says how hard the bank is driven, and not what the bank or its work is.
func setsPressure(flag string) bool { return flag == "rate" || slices.Contains(sweptCounts, flag) }

// lightestLike returns the point that drives the bank least among those with the same bank and work as p. That is the
// first of them, since the points are in the order of their values.
func (s *sweep) lightestLike(p sweepPoint) sweepPoint {
	unlessPressure := func(flag string, value float64) string { return when(!setsPressure(flag), figure.Exact(value)) }
	alike := func(q sweepPoint) bool { return slices.Equal(s.each(q, unlessPressure), s.each(p, unlessPressure)) }
	return s.Points[slices.IndexFunc(s.Points, alike)]
}

func (s *sweep) reportSection(throughputName string) section {
	t := section{
		Title:  "Figures to report",
		Header: s.header(">"+capitalized(throughputName), ">Light-load mean", ">p50", ">p99"),
	}
	sumOfMeans := 0.0
	for _, p := range s.Points {
		perSecond := p.Result.median((*Run).committedPerS)
		throughput := p.Result.throughputText(perSecond) + when(perSecond != nil, "/s")
		latencies := p.Result.medianCells((*Run).lightMean, (*Run).lightP50, (*Run).lightP99)
		t.Rows = append(t.Rows, slices.Concat(s.each(p, valueLabel), []string{throughput}, latencies))
		sumOfMeans += p.Result.sumOfLightMeans()
	}

	tooFew := s.rowsWith(t, (*Run).lightMean).tooFewRemark() != ""
	t.Remark = paragraphs("The latencies are those under a light load, in which no operation queues.",
		s.emptyCellsRemark(t, (*Run).lightMean), when(tooFew, longerLightAdvice(sumOfMeans)))
	return t
}

// emptyCellsRemark says why cells are empty in a table that has a row for each point, and shows this mean.
func (s *sweep) emptyCellsRemark(t section, mean func(*Run) *float64) string {
	measured := s.rowsWith(t, mean)
	return paragraphs(measured.tooFewRemark(),
		when(len(measured.Rows) < len(t.Rows), "A row without figures has its reason below."))
}

// rowsWith returns those rows of a table whose points have a figure.
func (s *sweep) rowsWith(t section, of func(*Run) *float64) *section {
	kept := &section{Header: t.Header}
	for i, p := range s.Points {
		if p.Result.median(of) != nil {
			kept.Rows = append(kept.Rows, t.Rows[i])
		}
	}
	return kept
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
		if text := r.arrivalsRemark(); text != "" {
			say(text)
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
