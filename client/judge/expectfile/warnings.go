package expectfile

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
)

// This file warns of rows of an expected file that would fail a correct bank. For example, the row `1,balance,3,8`
// expects item 3 to end set 1 with 8. If every correct bank gives 7, the row is wrong. If a correct bank gives 8 or 10,
// the row is only uncertain.

// Warnings returns a warning for each expected row of a plan that the reference server, paxbank's own bank, misses or
// may miss. order is the order in which the run sends its commands, or "" for the plan's own. Warnings also sets the
// field Impossible of the plan's rows.
func Warnings(p *plan.Plan, order string) (warnings []string) {
	return warningsAbout(p, order, func(doubt) bool { return true })
}

// WarningsBeforeRun is Warnings without the wrong rows, which the end of a run tells.
func WarningsBeforeRun(p *plan.Plan, order string) (warnings []string) {
	return warningsAbout(p, order, func(d doubt) bool { return !d.impossible })
}

func warningsAbout(p *plan.Plan, order string, wanted func(doubt) bool) (warnings []string) {
	doubtsFor := func(program setting.Program) map[int]doubt {
		rules := p.Decide(setting.Question{Program: program, Flags: setting.Rules{Order: order}})
		return findDoubts(p, rules.Order, rules.Semantics)
	}

	// Unless the plan names its rules, the reference server follows the strict ones. Other banks may follow the lenient
	// rules, which allow more results.
	forReference := doubtsFor(setting.Reference)
	if len(forReference) == 0 {
		return nil
	}
	forAnyBank := doubtsFor(setting.Nodes)

	for i := range p.Expected {
		p.Expected[i].Impossible = forReference[p.Expected[i].Line].impossible
	}

	for _, line := range slices.Sorted(maps.Keys(forReference)) {
		if !wanted(forReference[line]) {
			continue
		}
		place := fmt.Sprintf("%s:%d", filepath.Base(p.ExpectedPath), line)
		warnings = append(warnings, place+": warning: "+describeDoubt(forReference[line], forAnyBank[line]))
	}
	return warnings
}

// Wrong describes each expected row of a plan that no correct bank meets under the given rules.
func Wrong(p *plan.Plan, order, semantics string) (descriptions []string) {
	doubts := findDoubts(p, order, semantics)
	for _, line := range slices.Sorted(maps.Keys(doubts)) {
		if d := doubts[line]; d.impossible {
			descriptions = append(descriptions, fmt.Sprintf("%s:%d: in set %d, %s", filepath.Base(p.ExpectedPath), line, d.set, d.reason))
		}
	}
	return descriptions
}

// describeDoubt says what speaks against a row, given the doubts about it for the reference server and for any bank.
func describeDoubt(forReference, forAnyBank doubt) string {
	say := func(claim string, d doubt) string { return fmt.Sprintf("in set %d, %s: %s", d.set, claim, d.reason) }

	switch {
	case !forAnyBank.impossible:
		return say("a correct bank may give another result", forReference)
	case forReference.impossible: // prefer this reason: it names the one right result, and the other may list several
		return say("this row is wrong", forReference)
	}
	return say("this row is wrong", forAnyBank)
}

// doubt is what speaks against a row, in the first set in which it is wrong, or else uncertain.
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
				inThisSet := doubt{set: set.Number, reason: reason, impossible: whyImpossible != ""}
				if earlier, exists := doubts[row.Line]; !exists || inThisSet.impossible && !earlier.impossible {
					doubts[row.Line] = inThisSet
				}
			}
		}
	}
	return doubts
}
