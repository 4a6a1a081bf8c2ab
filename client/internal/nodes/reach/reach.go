// Package reach opens paxbank's own connections to nodes, and tells a fault of the network from a node that is down.
package reach

import (
	"context"
	"errors"
	"net"
	"slices"
	"time"

	"paxbank/client/ports"
	"paxbank/internal/grpcopts"
)

// ConnectTimeout bounds a whole attempt, with slow name servers and the handshakes of TLS and gRPC.
const ConnectTimeout = 32 * time.Second

// Dial returns a connection that ends within seconds if the network drops its packets.
func Dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := backOff(ctx, func(ctx context.Context) (net.Conn, error) {
		return ports.Dial(ctx, address) // so that it is not taken for a connection between nodes
	})
	grpcopts.CloseWhenDead(conn)
	return conn, err
}

// backOff dials again with twice the time for as long as looking up the name has used it all.
func backOff(ctx context.Context, dial func(context.Context) (net.Conn, error)) (net.Conn, error) {
	for timeout := firstTimeout; ; timeout *= 2 {
		attempt, cancel := context.WithTimeout(ctx, timeout)
		conn, err := dial(attempt)
		cancel()
		lookup, failed := errors.AsType[*net.DNSError](err)
		slowLookup := failed && lookup.IsTimeout
		if !slowLookup || timeout >= ConnectTimeout {
			return conn, err
		}
	}
}

// Unreachable reports whether Dial or its connection has failed because not even the machine of the node answers.
func Unreachable(err error) bool {
	failure, ok := errors.AsType[*net.OpError](err)
	if ok && failure.Op == "dial" && failure.Timeout() {
		return true
	}
	// A deadline of a read or write does not count: gRPC sets one when it closes a connection.
	return slices.ContainsFunc(networkFaults, func(fault error) bool { return errors.Is(err, fault) })
}
