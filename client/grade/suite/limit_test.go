package suite

import (
	"testing"

	"paxbank/client/grade/score"
)

func TestLineForAllStopsAtALimitOfPaxbank(t *testing.T) {
	released := &score.Override{Score: 3, Certain: true}
	for name, c := range map[string]struct {
		line          string
		reason        score.Reason
		stored        *score.Override
		scores, warns bool
	}{
		"no limit":                    {score.AllWaiting, score.WaitLimit, nil, true, false},
		"a limit":                     {score.AllWaiting, score.SearchLimit, nil, false, false},
		"its own line":                {"ann", score.SearchLimit, released, true, false},
		"its own line was taken":      {score.AllWaiting, score.SearchLimit, &score.Override{Score: 3, Certain: true, Line: "ann"}, false, false},
		"a released score":            {score.AllWaiting, score.SearchLimit, released, true, true},
		"a released, right score":     {score.AllWaiting, score.WaitLimit, released, true, false},
		"the line of its reason":      {"all-search-limit", score.SearchLimit, nil, true, false},
		"that of another reason":      {"all-no-majority", score.SearchLimit, nil, false, false},
		"a commit without a majority": {score.AllWaiting, score.NoMajority, nil, false, false},
	} {
		s := &Suite{Overrides: map[string]score.Override{c.line: {Certain: true}}}
		waiting := score.SectionResult{Status: score.Graded, Review: new(c.reason.Review()), Certain: 3}
		g := &score.Grade{Submission: "ann", Override: c.stored, Sections: []score.SectionResult{waiting}}
		for range 2 { // the next grading comes to the same
			g.Override = s.OverrideOf(g)
			if (g.Override != nil) != c.scores || g.LostToLimit() != c.warns {
				t.Errorf("%s: got %+v", name, g.Override)
			}
		}
	}
}

func TestCertainPointsNeedALineForEveryReason(t *testing.T) {
	sets := []score.SetScore{{Reason: score.FieldMissing}, {Reason: score.SearchLimit}}
	waiting := score.SectionResult{Status: score.Graded, Review: new(score.FieldMissing.Review()), Certain: 3, Sets: sets}
	for text, want := range map[string]string{
		"all-field-missing: {score: certain, reason: r}":                                          "",
		"all-field-missing: {score: 1, reason: r}":                                                "",
		"all-field-missing: {score: 0, reason: r}":                                                "0",
		"all-field-missing: {score: 2, reason: r}\nall-search-limit: {score: 1, reason: r}":       "1",
		"all-waiting: {score: certain, reason: r}\nall-search-limit: {score: certain, reason: r}": "3",
	} {
		overrides, _, err := parseOverrides("scores.yaml", []byte(text), 9)
		g := &score.Grade{Sections: []score.SectionResult{waiting}}
		g.Override = (&Suite{Overrides: overrides}).OverrideOf(g)
		if g.Total(); err != nil || score.Text(g.Score) != want {
			t.Errorf("%s: score %q, %v", text, score.Text(g.Score), err)
		}
	}
}

func TestTheLineOfAReasonReachesAScoreOfAnEarlierRelease(t *testing.T) {
	g := &score.Grade{Sections: []score.SectionResult{{Status: score.Graded, Score: score.Points(9), Exempt: true, NoMajority: true}}}
	for line, want := range map[string]string{score.NoMajority.Line(): "0", score.NoTransfer.Line(): "9"} {
		g.Override = (&Suite{Overrides: map[string]score.Override{line: {}}}).OverrideOf(g)
		if g.Total(); score.Text(g.Score) != want {
			t.Errorf("%s: score %q", line, score.Text(g.Score))
		}
	}
}
