package transcript

import (
	"cmp"
	"iter"
	"strings"

	"paxbank/client/record"
)

// Part is a part of an output: what followed one command, or all of a set.
type Part struct {
	Text string
	Line int // of its first line in the output, from 1
	// Item and Node are those that the command asked for, by their names, or "".
	Item, Node string
	// Asked: it followed a command that prints tables.
	Asked bool
	// Command is the position of that command in `ask`.
	Command int
	// File is the log that Line counts in; "" for the client's. Process is the node whose process
	// printed the text, or "".
	File, Process string
}

// node returns the node that has printed the part or was asked for it, or "".
func (p *Part) node() string { return cmp.Or(p.Process, p.Node) }

// row is a line of a part as the screen shows it, with its number in the output.
type row struct {
	text string
	line int
}

func rowsOf(p *Part) (rows []row) {
	for line := range strings.Lines(Plain(p.Text)) {
		rows = append(rows, row{visible(line), p.Line + len(rows)})
	}
	return rows
}

// maxQuoted is the number of bytes that are kept of a line, which may list a whole database.
const maxQuoted = 300

// quote returns a row of the part as evidence about a node.
func (p *Part) quote(r row, node string) record.Printed {
	text := r.text
	if len(text) > maxQuoted {
		text = text[:maxQuoted] + "…"
	}
	text = strings.ToValidUTF8(strings.TrimSpace(text), "?")
	return record.Printed{Node: node, File: p.File, Line: r.line, Text: text}
}

// numbered yields the visible lines of parts, each with its part, whose Line is that of the line.
func numbered(parts []Part) iter.Seq2[Part, string] {
	return func(yield func(Part, string) bool) {
		for _, p := range parts {
			for line := range strings.Lines(Plain(p.Text)) {
				if !yield(p, strings.ToValidUTF8(visible(line), "?")) {
					return
				}
				p.Line++
			}
		}
	}
}
