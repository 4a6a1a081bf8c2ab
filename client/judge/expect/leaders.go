package expect

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/testset"
	"paxbank/client/judge/onnodes"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/witness"
	"paxbank/client/record"
)

// This file excuses a row of the expected file that was written for other leaders than the bank has elected.
//
// For example, a set has the command LF, which stops whichever node leads. The expected file assumes that n1 leads, so
// it has a row that says "n1 keeps the old balance". A bank may just as well elect n2. Then LF stops n2, n1 gets the
// new balance, and the row is missed. The row earns its points if both of these hold:
//
//  1. The bank's result is right for the leaders that it has elected.
//  2. A correct bank that has the assumed leaders can meet the row. So a mistaken row is not excused.

// assumesOtherLeaders reports whether the bank has missed a row of the expected file only because it elected other
// leaders than the row assumes: its own result is right, and a correct bank with other leaders meets the row. It is
// false without a prediction, or if the bank names no leaders.
func (c *rowChecker) assumesOtherLeaders(row *testset.Expectation) bool {
	excuses := judgings[row.Check].otherLeaders
	return excuses != nil && c.ev.Predicted != nil && !hidesItsLeaders(c.ev.Set) && excuses(c, row)
}

// resultAssumesOtherLeaders is assumesOtherLeaders for a kind of row that is predicted.
func (c *rowChecker) resultAssumesOtherLeaders(row *testset.Expectation) bool {
	meetsRow := func(assumed *Feasibility) bool {
		set := assumed.set
		withNodes := row.Under(&set.Set, set.Topology, set.Leaders) // replaces roles such as c1.leader by nodes
		return assumed.searchForMissedRow(&withNodes) == witness.Found
	}
	return c.hasOtherRightResult(row) && slices.ContainsFunc(c.underAssumedLeaders(), meetsRow)
}

// viewsAssumeOtherLeaders reports whether a row about the number of views (reported elections) is missed only because
// of which nodes led. For example, F(n1) causes a second election only if n1 leads, and the row counts on that.
func (c *rowChecker) viewsAssumeOtherLeaders(row *testset.Expectation) bool {
	set := c.ev.Set
	if set.NoViews { // the bank reports no views
		return false
	}

	actual := c.feasibility()
	assumed := c.underAssumedLeaders()[0] // the usual assumption: the first live node of each cluster leads

	rightCounts := actual.rightViewCounts(row)
	rightCounts.Lo -= int64(unreportedViews(set, row)) // a bank need not report its first election
	countIsRight := rightCounts.Contains(int64(countViews(set, row)))

	leadersMatter := assumed.viewCountAlwaysMeets(row) && !actual.viewCountAlwaysMeets(row)
	return countIsRight && leadersMatter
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

// predictUnderAssumedLeaders predicts the set again for each choice of initial leaders that the author of an expected
// file can have assumed. A new bank has one choice, its first live nodes. A bank that continues from an earlier set can
// have any leaders. The evidence must have a prediction.
func predictUnderAssumedLeaders(ev *onnodes.Evidence, options oracle.Options) (byChoice []*Feasibility) {
	testSet := &ev.Set.Set

	// Each choice has one leader for each cluster.
	choices := testSet.Elections(ev.Set.Topology)
	if isNewBank := ev.Set.StartBalances == nil; isNewBank {
		choices = choices[:1]
	}

	for _, leaders := range choices {
		// A command such as F(c1.leader) means another node now.
		set := *ev.Set
		set.Set.Commands = testSet.Reelected(set.Topology, ev.Set.Leaders, leaders)
		set.Leaders = leaders

		options.Leaders = leaders

		// The nodes that failed and the transfers that committed in the real run say nothing about this imagined one.
		options.FailedNodes = nil
		options.Commits = nil

		predicted, _ := oracle.Expect(&set.Set, set.Topology, options) // the oracle has accepted the set before
		byChoice = append(byChoice, NewFeasibility(&set, predicted))
	}
	return byChoice
}

// predictBeforeRun is predictUnderAssumedLeaders for a bank that moves items as the set tells it to.
func predictBeforeRun(ev *onnodes.Evidence) []*Feasibility {
	start := record.Set{Topology: ev.Set.Topology, StartOwners: ev.Set.StartOwners}

	options := ev.OracleOptions()
	options.Owners = start.Owners()
	options.Ran = false
	return predictUnderAssumedLeaders(ev, options)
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
