package suite

import (
	"slices"

	"paxbank/client/input/plan"
)

// Trial is the part of a section that is graded at the end of a recording.
type Trial struct {
	// Hidden: students may not see the section, so a calibration stands in for its sets.
	Hidden bool
}

// Plan returns the first set of a section's plan, or two if balances are kept.
func (t Trial) Plan(p *plan.Plan) (_ *plan.Plan, err error) {
	if t.Hidden {
		if p, err = calibrationLike(p); err != nil {
			return nil, err
		}
	}
	part := *p
	part.Sets = p.Sets[:trialSets(p)]
	return &part, nil
}

func trialSets(p *plan.Plan) int {
	if p.KeepState {
		return min(2, len(p.Sets))
	}
	return 1
}

// ForTrial returns the suite with only a trial of one section, which runs once and is not timed.
// REQUIRES: the suite has a ConsolePlan.
func ForTrial(s *Suite) (_ *Suite, trial Trial, err error) {
	// Public sections come first, and then those with kept balances, which ask more of a description.
	rank := func(sec *Section) int {
		if Public(sec) {
			return 2 + trialSets(sec.Plan)
		}
		return trialSets(sec.Plan)
	}
	fitting := slices.DeleteFunc(slices.Clone(s.Sections), func(sec Section) bool { return !FitsConsole(&sec) })
	sec := slices.MaxFunc(fitting, func(a, b Section) int { return rank(&a) - rank(&b) })
	trial.Hidden = !Public(&sec)
	sec.Plan, err = trial.Plan(sec.Plan)
	sec.Repeats, sec.Performance, sec.Timed = 1, nil, false
	sec.Randomise = sec.Randomise && !trial.Hidden
	small := *s
	small.Sections, small.Leaderboard = []Section{sec}, nil
	return &small, trial, err
}
