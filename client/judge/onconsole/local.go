package onconsole

import (
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file revises the verdict of a set for a course with local execution. In such a course, each client has a server
// of its own. A transfer is called covered if its sender has the money. The sender's server executes it alone. The
// other servers learn of it at the next consensus, and no record says when that was.
//
// For example, A and B start with 10, and A sends 3 to B. A's server shows A with 7, while B's server may show B with
// 10 or with 13. So most balances cannot be judged. The set fails only for what no rules allow, such as an overdraft.

// UnderLocalExecution revises the results of a set for a course with local execution. predicted may be nil, and ev is
// nil unless the output of a console was judged.
//
// The set can pass in two ways, and any other set that does not fail is unknown:
//   - Every transfer had a majority, and the ordinary checks pass.
//   - No transfer had a majority, and each server shows the transfers of its own client.
func UnderLocalExecution(
	results finding.Results, set *record.Set, predicted *oracle.Expectation, ev *Evidence,
) finding.Results {
	failures := lists.Filtered(results.Findings, func(f finding.Finding) bool {
		return finding.Fails(f) && f.Kind.UnderAnyRules
	})
	if ev != nil {
		failures = slices.Concat(failures, checkNoOverdraft(ev), checkNoMoneyCreated(ev))
	}
	if len(failures) > 0 {
		results.Findings = failures
		return results
	}

	withMajority, withoutMajority := countTransfersByMajority(set, predicted)
	allHadMajority := withoutMajority == 0 // also without a prediction: the ordinary checks then decide
	noneHadMajority := withoutMajority > 0 && withMajority == 0

	ranLocally := false
	if noneHadMajority && ev != nil {
		ranLocally = passIfRanLocally(&results, ev)
	}

	canBeJudged := allHadMajority || ranLocally
	if canBeJudged && results.Verdict() != result.Fail {
		return results
	}

	// Any check that still fails assumes a replicated bank, so the set is only unknown.
	f := finding.Unknown(KindLocalExecution).Want("a replicated state").Got("local states").Titled("execution: local")
	f.Explain("in this course the sender's server executes a transfer alone if the sender has the money, " +
		"and the receiver learns of it at the next consensus; " +
		"the balances cannot be judged without knowing when that was")
	f.Permanent = withMajority > 0 && withoutMajority > 0 // such a set passes in neither way
	results.Findings = []finding.Finding{f}
	return results
}

// countTransfersByMajority counts the transfers of a set that had their majorities, and those that may have lacked one.
// Both counts are 0 if predicted is nil.
func countTransfersByMajority(set *record.Set, predicted *oracle.Expectation) (with, without int) {
	for position := range set.Set.Commands {
		switch {
		case predicted == nil || set.Set.Commands[position].Kind != testset.Transfer: // not counted
		case predicted.LacksQuorum(position):
			without++
		default:
			with++
		}
	}
	return with, without
}

// passIfRanLocally reports whether the printed balances show that each server has executed its own client's transfers.
// If so, it replaces the findings that assume a replicated bank by a pass. The findings about reads and about the rows
// of the expected file stay as they are.
func passIfRanLocally(results *finding.Results, ev *Evidence) bool {
	uncredited, fits := fitsLocalExecution(ev)
	if !fits {
		return false
	}

	results.Findings = lists.Filtered(results.Findings, func(f finding.Finding) bool {
		return f.Kind != finding.KindPredictedBalance && !f.Kind.AboutWitness()
	})
	pass := finding.Pass(KindLocalExecution).Want("transfers with enough money, executed alone").Got("as the course says")
	results.Add(pass.Titled("execution: local"))
	results.NotJudged(gap.LocalCredits, uncredited)
	return true
}
