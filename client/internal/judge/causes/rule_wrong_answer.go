package causes

import (
	"paxbank/client/internal/judge/lists"
	"paxbank/client/outcome"
	"paxbank/client/testset"
)

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for. The parameter
// known, a theory, has what earlier rules have found, and a model: a bank without replicas that replays the set with
// these mistakes.
//
// This rule is about answers that do not fit the balances of the model. Say a transfer of 4 is refused for lack of
// money although the model's sender has 6. If the answering node is known to have wrong balances, the refusal follows
// from that mistake. Otherwise it is a mistake of its own.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() { register(rule{name: "wrong_answer", rank: rankAnswers, find: findWrongAnswers}) }

// findWrongAnswers explains the answers that a right bank would not give with the balances of the model. It leaves the
// calls that were simply not executed to findUnexecutedCalls.
func findWrongAnswers(e *evidence, known *theory) (found []explanation) {
	reads := &readNamer{evidence: e, theory: known}
	for _, call := range unexplainedAnswers(e, known) {
		m := earlierMistakeBehind(e, known, call)
		if m == nil {
			m = mistakeOfAnswer(e, known, reads, call)
		}
		if m != nil {
			found = append(found, answerExplanation(m, call))
		}
	}
	return found
}

// unexplainedAnswers returns the calls with a wrong answer that a theory blames on no mistake. It leaves out the calls
// before which the runner had given up, since they show nothing of the bank.
func unexplainedAnswers(e *evidence, t *theory) []int {
	return lists.Filtered(t.model.wrongAnswers, func(call int) bool {
		c := e.call(call)
		neverSent := c.Outcome == outcome.Unknown && c.Attempts == 0 && c.Start > 0 && c.End == c.Start
		return t.mistakeOfAnswer[call] == nil && !neverSent
	})
}

// earlierMistakeBehind returns a known mistake that also explains the wrong answer to a call, or nil. That is an error
// in the same transfer, a wrong balance of its item, or a wrong state of the node that has answered.
func earlierMistakeBehind(e *evidence, known *theory, call int) *mistake {
	if errors := known.errorsOfCall[call]; errors != nil && errors[0].mistake != wrongBalance {
		return errors[0].mistake
	}

	c := e.call(call)
	m := known.model
	isOverdraft := c.Outcome == outcome.Committed && !m.isFunded(call)
	dependsOnBalance := c.Outcome == outcome.Value || c.Outcome == outcome.InsufficientFunds || isOverdraft

	// The record does not show since when a balance is wrong. But nothing excuses an overdraft of the start balance.
	item := c.Command.Items()[0]
	changedBefore := len(m.history[item]) > 0 && m.history[item][0].after <= call
	mayBeWrongAlready := changedBefore || !isOverdraft
	if blamed := known.mistakeOfItem[item]; blamed != nil && dependsOnBalance && mayBeWrongAlready {
		return blamed
	}

	for _, x := range known.explanations {
		// Later errors may have cancelled the one that the node had in this item, so any error of the node counts.
		errors := x.nodeErrors[c.Node]
		if len(errors) > 0 && dependsOnBalance {
			return x.mistake
		}
		fundedOnNode := m.senderBalance(call)+errors[c.Command.From] >= c.Command.Amount
		if c.Outcome.GivenUp() && m.isFunded(call) != fundedOnNode {
			return x.mistake
		}
	}
	return nil
}

// mistakeOfAnswer returns the mistake that the wrong answer to a call shows by itself. It returns nil if the call
// should have been executed and was not.
func mistakeOfAnswer(e *evidence, known *theory, reads *readNamer, call int) *mistake {
	c := e.call(call)
	conditions := e.preconditionsOf(call)
	shouldSucceed := known.model.rightAnswer(call).outcome.Succeeded()
	if c.Kind == "move" && shouldSucceed {
		return mistakeOfRefusedMove(e, call)
	}

	switch c.Outcome {
	case outcome.Value:
		return reads.mistakeOfCall(call)
	case outcome.Invalid:
		return validRefused
	case outcome.Committed:
		return mistakeOfCommit(known, conditions)
	case outcome.InsufficientFunds:
		return mistakeOfInsufficientFunds(known.model, call, conditions)
	}

	if c.Command.Level == testset.Eventual && !conditions.ownMajority {
		return eventualReadRefused
	}
	clusterDoesNotWork := c.Outcome == outcome.Unavailable && conditions.ownMajority
	if shouldSucceed || clusterDoesNotWork || e.index.TimedOut(c) {
		return nil
	}
	return wrongOutcome
}

// mistakeOfCommit returns the mistake of a transfer that has committed and should not have. If it was invalid, that is
// the mistake. If a cluster had no majority, it is a commit without one, or that nodes ignore being failed if that is
// known. Otherwise it is an overdraft.
func mistakeOfCommit(known *theory, conditions preconditions) *mistake {
	switch {
	case !conditions.valid:
		return invalidExecuted
	case !conditions.ownMajority || !conditions.otherMajority:
		return known.firstFound(commitWithoutMajority, failureIgnored)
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
