// Package roster fills scores into a table that a course site has exported, so that it can be uploaded again.
// It fills a row only where the match is certain, and proposes the rest to staff. The package does no I/O.
package roster

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/grade/identity"
	"paxbank/client/input/table"
	"paxbank/internal/textfile"
)

// MaxBytes is the maximum size of a roster.
const MaxBytes = 16 << 20

// maxCells bounds the table once its rows are padded to one width.
const maxCells = 5_000_000

// DefaultKey is the key column that a roster need not have.
const DefaultKey = "ID"

// Options name the columns of a roster by their headings.
type Options struct {
	Key    string // has what the submissions are named after
	Column string // for the scores; it is added if it does not exist
	Max    string // points of the suite
	// Default: nobody has chosen Column, so the only column that a site reads comes first.
	Default bool
}

// Roster is a table with a row for each student.
type Roster struct {
	// Column is the heading of the scores. Added reports that it did not exist, and Similar then has the
	// headings that begin like it.
	Column  string
	Added   bool
	Similar []string
	// Max is the maximum that the export states for the column, or "".
	Max string
	// Replaceable has the numbers that Fill may write over, by Match.Row or Match.Key. Any other number stays.
	Replaceable map[string][]string

	rows     [][]string
	lines    []int            // of the rows, in the file
	blanks   map[int][]string // the empty rows of the file, by the row that follows them
	header   int              // row; those above are titles
	students []int            // rows
	site     identity.Site
	roles    []role // by column
	// key is -1 if the roster has no key column. keyNamed: the user has chosen it.
	key, score int
	keyNamed   bool
	delimiter  byte
	crlf, bom  bool
	worksheet  worksheet
	unscored   map[int]bool // the students whom Fill has given no score, by row
}

// Parse reads a roster.
func Parse(name string, data []byte, o Options) (*Roster, error) {
	r, err := read(name, data, o.Key)
	if err != nil {
		return nil, err
	}
	keys := r.columns(func(text string) bool { return heading(text) == heading(o.Key) })
	if r.key, r.keyNamed = -1, o.Key != DefaultKey; len(keys) > 0 {
		r.key = keys[0]
	}
	r.recognise()
	recognised := r.site != "" || slices.ContainsFunc(r.roles, func(is role) bool { return is != unknown })
	switch titles := r.rows[r.header]; {
	case len(keys) > 1:
		return nil, fmt.Errorf("%s has several columns named %q", name, o.Key)
	case len(keys) == 0 && (r.keyNamed || !recognised):
		return nil, fmt.Errorf("%s has no column %q; it has %.40q", name, o.Key, titles[:min(len(titles), 20)])
	}
	if err := r.findColumn(o); err != nil {
		return nil, fmt.Errorf("%s %w", name, err)
	}
	r.findStudents()
	r.worksheet = r.findWorksheet()
	return r, nil
}

// read finds the header, and pads the rows from there on to one width.
func read(name string, data []byte, key string) (*Roster, error) {
	hasKey := func(row []table.Cell) bool {
		return slices.ContainsFunc(row, func(c table.Cell) bool { return heading(c.Text) == heading(key) })
	}
	hasTitle := func(row []table.Cell) bool {
		return len(row) > 1 && slices.ContainsFunc(row, func(c table.Cell) bool { return roleOf(c.Text) != unknown })
	}
	cells, delimiter, err := table.Records(name, data, func(row []table.Cell) bool { return hasKey(row) || hasTitle(row) })
	if err != nil {
		return nil, err
	}
	if len(cells) == 0 {
		return nil, fmt.Errorf("%s has no column %q; it is empty", name, key)
	}
	r := &Roster{
		delimiter: delimiter, crlf: bytes.ContainsRune(data, '\r'),
		bom: textfile.Decode(data) != string(data), // the export has a mark, and Excel needs one to read UTF-8
	}
	width := 0
	for _, row := range cells {
		texts := make([]string, len(row))
		for i, c := range row {
			texts[i] = c.Text
		}
		r.rows, r.lines, width = append(r.rows, texts), append(r.lines, row[0].Line), max(width, len(row))
	}
	r.blanks = r.blankRows(data)
	blanks := slices.Concat(slices.Collect(maps.Values(r.blanks))...)
	if width*(len(r.rows)+len(blanks)) > maxCells {
		return nil, fmt.Errorf("%s has more than %d cells", name, maxCells)
	}
	isTable := func(row []table.Cell) bool { return len(row) == width && (width == 1 || row[1].Text != "") }
	for _, isHeader := range []func([]table.Cell) bool{hasKey, hasTitle, isTable} {
		if at := slices.IndexFunc(cells, isHeader); at >= 0 && (at < maxTitleRows || hasKey(cells[at])) {
			r.header = at
			break
		}
	}
	for i := r.header; i < len(r.rows); i++ {
		r.rows[i] = append(r.rows[i], make([]string, width-len(r.rows[i]))...)
	}
	return r, nil
}

// maxTitleRows is how far down a header without the key column is looked for.
const maxTitleRows = 10

func heading(text string) string { return normalize(strings.ReplaceAll(text, "_", " ")) }

// columns returns the columns whose headings pass a test.
func (r *Roster) columns(is func(heading string) bool) (found []int) {
	for i, text := range r.rows[r.header] {
		if is(text) {
			found = append(found, i)
		}
	}
	return found
}

// body returns the rows below the header.
func (r *Roster) body() [][]string { return r.rows[r.header+1:] }

// all reports whether a column has values, and every one passes a test.
func (r *Roster) all(column int, is func(string) bool) bool {
	some := false
	for _, row := range r.body() {
		if row[column] != "" && !is(row[column]) {
			return false
		}
		some = some || row[column] != ""
	}
	return some
}
