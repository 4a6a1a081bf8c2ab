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
// and the next one when it has the answer. With a batch, it sends so many at once.
type load struct {
	clients          int
	batch            int // transfers in a call
	method           string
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
				moved, err := l.submit(connections[rand.N(Clusters)], client, sequence)

				switch now := time.Now(); {
				case now.Before(begin), now.After(end):
				case err != nil:
					failed.Add(1)
				default:
					committed.Add(int64(moved))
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

func (l load) submit(leader *grpc.ClientConn, client, sequence uint64) (moved uint32, err error) {
	transfers := make([]byte, 0, l.batch*transferSize)
	for range l.batch {
		transfers = randomTransfer(client, sequence).appendTo(transfers)
	}
	var reply wrapperspb.UInt32Value
	err = leader.Invoke(context.Background(), l.method, wrapperspb.Bytes(transfers), &reply)
	return reply.Value, err
}
