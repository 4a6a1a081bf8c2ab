package testset

import (
	"cmp"
	"maps"
	"slices"
)

// laterList is a list of live or failed nodes in the middle of a set, which differs from the set's first one.
// It changes nothing, so it is accepted only if it agrees with the F and R commands so far.
type laterList struct {
	cell  cell
	what  string
	now   listed
	first []string
	adds  Kind // the command that puts a node on the list; the other one takes it off
}

func (p *parser) noteFault(c *Command) {
	if c.Kind != Fail && c.Kind != Recover {
		return
	}
	if p.lastFault == nil {
		p.lastFault = map[string]Kind{}
	}
	p.lastFault[c.Node] = c.Kind
}

// acceptLists drops the lists that the commands so far explain.
func (p *parser) acceptLists() {
	p.lists = slices.DeleteFunc(p.lists, func(l laterList) bool {
		nodes := slices.AppendSeq(slices.Clone(l.first), maps.Keys(p.lastFault))
		takenOff := func(node string) bool { return cmp.Or(p.lastFault[node], l.adds) != l.adds }
		beganWithAll := l.adds == Recover && l.first == nil // and only the bank knows who they are
		return !beganWithAll && l.now.equal(slices.DeleteFunc(nodes, takenOff))
	})
}

func (p *parser) refuseLists() {
	for _, l := range p.lists {
		p.cellDiag.Error(l.cell.Place(), "%s nodes %s in the middle of set %d, which began with others (list them on the set's first row; a later list must agree with the F and R since)",
			l.what, l.cell.Text, p.current().Number)
	}
	p.lists = nil
}
