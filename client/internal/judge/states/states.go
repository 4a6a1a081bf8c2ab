// Package states has the one rule for what nodes may show at the end of a set: there is one execution, and every node
// shows a state that it could have reached in it.
//
// An execution says which of the transfers with an unknown outcome have happened, and gives each cluster one order of
// its transfers that respects real time. A node has applied a prefix of that order. On top of it, each item may hold one
// side of a prepared transfer that is undecided.
//
// The package knows nothing of orders, rules or kinds of fault. They only decide the bounds of each Node.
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

// The fates.
const (
	Refused Fate = iota
	Committed
	Open // it may take effect at any time after its start, or never
	// loose: each node may have it or not, whatever the others have.
	loose
)

// Never is Transfer.Settled if the bank was not seen to finish the transfer.
const Never = math.MaxInt

// Transfer is one request. The zero value changes nothing, and stands in for a read.
type Transfer struct {
	From, To, Amount int64
	Start, End       time.Duration
	// Settled is the number of requests before the first barrier at which both sides had certainly finished it.
	Settled int
	Fate    Fate
	// Cross says that the sides are in two clusters. Each may then be applied after the answer.
	Cross bool
}

// LooseSides stands in for a transfer of which any side may be in the balances that the changes count from. Each side may
// then be applied or undone.
func LooseSides(t Transfer) (sides []Transfer) {
	for _, ends := range [][2]int64{{t.From, 0}, {0, t.From}, {t.To, 0}, {0, t.To}} { // there is no item 0
		sides = append(sides, Transfer{From: ends[0], To: ends[1], Amount: t.Amount, Fate: loose, Cross: true})
	}
	return sides
}

// Node is what a replica shows, and how far it can have come.
type Node struct {
	ID string
	// Changes has every item that is judged, with the change of its balance during the set.
	Changes map[int64]int64
	// The node has all that was settled within the first Since requests, and none after the first Until.
	Since, Until int
	// Current says that the node has to have all that its cluster has decided.
	Current bool
	// Has reports whether the node is known to have a committed transfer, wherever else it is. It may be nil.
	Has func(transfer int) bool
	// Undecided reports whether the node may have prepared a cross-shard transfer without knowing its outcome.
	Undecided func(transfer int) bool
	// Repeated reports whether that may be a second attempt at a transfer that has committed.
	Repeated func(transfer int) bool
}

// Verdict says whether an execution exists.
type Verdict int

// The verdicts.
const (
	Possible Verdict = iota
	Impossible
	TooMany // the search has reached its limit
)

// Result is a verdict. If it is Impossible, Nodes is a part of the observations that is impossible by itself.
type Result struct {
	Verdict Verdict
	Nodes   []Node
	// Committed are the open transfers that have happened in the execution that was found, ascending.
	Committed []int
}

// maxSteps limits a search to some tens of milliseconds.
const maxSteps = 1 << 19

// Explain searches for one execution that gives all nodes their balances.
func Explain(transfers []Transfer, nodes []Node) Result {
	whole := solve(transfers, nodes, new(maxSteps))
	if whole.Verdict == Possible {
		return whole
	}
	// A small part is easier to read, and may be refuted where the whole has too many combinations.
	steps := 4 * maxSteps
	for _, part := range parts(transfers, nodes) {
		steps -= len(transfers)
		if steps > 0 && solve(transfers, []Node{part}, &steps).Verdict == Impossible {
			return Result{Verdict: Impossible, Nodes: []Node{part}}
		}
	}
	return Result{Verdict: whole.Verdict, Nodes: nodes}
}

// Decide is Explain without the search for a small part.
func Decide(transfers []Transfer, nodes []Node) Verdict {
	return solve(transfers, nodes, new(maxSteps)).Verdict
}

// parts returns each node with each group of items that transfers connect, and then the whole nodes.
func parts(transfers []Transfer, nodes []Node) []Node {
	groups := disjoint.Sets{}
	for i := range transfers {
		groups.Union(transfers[i].From, transfers[i].To)
	}
	var list []Node
	for _, part := range nodes {
		all := part.Changes
		byGroup := map[int64]map[int64]int64{}
		for _, item := range slices.Sorted(maps.Keys(all)) {
			group := groups.Find(item)
			if byGroup[group] == nil {
				byGroup[group] = map[int64]int64{}
				part.Changes = byGroup[group]
				list = append(list, part)
			}
			byGroup[group][item] = all[item]
		}
	}
	return append(list, nodes...)
}
