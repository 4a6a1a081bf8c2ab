package witness

import (
	"math/rand/v2"
	"slices"
)

// This file runs the strategies that search for a witness. No strategy is best for all problems, and it is not known
// beforehand which one suits. So they take turns, in rounds that get longer.

const (
	// freeStepsPerEntry are granted for each transfer and each observed balance, and do not count against the budget.
	// So the likely executions of a large set are always tried.
	freeStepsPerEntry = 500
	// firstRoundSteps is the unit of steps that the strategies get in the first round. It grows fourfold in each round.
	firstRoundSteps = 20_000
)

// Solve searches for a witness of a problem, and subtracts the steps that it took from the budget. The witness has
// every transfer once, and the committed ones in their order. It is nil unless the verdict is Found.
func Solve(problem *Problem, budget *int) (Verdict, []Step) {
	general := newSolver(problem)
	general.verdict = general.tryWithoutSearch()
	if general.verdict != OutOfSteps {
		return general.verdict, general.search.witness
	}

	// The shortcut solves a narrower problem. Its witness is also one for the whole problem, but its refutation proves
	// nothing.
	shortcut := newSolverWithoutLag(problem)

	isOpen := func() bool { return general.verdict == OutOfSteps && shortcut.verdict != Found }
	for steps := firstRoundSteps; isOpen() && *budget > 0; steps *= 4 {
		if shortcut.verdict == OutOfSteps {
			shortcut.verdict = shortcut.runRound(steps, budget)
		}
		if shortcut.verdict != Found {
			general.verdict = general.runRound(steps, budget)
		}
	}

	if shortcut.verdict == Found {
		return Found, shortcut.search.witness
	}
	return general.verdict, general.search.witness
}

// newSolverWithoutLag returns a solver for the guess that each node which may lag has all that it can have. That is
// mostly true, and it fixes the moment of the node's balances, which narrows the search. If no node may lag, the solver
// has the verdict Refuted, so that it never runs.
func newSolverWithoutLag(problem *Problem) *solver {
	mayLag := func(o Observation) bool { return o.MayIncludePrepared } // the caller sets this for such nodes
	if !slices.ContainsFunc(problem.Observations, mayLag) {
		return &solver{verdict: Refuted}
	}

	narrowed := problem.Clone()
	for i := range narrowed.Observations {
		if observation := &narrowed.Observations[i]; mayLag(*observation) {
			observation.AfterPhase = observation.UntilPhase
			observation.MayIncludePrepared, observation.OnlyBlocked = false, false
		}
	}

	s := newSolver(narrowed)
	s.verdict = s.tryWithoutSearch()
	return s
}

// solver runs the strategies for one problem, and keeps what they need from round to round.
type solver struct {
	search   *search
	choices  []Choice // by transfer: what holds in every witness
	annealer *annealer
	verdict  Verdict // OutOfSteps as long as the problem is open
}

func newSolver(problem *Problem) *solver {
	s := &solver{search: &search{model: newModel(problem), random: rand.New(rand.NewPCG(1, 1))}}
	for i := range s.search.model.transfers {
		s.choices = append(s.choices, s.search.model.transfers[i].required)
	}
	return s
}

// tryWithoutSearch tries the transfers in the order in which they are listed, and makes the deductions that need no
// search. It returns OutOfSteps if that settles nothing. It takes linear time, and does not use the budget.
func (s *solver) tryWithoutSearch() Verdict {
	search, m := s.search, s.search.model
	if m.contradictory {
		return Refuted
	}

	entries := 1 + len(m.transfers)
	for i := range m.observations {
		entries += len(m.observations[i].balances)
	}
	freeSteps := freeStepsPerEntry * entries // each attempt gets them anew
	worksInFileOrder := func(policy lackOfMoneyPolicy) bool {
		search.stepsLeft = freeSteps
		return tryFileOrder(search, s.choices, policy)
	}

	// Waiting for money comes first, because it prefers the witness in which all transfers commit.
	if worksInFileOrder(waitForMoney) || worksInFileOrder(refuseAtOnce) {
		return Found
	}
	if len(m.transfers) == 0 { // the only execution was just tried
		return Refuted
	}

	search.stepsLeft = freeSteps
	if !deduceChoices(search, s.choices) {
		return Refuted
	}
	if worksInFileOrder(waitForMoney) { // now with the deduced choices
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
	stepsForOneOrder := 2000 + 3*transfers*transfers     // allows for some backtracking
	stepsForOneChoice := max(stepsForOneOrder, steps/16) // later rounds search each choice more deeply

	strategies := []struct {
		share int // it may take share*steps
		run   func() Verdict
	}{
		// This settles sets in which few transfers share an item.
		{share: 1, run: func() Verdict { return searchAllChoices(search, s.choices, stepsForOneChoice) }},
		// This settles sets with small phases.
		{share: 1, run: func() Verdict { return searchAllOrders(search, s.choices) }},
		// These two cannot refute a problem. They find a witness in sets with much contention.
		{share: 2, run: func() Verdict { return searchChoicesByTabu(search, s.choices, stepsForOneOrder) }},
		{share: 5, run: s.annealer.run},
	}

	for _, strategy := range strategies {
		if verdict := search.runWithin(strategy.share*steps, strategy.run); verdict != OutOfSteps {
			return verdict
		}
	}
	return OutOfSteps
}
