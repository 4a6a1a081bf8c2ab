package suite

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/grade/score"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
)

// Measures reports whether the speed of a section counts.
func (s *Suite) Measures(sec *Section) bool {
	return len(sec.Performance) > 0 || s.Leaderboard != nil && s.Leaderboard.Section == sec.Name
}

// ExpectsSpeed reports whether the expected file of a section has a row about the speed of one of its sets.
func ExpectsSpeed(sec *Section) bool {
	return slices.ContainsFunc(sec.Plan.Sets, func(set plan.Set) bool { return testset.ExpectsSpeed(sec.Plan.Expected, set.Number) })
}

var notInDirectories = regexp.MustCompile(`[^\p{L}\p{N}._-]+`)

// Directory returns the name of the i-th section's directory.
func (s *Section) Directory(i int) string {
	return fmt.Sprintf("%02d-%s", i+1, strings.Trim(notInDirectories.ReplaceAllString(s.Name, "-"), "-"))
}

// Max returns the maximum score of the suite.
func (s *Suite) Max() float64 {
	total := 0.0
	for i := range s.Sections {
		total += s.Sections[i].Max()
	}
	return score.Tidy(total)
}

// Set returns a set of the section by its number.
func (s *Section) Set(number int) *plan.Set {
	for i := range s.Plan.Sets {
		if s.Plan.Sets[i].Number == number {
			return &s.Plan.Sets[i]
		}
	}
	return nil
}

// StudentsProgram is the name in the commands that a student types. How staff or an autograder
// started this program says nothing about the machine of the student.
const StudentsProgram = "paxbank"

// rules returns what the section says about points.
func (s *Section) rules() *score.Rules {
	rules := &score.Rules{
		Points: s.Points, Passes: s.Passes, Performance: s.Performance, Generated: Midflight(s.Generated), Kept: s.Plan.KeepState,
		OneTest: s.OneTest, Visibility: s.Visibility, Commands: s.Commands,
		PassesUnjudgedReads: s.passesUnjudgedReads, PassesUnjudgedLeaderStops: s.passesUnjudgedLeaderStops,
	}
	for i := range s.Plan.Sets {
		rules.Sets = append(rules.Sets, s.weight(s.Plan.Sets[i].Number))
	}
	return rules
}

// Max returns the maximum score of the section.
func (s *Section) Max() float64 {
	return (&score.Rules{Points: s.Points, Performance: s.Performance}).Max()
}

// Score calculates the score of a result of this section.
func (s *Section) Score(r *score.SectionResult) { s.rules().Apply(r) }

// weight returns the points of a set within the test set: the sum of its expected rows, or 1 if there are none.
func (s *Section) weight(number int) score.Weight {
	weight, hasRows := score.Weight{Number: number}, false
	for i := range s.Plan.Expected {
		row := &s.Plan.Expected[i]
		if !row.Applies(number) {
			continue
		}

		hasRows = true
		weight.Max += row.Points
		switch {
		case testset.Measured(row.Check):
			weight.Speed += row.Points
		case row.Check == testset.CheckViews:
			weight.Views += row.Points
		case row.Check == testset.CheckOutcome:
			weight.Outcomes += row.Points
		}
	}
	if !hasRows {
		weight.Max = 1
	}
	weight.Max, weight.Speed = score.Tidy(weight.Max), score.Tidy(weight.Speed)
	return weight
}

// Visible reports whether students see the section at once.
func (s *Section) Visible() bool { return s.Visibility == "visible" || s.Visibility == "" }

// RanByOwnConsole reports whether a submission ran by a description that it brought itself.
func RanByOwnConsole(g *score.Grade) bool {
	return slices.ContainsFunc(g.Sections, func(r score.SectionResult) bool { return r.OwnConsole })
}
