// Command onemap is a node of a bank that keeps all balances in one map, in the process of the
// first node: no log, no disk, no consensus. The others pass on what they are asked.
//
//	onemap STYLE ID ADDRESS DATA
//
// With the style "alone" it answers transfers at once. The other styles send messages as banks do
// that replicate, and answer only after those: "pull", whose followers ask for what is new, and
// "batch", whose leaders gather transfers before they send them. The styles of failing.go are
// "batch" with a trick against failures.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"paxbank/client/nodes/fakebank"
	"paxbank/internal/grpcopts"
	"paxbank/internal/pbconv"
	pb "paxbank/proto/paxbank/v1"
)

const (
	every       = 10 * time.Millisecond
	waitTimeout = 10 * time.Second

	control = "/paxbank.v1.Control/"
	peer    = "/onemap.Peer/"
	sender  = "from" // metadata: the node that passes a call on
)

type node struct {
	id, style string

	mu    sync.Mutex
	first *grpc.ClientConn // to the node with the map
	bank  *fakebank.Bank   // on that node
	inner map[string]*grpc.ClientConn
	peers []*grpc.ClientConn // others of its cluster
	asked map[string]int     // by follower: how often it has asked for what is new
	batch chan chan struct{}

	tricks
}

// raw passes messages on as they are.
type raw struct{}

func (raw) Marshal(v any) ([]byte, error)      { return *v.(*[]byte), nil }
func (raw) Unmarshal(data []byte, v any) error { *v.(*[]byte) = data; return nil }
func (raw) Name() string                       { return "proto" }

func main() {
	listener, err := net.Listen("tcp", os.Args[3])
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	n := &node{id: os.Args[2], style: os.Args[1], inner: map[string]*grpc.ClientConn{}, asked: map[string]int{}, batch: make(chan chan struct{}, 1000)}
	server := grpc.NewServer(grpc.ForceServerCodec(raw{}), grpc.UnknownServiceHandler(n.handle))
	if err := server.Serve(listener); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func dial(address string) (*grpc.ClientConn, error) {
	return grpc.NewClient(grpcopts.Target(address), grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithDefaultCallOptions(grpc.ForceCodec(raw{})))
}

func (n *node) handle(_ any, s grpc.ServerStream) error {
	method, _ := grpc.MethodFromServerStream(s)
	if strings.HasSuffix(method, "Stream") {
		return status.Error(codes.Unimplemented, "no streams")
	}
	var request []byte
	if err := s.RecvMsg(&request); err != nil {
		return err
	}
	from := ""
	if md, _ := metadata.FromIncomingContext(s.Context()); len(md[sender]) > 0 {
		from = md[sender][0]
	}
	if strings.HasPrefix(method, peer) {
		n.mu.Lock()
		n.asked[from]++
		n.mu.Unlock()
		reply, err := n.answerPeer(strings.TrimPrefix(method, peer))
		if err != nil {
			return err
		}
		return s.SendMsg(&reply)
	}
	if from != "" && n.copies() {
		return n.execute(call{from, method, request}, s)
	}
	if from != "" {
		n.mu.Lock()
		to := n.inner[from]
		n.mu.Unlock()
		if to == nil {
			return status.Error(codes.Unavailable, "refused: the bank does not exist yet")
		}
		return forward(s.Context(), to, method, request, s)
	}
	if method == control+"Configure" {
		if err := n.configure(request); err != nil {
			return err
		}
	}
	n.mu.Lock()
	first := n.first
	n.mu.Unlock()
	if first == nil {
		if method != control+"Status" {
			return status.Error(codes.Unavailable, "refused: not configured")
		}
		reply, err := proto.Marshal(&pb.StatusReply{NodeId: n.id})
		if err != nil {
			return err
		}
		return s.SendMsg(&reply)
	}
	ctx := metadata.AppendToOutgoingContext(s.Context(), sender, n.id)
	held := &answer{ServerStream: s}
	for end := time.Now().Add(waitTimeout); ; time.Sleep(every) {
		err := n.ask(ctx, first, call{n.id, method, request}, held)
		if status.Code(err) == codes.Unavailable && method == control+"Configure" && time.Now().Before(end) {
			continue // until the first node has been configured, too
		}
		if err != nil {
			return err
		}
		break
	}
	if strings.HasSuffix(method, "/Submit") {
		n.replicate()
	}
	for i := range held.messages {
		if err := s.SendMsg(&held.messages[i]); err != nil {
			return err
		}
	}
	return nil
}

// answer keeps messages until they may be sent.
type answer struct {
	grpc.ServerStream
	messages [][]byte
}

func (a *answer) SendMsg(m any) error {
	a.messages = append(a.messages, *m.(*[]byte))
	return nil
}

// forward makes a call and passes its answers on.
func forward(ctx context.Context, to *grpc.ClientConn, method string, request []byte, s grpc.ServerStream) error {
	stream, err := to.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true}, method)
	if err != nil {
		return err
	}
	if err := stream.SendMsg(&request); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if err := stream.CloseSend(); err != nil {
		return err
	}
	for {
		var m []byte
		if err := stream.RecvMsg(&m); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err := s.SendMsg(&m); err != nil {
			return err
		}
	}
}

// configure learns where the others are. The first node makes the bank.
func (n *node) configure(request []byte) error {
	var q pb.ConfigureRequest
	if err := proto.Unmarshal(request, &q); err != nil {
		return err
	}
	t, err := pbconv.TopologyFromProto(q.GetTopology())
	if err != nil {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.first != nil {
		return nil
	}
	all := t.Nodes()
	if n.first, err = dial(all[0].Address); err != nil {
		return err
	}
	if err := n.meet(all); err != nil {
		return err
	}
	if all[0].ID == n.id || n.copies() {
		if n.bank, err = fakebank.Start(t); err != nil {
			return err
		}
		n.bank.Keep = true // so that failed nodes look as if they had missed transfers
		for _, v := range n.bank.Topology().Nodes() {
			if n.inner[v.ID], err = dial(v.Address); err != nil {
				return err
			}
		}
	}
	_, cluster, _ := t.Lookup(n.id)
	for _, other := range t.Clusters[cluster].Nodes {
		if other.ID == n.id {
			continue
		}
		conn, err := dial(other.Address)
		if err != nil {
			return err
		}
		n.peers = append(n.peers, conn)
	}
	switch n.style {
	case "pull":
		go n.pull()
	default:
		go n.send()
	}
	return nil
}

// tell sends something to all others of the cluster and returns when one of them has answered.
func (n *node) tell(method string) {
	ctx, cancel := context.WithTimeout(metadata.AppendToOutgoingContext(context.Background(), sender, n.id), waitTimeout)
	defer cancel()
	done := make(chan struct{}, len(n.peers))
	for _, p := range n.peers {
		go func() {
			var answer []byte
			if p.Invoke(ctx, peer+method, &[]byte{}, &answer) == nil {
				done <- struct{}{}
			}
		}()
	}
	select {
	case <-done:
	case <-ctx.Done():
	}
}

// pull asks the others for what is new, again and again.
func (n *node) pull() {
	for {
		n.tell("Fetch")
		time.Sleep(every)
	}
}

// send tells the others of all transfers that have come in the meantime.
func (n *node) send() {
	for first := range n.batch {
		waiting := []chan struct{}{first}
		time.Sleep(every)
		for len(n.batch) > 0 {
			waiting = append(waiting, <-n.batch)
		}
		n.tell("Append")
		for _, w := range waiting {
			close(w)
		}
	}
}

// replicate returns when another node of the cluster has a transfer, as far as messages show.
func (n *node) replicate() {
	switch n.style {
	case "alone":
	case "pull":
		// The first question after now fetches it, and the next one says that it is there.
		n.mu.Lock()
		before := map[string]int{}
		for id, count := range n.asked {
			before[id] = count
		}
		n.mu.Unlock()
		for end := time.Now().Add(waitTimeout); time.Now().Before(end); time.Sleep(time.Millisecond) {
			n.mu.Lock()
			for id, count := range n.asked {
				if count >= before[id]+2 {
					n.mu.Unlock()
					return
				}
			}
			n.mu.Unlock()
		}
	default:
		done := make(chan struct{})
		n.batch <- done
		<-done
	}
}
