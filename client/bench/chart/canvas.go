package chart

import (
	"fmt"
	"html"
	"image"
	"slices"
	"strings"

	"paxbank/client/support/textfmt"
)

// The size of the picture and the edges of its plot area, in pixels.
const (
	plotWidth            = 760
	plotLeft, plotRight  = 84, 724
	plotTop, plotBottom  = 76, 390
	notesTop, noteHeight = plotBottom + 74, 17
	noteLetters          = 120 // in a line
)

// canvas collects the elements of an SVG picture.
type canvas struct {
	svg   strings.Builder
	x, y  axis
	taken []image.Rectangle // by dots and labels
}

func (c *canvas) line(format string, args ...any) { fmt.Fprintf(&c.svg, format+"\n", args...) }

func (c *canvas) place(p Point) image.Point { return image.Pt(c.x.at(p.PerSecond), c.y.at(p.Micros)) }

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

// arrow points from a dot to the right.
func (c *canvas) arrow(from image.Point, colour string) {
	c.line(`<path class="at-least" d="M%d %dh18m-5 -4l5 4l-5 4" stroke="%s" stroke-width="2" fill="none"/>`, from.X, from.Y, colour)
	c.taken = append(c.taken, image.Rect(from.X, from.Y-5, from.X+20, from.Y+5))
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
		c.text(plotLeft-8, c.y.at(us)+4, `text-anchor="end"`, textfmt.Number(round(us/1000)))
	}
	for _, v := range c.x.ticks {
		c.line(`<path d="M%d %dv5" stroke="#000"/>`, c.x.at(v), plotBottom)
		c.text(c.x.at(v), plotBottom+20, `text-anchor="middle"`, textfmt.Number(v))
	}
	c.line(`<path d="M%d %dV%dH%d" stroke="#000" fill="none"/>`, plotLeft, plotTop, plotBottom, plotRight)
	c.text((plotLeft+plotRight)/2, plotBottom+42, `text-anchor="middle"`, "throughput (committed operations/s)")
	c.text(-(plotTop+plotBottom)/2, 24, `text-anchor="middle" transform="rotate(-90)"`, "latency (ms, logarithmic)")
}
