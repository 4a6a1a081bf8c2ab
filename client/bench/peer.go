package bench

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc"

	"paxbank/client/nodes/quota"
	"paxbank/client/nodes/rpc"
	"paxbank/internal/auth"
	"paxbank/internal/grpcopts"
)

const (
	// connections is the number of connections to a node for the unary calls of the load, which fill one after the other.
	connections = 4
	// callersPerConnection is well below the limit of calls of the reference server. Calls on
	// one connection share writes and wake-ups.
	callersPerConnection = 1024
)

// peer is a node and the connections to it.
type peer struct {
	id      string
	cluster int
	quota   *quota.Node
	access  *auth.Access
	// unreachable: an attempt to connect has failed because of the network.
	unreachable atomic.Bool

	mu sync.Mutex
	// conns has the connection for streams and control calls, and then those of the callers.
	conns []*grpc.ClientConn
}

// connection returns the connection for streams and control calls.
func (p *peer) connection() *grpc.ClientConn {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.conns[0]
}

// connectionFor returns the connection for the transfers and reads of a caller.
func (p *peer) connectionFor(caller int) *grpc.ClientConn {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.conns[1+caller/callersPerConnection%connections]
}

// dial connects to a node, and replaces earlier connections to another address.
func (p *peer) dial(address string) error {
	options := []grpc.DialOption{
		grpc.WithDisableServiceConfig(), grpc.WithIdleTimeout(0), grpc.WithContextDialer(p.connect),
		grpc.WithInitialWindowSize(grpcopts.Window), grpc.WithInitialConnWindowSize(grpcopts.Window),
		grpc.WithDefaultCallOptions(grpc.MaxCallSendMsgSize(grpcopts.MaxMessageBytes)),
	}
	if p.access != nil {
		options = append(options, p.access.Transport...)
	}
	first, err := rpc.Dial(p.id, address, p.quota, p.access, options...)
	if err != nil {
		return err
	}

	// The callers' connections have no interceptors. These serve other calls, and would be measured as part of the bank.
	conns := []*grpc.ClientConn{first}
	options = slices.Concat(rpc.DialOptions(), p.quota.SmallAnswerOptions(), p.access.TransportOptions(p.id), options)
	for range connections {
		c, err := grpc.NewClient(grpcopts.Target(address), options...)
		if err != nil {
			return fmt.Errorf("node %s: address %s: %w", p.id, address, err)
		}
		conns = append(conns, c)
	}

	p.mu.Lock()
	old := p.conns
	p.conns = conns
	p.mu.Unlock()
	for _, c := range old {
		c.Close()
	}
	return nil
}

func (p *peer) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.conns {
		c.Close()
	}
}
