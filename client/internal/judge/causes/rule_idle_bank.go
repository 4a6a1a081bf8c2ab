package causes

import "paxbank/client/outcome"

func init() { register(rule{name: "idle_bank", rank: rankIdleBank, find: findIdleBank}) }

// findIdleBank explains all wrong answers of a bank that has executed nothing at all, although it should have from the
// start of the set.
func findIdleBank(e *evidence, known *theory) (found []explanation) {
	hasBetterReason := known.has(brokenAnswer) || known.has(nodeExits)
	if e.midflight() || hasBetterReason || !isIdle(e, known.model) {
		return nil
	}

	m := known.firstFound(nothingExecuted, notImplemented)
	if e.refuted[m] {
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
		if e.index.BatchOfCall(i) == 1 && m.rightAnswer(i).outcome.Succeeded() {
			shouldHaveBegun = true
		}
	}
	return shouldHaveBegun
}
