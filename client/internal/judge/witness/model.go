package witness

import (
	"cmp"
	"maps"
	"math"
	"slices"
)

// This file translates a Problem into the tables with which the strategies search for a witness: an execution of the
// transfers that explains all observed balances. The tables use these words:
//   - An item is an account.
//   - A phase is a period in which transfers may take effect in any order. Phase 0 is the start.
//   - An observation says that some items had certain balances at one moment between the ends of two phases.
//   - A term is what one transfer does to one item. A transfer of 3 has the term -3 for its sender and +3 for its
//     receiver.
//   - An equation says what the committed terms of an item add up to between two exactly known balances.

// model is a problem in the form that the strategies work on. Items, phases, transfers, observations and equations are
// all numbered from 0 without gaps, and refer to each other by these numbers.
type model struct {
	problem      *Problem
	start        []int64 // by item
	transfers    []transfer
	observations []observation
	phases       []phase
	watchers     [][]watcher // by item
	equations    []equation
	// contradictory is true if an observation or an answer is impossible, whichever transfers commit.
	contradictory bool
}

// The two sides of a transfer, as positions in its pairs.
const (
	sender   = 0
	receiver = 1
)

// noEquation says that no equation has one side of a transfer, because that item was not observed.
const noEquation = -1

// transfer is a Transfer of the problem, with the model's numbers for its items and phases.
type transfer struct {
	item     [2]int // by side
	equation [2]int // by side
	amount   int64

	phase       int    // when it was sent
	first, last int    // the phases in which it can commit
	known       Choice // whether it commits, as far as that is known before the search
	excused     bool   // it may be left out without a reason
	lockable    bool   // it may be left out because another transfer holds a lock
	cross       bool   // it is between two clusters
	// mayShowAsPrepared is true if an observation may include it as prepared, even after its last phase.
	mayShowAsPrepared bool
}

// change returns what a transfer adds to the balance of one side: minus its amount for the sender.
func (t *transfer) change(side int) int64 { return t.amount * int64(2*side-1) }

// needsLackOfMoney reports whether a transfer can be left out only if its sender has too little money.
func (t *transfer) needsLackOfMoney() bool { return !t.excused && !t.lockable }

// term is what one transfer does to one item.
type term struct {
	transfer int
	change   int64
}

// side returns whether the item of a term is the sender or the receiver of the transfer.
func (t term) side() int {
	if t.change < 0 {
		return sender
	}
	return receiver
}

// observation is an Observation of the problem, with the model's numbers for its items and phases.
type observation struct {
	after, until int // it was made between the ends of these phases
	balances     []observedBalance
	// lastMismatch is the position of the balance that differed last. It is compared first the next time.
	lastMismatch int
}

// observedBalance is one balance of an observation.
type observedBalance struct {
	item  int
	value int64
	// prepared are the transfers of which one may be in the value without having committed.
	prepared []term
}

// watcher is an observation of an item that can be made in the middle of a phase, with the value that it waits for.
type watcher struct {
	observation int
	value       int64
}

// phase lists what concerns one phase.
type phase struct {
	sent    []int // the transfers that were sent in it
	active  []int // the transfers that can commit in it
	opening []int // the observations that can be made from its end on
	closing []int // the observations that must have been made by its end
}

// equation says that the committed ones among some transfers change an item by exactly sum. If an item goes from 10 to
// 7, and its terms are -3, -5 and +2, then either only the first commits, or the other two.
type equation struct {
	terms []term
	sum   int64
}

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
	money       int64          // the sum of all balances at the start
	terms       [][]term       // by item
	checkpoints [][]checkpoint // by item
}

// newModel converts a problem for the search. It numbers the items and phases, enters the transfers and observations,
// and derives equations that say by how much committed transfers must change an item between two observed balances.
func newModel(problem *Problem) *model {
	items, phases := problem.Items(), namedPhases(problem)
	m := &model{
		problem:   problem,
		transfers: make([]transfer, 0, len(problem.Transfers)),
		phases:    make([]phase, len(phases)),
		watchers:  make([][]watcher, len(items)),
	}
	builder := &modelBuilder{
		model: m, itemNumber: positionsIn(items), phaseNumber: positionsIn(phases),
		terms: make([][]term, len(items)), checkpoints: make([][]checkpoint, len(items)),
	}

	for _, item := range items {
		start := problem.Start(item)
		m.start = append(m.start, start)
		builder.money += min(max(start, 0), math.MaxInt64-builder.money) // stops at the largest int64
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
		phase:    b.phaseNumber[given.SentIn], first: b.phaseNumber[given.FirstPhase], last: b.phaseNumber[given.LastPhase],
		known: given.Required, excused: given.NeedsNoReason, lockable: given.MayAbortAtLock, cross: given.CrossShard,
	}

	// A transfer of more than all the money cannot commit. Saying so keeps huge amounts out of all sums.
	if t.amount > b.money {
		m.contradictory = m.contradictory || t.known == Commit
		t.known = LeaveOut
	}
	m.transfers = append(m.transfers, t)

	m.phases[t.phase].sent = append(m.phases[t.phase].sent, number)
	for phase := t.first; phase <= t.last; phase++ {
		m.phases[phase].active = append(m.phases[phase].active, number)
	}
	for side, item := range t.item {
		b.terms[item] = append(b.terms[item], term{number, t.change(side)})
	}
}

// addObservation appends an observation to the model. All transfers must have been added.
func (b *modelBuilder) addObservation(given *Observation) {
	m := b.model
	number := len(m.observations)
	o := observation{after: b.phaseNumber[given.AfterPhase], until: b.phaseNumber[given.UntilPhase]}

	for _, balance := range given.Balances {
		item := b.itemNumber[balance.Item]
		observed := observedBalance{item: item, value: balance.Value}
		if given.MayIncludePrepared { // the node may show a transfer that it has only prepared
			observed.prepared = b.markPossiblyPrepared(item, o.until)
		}
		o.balances = append(o.balances, observed)

		isExact := observed.prepared == nil
		isOverdrawn := observed.value < min(m.start[item], 0)
		exceedsAllMoney := isExact && observed.value > b.money
		m.contradictory = m.contradictory || isOverdrawn || exceedsAllMoney

		if mayBeMidPhase := o.after < o.until; mayBeMidPhase {
			m.watchers[item] = append(m.watchers[item], watcher{number, observed.value})
		} else if isExact {
			b.checkpoints[item] = append(b.checkpoints[item], checkpoint{o.until, observed.value})
		}
	}

	m.observations = append(m.observations, o)
	m.phases[o.after].opening = append(m.phases[o.after].opening, number)
	m.phases[o.until].closing = append(m.phases[o.until].closing, number)
}

// markPossiblyPrepared returns the terms that a node may show in an item's balance by the end of a phase, although
// their transfers are only prepared. These are the transfers that were sent by then, and that the item's cluster can
// have prepared. It sets mayShowAsPrepared on each, so that the search remembers whether it has committed.
func (b *modelBuilder) markPossiblyPrepared(item, phase int) (prepared []term) {
	for _, term := range b.terms[item] {
		transfer := &b.model.transfers[term.transfer]
		canPrepare := b.model.problem.Transfers[term.transfer].MayBePreparedBy[term.side()]
		if canPrepare && transfer.phase <= phase {
			transfer.mayShowAsPrepared = true
			prepared = append(prepared, term)
		}
	}
	return prepared
}

// addEquations adds an equation for each two consecutive known balances of an item: the transfers that commit between
// them add up to the difference. It skips a known balance if a transfer may commit either before it or after it.
func (b *modelBuilder) addEquations(item int) {
	m, checkpoints := b.model, b.checkpoints[item]
	slices.SortStableFunc(checkpoints, func(a, b checkpoint) int { return cmp.Compare(a.phase, b.phase) })

	from := checkpoint{phase: 0, value: m.start[item]}
	for _, to := range slices.Compact(checkpoints) {
		e := equation{sum: to.value - from.value}
		mayCommitLater := false
		for _, term := range b.terms[item] {
			t := &m.transfers[term.transfer]
			beginsInBetween := from.phase < t.first && t.first <= to.phase
			if t.known != LeaveOut && beginsInBetween {
				e.terms = append(e.terms, term)
				mayCommitLater = mayCommitLater || t.last > to.phase
			}
		}
		if mayCommitLater {
			continue
		}

		for _, term := range e.terms {
			m.transfers[term.transfer].equation[term.side()] = len(m.equations)
		}
		m.equations = append(m.equations, e)
		from = to
	}
}
