// Package states has the one rule for what nodes may show at the end of a set: there is one execution, and every node
// shows a state that it could have reached in it.
//
// An execution says which of the transfers with an unknown outcome have happened, and gives each cluster one order of
// its transfers that respects real time. A node has applied a prefix of that order. On top of it, each item may hold
// one side of a prepared transfer that is undecided.
//
// For example, an item has sent 3, and after the answer 5 more, and both transfers have committed. A node that lags may
// show a change of 0, -3 or -8, but not -5.
//
// The package knows nothing of orders of sending, rules or kinds of fault. They only decide the bounds of each Node.
package states

import (
	"maps"
	"math"
	"slices"
	"time"

	"paxbank/internal/disjoint"
)

// Fate is what the client knows of a transfer.
type Fate uint8

const (
	// Refused means that the transfer has had no effect.
	Refused Fate = iota
	// Committed means that the transfer has taken effect between its start and its end.
	Committed
	// Open means that the transfer may take effect at any time after its start, or never.
	Open
	// loose is for a debit or credit that is left from an earlier set. Each node may have it or not, whatever the other
	// nodes have.
	loose
)

// Never is Transfer.Settled if the bank was not seen to finish the transfer.
const Never = math.MaxInt

// Transfer is one request. The zero value changes nothing, and stands in for a read.
type Transfer struct {
	From, To, Amount int64
	Start, End       time.Duration
	// Settled is how many requests had been sent when both sides had certainly finished this one. That is known at the
	// points at which the runner has waited until the bank was idle.
	Settled int
	Fate    Fate
	// Cross says that the sides are in two clusters. Each may then be applied after the answer.
	Cross bool
}

// LooseSides returns four one-sided transfers that any node may have or not: a debit and a credit for each of the two
// items of a transfer. They replace a transfer of which either side may already be in the balances at the start.
func LooseSides(transfer Transfer) (sides []Transfer) {
	const nowhere = 0 // there is no item 0
	for _, item := range []int64{transfer.From, transfer.To} {
		debit := Transfer{From: item, To: nowhere, Amount: transfer.Amount, Fate: loose, Cross: true}
		credit := Transfer{From: nowhere, To: item, Amount: transfer.Amount, Fate: loose, Cross: true}
		sides = append(sides, debit, credit)
	}
	return sides
}

// Node is what a replica shows, and how far it can have come. A transfer is given by its position in the list of
// transfers.
type Node struct {
	ID string
	// Changes has every item that is judged, with the change of its balance during the set.
	Changes map[int64]int64
	// AtLeast and AtMost say how far the node has come, in requests. It knows the outcome of every transfer that was
	// settled within the first AtLeast requests, and has nothing after the first AtMost requests.
	AtLeast, AtMost int
	// Current is true if the node has to have all that its cluster has decided.
	Current bool
	// KnownToHave reports whether the node is known to have a committed transfer, however far it lags otherwise. It may
	// be nil.
	KnownToHave func(transfer int) bool
	// MayBePrepared reports whether the node may have prepared a cross-shard transfer without knowing its outcome.
	MayBePrepared func(transfer int) bool
	// MayBeSecondAttempt reports whether such a prepare may be a second attempt at a transfer that the node has
	// committed.
	MayBeSecondAttempt func(transfer int) bool
}

// Verdict says whether an execution exists.
type Verdict int

// The verdicts.
const (
	Possible Verdict = iota
	Impossible
	Unknown // the search has given up, because there are too many combinations to try, or an amount is too large
)

// Result is the outcome of a search for an execution.
type Result struct {
	Verdict Verdict
	// Nodes is, for the verdict Impossible, a part of the nodes and of their items that is impossible by itself.
	Nodes []Node
	// Committed are the positions of the open transfers that commit in the execution that was found, ascending.
	Committed []int
	// OutOfSteps is true if the verdict is Unknown, and more steps might have settled it.
	OutOfSteps bool
}

// MaxSteps is the usual limit of a search, which then takes some tens of milliseconds.
const MaxSteps = 1 << 19

// Decide says whether one execution of the transfers gives all nodes their balances.
func Decide(maxSteps int, transfers []Transfer, nodes []Node) Result {
	return solve(transfers, nodes, new(maxSteps))
}

// Explain searches for one execution of the transfers that gives all nodes their balances. If it finds none, it looks
// for a small part of the balances that is impossible by itself.
func Explain(maxSteps int, transfers []Transfer, nodes []Node) Result {
	whole := solve(transfers, nodes, new(maxSteps))
	if whole.Verdict == Possible {
		return whole
	}

	// A small part is easier to read, and may be refuted where the whole has too many combinations. Try the groups of
	// items on each node first, and then whole nodes. All these searches share one budget.
	parts := append(splitByConnectedItems(transfers, nodes), nodes...)
	stepsLeft := 4 * maxSteps
	for _, part := range parts {
		stepsLeft -= len(transfers) // for setting up the search
		if stepsLeft > 0 && solve(transfers, []Node{part}, &stepsLeft).Verdict == Impossible {
			return Result{Verdict: Impossible, Nodes: []Node{part}}
		}
	}
	return Result{Verdict: whole.Verdict, Nodes: nodes, OutOfSteps: whole.OutOfSteps}
}

// splitByConnectedItems splits each node into parts, so that no transfer connects the items of two parts. With the
// transfers (1, 2, 5) and (3, 4, 1), one part has the items 1 and 2, and another has 3 and 4.
func splitByConnectedItems(transfers []Transfer, nodes []Node) (parts []Node) {
	groups := disjoint.Sets{}
	for i := range transfers {
		groups.Union(transfers[i].From, transfers[i].To)
	}

	for _, node := range nodes {
		changesOfGroup := map[int64]map[int64]int64{}
		for _, item := range slices.Sorted(maps.Keys(changesThatMatter(transfers, &node))) {
			group := groups.Find(item)
			if changesOfGroup[group] == nil {
				changesOfGroup[group] = map[int64]int64{}
				part := node
				part.Changes = changesOfGroup[group]
				parts = append(parts, part)
			}
			changesOfGroup[group][item] = node.Changes[item]
		}
	}
	return parts
}
