package rows

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"paxbank/client/oracle"
	"paxbank/client/plan"
	"paxbank/client/testset"
)

// This file warns of rows that would fail a correct bank. An expected file is a CSV file whose rows say which results a
// test set must give. A row has a set number, a check such as outcome or balance, a target such as the command (1, 2,
// 5), and the expected result.
//
// A correct bank follows the strict rules (oracle.Strict) or the lenient ones (oracle.Course), which allow more
// results. The reference server is paxbank's own bank. A row that expects 8 where every correct bank gives 7 is wrong.
// A row that expects 7 where a correct bank gives 7 or 10 is only uncertain.

// Warnings returns a warning for each expected row of a plan that the reference server misses, or may miss. order is
// the order in which the run sends its commands, or "" for the plan's own. It also sets the field Impossible of the
// plan's rows.
func Warnings(p *plan.Plan, order string) (warnings []string) {
	order = cmp.Or(order, p.Order)

	// Unless the plan names its rules, the reference server follows the strict ones, and other banks may follow the
	// lenient.
	forReference := findDoubts(p, order, cmp.Or(p.Semantics, oracle.Strict))
	if len(forReference) == 0 {
		return nil
	}
	forAnyBank := findDoubts(p, order, cmp.Or(p.Semantics, oracle.Course))

	for i := range p.Expected {
		p.Expected[i].Impossible = forReference[p.Expected[i].Line].impossible
	}

	for _, line := range slices.Sorted(maps.Keys(forReference)) {
		doubt, claim := forReference[line], "a correct bank may give another result"
		if forAnyBank[line].impossible {
			claim = "this row is wrong"

			// Prefer the reason under the strict rules: it names the one right result, where the lenient may list
			// several.
			if !doubt.impossible {
				doubt = forAnyBank[line]
			}
		}

		place := fmt.Sprintf("%s:%d", filepath.Base(p.ExpectedPath), line)
		warnings = append(warnings, fmt.Sprintf("%s: warning: in set %d, %s: %s", place, doubt.set, claim,
			doubt.reason))
	}
	return warnings
}

// doubt is what speaks against a row, in the first set in which anything does.
type doubt struct {
	set    int
	reason string
	// impossible is true if no correct bank meets the row, and false if a correct bank only may miss it.
	impossible bool
}

// everySet stands for the set number *, with which a row applies to all sets.
const everySet = -1

// setOf returns the number of the set that a row applies to, or everySet.
func setOf(row *testset.Expectation) int {
	if row.AllSets {
		return everySet
	}
	return row.Set
}

// findDoubts returns the expected rows of a plan that a correct bank cannot meet or may miss, under one order and one
// semantics. It maps the line of each such row to the first set concerned and the reason.
func findDoubts(p *plan.Plan, order, semantics string) map[int]doubt {
	rowsOfSet := map[int][]*testset.Expectation{}
	for i := range p.Expected {
		row := &p.Expected[i]
		rowsOfSet[setOf(row)] = append(rowsOfSet[setOf(row)], row)
	}

	doubts := map[int]doubt{}
	forecast := newForecast(p, order, semantics)
	for i := range p.Sets {
		set := &p.Sets[i]
		feasibility := forecast.next(set)

		for _, written := range slices.Concat(rowsOfSet[set.Number], rowsOfSet[everySet]) {
			row := written.Under(&set.Set, set.Topology, nil) // with nodes in place of roles
			whyImpossible := feasibility.Impossible(&row)
			if reason := cmp.Or(whyImpossible, feasibility.Uncertain(&row)); reason != "" {
				doubts[row.Line] = cmp.Or(doubts[row.Line], doubt{set.Number, reason, whyImpossible != ""})
			}
		}
	}
	return doubts
}
