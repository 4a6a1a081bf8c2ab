package diagnosis

// This file settles the transfers that got no answer. They count as failed at first. Say such a transfer sends 3 from
// item 1 to item 2, and these items end off by -3 and +3. Then the transfer has taken effect, and its outcome is
// flipped: from now on it counts as committed. That is a mistake only if the transfer never had a majority.

func init() {
	register(rule{name: "unanswered_transfer", rank: rankUnanswered, find: findUnansweredCommits})
}

// executedWithoutMajority is the pattern of a transfer that could not commit, and has changed both balances.
var executedWithoutMajority = &pattern{mistake: commitWithoutMajority, senderFactor: -1, receiverFactor: 1}

// findUnansweredCommits returns an explanation for each unanswered transfer that the final balances show to have taken
// effect. known has the mistakes that earlier rules have found.
func findUnansweredCommits(e *evidence, known *theory) (found []explanation) {
	diff := clusterDiscrepancy(e, known)
	flips := flipTerms(e, known, diff) // for each unanswered transfer, how its other outcome would change the balances

	// Choose the flips that add up to the errors of their items. Errors in other items are left to later rules.
	for _, group := range connectedGroups(flips, diff.off) {
		chosen, _, _ := anySubset(changesOf(group), errorsOfItems(group, diff.off), maxSearchSteps)
		for k, isChosen := range chosen {
			if isChosen {
				found = append(found, explainUnansweredCommit(e, group[k].transfer))
			}
		}
	}
	return found
}

// explainUnansweredCommit returns the explanation of an unanswered transfer that has taken effect. If its clusters had
// majorities at some time after it was sent, it may rightly have committed, and the explanation names no mistake.
func explainUnansweredCommit(e *evidence, call int) explanation {
	calls := []int{call}
	if hadMajorities := claimNeverHadMajority(e, call) == ""; hadMajorities {
		return explanation{flipped: calls}
	}

	expl := fit{pattern: executedWithoutMajority, calls: calls}.blaming(commitWithoutMajority)
	expl.provenCalls = calls
	expl.claims = []claim{claimNeverHadMajority} // the report then says which nodes were down
	return expl
}
