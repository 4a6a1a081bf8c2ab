package statement

import (
	"testing"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

func TestEventsNameAClusterOnlyForSeveralNodes(t *testing.T) {
	bank := topology.Default()
	bank.Clusters[0].Nodes = bank.Clusters[0].Nodes[:1]
	for text, want := range map[string]string{
		"F(n1): n1 killed":          "F(n1): n1 killed",
		"F(n4): n4 disconnected":    "F(n4): n4 disconnected",
		"Kill(c2): n4 n5 n6 killed": "Kill(c2): c2 killed",
	} {
		if got := withClusterNames(bank, text); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}

func TestTheRowOfAFaultFollowsFromItsKind(t *testing.T) {
	for want, c := range map[string]struct {
		kind  testset.Kind
		event record.Event
	}{
		"X":             {testset.Recover, record.Event{}},
		"X: n1 is back": {testset.Recover, record.Event{Text: "X: any words", Nodes: []string{"n1"}}},
		"X: no effect":  {testset.Recover, record.Event{Text: "X: no effect"}},
		"any words":     {testset.Hold, record.Event{Text: "X: any words"}},
		"X: too late":   {testset.Hold, record.Event{Text: "X: too late", Omission: record.Missed}},
	} {
		if got := eventText(&testset.Command{Kind: c.kind, Text: "X"}, &c.event); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
