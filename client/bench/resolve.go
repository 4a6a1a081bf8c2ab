package bench

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"paxbank/client/bench/workload"
	named "paxbank/client/input/outcome"
	"paxbank/client/nodes/replies"
	"paxbank/client/nodes/rpc"
	pb "paxbank/proto/paxbank/v1"
)

// Limits for resolving unknown outcomes.
const (
	// resolveTimeout limits one call of Resolve.
	resolveTimeout = 2 * time.Second
	// resolveInterval is the time between two attempts.
	resolveInterval = 100 * time.Millisecond
	// finalResolveTimeout limits the time after the load has ended. Transfers that are not
	// resolved then stay unknown, and the balances cannot be checked.
	finalResolveTimeout = 15 * time.Second
	// maxResolves is the number of concurrent calls.
	maxResolves = 16
)

// unresolved is a transfer that expired without an outcome.
type unresolved struct {
	workload.Op
	client, timestamp, doneBelow uint64
	done                         func() // called once it is resolved
}

// resolver resolves transfers with an unknown outcome, so that the balances can be checked
// and the low-water mark of their clients can advance.
type resolver struct {
	engine *engine
	ids    atomic.Uint64

	mu        sync.Mutex
	queue     []unresolved
	committed []workload.Op
	ended     int // resolved as not committed
}

func newResolver(e *engine) *resolver {
	s := &resolver{engine: e}
	// Above all client_ids that newEngine assigned.
	s.ids.Store(e.workers[0].first + uint64(len(e.workers)*e.load.clients+e.load.slots()))
	return s
}

// newID returns an unused client_id.
func (s *resolver) newID() uint64 { return s.ids.Add(1) }

func (s *resolver) add(u unresolved) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queue = append(s.queue, u)
}

// left returns the number of unresolved transfers.
func (s *resolver) left() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.queue)
}

// round calls Resolve once for every transfer in the queue.
func (s *resolver) round(ctx context.Context) {
	s.mu.Lock()
	batch := append([]unresolved(nil), s.queue...)
	s.mu.Unlock()
	results := make([]pb.Result, len(batch))
	var calls errgroup.Group
	calls.SetLimit(maxResolves)
	for i := range batch {
		calls.Go(func() error {
			results[i] = s.resolve(ctx, &batch[i])
			return nil
		})
	}
	_ = calls.Wait() // none fails

	var remaining []unresolved
	var committed []workload.Op
	for i, u := range batch {
		meaning := replies.Of(replies.Resolve, results[i], true)
		switch {
		case meaning.Outcome == named.Committed:
			s.engine.recordEffect(&u.Op)
			committed = append(committed, u.Op)
			u.done()
		case meaning.Kind == replies.Settled, meaning.Kind == replies.Moved:
			u.done()
		default:
			remaining = append(remaining, u)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.committed = append(s.committed, committed...)
	s.ended += len(batch) - len(committed) - len(remaining)
	s.queue = append(remaining, s.queue[len(batch):]...) // with those added in the meantime
}

// resolve calls Resolve at the nodes of the sender's cluster, starting with the presumed
// leader.
func (s *resolver) resolve(ctx context.Context, u *unresolved) pb.Result {
	b := s.engine.bank
	cluster := int(u.Cluster)
	for range 2 * len(b.clusters[cluster]) {
		at := b.leader(cluster)
		callCtx, cancel := context.WithTimeout(ctx, resolveTimeout)
		r, err := pb.NewBankClient(b.clusters[cluster][at].connection()).Resolve(callCtx, &pb.ResolveRequest{
			Epoch: b.epoch, Topology: b.hash, ClientId: u.client, Timestamp: u.timestamp, DoneBelow: u.doneBelow,
			From: u.From, ItemVersion: u.Version, DeadlineMs: uint32(resolveTimeout / time.Millisecond),
		})
		cancel()
		if err == nil && r.GetResult() != pb.Result_RESULT_NOT_LEADER {
			return r.GetResult()
		}
		if ctx.Err() != nil {
			break
		}
		b.redirect(cluster, at, r.GetLeader())
	}
	return pb.Result_RESULT_UNKNOWN
}

// finish waits until all transfers are resolved, up to finalResolveTimeout.
func (s *resolver) finish(ctx context.Context) {
	resolved := func(context.Context) (bool, string) { return s.left() == 0, "" }
	_ = rpc.Await(ctx, finalResolveTimeout, resolveInterval, resolved) // the audit reports those that are left
}
