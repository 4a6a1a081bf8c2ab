// Package form makes sets like those of a course's test file: in its dialect, and with only the kinds of step
// and failure that it has. A program that reads the file itself can run them, and is tested on nothing that
// the assignment did not ask.
package form

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/internal/textfile"
	"paxbank/internal/topology"
)

// Form is what the sets of a course's file have in common.
type Form struct {
	course  *plan.Plan
	flags   plan.Options
	bank    *topology.Topology
	dialect testset.Dialect
	traits  map[trait]bool
}

// OfPlan returns the form of a plan that was read with some flags.
func OfPlan(p *plan.Plan, flags plan.Options) (*Form, error) {
	return Of(p, *flags.Elsewhere(p, p.Sets[0].Number))
}

// Of returns the form of a test set. flags give its bank to a file in another directory.
func Of(course *plan.Plan, flags plan.Options) (*Form, error) {
	flags.Unattended = false // a small set says little about its bank
	f := &Form{course: course, flags: flags, bank: course.Sets[0].Topology, traits: map[trait]bool{}}
	for i := range course.Sets {
		set := &course.Sets[i]
		if set.Midflight() {
			return nil, fmt.Errorf("%s: set %d has mid-flight commands, but random sets can copy only the style of a file without them", course.Path, set.Number)
		}
		for _, t := range traitsOf(&set.Set, set.Topology) {
			f.traits[t] = true
		}
	}
	text := textfile.Decode(Text(course))
	if !strings.Contains(text, "\n") {
		text = strings.ReplaceAll(text, "\r", "\n")
	}
	if f.dialect = testset.DialectOf(course.File, text); !f.dialect.Own {
		return nil, fmt.Errorf("%s: its style cannot be copied: no set begins with a row that has one transfer", course.Path)
	}
	return f, nil
}

// Text returns the test set of a plan.
func Text(p *plan.Plan) []byte {
	isTestSet := func(in plan.Input) bool { return in.Name == plan.TestSetInput }
	return p.Inputs[slices.IndexFunc(p.Inputs, isTestSet)].Data
}

// Allows reports whether a set asks only what some set of the course asks.
func (f *Form) Allows(set *testset.Set) bool {
	return !slices.ContainsFunc(traitsOf(set, f.bank), func(t trait) bool { return !f.traits[t] })
}

// Flags returns those with which the written files are read.
func (f *Form) Flags() plan.Options { return f.flags }

// Sets returns how many sets the course's file has.
func (f *Form) Sets() int { return len(f.course.File.Sets) }

// Write writes sets to a file, numbered from 1, and returns their plan.
func (f *Form) Write(path string, sets []testset.Set) (*plan.Plan, error) {
	if len(sets) > 1 && !f.dialect.Numbered {
		return nil, fmt.Errorf("%s has no set numbers, so a file like it has one set, not %d", f.course.Path, len(sets))
	}
	sets = slices.Clone(sets)
	for i := range sets {
		sets[i].Number = i + 1
	}
	text := f.dialect.Write(sets, f.bank)
	if len(sets) == 1 && f.Sets() > 1 { // many programs end after their last set, before they can be asked
		text = f.dialect.Pad(text, 2, f.bank)
	}
	if err := os.WriteFile(path, text, 0o644); err != nil {
		return nil, err
	}
	p, err := f.flags.Read(path)
	if err != nil {
		return nil, fmt.Errorf("%s: its style cannot be copied: %w", f.course.Path, err)
	}
	p.Sets = p.Sets[:min(len(p.Sets), len(sets))]
	if !slices.EqualFunc(p.Sets, sets, f.same) {
		return nil, fmt.Errorf("%s: its style cannot be copied: a set in it gets other nodes or commands", f.course.Path)
	}
	return p, nil
}

// same reports whether a set was read as it was meant.
func (f *Form) same(read plan.Set, meant testset.Set) bool {
	sameText := func(a, b testset.Command) bool { return a.Text == b.Text }
	otherState := func(n topology.Node) bool { return read.Set.StartsLive(n.ID) != meant.StartsLive(n.ID) }
	return read.Topology.Hash() == f.bank.Hash() && !slices.ContainsFunc(f.bank.Nodes(), otherState) &&
		slices.EqualFunc(read.Commands, meant.Commands, sameText)
}
