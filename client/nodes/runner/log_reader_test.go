package runner

import (
	"slices"
	"testing"

	"paxbank/client/record"
)

func TestOnlyEqualLogsShareMemory(t *testing.T) {
	log := make([]record.LogRow, 2*record.TraceLimit)
	for i := range log {
		log[i].Index = uint64(i + 1)
	}
	differing := slices.Clone(log)
	differing[700].Amount = 1
	want := [][]record.LogRow{log[10:], log, differing}
	var nodes []record.Node
	for _, rows := range want {
		nodes = append(nodes, record.Node{Cluster: "c1", Log: slices.Clone(rows)})
	}
	shareEqualLogs(nodes)
	for i := range nodes {
		if !slices.Equal(nodes[i].Log, want[i]) {
			t.Errorf("the log of node %d has changed", i)
		}
	}
	if &nodes[0].Log[0] != &nodes[1].Log[10] {
		t.Error("a log that is the end of another one is stored twice")
	}
}
