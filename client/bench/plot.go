package bench

import (
	"fmt"
	"html"
	"image"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/olekukonko/tablewriter/pkg/twwarp"
)

// The size of the picture and the edges of its plot area, in pixels.
const (
	plotWidth            = 760
	plotLeft, plotRight  = 84, 724
	plotTop, plotBottom  = 76, 390
	notesTop, noteHeight = plotBottom + 74, 17
	noteLetters          = 120 // in a line
)

// curves are the lines of the plot. Their colours and dashes also tell them apart in grey.
var curves = []struct {
	name, colour, dashes string
	of                   func(*Run) *float64
}{
	{"p50", "#0072b2", "none", (*Run).p50},
	{"p99", "#d55e00", "6 4", (*Run).p99},
}

// axis maps values to pixels.
type axis struct {
	ticks []float64
	at    func(float64) int
}

// roundAbove returns the first of 1, 2, 5, 10, 20, … and their fractions that is not below v.
func roundAbove(v float64) float64 {
	unit := math.Pow(10, math.Floor(math.Log10(v)))
	for _, factor := range []float64{1, 2, 5} {
		if factor*unit >= v {
			return factor * unit
		}
	}
	return 10 * unit
}

// throughputAxis is linear from 0.
func throughputAxis(highest float64) axis {
	const maxSteps = 7
	step := roundAbove(max(highest, 1) / maxSteps)
	ticks := []float64{0}
	for last := 0.0; last <= highest; ticks = append(ticks, last) {
		last = round(last + step)
	}
	return axis{ticks, func(v float64) int { return plotLeft + int((plotRight-plotLeft)*v/ticks[len(ticks)-1]) }}
}

// latencyAxis is logarithmic, because the latency of a saturated bank is a hundred times its usual one.
func latencyAxis(lowest, highest float64) axis {
	ticks := []float64{roundAbove(lowest / 3)} // leaves room for labels below the lowest point
	for last := ticks[0]; last <= highest; ticks = append(ticks, last) {
		last = roundAbove(1.5 * last)
	}
	span := math.Log(ticks[len(ticks)-1] / ticks[0])
	return axis{ticks, func(v float64) int { return plotBottom - int((plotBottom-plotTop)*math.Log(v/ticks[0])/span) }}
}

// canvas writes the elements of an SVG picture.
type canvas struct {
	printer
	x, y  axis
	taken []image.Rectangle // by dots and labels
}

func (c *canvas) text(x, y int, attributes, text string) {
	c.line(`<text x="%d" y="%d" %s>%s</text>`, x, y, attributes, html.EscapeString(text))
}

func (c *canvas) dot(at image.Point, colour string, hollow bool) {
	fill := colour
	if hollow {
		fill = "#fff"
	}
	c.line(`<circle cx="%d" cy="%d" r="4" stroke="%s" stroke-width="2" fill="%s"/>`, at.X, at.Y, colour, fill)
	c.taken = append(c.taken, image.Rect(at.X-5, at.Y-5, at.X+5, at.Y+5))
}

// label writes a text at the first free place around a dot. Where there is none, the table has the value.
func (c *canvas) label(at image.Point, text string) {
	const letterWidth, height, gap = 7, 12, 8
	width := letterWidth * len(text)
	for _, offset := range []image.Point{{-width / 2, gap}, {gap, -height / 2}, {-width - gap, -height / 2}, {-width / 2, -gap - height}} {
		box := image.Rect(0, 0, width, height).Add(at).Add(offset)
		if box.Min.X > plotLeft && box.Max.X < plotWidth && !slices.ContainsFunc(c.taken, box.Overlaps) {
			c.taken = append(c.taken, box)
			c.text(box.Min.X+width/2, box.Max.Y-1, `text-anchor="middle" font-size="12" stroke="#fff" stroke-width="3" paint-order="stroke"`, text)
			return
		}
	}
}

func (c *canvas) axes() {
	for _, us := range c.y.ticks {
		c.line(`<path d="M%d %dH%d" stroke="#e4e4e4"/>`, plotLeft, c.y.at(us), plotRight)
		c.text(plotLeft-8, c.y.at(us)+4, `text-anchor="end"`, number(round(us/1000)))
	}
	for _, v := range c.x.ticks {
		c.line(`<path d="M%d %dv5" stroke="#000"/>`, c.x.at(v), plotBottom)
		c.text(c.x.at(v), plotBottom+20, `text-anchor="middle"`, number(v))
	}
	c.line(`<path d="M%d %dV%dH%d" stroke="#000" fill="none"/>`, plotLeft, plotTop, plotBottom, plotRight)
	c.text((plotLeft+plotRight)/2, plotBottom+42, `text-anchor="middle"`, "throughput (committed operations/s)")
	c.text(-(plotTop+plotBottom)/2, 24, `text-anchor="middle" transform="rotate(-90)"`, "latency (ms, logarithmic)")
}

// plot draws latency against throughput as an SVG file that needs nothing else.
func (s *sweep) plot(w io.Writer) error {
	// A point without a rate, or with too few operations for a median, has no place.
	points := slices.DeleteFunc(slices.Clone(s.Points), func(p sweepPoint) bool { return p.Result.median((*Run).p50) == nil })
	title := "Latency against throughput, by --" + s.Flag
	notes := s.caption(points)
	plotHeight := notesTop + noteHeight*len(notes)
	c := &canvas{printer: printer{w: w}}
	c.line(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" width="%[1]d" height="%[2]d" role="img" font-family="sans-serif" font-size="13">`, plotWidth, plotHeight)
	c.line(`<title>%s</title>`+"\n"+`<rect width="100%%" height="100%%" fill="#fff"/>`, title)
	c.text(plotLeft, 30, `font-size="17"`, title)
	if len(points) > 0 {
		c.draw(points, s.Flag)
	}
	for i, note := range notes {
		c.text(16, notesTop+noteHeight*i, `font-size="11" fill="#444"`, note)
	}
	c.line("</svg>")
	return c.err
}

// caption returns the lines below the plot of some points.
func (s *sweep) caption(points []sweepPoint) []string {
	notes := s.conditions()
	if s.loweredFrom() > 0 {
		var loads []string
		for _, p := range points {
			t := &p.Result.Settings
			loads = append(loads, count(int64(t.Clients*t.Inflight))+" at "+s.label(p.Value))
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
	var lines []string
	for _, note := range append(notes, strings.Join(remarks, "; ")) {
		wrapped, _ := twwarp.WrapString(note, noteLetters)
		lines = append(lines, wrapped...)
	}
	return lines
}

// draw draws the axes, the curves with their legend, and the swept value beside each median.
func (c *canvas) draw(points []sweepPoint, flag string) {
	var rates, latencies []float64
	for _, p := range points {
		rates = append(rates, *p.Result.median((*Run).committedPerS))
		for _, curve := range curves {
			if us := p.Result.median(curve.of); us != nil {
				latencies = append(latencies, *us)
			}
		}
	}
	c.x, c.y = throughputAxis(slices.Max(rates)), latencyAxis(slices.Min(latencies), slices.Max(latencies))
	c.axes()
	place := func(i int, us *float64) image.Point { return image.Pt(c.x.at(rates[i]), c.y.at(*us)) }
	const legendY, legendStep = plotTop - 22, 90
	legendX := plotLeft
	for _, curve := range curves {
		var path []string
		for i, p := range points {
			if us := p.Result.median(curve.of); us != nil {
				path = append(path, fmt.Sprintf("%d,%d", place(i, us).X, place(i, us).Y))
			}
		}
		if len(path) == 0 {
			continue
		}
		style := fmt.Sprintf(`stroke="%s" stroke-dasharray="%s" stroke-width="2" fill="none"`, curve.colour, curve.dashes)
		c.line(`<polyline points="%s" %s/>`+"\n"+`<path d="M%d %dh26" %[2]s/>`, strings.Join(path, " "), style, legendX, legendY)
		c.text(legendX+32, legendY+4, "", curve.name)
		legendX += legendStep
		for i, p := range points {
			if us := p.Result.median(curve.of); us != nil {
				c.dot(place(i, us), curve.colour, p.Result.behindRuns() > 0)
			}
		}
	}
	if slices.ContainsFunc(points, func(p sweepPoint) bool { return p.Result.behindRuns() > 0 }) {
		c.dot(image.Pt(legendX+5, legendY), "#444", true)
		c.text(legendX+16, legendY+4, "", "did not keep up")
	}
	c.text(plotRight, legendY+4, `text-anchor="end" fill="#444"`, "each point is a value of --"+flag)
	for i, p := range points {
		c.label(place(i, p.Result.median((*Run).p50)), number(p.Value)+sweptUnits[flag])
	}
}
