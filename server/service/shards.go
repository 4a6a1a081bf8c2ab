package service

import (
	"context"
	"fmt"
	"slices"

	"google.golang.org/grpc/codes"

	"paxbank/internal/reshard"
	pb "paxbank/proto/paxbank/v1"
	"paxbank/server/ids"
	"paxbank/server/replica"
)

// Move implements Shards.
func (n *Node) Move(ctx context.Context, req *pb.MoveRequest) (*pb.TransactionReply, error) {
	inc, err := n.configured(codes.Unavailable)
	if err != nil {
		return nil, err
	}
	id := ids.Request{Client: req.GetClientId(), Timestamp: req.GetTimestamp()}
	refuse := func(r pb.Result, why string) (*pb.TransactionReply, error) {
		reply := submitReply{request: id, result: r, final: r == pb.Result_RESULT_INVALID, message: why, epoch: inc.epoch}
		return reply.proto(), nil
	}
	if why := inc.mismatch(n.opts.ID, req.GetEpoch(), req.GetTopology()); why != "" {
		return refuse(pb.Result_RESULT_WRONG_EPOCH, why)
	}
	to, ok := inc.clusterNumber(req.GetTo())
	switch {
	case id.Client == 0 || id.Timestamp == 0:
		return refuse(pb.Result_RESULT_INVALID, "client_id or timestamp is missing")
	case !ok:
		return refuse(pb.Result_RESULT_INVALID, fmt.Sprintf("no cluster %q", req.GetTo()))
	}
	a, err := n.call(ctx, inc, replica.Event{
		Kind: replica.EventMove, Request: id, DoneBelow: req.GetDoneBelow(), Since: req.GetSince(),
		Item: req.GetItem(), Version: req.GetItemVersion(), To: to, Deadline: inc.deadline(n.now(), req.GetDeadlineMs()),
	})
	if err != nil {
		return nil, err
	}
	r := inc.reply(id, &a)
	return r.proto(), nil
}

func (inc *incarnation) clusterNumber(name string) (ids.Cluster, bool) {
	for c := range inc.topo.Clusters {
		if inc.topo.Clusters[c].ID == name {
			return ids.Cluster(c), true
		}
	}
	return 0, false
}

// Owners implements Shards.
func (n *Node) Owners(ctx context.Context, _ *pb.OwnersRequest) (*pb.OwnersReply, error) {
	var places []replica.ItemPlace
	inc, err := n.inspect(ctx, "the owners of items", func(c core) { places = c.Owners() })
	if err != nil {
		return nil, err
	}
	reply := &pb.OwnersReply{Owners: make([]*pb.ItemOwner, len(places))}
	for i, p := range places {
		reply.Owners[i] = &pb.ItemOwner{Item: p.Item, Cluster: inc.clusterName(p.Cluster), ItemVersion: p.Version}
	}
	return reply, nil
}

// Plan implements Shards.
func (n *Node) Plan(_ context.Context, req *pb.PlanRequest) (*pb.PlanReply, error) {
	inc, err := n.configured(codes.Unavailable)
	if err != nil {
		return nil, err
	}
	if why := inc.mismatch(n.opts.ID, req.GetEpoch(), req.GetTopology()); why != "" {
		return &pb.PlanReply{Result: pb.Result_RESULT_WRONG_EPOCH, Message: why, Epoch: inc.epoch}, nil
	}
	invalid := func(format string, args ...any) (*pb.PlanReply, error) {
		return &pb.PlanReply{Result: pb.Result_RESULT_INVALID, Message: fmt.Sprintf(format, args...), Epoch: inc.epoch}, nil
	}
	now := map[int64]int{}
	for _, o := range req.GetOwners() {
		c, ok := inc.clusterNumber(o.GetCluster())
		if _, known := inc.topo.Items.Cluster(o.GetItem()); !known || !ok {
			return invalid("no item %d or cluster %q", o.GetItem(), o.GetCluster())
		}
		now[o.GetItem()] = int(c)
	}
	p := reshard.Problem{Items: make([]int, len(inc.topo.Clusters))}
	for _, r := range inc.topo.Items.Ranges {
		p.Items[r.Cluster] += int(r.Last - r.First + 1)
	}
	home := func(item int64) int {
		c, _ := inc.topo.Items.Cluster(item)
		return c
	}
	for item, c := range now {
		p.Items[home(item)]--
		p.Items[c]++
	}
	p.Cluster = func(item int64) int {
		if c, moved := now[item]; moved {
			return c
		}
		return home(item)
	}
	for _, t := range req.GetTransfers() {
		for _, item := range [...]int64{t.GetFrom(), t.GetTo()} {
			if _, ok := inc.topo.Items.Cluster(item); !ok {
				return invalid("no item %d", item)
			}
		}
		if t.GetFrom() != t.GetTo() {
			p.Transfers = append(p.Transfers, [2]int64{t.GetFrom(), t.GetTo()})
		}
	}
	plan := reshard.Make(&p)
	reply := &pb.PlanReply{Result: pb.Result_RESULT_COMMITTED, Message: plan.Why, Epoch: inc.epoch}
	slices.SortFunc(plan.Moves, func(a, b reshard.Move) int { return int(a.Item - b.Item) })
	for _, m := range plan.Moves {
		reply.Moves = append(reply.Moves, &pb.PlannedMove{Item: m.Item,
			From: inc.clusterName(ids.Cluster(m.From)), To: inc.clusterName(ids.Cluster(m.To))})
	}
	return reply, nil
}
