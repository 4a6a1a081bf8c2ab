package retain

import (
	"testing"

	"paxbank/client/internal/grading/score"
)

func TestAnInterruptedAttemptHidesOnlyAnObstacleThatWasMended(t *testing.T) {
	for _, c := range []struct {
		name  string
		old   score.SectionResult
		shown bool
	}{
		{"a description was added", score.SectionResult{Status: score.Open, Review: &score.NoCommands}, true},
		{"nothing has changed", score.SectionResult{Key: "new", Status: score.Open, Review: &score.MissingTool}, false},
		{"a group of builds may have a score", score.SectionResult{Status: score.Open, Review: &score.CompileError, Failure: &score.Failure{}}, false},
		{"it has points", score.SectionResult{Status: score.Graded, Score: new(5.0)}, false},
	} {
		grade := &score.Grade{Sections: []score.SectionResult{c.old}}
		if shown := Offer(grade, 0, score.SectionResult{Key: "new", Status: score.Open}); shown != c.shown {
			t.Errorf("%s: the attempt is shown: %t", c.name, shown)
		}
	}
}
