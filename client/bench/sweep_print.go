package bench

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/setting"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// conditions says in three lines which bank ran, what load all points have in common, and how each was measured.
func (s *sweep) conditions() []string {
	return []string{
		s.common().String(),
		"Load: " + s.workload(),
		"For each value of " + s.flagNames() + ": " + s.Points[0].Result.Settings.length(),
	}
}

// workload describes the load, without what the sweep varies.
func (s *sweep) workload() string {
	t := &s.Points[0].Result.Settings
	parts := []string{
		cmp.Or(textfmt.If(s.varies("read"), "reads and transfers"), t.Preset, t.Mix),
		textfmt.If(!s.varies("cross"), "%s", fmt.Sprintf("%g %% across clusters", t.CrossPercent)),
		textfmt.If(!s.varies("skew"), "%s", strings.TrimPrefix(setting.Skew(t.Skew, t.Hot), ", ")),
		s.pressure(),
		textfmt.If(t.Submission != "stream", "one gRPC call per operation"),
		textfmt.If(t.FaultsBy != "", "with faults"),
	}
	return strings.Join(nonEmpty(parts), ", ")
}

// pressure says how hard all points drive the bank. It is "" if the swept flags say that in each row.
func (s *sweep) pressure() string {
	t := &s.Points[0].Result.Settings
	switch {
	case s.searched():
		return "with as many in flight as gave the highest throughput"
	case s.varies("rate"):
		return ""
	case slices.ContainsFunc(s.results(), func(r *Result) bool { return r.fullLoad().chosen }):
		return "at the load that the table gives"
	case t.TargetPerS > 0:
		return t.pressure()
	case s.varies("clients"):
		return textfmt.If(!s.varies("inflight"), "%s", "operations in flight per client: "+textfmt.Thousands(int64(t.Inflight)))
	case s.varies("inflight"):
		return "clients: " + textfmt.Thousands(int64(t.Clients))
	case slices.ContainsFunc(s.results(), func(r *Result) bool { return r.Settings.pressure() != t.pressure() }): // as in its baseline
		return "at the load that the table gives"
	}
	return t.pressure()
}

// common returns the setting without the load, and without what the sweep varies.
func (s *sweep) common() setting.Description {
	first := &s.Points[0].Result.Settings
	common := first.setting()
	common.Bank = first.bankForReaders()
	common.Load = ""
	if s.varies("delay") {
		common.Delay = ""
	}
	if slices.ContainsFunc(s.flags(), func(flag string) bool { return sweepable[flag].sets == theBank }) {
		common.Bank += " at the first value"
	}
	return common
}

func (s *sweep) searched() bool {
	return slices.ContainsFunc(s.Points, func(p sweepPoint) bool { return p.Result.Settings.Searched })
}

// print writes the table of the sweep, and what limits its figures.
func (s *sweep) print(w io.Writer) error {
	p := &printer{w: w}
	p.line("%s", strings.Join(s.conditions(), "\n"))
	for _, t := range append([]section{s.figures()}, s.sections()[1:]...) { // a terminal has no room for a column of remarks
		p.section(t)
	}
	if remarks := append(s.whereTrue(s.rowRemarks), sentences(s.remarks())...); len(remarks) > 0 {
		p.line("\n%s", strings.Join(remarks, "\n"))
	}
	if facts := s.hangs(); facts != "" {
		p.line("\n%s", facts)
	}
	p.line("\n%s%s", inWords(s.verdict()), s.afterVerdict())
	return p.err
}

// afterVerdict continues the verdict with the cautions of all points, and with how much was measured.
func (s *sweep) afterVerdict() string {
	crashed := slices.ContainsFunc(s.results(), func(r *Result) bool { return r.Crashed != nil })
	measured := slices.DeleteFunc(slices.Clone(s.Points), func(p sweepPoint) bool { return p.Result.Verdict != Pass })
	return enclosed(" (", strings.Join(beside(s.verdict(), s.cautions()), ", "), ")") +
		": " + textfmt.If(crashed, "a node crashed, ") + fmt.Sprintf("%d of %d rows measured", len(measured), s.size())
}

// locateLogs makes the paths of logs in a text about a point count from the directory of the sweep.
func (s *sweep) locateLogs(p sweepPoint, text string) string {
	return strings.ReplaceAll(text, " nodes/", " "+s.dirOf(p)+"/nodes/")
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
	return nonEmpty(append(all, textfmt.If(s.NotSaved, notSavedCaution)))
}

// rowRemarks returns in a few words each what a reader of a row has to know.
func (s *sweep) rowRemarks(p sweepPoint) []string {
	return nonEmpty(append(p.Result.cautions(), textfmt.If(s.queued(p), "latency is mostly time in a queue")))
}

// whereTrue returns a sentence for each fact that holds for some points, with these points.
func (s *sweep) whereTrue(factsOf func(sweepPoint) []string) []string {
	var facts []string
	points := map[string][]string{}
	for _, p := range s.Points {
		for _, fact := range factsOf(p) {
			facts, points[fact] = lists.Including(facts, fact), append(points[fact], s.name(p))
		}
	}
	return lists.Map(facts, func(fact string) string {
		where := cmp.Or(textfmt.If(len(points[fact]) == len(s.Points), "Every row"), strings.Join(points[fact], "; "))
		return where + ": " + fact + "."
	})
}

// hangs returns the facts of the points at which the bank hung.
func (s *sweep) hangs() string {
	return paragraphs(lists.Map(s.Points, func(p sweepPoint) string {
		return enclosed(s.name(p)+":\n", s.locateLogs(p, p.Result.lastFacts()), "")
	})...)
}

func (s *sweep) results() (all []*Result) {
	for _, p := range s.Points {
		all = append(all, p.Result)
	}
	return all
}

const (
	queueFootnote = "* Mostly time in a queue, not the time that one operation alone takes."
	passNote      = "The balances were checked, and were right in all rows that passed."
	// csvNote is for a sweep with two loads, whose sweep.csv begins with other latencies than its table.
	csvNote = "paxbank has also written the file sweep.csv. Its columns light_... have the latencies of the light load, " +
		"and its other columns have the longer ones of the full load."
)

// queued reports whether the latency of a point is mostly queueing.
func (s *sweep) queued(p sweepPoint) bool {
	behind := p.Result.Verdict == Pass && p.Result.queueGrows()
	return behind || mostlyQueueing(p.Result.median(fullMean), s.lightestLike(p).Result.median(fullMean))
}

// lightestLike returns the point that drives the bank least among those with the same bank and work as p. That is the
// first of them, since the points are in the order of their values.
func (s *sweep) lightestLike(p sweepPoint) sweepPoint {
	unlessPressure := func(flag string, value float64) string {
		return textfmt.If(sweepable[flag].sets != thePressure, "%s", textfmt.Exact(value))
	}
	alike := func(q sweepPoint) bool { return slices.Equal(s.each(q, unlessPressure), s.each(p, unlessPressure)) }
	return s.Points[slices.IndexFunc(s.Points, alike)]
}

// remarks say what went wrong at each point, and what limits the figures.
func (s *sweep) remarks() (all []remark) {
	busy := 0.0
	for _, p := range s.Points {
		for _, about := range s.remarksOn(p.Result) {
			all = append(all, remark{s.name(p) + ": " + s.locateLogs(p, about.fact), about.advice})
		}
		_, percent := p.Result.busyRuns()
		busy = max(busy, percent)
	}

	if busy > 0 {
		all = append(all, busyRemark(s.inBusyRows(), busy))
	}
	if last := s.Points[len(s.Points)-1].Result; s.Stopped != last.Stopped {
		all = append(all, remark{fact: enclosed("Stopped early: ", s.Stopped, "")})
	}
	return withoutEmpty(all)
}

// remarksOn returns the remarks on the result of one point.
func (s *sweep) remarksOn(r *Result) []remark {
	all := append([]remark{remarkIf(r.Verdict != Pass, inWords(strings.Join(r.Problems, "; ")), r.Advice)}, r.limitRemarks()...)
	for _, t := range r.Thresholds {
		if t.Verdict != Pass && !s.hasBaseline() { // a comparison has a table of thresholds
			all = append(all, remark{fact: fmt.Sprintf("threshold %s: %s, got %s", t.Threshold, thresholdWords[t.Verdict], t.gotText())})
		}
	}
	return withoutEmpty(append(all, r.arrivalsRemark()))
}

// csv writes a row for each point: the medians, each with its 95 % interval if there is one.
func (s *sweep) csv(w io.Writer) error {
	// The mean, the light load and a second flag come last, so that programs find the other columns in their places.
	first := slices.Concat([]quantity{throughputFigure}, fullFigures[1:], usageFigures)
	last := append([]quantity{fullMean}, lightFigures...)

	column := func(flag string, _ float64) string { return strings.TrimSuffix(flag+"_"+sweepable[flag].unit, "_") }
	exact := func(_ string, value float64) string { return textfmt.Exact(value) }
	flags := s.each(s.Points[0], column)
	rows := [][]string{slices.Concat(
		[]string{flags[0], "verdict", "runs", "runs_behind_schedule", "runs_machine_busy"}, intervalHeader(first),
		[]string{"in_flight", "lowered_from", "setting"}, intervalHeader(last), []string{"peak_limit", "note"}, flags[1:])}
	for _, p := range s.Points {
		r, t := p.Result, &p.Result.Settings
		busy, _ := r.busyRuns()
		rows = append(rows, slices.Concat(
			[]string{textfmt.Exact(p.Value), r.verdict(), strconv.Itoa(len(r.Runs)), strconv.Itoa(r.behindRuns()), strconv.Itoa(busy)},
			r.intervalCells(first),
			[]string{strconv.Itoa(t.Clients * t.Inflight), strconv.Itoa(t.LoweredFrom), t.setting().String()},
			r.intervalCells(last), []string{t.PeakLimit, textfmt.If(r.LightLoad != nil, "%s", csvNote)}, s.each(p, exact)[1:]))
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
		cells = append(cells, optional(r.median(q), tenths), optional(interval.Low, tenths), optional(interval.High, tenths))
	}
	return cells
}

// inBusyRows continues "The machine was busy", unless it was so in all rows.
func (s *sweep) inBusyRows() string {
	wasIdle := func(r *Result) bool { runs, _ := r.busyRuns(); return runs == 0 }
	return textfmt.If(slices.ContainsFunc(s.results(), wasIdle), " in the rows that say so")
}
