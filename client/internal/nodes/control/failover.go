package control

import (
	"context"
	"sync"
	"time"

	"paxbank/client/internal/nodes/failover"
	"paxbank/client/internal/nodes/waiting"
	pb "paxbank/proto/paxbank/v1"
)

// During a failover, the pause between two polls is a tenth of its time so far, within these bounds.
const shortestPause, longestPause = 5 * time.Millisecond, 50 * time.Millisecond

// watch gives a failover.Log its clock and its polls. The log learns of every status, also of those of other waits.
type watch struct {
	mu      sync.Mutex
	log     failover.Log
	origin  time.Time
	cancels []context.CancelFunc
	polls   sync.WaitGroup
}

func (w *watch) saw(asked time.Time, cluster int, st *pb.StatusReply) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.log.Saw(cluster, st.GetNodeId(), st.GetReady(), asked.Sub(w.origin), time.Since(w.origin))
}

func (w *watch) reset() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.log = failover.Log{}
}

// Log gives access to what is known of leaders and failovers.
func (b *Bank) Log(use func(*failover.Log)) {
	b.watch.mu.Lock()
	defer b.watch.mu.Unlock()
	use(&b.watch.log)
}

// Changed says which nodes of a cluster reach a majority from now on. If that begins a failover, it is timed in the
// background until Failovers is called. Times count from origin, and cause comes back with the failover.
// doubtful are those of the able nodes that need links which are cut in one direction.
func (b *Bank) Changed(ctx context.Context, origin time.Time, cluster int, able []string, cause int, doubtful ...string) {
	w := &b.watch
	w.mu.Lock()
	defer w.mu.Unlock()
	w.origin = origin
	now := time.Since(origin)
	begun := w.log.Change(cluster, able, now, cause)
	doubted := w.log.Doubt(cluster, doubtful, now, cause)
	if begun || doubted {
		ctx, cancel := context.WithCancel(ctx)
		w.cancels = append(w.cancels, cancel)
		w.polls.Go(func() { b.follow(ctx, origin, cluster) })
	}
}

// follow polls a cluster until its failover has ended, unless another wait does so often enough.
func (b *Bank) follow(ctx context.Context, origin time.Time, cluster int) {
	began := time.Now()
	var took time.Duration
	for pause := time.Duration(0); waiting.Pause(ctx, pause); {
		var able []string
		var asked time.Duration
		b.Log(func(log *failover.Log) { able, asked = log.Electing(cluster) })
		if able == nil {
			return
		}
		if now := time.Now(); now.Sub(origin)-asked >= pause {
			b.Statuses(ctx, able)
			took = time.Since(now)
		}
		// Nodes in a slow language must have time for more than answering.
		pause = min(max(time.Since(began)/10, 4*took, shortestPause), longestPause)
	}
}

// Failovers ends the timing, and returns the failovers since its last call. It must not run beside Changed.
func (b *Bank) Failovers() (all []failover.Span) {
	for _, cancel := range b.watch.cancels {
		cancel()
	}
	b.watch.cancels = nil
	b.watch.polls.Wait()
	b.Log(func(log *failover.Log) { all = log.Take() })
	return all
}
