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

	return chart.Chart{
		Title:  "Latency against throughput, by --" + s.Flag,
		Hint:   "each point is a value of --" + s.Flag,
		Curves: s.percentileCurves(points),
		Notes:  s.caption(points),
	}.Write(w)
}

// percentileCurves returns the curves of p50 and p99. Their dashes also tell them apart in grey.
func (s *sweep) percentileCurves(points []sweepPoint) []chart.Curve {
	p50 := chart.Curve{Name: "p50", Colour: "#0072b2", Dashes: "none"}
	p99 := chart.Curve{Name: "p99", Colour: "#d55e00", Dashes: "6 4"}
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
	if s.loweredFrom() > 0 {
		var loads []string
		for _, p := range points {
			t := &p.Result.Settings
			loads = append(loads, figure.Count(int64(t.Clients*t.Inflight))+" at "+s.label(p.Value))
		}
		notes = append(notes, "The load was lowered. Operations in flight: "+strings.Join(loads, "; "))
	}
	if slices.ContainsFunc(points, func(p sweepPoint) bool { return p.Result.LightLoad != nil && s.queued(p) }) {
		notes = append(notes, "These latencies are mostly time in a queue. sweep.txt also has the latencies under a light load.")
	}
	remarks := []string{"Machine: " + orUnknown(s.Points[0].Result.Settings.Host)}
	if slices.ContainsFunc(points, func(p sweepPoint) bool { runs, _ := p.Result.busyRuns(); return runs > 0 }) {
		remarks = append(remarks, "the machine was busy")
	}
	if missing := len(s.Values) - len(points); missing > 0 {
		remarks = append(remarks, fmt.Sprintf("%d of %d values are not drawn", missing, len(s.Values)))
	}
	return append(notes, strings.Join(remarks, "; "))
}
