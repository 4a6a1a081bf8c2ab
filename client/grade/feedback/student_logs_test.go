package feedback

import (
	"testing"

	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/record"
	"paxbank/client/report"
)

func TestStudentsGetOnlyLogsThatTellNoSecret(t *testing.T) {
	s := &suite.Suite{Sections: []suite.Section{{}, {Randomise: true}, {Commands: suite.CommandsHidden}}}
	g, staff := &score.Grade{}, &report.Grade{}
	for range s.Sections {
		g.Sections = append(g.Sections, score.SectionResult{Runs: []score.SectionRun{{Sets: []score.SetRun{{Set: 1}}}}})
		staff.Sections = append(staff.Sections, report.Section{Sets: []report.GradedSet{{Dir: "run-1", Result: &record.Set{}}}})
	}
	for i, section := range forStudents(g, s, staff).Sections {
		if shown := section.Sets[0].Dir != ""; shown != (i == 0) || staff.Sections[i].Sets[0].Dir == "" {
			t.Errorf("section %d: students read %q, and staff %q", i, section.Sets[0].Dir, staff.Sections[i].Sets[0].Dir)
		}
	}
}
