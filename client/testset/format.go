package testset

import (
	"encoding/csv"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/gocarina/gocsv"
)

// formattedRow is a row of the output of Format.
type formattedRow struct {
	Set     string `csv:"Set Number"`
	Command string `csv:"Transactions"`
	Live    string `csv:"Live Nodes"`
}

// contactRow is the same for files with contact nodes. (It does not embed formattedRow,
// because gocsv ignores unexported embedded structs.)
type contactRow struct {
	Set      string `csv:"Set Number"`
	Command  string `csv:"Transactions"`
	Live     string `csv:"Live Nodes"`
	Contacts string `csv:"Contact Nodes"`
}

// Format writes the file in the canonical form: a header, and one command in each row.
// Parsing the output returns the same sets.
func (f *File) Format(w io.Writer) error {
	if slices.ContainsFunc(f.Sets, func(s Set) bool { return s.Contacts != nil }) {
		return formatRows(f, w, func(r contactRow) contactRow { return r })
	}
	return formatRows(f, w, func(r contactRow) formattedRow { return formattedRow{r.Set, r.Command, r.Live} })
}

// batchRows is the number of rows that gocsv encodes at a time.
const batchRows = 1024

// formatRows writes a header and rows in batches. of converts a row.
func formatRows[R any](f *File, w io.Writer, of func(contactRow) R) error {
	out := gocsv.NewSafeCSVWriter(csv.NewWriter(w))
	rows := make([]R, 0, batchRows)
	err := gocsv.MarshalCSV(rows, out)
	add := func(r contactRow) {
		if rows = append(rows, of(r)); len(rows) == batchRows && err == nil {
			err = gocsv.MarshalCSVWithoutHeaders(rows, out)
		}
		if len(rows) == batchRows {
			rows = rows[:0]
		}
	}
	for i := range f.Sets {
		s := &f.Sets[i]
		head := contactRow{Set: strconv.Itoa(s.Number), Live: formatNodes(s.Live), Contacts: formatNodes(s.Contacts)}
		if s.Title != "" {
			head.Command = "Title(" + s.Title + ")"
			add(head)
			head = contactRow{}
		}
		var named *commandChecker // resolves the nodes of commands that each parses again
		if f.source != nil && s.on != nil {
			named = &commandChecker{&diagnostics{}, newResolver(s.on), s.on}
		}
		prints, written := s.Prints, 0
		addPrints := func(upTo int) {
			for ; len(prints) > 0 && prints[0].After <= upTo; prints = prints[1:] {
				head.Command = prints[0].String()
				add(head)
				head = contactRow{}
			}
		}
		f.Each(s, func(c *Command) {
			addPrints(written)
			written++
			if named != nil && c.Marker() {
				named.check(c)
			}
			head.Command = c.Text
			add(head)
			head = contactRow{}
		})
		addPrints(math.MaxInt)
		if head.Set != "" { // no commands
			add(head)
		}
	}
	if err == nil && len(rows) > 0 {
		err = gocsv.MarshalCSVWithoutHeaders(rows, out)
	}
	return err
}

func formatNodes(nodes []string) string {
	if nodes == nil {
		return ""
	}
	return "[" + strings.Join(nodes, ", ") + "]"
}
