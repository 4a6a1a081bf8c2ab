package common

import (
	"os"
	"runtime"
	"runtime/debug"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

// These banks run with the settings that paxbank gives the reference server and its own load, so that the table compares
// the banks and not their tuning. A test in internal/arch checks that the numbers are the same.
const (
	nodeGCPercent = 400
	replicaMemory = 112 << 20
	loadGCPercent = 800
	loadMemory    = 1 << 30
	window        = 4 << 20
	streamWorkers = 512
)

// tuneNode sets up the Go runtime of a node. Its process has a replica of every cluster, so it gets the memory and the
// processors of as many processes of the reference server.
func tuneNode() {
	tuneCollector(nodeGCPercent, Clusters*replicaMemory)
	if os.Getenv("GOMAXPROCS") == "" {
		share := max(1, runtime.NumCPU()/Clusters)
		runtime.GOMAXPROCS(min(Clusters*share, runtime.NumCPU()))
	}
}

// tuneCollector sets up the garbage collector. As with paxbank, the environment comes first.
func tuneCollector(percent int, memory int64) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(percent)
	}
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(memory)
	}
}

func serverOptions() []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.NumStreamWorkers(streamWorkers), grpc.InitialWindowSize(window), grpc.InitialConnWindowSize(window),
	}
}

func dialOptions() []grpc.DialOption {
	return []grpc.DialOption{
		grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithDisableServiceConfig(), grpc.WithIdleTimeout(0),
		grpc.WithInitialWindowSize(window), grpc.WithInitialConnWindowSize(window),
	}
}
