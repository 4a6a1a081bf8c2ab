package witness

import (
	"cmp"
	"math/bits"
	"slices"
)

// This file searches for a witness by simulated annealing. It changes at random which transfers commit and when, and
// prefers changes that lower a cost.
//
// For example, an item starts with 10, has transfers of 3 and of 5 from it, and was observed with 7. If both commit,
// the item ends with 2 and misses the observation by 5, which has a cost. Leaving out the second transfer removes that
// cost, provided that the transfer has a reason not to commit.

// annealer has an arrangement of the transfers: for each, whether it commits and at which moment. Each item has a cost,
// which says by how much its balances miss the rules and the observations. The costs ignore locks, so an arrangement
// without cost is only a candidate for a witness.
type annealer struct {
	search   *search
	required []Choice // by transfer: what holds in every witness

	choice []Choice          // by transfer
	moment []int             // by transfer: its phase times ticksPerPhase, plus its place in that phase
	terms  [][]term          // by item: what each of its transfers would add to it, in the order of their moments
	wanted [][]wantedBalance // by item
	cost   []int64           // by item

	medianAmount int64 // the scale of all costs
	moves        int64 // how many were tried so far

	history history // of the item whose cost was computed last; kept here only to reuse its memory
}

// ticksPerPhase is how many different moments a phase has.
const ticksPerPhase = 1 << 20

// newAnnealer returns an annealer that starts from the order of the file, because real executions are close to it.
func newAnnealer(s *search, required []Choice) *annealer {
	m := s.model
	a := &annealer{
		search: s, required: required,
		choice: slices.Clone(required), moment: make([]int, len(m.transfers)),
		terms: make([][]term, len(m.start)), cost: make([]int64, len(m.start)),
		wanted: wantedBalances(m), medianAmount: medianAmount(m),
	}

	a.arrangeInFileOrder()
	for item := range a.cost {
		a.cost[item] = a.costOf(item)
	}
	return a
}

// arrangeInFileOrder puts each transfer into its first phase, in the order of the file. An undecided transfer commits
// if its sender has the money then.
func (a *annealer) arrangeInFileOrder() {
	m := a.search.model
	balance := slices.Clone(m.start)

	for phase := range m.phases {
		ofPhase := m.phases[phase].mayCommit
		for place, transfer := range ofPhase {
			t := &m.transfers[transfer]
			if t.firstPhase != phase {
				continue
			}

			byMoney := Commit
			if balance[t.item[sender]] < t.amount {
				byMoney = LeaveOut
			}
			a.choice[transfer] = cmp.Or(a.required[transfer], byMoney)
			a.moment[transfer] = phase*ticksPerPhase + place*ticksPerPhase/len(ofPhase)

			for side, item := range t.item {
				a.terms[item] = append(a.terms[item], term{transfer, t.change(side)})
				if a.choice[transfer] == Commit {
					balance[item] += t.change(side)
				}
			}
		}
	}
}

// run changes at random which transfers commit and when, by simulated annealing. It returns Found once an execution
// explains all observations, or OutOfSteps when the steps run out. It can be called again with more steps.
func (a *annealer) run() Verdict {
	s := a.search
	for !s.isOutOfSteps() {
		s.chargeSteps(1)

		item, hasCost := pickNonZero(s, a.cost)
		if !hasCost {
			if a.acceptIfWitness() {
				return Found
			}
			item = s.random.IntN(len(a.cost)) // a rule that the costs ignore is broken, so move on from anywhere
		}

		a.tryMovesAround(item)
	}
	return OutOfSteps
}

// tryMovesAround tries a few random moves on the transfers of an item. Now and then it walks on to the other item of a
// transfer, because the neighbours often have to make room first.
func (a *annealer) tryMovesAround(item int) {
	const maxMoves, movesPerTerm, walkOnOneIn = 6, 3, 3
	random := a.search.random

	moves := min(maxMoves, movesPerTerm*len(a.terms[item]))
	for range moves {
		term := a.terms[item][random.IntN(len(a.terms[item]))]
		a.tryRandomMove(term.transfer)
		if random.IntN(walkOnOneIn) == 0 {
			item = a.search.model.transfers[term.transfer].item[term.otherSide()]
		}
	}
}

// tryRandomMove gives a transfer another choice or another moment. It mostly takes that back if the cost has risen.
func (a *annealer) tryRandomMove(transfer int) {
	random, t := a.search.random, &a.search.model.transfers[transfer]
	oldChoice, oldMoment := a.choice[transfer], a.moment[transfer]
	a.moves++

	choice, moment := oldChoice, oldMoment
	if a.required[transfer] == Undecided {
		// A transfer that is left out has no moment to change, so it is always flipped. A commit is flipped half the
		// time.
		if oldChoice == LeaveOut || random.IntN(2) == 0 {
			choice = oldChoice.opposite()
		}
	}
	if choice == Commit {
		phases := t.lastPhase - t.firstPhase + 1
		moment = t.firstPhase*ticksPerPhase + random.IntN(phases*ticksPerPhase)
	}
	a.place(transfer, choice, moment)

	from, to := t.item[sender], t.item[receiver]
	costOfSender, costOfReceiver := a.costOf(from), a.costOf(to)
	rise := costOfSender + costOfReceiver - a.cost[from] - a.cost[to]
	if rise > a.toleratedRise() {
		a.place(transfer, oldChoice, oldMoment)
		return
	}
	a.cost[from] = costOfSender
	a.cost[to] = costOfReceiver
}

// toleratedRise draws by how much a move may raise the cost and still be kept.
func (a *annealer) toleratedRise() int64 {
	// The noise is geometric instead of exponential. That keeps floating point, which differs by processor, out of
	// verdicts.
	random := a.search.random
	const noisePerToss = 8
	tossesUntilHeads := int64(bits.TrailingZeros64(random.Uint64()))
	noise := noisePerToss*tossesUntilHeads + random.Int64N(noisePerToss)

	// The temperature falls from 15 to 8 and starts again, because problems with few transfers per item settle at a
	// higher one than those with many.
	const hottest, degrees, movesPerDegree = 15, 8, 1 << 15
	cooledBy := (a.moves / movesPerDegree) % degrees
	temperature := hottest - cooledBy

	const scale = 64 // noise and temperature are both about 12, so the result is around two median amounts
	return a.medianAmount * noise * temperature / scale
}

// place sets whether a transfer commits and at which moment, and keeps the transfers of its two items sorted by moment.
func (a *annealer) place(transfer int, choice Choice, moment int) {
	a.choice[transfer] = choice
	if a.moment[transfer] == moment {
		return
	}
	a.moment[transfer] = moment

	for _, item := range a.search.model.transfers[transfer].item {
		// Only this transfer is out of place. Move it to the left or to the right, as in an insertion sort.
		terms := a.terms[item]
		i := slices.IndexFunc(terms, func(t term) bool { return t.transfer == transfer })
		for ; i > 0 && a.moment[terms[i-1].transfer] > moment; i-- {
			terms[i], terms[i-1] = terms[i-1], terms[i]
		}
		for ; i+1 < len(terms) && a.moment[terms[i+1].transfer] < moment; i++ {
			terms[i], terms[i+1] = terms[i+1], terms[i]
		}
	}
}

// acceptIfWitness executes the transfers with their present choices and moments, and reports whether that keeps all
// rules and explains all observations. If so, the search stores the execution as its result.
func (a *annealer) acceptIfWitness() bool {
	exec := newExecution(a.search, a.choice)
	for number, phase := range a.search.model.phases {
		order := slices.DeleteFunc(slices.Clone(phase.mayCommit), func(transfer int) bool {
			return a.choice[transfer] == LeaveOut || a.moment[transfer]/ticksPerPhase != number
		})
		slices.SortStableFunc(order, func(i, j int) int { return a.moment[i] - a.moment[j] })

		for _, transfer := range order {
			if !exec.senderHasMoney(transfer) || !exec.commit(transfer) {
				return false
			}
		}
		if !exec.endPhase() {
			return false
		}
	}
	return a.search.accept(exec) == Found
}
