package report

import (
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"github.com/olekukonko/tablewriter/pkg/twwidth"
	"golang.org/x/term"
)

// defaultColumns and defaultLines are the size of a terminal that reports none, and of a pipe.
const (
	defaultColumns = 80
	defaultLines   = 24
	// leastColumns is the smallest width for which texts are laid out.
	leastColumns = 40
)

// Size returns the columns and lines of the terminal f. COLUMNS and LINES precede what the
// terminal reports. Without either, the size is 80 × 24.
func Size(f *os.File) (columns, lines int) {
	columns, lines = defaultColumns, defaultLines
	if width, height, err := term.GetSize(int(f.Fd())); err == nil && width > 0 && height > 0 {
		columns, lines = width, height
	}
	for name, value := range map[string]*int{"COLUMNS": &columns, "LINES": &lines} {
		if n, err := strconv.Atoi(os.Getenv(name)); err == nil && n > 0 {
			*value = n
		}
	}
	return max(columns, leastColumns), lines
}

// fitted is a writer of limited width.
type fitted struct {
	io.Writer
	columns int
}

// Fit returns a writer on which this package prints lines of at most columns characters. It
// wraps texts at words, and lays out tables for that width.
func Fit(w io.Writer, columns int) io.Writer { return &fitted{w, columns} }

// columnsOf returns the width of a writer. 0 means that it is not limited.
func columnsOf(w io.Writer) int {
	if f, ok := w.(*fitted); ok {
		return f.columns
	}
	return 0
}

// widthOf returns the columns that a text takes, as tablewriter counts them. A Chinese character takes two.
func widthOf(s string) int {
	if isPrintableASCII(s) {
		return len(s)
	}
	return twwidth.Width(s)
}

// splitAt returns as much of a text as fits into columns, but at least one character, and the rest.
func splitAt(s string, columns int) (head, rest string) {
	for i, r := range s {
		if columns -= widthOf(string(r)); columns < 0 && i > 0 {
			return s[:i], s[i:]
		}
	}
	return s, ""
}

// oneWord matches what has blanks and is not wrapped: a transfer, a number with its unit, or a flag with a
// short value.
var oneWord = regexp.MustCompile(`\([^() ]+(?:, [^() ]+)+\)|\d (?:%|(?:µs|ms|s|[KMG]i?B)\b)|--[a-z-]+ [a-z0-9]{1,6}\b`)

// unbroken replaces these blanks while a text is split into words.
const unbroken = "\x00"

// words splits a text at blanks, but not within a command such as (1001, 3008, 4) or
// a quantity such as 3.2 ms.
func words(s string) []string {
	if strings.Contains(s, " ") {
		s = oneWord.ReplaceAllStringFunc(s, func(c string) string { return strings.ReplaceAll(c, " ", unbroken) })
	}
	list := strings.Fields(s)
	for i := range list {
		list[i] = strings.ReplaceAll(list[i], unbroken, " ")
	}
	return list
}

// wrap splits a text into lines of at most columns characters, the first one of at most first.
// It breaks only words that are longer than a line.
func wrap(s string, first, columns int) []string {
	var out []string
	line, limit := "", max(first, 1)
	end := func(text, rest string) { out, line, limit = append(out, text), rest, max(columns, 1) }
	for _, word := range words(s) {
		length := widthOf(word)
		switch {
		case line == "" && length > limit && length <= columns: // only the first line is too short for it
			end("", word)
		case line == "":
			line = word
		case widthOf(line)+1+length <= limit:
			line += " " + word
		default:
			end(line, word)
		}
		for widthOf(line) > limit {
			head, rest := splitAt(line, limit)
			if rest == "" { // one character that is wider than the line
				break
			}
			end(head, rest)
		}
	}
	return append(out, line)
}

// Wrap breaks lines of a text that are longer than columns at words, and indents what follows. It leaves a line whole
// that it would have to break within a path, so that the path can be copied.
func Wrap(text string, columns int) string {
	var out []string
	for line := range strings.SplitSeq(text, "\n") {
		margin := line[:len(line)-len(strings.TrimLeft(line, " "))]
		isLongPath := func(word string) bool {
			return strings.ContainsAny(word, `/\`) && widthOf(word) > columns-len(margin)-2
		}
		if widthOf(line) <= columns || slices.ContainsFunc(words(line), isLongPath) {
			out = append(out, line)
			continue
		}
		for i, part := range wrap(line, columns-len(margin), columns-len(margin)-2) {
			if i > 0 {
				part = "  " + part
			}
			out = append(out, margin+part)
		}
	}
	return strings.Join(out, "\n")
}

// Clip cuts a line that is longer than columns, and ends it with an ellipsis.
func Clip(line string, columns int) string {
	const digits = "0123456789"
	if widthOf(line) <= columns {
		return line
	}
	if columns <= 1 {
		return "…"
	}
	head, rest := splitAt(line, columns-1)
	if strings.IndexAny(rest, digits) == 0 { // a part of a number would read as another one
		head = strings.TrimRight(head, digits)
	}
	return head + "…"
}

// text prints a text after head, which takes used columns, and wraps it at words. Further lines
// are indented.
func (p *printer) text(head safe, used, indent int, s string) {
	s = oneLine(s, maxMessage)
	columns := columnsOf(p.w)
	if columns == 0 {
		p.printf("%s%s\n", head, safe(s))
		return
	}
	for i, line := range wrap(s, columns-used, columns-indent) {
		if i > 0 {
			head = safe(strings.Repeat(" ", indent))
		}
		p.printf("%s%s\n", head, safe(line))
	}
}

// width returns the number of characters in a line of the table.
func (t *table) width() int { return lineWidth(t.widths(false)) }

// lineWidth returns the width of a line with columns of these widths.
func lineWidth(columns []int) int {
	sum := 3*len(columns) - 1 // a blank on both sides of each column, and "|" between them
	for _, n := range columns {
		sum += n
	}
	return sum
}

// widths returns the width of every column: of its longest cell, or if least is true of the
// longest part of a cell that is not wrapped. Only texts and headers are wrapped, not numbers.
func (t *table) widths(least bool) []int {
	widths := make([]int, len(t.header))
	fit := func(i int, cell string, breaks bool) {
		parts := []string{cell}
		switch {
		case breaks:
			parts = words(cell)
		case strings.Contains(cell, "\n"): // already wrapped
			parts = strings.Split(cell, "\n")
		}
		for _, part := range parts {
			widths[i] = max(widths[i], widthOf(part))
		}
	}
	for i, name := range t.header {
		fit(i, name, least)
	}
	for _, row := range t.rows {
		for i, cell := range row {
			fit(i, cell, least && !t.right[i])
		}
	}
	return widths
}

// fit returns the table in a form with lines of at most columns characters; 0 means no limit.
// It wraps cells, and if that is not sufficient it distributes the columns over several tables
// that all begin with the first column.
func (t *table) fit(columns int) []*table {
	if columns == 0 || t.width() <= columns {
		return []*table{t}
	}
	least := t.widths(true)
	if lineWidth(least) <= columns || len(least) < 3 {
		return []*table{t.wrapped(columns)}
	}
	var parts []*table
	for from := 1; from < len(least); {
		to := from + 1
		for to < len(least) && lineWidth(append([]int{least[0]}, least[from:to+1]...)) <= columns {
			to++
		}
		parts = append(parts, t.part(from, to).wrapped(columns))
		from = to
	}
	return parts
}

// part returns a table of the first column and those from from to to-1.
func (t *table) part(from, to int) *table {
	pick := func(cells []string) []string { return append([]string{cells[0]}, cells[from:to]...) }
	out := &table{header: pick(t.header), right: map[int]bool{0: t.right[0]}}
	for i := from; i < to; i++ {
		out.right[i-from+1] = t.right[i]
	}
	for _, row := range t.rows {
		out.rows = append(out.rows, pick(row))
	}
	return out
}

// wrapped returns the table with cells that are wrapped so that a line has at most columns
// characters. The widest columns are narrowed first.
func (t *table) wrapped(columns int) *table {
	widths, least := t.widths(false), t.widths(true)
	for over := lineWidth(widths) - columns; over > 0; over-- {
		widest := -1
		for i := range widths {
			if widths[i] > least[i] && (widest < 0 || widths[i] > widths[widest]) {
				widest = i
			}
		}
		if widest < 0 { // only a broken word helps
			if widest = t.widestText(widths); widest < 0 {
				break
			}
		}
		widths[widest]--
	}
	out := &table{right: t.right}
	cells := func(row []string) []string {
		lines := make([]string, len(row))
		for i, cell := range row {
			lines[i] = strings.Join(wrap(cell, widths[i], widths[i]), "\n")
		}
		return lines
	}
	out.header = cells(t.header)
	for _, row := range t.rows {
		out.rows = append(out.rows, cells(row))
	}
	return out
}

// quantity matches a cell that is a number, with or without a unit.
var quantity = regexp.MustCompile(`^[-+]?\d[\d.,/]* ?\S{0,3}$`)

// widestText returns the widest column whose words may be broken, or -1. Numbers never are.
func (t *table) widestText(widths []int) int {
	widest := -1
	for i, width := range widths {
		if width == 1 || widest >= 0 && width <= widths[widest] {
			continue
		}
		fills := func(row []string) bool {
			return widthOf(row[i]) >= width && quantity.MatchString(row[i])
		}
		if !slices.ContainsFunc(t.rows, fills) {
			widest = i
		}
	}
	return widest
}

// oneOf prints the full table if the writer is wide enough for it, and otherwise the narrow one.
func (p *printer) oneOf(full, narrow *table) {
	if columns := columnsOf(p.w); columns > 0 && full.width() > columns {
		full = narrow
	}
	p.table(full)
}

// tableGap separates tables that are next to each other.
const tableGap = "  "

// shortTable is the number of rows above which divide divides a table.
const shortTable = 10

// divide divides the longest tables into several ones, as long as all fit next to each other.
func divide(tables []*table, columns int) []*table {
	parts := make([]int, len(tables))
	left := columns + len(tableGap)
	for i, t := range tables {
		parts[i] = 1
		left -= t.width() + len(tableGap)
	}
	height := func(i int) int { return (len(tables[i].rows) + parts[i] - 1) / parts[i] }
	for len(tables) > 0 {
		longest := 0
		for i := range tables {
			if height(i) > height(longest) {
				longest = i
			}
		}
		width := tables[longest].width() + len(tableGap)
		if width > left || height(longest) <= shortTable {
			break
		}
		parts[longest]++
		left -= width
	}
	var out []*table
	for i, t := range tables {
		for rows := range slices.Chunk(t.rows, height(i)) {
			out = append(out, &table{header: t.header, rows: rows, right: t.right})
		}
	}
	return out
}

// beside prints tables next to each other, as many as fit on a line.
func (p *printer) beside(tables []*table) {
	columns := columnsOf(p.w)
	widths, least := make([]int, len(tables)), make([]int, len(tables))
	for i, t := range tables {
		widths[i], least[i] = t.width(), lineWidth(t.widths(true))
	}
	lines, narrow := together(widths, columns), tables
	if wrapped := together(least, columns); len(wrapped) < len(lines) {
		narrow = make([]*table, len(tables))
		height := 0
		for i, t := range tables {
			narrow[i] = t.wrapped(least[i])
			height = max(height, narrow[i].headerLines())
		}
		for _, t := range narrow { // so that the rows are in line
			t.header[0] += strings.Repeat("\n", height-t.headerLines())
		}
		lines, widths = wrapped, least
	}
	for i, n := range lines {
		if i > 0 {
			p.printf("\n")
		}
		if n == 1 {
			p.table(tables[0])
		} else {
			p.joined(narrow[:n], widths)
		}
		tables, narrow, widths = tables[n:], narrow[n:], widths[n:]
	}
}

// headerLines returns the number of lines of the header.
func (t *table) headerLines() int {
	lines := 0
	for _, name := range t.header {
		lines = max(lines, 1+strings.Count(name, "\n"))
	}
	return lines
}

// together returns how many tables of these widths fit next to each other, for each line of them.
func together(widths []int, columns int) (lines []int) {
	width := 0
	for i, w := range widths {
		if width += len(tableGap) + w; i == 0 || columns > 0 && width > columns {
			lines, width = append(lines, 0), w
		}
		lines[len(lines)-1]++
	}
	return lines
}

// joined prints tables next to each other.
func (p *printer) joined(tables []*table, widths []int) {
	drawn := make([][]string, len(tables))
	height := 0
	for i, t := range tables {
		var b strings.Builder
		if err := t.draw(&b); err != nil && p.err == nil {
			p.err = err
		}
		drawn[i] = strings.Split(strings.TrimSuffix(b.String(), "\n"), "\n")
		height = max(height, len(drawn[i]))
	}
	for row := range height {
		line := ""
		for i := range drawn {
			cell := ""
			if row < len(drawn[i]) {
				cell = drawn[i][row]
			}
			line += cell + strings.Repeat(" ", max(widths[i]-widthOf(cell), 0)) + tableGap
		}
		p.printf("%s\n", safe(strings.TrimRight(line, " ")))
	}
}
