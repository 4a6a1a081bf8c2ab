package report

import (
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"paxbank/client/judge/result"
	"paxbank/client/support/grid"
	"paxbank/client/support/textfmt"
)

// Options specify the layout of tables, and which optional tables PrintSet adds.
type Options struct {
	// Balance, DB, View and Performance let a Screen print these tables for every set, and none at its end.
	Balance, DB, View, Performance bool
	// Outcomes lets a Screen print each command of a set with its outcome.
	Outcomes           bool
	Color              bool
	Log, Status, Locks bool
	// AllItems: PrintSet lists every modified item. Without it, of more than screenItems only
	// the first ones and those on which replicas differ.
	AllItems bool
}

// maxRows bounds the rows of a table. Of a longer one only the first and last rows and the unusual ones are printed.
// The files contain all rows.
const maxRows = 400

// excerptRows is the number of rows that are printed of a table that is too long.
const excerptRows = 40

// screenItems is the number of modified items up to which PrintDB lists all of them on the screen.
const screenItems = 1000

func (o Options) maxItems() int {
	if o.AllItems {
		return math.MaxInt
	}
	return screenItems
}

// OptionsFor returns options for printing to f. Colour is enabled on a terminal, unless
// NO_COLOR is set (see no-color.org) or TERM is dumb.
func OptionsFor(f *os.File) Options {
	return Options{Color: isTerminal(f) && os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb"}
}

func isTerminal(f *os.File) bool {
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}

// paint adds a colour to a verdict. The text always contains the same information.
func (o Options) paint(v result.Verdict) safe { return o.paintText(v, string(v)) }

// paintText returns a text in the colour of a verdict.
func (o Options) paintText(v result.Verdict, text string) safe {
	code := map[result.Verdict]string{result.Pass: "32", result.Fail: "31", result.Unknown: "33"}[v]
	if !o.Color || code == "" {
		return safe(text)
	}
	return safe("\x1b[" + code + "m" + text + "\x1b[0m")
}

// table is a table that is drawn with tablewriter.
type table struct {
	header []string
	rows   [][]string
	right  map[int]bool // right-aligned columns
}

// newTable returns an empty table. A column whose name begins with ">" is right-aligned.
func newTable(header ...string) *table {
	t := &table{right: map[int]bool{}}
	for i, h := range header {
		name, right := strings.CutPrefix(h, ">")
		t.header, t.right[i] = append(t.header, oneLine(name, maxCell)), right
	}
	return t
}

// add appends a row and sanitizes its cells. It panics if the number of cells is wrong.
func (t *table) add(cells ...string) {
	if len(cells) != len(t.header) {
		panic(fmt.Sprintf("report: row of %d cells in a table of %d columns", len(cells), len(t.header)))
	}
	row := make([]string, len(cells))
	for i, c := range cells {
		row[i] = oneLine(c, maxCell)
	}
	t.rows = append(t.rows, row)
}

// addColumn appends a column, with a cell for each row, unless all cells are empty.
func (t *table) addColumn(name string, cells []string) {
	if !slices.ContainsFunc(cells, func(c string) bool { return c != "" }) {
		return
	}
	t.header = append(t.header, name)
	for i, c := range cells {
		t.rows[i] = append(t.rows[i], oneLine(c, maxCell))
	}
}

// render writes the table in the width of w. See Fit.
func (t *table) render(w io.Writer) error {
	for i, part := range t.fit(columnsOf(w)) {
		if i > 0 {
			if _, err := io.WriteString(w, "\n"); err != nil {
				return err
			}
		}
		if err := part.draw(w); err != nil {
			return err
		}
	}
	return nil
}

func (t *table) draw(w io.Writer) error { return grid.Draw(w, t.header, t.rows, t.right) }

// printer writes to w and stores the first error, so that callers need to check it only once.
type printer struct {
	w   io.Writer
	err error
	// source is the file that has the lines of the sets, or "" if that is not known.
	source string
}

// printf sanitizes all arguments of type string and puts them on one line. Arguments of type
// safe are not changed.
func (p *printer) printf(format string, args ...any) {
	if p.err == nil {
		_, p.err = fmt.Fprintf(p.w, format, shown(args)...)
	}
}

// shown returns args with sanitized strings.
func shown(args []any) []any {
	for i, a := range args {
		if s, ok := a.(string); ok {
			args[i] = oneLine(s, maxMessage)
		}
	}
	return args
}

func (p *printer) table(t *table) {
	if p.err != nil {
		return
	}
	if l, ok := p.w.(*blocks); ok {
		l.table(t)
		return
	}
	p.err = t.render(p.w)
}

// title writes a heading above a table.
func (p *printer) title(format string, args ...any) {
	if l, ok := p.w.(*blocks); ok {
		l.title(fmt.Sprintf(format, shown(args)...))
		return
	}
	p.printf("\n"+format+"\n", args...)
}

func span(d time.Duration) string { return textfmt.Latency(float64(d) / float64(time.Microsecond)) }
