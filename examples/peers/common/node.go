package common

import (
	"context"
	"fmt"
	"io"
	"math"
	"net"
	"os"
	"path"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// Engine has the replicas of one process, on a Raft library.
type Engine interface {
	// Propose returns when some entries are synced on a majority of a cluster and applied here, with the sum of the
	// results of Apply.
	Propose(cluster int, entries [][]byte) (moved uint32, err error)
	// Leads reports whether this process is the leader of a cluster.
	Leads(cluster int) bool
	// HandOver asks a cluster that this process leads to elect another process.
	HandOver(cluster, process int)
}

// Config is what an Engine starts from.
type Config struct {
	Process int
	Dir     string
	// Addresses has a free address for each cluster and process.
	Addresses [Clusters][Clusters]string
	// Balances has this process's state machine for each cluster.
	Balances [Clusters]*Balances
}

// StartEngine starts the replicas of a new bank.
type StartEngine func(Config) (Engine, error)

// ProposeTimeout is how long a transfer may take.
const ProposeTimeout = 3 * time.Second

// The first method makes an entry of the log for each transfer of a call, and the second one for all together.
const (
	submitMethod = "/peers.Bank/Submit"
	packedMethod = "/peers.Bank/SubmitPacked"
)

// runNode runs one process until its standard input ends. It prints a line once it leads its own cluster and no other.
// addresses has one address for the gRPC service of each process, and then those of Config.
func runNode(start StartEngine, process int, dir string, addresses []string) error {
	config := Config{Process: process, Dir: dir}
	for cluster := range Clusters {
		copy(config.Addresses[cluster][:], addresses[(1+cluster)*Clusters:])
		config.Balances[cluster] = newBalances()
	}
	engine, err := start(config)
	if err != nil {
		return err
	}

	listener, err := net.Listen("tcp", addresses[process])
	if err != nil {
		return err
	}
	server := grpc.NewServer(serverOptions()...)
	server.RegisterService(service(engine, process), nil)
	go func() { _ = server.Serve(listener) }() // if it stops, the clients get errors
	go spreadLeaders(engine, process)

	if _, err := io.Copy(io.Discard, os.Stdin); err != nil {
		return err
	}
	for cluster, balances := range config.Balances {
		if got, want := balances.Total(), int64(itemsPerCluster*initialBalance); got != want {
			return fmt.Errorf("the balances of cluster %d add up to %d, and must add up to %d", cluster, got, want)
		}
	}
	return nil
}

// service takes the transfers of the cluster that this process leads.
func service(engine Engine, cluster int) *grpc.ServiceDesc {
	method := func(name string, entrySize int) grpc.MethodDesc {
		handle := func(_ any, _ context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
			var transfers wrapperspb.BytesValue
			if err := decode(&transfers); err != nil {
				return nil, err
			}
			moved, err := engine.Propose(cluster, slices.Collect(slices.Chunk(transfers.Value, entrySize)))
			return wrapperspb.UInt32(moved), err
		}
		return grpc.MethodDesc{MethodName: path.Base(name), Handler: handle}
	}
	methods := []grpc.MethodDesc{method(submitMethod, transferSize), method(packedMethod, math.MaxInt32)}
	return &grpc.ServiceDesc{ServiceName: "peers.Bank", Methods: methods}
}

// spreadLeaders gives every cluster that this process leads to the process with the cluster's number.
func spreadLeaders(engine Engine, process int) {
	announced := false
	for range time.Tick(300 * time.Millisecond) {
		settled := engine.Leads(process)
		for cluster := range Clusters {
			if cluster != process && engine.Leads(cluster) {
				engine.HandOver(cluster, cluster)
				settled = false
			}
		}

		if settled && !announced {
			fmt.Println(readyLine)
			announced = true
		}
	}
}
