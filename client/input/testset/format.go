package testset

import (
	"encoding/csv"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Format writes the file in the canonical form: a header, and one command in each row.
// Parsing the output returns the same sets.
func (f *File) Format(w io.Writer) error {
	header := []string{"Set Number", "Transactions", "Live Nodes"}
	if slices.ContainsFunc(f.Sets, func(s Set) bool { return s.Contacts != nil }) {
		header = append(header, "Contact Nodes")
	}
	titleColumn := f.needsTitleColumn()
	if titleColumn {
		header = append(header, "Title")
	}
	out := csv.NewWriter(w)
	_ = out.Write(header) // Error returns the errors of all writes
	for i := range f.Sets {
		s := &f.Sets[i]
		row := []string{strconv.Itoa(s.Number), "", formatNodes(s.Live), formatNodes(s.Contacts), ""}
		add := func(command string) {
			row[1] = command
			_ = out.Write(row[:len(header)])
			clear(row) // only the first row of a set has the other cells
		}
		if titleColumn {
			row[len(header)-1] = s.Title
		} else if s.Title != "" {
			add("Title(" + s.Title + ")")
		}
		var named *commandChecker // resolves the nodes of commands that each parses again
		if f.source != nil && s.on != nil {
			named = &commandChecker{&diagnostics{}, newResolver(s.on), s.on, s.rolesUnder(s.on, nil)}
		}
		prints, written := s.Prints, 0
		addPrints := func(upTo int) {
			for ; len(prints) > 0 && prints[0].After <= upTo; prints = prints[1:] {
				add(prints[0].String())
			}
		}
		f.Each(s, func(c *Command) {
			addPrints(written)
			written++
			if named != nil && c.Marker() {
				named.check(c)
			}
			add(c.Text)
		})
		addPrints(math.MaxInt)
		if row[0] != "" { // no commands
			add("")
		}
	}
	out.Flush()
	return out.Error()
}

func formatNodes(nodes []string) string {
	if nodes == nil {
		return ""
	}
	return "[" + strings.Join(nodes, ", ") + "]"
}
