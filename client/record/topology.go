package record

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"paxbank/internal/topology"
)

// Topology is a bank's topology in the JSON files of a run.
type Topology struct {
	Clusters       []Cluster        `json:"clusters"`
	InitialBalance int64            `json:"initial_balance"`
	Balances       map[string]int64 `json:"balances,omitempty"`
}

// Cluster is one cluster. FirstItem and LastItem are the bounds of its items; Ranges
// lists the parts if there is more than one.
type Cluster struct {
	ID        string     `json:"id"`
	Nodes     []string   `json:"nodes"`
	FirstItem int64      `json:"first_item"`
	LastItem  int64      `json:"last_item"`
	Ranges    [][2]int64 `json:"ranges,omitempty"`
}

// TopologyOf converts t to its JSON form.
func TopologyOf(t *topology.Topology) Topology {
	out := Topology{InitialBalance: t.InitialBalance, Clusters: []Cluster{}}
	for i, c := range t.Clusters {
		cl := Cluster{ID: c.ID, Nodes: topology.IDs(c.Nodes), Ranges: rangesOf(t, i)}
		if n := len(cl.Ranges); n > 0 {
			cl.FirstItem, cl.LastItem = cl.Ranges[0][0], cl.Ranges[n-1][1]
		}
		if len(cl.Ranges) <= 1 {
			cl.Ranges = nil
		}
		out.Clusters = append(out.Clusters, cl)
	}
	if len(t.Balances) > 0 {
		out.Balances = map[string]int64{}
		for item, b := range t.Balances {
			out.Balances[strconv.FormatInt(item, 10)] = b
		}
	}
	return out
}

// storedTopology is everything in a topology except the addresses of its nodes, which
// are free ports or identify machines.
type storedTopology struct {
	Topology
	ItemMapVersion uint64           `json:"item_map_version,omitzero"`
	ItemNames      map[int64]string `json:"item_names,omitempty"`
}

func storedTopologyOf(t *topology.Topology) *storedTopology {
	if t == nil {
		return nil
	}
	return &storedTopology{Topology: TopologyOf(t), ItemMapVersion: t.Items.Version, ItemNames: t.ItemNames}
}

// topology converts it back. An invalid topology is an error: checks rely on it.
func (h *storedTopology) topology() (*topology.Topology, error) {
	if h == nil {
		return nil, nil
	}
	t := &topology.Topology{InitialBalance: h.InitialBalance, Items: topology.ItemMap{Version: h.ItemMapVersion}, ItemNames: maps.Clone(h.ItemNames)}
	for i, c := range h.Clusters {
		cl := topology.Cluster{ID: c.ID}
		for _, id := range c.Nodes {
			cl.Nodes = append(cl.Nodes, topology.Node{ID: id})
		}
		t.Clusters = append(t.Clusters, cl)
		ranges := c.Ranges
		if len(ranges) == 0 && c.LastItem != 0 {
			ranges = [][2]int64{{c.FirstItem, c.LastItem}}
		}
		for _, r := range ranges {
			t.Items.Ranges = append(t.Items.Ranges, topology.Range{First: r[0], Last: r[1], Cluster: i})
		}
	}
	slices.SortFunc(t.Items.Ranges, func(a, b topology.Range) int { return cmp.Compare(a.First, b.First) })
	for text, b := range h.Balances {
		if t.Balances == nil {
			t.Balances = map[int64]int64{}
		}
		var item int64
		if _, err := fmt.Sscan(text, &item); err != nil {
			return nil, fmt.Errorf("topology: %q is not an item", text)
		}
		t.Balances[item] = b
	}
	if err := t.Validate(); err != nil {
		return nil, fmt.Errorf("topology: %w", err)
	}
	return t, nil
}

// rangesOf returns the first and last item of each range of a cluster.
func rangesOf(t *topology.Topology, cluster int) [][2]int64 {
	ranges := [][2]int64{}
	for _, r := range t.Items.Ranges {
		if r.Cluster == cluster {
			ranges = append(ranges, [2]int64{r.First, r.Last})
		}
	}
	return ranges
}
