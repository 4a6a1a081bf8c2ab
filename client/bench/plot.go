package bench

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"paxbank/client/internal/measuring/chart"
	"paxbank/client/internal/support/figure"
)

// plottedLatency is a latency that a plot draws.
type plottedLatency struct {
	name string
	of   func(*Run) *float64
}

// plotsLightLoad reports whether the plot has the table "Figures to report", and not that of the full load.
func (s *sweep) plotsLightLoad() bool {
	return slices.ContainsFunc(s.Points, func(p sweepPoint) bool { return p.Result.median((*Run).lightMean) != nil })
}

// plot draws latency against throughput: two latencies for one swept flag, and the first of them for two flags.
func (s *sweep) plot(w io.Writer) error {
	subject, latencies := "Latency", []plottedLatency{{"p50", (*Run).p50}, {"p99", (*Run).p99}}
	if s.plotsLightLoad() {
		subject, latencies = "Light-load latency", []plottedLatency{{"mean", (*Run).lightMean}, {"p50", (*Run).lightP50}}
	}
	// A point without a rate, or with too few operations for the first latency, has no place.
	first := latencies[0]
	points := slices.DeleteFunc(slices.Clone(s.Points), func(p sweepPoint) bool { return p.Result.median(first.of) == nil })

	picture := chart.Chart{
		Hint:   "each point is a value of --" + s.Flag,
		Curves: s.latencyCurves(points, latencies),
		Notes:  s.caption(points),
	}
	if s.SecondFlag != "" {
		subject += " (" + first.name + ")"
		picture.Legend, picture.Curves = "--"+s.SecondFlag+":", s.secondFlagCurves(points, first)
	}
	picture.Title = subject + " against throughput, by " + s.flagNames()
	return picture.Write(w)
}

// The colours can be told apart by the colour-blind (Okabe and Ito), and the dashes in grey.
var (
	curveColours = []string{"#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#000"}
	curveDashes  = []string{"none", "6 4", "2 3", "10 3 2 3"}
)

// newCurve returns the curve at a position of the legend, without its points.
func newCurve(position int, name string) chart.Curve {
	return chart.Curve{Name: name, Colour: curveColours[position%len(curveColours)], Dashes: curveDashes[position%len(curveDashes)]}
}

// secondFlagCurves returns a curve of one latency for each value of the second flag.
func (s *sweep) secondFlagCurves(points []sweepPoint, latency plottedLatency) (all []chart.Curve) {
	for i, value := range s.SecondValues {
		curve := newCurve(i, valueLabel(s.SecondFlag, value))
		for _, p := range points {
			if *p.SecondValue == value {
				curve.Points = append(curve.Points, s.dot(p, latency))
			}
		}
		all = append(all, curve)
	}
	return all
}

// latencyCurves returns a curve for each latency. Only the first has labels.
func (s *sweep) latencyCurves(points []sweepPoint, latencies []plottedLatency) (all []chart.Curve) {
	for i, latency := range latencies {
		curve := newCurve(i, latency.name)
		for _, p := range points {
			if p.Result.median(latency.of) != nil {
				dot := s.dot(p, latency)
				dot.Label = when(i == 0, dot.Label)
				curve.Points = append(curve.Points, dot)
			}
		}
		all = append(all, curve)
	}
	return all
}

// dot returns the throughput and a latency of a point, labelled with its value and marked as in the table.
func (s *sweep) dot(p sweepPoint, latency plottedLatency) chart.Point {
	return chart.Point{
		PerSecond: *p.Result.median((*Run).committedPerS),
		Micros:    *p.Result.median(latency.of),
		Label:     figure.Number(p.Value) + sweptUnits[s.Flag] + when(s.plotsQueue(p), " *"),
		Behind:    p.Result.behindRuns() > 0,
		AtLeast:   p.Result.isLowerBound(throughputQuantity),
	}
}

// plotsQueue reports whether the latency that is drawn for a point is mostly queueing.
func (s *sweep) plotsQueue(p sweepPoint) bool { return !s.plotsLightLoad() && s.queued(p) }

// caption returns the lines below the plot of some points.
func (s *sweep) caption(points []sweepPoint) []string {
	notes := s.conditions()
	if s.searched() || s.loweredFrom() > 0 {
		var loads []string
		for _, p := range points {
			t := &p.Result.Settings
			loads = append(loads, figure.Count(int64(t.Clients*t.Inflight))+" at "+strings.Join(s.each(p, valueLabel), " and "))
		}
		notes = append(notes, "Operations in flight: "+strings.Join(loads, "; "))
	}
	if s.plotsLightLoad() {
		notes = append(notes, "The throughput is that under the full load, and the latency that under a light load, in which no operation queues.")
	}
	if slices.ContainsFunc(points, s.plotsQueue) {
		notes = append(notes, queueFootnote)
	}
	if slices.ContainsFunc(points, func(p sweepPoint) bool { return p.Result.isLowerBound(throughputQuantity) }) {
		notes = append(notes, "An arrow means that the peak throughput is at least this high. sweep.txt says why.")
	}
	remarks := []string{"Machine: " + orUnknown(s.Points[0].Result.Settings.Host)}
	if slices.ContainsFunc(points, func(p sweepPoint) bool { runs, _ := p.Result.busyRuns(); return runs > 0 }) {
		remarks = append(remarks, "the machine was busy")
	}
	if missing := s.size() - len(points); missing > 0 {
		remarks = append(remarks, fmt.Sprintf("%d of %d values are not drawn", missing, s.size()))
	}
	return append(notes, strings.Join(remarks, "; "))
}
