// Package reach opens paxbank's own connections to nodes, and tells a fault of the network from a node that is down.
package reach

import (
	"context"
	"errors"
	"net"
	"syscall"

	"paxbank/client/ports"
	"paxbank/internal/grpcopts"
)

// Dial returns a connection that ends within seconds if the network drops its packets.
func Dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := ports.Dial(ctx, address) // so that it is not taken for a connection between nodes
	grpcopts.CloseWhenDead(conn)
	return conn, err
}

// Unreachable reports whether Dial or its connection has failed because not even the machine of the node answers.
func Unreachable(err error) bool {
	failure, ok := errors.AsType[*net.OpError](err)
	if ok && failure.Op == "dial" && failure.Timeout() {
		return true
	}
	// A deadline of a read or write does not count: gRPC sets one when it closes a connection.
	return errors.Is(err, syscall.ETIMEDOUT) || errors.Is(err, syscall.EHOSTUNREACH) || errors.Is(err, syscall.ENETUNREACH)
}
