package sandbox

import (
	"errors"
	"testing"
)

func TestAFailureReachesOnlyItsSubmission(t *testing.T) {
	ann, anne, all := WatchIncidents("/s/ann"), WatchIncidents("/s/anne"), WatchIncidents(Anywhere)
	first := errors.New("first")
	ReportIncident("/s/anne/work", first)
	ReportIncident("/s/anne/work", errors.New("second"))
	if a, b, c := ann(), anne(), all(); a != nil || b != first || c != first {
		t.Errorf("ann: %v, anne: %v, all: %v", a, b, c)
	}
}
