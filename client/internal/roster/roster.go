// Package roster fills scores into a table that a course site has exported, so that it can be uploaded again.
// The package does no I/O.
package roster

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"paxbank/client/internal/table"
)

// MaxBytes is the maximum size of a roster.
const MaxBytes = 16 << 20

// maxCells bounds the table once its rows are padded to one width.
const maxCells = 5_000_000

// Roster is a table with a row for each student.
type Roster struct {
	// Added reports that the score column did not exist.
	Added bool

	rows       [][]string
	header     int // row; those above are titles
	key, score int // columns
	delimiter  byte
	crlf, bom  bool
}

// Parse reads a roster. keyColumn and scoreColumn are headings; the latter is added if it does not exist.
func Parse(name string, data []byte, keyColumn, scoreColumn string) (*Roster, error) {
	isKey := func(c table.Cell) bool { return heading(c.Text) == heading(keyColumn) }
	isHeader := func(row []table.Cell) bool { return slices.ContainsFunc(row, isKey) }
	cells, delimiter, err := table.Records(name, data, isHeader)
	if err != nil {
		return nil, err
	}
	r := &Roster{
		header: slices.IndexFunc(cells, isHeader), delimiter: delimiter, crlf: bytes.ContainsRune(data, '\r'),
		bom: bytes.HasPrefix(data, []byte("\ufeff")) || !utf8.Valid(data), // Excel needs one to read UTF-8
	}
	var widest []string
	for _, row := range cells {
		texts := make([]string, len(row))
		for i, c := range row {
			texts[i] = c.Text
		}
		if r.rows = append(r.rows, texts); len(texts) > len(widest) {
			widest = texts
		}
	}
	switch {
	case r.header < 0:
		return nil, fmt.Errorf("%s has no column %q; it has %.40q", name, keyColumn, widest[:min(len(widest), 20)])
	case len(widest)*len(r.rows) > maxCells:
		return nil, fmt.Errorf("%s has more than %d cells", name, maxCells)
	}
	keys, scores := columnsNamed(r.rows[r.header], keyColumn), columnsNamed(r.rows[r.header], scoreColumn)
	if r.Added = len(scores) == 0; r.Added {
		scores = []int{len(widest)}
	}
	switch r.key, r.score = keys[0], scores[0]; {
	case len(keys) > 1:
		return nil, fmt.Errorf("%s has several columns named %q", name, keyColumn)
	case len(scores) > 1:
		return nil, fmt.Errorf("%s has several columns named %q: give the whole heading", name, scoreColumn)
	case r.key == r.score:
		return nil, fmt.Errorf("%s: the scores would replace the key column %q", name, keyColumn)
	}
	for i := r.header; i < len(r.rows); i++ {
		r.rows[i] = append(r.rows[i], make([]string, max(len(widest), r.score+1)-len(r.rows[i]))...)
	}
	if r.Added {
		r.rows[r.header][r.score] = scoreColumn
	}
	return r, nil
}

func heading(text string) string { return normalize(strings.ReplaceAll(text, "_", " ")) }

// columnsNamed returns the columns with a heading or, if there are none, those that add an id or points to it
// in brackets, as in "Lab 3 (4711)".
func columnsNamed(header []string, name string) []int {
	var exact, extended []int
	for i, text := range header {
		switch rest, found := strings.CutPrefix(heading(text), heading(name)); {
		case found && rest == "":
			exact = append(exact, i)
		case found && (strings.HasPrefix(rest, " (") || strings.HasPrefix(rest, " [") || strings.HasPrefix(rest, " points grade")):
			extended = append(extended, i)
		}
	}
	if exact != nil {
		return exact
	}
	return extended
}

// Write writes the roster in UTF-8, with the delimiter and line endings that it had.
func (r *Roster) Write(w io.Writer) error {
	if r.bom {
		if _, err := io.WriteString(w, "\ufeff"); err != nil {
			return err
		}
	}
	out := csv.NewWriter(w)
	out.Comma, out.UseCRLF = rune(r.delimiter), r.crlf
	return out.WriteAll(r.rows)
}
