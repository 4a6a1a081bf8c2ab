package bench

import (
	"fmt"
	"strings"
	"unicode"

	"paxbank/client/bench/workload"
	"paxbank/internal/topology"
)

// preset is a named workload. Flags override it.
type preset struct {
	name, what   string
	mix          workload.Mix
	transactions int64    // 0: by duration
	clusters     int      // of the bank, unless the user chose one; 0: the default
	nodes        int      // in a cluster
	mapping      []string // how the original workload maps to transfers and reads
}

// ycsbMapping describes how YCSB maps to a bank. Workloads D and E have no counterpart,
// because a bank has no inserts and scans. F is the same as A, because every transfer reads
// before it writes.
var ycsbMapping = []string{
	"read a record: linearisable read of an item",
	"update a record: intra-shard transfer of 1 to 10 between two items",
	"zipfian request distribution: zipf 0.99 over the items of each cluster",
}

// presets in the order in which they are listed.
var presets = []preset{
	{name: "course-200", what: "200 transactions, 80 % writes, 20 % of them cross-shard, uniform",
		mix: workload.Mix{Reads: 0.2, Cross: 0.2}, transactions: 200},
	{name: "course-2000", what: "2,000 transactions, 90 % writes, 20 % of them cross-shard, strongly skewed",
		mix: workload.Mix{Reads: 0.1, Cross: 0.2, Theta: 0.99}, transactions: 2000},
	{name: "course-30000", what: "30,000 writes, intra-shard, uniform", transactions: 30_000},
	{name: "course-5x5", what: "2,000 transactions on 5 clusters of 5, 80 % writes, 20 % of them cross-shard, uniform",
		mix: workload.Mix{Reads: 0.2, Cross: 0.2}, transactions: 2000, clusters: 5, nodes: 5},
	{name: costPreset, what: "the message delays, messages and bytes of one transfer"},
	{name: "smallbank", what: "the six operations of SmallBank, 20 % of those with two customers cross-shard",
		mix: workload.Mix{Cross: 0.2, SmallBank: true}, mapping: smallBankMapping()},
	{name: "ycsb-a", what: "50 % reads, 50 % updates, zipf 0.99", mix: workload.Mix{Reads: 0.5, Theta: 0.99}, mapping: ycsbMapping},
	{name: "ycsb-b", what: "95 % reads, 5 % updates, zipf 0.99", mix: workload.Mix{Reads: 0.95, Theta: 0.99}, mapping: ycsbMapping},
	{name: "ycsb-c", what: "reads only, zipf 0.99", mix: workload.Mix{Reads: 1, Theta: 0.99}, mapping: ycsbMapping},
}

func smallBankMapping() []string {
	lines := []string{"customer: two neighbouring items of a cluster, savings and checking; teller: the cluster's first item"}
	for _, o := range workload.SmallBank {
		lines = append(lines, fmt.Sprintf("%s, %d %%: %s", o.Name, o.Weight, o.Becomes))
	}
	return lines
}

// findPreset returns the preset with a name, or the default workload for "".
func findPreset(name string) (*preset, error) {
	if name == "" {
		return &preset{}, nil
	}
	if !strings.ContainsFunc(name, unicode.IsLetter) { // as in --cross 0 50, or --cross 50 %
		return nil, fmt.Errorf("unexpected argument %s: a flag takes one plain number, as in --cross 50; "+
			"for several values, write --sweep cross=0,50,100", name)
	}

	var names []string
	for i := range presets {
		if presets[i].name == name {
			return &presets[i], nil
		}
		names = append(names, presets[i].name)
	}
	return nil, fmt.Errorf("there is no preset %q; there are %s", name, strings.Join(names, ", "))
}

// The default bank of a benchmark. Its balances are high enough for every transfer.
const (
	DefaultClusters       = 3
	DefaultNodes          = 3
	DefaultItems          = 9000
	DefaultInitialBalance = 1_000_000
)

// topology returns the topology for the preset.
func (p *preset) topology() (*topology.Topology, error) {
	clusters, nodes := DefaultClusters, DefaultNodes
	if p.clusters > 0 {
		clusters, nodes = p.clusters, p.nodes
	}
	return topology.Uniform(clusters, nodes, DefaultItems, DefaultInitialBalance)
}
