package shrink

import (
	"slices"

	"paxbank/client/testset"
)

// hop is the commands that let a transfer advance from one held link to the next.
var hop = []testset.Kind{testset.Hold, testset.Release, testset.Wait}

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
