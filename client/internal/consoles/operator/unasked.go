package operator

import (
	"cmp"
	"slices"

	"paxbank/client/transcript"
)

// With `ask: [None]` nothing is typed, and the balances are read in all that the set has printed.

// keepPrinted adds to what a terminal has printed in the set. It stays one part, since a table may come in pieces.
func (s *Session) keepPrinted(t *terminal, p transcript.Part) {
	if s.set.printed == nil {
		return
	}
	earlier := s.set.printed[t]
	p.Text, p.Line, p.Asked = earlier.Text+p.Text, cmp.Or(earlier.Line, p.Line), true
	s.set.printed[t] = p
}

// printedUnasked returns the answer to None.
func (s *Session) printedUnasked() []transcript.Part {
	if among := s.set.among; among != nil {
		return s.bySet()[among.at]
	}
	return s.allPrinted()
}

// allPrinted returns a part for each terminal in which balances are read.
func (s *Session) allPrinted() (parts []transcript.Part) {
	for _, t := range s.terminals {
		if t == s.client || s.readsFrom(t) {
			parts = append(parts, s.set.printed[t])
		}
	}
	return parts
}

// withAnswers returns a log followed by the latest answers. The answer to None repeats the log of its terminal, and
// replaces it: an outcome must not be read twice.
func (r *Run) withAnswers(log []transcript.Part) []transcript.Part {
	repeated := map[string]bool{}
	for _, p := range r.allPrinted() {
		repeated[p.File] = p.Asked
	}
	isRepeated := func(p transcript.Part) bool { return repeated[p.File] }
	return append(slices.DeleteFunc(slices.Clone(log), isRepeated), r.Answers...)
}
