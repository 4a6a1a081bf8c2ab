package expectfile

import (
	"encoding/csv"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/client/input/plan"
	"paxbank/client/input/rowkind"
	"paxbank/client/input/testset"
	"paxbank/client/judge/expect"
	"paxbank/client/judge/oracle"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file corrects the rows of an expected file, which say which results a test set must give, after the test set was
// edited. For example, the row `1,outcome,"(1, 2, 5)",committed` expects a transfer of set 1 to commit, and an edit has
// left the sender with too little money. No correct bank meets that row any more, so it gets the predicted result.

// predictedSet is a set with its predicted results. It decides what becomes of the set's rows in an expected file.
type predictedSet struct {
	set         *plan.Set
	feasibility *expect.Feasibility // says which results a correct bank can give
	// wider is the same under the wider rules of the user's bank, or nil.
	wider       *expect.Feasibility
	itemsByName map[string]int64
	results     []*predictedResult
	byKey       map[resultKey]*predictedResult
	hasRows     bool // the old file has rows for this set
}

// resultKey says what a result is about, such as the outcome (check) of the command (1, 2, 5) (target).
type resultKey struct{ check, target string }

// predictedResult is one row that `paxbank expect` prints for a set.
type predictedResult struct {
	check, target, expected string
	listed                  bool // the file has a row for it
}

// mayMeet reports whether one of the alternatives of a result, such as 7|9, meets a row.
func (result *predictedResult) mayMeet(row *testset.Expectation) bool {
	return slices.ContainsFunc(strings.Split(result.expected, "|"), func(alternative string) bool {
		if number, err := strconv.ParseFloat(alternative, 64); err == nil {
			return row.Holds(number)
		}
		return alternative == row.Expected || row.HoldsOutcome(outcome.Outcome(alternative))
	})
}

func feasibilityOf(set *plan.Set, rules outcome.Rules, predicted *oracle.Expectation) *expect.Feasibility {
	options := predicted.Options()
	// This is the record of the set before it has run: it has the commands and the rules, but no results.
	blank := &record.Set{
		Set: set.Set, Topology: set.Topology, StartBalances: options.Start,
		Order: options.Order, Semantics: options.Semantics, Rules: rules,
	}
	return expect.NewFeasibility(blank, predicted)
}

func newPredictedSet(set *plan.Set, rules outcome.Rules, predicted *oracle.Expectation) *predictedSet {
	s := &predictedSet{
		set:         set,
		feasibility: feasibilityOf(set, rules, predicted),
		itemsByName: set.Topology.ItemsByName(),
		byKey:       map[resultKey]*predictedResult{},
	}

	const noHeader = false
	printed, _ := csv.NewReader(strings.NewReader(predicted.CSV(noHeader))).ReadAll() // encoding/csv has written it
	for _, cells := range printed {
		// cells[0] is the set number.
		result := &predictedResult{check: cells[1], target: cells[2], expected: cells[3]}
		s.results = append(s.results, result)
		s.byKey[resultKey{result.check, result.target}] = result
	}
	return s
}

// isWrong reports whether no correct bank meets a row.
func (s *predictedSet) isWrong(row *testset.Expectation) bool {
	return s.feasibility.Impossible(row) != "" && (s.wider == nil || s.wider.Impossible(row) != "")
}

// unlisted returns the predicted results that have no row in the file.
func (s *predictedSet) unlisted() []*predictedResult {
	return lists.Filtered(s.results, func(result *predictedResult) bool { return !result.listed })
}

// withNodes returns a row of the file with each role, such as c1.leader, replaced by the node that has it in this set.
func (s *predictedSet) withNodes(row *fileRow) *testset.Expectation {
	return new(row.written.Under(&s.set.Set, s.set.Topology, nil))
}

// updateRows updates the expected file's rows for this set. It adjusts line numbers that have shifted, corrects results
// that no correct bank gives, and moves rows whose command is gone to an edited form of that command.
func (s *predictedSet) updateRows(rows []*fileRow) {
	s.hasRows = len(rows) > 0
	s.followShiftedLines(rows)
	s.followShiftedRepeats(rows)

	var withoutCommand []*fileRow
	for _, row := range rows {
		switch wasShifted := row.newTarget != row.written.Target; {
		case row.whyStale != "":
			withoutCommand = append(withoutCommand, row)
		case !wasShifted && rowkind.IsPredicted(row.written.Check):
			s.correctIfWrong(row)
		}
	}
	s.followEditedCommands(withoutCommand)
}

// correctIfWrong gives a row the right result, if it has none or no correct bank meets it. It also marks the predicted
// results that the row stands for as listed.
func (s *predictedSet) correctIfWrong(row *fileRow) {
	written := s.withNodes(row)
	results := s.resultsFor(written)

	if hasNoResult := written.Conditions == nil; hasNoResult || s.isWrong(written) {
		results = s.correct(row, written, results)
	}
	for _, result := range results {
		result.listed = true
	}
}

// correct gives a row the right result, or marks it as stale if there is none. written is the row with nodes in place
// of roles. results are the predicted results of the commands that the row names. Unless the row is about all
// commands, correct narrows it to one of them, and returns only that result.
func (s *predictedSet) correct(
	row *fileRow, written *testset.Expectation, results []*predictedResult,
) []*predictedResult {
	if possible := s.feasibility.Results(written); len(possible) > 0 {
		row.newExpected = strings.Join(possible, "|")
	} else {
		row.whyStale = "the read has no value: " + s.feasibility.Impossible(written)
	}
	if len(results) == 0 || written.TargetAll || !rowkind.Of(written.Check).Target.NamesCommands() {
		return results
	}

	// The target may now name several commands, or a line that may shift again. So narrow the row to one command, by
	// name. Prefer a command that has the result which the row asks for, and otherwise take the first.
	hasWrittenResult := func(result *predictedResult) bool { return result.expected == written.Expected }
	best := results[max(0, slices.IndexFunc(results, hasWrittenResult))]
	row.newTarget = best.target
	row.newExpected = best.expected
	return []*predictedResult{best}
}

// resultsFor returns the predicted results that a row of the file stands for.
func (s *predictedSet) resultsFor(row *testset.Expectation) (results []*predictedResult) {
	if result := s.byKey[resultKey{row.Check, withItemNumber(row.Target, s.itemsByName)}]; result != nil {
		return []*predictedResult{result}
	}

	for _, target := range s.feasibility.Targets(row) {
		if result := s.byKey[resultKey{row.Check, target}]; result != nil {
			results = append(results, result)
		}
	}
	return results
}
