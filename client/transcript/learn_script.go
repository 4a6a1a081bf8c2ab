package transcript

import (
	"slices"
	"strings"
)

// script has every command of a recording, in the field of the description that would type it.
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

// scriptOf places the commands of a recording by when they were typed. asks are those that may print balances.
func (l *learner) scriptOf(w way, ask *step, asks []*step) (s script) {
	var balances []entry
	for _, c := range w.commands {
		e := entry{lines: c.lines, purpose: unexplained}
		switch before, after := l.usesAround(c, w, asks); {
		case c == w.next || w.runsSet(c):
		case slices.ContainsFunc(asks, c.same) && !l.namesTransfers(c):
			balances = append(balances, entry{lines: c.lines, purpose: alsoBalances, servers: l.readsServers(c)})
		case l.reports(c):
			e.purpose, e.servers = showsReport, !l.hasReported(c, false) && l.hasReported(c, true)
			s.ask = append(s.ask, e)
		case before > 0 && (after == 0 || w.typed) && !(w.typed && c.hasArgument()):
			s.load = append(s.load, l.preparing(c))
		case w.typed: // it is in `type`, or a transfer that the set does not have
		case after > 0:
			e = l.preparing(c)
			e.between = before == 0 || w.runsFirst
			s.next = append(s.next, e)
		default:
			s.ask = append(s.ask, e)
		}
	}
	if w.next != nil && !w.typed {
		var lines Command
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
	pending, begun := 0, false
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

// concatenated returns the lines of several commands as one. Lines stay in the terminal of the line before them.
func concatenated(entries []entry) (all Command) {
	elsewhere := false
	for _, e := range entries {
		lines := slices.Clone(e.lines)
		addressed := strings.HasPrefix(lines[0], "@")
		if elsewhere && !addressed {
			lines[0] = "@client " + lines[0]
		}
		all, elsewhere = append(all, lines...), addressed
	}
	return all
}

// nextFields returns `next`, and `between_sets` for the commands that lead from one set to the next.
func (s script) nextFields() []Field {
	between := slices.DeleteFunc(slices.Clone(s.next), func(e entry) bool { return !e.between })
	always := slices.DeleteFunc(slices.Clone(s.next), func(e entry) bool { return e.between })
	lines := concatenated(slices.Concat(between, always))
	first := len(concatenated(between))

	fields := []Field{guess("next", lines[first:].yaml(), "typed to run a set")}
	if first > 0 {
		fields = append(fields, guess("between_sets", lines[:first].yaml(), "typed after a set, before the next one"))
	}
	return fields
}

// withScript returns the proposal with the fields that type a script, or nil.
func (p *Proposal) withScript(s script) *Proposal {
	if p == nil {
		return nil
	}
	next := p.without("load", "between_sets", "ask", "read_from")
	next.script = s
	var fields []Field
	if len(s.load) > 0 {
		fields = append(fields, guess("load", concatenated(s.load).yaml(), "typed once, at the start"))
	}
	if len(s.next) > 0 && !p.given("next") {
		fields = append(fields, s.nextFields()...)
	}
	var asks []string
	for _, e := range s.ask {
		if asks = append(asks, e.lines.yaml()); e.servers {
			fields = append(fields, guess("read_from", FromServers, "the nodes printed the answers"))
		}
	}
	return next.with(append(fields, guess("ask", "["+strings.Join(asks, ", ")+"]", "typed after each set, to print its results"))...)
}

// leaving returns the proposal without some commands, or nil if it has none of them.
func (p *Proposal) leaving(why string, out func(entry) bool) *Proposal {
	next := *p
	next.leftOut = slices.Clone(p.leftOut)
	keep := func(key string, entries []entry) []entry {
		return slices.DeleteFunc(slices.Clone(entries), func(e entry) bool {
			if p.given(key) || !out(e) {
				return false
			}
			next.leftOut = append(next.leftOut, e.lines.yaml()+", "+why)
			return true
		})
	}
	s := script{keep("load", p.script.load), keep("next", p.script.next), keep("ask", p.script.ask)}
	if len(next.leftOut) == len(p.leftOut) {
		return nil
	}
	return next.withScript(s)
}

const sameWithout = "since a trial run shows the same without it"

// Lean returns the proposal without the commands whose purpose the recording does not show, or nil if it has none.
// It is for a trial run to show that they can be left out.
func (p *Proposal) Lean() *Proposal {
	return p.leaving(sameWithout, func(e entry) bool { return e.purpose == unexplained })
}

// Unexplained returns the commands that Lean leaves out.
func (p *Proposal) Unexplained() (all []Command) {
	for _, e := range slices.Concat(p.script.load, p.script.next, p.script.ask) {
		if e.purpose == unexplained {
			all = append(all, e.lines)
		}
	}
	return all
}

// Without returns the proposal without one of its unexplained commands, or nil.
func (p *Proposal) Without(command Command) *Proposal {
	return p.leaving(sameWithout, func(e entry) bool { return e.purpose == unexplained && slices.Equal(e.lines, command) })
}

// Bare returns the proposal with only one command in `ask`, or nil if it has no other.
func (p *Proposal) Bare() *Proposal {
	return p.leaving("since a trial run fails with it", func(e entry) bool { return e.purpose == alsoBalances || e.purpose == showsReport })
}
