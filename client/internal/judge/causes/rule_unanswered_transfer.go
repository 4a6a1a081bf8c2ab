package causes

import "paxbank/client/internal/judge/lists"

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for. The parameter
// known, a theory, has what earlier rules have found.
//
// This rule settles the transfers without an answer, which count as failed at first. Say such a transfer sends 3 from
// item 1 to item 2, and these end off by -3 and +3. Then the transfer is flipped: from now on it counts as committed.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() {
	register(rule{name: "unanswered_transfer", rank: rankUnanswered, find: findUnansweredCommits})
}

// executedWithoutMajority is the pattern of a transfer that could not commit, and has changed both balances.
var executedWithoutMajority = &pattern{mistake: commitWithoutMajority, senderError: -1, receiverError: 1}

// findUnansweredCommits decides from the final balances which transfers without an answer took effect. That is a
// mistake only for a transfer that never had a majority.
func findUnansweredCommits(e *evidence, known *theory) (found []explanation) {
	d := clusterDiscrepancy(e, known)
	flips := flipTerms(e, known, d) // for each unanswered transfer, how its flip would change the balances
	wanted := change{}
	for _, flip := range flips {
		for item := range flip.change {
			wanted[item] = d.off[item]
		}
	}

	// Choose the flips that add up to the errors of their items.
	tookEffect, _ := lists.Choose(changesOf(flips), wanted, maxSteps)
	for k := range tookEffect {
		calls := []int{flips[k].transfer}
		switch {
		case !tookEffect[k]:
		case claimNeverHadMajority(e, calls[0]) == "": // it had majorities, so it may rightly have committed
			found = append(found, explanation{flipped: calls})
		default:
			x := fit{pattern: executedWithoutMajority, calls: calls}.blaming(commitWithoutMajority)
			x.provenCalls = calls
			x.claims = []claim{claimNeverHadMajority}
			found = append(found, x)
		}
	}
	return found
}
