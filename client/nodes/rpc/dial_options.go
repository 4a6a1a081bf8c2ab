package rpc

import (
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
)

// DialOptions returns the options of every gRPC connection from paxbank to a node.
func DialOptions() []grpc.DialOption {
	// Nodes are killed and restarted within a run. The default backoff grows to two minutes, which is too long for that.
	quickly := backoff.Config{BaseDelay: 10 * time.Millisecond, Multiplier: 1.5, Jitter: 0.2, MaxDelay: 100 * time.Millisecond}
	return []grpc.DialOption{
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: quickly, MinConnectTimeout: ConnectTimeout}),
		grpc.WithNoProxy(),
		grpc.WithContextDialer(DialTCP),
	}
}
