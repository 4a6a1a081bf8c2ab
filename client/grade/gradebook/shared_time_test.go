package gradebook

import (
	"path/filepath"
	"testing"

	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
)

func TestStoredScoresThatSharedTimeHasLoweredAreNamed(t *testing.T) {
	dir := t.TempDir()
	gradetest.Write(t, dir, gradetest.Basics)
	gradetest.Write(t, dir, gradetest.Files{"s.yaml": "sections: [{name: A, testset: basics.csv}, {name: B, testset: basics.csv, limit: 1m}]"})
	s, err := suite.Read(filepath.Join(dir, "s.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	ofSubmission := machine.ErrSubmissionTime.Error()
	for name, c := range map[string]struct {
		section int
		note    string
		runs    []score.SectionRun
		named   bool
	}{
		"a wrong bank":           {0, "", []score.SectionRun{{}}, false},
		"a default limit":        {0, "", []score.SectionRun{{OutOfTime: true}}, true},
		"a written limit":        {1, "", []score.SectionRun{{OutOfTime: true}}, false},
		"that of the submission": {1, "", []score.SectionRun{{OutOfTime: true, Note: ofSubmission}}, true},
		"it never ran":           {1, ofSubmission, nil, true},
	} {
		g := &score.Grade{Sections: make([]score.SectionResult, 2)}
		g.Sections[c.section] = score.SectionResult{Score: score.Points(0), Max: 1, Note: c.note, Runs: c.runs}
		if got := (&Class{Suite: s}).lostToSharedTime(g); got != c.named {
			t.Errorf("%s: named %v", name, got)
		}
	}
}
