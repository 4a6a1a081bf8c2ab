package expect

import (
	"maps"
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/onnodes"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file decides whether a bank that has missed a row of the expected file has given another right result. Say an
// item has 10, and two transfers of 8 from it are sent at once. The row wants the first to commit, but either may.

// hasOtherRightResult reports whether the bank has missed a row with a result that the oracle allows too.
//
// A result that follows from an earlier wrong outcome does not count. Otherwise a bank that refuses every transfer
// would earn the points of all transfers that might have met a lock.
func (c *rowChecker) hasOtherRightResult(row *testset.Expectation) bool {
	// In a bank that was stuck, the timeouts are its own fault, so they excuse nothing.
	if c.ev.Predicted == nil || indexed.FoundStuck(c.ev.Set) {
		return false
	}

	switch row.Check {
	case testset.CheckOutcome, testset.CheckValue:
		positions := c.calls().namedBy(row)
		meetsRowOrIsRight := func(position int) bool {
			return compareCall(c.ev, row, position) == result.Pass || c.callIsRight(position)
		}
		return len(positions) > 0 && lists.All(positions, meetsRowOrIsRight)

	case testset.CheckBalance:
		return c.balancesAreRight(row)
	}
	return false
}

// callIsRight reports whether a correct bank may answer the call at a position as this bank did, and no earlier wrong
// outcome has affected the call's items.
func (c *rowChecker) callIsRight(position int) bool {
	call := &c.ev.Set.Calls[position]
	if hasCommand := position < len(c.ev.Index.CommandOfCall); !hasCommand || call.NotOffered() {
		return false
	}

	for _, item := range call.Command.Items() {
		if line, affected := c.firstWrongLines()[item]; affected && line < call.Command.Line {
			return false
		}
	}

	command := c.ev.Index.CommandOfCall[position]
	return c.ev.Allows(c.strictPrediction(), command) || c.ev.NoBankCouldFinish(command)
}

// balancesAreRight reports whether a correct bank may have the balances with which nodes miss a row, and no wrong
// outcome has affected the row's item.
func (c *rowChecker) balancesAreRight(row *testset.Expectation) bool {
	_, affected := c.firstWrongLines()[row.Item]
	someNodeAnswered := slices.ContainsFunc(nodesOfRow(c.ev, row), (*record.Node).Complete)
	if affected || !someNodeAnswered {
		return false
	}

	// A balance that is not predicted is left to the invariants, whose failure costs all points.
	return lists.All(nodesThatMiss(c.ev, row), func(node *record.Node) bool {
		allowed, isPredicted := c.strictPrediction().Balance(node.ID, row.Item)
		return !isPredicted || allowed.Contains(c.ev.Index.Balance(node, row.Item))
	})
}

// predictWithUnavoidableTimeouts returns the prediction that allows any outcome only for the commands that no bank
// could finish in time. The usual prediction, ev.Predicted, allows any outcome for every late command, which would let
// a slow bank earn points. The evidence must have a prediction.
func predictWithUnavoidableTimeouts(ev *onnodes.Evidence) *oracle.Expectation {
	lateCommands := ev.Predicted.LateCommands
	unavoidable := maps.Clone(lateCommands)
	maps.DeleteFunc(unavoidable, func(command int, _ bool) bool { return !ev.NoBankCouldFinish(command) })

	if len(unavoidable) == len(lateCommands) {
		return ev.Predicted.Oracle
	}
	return ev.PredictWithLateCommands(unavoidable).Oracle
}
