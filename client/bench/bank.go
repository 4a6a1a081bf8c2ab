package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"paxbank/client/nodes/quota"
	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/rpc"
	"paxbank/internal/auth"
	"paxbank/internal/grpcopts"
	"paxbank/internal/links"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// Limits for connecting to the nodes and setting up the bank.
const (
	// callTimeout limits a Control or Inspect call that does little work.
	callTimeout = 5 * time.Second
	// submitTimeout limits the time until leaders take transfers.
	submitTimeout = 2 * time.Second
	// pollInterval is the time between two polls of the nodes' status.
	pollInterval = 10 * time.Millisecond
	// answerBytesPerItem is the memory that the balance of an item takes in an answer.
	answerBytesPerItem = 128
)

// bank is the bank under test.
type bank struct {
	topology    *topology.Topology
	clusters    [][]*peer
	nodes       []*peer // all, in topology order
	leaders     []atomic.Int32
	epoch, hash uint64
	control     *readiness.Bank
	proxy       *links.Links // nil without a delay

	mu   sync.Mutex
	live map[string]bool
}

// connect connects to all nodes of t, which must have addresses. access has the
// credentials; nil means none.
func connect(t *topology.Topology, access *auth.Access) (*bank, error) {
	// The audit may receive every item.
	answers := 16<<20 + 2*answerBytesPerItem*t.ItemCount()
	b := &bank{topology: t, leaders: make([]atomic.Int32, len(t.Clusters)), live: map[string]bool{}}
	b.control = &readiness.Bank{
		Topology:      t,
		Node:          func(id string) pb.ControlClient { return pb.NewControlClient(b.peer(id).connection()) },
		TopologyFor:   b.told,
		StatusTimeout: callTimeout,
	}
	for c, cl := range t.Clusters {
		var peers []*peer
		for _, n := range cl.Nodes {
			p := &peer{id: n.ID, cluster: c, quota: quota.New(answers), access: access}
			if err := p.dial(n.Address); err != nil {
				b.close()
				return nil, err
			}
			peers, b.nodes = append(peers, p), append(b.nodes, p)
		}
		b.clusters = append(b.clusters, peers)
	}
	return b, nil
}

func (b *bank) close() {
	b.control.StopTiming(nil)
	for _, p := range b.nodes {
		p.close()
	}
}

// peer returns a node of the bank.
func (b *bank) peer(id string) *peer {
	return b.nodes[slices.IndexFunc(b.nodes, func(p *peer) bool { return p.id == id })]
}

// leader returns the position of the presumed leader of a cluster.
func (b *bank) leader(cluster int) int { return int(b.leaders[cluster].Load()) }

// redirect changes the presumed leader from the node that was asked to the one that it
// named, or to the next node. found reports whether it named another node. A concurrent
// redirection is kept.
func (b *bank) redirect(cluster, asked int, named string) (found bool) {
	next, found := nextToAsk(b.clusters[cluster], asked, named)
	b.leaders[cluster].CompareAndSwap(int32(asked), int32(next))
	return found
}

// nextToAsk returns the position of the leader that a node has named, or else of the node after it.
func nextToAsk(peers []*peer, asked int, named string) (next int, found bool) {
	next = slices.IndexFunc(peers, func(p *peer) bool { return p.id == named })
	if next < 0 || next == asked {
		return (asked + 1) % len(peers), false
	}
	return next, true
}

// awaitSubmit returns an error if the leaders do not take transfers. Otherwise a bank that
// is not built yet would be measured for the whole duration.
func (b *bank) awaitSubmit(ctx context.Context) error {
	return await(ctx, submitTimeout, func(ctx context.Context) string {
		for c, peers := range b.clusters {
			if !b.quorum(c) {
				continue
			}
			leader := peers[b.leader(c)]
			// Without an amount, and of another epoch, the request has no effect.
			// It also opens the connection of the first callers, so that their latencies do not include that.
			_, err := pb.NewBankClient(leader.connectionFor(0)).Submit(ctx, &pb.TransactionRequest{Epoch: b.epoch + 1, DeadlineMs: 1000})
			reason, refused := rpc.Refused(err)
			if rpc.IsMissing(err) {
				reason, refused = "not implemented", true
			}
			if refused || rpc.CutShort(ctx) {
				return fmt.Sprintf("node %s, a leader, to take transfers (Submit: %s)", leader.id, reason)
			}
		}
		return ""
	})
}

func (b *bank) markLive(p *peer, live bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.live[p.id] = live
}

// liveIn returns the live nodes of a cluster.
func (b *bank) liveIn(cluster int) []*peer {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(b.clusters[cluster]), func(p *peer) bool { return !b.live[p.id] })
}

func (b *bank) quorum(cluster int) bool {
	return len(b.liveIn(cluster)) > len(b.clusters[cluster])/2
}

// await polls until poll returns "". After the timeout it returns an error with the
// condition that poll returned last.
func await(ctx context.Context, timeout time.Duration, poll func(context.Context) (waiting string)) error {
	return rpc.Await(ctx, timeout, pollInterval, func(ctx context.Context) (bool, string) {
		waiting := poll(ctx)
		return waiting == "", waiting
	})
}

func (b *bank) status(ctx context.Context, p *peer) (*pb.StatusReply, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return pb.NewControlClient(p.connection()).Status(ctx, &pb.StatusRequest{})
}

// supports reports whether the nodes implement a stream.
func (b *bank) supports(ctx context.Context, method string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	s, err := newStream(ctx, b.nodes[0].connection(), method)
	if err == nil {
		if err = s.CloseSend(); err == nil {
			err = s.RecvMsg(&grpcopts.In{})
		}
	}
	switch {
	case err == nil || errors.Is(err, io.EOF):
		return true, nil
	case rpc.IsMissing(err):
		return false, nil
	}
	return false, fmt.Errorf("node %s: %s: %w", b.nodes[0].id, method, err)
}
