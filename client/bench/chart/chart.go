// Package chart draws latency against throughput, as an SVG file that needs nothing else.
package chart

import (
	"fmt"
	"html"
	"image"
	"io"
	"slices"
	"strings"

	"github.com/olekukonko/tablewriter/pkg/twwarp"
)

// Chart is a picture with some curves.
type Chart struct {
	Title  string
	Hint   string // says what the labels of the points are
	Legend string // says what the names of the curves are; may be empty
	Curves []Curve
	Notes  []string // below the plot
}

// Curve is a line through some points. Colour and Dashes are as in SVG.
type Curve struct {
	Name, Colour, Dashes string
	Points               []Point
}

// Point is a throughput with its latency.
type Point struct {
	PerSecond, Micros float64
	Label             string // may be empty
	Behind            bool   // the bank did not keep up
	AtLeast           bool   // the throughput is a lower bound
}

// Write writes the picture. Curves without points are left out.
func (ch Chart) Write(w io.Writer) error {
	var notes []string
	for _, note := range ch.Notes {
		wrapped, _ := twwarp.WrapString(note, noteLetters)
		notes = append(notes, wrapped...)
	}
	curves := slices.DeleteFunc(slices.Clone(ch.Curves), func(c Curve) bool { return len(c.Points) == 0 })

	c := new(canvas)
	c.line(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" width="%[1]d" height="%[2]d" role="img" `+
		`font-family="sans-serif" font-size="13">`, plotWidth, notesTop+noteHeight*len(notes))
	c.line(`<title>%s</title>`+"\n"+`<rect width="100%%" height="100%%" fill="#fff"/>`, html.EscapeString(ch.Title))
	c.text(plotLeft, 30, `font-size="17"`, ch.Title)
	if len(curves) > 0 {
		c.plot(curves, ch.Legend, ch.Hint)
	}
	for i, note := range notes {
		c.text(16, notesTop+noteHeight*i, `font-size="11" fill="#444"`, note)
	}
	c.line("</svg>")

	_, err := io.WriteString(w, c.svg.String())
	return err
}

// The legend is a row above the plot.
const (
	legendY      = plotTop - 22
	legendStep   = 90 // for a short name
	legendSample = 32 // the piece of line before a name
	legendLetter = 7  // the width of a letter
)

// plot draws the axes, the curves with their legend, and the labels.
func (c *canvas) plot(curves []Curve, legend, hint string) {
	var points []Point
	for _, curve := range curves {
		points = append(points, curve.Points...)
	}
	c.fit(points)
	c.axes()

	legendX := plotLeft
	if legend != "" {
		c.text(legendX, legendY+4, "", legend)
		legendX += legendLetter * (len(legend) + 1)
	}
	step := min(legendStep, (plotRight-legendX)/len(curves))
	for _, curve := range curves {
		c.curve(curve, legendX)
		legendX += step
	}
	if slices.ContainsFunc(points, func(p Point) bool { return p.Behind }) {
		c.dot(image.Pt(legendX+5, legendY), "#444", true)
		const meaning = "did not keep up"
		c.text(legendX+16, legendY+4, "", meaning)
		legendX += 16 + legendLetter*len(meaning)
	}
	hintY := legendY + 4
	if fitsBeside := legendX+legendLetter*len(hint) <= plotRight; !fitsBeside {
		hintY += noteHeight
	}
	c.text(plotRight, hintY, `text-anchor="end" fill="#444"`, hint)

	for _, p := range points {
		if p.Label != "" {
			c.label(c.place(p), p.Label)
		}
	}
}

// fit chooses axes on which all points have a place.
func (c *canvas) fit(points []Point) {
	var rates, latencies []float64
	for _, p := range points {
		rates, latencies = append(rates, p.PerSecond), append(latencies, p.Micros)
	}
	c.x, c.y = throughputAxis(slices.Max(rates)), latencyAxis(slices.Min(latencies), slices.Max(latencies))
}

// curve draws a curve, and its entry in the legend.
func (c *canvas) curve(curve Curve, legendX int) {
	var path []string
	for _, p := range curve.Points {
		path = append(path, fmt.Sprintf("%d,%d", c.place(p).X, c.place(p).Y))
	}

	style := fmt.Sprintf(`stroke="%s" stroke-dasharray="%s" stroke-width="2" fill="none"`, curve.Colour, curve.Dashes)
	c.line(`<polyline points="%s" %s/>`, strings.Join(path, " "), style)
	c.line(`<path d="M%d %dh26" %s/>`, legendX, legendY, style)
	c.text(legendX+legendSample, legendY+4, "", curve.Name)
	for _, p := range curve.Points {
		c.dot(c.place(p), curve.Colour, p.Behind)
		if p.AtLeast {
			c.arrow(c.place(p), curve.Colour)
		}
	}
}
