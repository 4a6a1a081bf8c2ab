package testset

import (
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/internal/topology"
)

// Print is a row that asks for a table. It is no command: it has no outcome, and no check depends on it.
type Print struct {
	Line   int    `json:"line"`
	Column int    `json:"column,omitzero"`
	After  int    `json:"after"` // the number of the set's commands before it
	Table  string `json:"table"`
	// Of is the item of PrintBalance, the node of PrintLog or the sequence number of PrintStatus, or "".
	Of string `json:"of,omitzero"`
	// Number is the item, after Check, or the sequence number.
	Number int64 `json:"number,omitzero"`
}

// The tables.
const (
	PrintDB      = "PrintDB"
	PrintBalance = "PrintBalance"
	PrintView    = "PrintView"
	PrintLog     = "PrintLog"
	PrintStatus  = "PrintStatus"
	Performance  = "Performance"
)

// maxPrints limits those of a set, since each reads the state of all nodes.
const maxPrints = 1000

var (
	printPattern = regexp.MustCompile(`^(?i:print[ _]?(db|database|datastore|balance|view|log|status|performance)s?|(performance))(?:\s*\(([^()]*)\)|\s+(\w*[0-9]|[A-Z]))?$`)
	printTables  = map[string]string{"db": PrintDB, "database": PrintDB, "datastore": PrintDB, "balance": PrintBalance, "view": PrintView,
		"log": PrintLog, "status": PrintStatus, "performance": Performance}
)

// String returns the canonical form.
func (p Print) String() string {
	if p.Of == "" {
		return p.Table
	}
	return p.Table + "(" + p.Of + ")"
}

// print adds a piece of a cell to the set if it asks for a table, and reports whether it does.
func (p *parser) print(r *commandReader, text piece) bool {
	m := printPattern.FindStringSubmatch(text.unquote().text)
	set := p.current()
	if m == nil || set == nil {
		return m != nil
	}
	at := r.at(text.offset)
	for _, of := range (piece{m[3] + m[4], 0}).split(",") {
		if len(set.Prints) == maxPrints {
			r.bad(text.offset, "more than %d rows of set %d ask for a table (PrintDB shows all items at once)", maxPrints, set.Number)
			p.file.TooLarge = true
			break
		}
		set.Prints = append(set.Prints, Print{Line: at.Line, Column: at.Column, After: set.count, Table: printTables[strings.ToLower(m[1]+m[2])], Of: of.unquote().text})
	}
	return true
}

// checkPrints checks what the rows that ask for a table name, and resolves it.
func checkPrints(diag *diagnostics, set *Set, t *topology.Topology) {
	for i := range set.Prints {
		if why := set.Prints[i].Resolve(t); why != "" {
			diag.Error(place{Line: set.Prints[i].Line, Column: set.Prints[i].Column}, "%s: %s", set.Prints[i].String(), why)
		}
	}
}

// Resolve finds the item, node or sequence number that Of names, in any spelling, or says why there is none.
func (p *Print) Resolve(t *topology.Topology) (why string) {
	p.Of = piece{p.Of, 0}.unquote().text
	number, err := strconv.ParseInt(p.Of, 10, 64)
	switch {
	case p.Of == "" && p.Table == PrintBalance:
		return "no item is named (write PrintBalance(7))"
	case p.Of == "":
	case p.Table == PrintBalance:
		name := p.Of
		if err == nil {
			name, p.Number = "", number
		}
		_, why = newResolver(t).resolve(name, &p.Number)
	case p.Table == PrintStatus:
		if p.Number = number; err != nil || number < 1 {
			return "this is no sequence number (they start at 1)"
		}
	default: // the other tables have a column or a row for the node
		node, _ := canonicalNode(p.Of)
		id, ok := nodeName(node, t)
		if !ok {
			return "unknown node (nodes are " + namesOfNodes(t) + ")"
		}
		p.Of = id
	}
	return why
}
