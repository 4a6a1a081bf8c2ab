package mergedlog

import (
	"slices"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/client/record"
)

func TestAWaitReleasesItsHoldsWhenItBegins(t *testing.T) {
	wait := testset.Command{Line: 4, Kind: testset.Wait, Step: &testset.Step{Until: testset.UntilIdle}}
	set := &record.Set{
		Set:       testset.Set{Commands: []testset.Command{wait}},
		Midflight: &record.Midflight{Holds: []record.Hold{{From: "n1", End: record.Duration(5 * ms)}}},
		Events:    []record.Event{{At: 90 * ms, Line: 4, Kind: record.EventOf(testset.Wait), Text: "Wait(idle): the wait has ended"}},
	}
	want := []Line{{At: 5 * ms, Text: "line 4: held messages are delivered"}, {At: 90 * ms, Text: "line 4: Wait(idle): the wait has ended"}}
	if got := Marks(set, nil); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
