package bench

import (
	"cmp"
	"slices"
	"strings"

	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// section returns the table of a sweep, with a column of remarks if some row has one.
func (s *sweep) section() section {
	t := s.figures()
	if !slices.ContainsFunc(s.Points, func(p sweepPoint) bool { return len(s.rowRemarks(p)) > 0 }) {
		return t
	}

	t.Header = append(t.Header, "Remarks")
	for i, p := range s.Points {
		t.Rows[i] = append(t.Rows[i], strings.Join(s.rowRemarks(p), "; "))
	}
	return t
}

// valueHeadings names the columns of the swept flags.
func (s *sweep) valueHeadings() []string {
	return lists.Map(s.flags(), func(flag string) string { return ">" + textfmt.Capitalized(sweepable[flag].label()) })
}

func (s *sweep) valueCells(p sweepPoint) []string {
	return s.each(p, func(_ string, value float64) string { return textfmt.Number(value) })
}

// figures returns the table of a sweep without the remarks on its rows.
func (s *sweep) figures() section {
	results := s.results()
	reported := toReport(results...)
	t := section{
		Title: textfmt.Capitalized(reported.lead + textfmt.If(s.searched(), "peak ") + "throughput and latency"),
		Rows:  make([][]string, len(s.Points)), narrow: true,
	}
	add := func(heading string, cell func(sweepPoint) string) {
		t.Header = append(t.Header, heading)
		for i, p := range s.Points {
			t.Rows[i] = append(t.Rows[i], cell(p))
		}
	}

	for i, heading := range s.valueHeadings() {
		add(heading, func(p sweepPoint) string { return s.valueCells(p)[i] })
	}
	if heading := s.loadHeading(); heading != "" {
		add(heading, loadCell)
	}
	add(">Throughput, committed/s", throughputCell)

	columns, lacking := s.latencyColumns()
	for _, q := range columns {
		add(latencyHeading(q, reported), func(p sweepPoint) string { return cell(p.Result.median(q), q.show) })
	}
	if slices.ContainsFunc(s.Points, func(p sweepPoint) bool { return p.Result.verdict() != Pass }) {
		add("Verdict", func(p sweepPoint) string { return inWords(p.Result.verdict()) })
	}

	hasTwoLoads := reported == &underLightLoad
	hasFullP99 := hasTwoLoads && slices.ContainsFunc(columns, isUnderFullLoad)
	queueing := results[0].Settings.queueRemark(!hasTwoLoads)
	t.Advice = cmp.Or(textfmt.If(hasTwoLoads && (lacking != nil || hasFullP99), "%s", longerLightAdvice(results...)), queueing.advice)
	t.Remark = paragraphs(
		reported.note,
		textfmt.If(hasFullP99, "%s", fullP99Note),
		tooFewFor(lacking),
		textfmt.If(hasTwoLoads, "%s", csvNote),
		queueing.fact,
		textfmt.If(len(having(s.Points, reported.figures[0])) < len(s.Points), "A row without figures has its reason below."),
		textfmt.If(slices.ContainsFunc(results, func(r *Result) bool { return r.Settings.Reads != "" }), "%s", readsRemark),
		textfmt.If(slices.ContainsFunc(results, func(r *Result) bool { return r.verdict() == Pass }), "%s", passNote))
	return t.withoutEmptyColumns()
}

// loadHeading names the column of the load. It is "" if a swept flag has that column.
func (s *sweep) loadHeading() string {
	if slices.ContainsFunc(s.flags(), func(flag string) bool { return sweepable[flag].sets == thePressure }) {
		return ""
	}
	return cmp.Or(textfmt.If(s.Points[0].Result.Settings.TargetPerS > 0, ">Load (operations/s)"), ">Load (in flight)")
}

func loadCell(p sweepPoint) string {
	t := &p.Result.Settings
	slots := int64(t.Clients * t.Inflight)
	inFlight := min(slots, cmp.Or(t.Transactions, slots))
	return textfmt.Number(cmp.Or(t.TargetPerS, float64(inFlight)))
}

const fullP99Note = "A p99 needs 1,000 operations, and the light load had fewer in at least one row. " +
	"So the table gives the p99 of the full load, which includes time in queues."

// latencyColumns returns the latencies of the table, and the statistics whose columns have empty cells. If the light
// load has too few operations for a p99, the full load has more, and gives that column.
func (s *sweep) latencyColumns() (columns []quantity, lacking []statistic) {
	figures := toReport(s.results()...).figures
	measured := having(s.Points, figures[0])
	for _, q := range figures {
		known := len(having(measured, q))
		if full := fullLatency(q.statistic); q.statistic.name == statP99.name && len(having(measured, full)) > known {
			q = full
		}
		columns = append(columns, q)
		if len(having(measured, q)) < len(measured) {
			lacking = append(lacking, q.statistic)
		}
	}
	return columns, lacking
}

func isUnderFullLoad(q quantity) bool { return q.name == fullLatency(q.statistic).name }

// latencyHeading names a latency, and its load if the sweep has two.
func latencyHeading(q quantity, reported *reportedLatencies) string {
	load := cmp.Or(textfmt.If(isUnderFullLoad(q), " (full load)"), " (light load)")
	return q.statistic.heading() + " latency" + textfmt.If(reported == &underLightLoad, "%s", load)
}

// throughputCell returns the throughput of a point. "at least" would be too wide.
func throughputCell(p sweepPoint) string {
	r := p.Result
	return cell(r.median(throughputFigure), func(v float64) string {
		return textfmt.If(r.isLowerBound(throughputFigure), "≥") + textfmt.Rate(v)
	})
}
