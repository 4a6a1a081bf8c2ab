// Package runningtest runs the nodes of a bank in memory, so that whole runs fit into the virtual time of testing/synctest.
package runningtest

import (
	"context"
	"net"
	"sync"
	"syscall"

	"google.golang.org/grpc"
	"google.golang.org/grpc/test/bufconn"

	"paxbank/internal/auth"
)

// bufferBytes is what a connection holds before a write waits.
const bufferBytes = 1 << 14

// Network has addresses, and no sockets. The zero value is ready to use.
type Network struct {
	listeners sync.Map // by address
}

// Listen opens an address, in place of an earlier listener.
func (n *Network) Listen(address string) net.Listener {
	listener := bufconn.Listen(bufferBytes)
	n.listeners.Store(address, listener)
	return listener
}

// Dial connects to an address. One whose listener is closed refuses, as a port does.
func (n *Network) Dial(ctx context.Context, address string) (net.Conn, error) {
	if listener, exists := n.listeners.Load(address); exists {
		if conn, err := listener.(*bufconn.Listener).DialContext(ctx); err == nil {
			return conn, nil
		}
	}
	return nil, &net.OpError{Op: "dial", Net: "memory", Err: syscall.ECONNREFUSED}
}

// Access returns what makes paxbank's connections use this network, with further options.
func (n *Network) Access(options ...grpc.DialOption) *auth.Access {
	return &auth.Access{Transport: append(options, grpc.WithContextDialer(n.Dial))}
}
