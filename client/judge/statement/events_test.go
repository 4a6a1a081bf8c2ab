package statement

import (
	"testing"

	"paxbank/internal/topology"
)

func TestEventsNameAClusterOnlyForSeveralNodes(t *testing.T) {
	bank := topology.Default()
	bank.Clusters[0].Nodes = bank.Clusters[0].Nodes[:1]
	for text, want := range map[string]string{
		"F(n1): n1 killed":          "F(n1): n1 killed",
		"R(n1): n1 connected":       "R(n1): n1 is back",
		"F(n4): n4 disconnected":    "F(n4): n4 disconnected",
		"Kill(c2): n4 n5 n6 killed": "Kill(c2): c2 killed",
	} {
		if got := shortEventText(bank, text); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}
