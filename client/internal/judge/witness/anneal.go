package witness

import (
	"cmp"
	"math"
	"math/bits"
	"slices"
)

// This file is one of the strategies that search for a witness: an execution of some transfers that explains all
// observed balances. It changes at random which transfers commit and when, and prefers changes that come closer to a
// witness.
//
// An item is an account. Time is a sequence of phases, and a transfer may commit in those from its first to its last.
// Its choice says whether it commits or is omitted. A term is what one transfer does to one item, such as -3 for the
// sender of 3.
//
// For example, an item starts with 10, has the terms -3 and -5, and was observed with 7. If both transfers commit, the
// item ends with 2 and misses the observation by 5, which has a cost. Omitting the second transfer removes that cost,
// provided that the transfer has a reason not to commit.
//
// Every piece of work subtracts an estimate of its time from stepsLeft, the search's budget. The numbers in these
// estimates only weigh the pieces against each other.

// annealer searches for the choices and the order together, by simulated annealing. Every transfer has a choice and a
// moment. Every item has a cost, which says by how much its balances miss the rules and the observations. The costs
// ignore locks, so an arrangement without cost is only a candidate for a witness.
type annealer struct {
	search *search
	fixed  []Choice // by transfer: what holds in every witness

	choice []Choice // by transfer
	moment []int    // by transfer: its phase times ticksPerPhase, plus its place in that phase
	terms  [][]term // by item, in the order of their moments
	wanted [][]wantedBalance
	cost   []int64 // by item

	medianAmount int64 // the scale of all costs
	moves        int64 // how many were tried so far

	// costOf keeps the history of one item here: each balance that it has had, and the phase in which it got it.
	history       []int64
	historyPhases []int
}

// ticksPerPhase is how many different moments a phase has.
const ticksPerPhase = 1 << 20

// wantedBalance is a balance that an item must have at some moment from the end of one phase to the end of another.
type wantedBalance struct {
	after, until int
	value        int64
}

// newAnnealer returns an annealer that starts from the order of the file, because real executions are close to it.
func newAnnealer(s *search, fixed []Choice) *annealer {
	m := s.model
	a := &annealer{
		search: s, fixed: fixed,
		choice: slices.Clone(fixed), moment: make([]int, len(m.transfers)),
		terms: make([][]term, len(m.start)), cost: make([]int64, len(m.start)),
		wanted: wantedBalances(m), medianAmount: medianAmount(m),
	}

	a.arrangeInFileOrder()
	for item := range a.cost {
		a.cost[item] = a.costOf(item)
	}
	return a
}

// wantedBalances returns, by item, the balances that the observations demand exactly.
func wantedBalances(m *model) [][]wantedBalance {
	byItem := make([][]wantedBalance, len(m.start))
	for _, observation := range m.observations {
		for _, balance := range observation.balances {
			wanted := wantedBalance{observation.after, observation.until, balance.value}
			// A balance that may include a prepared transfer is not exact, and is left to isWitness.
			if balance.prepared == nil && !slices.Contains(byItem[balance.item], wanted) {
				byItem[balance.item] = append(byItem[balance.item], wanted)
			}
		}
	}
	return byItem
}

// medianAmount returns the median of the amounts of a model's transfers. There must be one.
func medianAmount(m *model) int64 {
	amounts := make([]int64, len(m.transfers))
	for i := range amounts {
		amounts[i] = m.transfers[i].amount
	}
	slices.Sort(amounts)
	return amounts[len(amounts)/2]
}

// arrangeInFileOrder puts each transfer into its first phase, in the order of the file. An undecided transfer commits
// if its sender has the money then.
func (a *annealer) arrangeInFileOrder() {
	m := a.search.model
	balance := slices.Clone(m.start)

	for phase := range m.phases {
		active := m.phases[phase].active
		for place, transfer := range active {
			t := &m.transfers[transfer]
			if t.first != phase {
				continue
			}

			natural := Commit
			if balance[t.item[sender]] < t.amount {
				natural = LeaveOut
			}
			a.choice[transfer] = cmp.Or(a.fixed[transfer], natural)
			a.moment[transfer] = phase*ticksPerPhase + place*ticksPerPhase/len(active)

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
	for s.stepsLeft >= 0 {
		s.stepsLeft--

		item, hasCost := randomNonZero(s, a.cost)
		if !hasCost {
			if a.isWitness() {
				return Found
			}
			item = s.random.IntN(len(a.cost))
		}

		// Take a short walk from the item along its transfers, because its neighbours often have to make room first.
		const maxMoves, movesPerTerm = 6, 3
		for range min(maxMoves, movesPerTerm*len(a.terms[item])) {
			term := a.terms[item][s.random.IntN(len(a.terms[item]))]
			a.tryRandomMove(term.transfer)
			if walksOn := s.random.IntN(3) == 0; walksOn {
				otherSide := 1 - term.side()
				item = s.model.transfers[term.transfer].item[otherSide]
			}
		}
	}
	return OutOfSteps
}

// tryRandomMove gives a transfer another choice or another moment. It mostly takes that back if the cost has risen.
func (a *annealer) tryRandomMove(transfer int) {
	random, t := a.search.random, &a.search.model.transfers[transfer]
	oldChoice, oldMoment := a.choice[transfer], a.moment[transfer]
	a.moves++

	choice, moment := oldChoice, oldMoment
	if a.fixed[transfer] == Undecided {
		// An omitted transfer has no moment to change, so it is always flipped.
		if oldChoice == LeaveOut || random.IntN(2) == 0 {
			choice = oldChoice.opposite()
		}
	}
	if choice == Commit {
		moment = t.first*ticksPerPhase + random.IntN((t.last-t.first+1)*ticksPerPhase)
	}
	a.place(transfer, choice, moment)

	from, to := t.item[sender], t.item[receiver]
	costOfSender, costOfReceiver := a.costOf(from), a.costOf(to)
	if rise := costOfSender + costOfReceiver - a.cost[from] - a.cost[to]; rise > a.toleratedRise() {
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
	noise := 8*int64(bits.TrailingZeros64(random.Uint64())) + random.Int64N(8)

	// The temperature falls from 15 to 8 and starts again, because problems with few transfers per item settle at a
	// higher one than those with many.
	const hottest, degrees, movesPerDegree = 15, 8, 1 << 15
	temperature := hottest - a.moves/movesPerDegree%degrees
	// The noise is about 12 on average, so the result is around two median amounts.
	return a.medianAmount * noise * temperature / 64
}

// place sets whether a transfer commits and at which moment, and keeps the transfers of its two items sorted by moment.
func (a *annealer) place(transfer int, choice Choice, moment int) {
	a.choice[transfer] = choice
	if a.moment[transfer] == moment {
		return
	}
	a.moment[transfer] = moment

	for _, item := range a.search.model.transfers[transfer].item {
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

// costOf returns how far the present arrangement is from valid for an item; 0 is best. It adds penalties for an
// overdraft, for the distance from each observed balance, and for having enough money for an omitted transfer that may
// be refused only for lack of money. It uses up steps.
func (a *annealer) costOf(item int) int64 {
	a.search.stepsLeft -= 3 + len(a.terms[item])*(3+len(a.wanted[item]))/8
	overdraft := a.recordHistory(item)
	cost := a.penalty(overdraft)

	for _, wanted := range a.wanted[item] {
		distance := int64(math.MaxInt64)
		for _, balance := range a.historyBetween(wanted.after, wanted.until) {
			distance = min(distance, abs(balance-wanted.value))
		}
		cost += a.penalty(distance)
	}

	// A refusal of 5 for lack of money needs a balance of at most 4 at some moment of the transfer's phase.
	phase, lowestInPhase := 0, int64(0)
	for _, term := range a.terms[item] {
		t := &a.search.model.transfers[term.transfer]
		isOmittedDebit := term.change <= 0 && a.choice[term.transfer] == LeaveOut
		if !isOmittedDebit || !t.needsLackOfMoney() {
			continue
		}
		if t.phase != phase {
			phase = t.phase
			lowestInPhase = slices.Min(a.historyBetween(phase-1, phase))
		}
		cost += a.penalty(lowestInPhase - t.amount + 1)
	}
	return cost
}

// recordHistory replays the committed transfers of an item into history. It returns the largest overdraft on the way.
func (a *annealer) recordHistory(item int) (overdraft int64) {
	balance := a.search.model.start[item]
	history, phases := append(a.history[:0], balance), append(a.historyPhases[:0], 0)

	for _, term := range a.terms[item] {
		if a.choice[term.transfer] != Commit {
			continue
		}
		balance += term.change
		if term.change < 0 {
			overdraft = max(overdraft, -balance)
		}
		history = append(history, balance)
		phases = append(phases, a.moment[term.transfer]/ticksPerPhase)
	}

	a.history = history
	a.historyPhases = phases
	return overdraft
}

// historyBetween returns the recorded balances from the end of one phase to the end of another.
func (a *annealer) historyBetween(after, until int) []int64 {
	first, _ := slices.BinarySearch(a.historyPhases, after+1)
	end, _ := slices.BinarySearch(a.historyPhases, until+1)
	// The entry before first is the balance with which the phase after ends.
	return a.history[first-1 : end]
}

// penalty returns the cost of missing something by an amount. Its constant part favours exact hits.
func (a *annealer) penalty(miss int64) int64 {
	if miss <= 0 {
		return 0
	}
	return 6*a.medianAmount + 4*miss
}

// isWitness executes the transfers with their present choices and moments, and reports whether that keeps all rules and
// explains all observations. If so, the search stores the execution as its result.
func (a *annealer) isWitness() bool {
	x := newExecution(a.search, a.choice)
	for number, phase := range a.search.model.phases {
		order := slices.DeleteFunc(slices.Clone(phase.active), func(transfer int) bool {
			return a.choice[transfer] == LeaveOut || a.moment[transfer]/ticksPerPhase != number
		})
		slices.SortStableFunc(order, func(i, j int) int { return a.moment[i] - a.moment[j] })

		for _, transfer := range order {
			if !x.senderHasMoney(transfer) || !x.commit(transfer) {
				return false
			}
		}
		if !x.endPhase() {
			return false
		}
	}
	return a.search.accept(x) == Found
}
