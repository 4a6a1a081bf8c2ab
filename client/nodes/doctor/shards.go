package doctor

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/proto"

	pb "paxbank/proto/paxbank/v1"
)

// moving checks the service Shards: a plan, and an item that moves to the second cluster.
func (s *suite) moving(ctx context.Context) error {
	if len(s.items) < 2 {
		s.notApplicable("there is one cluster only", plans, moves, follows, owners)
		return nil
	}
	if _, err := s.prepare(ctx); err != nil {
		return err
	}
	item, far := s.from, s.items[1][0]
	balance, to := s.top.Balance(item)-1, s.top.Clusters[1].ID
	s.planning(ctx, item, far)

	leader, err := s.leader(ctx, s.nodesOf(0))
	if err != nil {
		return err
	}
	s.timestamp++
	q := &pb.MoveRequest{Epoch: s.epoch, Topology: s.hash, ClientId: s.client, Timestamp: s.timestamp, DoneBelow: 1, Item: item, To: to,
		DeadlineMs: uint32(deadline.Milliseconds())}
	what := fmt.Sprintf("Move of item %d to %s", item, to)
	if r, err := within(ctx, leader.shards.Move, q, deadline+grace); !s.committed(moves, what, r, err) {
		return nil
	}
	if d := s.balanceError(ctx, 1, item, balance); d != "" {
		s.wrong(moves, "after it, in %s: %s", to, d)
	}
	if _, err := s.awaitIdle(ctx); err != nil {
		return err
	}
	for _, n := range s.nodesOf(0) {
		have, _ := n.database(ctx) // it has its own probe
		if _, listed := have[item]; listed {
			s.wrong(moves, "after it, Database of node %s still lists item %d", n.id, item)
		}
	}
	s.ok(moves)

	late := s.request(item, far, 1)
	if leader, err = s.leader(ctx, s.nodesOf(0)); err != nil {
		return err
	}
	switch r, err := within(ctx, leader.bank.Submit, late, deadline+grace); {
	case err != nil:
		s.callFailed(follows, "Submit "+text(late)+" at the old cluster", err)
	case r.GetResult() != pb.Result_RESULT_MOVED || r.GetCluster() != to || r.GetItemVersion() != 2 || r.GetAskedVersion() != 1:
		s.wrong(follows, "Submit %s at the old cluster: %s, cluster %q, item_version %d, asked_version %d", text(late), answer(r), r.GetCluster(), r.GetItemVersion(), r.GetAskedVersion())
	}
	late.ItemVersion = 2
	r, err := s.submit(ctx, s.nodesOf(1), late)
	if err != nil {
		s.wrong(follows, "the same at the new cluster, with item_version 2: %s", errorText(err))
	} else if r.GetResult() != pb.Result_RESULT_COMMITTED {
		s.wrong(follows, "the same at the new cluster, with item_version 2: %s", answer(r))
	}
	s.ok(follows)
	s.owners(ctx, &pb.ItemOwner{Item: item, Cluster: to, ItemVersion: 2})
	return nil
}

// planning checks the plan for transfers between two items of different clusters.
func (s *suite) planning(ctx context.Context, item, far int64) {
	q := &pb.PlanRequest{Epoch: s.epoch, Topology: s.hash}
	for range 3 {
		q.Transfers = append(q.Transfers, &pb.Transfer{From: item, To: far, Amount: 1})
	}
	n := s.nodes[0]
	r, err := within(ctx, n.shards.Plan, q, deadline+grace)
	switch {
	case err != nil:
		s.callFailed(plans, "Plan of node "+n.id, err)
		return
	case r.GetResult() != pb.Result_RESULT_COMMITTED:
		s.wrong(plans, "Plan of node %s: %s", n.id, answer(r))
		return
	}
	seen := map[int64]bool{}
	for _, m := range r.GetMoves() {
		owner, known := s.top.Items.Cluster(m.GetItem())
		if !known || seen[m.GetItem()] || m.GetFrom() != s.top.Clusters[owner].ID || m.GetTo() == m.GetFrom() {
			s.wrong(plans, "Plan of node %s: (%d, %s, %s)", n.id, m.GetItem(), m.GetFrom(), m.GetTo())
		}
		seen[m.GetItem()] = true
	}
	s.ok(plans)
}

// owners checks that every node of both clusters knows where an item is.
func (s *suite) owners(ctx context.Context, want *pb.ItemOwner) {
	for _, n := range append(s.nodesOf(0), s.nodesOf(1)...) {
		var r *pb.OwnersReply
		var failure error
		err := await(ctx, recoveryTimeout, func(ctx context.Context) (bool, string) {
			r, failure = within(ctx, n.shards.Owners, &pb.OwnersRequest{}, callTimeout)
			return failure != nil || len(r.GetOwners()) == 1 && proto.Equal(r.GetOwners()[0], want), "the owner of the item"
		})
		if failure != nil {
			s.callFailed(owners, "Owners of node "+n.id, failure)
			return
		}
		if err != nil {
			s.wrong(owners, "Owners of node %s: %v, want %v", n.id, r.GetOwners(), want)
		}
	}
	s.ok(owners)
}
