package fakebank

import (
	"context"
	"slices"

	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

type shardsService struct {
	pb.UnimplementedShardsServer
	n *Node
}

// elsewhere returns the present cluster and version of an item, if a request names another
// version. Otherwise the version is 0.
func (n *Node) elsewhere(item int64, version uint32) (cluster string, now uint32) {
	at := n.bank.places[item]
	if now = uint32(len(at) + 1); len(at) == 0 || max(version, 1) == now {
		return "", 0
	}
	return n.bank.topology.Clusters[at[len(at)-1]].ID, now
}

// owner returns the cluster that has an item. REQUIRES: b.mu is held.
func (b *Bank) owner(item int64) (cluster int, ok bool) {
	if at := b.places[item]; len(at) > 0 {
		return at[len(at)-1], true
	}
	return b.topology.Items.Cluster(item)
}

// Plan implements Shards.
func (s shardsService) Plan(ctx context.Context, q *pb.PlanRequest) (*pb.PlanReply, error) {
	if s.n.bank.Plan == nil {
		return s.UnimplementedShardsServer.Plan(ctx, q)
	}
	return s.n.bank.Plan(q), nil
}

// Move implements Shards. Items move at once.
func (s shardsService) Move(_ context.Context, q *pb.MoveRequest) (*pb.TransactionReply, error) {
	if _, err := s.n.enter(); err != nil {
		return nil, err
	}
	b := s.n.bank
	b.mu.Lock()
	defer b.mu.Unlock()
	reply := &pb.TransactionReply{ClientId: q.GetClientId(), Timestamp: q.GetTimestamp()}
	if r, leader, epoch := s.n.admit(q.GetEpoch()); r != pb.Result_RESULT_UNSPECIFIED {
		reply.Result, reply.Leader, reply.Epoch = r, leader, epoch
		return reply, nil
	}
	if c, v := s.n.elsewhere(q.GetItem(), q.GetItemVersion()); v != 0 {
		reply.Result, reply.Cluster, reply.ItemVersion, reply.AskedVersion = pb.Result_RESULT_MOVED, c, v, max(q.GetItemVersion(), 1)
		return reply, nil
	}
	to := slices.IndexFunc(b.topology.Clusters, func(c topology.Cluster) bool { return c.ID == q.GetTo() })
	switch {
	case to < 0:
		reply.Result, reply.Final = pb.Result_RESULT_INVALID, true
		return reply, nil
	case to != s.n.cluster:
		b.places[q.GetItem()] = append(b.places[q.GetItem()], to)
	}
	reply.Result, reply.Final, reply.Success = pb.Result_RESULT_COMMITTED, true, true
	return reply, nil
}
