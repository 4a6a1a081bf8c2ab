package shrink

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// This file reduces a failing test set to a smaller one that still fails. It does not
// run test sets itself: the caller provides a function that reports whether a candidate
// fails.
//
//	failure, seen, ok := shrink.FailureOf(&verdict, "")    // the failure to reproduce
//	best, err := shrink.Set(set, topology, shrink.SetOptions{Simplify: true}, fails)
//	files, err := shrink.Write("small.csv", head, best, expected, topology)
//
// The search uses delta debugging (A. Zeller and R. Hildebrandt, Simplifying and Isolating
// Failure-Inducing Input, IEEE Transactions on Software Engineering 28(2), 2002). It applies
// ddmin to the commands, including fault commands, and to the live nodes, until neither
// list gets shorter. Then it reduces amounts and item numbers. Unless the search was
// interrupted, no single command and no single live node can be removed from the result.

// SetOptions of a search.
type SetOptions struct {
	// Simplify allows amounts and items to change. It must be false if expectations
	// refer to them.
	Simplify bool
}

// Set makes a failing set smaller. It assumes that set itself fails. fails runs a
// candidate; an error ends the search, and Set returns it with the best set so far. A
// candidate that did not fail is not run again.
//
// Commands keep their Line and Column, which identify them and let expectations that
// refer to a line find them.
func Set(set testset.Set, t *topology.Topology, o SetOptions, fails func(testset.Set) (bool, error)) (testset.Set, error) {
	s := &search{SetOptions: o, topology: t, run: fails, best: set, tried: map[string]bool{}}
	if s.best.Live == nil {
		s.best.Live = append(s.best.Live, topology.IDs(t.Nodes())...)
	}
	err := s.stages()
	if len(s.best.Live) == len(t.Nodes()) {
		s.best.Live = nil
	}
	return s.best, err
}

// search is the state of a search.
type search struct {
	SetOptions
	topology *topology.Topology
	run      func(testset.Set) (bool, error)
	best     testset.Set
	tried    map[string]bool // candidates that did not fail
}

func (s *search) stages() error {
	for size := -1; size != s.size(); {
		size = s.size()
		_, err := Minimise(s.best.Commands, func(commands []testset.Command) (bool, error) {
			candidate := s.best
			candidate.Commands = commands
			return s.fails(candidate)
		})
		if err != nil {
			return err
		}
		if s.best.Midflight() || slices.ContainsFunc(s.best.Commands, testset.Command.ByRole) {
			continue // with fewer nodes, roles would name others
		}
		_, err = Minimise(s.best.Live, func(live []string) (bool, error) {
			candidate := s.best
			candidate.Live = live
			return s.fails(candidate)
		})
		if err != nil {
			return err
		}
	}
	if !s.Simplify || s.best.Midflight() { // different amounts show which unknown transfers happened
		return nil
	}
	if err := s.amounts(); err != nil {
		return err
	}
	if len(s.topology.ItemsByName()) > 0 {
		return nil // names are easier to read than low numbers
	}
	return s.items()
}

func (s *search) size() int { return len(s.best.Commands) + len(s.best.Live) }

// fails runs a candidate, and stores it as the best set if it fails.
func (s *search) fails(candidate testset.Set) (bool, error) {
	key := keyOf(&candidate)
	if s.tried[key] || !candidate.InOrder() {
		return false, nil
	}
	failed, err := s.run(candidate)
	if err != nil {
		return false, err
	}
	if !failed {
		s.tried[key] = true
		return false, nil
	}
	s.best = candidate
	return true, nil
}

func keyOf(set *testset.Set) string {
	var b strings.Builder
	fmt.Fprint(&b, set.Live)
	for i := range set.Commands {
		fmt.Fprint(&b, ";", set.Commands[i].Line, set.Commands[i].Text)
	}
	return b.String()
}

// modified returns the best set with changed commands. change must also update the Text
// of a command.
func (s *search) modified(change func(i int, c *testset.Command)) testset.Set {
	candidate := s.best
	candidate.Commands = slices.Clone(candidate.Commands)
	for i := range candidate.Commands {
		change(i, &candidate.Commands[i])
	}
	return candidate
}
