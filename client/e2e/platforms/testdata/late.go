package main

import (
	"context"
	"sync/atomic"

	"google.golang.org/grpc"

	pb "bank/proto/paxbank/v1"
)

// unseen is the last transfer, until a read has missed it.
var unseen atomic.Pointer[pb.Transfer]

// creditLate plants a stale read in the starter. Only the order of the two calls gives it away.
func creditLate(ctx context.Context, request any, _ *grpc.UnaryServerInfo, serve grpc.UnaryHandler) (any, error) {
	reply, err := serve(ctx, request)
	switch q := request.(type) {
	case *pb.TransactionRequest:
		unseen.Store(q.GetTransfer())
	case *pb.ReadRequest:
		if err == nil && unseen.Load().GetTo() == q.GetItem() {
			reply.(*pb.ReadReply).Balance -= unseen.Swap(nil).GetAmount()
		}
	}
	return reply, err
}
