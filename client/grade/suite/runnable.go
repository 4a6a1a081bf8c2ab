package suite

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"

	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/expectfile"
	"paxbank/client/support/lists"
)

// CheckRunnable says why no submission may be run with a suite. Read accepts such a suite, so that the classes that
// were graded with it still open.
func (s *Suite) CheckRunnable() (err error) {
	known := map[uint64]bool{defaultSeed: true}
	for i := range s.Sections {
		if seed, generated := seedOf(&s.Sections[i]); generated && Public(&s.Sections[i]) {
			known[seed] = true
		}
	}
	for i := range s.Sections {
		sec := &s.Sections[i]
		if seed, generated := seedOf(sec); generated && !Public(sec) && known[seed] {
			err = errors.Join(err, fmt.Errorf("%s:%d: section %s is hidden, but students know its seed %d, and can generate its sets. %s",
				s.Path, sec.line, sec.Name, seed, proposeSeed(sec)))
		}
		err = errors.Join(err, sec.Plan.File.Ambiguous, sec.Plan.Overlooked, s.checkSpeedRows(sec))
	}
	return err
}

// checkSpeedRows refuses expected rows that give points for a speed which no run of the section can measure.
func (s *Suite) checkSpeedRows(sec *Section) error {
	onlySpeed := *sec.Plan
	onlySpeed.Expected = lists.Filtered(sec.Plan.Expected, func(row testset.Expectation) bool {
		isSelected := slices.ContainsFunc(sec.Plan.Sets, func(set plan.Set) bool { return row.Applies(set.Number) })
		return testset.Measured(row.Check) && row.Points > 0 && isSelected
	})
	if len(onlySpeed.Expected) == 0 {
		return nil
	}

	if s.Console != "" {
		const format = "%s:%d: this row gives points for speed, which a console does not show. " +
			"Take it out, and give these points with `performance` in a section of the suite"
		return fmt.Errorf(format, sec.Plan.ExpectedPath, onlySpeed.Expected[0].Line)
	}
	if rows := expectfile.Wrong(&onlySpeed, sec.Order, sec.Semantics); rows != nil {
		heading := fmt.Sprintf("section %s gives points for a speed that cannot be measured:", sec.Name)
		return errors.New(paragraph(heading, rows, "Correct these rows, or take them out."))
	}
	return nil
}

// seedOf returns the seed of a section whose sets are generated.
func seedOf(sec *Section) (seed uint64, generated bool) {
	if sec.Generated != nil {
		return sec.Generated.Seed, true
	}
	return sec.Plan.Seed, sec.Plan.Generated
}

func proposeSeed(sec *Section) string {
	const least = 1_000_000 // nobody tries that many
	seed := least + rand.IntN(maxSeed-least)
	if sec.Generated != nil {
		return fmt.Sprintf("Give its `explore` a seed of its own, such as `seed: %d`", seed)
	}
	return fmt.Sprintf("Use a copy of %s with a Seed of its own, such as %d", filepath.Base(sec.TestSet), seed)
}
