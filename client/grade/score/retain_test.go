package score

import "testing"

func TestAnInterruptedAttemptHidesOnlyAnObstacleThatWasMended(t *testing.T) {
	for _, c := range []struct {
		name  string
		old   SectionResult
		shown bool
	}{
		{"a description was added", SectionResult{Status: Open, Review: new(NoCommands.Review())}, true},
		{"nothing has changed", SectionResult{Key: "new", Status: Open, Review: new(MissingTool.Review())}, false},
		{"a group of builds may have a score", SectionResult{Status: Open, Review: new(CompileError.Review()), Failure: &Failure{}}, false},
		{"it has points", SectionResult{Status: Graded, Score: new(5.0)}, false},
	} {
		grade := &Grade{Sections: []SectionResult{c.old}}
		if shown := Offer(grade, 0, SectionResult{Key: "new", Status: Open}); shown != c.shown {
			t.Errorf("%s: the attempt is shown: %t", c.name, shown)
		}
	}
}
