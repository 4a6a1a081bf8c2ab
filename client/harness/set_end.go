package harness

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// setEnd is how an execution of a set has ended, as far as a replay has to reproduce it.
type setEnd struct {
	balances map[int64]int64 // of the items that the record shows
	failed   bool
	// before is what a console had shown before the set, on which its verdict rests too.
	before *record.Conduct
}

func endOf(a *attempt) setEnd {
	end := setEnd{balances: prevailingBalances(&a.record), failed: a.verdict.Verdict == result.Fail}
	if console := a.record.Console; console != nil {
		end.before = cmp.Or(console.Before, &record.Conduct{})
	}
	return end
}

// differenceOf says how a replay of the set has ended otherwise, or returns "". inBalances is false if it has only
// failed anew.
func (e setEnd) differenceOf(replayed *attempt) (difference string, inBalances bool) {
	end := endOf(replayed)
	for _, item := range slices.Sorted(maps.Keys(end.balances)) {
		if before, wasShown := e.balances[item]; wasShown && before != end.balances[item] {
			name := replayed.record.Topology.ItemName(item)
			return fmt.Sprintf("item %s is %d, and was %d", name, end.balances[item], before) + crashesOf(replayed), true
		}
	}

	failedAnew := end.failed && !e.failed
	for _, check := range replayed.verdict.Checks {
		if failedAnew && check.Verdict == result.Fail {
			return result.CheckLine(&check), false
		}
	}
	return "", false
}

// crashesOf continues a sentence with the nodes that have crashed in an attempt, if any has.
func crashesOf(a *attempt) string {
	crashed := textfmt.SortedKeys(a.record.Crashed)
	return textfmt.If(len(crashed) > 0, "; %s ended unexpectedly", textfmt.And(crashed))
}

// prevailingBalances returns for each item the balance that most live nodes show, and the lowest in a tie. How far a
// single node lags may differ from one execution to the next.
func prevailingBalances(set *record.Set) map[int64]int64 {
	type itemBalance struct{ item, balance int64 }
	votes := map[itemBalance]int{}
	for _, node := range set.Nodes {
		for item, balance := range node.Balances {
			if node.Live {
				votes[itemBalance{item, balance}]++
			}
		}
	}
	if set.Console != nil {
		for _, printed := range set.Console.Balances {
			if printed.Node == "" {
				votes[itemBalance{printed.Item, printed.Balance}]++
			}
		}
	}

	prevailing := map[int64]int64{}
	for shown, count := range votes {
		best, hasBest := prevailing[shown.item]
		bestCount := votes[itemBalance{shown.item, best}]
		if !hasBest || count > bestCount || count == bestCount && shown.balance < best {
			prevailing[shown.item] = shown.balance
		}
	}
	return prevailing
}
