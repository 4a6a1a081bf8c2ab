package onconsole

import (
	"fmt"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/result"
	"paxbank/client/judge/witness"
	"paxbank/client/record"
)

// This file has the entry points for judging a set that ran on a console.
//
// Check searches for a witness. QualifyPass then asks whether a pass proves enough, since right balances can also come
// from a bank that skips work. For example, a bank that does nothing has the right balances after (1, 2, 5) and
// (2, 1, 5).

// The checks that only consoles have.
var (
	// KindLocalExecution: the set fits a course in which servers execute transfers without consensus.
	KindLocalExecution = &finding.Kind{Source: result.SourceInvariant, Name: result.CheckRules, WhyUnknown: result.LocalExecution}
	// kindWitness: one execution explains the output. A failure has the kind of its reason instead; see
	// finding.NoWitness.
	kindWitness = &finding.Kind{Source: result.SourceOracle, Name: result.CheckWitness, WhyUnknown: result.OpenEvidence}
)

// Check gathers the evidence of a set that ran on a console, searches for an execution that explains it, and returns
// the findings. The evidence is nil if the oracle cannot predict the set.
func Check(set *record.Set) (*Evidence, finding.Results) {
	results := finding.Results{Findings: checkRanToEnd(set)}
	ranToEnd := len(results.Findings) == 0

	ev, err := gatherAndSolve(set, withSteps(WitnessSteps))
	if err != nil {
		results.Add(finding.NotComparable(fmt.Errorf("the oracle cannot evaluate the set: %w", err)))
		return nil, results
	}
	ev.Best.cancelling = findCancelling(ev)
	ev.Best.Reasons = findReasons(ev, ev.Best)

	results.Add(checkBalances(ev, ranToEnd)...)
	results.Merge(balancesNotShown(ev))
	results.Merge(checkAnswers(ev))
	return ev, results
}

// checkRanToEnd returns findings for what has kept a console from running a set to its end: a timeout, or an exit of
// the program. The first finding quotes the end of the output.
func checkRanToEnd(set *record.Set) []finding.Finding {
	console := set.Console
	findings := finding.CheckProblems(set)

	if console.Exit != "" {
		f := finding.Fail(finding.KindProcess).Want("runs").Got("%s", console.Exit).Titled("console")
		if indexed.KilledAtLimit(console.Exit) {
			f.Explain("the program exceeded a limit that all its processes share (%s)", console.Exit)
		} else {
			f.Explain("%s", console.ExitMessage())
		}
		findings = append(findings, f)
	}

	if len(findings) > 0 {
		findings[0].EndWithOutput(console)
	}
	return findings
}

// QualifyPass runs three further checks on a console's set whose balances are right:
//   - Enough transfers have committed.
//   - Transfers that cancel each other really ran.
//   - Each LF, the command that stops a leader, has had an effect.
//
// If the output speaks against one of these, the set no longer passes. What the output cannot show is listed as a gap,
// which is not judged.
func QualifyPass(results finding.Results, ev *Evidence) finding.Results {
	if indexed.AllowsLockAborts(ev.Set) {
		results.Merge(countContention(ev).Check(ev.Set.Rules.MinCommitted))
		results.NotJudged(gap.CrossShard, countLockedCrossShard(ev))
	}
	if results.Verdict() != result.Pass {
		return results
	}

	results.NotJudged(gap.Cancelling, len(ev.Best.cancelling))
	if doubt := doubtCancellingTransfers(ev); doubt != nil {
		return withdrawPass(results, *doubt)
	}

	notShown, doubt := checkLeaderStops(ev)
	results.NotJudged(gap.LeaderStop, notShown)
	results.Add(remarkOnLateCommits(ev)...)
	results.Merge(excusedByBlockedTransfers(ev))
	if doubt != nil {
		return withdrawPass(results, *doubt)
	}

	results.Add(remarkOnMissedDeadline(ev.Set)...)
	results.Add(remarkOnForcedEnd(ev.Set)...)
	return results
}

// remarkOnMissedDeadline returns a remark if a set has taken longer than its console's description allows, or else nil.
func remarkOnMissedDeadline(set *record.Set) []finding.Finding {
	deadline := set.Console.Outlasted
	if endedInTime := deadline <= 0; endedInTime {
		return nil
	}

	f := finding.Remark(finding.KindProblem).Want("within %s", deadline).Got("later").Titled("set %d", set.Set.Number)
	f.Explain("the set took longer than its `deadline` of %s", deadline)
	return []finding.Finding{f}
}

// remarkOnForcedEnd returns a remark if paxbank has had to end a set, or else nil. Reports show the set as it is
// written, and the program may not have come that far.
func remarkOnForcedEnd(set *record.Set) []finding.Finding {
	if !set.Console.ForcedEnd {
		return nil
	}

	f := finding.Remark(finding.KindProblem).Want("an end").Got("none").Titled("set %d", set.Set.Number)
	f.Explain("the set did not end, so paxbank typed `on_timeout`; the program may have skipped its last commands, also faults")
	return []finding.Finding{f}
}

// withdrawPass makes a passed set unknown. It drops the finding that an execution explains the output, and puts doubt,
// an unknown finding, first. The rows of the expected file rest on the same balances, so they become unknown too.
func withdrawPass(results finding.Results, doubt finding.Finding) finding.Results {
	findings := []finding.Finding{doubt}
	for _, f := range results.Findings {
		if f.Row != nil {
			f.MakeUnknown("the balances do not show that the set was run as written")
		}
		if f.Kind != kindWitness {
			findings = append(findings, f)
		}
	}

	results.Findings = findings
	return results
}

// remarkOnLateCommits returns a remark that names the transfers of earlier sets which commit only in this set,
// according to the execution that explains the output. It returns nil if there are none.
func remarkOnLateCommits(ev *Evidence) []finding.Finding {
	var late []string
	for _, step := range ev.Best.Steps {
		if ev.isFromEarlierSet(step.ID) && step.Fate == witness.Committed {
			command := &ev.Commands[step.ID]
			late = append(late, fmt.Sprintf("%s of line %d", command.Text, command.Line))
		}
	}
	if len(late) == 0 {
		return nil
	}

	f := finding.Remark(finding.KindProblem).Want("in its own set").Got("later").Titled("late commit")
	f.Explain("committed late, from an earlier set: %s", listTexts(late))
	return []finding.Finding{f}
}
