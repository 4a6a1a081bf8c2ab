package witness

import (
	"cmp"
	"maps"
	"slices"
)

// This file has the input and the result of a search for a witness: one execution of some transfers that explains all
// observed balances. An item is an account. Time is a sequence of phases, from 1, and the transfers of one phase may
// take effect in any order.
//
// For example, item 1 starts with 10, and phase 1 has two transfers from it, of 7 and of 6. After the phase, it is
// observed with 4. The witness commits the transfer of 6, and leaves out the other for lack of money. An observed 5
// would have no witness.

// Problem is what an execution has to explain.
type Problem struct {
	// Start returns the balance of an item before the first phase.
	Start        func(item int64) int64
	Transfers    []Transfer
	Observations []Observation
}

// Transfer is a valid transfer: it moves a positive amount between two different items.
type Transfer struct {
	ID               int // for the caller
	From, To, Amount int64
	// SentIn is when it was sent. It can commit in the phases from FirstPhase to LastPhase. The three differ only if it
	// needs no reason to be left out.
	SentIn, FirstPhase, LastPhase int
	// Required is what its answer, or the lack of a majority, says about it.
	Required Choice
	// NeedsNoReason is true if it needs no further reason to be left out.
	NeedsNoReason bool
	// MayAbortAtLock is true if it may be left out because another transfer of its phase holds a lock.
	MayAbortAtLock bool
	// CrossShard is true if it is between two clusters, so that it takes its two locks separately.
	CrossShard bool
	// MayBePreparedBy says whether the sender's cluster and the receiver's cluster can have prepared it.
	MayBePreparedBy [2]bool
}

// Choice says whether a transfer commits.
type Choice int8

// The choices.
const (
	Undecided Choice = iota
	Commit
	LeaveOut
)

// opposite returns LeaveOut for Commit, and Commit for LeaveOut.
func (c Choice) opposite() Choice { return Commit + LeaveOut - c }

// Balance is the balance of an item.
type Balance struct{ Item, Value int64 }

// Observation says that some items had these balances together, at some moment from the end of AfterPhase to the end
// of UntilPhase.
type Observation struct {
	ID                     int // for the caller
	Balances               []Balance
	AfterPhase, UntilPhase int
	// MayIncludePrepared is true if each balance may include one prepared transfer that has not committed at that
	// moment.
	MayIncludePrepared bool
}

// Verdict is the result of a search.
type Verdict int

// The verdicts, from best to worst.
const (
	Found      Verdict = iota // there is a witness
	OutOfSteps                // the budget ended first
	Refuted                   // there is no witness
)

// Step is one transfer of a witness, with what became of it.
type Step struct {
	Transfer
	Fate Fate
}

// Fate says that a transfer has committed, or why it was left out.
type Fate int

// The fates.
const (
	Committed     Fate = iota
	WithoutReason      // it needed no reason
	NoMoney            // its sender had too little at some moment of its phase
	Locked             // another transfer held the lock of one of its items
)

// Clone returns a copy whose transfers and observations can be changed. The lists of balances are shared.
func (p *Problem) Clone() *Problem {
	return &Problem{Start: p.Start, Transfers: slices.Clone(p.Transfers), Observations: slices.Clone(p.Observations)}
}

// Items returns all items that the transfers and observations name, ascending.
func (p *Problem) Items() []int64 {
	named := map[int64]bool{} // there are far fewer items than transfers, so do not sort them with duplicates
	for i := range p.Transfers {
		named[p.Transfers[i].From] = true
		named[p.Transfers[i].To] = true
	}
	for i := range p.Observations {
		for _, balance := range p.Observations[i].Balances {
			named[balance.Item] = true
		}
	}
	return slices.Sorted(maps.Keys(named))
}

// Groups splits a problem into independent ones, one for each group of items that transfers connect. The groups with
// the fewest transfers come first. An observation is split too, so a node that lags may be at another moment in each
// group.
func (p *Problem) Groups() (groups []*Problem) {
	items := p.Items()
	positionOf := positionsIn(items)
	connected := newDisjointSets(len(items))
	for i := range p.Transfers {
		connected.union(positionOf[p.Transfers[i].From], positionOf[p.Transfers[i].To])
	}

	byRoot := make([]*Problem, len(items))
	groupOf := func(item int64) *Problem {
		root := connected.find(positionOf[item])
		if byRoot[root] == nil {
			byRoot[root] = &Problem{Start: p.Start}
			groups = append(groups, byRoot[root])
		}
		return byRoot[root]
	}

	for _, transfer := range p.Transfers {
		group := groupOf(transfer.From)
		group.Transfers = append(group.Transfers, transfer)
	}

	lastObservation := map[*Problem]*Observation{} // the last one of which a group has got a part
	for i := range p.Observations {
		whole := &p.Observations[i]
		for _, balance := range whole.Balances {
			group := groupOf(balance.Item)
			if lastObservation[group] != whole {
				lastObservation[group] = whole
				empty := *whole
				empty.Balances = nil
				group.Observations = append(group.Observations, empty)
			}

			part := &group.Observations[len(group.Observations)-1]
			part.Balances = append(part.Balances, balance)
		}
	}

	slices.SortStableFunc(groups, func(a, b *Problem) int { return cmp.Compare(len(a.Transfers), len(b.Transfers)) })
	return groups
}
