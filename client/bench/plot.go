package bench

import (
	"fmt"
	"io"
	"slices"

	"paxbank/client/bench/chart"
	"paxbank/client/support/textfmt"
)

// plot draws latency against throughput: two latencies for one swept flag, and the first of them for two flags.
func (s *sweep) plot(w io.Writer) error {
	reported := toReport(s.results()...)
	subject, latencies := reported.plotTitle, reported.plotted
	first := latencies[0]

	picture := chart.Chart{Hint: "each point is a value of --" + s.Flag, Notes: s.caption(having(s.Points, first))}
	if s.SecondFlag == "" {
		second := s.curve(1, latencies[1].statistic.name, s.Points, latencies[1])
		picture.Curves = []chart.Curve{s.curve(0, first.statistic.name, s.Points, first), withoutLabels(second)}
	} else {
		subject += " (" + first.statistic.name + ")"
		picture.Legend, picture.Curves = "--"+s.SecondFlag+":", s.secondFlagCurves(first)
	}
	picture.Title = subject + " against throughput, by " + s.flagNames()
	return picture.Write(w)
}

// having returns the points that have a latency. The others have no rate, or too few operations.
func having(points []sweepPoint, latency quantity) []sweepPoint {
	return slices.DeleteFunc(slices.Clone(points), func(p sweepPoint) bool { return p.Result.median(latency) == nil })
}

// The colours can be told apart by the colour-blind (Okabe and Ito), and the dashes in grey.
var (
	curveColours = []string{"#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#000"}
	curveDashes  = []string{"none", "6 4", "2 3", "10 3 2 3"}
)

// curve returns the curve of a latency through some points, for a position of the legend.
func (s *sweep) curve(position int, name string, points []sweepPoint, latency quantity) chart.Curve {
	curve := chart.Curve{Name: name, Colour: curveColours[position%len(curveColours)], Dashes: curveDashes[position%len(curveDashes)]}
	for _, p := range having(points, latency) {
		curve.Points = append(curve.Points, s.dot(p, latency))
	}
	return curve
}

func withoutLabels(curve chart.Curve) chart.Curve {
	for i := range curve.Points {
		curve.Points[i].Label = ""
	}
	return curve
}

// secondFlagCurves returns a curve of one latency for each value of the second flag.
func (s *sweep) secondFlagCurves(latency quantity) (all []chart.Curve) {
	for i, value := range s.SecondValues {
		points := slices.DeleteFunc(slices.Clone(s.Points), func(p sweepPoint) bool { return *p.SecondValue != value })
		all = append(all, s.curve(i, valueLabel(s.SecondFlag, value), points, latency))
	}
	return all
}

// dot returns the throughput and a latency of a point, labelled with its value and marked as in the table.
func (s *sweep) dot(p sweepPoint, latency quantity) chart.Point {
	return chart.Point{
		PerSecond: *p.Result.median(throughputFigure),
		Micros:    *p.Result.median(latency),
		Label:     textfmt.Number(p.Value) + sweepable[s.Flag].unit + when(s.queued(p), " *"),
		Behind:    p.Result.behindRuns() > 0,
		AtLeast:   p.Result.isLowerBound(throughputFigure),
	}
}

// caption returns the lines below the plot of some points.
func (s *sweep) caption(points []sweepPoint) []string {
	isLowerBound := func(p sweepPoint) bool { return p.Result.isLowerBound(throughputFigure) }
	wasBusy := func(p sweepPoint) bool { runs, _ := p.Result.busyRuns(); return runs > 0 }
	missing := s.size() - len(points)

	return nonEmpty(append(s.conditions(),
		s.chosenLoads(),
		toReport(s.results()...).note,
		when(slices.ContainsFunc(points, s.queued), queueFootnote),
		when(slices.ContainsFunc(points, isLowerBound), "An arrow means that the peak throughput is at least this high. sweep.txt says why."),
		"Machine: "+orUnknown(s.Points[0].Result.Settings.Host)+
			when(slices.ContainsFunc(points, wasBusy), "; the machine was busy")+
			when(missing > 0, fmt.Sprintf("; %d of %d values are not drawn", missing, s.size()))))
}
