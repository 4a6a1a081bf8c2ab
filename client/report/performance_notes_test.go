package report

import (
	"strings"
	"testing"
	"time"

	"paxbank/client/input/testset"
	"paxbank/client/record"
)

func TestTheScreenHasThreeNotesOnPerformance(t *testing.T) {
	var out strings.Builder
	(&printer{w: &out}).performanceNotes([]string{"", "a", "b", "", "c", "d"})
	if out.String() != "a.\nb.\nc.\n" {
		t.Errorf("%q", &out)
	}
}

func TestTheFailoverNoteNamesTheEventOfTheLongest(t *testing.T) {
	fault := testset.Command{Line: 7, Kind: testset.Fail, Text: "F(n4)"}
	for line, want := range map[int]string{7: "F(n4) in line 7", 5: "set 3 began", 0: "it lost its leader", 8: "line 8"} {
		set := record.Set{Set: testset.Set{Number: 3, Line: 5, Commands: []testset.Command{fault}}}
		set.AddFailover("c1", 6, 0, 100*time.Millisecond, false)
		set.AddFailover("c2", line, 0, 500*time.Millisecond, false)
		if got := failoverNote([]record.Set{set}); got != "2 failovers, mean 300 ms. The longest: c2 needed 500 ms after "+want {
			t.Errorf("line %d: %s", line, got)
		}
	}
}
