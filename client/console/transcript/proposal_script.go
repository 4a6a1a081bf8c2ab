package transcript

import (
	"slices"
	"strings"
)

// This file writes a script into the fields of a proposal, and leaves commands out of it.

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
