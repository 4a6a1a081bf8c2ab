// Command flood is one node of a bank that says yes to everything and answers with
// as much as it can: flood ID ADDRESS HOW.
package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"strings"
	"sync"

	"google.golang.org/grpc"

	"paxbank/client/nodes/fakebank"
	pb "paxbank/proto/paxbank/v1"
)

var inspect = []string{"Balance", "Database", "Log", "TransactionStatus", "Views", "Locks", "Timeline", "Performance"}

var floods = map[string]fakebank.Flood{
	"entries": {Calls: inspect, Entries: 5_000_000},
	"texts":   {Text: 20 << 20, Calls: inspect},
	"endless": {Calls: []string{"Log"}, Entries: 1000, Endless: true},
	"sly":     {Calls: []string{"Log"}, Entries: 1600},
}

type node struct {
	pb.UnimplementedBankServer
	pb.UnimplementedControlServer
	pb.UnimplementedInspectServer
	id   string
	text int // the length of a long message

	mu     sync.Mutex
	status pb.StatusReply
	asked  sync.Map
}

// message is long in the first answer to a request. If it were in all, the request would last until its deadline.
func (n *node) message(request ...any) string {
	if _, again := n.asked.LoadOrStore(fmt.Sprint(request), true); again {
		return ""
	}
	return strings.Repeat("x", n.text)
}

func (n *node) Configure(_ context.Context, q *pb.ConfigureRequest) (*pb.ConfigureReply, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.status = pb.StatusReply{NodeId: n.id, Configured: true, Epoch: q.GetEpoch(), Topology: 7, Quorum: true, Quiet: true, LastIndex: 1, CommitIndex: 1, AppliedIndex: 1}
	for _, c := range q.GetTopology().GetClusters() {
		for _, other := range c.GetNodes() {
			if other.GetId() == n.id {
				n.status.Cluster, n.status.Leader = c.GetId(), c.GetNodes()[0].GetId()
			}
		}
	}
	return &pb.ConfigureReply{Topology: 7, Epoch: q.GetEpoch()}, nil
}

func (n *node) Reset(_ context.Context, q *pb.ResetRequest) (*pb.ResetReply, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.status.Epoch = q.GetEpoch()
	return &pb.ResetReply{Epoch: q.GetEpoch()}, nil
}

func (n *node) SetLive(_ context.Context, q *pb.SetLiveRequest) (*pb.SetLiveReply, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.status.Live = q.GetLive()
	n.status.Ready = q.GetLive() && n.status.Leader == n.id
	return &pb.SetLiveReply{}, nil
}

func (n *node) Status(context.Context, *pb.StatusRequest) (*pb.StatusReply, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := &n.status
	return &pb.StatusReply{NodeId: n.id, Cluster: s.Cluster, Configured: s.Configured, Topology: s.Topology, Epoch: s.Epoch, Live: s.Live, Ready: s.Ready,
		Leader: s.Leader, Quorum: s.Quorum, LastIndex: 1, CommitIndex: 1, AppliedIndex: 1, Quiet: true}, nil
}

func (n *node) Submit(_ context.Context, q *pb.TransactionRequest) (*pb.TransactionReply, error) {
	return &pb.TransactionReply{ClientId: q.GetClientId(), Timestamp: q.GetTimestamp(), Success: true, Final: true, Result: pb.Result_RESULT_COMMITTED,
		Message: n.message(q.GetEpoch(), q.GetClientId(), q.GetTimestamp())}, nil
}

func (n *node) Read(_ context.Context, q *pb.ReadRequest) (*pb.ReadReply, error) {
	return &pb.ReadReply{Result: pb.Result_RESULT_COMMITTED, Balance: 10, Message: n.message(q.GetEpoch(), q.GetItem())}, nil
}

func (n *node) Database(_ *pb.DatabaseRequest, s grpc.ServerStreamingServer[pb.DatabaseReply]) error {
	return s.Send(&pb.DatabaseReply{})
}

func (n *node) Log(_ *pb.LogRequest, s grpc.ServerStreamingServer[pb.LogReply]) error {
	return s.Send(&pb.LogReply{})
}

func (n *node) Views(context.Context, *pb.ViewsRequest) (*pb.ViewsReply, error) {
	return &pb.ViewsReply{Views: []*pb.NewView{{Ballot: "1"}}}, nil
}

func (n *node) Balance(context.Context, *pb.BalanceRequest) (*pb.BalanceReply, error) {
	return &pb.BalanceReply{}, nil
}

func main() {
	id, address, how := os.Args[1], os.Args[2], floods[os.Args[3]]
	network := "tcp"
	if path, local := strings.CutPrefix(address, "unix://"); local {
		network, address = "unix", path
	}
	listener, err := net.Listen(network, address)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	server := grpc.NewServer(how.Options()...)
	n := &node{id: id, text: how.Text}
	pb.RegisterBankServer(server, n)
	pb.RegisterControlServer(server, n)
	pb.RegisterInspectServer(server, n)
	fmt.Fprintln(os.Stderr, server.Serve(listener))
}
