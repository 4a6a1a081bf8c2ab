package transcript

import (
	"slices"
	"strings"
)

// script has every command of a recording, in the field of the description that would type it:
//
//	connect    load: it came only before the first set
//	go         next
//	sync       ask: it came between a set and its balances
//	show 21    ask
//	clear      next, as between_sets: it came between the balances and the next set
//	go
type script struct{ load, next, ask []entry }

type entry struct {
	lines   Command
	purpose purpose
	servers bool // the nodes print the answer
	between bool // it was typed between sets, and not before the first
}

// purpose is why a command is in a script.
type purpose int

const (
	// needed: it runs a set, or names the test set.
	needed purpose = iota
	// showsBalances is the command that the proposal is built on, and alsoBalances another that has shown some.
	showsBalances
	alsoBalances
	// showsReport: it has printed views or speed.
	showsReport
	// unexplained: it was typed, and the recording does not show what for.
	unexplained
)

func (p purpose) hasBalances() bool { return p == showsBalances || p == alsoBalances }

// scriptOf places the commands of a recording by when they were typed. asks are those that may print balances.
func (l *learner) scriptOf(w way, ask *step, asks []*step) (s script) {
	var balances []entry
	for _, c := range w.commands {
		e := entry{lines: c.lines, purpose: unexplained}
		switch before, between := l.usesAround(c, w, asks); {
		case c == w.next || w.runsSet(c):
		case slices.ContainsFunc(asks, c.same) && !l.namesTransfers(c):
			balances = append(balances, entry{lines: c.lines, purpose: alsoBalances, servers: l.readsServers(c)})
		case l.reports(c):
			e.purpose, e.servers = showsReport, !l.hasReported(c, false) && l.hasReported(c, true)
			s.ask = append(s.ask, e)
		case before > 0 && (between == 0 || w.typed) && !(w.typed && c.hasArgument()):
			s.load = append(s.load, l.preparing(c))
		case w.typed: // it is in `type`, or a transfer that the set does not have
		case between > 0:
			e = l.preparing(c)
			e.between = before == 0 || w.runsFirst
			s.next = append(s.next, e)
		default:
			s.ask = append(s.ask, e)
		}
	}

	if w.next != nil && !w.typed {
		var lines Command // a number in it was taken for an item or a node, and is that of the set
		for _, line := range w.next.lines {
			lines = append(lines, strings.NewReplacer(ItemPlace, setPlace, l.base.numbering.placeholder(), setPlace).Replace(line))
		}
		s.next = append(s.next, entry{lines: lines})
	} else {
		s.next = nil
	}

	// Of two answers about a balance the later counts, and a table is more likely each replica's own.
	main := entry{lines: ask.lines, purpose: showsBalances, servers: l.readsServers(ask)}
	if w.unasked {
		main.lines = Command{none}
	}
	s.ask = slices.Concat(s.ask, []entry{main}, balances)
	return s
}

// usesAround counts how often a command was typed before the first set, and between the balances of a set and the
// next set.
func (l *learner) usesAround(c *step, w way, asks []*step) (before, between int) {
	pending := 0 // uses since the last set or question for balances
	begun := false
	for i := range l.commands {
		switch s := &l.commands[i]; {
		case w.runsSet(s):
			if begun {
				between += pending
			} else {
				before = pending
			}
			pending, begun = 0, true
		case slices.ContainsFunc(asks, s.same):
			if !begun && w.runsFirst {
				before, begun = pending, true
			}
			pending = 0
		case s.same(c):
			pending++
		}
	}
	return before, between
}

// preparing returns the entry of a command that is typed before a set, where no item or node is filled in.
func (l *learner) preparing(c *step) entry {
	e := entry{lines: slices.Clone(c.typed), purpose: unexplained}
	if c.lines.Has(TestSetPlace) {
		e.purpose = needed
	}
	if c.process == "" {
		return e
	}
	terminals := map[string]bool{}
	for i := range l.commands {
		if s := &l.commands[i]; s.same(c) {
			terminals[s.process] = true
		}
	}
	if e.lines[0] = "@" + c.process + " " + e.lines[0]; len(terminals) > 1 {
		e.lines[0] = "@" + NodePlace + " " + c.typed[0]
	}
	return e
}
