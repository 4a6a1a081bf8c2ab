package bench

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"paxbank/client/bench/chart"
	"paxbank/client/support/textfmt"
)

const throughputAxis = "throughput (committed operations/s)"

// plot draws a benchmark: the throughput and the latency of the shown run over time.
func (r *Result) plot(w io.Writer) error {
	rate := chart.Curve{}
	latencies := []chart.Curve{{Name: "p50"}, {Name: "max", Style: 1}}
	for _, s := range r.series {
		if s.From < 0 || s.To <= s.From { // the warm-up, or no time at all
			continue
		}
		rate.Points = append(rate.Points, chart.Point{X: s.To, Y: float64(s.Committed) / (s.To - s.From)})
		for i, us := range []*float64{s.P50, s.Max} {
			if us != nil {
				latencies[i].Points = append(latencies[i].Points, chart.Point{X: s.To, Y: *us / 1000})
			}
		}
	}

	return chart.Chart{
		Title: "Throughput and latency over time" + r.ofShownRun(), X: "time (s)", WithoutDots: true,
		Panels: []chart.Panel{{Y: throughputAxis, Curves: []chart.Curve{rate}}, {Y: "latency (ms)", Curves: latencies}},
		Notes:  []string{r.Settings.setting().String(), "Verdict: " + r.cautionedVerdict()},
	}.Write(w)
}

// headline says what the table and the plot of a sweep show.
func (s *sweep) headline() string {
	names := textfmt.And(s.each(s.Points[0], func(flag string, _ float64) string { return sweepable[flag].words }))
	return cmp.Or(textfmt.If(s.variesLoad(), "Latency against throughput, by "), "Throughput and latency by ") + names
}

// variesLoad reports whether the first swept flag says how hard the bank is driven.
func (s *sweep) variesLoad() bool { return sweepable[s.Flag].sets == thePressure }

// plot draws a sweep. Over a load, it draws latency against throughput. Over any other flag, the two may come from
// different loads, so each gets a panel.
func (s *sweep) plot(w io.Writer) error {
	latencies := s.plottedLatencies()
	latency := chart.Panel{Y: "latency" + toReport(s.results()...).under + " (ms)"}
	if s.SecondFlag != "" {
		latency.Y = latencies[0].statistic.name + " " + latency.Y
	}
	for i, q := range latencies {
		for _, curve := range s.curves(q) {
			curve.Name, curve.Style = cmp.Or(curve.Name, q.statistic.name), curve.Style+i
			latency.Curves = append(latency.Curves, curve)
		}
	}

	picture := chart.Chart{Title: s.headline(), Notes: s.caption(having(s.Points, latencies[0]))}
	if s.SecondFlag != "" {
		picture.Legend = sweepable[s.SecondFlag].label() + ":"
	}
	if s.variesLoad() {
		picture.X, picture.Panels = throughputAxis, []chart.Panel{latency}
	} else {
		throughput := chart.Panel{Y: textfmt.If(s.searched(), "peak ") + throughputAxis, Curves: s.curves(throughputFigure)}
		picture.X, picture.XValues, picture.Panels = sweepable[s.Flag].label(), s.Values, []chart.Panel{throughput, latency}
		picture.Panels = s.withP99(picture.Panels, len(latencies))
	}
	return picture.Write(w)
}

// withP99 adds the p99 of the table to the panels of a sweep with a light load, whose last has so many latencies. It gets a
// panel of its own if it comes from the full load, or if the curves stand for a second flag.
func (s *sweep) withP99(panels []chart.Panel, drawn int) []chart.Panel {
	if toReport(s.results()...) != &underLightLoad {
		return panels
	}
	columns, _ := s.latencyColumns()
	p99 := columns[len(columns)-1]
	curves := s.curves(p99)

	if s.SecondFlag != "" || isUnderFullLoad(p99) {
		under := cmp.Or(textfmt.If(isUnderFullLoad(p99), " under the full load"), underLightLoad.under)
		return append(panels, chart.Panel{Y: "p99 latency" + under + " (ms)", Curves: curves})
	}
	curves[0].Name, curves[0].Style = statP99.name, drawn
	last := &panels[len(panels)-1]
	last.Curves = append(last.Curves, curves...)
	return panels
}

// plottedLatencies returns two latencies for one swept flag, and one for two flags. The mean stands in for a first one
// that some points have too few operations for.
func (s *sweep) plottedLatencies() []quantity {
	reported := toReport(s.results()...)
	latencies, mean := reported.plotted, reported.figures[0]
	if len(having(s.Points, latencies[0])) < len(having(s.Points, mean)) {
		latencies = []quantity{mean, latencies[0]}
	}
	return latencies[:1+maxSweeps-len(s.flags())]
}

// having returns the points that have a figure. The others have no rate, or too few operations.
func having(points []sweepPoint, q quantity) []sweepPoint {
	return slices.DeleteFunc(slices.Clone(points), func(p sweepPoint) bool { return p.Result.median(q) == nil })
}

// curves returns the curve of a figure, or one for each value of the second flag.
func (s *sweep) curves(q quantity) []chart.Curve {
	all := make([]chart.Curve, max(len(s.SecondValues), 1))
	for i, value := range s.SecondValues {
		all[i] = chart.Curve{Name: textfmt.Number(value), Style: i}
	}
	for _, p := range having(s.Points, q) {
		i := 0
		if p.SecondValue != nil {
			i = slices.Index(s.SecondValues, *p.SecondValue)
		}
		all[i].Points = append(all[i].Points, s.dot(p, q))
	}
	return all
}

// dot returns a figure of a point, marked as in the table.
func (s *sweep) dot(p sweepPoint, q quantity) chart.Point {
	r, isLatency := p.Result, q.statistic.name != ""
	scale := 1.0
	if isLatency {
		scale = 1000 // microseconds in a millisecond
	}

	dot := chart.Point{X: p.Value, Y: *r.median(q) / scale, Hollow: r.behindRuns() > 0, AtLeast: r.isLowerBound(q)}
	if interval := r.Repeated[q.name]; interval.Low != nil {
		dot.Low, dot.High = *interval.Low/scale, *interval.High/scale
	}

	labelled := isLatency && q.name == s.plottedLatencies()[0].name
	dot.Label = textfmt.If(labelled && s.queued(p), "*")
	if s.variesLoad() {
		dot.X, dot.Label = *r.median(throughputFigure), textfmt.If(labelled, "%s", textfmt.Number(p.Value))+dot.Label
	}
	return dot
}

// caption returns the lines below the plot of some points.
func (s *sweep) caption(points []sweepPoint) []string {
	some := func(has func(*Result) bool) bool {
		return slices.ContainsFunc(points, func(p sweepPoint) bool { return has(p.Result) })
	}
	isLowerBound := func(r *Result) bool { return r.isLowerBound(throughputFigure) }
	wasBehind := func(r *Result) bool { return r.behindRuns() > 0 }
	wasBusy := func(r *Result) bool { runs, _ := r.busyRuns(); return runs > 0 }
	hasIntervals := func(r *Result) bool { return len(r.Runs) >= minRepetitions }
	missing := s.size() - len(points)
	first := &s.Points[0].Result.Settings
	common := s.common()
	common.Program = first.bareProgram()
	hasLightLoad := toReport(s.results()...) == &underLightLoad

	return nonEmpty([]string{
		textfmt.If(s.variesLoad(), "%s", "Labels: "+sweepable[s.Flag].label()+"."),
		textfmt.If(some(hasIntervals), "%s", "Bars: 95 % confidence intervals."),
		textfmt.If(some(isLowerBound), "Arrow: the peak is at least this high."),
		textfmt.If(some(wasBehind), "Hollow mark: the bank did not keep up."),
		textfmt.If(slices.ContainsFunc(points, s.queued), "%s", queueFootnote),
		textfmt.If(some(wasBusy), "The machine was busy, so the figures are unreliable."),
		textfmt.If(missing > 0, "%s", fmt.Sprintf("%d of %d values are not drawn.", missing, s.size())),
		common.String() + ". Load: " + s.workload() + ". Each point is " + first.length() +
			textfmt.If(hasLightLoad, "%s", ", and then a light load"+lightLength(s.results())) + ". Machine: " + orUnknown(first.Host) + ".",
	})
}
