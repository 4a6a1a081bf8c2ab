package report

import (
	"slices"
	"strconv"

	"paxbank/client/internal/judge"
	"paxbank/client/record"
	"paxbank/client/testset"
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
func wrongItemsOf(set *record.Set, v *judge.SetVerdict) wrongItems {
	if v.Verdict != judge.Fail {
		return wrongItems{}
	}

	var named []int64
	for i := range v.Statements {
		named = append(named, v.Statements[i].Item)
	}
	missedLines := map[int]bool{}
	for i := range v.Checks {
		c := &v.Checks[i]
		if c.Verdict != judge.Fail {
			continue
		}
		named = append(named, c.Item)
		if c.Source == judge.SourceExpected && c.Item == 0 && len(c.Lines) > 0 { // a row about a transfer or a read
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

// expectedBalances returns the right balances of the items that have wrong ones. What the test set demands comes
// before what the bank's answers give, and that comes before a row of the expected file.
func expectedBalances(set *record.Set, v *judge.SetVerdict) map[int64]string {
	expected := map[int64]string{}
	for i := range v.Statements {
		for _, row := range v.Statements[i].Rows {
			if row.Kind == "end" && row.Wrong && row.Balance != nil {
				expected[v.Statements[i].Item] = strconv.FormatInt(*row.Balance, 10)
			}
		}
	}

	owners := set.Owners()
	for i := range v.Checks {
		c := &v.Checks[i]
		owner, owned := owners.End(c.Item)
		if c.Verdict != judge.Fail || c.Check != testset.CheckBalance || !owned {
			continue
		}

		ofTestSet := c.Source == judge.SourceOracle && len(c.Balances) > 0
		onlyOfRow := c.Source == judge.SourceExpected && expected[c.Item] == ""
		if ofTestSet || onlyOfRow {
			expected[c.Item] = wantedBalance(c, len(set.Topology.Clusters[owner].Nodes))
		}
	}
	return expected
}
