package common

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// load is that of paxbank bench --unary --inflight 1 --cross 0: each client sends a transfer within a random cluster,
// and the next one when it has the answer.
type load struct {
	clients          int
	warmUp, duration time.Duration
}

// run returns the committed transfers a second. leaders has the address of each cluster's leader.
func (l load) run(leaders []string) (float64, error) {
	var connections []*grpc.ClientConn
	for _, address := range leaders {
		connection, err := grpc.NewClient(address, dialOptions()...)
		if err != nil {
			return 0, err
		}
		defer connection.Close()
		connections = append(connections, connection)
	}

	begin := time.Now().Add(l.warmUp)
	end := begin.Add(l.duration)
	var committed, failed atomic.Int64
	var clients sync.WaitGroup
	for client := range uint64(l.clients) {
		clients.Go(func() {
			for sequence := uint64(1); time.Now().Before(end); sequence++ {
				moved, err := submit(connections[rand.N(Clusters)], randomTransfer(client, sequence))

				switch now := time.Now(); {
				case now.Before(begin), now.After(end):
				case err != nil:
					failed.Add(1)
				case moved:
					committed.Add(1)
				}
			}
		})
	}
	clients.Wait()

	if committed.Load() == 0 {
		return 0, errors.New("no transfer has committed")
	}
	if failed.Load() > 0 {
		fmt.Fprintf(os.Stderr, "warning: %d transfers ended with an error, so the rate is too low\n", failed.Load())
	}
	return float64(committed.Load()) / l.duration.Seconds(), nil
}

func randomTransfer(client, sequence uint64) transfer {
	from := rand.Uint32N(itemsPerCluster)
	to := (from + 1 + rand.Uint32N(itemsPerCluster-1)) % itemsPerCluster
	return transfer{From: from, To: to, Amount: 1 + rand.Uint32N(10), Client: client, Sequence: sequence}
}

func submit(leader *grpc.ClientConn, t transfer) (moved bool, err error) {
	var reply wrapperspb.BoolValue
	err = leader.Invoke(context.Background(), submitMethod, wrapperspb.Bytes(t.encode()), &reply)
	return reply.Value, err
}
