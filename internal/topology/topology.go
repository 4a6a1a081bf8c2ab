// Package topology describes a bank: its clusters, their nodes and addresses, the items
// that each cluster owns, and the initial balances. It is pure: it does no I/O and
// reads no clock. No other package contains the numbers of the default bank (3
// clusters, 9 nodes, 9000 items).
//
// topology.go has the types, the default bank, validation and the fingerprint (Hash) by
// which nodes and clients recognise members of the same bank; yaml.go reads topology
// files; names.go validates names. Use ItemMap to find the cluster that owns an item:
// items may be moved in a future version.
package topology

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sort"
)

// Node is one process of the bank.
type Node struct {
	ID      string
	Address string // host:port, empty until known
}

// Cluster is a group of nodes that replicate one log.
type Cluster struct {
	ID    string
	Nodes []Node
}

// Range assigns the items First..Last (both included) to a cluster.
type Range struct {
	First, Last int64
	Cluster     int // position in Topology.Clusters
}

// ItemMap maps items to clusters. Version increases when items move.
type ItemMap struct {
	Version uint64
	Ranges  []Range // ascending, without overlap
}

// Cluster returns the position of the cluster that owns item.
func (m *ItemMap) Cluster(item int64) (cluster int, ok bool) {
	i := sort.Search(len(m.Ranges), func(i int) bool { return m.Ranges[i].Last >= item })
	if i == len(m.Ranges) || m.Ranges[i].First > item {
		return 0, false
	}
	return m.Ranges[i].Cluster, true
}

// Of returns the items of a cluster, ascending.
func (m *ItemMap) Of(cluster int) iter.Seq[int64] {
	return func(yield func(int64) bool) {
		for _, r := range m.Ranges {
			for item := r.First; r.Cluster == cluster && item <= r.Last; item++ {
				if !yield(item) {
					return
				}
			}
		}
	}
}

// Topology describes a bank. It must not be changed after validation.
type Topology struct {
	Clusters       []Cluster
	Items          ItemMap
	InitialBalance int64
	Balances       map[int64]int64 // items that start with another balance
	// ItemNames are names for items in test sets and reports. Only the client uses
	// them; they are not part of the fingerprint.
	ItemNames map[int64]string
}

// The limits of a topology.
const (
	MaxNodes = 1000
	MaxItems = 50_000_000
)

// Uniform returns a topology of clusters × nodesPerCluster nodes named n1, n2 … with
// the items 1..items divided as evenly as possible, in order.
func Uniform(clusters, nodesPerCluster int, items, initialBalance int64) (*Topology, error) {
	switch {
	case clusters < 1:
		return nil, fmt.Errorf("clusters must be at least 1, got %d", clusters)
	case nodesPerCluster < 1:
		return nil, fmt.Errorf("nodes per cluster must be at least 1, got %d", nodesPerCluster)
	case clusters > MaxNodes || nodesPerCluster > MaxNodes || clusters*nodesPerCluster > MaxNodes:
		return nil, fmt.Errorf("%d clusters of %d nodes are more than %d nodes", clusters, nodesPerCluster, MaxNodes)
	case items < int64(clusters):
		return nil, fmt.Errorf("%d items are not enough for %d clusters", items, clusters)
	}
	t := &Topology{InitialBalance: initialBalance, Items: ItemMap{Version: 1}}
	n := 0
	next := int64(1)
	for c := range clusters {
		cl := Cluster{ID: fmt.Sprintf("c%d", c+1)}
		for range nodesPerCluster {
			n++
			cl.Nodes = append(cl.Nodes, Node{ID: fmt.Sprintf("n%d", n)})
		}
		t.Clusters = append(t.Clusters, cl)
		last := items * int64(c+1) / int64(clusters)
		t.Items.Ranges = append(t.Items.Ranges, Range{First: next, Last: last, Cluster: c})
		next = last + 1
	}
	return t, t.Validate()
}

// Default returns the bank of the course projects: three clusters of three nodes, items
// 1 to 9000, balance 10.
func Default() *Topology {
	t, err := Uniform(3, 3, 9000, 10)
	if err != nil {
		panic(err)
	}
	return t
}

// Validate returns the first error of the topology, or nil.
func (t *Topology) Validate() error {
	if len(t.Clusters) == 0 {
		return fmt.Errorf("topology has no clusters")
	}
	clusterIDs, nodeIDs, addresses := names{}, names{}, map[string]string{}
	nodes := 0
	for _, c := range t.Clusters {
		if c.ID == "" {
			return fmt.Errorf("a cluster has no id")
		}
		if err := clusterIDs.add("cluster", c.ID); err != nil {
			return err
		}
		if len(c.Nodes) == 0 {
			return fmt.Errorf("cluster %s has no nodes", c.ID)
		}
		for _, n := range c.Nodes {
			if n.ID == "" {
				return fmt.Errorf("a node of cluster %s has no id", c.ID)
			}
			if err := nodeIDs.add("node", n.ID); err != nil {
				return err
			}
			if n.Address != "" {
				if other, taken := addresses[n.Address]; taken {
					return fmt.Errorf("nodes %s and %s have the same address %s", other, n.ID, n.Address)
				}
				addresses[n.Address] = n.ID
			}
			nodes++
		}
	}
	if nodes > MaxNodes {
		return fmt.Errorf("topology has %d nodes, more than %d", nodes, MaxNodes)
	}
	if len(t.Items.Ranges) == 0 {
		return fmt.Errorf("topology has no items")
	}
	owned := make([]bool, len(t.Clusters))
	var prev, total int64
	for i, r := range t.Items.Ranges {
		if r.Cluster < 0 || r.Cluster >= len(t.Clusters) {
			return fmt.Errorf("items %d-%d belong to no cluster", r.First, r.Last)
		}
		id := t.Clusters[r.Cluster].ID
		if r.First < 1 || r.Last < r.First {
			return fmt.Errorf("cluster %s: bad item range %d-%d", id, r.First, r.Last)
		}
		if i > 0 && r.First <= prev {
			return fmt.Errorf("cluster %s: items %d-%d overlap the range that ends at %d", id, r.First, r.Last, prev)
		}
		if r.Last-r.First >= MaxItems || total+r.Last-r.First+1 > MaxItems {
			return fmt.Errorf("topology has more than %d items", MaxItems)
		}
		total += r.Last - r.First + 1
		prev = r.Last
		owned[r.Cluster] = true
	}
	for i, ok := range owned {
		if !ok {
			return fmt.Errorf("cluster %s owns no items", t.Clusters[i].ID)
		}
	}
	if t.InitialBalance < 0 {
		return fmt.Errorf("initial balance is negative: %d", t.InitialBalance)
	}
	const maxTotal = int64(1) << 62
	if t.InitialBalance > 0 && total > maxTotal/t.InitialBalance {
		return fmt.Errorf("initial balance %d is too large: the total of %d items overflows", t.InitialBalance, total)
	}
	sum := t.InitialBalance * total
	for _, item := range sortedItems(t.Balances) {
		if _, ok := t.Items.Cluster(item); !ok {
			return fmt.Errorf("balance of item %d: no cluster owns that item", item)
		}
		b := t.Balances[item]
		if b < 0 {
			return fmt.Errorf("balance of item %d is negative: %d", item, b)
		}
		if b > maxTotal || sum-t.InitialBalance > maxTotal-b {
			return fmt.Errorf("balance of item %d is too large: the total overflows", item)
		}
		sum += b - t.InitialBalance
	}
	return t.validateNames()
}

// sortedItems returns the keys of m, ascending.
func sortedItems[V any](m map[int64]V) []int64 {
	return slices.Sorted(maps.Keys(m))
}

// Balance returns the initial balance of item.
func (t *Topology) Balance(item int64) int64 {
	if b, ok := t.Balances[item]; ok {
		return b
	}
	return t.InitialBalance
}

// Total returns the sum of all initial balances.
func (t *Topology) Total() int64 {
	sum := t.InitialBalance * t.ItemCount()
	for _, b := range t.Balances {
		sum += b - t.InitialBalance
	}
	return sum
}

// ClusterSizes returns the number of items that each cluster begins with.
func (t *Topology) ClusterSizes() []int64 {
	sizes := make([]int64, len(t.Clusters))
	for _, r := range t.Items.Ranges {
		sizes[r.Cluster] += r.Last - r.First + 1
	}
	return sizes
}

// ItemCount returns the number of all items.
func (t *Topology) ItemCount() (items int64) {
	for _, r := range t.Items.Ranges {
		items += r.Last - r.First + 1
	}
	return items
}

// Nodes returns all nodes in topology order. A node's number (ids.Node) is its
// position here plus one.
func (t *Topology) Nodes() []Node {
	var all []Node
	for _, c := range t.Clusters {
		all = append(all, c.Nodes...)
	}
	return all
}

// IDs returns the ids of some nodes, in their order.
func IDs(nodes []Node) (ids []string) {
	for _, n := range nodes {
		ids = append(ids, n.ID)
	}
	return ids
}

// ClusterIndex returns the position of the cluster with this id, or -1.
func (t *Topology) ClusterIndex(id string) int {
	return slices.IndexFunc(t.Clusters, func(c Cluster) bool { return c.ID == id })
}

// Lookup returns the number of the node with this id, from 1, and the position
// of its cluster.
func (t *Topology) Lookup(id string) (number, cluster int, ok bool) {
	n := 0
	for c := range t.Clusters {
		for i := range t.Clusters[c].Nodes {
			n++
			if t.Clusters[c].Nodes[i].ID == id {
				return n, c, true
			}
		}
	}
	return 0, 0, false
}

// Hash returns a fingerprint of everything except addresses, item names and the item
// map's version. Nodes with the same fingerprint may talk to each other. It is never 0.
func (t *Topology) Hash() uint64 {
	h := sha256.New()
	str := func(s string) {
		var n [8]byte
		binary.BigEndian.PutUint64(n[:], uint64(len(s)))
		h.Write(n[:])
		h.Write([]byte(s))
	}
	num := func(v int64) {
		var n [8]byte
		binary.BigEndian.PutUint64(n[:], uint64(v))
		h.Write(n[:])
	}
	num(int64(len(t.Clusters)))
	for _, c := range t.Clusters {
		str(c.ID)
		num(int64(len(c.Nodes)))
		for _, n := range c.Nodes {
			str(n.ID)
		}
	}
	num(int64(len(t.Items.Ranges)))
	for _, r := range t.Items.Ranges {
		num(r.First)
		num(r.Last)
		num(int64(r.Cluster))
	}
	num(t.InitialBalance)
	for _, item := range sortedItems(t.Balances) {
		if b := t.Balances[item]; b != t.InitialBalance {
			num(item)
			num(b)
		}
	}
	return max(binary.BigEndian.Uint64(h.Sum(nil)), 1)
}
