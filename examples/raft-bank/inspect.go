package main

import (
	"context"
	"slices"

	pb "paxbank/proto/paxbank/v1"
)

type inspectService struct {
	pb.UnimplementedInspectServer
	*node
}

func (n inspectService) Balance(_ context.Context, q *pb.BalanceRequest) (*pb.BalanceReply, error) {
	s, a := n.state.Load(), &pb.BalanceReply{}
	if s == nil {
		return nil, errNotConfigured
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, item := range q.Items {
		if s.cfg.has(item) {
			a.Items = append(a.Items, &pb.BalanceReply_Item{Item: item, Balance: s.balance(item)})
		}
	}
	return a, nil
}

func (n inspectService) Database(_ *pb.DatabaseRequest, out pb.Inspect_DatabaseServer) error {
	s := n.state.Load()
	if s == nil {
		return errNotConfigured
	}
	var items []*pb.BalanceReply_Item
	s.mu.Lock()
	for item, balance := range s.Balances {
		items = append(items, &pb.BalanceReply_Item{Item: item, Balance: balance})
	}
	s.mu.Unlock()
	for part := range slices.Chunk(items, 1000) {
		if err := out.Send(&pb.DatabaseReply{Items: part}); err != nil {
			return err
		}
	}
	return nil
}
