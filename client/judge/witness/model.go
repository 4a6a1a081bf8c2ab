package witness

// This file has the tables with which the strategies search for a witness. newModel fills them in from a Problem.

// model is a problem in the form that the strategies work on. Items, phases, transfers, observations and equations are
// all numbered from 0 without gaps, and refer to each other by these numbers.
type model struct {
	problem      *Problem
	start        []int64 // by item: its balance at the start
	transfers    []transfer
	observations []observation
	phases       []phase
	equations    []equation
	// midPhaseBalances has, by item, the balances that may have been observed in the middle of a phase, as by a read.
	// They have to be compared after each commit, and not only when a phase ends.
	midPhaseBalances [][]midPhaseBalance
	// contradictory is true if an observation or an answer is impossible, whichever transfers commit.
	contradictory bool
}

// The two sides of a transfer, as positions in transfer.item and transfer.equation.
const (
	sender   = 0
	receiver = 1
)

// noEquation is in transfer.equation for a side that is in no equation, as when its item is not observed afterwards.
const noEquation = -1

// transfer is a Transfer of the problem, with the model's numbers for its items and phases.
type transfer struct {
	item     [2]int // by side
	equation [2]int // by side
	amount   int64

	sentIn                int    // a phase
	firstPhase, lastPhase int    // the phases in which it can commit
	required              Choice // whether it commits, as far as that is known before the search
	needsNoReason         bool   // it may be left out without a reason
	mayAbortAtLock        bool   // it may be left out because another transfer holds a lock
	crossShard            bool
	// mattersAfterwards is true if an observation depends on whether it has committed, even after its last phase.
	mattersAfterwards bool
}

// change returns what a transfer adds to the balance of one side: minus its amount for the sender.
func (t *transfer) change(side int) int64 {
	sign := int64(2*side - 1) // -1 for the sender, +1 for the receiver
	return sign * t.amount
}

// isRefusableOnlyForMoney reports whether a transfer can be left out only if its sender has too little money.
func (t *transfer) isRefusableOnlyForMoney() bool { return !t.needsNoReason && !t.mayAbortAtLock }

// term is what one transfer does to one item. A transfer of 3 has the term -3 for its sender, and +3 for its receiver.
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

// otherSide returns the side of the transfer that the term is not about.
func (t term) otherSide() int { return sender + receiver - t.side() }

// observation says that some items had certain balances together, at one moment.
type observation struct {
	afterPhase, untilPhase int // the moment is between the ends of these phases
	balances               []observedBalance
	// lastMismatch is the position of the balance that differed last. It is compared first the next time.
	lastMismatch int
}

// observedBalance is one balance of an observation.
type observedBalance struct {
	item  int
	value int64
	// prepared are the transfers of which one may be in the value without having committed.
	prepared []term
	// rivals are the transfers that need the item's lock. They are listed only if a prepared one must have kept it.
	rivals []term
}

// midPhaseBalance is the balance that an observation demands of one item.
type midPhaseBalance struct {
	observation int
	value       int64
}

// phase is a period in which transfers may take effect in any order. Phase 0 is the start, and has no transfers.
type phase struct {
	sent      []int // the transfers that were sent in it
	mayCommit []int // the transfers that can commit in it

	observationsBeginning []int // the observations that can be made from its end on
	observationsDue       []int // the observations that must have been made by its end
}

// equation says that the committed ones among some transfers change an item by exactly sum. If an item goes from 10 to
// 7, and its terms are -3, -5 and +2, then either only the first commits, or the other two.
type equation struct {
	terms []term
	sum   int64
}
