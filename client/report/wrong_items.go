package report

import (
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// wrongItems are the items that PrintBalance and PrintDB show after a failure.
type wrongItems struct {
	// items has the most telling item first.
	items []int64
	// expected has the balance that an item should have, such as "12", or "n3: 12" if the other nodes are right.
	expected map[int64]string
}

// wrongItemsOf returns the items that the statements, failed checks and causes of a set name. It returns none unless
// the set has failed.
func wrongItemsOf(set *record.Set, v *result.SetVerdict) wrongItems {
	if v.Verdict != result.Fail {
		return wrongItems{}
	}

	var named []int64
	for i := range v.Statements {
		named = append(named, v.Statements[i].Item)
	}
	missedLines := map[int]bool{}
	for i := range v.Checks {
		c := &v.Checks[i]
		if c.Verdict != result.Fail {
			continue
		}
		named = append(named, c.Item)
		if c.Source == result.SourceExpected && c.Item == 0 && len(c.Lines) > 0 { // a row about a transfer or a read
			missedLines[c.Lines[0]] = true
		}
	}
	for i := range set.Set.Commands {
		if c := &set.Set.Commands[i]; missedLines[c.Line] {
			named = append(named, c.Items()...)
		}
	}
	for i := range v.Causes {
		named = append(named, v.Causes[i].Items...)
	}

	owners, seen := set.Owners(), map[int64]bool{}
	named = slices.DeleteFunc(named, func(item int64) bool {
		_, owned := owners.End(item)
		repeated := seen[item]
		seen[item] = true
		return repeated || !owned
	})
	return wrongItems{items: named, expected: expectedBalances(set, v)}
}

// expectedBalances returns the right balances of the items that have wrong ones, as the tables on the screen show them.
func expectedBalances(set *record.Set, v *result.SetVerdict) map[int64]string {
	expected := map[int64]string{}
	owners := set.Owners()
	for item, c := range balanceFailures(v) {
		if owner, owned := owners.End(item); owned {
			expected[item] = wantedBalance(c, len(set.Topology.Clusters[owner].Nodes))
		}
	}
	return expected
}

// balanceFailures returns, by item, which nodes have a wrong balance and what they should have. All tables take that
// from the item's statement, so that they agree with it. An item without one gets the check against the test set, or
// else the check of a row of the expected file.
func balanceFailures(v *result.SetVerdict) map[int64]*result.Check {
	failures := map[int64]*result.Check{}
	for _, source := range []string{result.SourceExpected, result.SourceOracle} { // the later one replaces the earlier
		for i := range v.Checks {
			if c := &v.Checks[i]; c.Verdict == result.Fail && c.Check == testset.CheckBalance && c.Source == source {
				failures[c.Item] = c
			}
		}
	}

	for _, s := range v.Statements {
		if s.Balances == nil {
			continue
		}
		c := &result.Check{Item: s.Item, Balances: s.Balances}
		for _, b := range s.Balances {
			if b.Node != "" {
				c.Nodes = append(c.Nodes, b.Node)
			}
		}
		failures[s.Item] = c
	}
	return failures
}
