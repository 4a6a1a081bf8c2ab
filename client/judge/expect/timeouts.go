package expect

import (
	"paxbank/client/input/testset"
	"paxbank/client/judge/onnodes"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file decides whether a bank may have missed a row of the expected file only because the machine was slow. For
// example, a row wants an item to end with 7, its transfer of 3 times out without effect, and the item ends with 10.
//
// It compares two predictions of what a correct bank may give:
//
//	ev.PredictedWithoutTimeouts  every command ends before its deadline
//	ev.Predicted                 the commands that were late in this run may have any outcome

// timeoutExplains reports whether a row has failed only because of a timeout. A correct bank can have this result if it
// is slow, but not if every command ends in time. Such a row is unknown, and earns no points.
func (c *rowChecker) timeoutExplains(row *testset.Expectation) bool {
	explains := judgings[row.Check].timeout
	return explains != nil && c.ev.Predicted != nil && explains(c, row)
}

func (c *rowChecker) timeoutExplainsAnswers(row *testset.Expectation) bool {
	ev := c.ev
	return lists.All(c.calls().namedBy(row), func(position int) bool {
		if hasCommand := position < len(ev.Index.CommandOfCall); !hasCommand {
			return false
		}
		fails := compareCall(ev, row, position) == result.Fail
		return !fails || timeoutExplainsAnswer(ev, row, ev.Index.CommandOfCall[position])
	})
}

func (c *rowChecker) timeoutExplainsBalances(row *testset.Expectation) bool {
	return lists.All(nodesThatMiss(c.ev, row), func(node *record.Node) bool {
		return timeoutExplainsBalance(c.ev, node, row.Item)
	})
}

// timeoutExplainsViews reports whether some command was late, and fewer views (elections) would have met a row.
// Whatever delays a command until its deadline can also cause elections. It never prevents one.
func (c *rowChecker) timeoutExplainsViews(row *testset.Expectation) bool {
	hadTimeouts := len(c.ev.Predicted.LateCommands) > 0
	for fewer := range countViews(c.ev.Set, row) {
		if row.Holds(float64(fewer)) {
			return hadTimeouts
		}
	}
	return false
}

// timeoutExplainsAnswer reports whether the command at a position may have missed a row because it was late itself, or
// because another command was.
func timeoutExplainsAnswer(ev *onnodes.Evidence, row *testset.Expectation, command int) bool {
	if wasLate := ev.Predicted.LateCommands[command]; wasLate {
		return true
	}
	if answerIsRight := ev.Allows(ev.Predicted.Oracle, command); !answerIsRight {
		return false
	}

	// The answer is right. Either only a timeout makes it right, or the command may have met the row without one.
	needsTimeout := !ev.Allows(ev.PredictedWithoutTimeouts, command)
	hadTimeouts := len(ev.Predicted.LateCommands) > 0
	couldHaveMetRow := hadTimeouts && mayMeet(row, &ev.PredictedWithoutTimeouts.Commands[command])
	return needsTimeout || couldHaveMetRow
}

// timeoutExplainsBalance reports whether an item's balance on a node is impossible without timeouts, and possible with
// the late commands or the timed-out waits of this run.
func timeoutExplainsBalance(ev *onnodes.Evidence, node *record.Node, item int64) bool {
	balance := ev.Index.Balance(node, item)
	withoutTimeouts, isPredicted := ev.PredictedWithoutTimeouts.Balance(node.ID, item)
	if !isPredicted || withoutTimeouts.Contains(balance) {
		return false
	}

	withLateCommands, _ := ev.Predicted.Oracle.Balance(node.ID, item)
	timedOutWait := ev.ExcusingProblem(ev.Index.ClusterOfNode[node.ID], node)
	return withLateCommands.Contains(balance) || timedOutWait != nil
}
