package mergedlog

import (
	"fmt"
	"slices"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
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

func TestACallWithoutAnOutcomeNamesTheNodeThatOwesIt(t *testing.T) {
	unknown := outcome.Reply{Outcome: outcome.Unknown, Node: "n3", Attempts: 21}
	silent := unknown
	silent.Unanswered = "n1 for 5.1 s"
	for want, call := range map[string]record.Call{
		"no answer from n1 for 5.1 s, sent 21 times": {Reply: silent, Asked: "n1"},
		"no clear answer from n1, sent 21 times":     {Reply: unknown, Asked: "n1"},
		"aborted from n3":                            {Reply: outcome.Reply{Outcome: outcome.Aborted, Node: "n3"}, Asked: "n1"},
	} {
		if got := answer(&call); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheNumberOfARequestIsReadFromNewAndStoredLogs(t *testing.T) {
	for _, id := range []string{requestID(&record.Call{ClientID: 1, Timestamp: 1000000011}), " with timestamp 1000000011"} {
		if r, _ := requestIn(Line{Text: "line 2: (1, 2, 3) is sent" + id}); r.timestamp != "1000000011" {
			t.Errorf("%q: got %+v", id, r)
		}
	}
}

func TestTheMarksOfARequestAreReadBack(t *testing.T) {
	bank := topology.Default()
	transfer := testset.NewTransfer(bank, 1, 2, 3)
	transfer.Line = 7
	set := &record.Set{Calls: []record.Call{{Command: transfer}, {Command: testset.WarmUp(bank, 7, 4, 5)}}}

	var got []string
	for _, mark := range Marks(set, nil) {
		r, _ := requestIn(mark)
		got = append(got, fmt.Sprint(r.line, r.arguments))
	}
	if want := []string{"7 [1 2 3]", "7 [1 2 3]", "0 [4 5 1]", "0 [4 5 1]"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
