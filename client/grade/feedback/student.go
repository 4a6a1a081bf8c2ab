package feedback

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/report"
)

// A program may print its test set at any moment, and most texts of a run may quote the program. So nothing is cut
// out of a hidden section. Its view is made anew, of numbers, verdicts and paxbank's own fixed words.

// forStudents returns what students may see of a grade. all is its model for staff.
func forStudents(g *score.Grade, s *suite.Suite, all *report.Grade) *report.Grade {
	m := *all
	m.ForStudents, m.Sections = true, nil
	switch {
	case g.Override != nil:
		m.Note = strings.Join(g.Marks(), "\n")
	case g.Status == score.Broken: // its reason may name the files of the suite
		m.Note = strings.Join(append(g.Marks(), graderFailed+"; this grade is not final"), "\n")
	}
	for i := range g.Sections {
		r, sec, view := &g.Sections[i], &s.Sections[i], all.Sections[i]
		if sec.Randomise {
			view.Sets = withoutNodeLogs(view.Sets)
		}
		otherTestSet := r.Runs != nil && r.Inputs != "" && r.Inputs != sec.Inputs // which may have been a hidden one
		if sec.Commands == suite.CommandsHidden || otherTestSet {
			view = hiddenSection(r, sec)
		}
		if r.Status == score.Broken {
			view.Note, view.Output = graderFailed, ""
		}
		m.Sections = append(m.Sections, view)
	}
	return &m
}

// withoutNodeLogs keeps the merged log out of a report. It shows how the items were renumbered, and the next version
// of the submission gets the same numbers.
func withoutNodeLogs(sets []report.GradedSet) []report.GradedSet {
	sets = slices.Clone(sets)
	for i := range sets {
		if r := sets[i].Result; r != nil && r.Console == nil {
			sets[i].Dir = ""
		}
	}
	return sets
}

const graderFailed = "the grader failed"

// visibleOnly returns the view for formats that cannot hide a section: without those that are not visible.
func visibleOnly(g *score.Grade, s *suite.Suite, view *report.Grade) *report.Grade {
	public := view.Public()
	if len(public.Sections) == len(view.Sections) {
		return public
	}
	sum := 0.0
	for i := range g.Sections {
		if points := g.Sections[i].Score; points != nil && s.Sections[i].Visible() {
			sum += *points
		}
	}
	public.Score = score.Round(sum)
	return public
}

// hiddenSection returns the view of a section whose commands students must not see.
func hiddenSection(r *score.SectionResult, sec *suite.Section) report.Section {
	m := sectionOutline(r, sec)
	switch {
	case r.Review != nil:
		m.Note = r.Review.Cause
	case r.Status == score.Failed: // before any test set came near the submission
		m.Note = r.Note
	case r.Status == score.Open:
		m.Note, m.NotReached = report.NotRun, true
	}
	output := []string{"The commands of this section are not shown."}
	for _, t := range lostFirst(r.Thresholds) {
		output = append(output, thresholdLine(&t, t.Threshold+": "+hiddenMiss(&t, r, sec)))
	}
	for i := range r.Runs {
		if why := hiddenEnd(&r.Runs[i]); why != "" {
			output = append(output, fmt.Sprintf("Run %d: %s", i+1, why))
		}
	}
	m.Output = strings.Join(append(output, otherAttempts(r)...), "\n")
	for _, set := range reportedSets(r, sec) {
		m.Sets = append(m.Sets, hiddenSet(&set))
	}
	return m
}

// hiddenMiss says why a threshold was not met.
func hiddenMiss(t *score.ThresholdResult, r *score.SectionResult, sec *suite.Section) string {
	at := slices.IndexFunc(sec.Performance, func(want score.Threshold) bool { return want.String() == t.Threshold })
	switch {
	case r.Verdict != result.Pass:
		return score.OnlyIfCorrect
	case t.Value == 0:
		return "nothing was measured"
	case at < 0:
		return "not met"
	}
	return "got " + score.Quantity(sec.Performance[at].Measure, t.Value)
}

// hiddenEnd says why a run ended early, or returns "".
func hiddenEnd(run *score.SectionRun) string {
	switch {
	case run.NodesFailed && run.Passed() > 0:
		return "the program started, but later it ended or stopped answering"
	case run.NodesFailed:
		return "the program did not start, or it ended or stopped answering"
	case run.Note != "":
		return "not finished within the time limit"
	}
	return ""
}

// hiddenSet returns the verdict of a set, with the kinds of its mistakes.
func hiddenSet(set *reportedSet) report.GradedSet {
	m := set.outline
	m.Findings = []result.Finding{}
	if set.result == nil {
		m.Findings = append(m.Findings, result.Finding{Title: score.NotRun})
		return m
	}
	for _, gap := range set.result.NotJudged {
		m.NotJudged = append(m.NotJudged, gap.ForStudents())
	}
	for _, attempt := range set.result.Earlier {
		shown := record.Attempt{Contention: attempt.Contention, Verdict: attempt.Verdict, Overlapped: attempt.Overlapped, Reason: attempt.Reason}
		for _, found := range attempt.Found {
			shown.Found = append(shown.Found, record.Found{Title: found.Title})
		}
		m.Earlier = append(m.Earlier, shown)
	}
	for _, f := range set.result.Causes {
		if f.Name != "" { // the title of a known mistake is fixed
			m.Findings = append(m.Findings, result.Finding{Name: f.Name, Title: f.Title, More: f.More})
		}
	}
	if kinds := failedKinds(set.result); len(m.Findings) == 0 && m.Verdict != result.Pass && kinds != nil {
		m.Findings = append(m.Findings, result.Finding{Title: "checks that did not pass: " + strings.Join(kinds, "; ")})
	}
	scored := cmp.Or(set.score, &score.SetScore{})
	m.Findings = withReason(m.Findings, &score.SetScore{Verdict: scored.Verdict, Reason: scored.Reason, Party: scored.Party}) // without its note
	return m
}

func failedKinds(set *score.SetRun) (kinds []string) {
	for _, c := range set.Checks {
		kind := result.DemandOf(c.Source + " " + c.Check) // without the target, which may be hidden
		if c.Source == result.SourceExpected {
			kind = "the rows of the expected file should be met"
		}
		if c.Verdict != result.Pass && !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}
