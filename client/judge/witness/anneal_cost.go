package witness

import (
	"math"
	"slices"
)

// This file computes the cost that simulated annealing tries to bring to 0. The annealer has an arrangement, which says
// which transfers commit and when. The cost of an item says how far its balances then are from what the rules and the
// observations demand.
//
// For example, an item starts with 10, pays 3 and then 5, and was observed with 7 at the end. It ends with 2, so its
// cost is the penalty for missing by 5. Time is a sequence of phases, and phase 0 is the start.

// wantedBalance is a balance that an item must have at some moment from the end of one phase to the end of another.
type wantedBalance struct {
	afterPhase, untilPhase int
	value                  int64
}

// wantedBalances returns, by item, the balances that the observations demand exactly.
func wantedBalances(m *model) [][]wantedBalance {
	byItem := make([][]wantedBalance, len(m.start))
	for _, observation := range m.observations {
		for _, balance := range observation.balances {
			wanted := wantedBalance{observation.afterPhase, observation.untilPhase, balance.value}
			// A balance that may include a prepared transfer is not exact, and is left to acceptIfWitness.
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

// costOf returns how far the present arrangement is from valid for an item; 0 is best. It uses up steps.
func (a *annealer) costOf(item int) int64 {
	a.search.chargeSteps(3 + len(a.terms[item])*(3+len(a.wanted[item]))/8)

	history, overdraft := a.replay(item)
	return a.penalty(overdraft) + a.costOfObservations(item, history) + a.costOfRefusals(item, history)
}

// costOfObservations returns the penalties for the observed balances that an item does not have in their periods.
func (a *annealer) costOfObservations(item int, history *history) (cost int64) {
	for _, wanted := range a.wanted[item] {
		distance := int64(math.MaxInt64)
		for _, balance := range history.between(wanted.afterPhase, wanted.untilPhase) {
			distance = min(distance, abs(balance-wanted.value))
		}
		cost += a.penalty(distance)
	}
	return cost
}

// costOfRefusals returns the penalties for an item's transfers that are left out although the item has the money. A
// refusal of 5 needs a balance of at most 4 at some moment of the transfer's phase.
func (a *annealer) costOfRefusals(item int, history *history) (cost int64) {
	// The terms are in the order of time, so the lowest balance of each phase is computed only once.
	cachedPhase, lowestInPhase := 0, int64(0)

	for _, term := range a.terms[item] {
		t := &a.search.model.transfers[term.transfer]
		isRefusedDebit := term.change <= 0 && a.choice[term.transfer] == LeaveOut
		if needsLowBalance := isRefusedDebit && t.isRefusableOnlyForMoney(); !needsLowBalance {
			continue
		}

		if t.sentIn != cachedPhase {
			cachedPhase = t.sentIn
			lowestInPhase = slices.Min(history.between(t.sentIn-1, t.sentIn))
		}
		highestThatRefuses := t.amount - 1
		cost += a.penalty(lowestInPhase - highestThatRefuses)
	}
	return cost
}

// history has each balance that one item has had, in order, and the phase in which the item got that balance.
type history struct {
	balances []int64
	phases   []int
}

// replay executes the committed transfers of an item. It returns the item's history, which is valid until the next
// call, and the largest overdraft on the way.
func (a *annealer) replay(item int) (_ *history, overdraft int64) {
	balance := a.search.model.start[item]
	balances := append(a.history.balances[:0], balance)
	phases := append(a.history.phases[:0], 0)

	for _, term := range a.terms[item] {
		if a.choice[term.transfer] != Commit {
			continue
		}
		balance += term.change
		if term.change < 0 {
			overdraft = max(overdraft, -balance)
		}
		balances = append(balances, balance)
		phases = append(phases, a.moment[term.transfer]/ticksPerPhase)
	}

	a.history = history{balances, phases}
	return &a.history, overdraft
}

// between returns the balances from the end of one phase to the end of another.
func (h *history) between(afterPhase, untilPhase int) []int64 {
	firstLater, _ := slices.BinarySearch(h.phases, afterPhase+1)
	end, _ := slices.BinarySearch(h.phases, untilPhase+1)
	atEndOfAfterPhase := firstLater - 1
	return h.balances[atEndOfAfterPhase:end]
}

// penalty returns the cost of missing something by an amount. Its constant part favours exact hits.
func (a *annealer) penalty(miss int64) int64 {
	if miss <= 0 {
		return 0
	}
	const medianAmountsPerMiss, costPerUnit = 6, 4
	return medianAmountsPerMiss*a.medianAmount + costPerUnit*miss
}
