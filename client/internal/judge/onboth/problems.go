package onboth

import (
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// CheckProblems reports what kept the set from running as written. A wait that timed out does not
// make the set unknown: the checks that depend on it are, unless the state at the end is
// right anyway.
func CheckProblems(set *record.Set) []finding.Finding {
	var out []finding.Finding
	for i := range set.Problems {
		p := &set.Problems[i]
		c := finding.New(KindProblem, result.Unknown, finding.Words("run as written"), finding.Words("problem"), "%s", p.Text).Titled("%s", strings.Join(slices.Concat(p.Clusters, p.Nodes), ","))
		c.Problem, c.Nodes = p, p.Nodes
		switch p.Kind {
		case record.NoLeader, record.NotIdle, record.NotIdleAtEnd, record.NotCaughtUp, record.NoStepDown, record.Unimplemented:
			if !p.Disturbed {
				c.Verdict, c.Remark = result.Pass, true
			}
		}
		if indexed.ShowsStuck(p) {
			c.Kind, c.Verdict, c.Remark = KindStuck, result.Fail, false
			c.Wanted, c.Seen = finding.Words("a leader"), finding.Words("none")
		}
		if p.Kind == record.NoAnswer {
			c.Wanted, c.Rule = finding.Words("an answer"), sentence.WorkRule
		}
		if p.Reason == outcome.NoDecision {
			c.Wanted, c.Rule = finding.Words("an abort"), sentence.RuleAbort
		}
		if p.Reason == outcome.OpenTransactions && p.Watched > 0 {
			c.Wanted, c.Seen, c.Rule = finding.Words("finished"), finding.Words("still open"), sentence.RuleFinish
		}
		if p.Kind == record.NotCaughtUp && p.Watched > 0 {
			c.Wanted, c.Seen, c.Rule = finding.Words("caught up"), finding.Words("behind"), sentence.ReplicaRule
		}
		out = append(out, c)
	}
	return out
}

// NotComparable returns the finding of a set that has no prediction.
func NotComparable(format string, args ...any) *finding.Finding {
	return new(finding.New(kindNotComparable, result.Unknown, finding.Words("run as written"), finding.Words("not comparable"), format, args...))
}
