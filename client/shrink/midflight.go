package shrink

import (
	"slices"

	"paxbank/client/testset"
)

// hop is the commands that let a transfer advance from one held link to the next.
var hop = []testset.Kind{testset.Hold, testset.Release, testset.Wait}

// longSet is the number of commands above which a run for each of them would take too long.
const longSet = 25

// pruneHistory removes large parts of a long set: what lies between two barriers, all commands of a kind, and
// groups of requests. The faults that remain keep their order, so the situation is seldom lost.
func (s *search) pruneHistory() error {
	if len(s.best.Commands) <= longSet {
		return nil
	}
	isPause := func(c testset.Command) bool { return c.Kind == testset.Wait && c.Step.Until == testset.UntilElapsed }
	parts := []func(testset.Command) bool{isPause} // first, since all later runs are faster without them
	episodeOf, last := map[[2]int]int{}, 0
	for _, c := range s.best.Commands {
		if episodeOf[placeOf(c)] = last; c.EndsFaults() {
			last++
		}
	}
	for episode := range last + 1 {
		parts = append(parts, func(c testset.Command) bool { return episodeOf[placeOf(c)] == episode })
	}
	for _, part := range append(parts, is(testset.Read), is(testset.Resend)) {
		if _, err := s.tryWithout(part); err != nil {
			return err
		}
	}
	var requests [][2]int
	for _, c := range s.best.Commands {
		if !c.Marker() {
			requests = append(requests, placeOf(c))
		}
	}
	_, err := Minimise(requests, func(kept [][2]int) (bool, error) {
		return s.tryWithout(func(c testset.Command) bool { return !c.Marker() && !slices.Contains(kept, placeOf(c)) })
	})
	return err
}

func placeOf(c testset.Command) [2]int { return [2]int{c.Line, c.Column} }

func is(k testset.Kind) func(testset.Command) bool {
	return func(c testset.Command) bool { return c.Kind == k }
}

// tryWithout runs the best set without some commands, and without those that refer to them.
func (s *search) tryWithout(unwanted func(testset.Command) bool) (bool, error) {
	candidate := s.best
	candidate.Commands = nil
	for _, c := range s.best.Commands {
		longer := testset.Set{Commands: append(candidate.Commands, c)}
		if !unwanted(c) && longer.InOrder() {
			candidate.Commands = longer.Commands
		}
	}
	if len(candidate.Commands) == 0 {
		return false, nil
	}
	return s.tryNew(candidate)
}

// prune removes from a mid-flight set what it most likely does not need: hops there and back, and
// single requests. Minimise begins with halves, which nearly always lose the situation, and a
// candidate that passes costs several runs. A short budget would end before anything is removed.
func (s *search) prune() error {
	for _, pattern := range [][]testset.Kind{slices.Concat(hop, hop), {testset.Transfer}, {testset.Read}, {testset.Resend}} {
		for at := len(s.best.Commands) - len(pattern); at >= 0; at-- {
			end := at + len(pattern)
			if end > len(s.best.Commands) || len(pattern) == len(s.best.Commands) ||
				!slices.EqualFunc(s.best.Commands[at:end], pattern, func(c testset.Command, k testset.Kind) bool { return c.Kind == k }) {
				continue
			}
			candidate := s.best
			candidate.Commands = slices.Delete(slices.Clone(candidate.Commands), at, end)
			if _, err := s.fails(candidate); err != nil {
				return err
			}
		}
	}
	return nil
}
