package score

import (
	"slices"
	"testing"
)

func TestInnerAttemptsFollowTheirRun(t *testing.T) {
	first, run := SectionRun{Dir: "01-A/run-1"}, SectionRun{Dir: "01-A/run-1"}
	first.AddInner(OtherAttempt{Name: "tries/1"})
	run.AddOther("run-1-other-1", "disturbed", &first)
	run.AddInner(OtherAttempt{Name: "explore-2-rerun-1"})
	var names []string
	for _, attempt := range run.FurtherAttempts() {
		names = append(names, attempt.Name)
	}
	if !slices.Equal(names, []string{"run-1-other-1", "run-1-other-1/tries/1", "run-1/explore-2-rerun-1"}) {
		t.Error(names)
	}
}
