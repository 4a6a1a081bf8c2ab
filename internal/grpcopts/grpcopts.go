// Package grpcopts contains the gRPC settings that nodes and load generators share, so
// that a benchmark measures what nodes use.
package grpcopts

import (
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"
)

// The settings.
const (
	// MaxRequestBytes is the largest message that a node accepts, from clients and from
	// other nodes.
	MaxRequestBytes = 4 << 20
	// MaxMessageBytes is the largest message that a client accepts, such as the answer
	// to Inspect, and the largest envelope that nodes exchange in parts, such as a
	// PROMISE with many entries.
	MaxMessageBytes = 64 << 20
	// Window is the flow-control window of a stream and of a connection. Setting it
	// disables gRPC's bandwidth estimator, which would send a ping with every burst.
	Window = 4 << 20
	// PingAfter and PingTimeout: a silent connection is tested with a ping after
	// PingAfter and closed if no answer arrives within PingTimeout. This detects a
	// process or a proxy that hangs; CloseWhenDead is quicker for machines and networks.
	PingAfter   = 20 * time.Second
	PingTimeout = 5 * time.Second
	// streamWorkers goroutines serve calls one after the other; more calls get a new
	// goroutine each. A new goroutine has to grow its stack several times in gRPC and
	// the handler, which is a tenth of what a leader spends on a small call.
	streamWorkers = 512
	// MaxReplies is the number of answers in one message of a SubmitStream.
	MaxReplies = 4096
)

// Server returns the options of a gRPC server that serves a node.
func Server() []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.ForceServerCodecV2(Codec{}),
		grpc.NumStreamWorkers(streamWorkers),
		grpc.MaxRecvMsgSize(MaxRequestBytes),
		grpc.MaxSendMsgSize(MaxMessageBytes),
		grpc.InitialWindowSize(Window),
		grpc.InitialConnWindowSize(Window),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: PingAfter / 2, PermitWithoutStream: true}),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: PingAfter, Timeout: PingTimeout}),
	}
}
