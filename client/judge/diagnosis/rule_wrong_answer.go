package diagnosis

import (
	"cmp"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file explains the answers that do not fit the balances. Say a transfer of 4 is refused for lack of money,
// although its sender has 6 in the model, a replay of the set with the mistakes found so far. If the answering node is
// known to have wrong balances, the refusal follows from that mistake. Otherwise the refusal is a mistake of its own.

func init() { register(rule{name: "wrong_answer", rank: rankAnswers, find: findWrongAnswers}) }

// findWrongAnswers returns an explanation for each answer that a right bank would not give. known has the mistakes that
// earlier rules have found. The calls that were simply not executed are left to findUnexecutedCalls.
func findWrongAnswers(e *evidence, known *theory) (found []explanation) {
	classifier := &readClassifier{evidence: e, theory: known}
	for _, call := range unexplainedWrongAnswers(e, known) {
		m := earlierMistakeBehind(e, known, call)
		if m == nil {
			m = mistakeOfAnswer(e, known, classifier, call)
		}
		if m != nil {
			found = append(found, answerExplanation(m, call))
		}
	}
	return found
}

// unexplainedWrongAnswers returns the calls with a wrong answer that a theory blames on no mistake. It leaves out the
// calls before which the runner had given up, since they show nothing of the bank.
func unexplainedWrongAnswers(e *evidence, known *theory) []int {
	return lists.Filtered(known.replay.wrongAnswers, func(call int) bool {
		c := e.call(call)
		neverSent := c.Outcome == outcome.Unknown && c.Attempts == 0 && c.Start > 0 && c.End == c.Start
		return known.mistakeOfAnswer[call] == nil && !neverSent
	})
}

// earlierMistakeBehind returns a known mistake that also explains the wrong answer to a call, or nil.
func earlierMistakeBehind(e *evidence, known *theory, call int) *mistake {
	// The same transfer is known to have been misapplied.
	if errors := known.errorsOfCall[call]; errors != nil && errors[0].mistake != wrongBalance {
		return errors[0].mistake
	}

	c := e.call(call)
	replay := known.replay
	isOverdraft := c.Outcome == outcome.Committed && !replay.isFunded(call)
	dependsOnBalance := c.Outcome == outcome.Value || c.Outcome == outcome.InsufficientFunds || isOverdraft

	// The item that is read or debited is known to end wrong. The record does not show since when, so it may have been
	// wrong at this call. But that cannot excuse an overdraft of an item that no transfer had changed yet.
	item := c.Command.Items()[0]
	changedBefore := len(replay.history[item]) > 0 && replay.history[item][0].after <= call
	mayBeWrongAlready := changedBefore || !isOverdraft
	if blamed := known.mistakeOfItem[item]; blamed != nil && dependsOnBalance && mayBeWrongAlready {
		return blamed
	}

	// The node that has answered is known to have wrong balances.
	for _, expl := range known.explanations {
		// Later errors may have cancelled the node's error in this item, so an error in any item counts.
		errorsOfNode := expl.nodeErrors[c.Node]
		if len(errorsOfNode) > 0 && dependsOnBalance {
			return expl.mistake
		}

		// An "aborted" or "failed" names no reason. It counts if the node's error decides whether the sender can pay.
		fundedOnNode := replay.senderBalance(call)+errorsOfNode[c.Command.From] >= c.Command.Amount
		if c.Outcome.GivenUp() && replay.isFunded(call) != fundedOnNode {
			return expl.mistake
		}
	}
	return nil
}

// mistakeOfAnswer returns the mistake that the wrong answer to a call shows by itself. It returns nil if the call
// should have been executed and was not.
func mistakeOfAnswer(e *evidence, known *theory, classifier *readClassifier, call int) *mistake {
	c := e.call(call)
	conditions := e.preconditionsOf(call)
	shouldSucceed := known.replay.rightAnswer(call).outcome.Succeeded()
	if c.Kind == record.MoveCall && shouldSucceed {
		return mistakeOfRefusedMove(e, call)
	}

	switch c.Outcome {
	case outcome.Value:
		return classifier.mistakeOfCall(call)
	case outcome.Invalid:
		return validRefused
	case outcome.Committed:
		return mistakeOfCommit(known, conditions)
	case outcome.InsufficientFunds:
		return mistakeOfInsufficientFunds(known.replay, call, conditions)
	}

	// What is left are refusals that do not blame the money, and calls without an answer.
	if c.Command.Level == testset.Eventual && !conditions.ownMajority { // such a read needs no majority
		return eventualReadRefused
	}
	clusterDoesNotWork := c.Outcome == outcome.Unavailable && conditions.ownMajority
	if wasNotExecuted := shouldSucceed || clusterDoesNotWork || e.index.TimedOut(c); wasNotExecuted {
		return nil
	}
	return wrongOutcome // the call had to fail, but for another reason
}

// mistakeOfCommit returns the mistake of a transfer that has committed and should not have: it was invalid, a cluster
// had no majority, or the sender lacked the money.
func mistakeOfCommit(known *theory, conditions preconditions) *mistake {
	switch {
	case !conditions.valid:
		return invalidExecuted
	case !conditions.ownMajority || !conditions.otherMajority:
		// Nodes that ignore being failed still form a majority, and that is then no second mistake.
		return cmp.Or(known.firstFoundOf(failureIgnored), commitWithoutMajority)
	}
	return overdraft
}

// mistakeOfInsufficientFunds returns the mistake of a transfer that was wrongly refused for lack of money.
func mistakeOfInsufficientFunds(m *model, call int, conditions preconditions) *mistake {
	switch {
	case !conditions.ownMajority || !conditions.valid:
		return wrongOutcome
	case m.spendsWholeBalance(call):
		return refusesWholeBalance
	}
	return refusesFunded
}

// mistakeOfRefusedMove returns the mistake of a move that should have committed. It returns nil if the clusters did not
// work at all.
func mistakeOfRefusedMove(e *evidence, call int) *mistake {
	switch c := e.call(call); {
	case c.Reason == outcome.NotImplemented:
		return noShards
	case e.index.TimedOut(c) || c.Outcome == outcome.Unavailable:
		return nil
	}
	return notMoved
}
