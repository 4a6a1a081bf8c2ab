package feedback

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/judge/result"
	"paxbank/client/report"
)

// An outline is what both staff and students see of a section or set: no text of a program or a test set.

func sectionOutline(r *score.SectionResult, sec *suite.Section) report.Section {
	m := report.Section{
		Name: r.Name, TestSet: filepath.Base(sec.TestSet), Visibility: report.Visibility(sec.Visibility),
		Verdict: r.Verdict, Max: r.Max, NotGraded: r.Score == nil,
	}
	if r.Score != nil {
		m.Score = score.Round(*r.Score)
	}
	switch {
	case r.Status == score.Failed:
		m.Verdict = result.Fail
	case r.Status == score.Broken || m.Verdict == "":
		m.Verdict = result.Unknown
	}
	for i := range r.Runs {
		m.Duration += Seconds(r.Runs[i].Seconds)
	}
	return m
}

// lostFirst returns the thresholds, those that lost the most points first.
func lostFirst(thresholds []score.ThresholdResult) []score.ThresholdResult {
	return slices.SortedStableFunc(slices.Values(thresholds), func(a, b score.ThresholdResult) int {
		return cmp.Compare(a.Score-a.Max, b.Score-b.Max)
	})
}

// thresholdLine gives the points of a threshold. missed is the text for one that was not met.
func thresholdLine(t *score.ThresholdResult, missed string) string {
	text := missed
	if t.Met {
		text = t.Threshold + ": met"
	}
	return fmt.Sprintf("%s of %s points for %s", score.Format(t.Score), score.Format(t.Max), text)
}

// reportedSet is a set that a report has.
type reportedSet struct {
	outline report.GradedSet
	score   *score.SetScore // nil while the section is not finished
	result  *score.SetRun   // in the run that explains the score; nil if the set did not run
}

// reportedSets returns the sets of a section. Their points add up to those of the section. While that is not
// finished, they are the sets of all runs so far, without points.
func reportedSets(r *score.SectionResult, sec *suite.Section) (list []reportedSet) {
	if r.Status != score.Graded {
		return setsSoFar(r)
	}
	unit := pointsPerWeight(r, sec)
	for i := range r.Sets {
		got := &r.Sets[i]
		set := reportedSet{score: got, result: r.Runs[got.Run].Set(got.Set)}
		set.outline.SetVerdict = result.SetVerdict{
			Set: got.Set, Verdict: got.Verdict, Score: score.Round(got.Score * unit), MaxScore: score.Round(got.Max * unit),
		}
		switch {
		case sec.OneTest && got.Verdict == result.Pass && r.Verdict != result.Pass:
			set.outline.Note = "the section is one test, and earns points only if all its sets pass"
		case len(r.Runs) > 1:
			set.outline.Note = fmt.Sprintf("passed in %d of %d runs; this is run %d", got.Passed, len(r.Runs), got.Run+1)
		case suite.Midflight(sec.Generated) && set.result != nil:
			set.outline.Note = set.result.WhyNoProof()
		}
		list = append(list, set)
	}
	return list
}

func setsSoFar(r *score.SectionResult) (list []reportedSet) {
	for i := range r.Runs {
		for j := range r.Runs[i].Sets {
			set := reportedSet{result: &r.Runs[i].Sets[j]}
			set.outline.Set, set.outline.Verdict = set.result.Set, set.result.Verdict
			if len(r.Runs) > 1 {
				set.outline.Repeat = i + 1
			}
			list = append(list, set)
		}
	}
	return list
}

// pointsPerWeight returns the points of the section for one point of its expected file.
func pointsPerWeight(r *score.SectionResult, sec *suite.Section) float64 {
	possible := 0.0
	for i := range r.Sets {
		possible += r.Sets[i].Max
	}
	if possible == 0 {
		return 0
	}
	return sec.Points / possible
}
