package score

import (
	"regexp"
	"slices"
	"strings"

	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/support/textfmt"
)

// SetRunOf returns the result of a set for the grade. Text from nodes is escaped, and on
// one line.
func SetRunOf(set *record.Set, v *result.SetVerdict) *SetRun {
	r := &SetRun{Set: v.Set, Verdict: v.Verdict, Score: v.Score, Max: v.MaxScore, Checks: checks(set, v), NotJudged: v.NotJudged, Reached: set.Reached()}
	r.Midflight = set.Set.Midflight()
	for _, how := range set.Crashed {
		r.Killed = r.Killed || NamesKill(how)
	}
	for _, p := range set.Problems { // such as a node that did not come back
		r.Killed = r.Killed || NamesKill(p.Text)
	}
	if c := set.Console; c != nil {
		r.Killed = NamesKill(c.Exit) || NamesKill(c.Doubt)
		r.Outlasted, r.Unproven = c.Outlasted, len(c.Unproven) > 0
		r.Doubt, r.Unanswered, r.Worked = textfmt.OneLine(c.Doubt), textfmt.OneLine(c.Unanswered), c.Worked
		if r.Unanswered != "" {
			r.Unanswered = textfmt.Remarks(r.Unanswered, textfmt.OneLine(c.Exception), textfmt.OneLine(c.Replies))
		}
		if v.Verdict == result.Unknown {
			r.Output, r.Reason = c.End, r.reasonOnConsole()
		}
		if v.Verdict == result.Unknown && c.AtLimit {
			r.Reason = atWaitLimit
		}
		if c.Untested {
			r.Reason = notTested
		}
	} else if v.Verdict == result.Unknown {
		r.Reason = r.reasonOnNodes()
		if set.CutShort() {
			r.Reason = outOfTime
		}
	}
	if set.Skipped {
		r.Reason = notTested
	}
	for _, t := range set.Earlier {
		t.Set, t.Found = nil, slices.Clone(t.Found)
		for i := range t.Found {
			f := &t.Found[i]
			f.Title, f.Command, f.Evidence = textfmt.OneLine(f.Title), textfmt.OneLine(f.Command), textfmt.OneLine(f.Evidence)
		}
		r.Earlier = append(r.Earlier, t)
	}
	for i, f := range report.Findings(v) {
		f.Title, f.Command, f.Evidence, f.Rule = textfmt.OneLine(f.Title), textfmt.OneLine(f.Command), textfmt.OneLine(f.Evidence), textfmt.OneLine(f.Rule)
		if i == 0 {
			r.Note = explain(&f)
		}
		if i < maxCauses {
			r.Causes = append(r.Causes, f)
		}
	}
	return r
}

// CountUnanswered fails the sets in which a console has hung or quit, if its description has worked in the run.
func (r *SectionRun) CountUnanswered() {
	for i := range r.Sets {
		set := &r.Sets[i]
		if set.Unanswered == "" || set.Verdict != result.Unknown || !hasWorked(r) {
			continue
		}
		cause := report.Finding{Name: "no-answer", Title: "the program did not answer", Evidence: set.Unanswered}
		set.Verdict, set.Reason, set.Causes = result.Fail, "", []report.Finding{cause}
		set.Note = cause.Title + ": " + cause.Evidence
	}
}

// kill matches the signals that people and systems send to end a process, also as a shell reports them.
var kill = regexp.MustCompile(`signal: (hangup|interrupt|killed|terminated)|exit status (129|130|137|143)\b`)

// NamesKill reports whether a text says that a process was ended by a signal that no crash or limit causes.
func NamesKill(text string) bool { return kill.MatchString(text) }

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
func explain(f *report.Finding) string {
	switch {
	case f.Name != "" && f.Place() != "":
		return f.Title + " (" + f.Place() + ")"
	case f.Name == "" && f.Evidence != "":
		return f.Evidence
	}
	return f.Title
}
