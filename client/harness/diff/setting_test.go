package diff

import (
	"strings"
	"testing"
	"time"

	"paxbank/client/record"
	"paxbank/internal/topology"
)

func TestRunsDifferInWhatTheirSetsHad(t *testing.T) {
	// on returns a run as 0.12.0 stored it, with a set on each bank.
	on := func(banks ...*topology.Topology) *record.Run {
		run := &record.Run{}
		for _, bank := range banks {
			run.Sets = append(run.Sets, record.Set{Topology: bank, Deadline: 5 * time.Second})
		}
		return run
	}
	usual, two, uneven := topology.Default(), topology.Default(), topology.Default()
	two.Clusters, uneven.Clusters[0].Nodes = two.Clusters[:2], uneven.Clusters[0].Nodes[:1]

	named := on(usual)
	named.Parts = map[string]string{"clusters": "3", "keep_state": "false", "order": "conflict", "semantics": "strict", "deadline": "5s"}
	slower := on(usual)
	slower.Host, slower.Sets[0].Deadline = "laptop", time.Minute
	const rest = " nodes in 3 clusters, 9000 items with a balance of 10"
	for want, other := range map[string]*record.Run{
		"":                     named,
		"clusters: 3 → 2 or 3": on(usual, two),
		"deadline: 5s → 1m0s; host: none → laptop": slower,
		"bank: 9" + rest + " → 7" + rest:           on(uneven),
	} {
		if got := strings.Join(Differences(on(usual), other), "; "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
