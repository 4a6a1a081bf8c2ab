package main

import (
	"hash/fnv"

	"google.golang.org/protobuf/proto"

	pb "paxbank/proto/paxbank/v1"
)

// config is what Configure has told the node.
type config struct {
	*pb.ConfigureRequest
	cluster     *pb.Cluster // nil if the topology lacks this node
	fingerprint uint64
}

func newConfig(q *pb.ConfigureRequest) *config {
	cfg := &config{ConfigureRequest: q}
	bare := proto.CloneOf(q.Topology)
	for i, c := range bare.GetClusters() {
		for _, n := range c.Nodes {
			n.Address = ""
			if n.Id == q.NodeId {
				cfg.cluster = q.Topology.Clusters[i]
			}
		}
	}
	b, _ := proto.MarshalOptions{Deterministic: true}.Marshal(bare)
	h := fnv.New64a()
	h.Write(b)
	cfg.fingerprint = h.Sum64() | 1
	return cfg
}

func (c *config) owner(item int64) *pb.Cluster {
	for _, r := range c.Topology.ItemMap.GetRanges() {
		for _, cluster := range c.Topology.Clusters {
			if r.FirstItem <= item && item <= r.LastItem && cluster.Id == r.Cluster {
				return cluster
			}
		}
	}
	return nil
}

func (c *config) has(item int64) bool { return c.owner(item) == c.cluster }

func (c *config) initial(item int64) int64 {
	for _, b := range c.Topology.Balances {
		if b.Item == item {
			return b.Balance
		}
	}
	return c.Topology.InitialBalance
}
