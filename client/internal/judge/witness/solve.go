package witness

import (
	"math/rand/v2"
	"slices"
)

// This file runs the strategies that search for a witness: an execution of a problem's transfers that explains all its
// observed balances. The verdict is Found, Refuted if there is no witness, or OutOfSteps if the budget ends first. The
// budget counts steps, which estimate work, so that the verdict does not depend on the machine.
//
// No strategy is best for all problems, and it is not known beforehand which one suits. So they take turns.

const (
	// linearSteps are granted for each transfer and each balance besides the budget, so that the likely executions of a
	// large set are always tried.
	linearSteps = 500
	// firstRoundSteps is the unit of steps that the strategies get in the first round. It grows fourfold in each round.
	firstRoundSteps = 20_000
)

// Solve searches for a witness of a problem, and subtracts the steps that it took from the budget. The witness has
// every transfer once, and the committed ones in their order.
//
// It first tries what takes only linear time. Then several strategies take turns, with more steps in each round.
func Solve(problem *Problem, budget *int) (Verdict, []Step) {
	main := newSolver(problem)
	verdict := main.tryLinear()
	if verdict != OutOfSteps {
		return verdict, main.search.witness
	}

	// An observation that is MayIncludePrepared comes from a node that may lag. Mostly, such a node has all that it can
	// have. Guessing so fixes the moment of its balances, which narrows the search, so a second solver tries that
	// alongside. A witness for the guess is one for the problem. If the guess is refuted, that proves nothing.
	var guess *solver
	guessVerdict := Refuted // without a guess, there is nothing to search
	if slices.ContainsFunc(problem.Observations, func(o Observation) bool { return o.MayIncludePrepared }) {
		guess = newSolver(withoutLag(problem))
		guessVerdict = guess.tryLinear()
	}

	for steps := firstRoundSteps; verdict == OutOfSteps && guessVerdict != Found && *budget > 0; steps *= 4 {
		if guessVerdict == OutOfSteps {
			guessVerdict = guess.runRound(steps, budget)
		}
		if guessVerdict != Found {
			verdict = main.runRound(steps, budget)
		}
	}

	if guessVerdict == Found {
		return Found, guess.search.witness
	}
	return verdict, main.search.witness
}

// withoutLag returns a copy of a problem in which each node that may lag is at the last moment that it can have
// reached.
func withoutLag(problem *Problem) *Problem {
	problem = problem.Clone()
	for i := range problem.Observations {
		if observation := &problem.Observations[i]; observation.MayIncludePrepared {
			observation.AfterPhase = observation.UntilPhase
			observation.MayIncludePrepared = false
		}
	}
	return problem
}

// search is what all strategies for one problem share.
type search struct {
	model     *model
	stepsLeft int
	random    *rand.Rand // with a fixed seed
	witness   []Step     // once a strategy has found one
}

// accept stores an execution that has passed all phases as the result of the search, and returns Found.
func (s *search) accept(x *execution) Verdict {
	s.witness = make([]Step, len(x.steps))
	for i, step := range x.steps {
		s.witness[i] = Step{s.model.problem.Transfers[step.transfer], step.fate}
	}
	return Found
}

// runWithin runs a strategy with at most some of the steps that are left.
func (s *search) runWithin(steps int, strategy func() Verdict) Verdict {
	withheld := max(s.stepsLeft-steps, 0)
	s.stepsLeft -= withheld
	verdict := strategy()
	s.stepsLeft += withheld
	return verdict
}

// solver runs the strategies for one problem, and keeps what they need from round to round.
type solver struct {
	search   *search
	choices  []Choice // by transfer: what holds in every witness
	annealer *annealer
}

func newSolver(problem *Problem) *solver {
	s := &solver{search: &search{model: newModel(problem), random: rand.New(rand.NewPCG(1, 1))}}
	for i := range s.search.model.transfers {
		s.choices = append(s.choices, s.search.model.transfers[i].known)
	}
	return s
}

// tryLinear tries the transfers in the order of the file, and deductions that need no search. It returns Found if that
// explains the observations, Refuted if nothing can, and OutOfSteps if a search is needed. It does not use the budget.
func (s *solver) tryLinear() Verdict {
	search, m := s.search, s.search.model
	if m.contradictory {
		return Refuted
	}

	size := 1 + len(m.transfers)
	for i := range m.observations {
		size += len(m.observations[i].balances)
	}
	worksInFileOrder := func(waitForMoney bool) bool {
		search.stepsLeft = linearSteps * size
		return tryFileOrder(search, s.choices, waitForMoney)
	}

	// Waiting for money comes first, because it prefers the witness in which all transfers commit.
	if worksInFileOrder(true) || worksInFileOrder(false) {
		return Found
	}
	if len(m.transfers) == 0 { // the only execution was just tried
		return Refuted
	}

	search.stepsLeft = linearSteps * size
	if !deduceChoices(search, s.choices) {
		return Refuted
	}
	if worksInFileOrder(true) {
		return Found
	}
	return OutOfSteps
}

// runRound gives each strategy its share of some steps, and subtracts what they take from the budget.
func (s *solver) runRound(steps int, budget *int) Verdict {
	search := s.search
	search.stepsLeft = *budget
	defer func() { *budget = search.stepsLeft }()

	if s.annealer == nil {
		s.annealer = newAnnealer(search, s.choices)
	}
	transfers := len(search.model.transfers)
	stepsForOneOrder := 2000 + 3*transfers*transfers // allows for some backtracking

	strategies := []struct {
		share int // it may take share*steps
		run   func() Verdict
	}{
		// This settles sets in which few transfers share an item.
		{1, func() Verdict { return searchAllChoices(search, s.choices, max(stepsForOneOrder, steps/16)) }},
		// This settles sets with small phases.
		{1, func() Verdict { return searchAllOrders(search, s.choices) }},
		// These two can only find a witness, and do so in sets with much contention.
		{2, func() Verdict { return searchChoicesLocally(search, s.choices, stepsForOneOrder) }},
		{5, s.annealer.run},
	}

	for _, strategy := range strategies {
		if verdict := search.runWithin(strategy.share*steps, strategy.run); verdict != OutOfSteps {
			return verdict
		}
	}
	return OutOfSteps
}
