package causes

import "paxbank/client/outcome"

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for. The parameter
// known, a theory, has what earlier rules have found, and a model: a bank without replicas that replays the set with
// these mistakes.
//
// This rule gives a bank that does nothing one mistake, instead of one for each command.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() { register(rule{name: "idle_bank", rank: rankIdleBank, find: findIdleBank}) }

// findIdleBank explains all wrong answers of a bank that has executed nothing at all, although it should have from the
// start of the set.
func findIdleBank(e *evidence, known *theory) (found []explanation) {
	hasBetterReason := known.has(brokenAnswer) || known.has(nodeExits)
	if e.midflight() || hasBetterReason || !isIdle(e, known.model) {
		return nil
	}

	m := known.firstFound(nothingExecuted, notImplemented)
	if e.refuted[m] { // another set of the run has ruled it out
		return nil
	}
	for i, c := range e.set.Calls {
		if (answer{c.Outcome, c.Value}) != known.model.rightAnswer(i) {
			found = append(found, answerExplanation(m, i))
		}
	}
	return found
}

// isIdle reports whether no call was executed, although some call before the first fault command should have succeeded.
func isIdle(e *evidence, m *model) bool {
	shouldHaveBegun := false
	for i := range e.set.Calls {
		switch e.nodes.OutcomeOf(e.call(i)) {
		case outcome.Committed, outcome.Value, outcome.InsufficientFunds:
			return false
		}
		beforeFirstFault := e.index.BatchOfCall(i) == 1
		if beforeFirstFault && m.rightAnswer(i).outcome.Succeeded() {
			shouldHaveBegun = true
		}
	}
	return shouldHaveBegun
}
