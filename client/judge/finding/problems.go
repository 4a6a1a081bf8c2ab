package finding

import (
	"slices"
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// remarkOnly are the kinds of problem that do not make a set unknown by themselves. Most are waits that timed out. The
// checks that depend on such a wait become unknown instead, unless the final state is right anyway.
var remarkOnly = []record.ProblemKind{
	record.NoLeader, record.NotIdle, record.NotIdleAtEnd, record.NotCaughtUp, record.NoStepDown, record.Unimplemented,
}

// CheckProblems returns a finding for each problem that kept a set from running as written. The finding fails if the
// runner has confirmed that the bank was stuck. Otherwise it is a remark, or unknown.
func CheckProblems(set *record.Set) (findings []Finding) {
	for i := range set.Problems {
		findings = append(findings, checkProblem(&set.Problems[i]))
	}
	return findings
}

// checkProblem returns the finding for something that kept a set from running as written, such as a wait that timed
// out:
//   - It fails if the runner has seen the bank stuck.
//   - It is a remark for the kinds in remarkOnly, unless the nodes were slow to answer or still making progress.
//   - It is unknown otherwise.
func checkProblem(problem *record.Problem) Finding {
	f := verdictOfProblem(problem)

	// Say more exactly what the runner has waited for.
	stuck := f.Kind == KindStuck
	switch {
	case stuck && problem.Kind == record.NotCaughtUp:
		f = f.Want("caught up").Got("behind")
		f.Rule = result.ReplicaRule
	case stuck && problem.Reason == outcome.OpenTransactions:
		f = f.Want("finished").Got("still open")
		f.Rule = result.RuleFinish
	case problem.Reason == outcome.NoDecision:
		f = f.Want("an abort")
		f.Rule = result.RuleAbort
	case problem.Answer != "":
		f = f.Want("executed").GotOutcome(problem.Answer)
		f.Rule = result.WorkRule
	case problem.Kind == record.NoAnswer:
		f = f.Want("an answer")
		f.Rule = result.WorkRule
	}

	f.Problem = problem
	f.Permanent = problem.Hidden
	f.Nodes = problem.Nodes
	if problem.Line > 0 {
		f.Lines = []int{problem.Line}
	}
	f.Explain("%s", problem.Text)
	return f.Titled("%s", strings.Join(slices.Concat(problem.Clusters, problem.Nodes), ","))
}

// verdictOfProblem returns the finding of a problem with its kind and verdict, and with general words for what was
// wanted and seen.
func verdictOfProblem(problem *record.Problem) Finding {
	switch {
	case indexed.ShowsStuck(problem):
		return Fail(KindStuck).Want("a leader").Got("none")
	case slices.Contains(remarkOnly, problem.Kind) && !problem.Disturbed:
		return Remark(KindProblem).Want("run as written").Got("problem")
	}
	return Unknown(KindProblem).Want("run as written").Got("problem")
}

// NotComparable returns the unknown finding of a set that cannot be compared with a prediction, for the given reason.
func NotComparable(reason error) Finding {
	f := Unknown(kindNotComparable).Want("run as written").Got("not comparable")
	f.Explain("%v", reason)
	return f
}
