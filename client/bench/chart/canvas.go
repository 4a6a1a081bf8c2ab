package chart

import (
	"fmt"
	"html"
	"image"
	"slices"
	"strings"

	"github.com/olekukonko/tablewriter/pkg/twwarp"
)

// The sizes are in pixels. The picture is narrow for its letters, so that it can be read at half the width of a page.
const (
	width               = 480
	margin              = 12
	plotLeft, plotRight = 80, 452
	titleSize, textSize = 17, 15
	noteSize            = 13
)

// The colours of the curves can be told apart by the colour-blind (Okabe and Ito), and their dashes and marks in grey.
var (
	colours     = []string{"#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#000"}
	darkColours = []string{"#56b4e9", "#ff8f40", "#2fd0a0", "#e8a0c8", "#f0e442", "#a0a8ff", "#fff"}
	dashes      = []string{"none", "7 4", "2 3", "10 3 2 3"}
	marks       = []string{ // paths that begin at their centre
		"m-4.5 0a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0 -9 0", "m-4 -4h8v8h-8z", "m0 -5l5 9h-10z", "m0 -5l5 5l-5 5l-5 -5z", "m0 5l5 -9h-10z",
	}
)

// darkStyle overrides the colours of the attributes. These are the light ones, since not every program reads styles.
func darkStyle() string {
	style := "@media screen and (prefers-color-scheme:dark){.ink{color:#eceef2}.paper{fill:#0f1318}.halo{stroke:#0f1318}.grid{stroke:#343a44}"
	for i, colour := range darkColours {
		style += fmt.Sprintf(".c%d{color:%s}", i, colour)
	}
	return style + "}"
}

// canvas collects the elements of an SVG picture, from the top down.
type canvas struct {
	svg    strings.Builder
	bottom int               // of what is drawn so far
	taken  []image.Rectangle // by marks and labels
}

func (c *canvas) line(format string, args ...any) { fmt.Fprintf(&c.svg, format+"\n", args...) }

func (c *canvas) text(x, y int, attributes, text string) {
	c.line(`<text x="%d" y="%d" %s>%s</text>`, x, y, attributes, html.EscapeString(text))
}

// letterWidth is a generous mean for sans-serif fonts.
const letterWidth = 0.56

func textWidth(text string, size int) int { return int(letterWidth * float64(size*len([]rune(text)))) }

// paragraph adds a text over the whole width.
func (c *canvas) paragraph(text string, size int) {
	lines, _ := twwarp.WrapString(text, int((width-2*margin)/(letterWidth*float64(size))))
	for _, line := range lines {
		c.bottom += size * 4 / 3
		c.text(margin, c.bottom, fmt.Sprintf(`font-size="%d"`, size), line)
	}
}

// styled draws in the colour of a style.
func (c *canvas) styled(style int, draw func()) {
	colour := style % len(colours)
	c.line(`<g class="c%d" color="%s" stroke="currentColor" stroke-width="2" fill="none">`, colour, colours[colour])
	draw()
	c.line("</g>")
}

func (c *canvas) stroke(style int, through ...image.Point) {
	var path []string
	for _, p := range through {
		path = append(path, fmt.Sprintf("%d,%d", p.X, p.Y))
	}
	c.line(`<polyline points="%s" stroke-dasharray="%s" stroke-linejoin="round"/>`, strings.Join(path, " "), dashes[style%len(dashes)])
}

func (c *canvas) mark(style int, at image.Point, hollow bool) {
	fill := `fill="currentColor"`
	if hollow {
		fill = `class="paper" fill="#fff"`
	}
	c.line(`<path d="M%d %d%s" %s/>`, at.X, at.Y, marks[style%len(marks)], fill)
	c.taken = append(c.taken, image.Rect(at.X-5, at.Y-5, at.X+5, at.Y+5))
}

// label writes a text at the first free place around a mark. Where there is none, the table has the value.
func (c *canvas) label(at image.Point, text string) {
	const height, gap = noteSize, 8
	length := textWidth(text, noteSize)
	for _, offset := range []image.Point{{-length / 2, gap}, {gap, -height / 2}, {-length - gap, -height / 2}, {-length / 2, -gap - height}} {
		box := image.Rect(0, 0, length, height).Add(at).Add(offset)
		inside := box.In(image.Rect(plotLeft, 0, width, c.bottom))
		if inside && !slices.ContainsFunc(c.taken, box.Overlaps) {
			c.taken = append(c.taken, box)
			const halo = `class="halo" stroke="#fff" stroke-width="3" paint-order="stroke"`
			c.text(box.Min.X+length/2, box.Max.Y-1, fmt.Sprintf(`text-anchor="middle" font-size="%d" %s`, noteSize, halo), text)
			return
		}
	}
}
