package suite

import (
	"testing"

	"paxbank/client/grade/score"
)

func TestLineForAllStopsAtALimitOfPaxbank(t *testing.T) {
	released := &score.Override{Score: 3, Certain: true}
	for name, c := range map[string]struct {
		line          string
		party         score.Party
		stored        *score.Override
		scores, warns bool
	}{
		"no limit":                {score.AllWaiting, score.OfProgram, nil, true, false},
		"a limit":                 {score.AllWaiting, score.OfPaxbank, nil, false, false},
		"its own line":            {"ann", score.OfPaxbank, released, true, false},
		"its own line was taken":  {score.AllWaiting, score.OfPaxbank, &score.Override{Score: 3, Certain: true, Line: "ann"}, false, false},
		"a released score":        {score.AllWaiting, score.OfPaxbank, released, true, true},
		"a released, right score": {score.AllWaiting, score.OfProgram, released, true, false},
	} {
		s := &Suite{Overrides: map[string]score.Override{c.line: {Certain: true}}}
		waiting := score.SectionResult{Status: score.Graded, Review: &score.Review{}, Certain: 3, Sets: []score.SetScore{{Party: c.party}}}
		g := &score.Grade{Submission: "ann", Override: c.stored, Sections: []score.SectionResult{waiting}}
		for range 2 { // the next grading comes to the same
			g.Override = s.OverrideOf(g)
			if (g.Override != nil) != c.scores || g.LostToLimit() != c.warns {
				t.Errorf("%s: got %+v", name, g.Override)
			}
		}
	}
}
