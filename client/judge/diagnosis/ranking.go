package diagnosis

import "slices"

// This file runs the rules. Each rule looks for one kind of mistake in the evidence of a failed set, and returns
// explanations: a mistake, with the parts of the record that it accounts for.
//
// The order matters. If a doubled debit is found first, a later "insufficient funds" is seen to follow from it, and is
// not reported as a second mistake.

// rule finds one kind of mistake.
type rule struct {
	// name is also the name of the rule's file, rule_NAME.go, and of its scenario, testdata/NAME.txt.
	name string
	rank rank
	// find returns an explanation for each place at which it sees its mistake. known has what the rules of earlier
	// ranks have found. It changes neither of its arguments.
	find func(e *evidence, known *theory) []explanation
}

// rank says when a rule runs. A rule sees what the rules of earlier ranks have found, and nothing of the rules of its
// own rank. So what can explain other symptoms comes first.
type rank int

const (
	// rankObserved is for what the runner has seen directly, such as a process that has ended.
	rankObserved rank = iota

	// The next ranks explain balances. All nodes of a cluster may have come back wrongly, so rankRecovery comes before
	// what the replicas of a cluster share.
	rankRecovery
	rankUnanswered // which transfers without an answer took effect
	rankStart      // balances that were wrong from the start
	rankTransfers  // transfers that changed a whole cluster wrongly
	rankReplicas   // single nodes that still differ

	// The next ranks explain the answers that are still wrong, given those balances.
	rankAnswers
	rankNotExecuted
	rankFinalReads

	// The last ranks are for symptoms that mostly follow from an earlier mistake.
	rankLeftovers
	rankProblems

	numberOfRanks
)

// rules has the registered rules, by rank.
var rules [numberOfRanks][]rule

// register adds a rule. Each rule's file calls it once, from its init function.
func register(r rule) { rules[r.rank] = append(rules[r.rank], r) }

// explainBalances runs the rules up to those that explain balances, and returns the mistakes that they find.
func explainBalances(e *evidence) *theory {
	if !e.replayable {
		return &theory{evidence: e}
	}
	return applyRules(e, newTheory(e), rules[:rankReplicas+1])
}

// explainTheRest runs the remaining rules, and returns all mistakes. ofBalances is the result of explainBalances.
func explainTheRest(e *evidence, ofBalances *theory) *theory {
	known := *ofBalances
	known.evidence = e
	known.replay = replayAsRecorded(e, &known) // which answers are wrong depends on e.anyOrder
	return generalise(e, applyRules(e, &known, rules[rankReplicas+1:]))
}

// applyRules runs some rules in the order of their ranks, and returns the known mistakes with those that they find.
func applyRules(e *evidence, known *theory, byRank [][]rule) *theory {
	for _, sameRank := range byRank {
		var found []explanation
		for _, r := range sameRank {
			found = slices.Concat(found, r.find(e, known))
		}
		known = known.with(found...)
	}
	return known
}
