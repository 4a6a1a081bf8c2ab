package transcript

import (
	"maps"
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// Wrong balances in a calibration usually mean that the description misreads. But if one simple mistake of the bank gives
// them all, they were read rightly: each transfer has its own amount, so misread numbers would hardly fit.

// mistake is what a bank does wrong with every transfer. A right bank would have the factors -1 and 1.
type mistake struct {
	sender, receiver int64 // their balances change by these factors of the amount
	text             string
}

var mistakes = []mistake{
	{-2, 2, "applies every transfer twice"},
	{-3, 3, "applies every transfer three times"},
	{-2, 1, "debits every sender twice"},
	{-1, 2, "credits every receiver twice"},
	{-1, 0, "credits no receiver"},
	{0, 1, "debits no sender"},
	{1, -1, "moves every amount the wrong way"},
}

// mistakeOf returns the mistake that gives the balances of a set on the nodes that have any wrong, or "".
func mistakeOf(set *testset.Set, t *topology.Topology, balances []record.Printed) string {
	right, faulty := serialBalances(set, t), map[string]bool{}
	for _, b := range balances {
		if want, named := right[b.Item]; named && b.Balance != want {
			faulty[b.Node] = true
		}
	}
	onFaulty := slices.DeleteFunc(slices.Clone(balances), func(b record.Printed) bool { return !faulty[b.Node] })

	for _, m := range mistakes {
		if m.explains(set, t, onFaulty) {
			return m.text
		}
	}
	if movesOtherAmounts(set, t, onFaulty) {
		return "moves other amounts than those of the transfers"
	}
	return ""
}

// explains reports whether the mistake gives all of some balances. One item could fit by chance, so it takes two.
func (m mistake) explains(set *testset.Set, t *topology.Topology, balances []record.Printed) bool {
	right := serialBalances(set, t)
	gives := maps.Clone(right)
	for _, c := range set.Commands {
		if c.Kind == testset.Transfer && c.Amount <= t.Balance(c.From) {
			gives[c.From] = t.Balance(c.From) + m.sender*c.Amount
			gives[c.To] = t.Balance(c.To) + m.receiver*c.Amount
		}
	}

	explained := map[int64]bool{}
	for _, b := range balances {
		want, named := gives[b.Item]
		if !named {
			continue
		}
		// A bank that checks the money again refuses the repetition of a large amount.
		refusedAgain := b.Balance == right[b.Item] && overdraws(set, b.Item, gives)
		if b.Balance != want && !refusedAgain {
			return false
		}
		explained[b.Item] = true
	}
	return len(explained) >= 2
}

// movesOtherAmounts reports whether every receiver has gained what its sender has lost.
func movesOtherAmounts(set *testset.Set, t *topology.Topology, balances []record.Printed) (anyMoved bool) {
	change := map[int64]int64{}
	for _, b := range balances {
		change[b.Item] = b.Balance - t.Balance(b.Item)
	}

	for _, c := range set.Commands {
		if c.Kind != testset.Transfer || c.Amount > t.Balance(c.From) {
			continue
		}
		if gain := change[c.To]; gain <= 0 || change[c.From] != -gain {
			return false
		}
		anyMoved = true
	}
	return anyMoved
}

// overdraws reports whether the sender of an item's transfer has a negative balance.
func overdraws(set *testset.Set, item int64, balances map[int64]int64) bool {
	return slices.ContainsFunc(set.Commands, func(c testset.Command) bool { return (c.From == item || c.To == item) && balances[c.From] < 0 })
}
