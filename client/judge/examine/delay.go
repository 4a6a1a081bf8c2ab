package examine

import (
	"slices"

	"paxbank/client/judge/finding"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// DelayExplains reports whether a right bank could have all these findings if it had too little processor time. Each
// finding says that for itself.
func (j *Judgement) DelayExplains() bool {
	lacksCall := func(p record.Problem) bool { return p.LikelyKind() == record.Unimplemented }
	if slices.ContainsFunc(j.Set.Problems, lacksCall) {
		return false
	}

	failed := map[finding.Delay]bool{}
	for _, f := range lists.Filtered(j.Findings, finding.Fails) {
		failed[f.Delay] = true
	}

	// Nodes answer every command, so the one that was given up has a finding. A console may give it up silently.
	mayHaveGivenUp := failed[finding.Delayed] || j.Set.Console != nil
	differsWithoutReason := failed[finding.AfterDelay] && !mayHaveGivenUp
	return !failed[finding.NeverDelayed] && !differsWithoutReason
}

// onlyRefused reports whether a set on nodes has failed by a refused command, and by nothing that a delay could not
// explain too.
func (j *Judgement) onlyRefused() bool {
	isWrongRefusal := func(f finding.Finding) bool { return finding.Fails(f) && f.Seen.Outcome.Refused() }
	return j.Set.Console == nil && slices.ContainsFunc(j.Findings, isWrongRefusal) && j.DelayExplains()
}
