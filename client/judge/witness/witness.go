package witness

import (
	"cmp"
	"maps"
	"slices"
)

// This file has the input and the result of a search for a witness.
//
// For example, item 1 starts with 10, and has two transfers from it, of 7 and of 6. Both are sent in phase 1, and the
// transfers of one phase may take effect in any order. After the phase, the item is observed with 4. The witness
// commits the transfer of 6, and leaves out the other for lack of money. An observed 5 would have no witness.

// Problem is what an execution has to explain.
type Problem struct {
	// Start returns the balance of an item before the first phase.
	Start        func(item int64) int64
	Transfers    []Transfer
	Observations []Observation
}

// Transfer is a valid transfer: it moves a positive amount between two different items.
type Transfer struct {
	ID               int // the search ignores it; it lets the caller recognise the transfer
	From, To, Amount int64
	// The transfer was sent in the phase SentIn, and can commit in the phases from FirstPhase to LastPhase. The three
	// may differ only if NeedsNoReason is true, as for a transfer that waits for a majority.
	SentIn, FirstPhase, LastPhase int
	// Required is the outcome that the witness must give it, for example because of its answer.
	Required Choice
	// NeedsNoReason lets the witness leave it out although the sender has the money and no lock is in the way.
	NeedsNoReason bool
	// MayAbortAtLock lets the witness leave it out because another transfer of its phase holds a lock.
	MayAbortAtLock bool
	// CrossShard is true if it is between two clusters, so that it takes its two locks separately.
	CrossShard bool
	// MayBePreparedBy says whether the sender's cluster and the receiver's cluster can have prepared it.
	MayBePreparedBy [2]bool
	// MayStayBlockedIn says whether these clusters may keep it prepared until the end, because they cannot finish it.
	MayStayBlockedIn [2]bool
	// LastLockPhase is the last phase in which it can take the lock that it then keeps.
	LastLockPhase int
}

// Choice says whether a transfer commits.
type Choice int8

// The choices.
const (
	Undecided Choice = iota
	Commit
	LeaveOut
)

// opposite returns LeaveOut for Commit, and Commit for LeaveOut. It must not be called on Undecided.
func (c Choice) opposite() Choice { return Commit + LeaveOut - c }

// Balance is the balance of an item.
type Balance struct{ Item, Value int64 }

// Observation says that some items had these balances together, at some moment from the end of AfterPhase to the end
// of UntilPhase.
type Observation struct {
	ID                     int // the search ignores it; it lets the caller recognise the observation
	Balances               []Balance
	AfterPhase, UntilPhase int
	// MayIncludePrepared is true if each balance may include one prepared transfer that has not committed at that
	// moment.
	MayIncludePrepared bool
	// OnlyBlocked narrows that to a transfer that may stay blocked, and whose lock no later transfer has passed.
	OnlyBlocked bool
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

// Groups splits a problem into independent ones, one for each group of items that transfers connect. The transfers 1→2,
// 2→3 and 4→5 give two groups. The groups with the fewest transfers come first.
//
// An observation is split too, so a node that lags may be at another moment in each group.
func (p *Problem) Groups() (groups []*Problem) {
	items := p.Items()
	positionOf := positionsIn(items)
	connected := newDisjointSets(len(items))
	for i := range p.Transfers {
		connected.union(positionOf[p.Transfers[i].From], positionOf[p.Transfers[i].To])
	}

	byRoot := make([]*Problem, len(items))
	findOrAddGroup := func(item int64) *Problem {
		root := connected.find(positionOf[item])
		if byRoot[root] == nil {
			byRoot[root] = &Problem{Start: p.Start}
			groups = append(groups, byRoot[root])
		}
		return byRoot[root]
	}

	for _, transfer := range p.Transfers {
		group := findOrAddGroup(transfer.From)
		group.Transfers = append(group.Transfers, transfer)
	}
	for _, observation := range p.Observations {
		distribute(observation, findOrAddGroup)
	}

	slices.SortStableFunc(groups, func(a, b *Problem) int { return cmp.Compare(len(a.Transfers), len(b.Transfers)) })
	return groups
}

// distribute gives each group a copy of an observation that has only the balances of the group's own items. A group
// without any of these items gets no copy.
func distribute(observation Observation, groupOf func(item int64) *Problem) {
	withoutBalances := observation
	withoutBalances.Balances = nil

	hasCopy := map[*Problem]bool{}
	for _, balance := range observation.Balances {
		group := groupOf(balance.Item)
		if !hasCopy[group] {
			hasCopy[group] = true
			group.Observations = append(group.Observations, withoutBalances)
		}

		ownCopy := &group.Observations[len(group.Observations)-1]
		ownCopy.Balances = append(ownCopy.Balances, balance)
	}
}
