package rpc

import (
	"context"
	"errors"
	"net"
	"slices"
	"time"

	"paxbank/internal/grpcopts"
	"paxbank/internal/ports"
)

// ConnectTimeout limits one whole attempt to connect, including a slow name server and the handshakes of TLS and gRPC.
const ConnectTimeout = 32 * time.Second

// DialTCP connects to the node at an address. If the network later drops all packets, the connection fails within seconds.
func DialTCP(ctx context.Context, address string) (net.Conn, error) {
	// ports.Dial marks the connection as paxbank's own, so that it is not mistaken for one between two nodes.
	dial := func(ctx context.Context) (net.Conn, error) { return ports.Dial(ctx, address) }

	conn, err := retrySlowLookups(ctx, dial)
	grpcopts.CloseWhenDead(conn)
	return conn, err
}

// retrySlowLookups calls dial with a short timeout. If looking up the host name has used up that time, it calls dial
// again with twice the timeout: 2 s, 4 s, 8 s and so on, up to ConnectTimeout.
func retrySlowLookups(ctx context.Context, dial func(context.Context) (net.Conn, error)) (net.Conn, error) {
	for timeout := firstTimeout; ; timeout *= 2 {
		attemptCtx, cancel := context.WithTimeout(ctx, timeout)
		conn, err := dial(attemptCtx)
		cancel()

		lookupErr, lookupFailed := errors.AsType[*net.DNSError](err)
		lookupTimedOut := lookupFailed && lookupErr.IsTimeout
		if !lookupTimedOut || timeout >= ConnectTimeout {
			return conn, err
		}
	}
}

// Unreachable reports whether an error of Dial, or of its connection, means that not even the node's machine answers.
func Unreachable(err error) bool {
	// Only a timeout while dialing counts. gRPC also sets a deadline for reads and writes when it closes a connection.
	opErr, isOpErr := errors.AsType[*net.OpError](err)
	if isOpErr && opErr.Op == "dial" && opErr.Timeout() {
		return true
	}

	return slices.ContainsFunc(networkFaults, func(fault error) bool { return errors.Is(err, fault) })
}
