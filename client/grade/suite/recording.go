package suite

import (
	"cmp"
	"errors"
	"slices"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
)

// A student may make a recording. So it gets only what students may see.

// Public reports whether students see the commands of the section at once.
func Public(s *Section) bool { return s.Visible() && s.Commands != CommandsHidden }

// HidesSets reports whether the suite's files have a set that students may not see.
func HidesSets(s *Suite) bool {
	return slices.ContainsFunc(s.Sections, func(sec Section) bool {
		return !Public(&sec) || FitsConsole(&sec) && len(sec.Plan.Sets) < len(sec.Plan.File.Sets)
	})
}

// FitsConsole reports whether a console can run all of a section.
func FitsConsole(s *Section) bool {
	return !Midflight(s.Generated) && !slices.ContainsFunc(s.Plan.Sets, func(set plan.Set) bool { return set.Midflight() })
}

// ConsolePlan returns the test set of a recording: the sets of the first public section that a console can run, and
// nothing else of their file. Without such a section it is a calibration.
func (s *Suite) ConsolePlan() (*plan.Plan, error) {
	var hidden *plan.Plan
	for i := range s.Sections {
		switch sec := &s.Sections[i]; {
		case !FitsConsole(sec):
		case Public(sec):
			return selectedOnly(sec.Plan)
		default:
			hidden = cmp.Or(hidden, sec.Plan)
		}
	}
	if hidden == nil {
		return nil, errors.New("the suite has only generated sets and mid-flight faults, which no console can run")
	}
	return calibrationLike(hidden)
}

// selectedOnly returns a plan whose file has just its sets. They are numbered from 1, as in a run.
func selectedOnly(p *plan.Plan) (*plan.Plan, error) {
	if len(p.Sets) == len(p.File.Sets) {
		return p, nil
	}
	sets := slices.Clone(p.Sets)
	var numbers []int
	for i := range sets {
		numbers = append(numbers, sets[i].Number)
		sets[i].Number = i + 1
	}
	whole := operator.OptionsFor(p, nil).TestSet
	selected := func(number int) bool { return slices.Contains(numbers, number) }
	text := p.File.Cut(transcript.Renumbered(p.File, whole, numbers), selected)
	return withSets(p, sets, transcript.Padded(p.File, whole, text, len(sets)+1, sets[0].Topology))
}

// calibrationLike returns a calibration with the bank, the rules and the dialect of a plan.
func calibrationLike(p *plan.Plan) (*plan.Plan, error) {
	o := operator.OptionsFor(p, nil)
	c, err := transcript.NewCalibration(p.File, o.TestSet, o.Topology, p.KeepState)
	if err != nil {
		return nil, err
	}
	var sets []plan.Set
	for _, set := range c.Sets {
		sets = append(sets, plan.Set{Set: set, Topology: c.Topology})
	}
	return withSets(p, sets, c.File(&transcript.Console{RestartEachSet: true}))
}

// withSets returns a plan with the rules of p, and with other sets and their text.
func withSets(p *plan.Plan, sets []plan.Set, text []byte) (*plan.Plan, error) {
	// The file only says which rows have transfers, so the columns of the course do not matter.
	file, err := testset.Parse(p.Path, text)
	if file == nil || len(file.Sets) == 0 {
		file, err = testset.Layout{One: true}.Parse(p.Path, text)
	}
	if file == nil {
		return nil, err
	}
	return &plan.Plan{
		Path: p.Path, File: file, Sets: sets, Inputs: []plan.Input{{Name: plan.TestSetInput, Data: text}},
		Bank: p.Bank, KeepState: p.KeepState, Order: p.Order, Semantics: p.Semantics, Rules: p.Rules,
	}, nil
}
