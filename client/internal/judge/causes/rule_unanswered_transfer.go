package causes

import "paxbank/client/internal/judge/lists"

func init() {
	register(rule{name: "unanswered_transfer", rank: rankUnanswered, find: findUnansweredCommits})
}

// executedWithoutMajority is the pattern of a transfer that could not commit, and has changed both balances.
var executedWithoutMajority = &pattern{mistake: commitWithoutMajority, sender: -1, receiver: 1}

// findUnansweredCommits decides from the final balances which transfers without an answer took effect. That is a
// mistake only for a transfer that never had a majority.
func findUnansweredCommits(e *evidence, known *theory) (found []explanation) {
	d := clusterDiscrepancy(e, known)
	flips := flipTerms(e, known, d)
	wanted := change{}
	for _, flip := range flips {
		for item := range flip.change {
			wanted[item] = d.off[item]
		}
	}

	tookEffect, _ := lists.Choose(changesOf(flips), wanted, maxSteps)
	for k := range tookEffect {
		calls := []int{flips[k].transfer}
		switch {
		case !tookEffect[k]:
		case claimNeverHadMajority(e, calls[0]) == "":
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
