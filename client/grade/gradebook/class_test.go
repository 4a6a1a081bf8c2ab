package gradebook

import (
	"strings"
	"testing"

	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/judge/result"
)

func TestAnOutdatedScoreEndsWithTwo(t *testing.T) {
	graded := func(section score.SectionResult, setFor string) *score.Grade {
		g := &score.Grade{Status: score.Graded, Score: new(1.0), Content: "new", Sections: []score.SectionResult{section}}
		if setFor != "" {
			g.Override, g.OverrideFor = &score.Override{Score: 1}, &setFor
		}
		return g
	}
	current, changed := score.SectionResult{}, score.SectionResult{Outdated: []string{"env"}}
	for name, c := range map[string]struct {
		grade *score.Grade
		want  int
	}{
		"current":                      {graded(current, ""), result.ExitPass},
		"set for these files":          {graded(changed, "new"), result.ExitPass},
		"set for other files":          {graded(current, "old"), result.ExitUnknown},
		"before a change of the suite": {graded(changed, ""), result.ExitUnknown},
		"its last grading was cut":     {graded(score.SectionResult{Replacement: &current}, ""), result.ExitUnknown},
	} {
		one := []*score.Grade{c.grade}
		for how, class := range map[string]Class{
			"named": {Grades: one}, "without names": {Others: one}, "another is named": {Grades: []*score.Grade{graded(current, "")}, Others: one},
		} {
			class.Suite = &suite.Suite{}
			if got := class.ExitCode(); got != c.want {
				t.Errorf("%s, %s: exit code %d, want %d", name, how, got, c.want)
			}
			isUnseen := how == "another is named" && c.want == result.ExitUnknown
			if said := strings.Join(class.limits(), ""); strings.Contains(said, "are outdated") != isUnseen {
				t.Errorf("%s, %s: below the table stands %q", name, how, said)
			}
		}
	}
}
