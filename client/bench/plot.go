package bench

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"paxbank/client/internal/measuring/chart"
	"paxbank/client/internal/support/figure"
)

// plot draws latency against throughput.
func (s *sweep) plot(w io.Writer) error {
	// A point without a rate, or with too few operations for a median, has no place.
	points := slices.DeleteFunc(slices.Clone(s.Points), func(p sweepPoint) bool { return p.Result.median((*Run).p50) == nil })

	picture := chart.Chart{
		Title:  "Latency against throughput, by " + s.flagNames(),
		Hint:   "each point is a value of --" + s.Flag,
		Curves: s.percentileCurves(points),
		Notes:  s.caption(points),
	}
	if s.SecondFlag != "" {
		picture.Title = "Latency (p50) against throughput, by " + s.flagNames()
		picture.Curves = s.secondFlagCurves(points)
		picture.Notes = append([]string{"Each curve is a value of --" + s.SecondFlag + "."}, picture.Notes...)
	}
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

// secondFlagCurves returns a curve of the p50 for each value of the second flag.
func (s *sweep) secondFlagCurves(points []sweepPoint) (all []chart.Curve) {
	for i, value := range s.SecondValues {
		curve := newCurve(i, valueLabel(s.SecondFlag, value))
		for _, p := range points {
			if *p.SecondValue == value {
				curve.Points = append(curve.Points, s.medianDot(p))
			}
		}
		all = append(all, curve)
	}
	return all
}

// percentileCurves returns the curves of p50 and p99.
func (s *sweep) percentileCurves(points []sweepPoint) []chart.Curve {
	p50, p99 := newCurve(0, "p50"), newCurve(1, "p99")
	for _, p := range points {
		dot := s.medianDot(p)
		p50.Points = append(p50.Points, dot)
		if us := p.Result.median((*Run).p99); us != nil {
			dot.Micros, dot.Label = *us, ""
			p99.Points = append(p99.Points, dot)
		}
	}
	return []chart.Curve{p50, p99}
}

// medianDot returns the throughput and the p50 of a point, labelled with its value.
func (s *sweep) medianDot(p sweepPoint) chart.Point {
	return chart.Point{
		PerSecond: *p.Result.median((*Run).committedPerS),
		Micros:    *p.Result.median((*Run).p50),
		Label:     figure.Number(p.Value) + sweptUnits[s.Flag],
		Behind:    p.Result.behindRuns() > 0,
	}
}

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
	if slices.ContainsFunc(points, func(p sweepPoint) bool { return p.Result.LightLoad != nil && s.queued(p) }) {
		notes = append(notes, "These latencies are mostly time in a queue. sweep.txt also has the latencies under a light load.")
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
