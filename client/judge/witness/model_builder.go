package witness

import (
	"cmp"
	"maps"
	"math"
	"slices"
)

// This file translates a Problem into a model: the tables with which the strategies search for an execution that
// explains all observed balances.
//
// It also derives equations. For example, item 1 starts with 10, pays 3 and 5 in phase 1, and is observed with 7 at the
// end of that phase. Its equation has the terms -3 and -5, and the sum -3: the terms of the transfers that commit must
// add up to that.

// checkpoint is the exact balance of an item at the end of a phase.
type checkpoint struct {
	phase int
	value int64
}

// modelBuilder has what is needed only while a model is built.
type modelBuilder struct {
	model       *model
	itemNumber  map[int64]int
	phaseNumber map[int]int
	allMoney    int64          // the sum of all balances at the start
	terms       [][]term       // by item
	checkpoints [][]checkpoint // by item
}

// newModel converts a problem for the search. It numbers the items and phases from 0 without gaps.
func newModel(problem *Problem) *model {
	items, phases := problem.Items(), namedPhases(problem)
	m := &model{
		problem:          problem,
		transfers:        make([]transfer, 0, len(problem.Transfers)),
		phases:           make([]phase, len(phases)),
		midPhaseBalances: make([][]midPhaseBalance, len(items)),
	}
	builder := &modelBuilder{
		model: m, itemNumber: positionsIn(items), phaseNumber: positionsIn(phases),
		terms: make([][]term, len(items)), checkpoints: make([][]checkpoint, len(items)),
	}

	for _, item := range items {
		start := problem.Start(item)
		m.start = append(m.start, start)
		builder.allMoney += min(max(start, 0), math.MaxInt64-builder.allMoney) // stops at the largest int64
	}
	for i := range problem.Transfers {
		builder.addTransfer(&problem.Transfers[i])
	}
	for i := range problem.Observations {
		builder.addObservation(&problem.Observations[i])
	}
	for item := range items {
		builder.addEquations(item)
	}
	return m
}

// namedPhases returns phase 0 and all phases that a problem names, ascending.
func namedPhases(problem *Problem) []int {
	named := map[int]bool{0: true}
	for i := range problem.Transfers {
		transfer := &problem.Transfers[i]
		named[transfer.SentIn] = true
		named[transfer.FirstPhase] = true
		named[transfer.LastPhase] = true
	}
	for _, observation := range problem.Observations {
		named[observation.AfterPhase] = true
		named[observation.UntilPhase] = true
	}
	return slices.Sorted(maps.Keys(named))
}

// addTransfer appends a transfer to the model, and enters it in its phases and in the terms of its items.
func (b *modelBuilder) addTransfer(given *Transfer) {
	m := b.model
	number := len(m.transfers)
	t := transfer{
		item:     [2]int{b.itemNumber[given.From], b.itemNumber[given.To]},
		equation: [2]int{noEquation, noEquation},
		amount:   given.Amount,

		sentIn:     b.phaseNumber[given.SentIn],
		firstPhase: b.phaseNumber[given.FirstPhase],
		lastPhase:  b.phaseNumber[given.LastPhase],

		required:       given.Required,
		needsNoReason:  given.NeedsNoReason,
		mayAbortAtLock: given.MayAbortAtLock,
		crossShard:     given.CrossShard,
	}

	// A transfer of more than all the money cannot commit. Saying so keeps huge amounts out of all sums.
	if t.amount > b.allMoney {
		m.contradictory = m.contradictory || t.required == Commit
		t.required = LeaveOut
	}
	m.transfers = append(m.transfers, t)

	m.phases[t.sentIn].sent = append(m.phases[t.sentIn].sent, number)
	for phase := t.firstPhase; phase <= t.lastPhase; phase++ {
		m.phases[phase].mayCommit = append(m.phases[phase].mayCommit, number)
	}
	for side, item := range t.item {
		b.terms[item] = append(b.terms[item], term{number, t.change(side)})
	}
}

// addObservation appends an observation to the model. All transfers must have been added.
func (b *modelBuilder) addObservation(given *Observation) {
	m := b.model
	number := len(m.observations)
	o := observation{afterPhase: b.phaseNumber[given.AfterPhase], untilPhase: b.phaseNumber[given.UntilPhase]}

	for _, balance := range given.Balances {
		item := b.itemNumber[balance.Item]
		observed := observedBalance{item: item, value: balance.Value}
		if given.OnlyBlocked {
			observed.prepared, observed.rivals = b.markPossiblyBlocked(item), b.terms[item]
		} else if given.MayIncludePrepared {
			observed.prepared = b.markPossiblyPrepared(item, o.untilPhase)
		}
		o.balances = append(o.balances, observed)

		isExact := observed.prepared == nil
		isOverdrawn := observed.value < min(m.start[item], 0)
		exceedsAllMoney := isExact && observed.value > b.allMoney
		m.contradictory = m.contradictory || isOverdrawn || exceedsAllMoney

		// Only a balance whose value and moment are both certain can be in an equation.
		if momentIsUncertain := o.afterPhase < o.untilPhase; momentIsUncertain {
			m.midPhaseBalances[item] = append(m.midPhaseBalances[item], midPhaseBalance{number, observed.value})
		} else if isExact {
			b.checkpoints[item] = append(b.checkpoints[item], checkpoint{o.untilPhase, observed.value})
		}
	}

	m.observations = append(m.observations, o)
	m.phases[o.afterPhase].observationsBeginning = append(m.phases[o.afterPhase].observationsBeginning, number)
	m.phases[o.untilPhase].observationsDue = append(m.phases[o.untilPhase].observationsDue, number)
}

// markPossiblyPrepared returns the terms that a node may show in an item's balance by the end of a phase, although
// their transfers are only prepared. These are the transfers that were sent by then, and that the item's cluster can
// have prepared. It sets mattersAfterwards on each, so that the search remembers whether it has committed.
func (b *modelBuilder) markPossiblyPrepared(item, phase int) (prepared []term) {
	for _, term := range b.terms[item] {
		transfer := &b.model.transfers[term.transfer]
		canPrepare := b.model.problem.Transfers[term.transfer].MayBePreparedBy[term.side()]
		if canPrepare && transfer.sentIn <= phase {
			transfer.mattersAfterwards = true
			prepared = append(prepared, term)
		}
	}
	return prepared
}

// markPossiblyBlocked returns the terms of an item whose transfers may stay blocked. It sets mattersAfterwards on all
// transfers of the item, since the commit of any of them can show that the lock was released.
func (b *modelBuilder) markPossiblyBlocked(item int) (blocked []term) {
	for _, term := range b.terms[item] {
		b.model.transfers[term.transfer].mattersAfterwards = true
		if b.model.problem.Transfers[term.transfer].MayStayBlockedIn[term.side()] {
			blocked = append(blocked, term)
		}
	}
	return blocked
}

// addEquations adds an equation for each two consecutive checkpoints of an item: the transfers that commit between them
// add up to the difference.
func (b *modelBuilder) addEquations(item int) {
	m, checkpoints := b.model, b.checkpoints[item]
	slices.SortStableFunc(checkpoints, func(a, b checkpoint) int { return cmp.Compare(a.phase, b.phase) })

	previous := checkpoint{phase: 0, value: m.start[item]}
	for _, next := range slices.Compact(checkpoints) {
		terms := b.termsBeginningBetween(item, previous.phase, next.phase)

		// A transfer that may commit before the checkpoint or after it would belong to two equations. So skip the
		// checkpoint. The next equation then covers both periods.
		mayCommitAfterwards := func(t term) bool { return m.transfers[t.transfer].lastPhase > next.phase }
		if slices.ContainsFunc(terms, mayCommitAfterwards) {
			continue
		}

		for _, term := range terms {
			m.transfers[term.transfer].equation[term.side()] = len(m.equations)
		}
		m.equations = append(m.equations, equation{terms: terms, sum: next.value - previous.value})
		previous = next
	}
}

// termsBeginningBetween returns the terms of an item whose transfers can first commit between the ends of two phases.
// It omits the transfers that must be left out.
func (b *modelBuilder) termsBeginningBetween(item, afterPhase, untilPhase int) (terms []term) {
	for _, term := range b.terms[item] {
		t := &b.model.transfers[term.transfer]
		beginsBetween := afterPhase < t.firstPhase && t.firstPhase <= untilPhase
		if beginsBetween && t.required != LeaveOut {
			terms = append(terms, term)
		}
	}
	return terms
}
