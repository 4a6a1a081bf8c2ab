package witness

import (
	"math/rand/v2"
)

// This file has what the strategies share while they search for a witness. Their budget counts steps and not time, so
// that a verdict does not depend on the machine.

// search is what all strategies for one problem share.
type search struct {
	model     *model
	stepsLeft int
	random    *rand.Rand // with a fixed seed
	witness   []Step     // once a strategy has found one
}

// chargeSteps subtracts the cost of a piece of work from the budget. The costs are estimates of time, and only weigh
// the pieces against each other. Changing one can change which searches end without an answer.
func (s *search) chargeSteps(steps int) { s.stepsLeft -= steps }

// isOutOfSteps reports whether the budget is overdrawn, so that a strategy has to stop.
func (s *search) isOutOfSteps() bool { return s.stepsLeft < 0 }

// runWithin runs a strategy with at most some of the steps that are left.
func (s *search) runWithin(steps int, strategy func() Verdict) Verdict {
	withheld := max(s.stepsLeft-steps, 0)
	s.stepsLeft -= withheld
	verdict := strategy()
	s.stepsLeft += withheld
	return verdict
}

// accept stores an execution that has passed all phases as the result of the search, and returns Found.
func (s *search) accept(exec *execution) Verdict {
	s.witness = make([]Step, len(exec.steps))
	for i, step := range exec.steps {
		s.witness[i] = Step{s.model.problem.Transfers[step.transfer], step.fate}
	}
	return Found
}

// pickNonZero picks at random one of the numbers that are not 0, and returns its position. found is false if all are 0.
func pickNonZero(s *search, numbers []int64) (position int, found bool) {
	candidates := 0
	for i, number := range numbers {
		if number == 0 {
			continue
		}
		candidates++
		if s.random.IntN(candidates) == 0 { // reservoir sampling
			position = i
		}
	}

	s.chargeSteps(len(numbers)/8 + candidates/2)
	return position, candidates > 0
}
