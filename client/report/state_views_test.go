package report

import (
	"strings"
	"testing"

	"paxbank/client/record"
)

func TestOnlyAFaultThatNamesNoNodeIsExplained(t *testing.T) {
	set := &record.Set{
		Views: []record.View{{Leader: "n1"}, {Leader: "n4"}},
		Events: []record.Event{
			{Kind: record.Failed, Line: 3, Text: "F(c1.leader): n1 disconnected", Nodes: []string{"n1"}},
			{Kind: record.Failed, Line: 4, Text: "F(n4): n4 disconnected", Nodes: []string{"n4"}},
		},
	}
	if got, want := failedLeaders(set), "F(c1.leader) in line 3 failed n1"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestViewsWithoutEntriesHaveNoColumnForThem(t *testing.T) {
	set := &record.Set{Views: []record.View{{Cluster: "c1", Ballot: "1.n1", Leader: "n1"}}}
	var text strings.Builder
	if err := shortViews(set).render(&text); err != nil || strings.Contains(text.String(), "entries") {
		t.Errorf("%v:\n%s", err, &text)
	}
}
