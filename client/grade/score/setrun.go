package score

import (
	"slices"
	"strings"

	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// SetRunOf returns the result of a set for the grade. Text from nodes is escaped, and on one line.
func SetRunOf(set *record.Set, v *result.SetVerdict) *SetRun {
	r := &SetRun{
		Set: v.Set, Verdict: v.Verdict, Score: v.Score, Max: v.MaxScore, Checks: checks(set, v), NotJudged: v.NotJudged,
		Reached: set.Reached(), Midflight: set.Set.Midflight(), Executed: v.Executed, Idle: v.Idle, Elections: v.Elections,
	}
	if set.Console != nil {
		r.addConsole(set.Console, set.Crashes)
	}

	leftOut := set.Console != nil && set.Console.Untested
	if set.Skipped || leftOut {
		r.Reason = NotTested
	} else if v.Verdict == result.Unknown {
		r.Reason = whyUnknown(set, v.Checks)
	}

	r.addEarlier(set.Earlier)
	r.addCauses(result.Findings(v))
	return r
}

func (r *SetRun) addConsole(c *record.Console, crashes []record.Crash) {
	r.MissedDeadline, r.Unproven, r.DescriptionWorks = c.Outlasted, len(c.Unproven) > 0, c.Worked
	r.Doubt, r.NeedsLeaderStop = textfmt.OneLine(c.Doubt), r.hasGap(gap.LeaderStop)
	if c.Unanswered != "" {
		r.Unanswered = textfmt.Remarks(textfmt.OneLine(c.Unanswered), textfmt.OneLine(c.Exception), textfmt.OneLine(c.Replies))
	}
	hasCrashed := crashes != nil || c.Exception != ""
	if r.Verdict == result.Unknown || r.Verdict == result.Fail && hasCrashed {
		r.Output = endOfOutput(c, crashes)
	}
}

// endOfOutput returns the last lines of a console, and the exceptions that these lack.
func endOfOutput(c *record.Console, crashes []record.Crash) string {
	exceptions := []string{c.Exception}
	if crashes != nil {
		exceptions = lists.Map(crashes, func(crash record.Crash) string { return strings.Join(crash.Exception, "\n") })
	}
	lacking := lists.Filtered(exceptions, func(exception string) bool { return !strings.Contains(c.End, exception) })
	return strings.Join(textfmt.NonEmpty(append([]string{c.End}, lacking...)...), "\n")
}

func (r *SetRun) addEarlier(attempts []record.Attempt) {
	for _, attempt := range attempts {
		attempt.Set, attempt.Found = nil, slices.Clone(attempt.Found)
		for i := range attempt.Found {
			f := &attempt.Found[i]
			f.Title, f.Command, f.Evidence = textfmt.OneLine(f.Title), textfmt.OneLine(f.Command), textfmt.OneLine(f.Evidence)
		}
		r.Earlier = append(r.Earlier, attempt)
	}
}

func (r *SetRun) addCauses(findings []result.Finding) {
	for _, f := range findings[:min(len(findings), maxCauses)] {
		f.Title, f.Command = textfmt.OneLine(f.Title), textfmt.OneLine(f.Command)
		f.Evidence, f.Rule = textfmt.OneLine(f.Evidence), textfmt.OneLine(f.Rule)
		r.Causes = append(r.Causes, f)
	}
	if len(r.Causes) > 0 {
		r.Note = explain(&r.Causes[0])
	}
}

// CountUnanswered fails the sets in which a console has hung or quit, if its description has worked in the run.
func (r *SectionRun) CountUnanswered() {
	for i := range r.Sets {
		set := &r.Sets[i]
		if set.Unanswered == "" || set.Verdict != result.Unknown || !r.descriptionWorks() {
			continue
		}
		cause := result.Finding{Name: "no-answer", Title: "the program did not answer", Evidence: set.Unanswered}
		set.Verdict, set.Reason, set.Causes = result.Fail, "", []result.Finding{cause}
		set.Note = cause.Title + ": " + cause.Evidence
	}
}

// descriptionWorks reports whether a run has shown that the description fits its program.
func (r *SectionRun) descriptionWorks() bool {
	return slices.ContainsFunc(r.Sets, func(set SetRun) bool { return set.Verdict == result.Pass || set.DescriptionWorks })
}

// programEnded reports whether a program has ended or hung in the last set that was run.
func (r *SectionRun) programEnded() bool {
	last := r.Sets[len(r.Sets)-1]
	return last.processEnded() || last.Unanswered != ""
}

func (r SetRun) processEnded() bool {
	return slices.ContainsFunc(r.Checks, func(c result.Check) bool { return c.Check == result.CheckProcess && c.Verdict == result.Fail })
}

// MayHaveLackedMemory reports whether a process of a run has ended, at its start or later.
func MayHaveLackedMemory(run SectionRun) bool {
	return run.NodesFailed || slices.ContainsFunc(run.Sets, SetRun.processEnded)
}

// The grade has at most maxCauses mistakes of a set, maxChecks checks for each verdict, and
// about maxCheckBytes of text. The run directory has all checks.
const (
	maxCauses     = 10
	maxChecks     = 50
	maxCheckBytes = 64 << 10
)

// checks returns the checks of a set: failed ones first, then unknown ones, then passed
// ones. Text from nodes is escaped.
func checks(set *record.Set, v *result.SetVerdict) []result.Check {
	safeMessage := textfmt.OneLine
	if set.Console != nil { // its last lines may be a menu or a stack trace
		safeMessage = safeLines
	}

	var list []result.Check
	bytes := 0
	for _, verdict := range []result.Verdict{result.Fail, result.Unknown, result.Pass} {
		kept := 0
		for _, c := range v.Checks {
			if c.Verdict != verdict || kept == maxChecks || bytes > maxCheckBytes {
				continue
			}
			kept++
			c.Target, c.Expected, c.Actual, c.Message = textfmt.OneLine(c.Target), textfmt.OneLine(c.Expected), textfmt.OneLine(c.Actual), safeMessage(c.Message)
			c.FirstDifference, c.Printed = textfmt.OneLine(c.FirstDifference), textfmt.OneLine(c.Printed)
			bytes += len(c.Target) + len(c.Expected) + len(c.Actual) + len(c.Message) + len(c.FirstDifference) + len(c.Printed)
			list = append(list, c)
		}
	}
	return list
}

// maxMessageLines has room for a sentence and the last lines of a console.
const maxMessageLines = 20

// safeLines makes each line of an untrusted text safe to print.
func safeLines(text string) string {
	lines := strings.SplitN(text, "\n", maxMessageLines)
	for i := range lines {
		lines[i] = textfmt.OneLine(lines[i])
	}
	return strings.Join(lines, "\n    ")
}

// explain returns a mistake as a note: what is wrong, and where.
func explain(f *result.Finding) string {
	switch {
	case f.Name != "" && f.Place() != "":
		return f.Title + " (" + f.Place() + ")"
	case f.Name == "" && f.Evidence != "":
		return f.Evidence
	}
	return f.Title
}
