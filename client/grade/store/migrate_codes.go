package store

import (
	"cmp"
	"slices"
	"strings"

	"paxbank/client/grade/score"
	"paxbank/client/input/testset"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// Releases up to 0.13.0 stored some reasons only as messages. This file gives them their codes, and is the only place
// in grading that reads those words. They are the words of those releases, so they never change.

// addCodes completes a grade of such a release. Its scores stay as they are.
func addCodes(g *score.Grade) {
	ownConsole := slices.ContainsFunc(g.Notices, func(notice string) bool {
		return strings.HasPrefix(notice, "run by its own console description, ")
	})
	noMajority := g.Majority != nil && g.Majority.Result == record.MajorityNotNeeded

	for r := range score.All(g) {
		r.Exempt = true
		r.OwnConsole = ownConsole && r.Console != ""
		r.NoMajority = noMajority && r.Console != ""
		r.WouldWait = newReasonOf(r)
		if r.Review != nil {
			addCodeToReview(r.Review)
		}
		for i := range r.Disruptions {
			addCodeToReview(&r.Disruptions[i].Review)
		}
		for i := range r.Runs {
			addCodesToRun(g, &r.Runs[i], r.Console != "")
		}
	}
	g.HasCodes = true
}

func addCodeToReview(review *score.Review) {
	cause := review.Cause
	switch {
	case strings.HasPrefix(cause, "a program ended with: "):
		review.Reason = score.ProgramEnded
		return
	case cause == "this machine has another version than the suite names":
		*review = score.OtherVersion.Review()
		return
	case cause == "its processes together exceeded the default memory":
		*review = score.DefaultMemory.Review()
		return
	}
	if at := slices.IndexFunc(score.Reasons, func(m score.Meaning) bool { return m.Cause == cause }); at >= 0 {
		*review = score.Reasons[at].Reason.Review()
	}
}

func addCodesToRun(g *score.Grade, run *score.SectionRun, console bool) {
	// Releases up to 0.8.0 did not start a program that runs its whole file, and let `all-waiting` count that as lost.
	if strings.HasPrefix(run.Note, "`next: None` starts the program for each set") {
		run.Untested = true
		if g.Override != nil && g.Override.Line == score.AllWaiting {
			g.Override.Line = ""
		}
	}
	if !console {
		return // releases up to 0.7.0 counted all unknown sets on nodes as lost, which no reason says
	}

	for i := range run.Sets {
		set := &run.Sets[i]
		if set.Verdict == result.Unknown && set.Reason == "" {
			set.Reason = reasonOnConsole(set)
		}
		set.Executed = slices.ContainsFunc(set.Checks, showsCommit)
		set.Idle = !set.Executed && slices.ContainsFunc(set.NotJudged, func(g gap.Gap) bool { return gap.Kind(g.Kind) == gap.Cancelling })
	}
}

// showsCommit reports whether a check has found an execution in which a transfer changes a balance.
func showsCommit(c result.Check) bool {
	return c.Check == result.CheckWitness && strings.Contains(c.Actual, " transfers committed") && !strings.HasPrefix(c.Actual, "0 of ")
}

// reasonOnConsole is for releases up to 0.7.0, which stored none.
func reasonOnConsole(set *score.SetRun) score.Reason {
	console := record.Console{Doubt: set.Doubt, Outlasted: set.MissedDeadline}
	if set.Unproven {
		console.Unproven = []record.Printed{{}}
	}
	addKindOfDoubt(&console)

	checks := slices.Clone(set.Checks)
	for i := range checks {
		by := func(text string) result.Reason { return reasonsOfChecks[[2]string{checks[i].Check, text}] }
		checks[i].Reason = cmp.Or(by(checks[i].Actual), by(checks[i].Expected), by(""))
	}
	return score.WhyUnknownOnConsole(&console, set.Midflight, checks)
}

// reasonsOfChecks has the reason of an unknown check by its name, and by what it has got or wanted. "" stands for any.
var reasonsOfChecks = map[[2]string]result.Reason{
	{"rules", ""}:                          result.LocalExecution,
	{"witness", "not settled"}:             result.SearchLimit,
	{"witness", "no known start"}:          result.OpenStart,
	{"witness", "nothing to compare"}:      result.BalancesMissing,
	{"witness", "an LF that is shown"}:     result.LeaderStopNotShown,
	{"witness", "the leader stays behind"}: result.LeaderStopNotShown,
	{"witness", ""}:                        result.OpenEvidence,
	{"committed", ""}:                      result.OpenEvidence,
	{"set", ""}:                            result.OpenEvidence,
	{"serialisable", ""}:                   result.SearchLimit,
	{"levels", ""}:                         result.SearchLimit,
	{"balance", ""}:                        result.BalancesMissing,
	{"outcome", ""}:                        result.AnswersMissing,
	{"views", ""}:                          result.AnswersMissing,
}

// addKindOfDoubt completes the record of a console, which may be nil.
func addKindOfDoubt(c *record.Console) {
	switch {
	case c == nil || c.DoubtKind != "":
	case strings.Contains(c.Doubt, "other programs had held up"):
		c.DoubtKind = record.HeldUp
	case strings.HasSuffix(c.Doubt, "raise `deadline`"):
		c.DoubtKind = record.TooEarly
	}
}

// newReasonOf returns the reason that would hold a result today, where only its words show that; or "".
func newReasonOf(r *score.SectionResult) score.Reason {
	if r.Note == "its files are larger than 256 MiB" || r.Note == "it has more than 50000 files" {
		return score.DefaultSize
	}
	if r.Score == nil || *r.Score >= r.Max {
		return ""
	}
	if slices.ContainsFunc(r.Disruptions, func(f score.Disruption) bool { return f.Cause == "it filled the disk" }) {
		return score.FilledDisk
	}

	ends := r.Note
	for _, run := range r.Runs {
		ends += run.Note
		for _, set := range run.Sets {
			if slices.ContainsFunc(set.Checks, isUnmeasuredRow) {
				return score.SpeedRows
			}
			if at := slices.IndexFunc(set.Checks, func(c result.Check) bool { return c.Check == result.CheckProcess }); at >= 0 {
				ends += set.Checks[at].Actual
			}
		}
	}
	return limitIn(ends, r.Limits != nil && r.Limits.Memory > 0)
}

func isUnmeasuredRow(c result.Check) bool {
	return c.Verdict == result.Unknown && testset.Measured(c.Check) && c.Actual == ""
}

// limitIn returns the reason for a limit at which a text says that a program was killed, or "".
func limitIn(text string, suiteNamesMemory bool) score.Reason {
	_, excess, killed := strings.Cut(text, "killed: ")
	overMemory := strings.Contains(excess, " of memory")
	switch {
	case !killed, !strings.Contains(excess, "more than"), overMemory && suiteNamesMemory:
		return ""
	case overMemory:
		return score.DefaultMemory
	}
	return score.SandboxLimit
}
