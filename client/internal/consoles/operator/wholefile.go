package operator

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"paxbank/client/transcript"
)

// A program with `next: None` keeps its balances only if it runs all sets in one start. Its output is then divided
// like a saved one, at the lines that name the sets.

// LimitError reports sets that paxbank does not test, although nothing shows that the program would fail them.
type LimitError struct{ Err error }

func (e *LimitError) Error() string { return e.Err.Error() }
func (e *LimitError) Unwrap() error { return e.Err }

var (
	errAskedTooLate = &LimitError{errors.New("a limit of paxbank: with kept balances, a program that runs its whole file " +
		"(`next: None`) can be judged only if it prints its balances after each set by itself (`ask: [None]`)")}
	errSetsUnnamed = &LimitError{errors.New("a limit of paxbank: with kept balances, a program that runs its whole file " +
		"can be judged only if a line such as `Set 2` comes before the balances of each set; the field `set` describes other lines")}
)

// CannotKeep says why a description cannot run several sets with kept balances, or returns nil.
func CannotKeep(c *transcript.Console) error {
	isTyped := func(command transcript.Command) bool { return !command.Unasked() }
	if c.NeverPauses() && slices.ContainsFunc(c.Ask, isTyped) {
		return errAskedTooLate
	}
	return nil
}

// amongSets is the place of a set in a file that runs as a whole.
type amongSets struct {
	numbers []int // of all sets of the file
	at      int
	// passed: the program has gone on, so what happens to it now belongs to a later set.
	passed bool
}

// bySet divides all that has been printed. Every set gets a part of each terminal, which may be empty.
func (s *Session) bySet() [][]transcript.Part {
	byHeadings := *s.Console
	byHeadings.Prompt = nil // nothing is typed there
	numbers := s.set.among.numbers
	sets := make([][]transcript.Part, len(numbers))
	for _, whole := range s.allPrinted() {
		split := byHeadings.Split(whole.Text, numbers, s.Topology)
		for i, number := range numbers {
			for _, piece := range append(split[number], transcript.Part{}) {
				part := whole
				part.Text, part.Line = piece.Text, whole.Line+piece.Line-1
				sets[i] = append(sets[i], part)
			}
		}
	}
	return sets
}

func (s *Session) hasBalances(parts []transcript.Part) bool {
	return len(s.Console.Read(parts, s.Topology).Balances) > 0
}

// balancesShown reports whether the present set has shown balances, and whether a later one has.
func (s *Session) balancesShown() (own, later bool) {
	_ = s.readFiles() // the next question reports an error that lasts
	s.unread()
	sets, at := s.bySet(), s.set.among.at
	return s.hasBalances(sets[at]), slices.ContainsFunc(sets[at+1:], s.hasBalances)
}

// awaitAmong waits until the output of the present set is complete. An end or a hang counts for the first set that
// has no balances.
func (s *Session) awaitAmong(ctx context.Context) error {
	among, began := s.set.among, time.Now()
	last := among.at == len(among.numbers)-1
	complete := func() bool {
		own, later := s.balancesShown()
		nextIsLate := time.Since(began) > s.Console.Deadline/2
		return later || own && (last || nextIsLate)
	}
	err := s.await(ctx, s.client, wait{what: "the balances of the set", mayEnd: true, grace: s.Grace, until: complete})
	own, later := s.balancesShown()
	among.passed = later || own && !last && Exited(err)
	// Balances before a crash may be the initial ones.
	unnamed := among.at == 0 && !own && !Exited(err) && s.hasBalances(s.allPrinted())
	switch {
	case unnamed:
		return cmp.Or[error](ctx.Err(), errSetsUnnamed)
	case among.passed:
		return ctx.Err()
	}
	return inField("next", err)
}

// BeganNextSet reports whether the program has left the last set behind, so that its output is final.
func (s *Session) BeganNextSet() bool { return s.set.among != nil && s.set.among.passed }
