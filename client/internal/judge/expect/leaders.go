package expect

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/oracle"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// An expected file is written for certain leaders, but a bank may elect any node. Say that a file assumes that n1
// leads, and expects n1 to be behind after LF. A bank that has elected n2 leaves n2 behind instead. The row keeps its
// points if the bank did right under its own leaders, and a correct bank meets the row under the assumed ones.
//
// A row of that file asks for one result of a test set. The command LF stops whichever node leads. A view is the report
// of an election. The oracle predicts, from the commands of a test set alone, which results a correct bank may give. A
// Prospect says which rows a correct bank can meet.

// assumesOtherLeaders reports whether the bank has missed a row of the expected file only because it elected other
// leaders than the row assumes: its own result is right, and a correct bank with other leaders meets the row. It is
// false without a prediction, or if the bank names no leaders.
func (c *rowChecker) assumesOtherLeaders(row *testset.Expectation) bool {
	if c.ev.Predicted == nil || hidesItsLeaders(c.ev.Set) {
		return false
	}
	if row.Check == testset.CheckViews {
		return c.viewsAssumeOtherLeaders(row)
	}

	meetsRow := func(assumed *Prospect) bool {
		set := assumed.set
		withNodes := row.Under(&set.Set, set.Topology, set.Leaders) // replaces roles such as c1.leader by nodes
		return assumed.searchToExcuse(&withNodes) == witness.Found
	}
	return c.hasOtherRightResult(row) && slices.ContainsFunc(c.otherLeaders(), meetsRow)
}

// viewsAssumeOtherLeaders reports whether a row about the number of views is missed only because of which nodes led.
// The bank's count is right for its own leaders, and the row is sure to be met if the first choice of assumed leaders
// had led, but not with the bank's own.
func (c *rowChecker) viewsAssumeOtherLeaders(row *testset.Expectation) bool {
	set := c.ev.Set
	if set.NoViews { // the bank reports no views
		return false
	}

	rightCounts := c.prospect().possibleViews(row)
	rightCounts.Lo -= int64(unreportedViews(set, row)) // a bank need not report its first election
	countIsRight := rightCounts.Contains(int64(countViews(set, row)))

	return countIsRight && c.otherLeaders()[0].alwaysHasViews(row) && !c.prospect().alwaysHasViews(row)
}

// hidesItsLeaders reports whether a wait for a leader has timed out, and an LF has found no leader to stop. A bank must
// gain nothing from naming no leader.
func hidesItsLeaders(set *record.Set) bool {
	lackedLeader := slices.ContainsFunc(set.Problems, func(p record.Problem) bool { return p.Kind == record.NoLeader })
	stoppedNobody := slices.ContainsFunc(set.Events, func(event record.Event) bool {
		return event.Kind == record.LeaderFailed && event.Nodes == nil
	})
	return lackedLeader && stoppedNobody
}

// prospectsUnderAssumedLeaders predicts the set again for each choice of initial leaders that the author of an expected
// file can have assumed. A new bank has one choice, its first live nodes. A bank that continues from an earlier set can
// have any leaders. The evidence must have a prediction.
func prospectsUnderAssumedLeaders(ev *onnodes.Evidence) (prospects []*Prospect) {
	choices := ev.Set.Set.Elections(ev.Set.Topology)
	if isNewBank := ev.Set.StartBalances == nil; isNewBank {
		choices = choices[:1]
	}

	for _, leaders := range choices {
		set := *ev.Set
		set.Set.Commands = set.Set.Reelected(set.Topology, ev.Set.Leaders, leaders)
		set.Leaders = leaders

		options := ev.OracleOptions()
		options.Leaders = leaders
		options.FailedNodes = nil // these two describe the real run
		options.Commits = nil

		predicted, _ := oracle.Expect(&set.Set, set.Topology, options) // the oracle has accepted the set before
		prospects = append(prospects, NewProspect(&set, predicted))
	}
	return prospects
}

// describeLeaders says which leaders a bank has had, as in "n2 n4 n7 led at the start, LF in line 5 stopped n2".
func describeLeaders(set *record.Set) string {
	text := strings.Join(set.Leaders, " ") + " led at the start"
	for _, event := range set.Events {
		if event.Kind == record.LeaderFailed {
			text += fmt.Sprintf(", LF in line %d stopped %s", event.Line, strings.Join(event.Nodes, " "))
		}
	}
	return text
}
