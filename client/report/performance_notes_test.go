package report

import (
	"strings"
	"testing"
)

func TestTheScreenHasThreeNotesOnPerformance(t *testing.T) {
	var out strings.Builder
	(&printer{w: &out}).performanceNotes([]string{"", "a", "b", "", "c", "d"})
	if out.String() != "a.\nb.\nc.\n" {
		t.Errorf("%q", &out)
	}
}
