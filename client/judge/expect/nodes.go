package expect

import (
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/onnodes"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/result"
	"paxbank/client/record/speed"
	"paxbank/client/support/lists"
)

// This file checks the rows of the expected file for a bank whose nodes report their answers and state. It first takes
// each row literally, and then reconsiders the rows that the bank has missed.
//
// For example, item 1 has 10, and two transfers of 8 from it are sent at once. A row wants the first to commit, and the
// bank commits the second. Both results are right, so the row is excused and earns its points.

// OnNodes returns one finding for each row, for a set that ran on nodes.
func OnNodes(ev *onnodes.Evidence, rows []testset.Expectation) (findings []finding.Finding) {
	checker := newRowChecker(ev)
	for i := range rows {
		f := judgings[rows[i].Check].onNodes(checker, &rows[i])
		if f.Verdict != result.Pass {
			checker.reconsider(&f)
		}
		findings = append(findings, f)
	}
	return findings
}

// rowChecker compares rows with a set that ran on nodes. Its functions compute, on first use, what many rows share.
type rowChecker struct {
	ev *onnodes.Evidence

	calls               func() *callFinder
	figures             func() speed.Figures
	feasibility         func() *Feasibility        // what correct banks can make of the set
	underAssumedLeaders func() []*Feasibility      // the same under the leaders that an expected file may assume
	beforeRun           func() []*Feasibility      // the same again, without knowing how the moves have come out
	strictPrediction    func() *oracle.Expectation // see predictWithUnavoidableTimeouts
	firstWrongLines     func() map[int64]int       // by item: the first wrong outcome that may have affected it
}

func newRowChecker(ev *onnodes.Evidence) *rowChecker {
	newFeasibility := func() *Feasibility { return NewFeasibility(ev.Set, ev.PredictedWithoutTimeouts) }
	return &rowChecker{
		ev:                  ev,
		calls:               lists.Lazy(func() *callFinder { return newCallFinder(ev.Set) }),
		figures:             lists.Lazy(func() speed.Figures { return speed.FiguresOf(*ev.Set) }),
		feasibility:         lists.Lazy(newFeasibility),
		underAssumedLeaders: lists.Lazy(func() []*Feasibility { return predictUnderAssumedLeaders(ev, ev.OracleOptions()) }),
		beforeRun:           lists.Lazy(func() []*Feasibility { return predictBeforeRun(ev) }),
		strictPrediction:    lists.Lazy(func() *oracle.Expectation { return predictWithUnavoidableTimeouts(ev) }),
		firstWrongLines:     lists.Lazy(ev.FirstWrongLines),
	}
}

// reconsider revises the finding of a row that the bank has missed. The first case that applies decides:
//   - The bank's result is right too, and a correct bank can meet the row, perhaps with other leaders: the row passes.
//     If the search for such a bank gives up, the row is unknown.
//   - A timeout may be the reason: the row is unknown.
//   - No correct bank meets the row: it still fails, and the finding says that the row itself is wrong.
func (c *rowChecker) reconsider(f *finding.Finding) {
	row := f.Row
	if isAboutBorrowedItem(c.ev.Set, row) {
		return // paxbank's own warm-up has changed the item, so the oracle does not know its right balance
	}

	if c.hasOtherRightResult(row) {
		if decided := excuseIfMeetable(f, c.feasibility().searchForMissedRow(row)); decided {
			return
		}
	}

	switch {
	case c.assumesOtherLeaders(row):
		excuse(f, "; the row assumes other leaders than the bank elected: %s", describeLeaders(c.ev.Set))
	case f.Verdict != result.Fail: // it is unknown, and stays so
	case c.timeoutExplains(row):
		f.Verdict = result.Unknown
		f.Add("; but a command reached its deadline or a wait timed out, so a slow machine may be the reason")
	case c.noRightBankMeets(row):
		c.feasibility().markRowAsWrong(f)
	}
}

// noRightBankMeets reports whether a row is ruled out, and not only by whom this bank has elected or how its moves have
// come out.
func (c *rowChecker) noRightBankMeets(row *testset.Expectation) bool {
	rulesOut := func(other *Feasibility) bool {
		withNodes := row.Under(&other.set.Set, other.set.Topology, other.set.Leaders)
		return other.rulesOut(&withNodes)
	}
	return c.feasibility().rulesOut(row) && lists.All(c.beforeRun(), rulesOut)
}
