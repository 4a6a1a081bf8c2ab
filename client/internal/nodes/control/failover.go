package control

import (
	"context"
	"slices"
	"sync"
	"time"

	"paxbank/client/internal/nodes/failover"
	"paxbank/client/internal/nodes/waiting"
	"paxbank/client/internal/support/stamp"
)

// During a failover, the pause between two polls is a tenth of its time so far, within these bounds.
const shortestPause, longestPause = 5 * time.Millisecond, failover.Resolution

// refusalPause is the time from a request that a leader has left unserved until the poll. It bounds the polls of a bank
// that refuses many.
const refusalPause = 20 * time.Millisecond

// watch gives a failover.Log its clock and its polls. The log learns of every status, also of those of other waits.
type watch struct {
	mu     sync.Mutex
	log    failover.Log
	origin time.Time
	// followers has, by cluster, what ends its polls. It is nil before Changed, and after StopTiming.
	followers []context.CancelFunc
	polls     sync.WaitGroup
	// claim is closed when a cluster without a leader gets one. It may be nil.
	claim chan struct{}
}

// tell adds an event to the log. If the event calls for it, the cluster is polled in the background after a pause.
func (b *Bank) tell(cluster int, pause time.Duration, event func(w *watch) bool) bool {
	w := &b.watch
	w.mu.Lock()
	defer w.mu.Unlock()
	watched := event(w)
	if watched && w.followers != nil {
		w.followers[cluster]() // its poll may be waiting for a node that is frozen by now
		ctx, cancel := context.WithCancel(context.Background())
		w.followers[cluster] = cancel
		origin := w.origin
		w.polls.Go(func() { b.follow(ctx, origin, cluster, pause) })
	}
	return watched
}

func (b *Bank) saw(asked time.Time, node string, cluster int, ready bool) {
	b.tell(cluster, 0, func(w *watch) bool {
		before := w.log.Led(cluster)
		begun := w.log.Saw(cluster, node, ready, asked.Sub(w.origin), stamp.Since(w.origin))
		if w.claim != nil && w.log.Led(cluster) < before {
			close(w.claim)
			w.claim = nil
		}
		return begun
	})
}

// nextClaim lets a wait learn of a leader from the polls of a failover, which are more frequent than its own.
func (w *watch) nextClaim() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.claim = make(chan struct{})
	return w.claim
}

// Unserved says that a request leaves a node without being served. A leader may be lost without any fault.
func (b *Bank) Unserved(cluster int, node string, asked time.Time) {
	b.tell(cluster, refusalPause, func(w *watch) bool {
		return w.log.Unserved(cluster, node, asked.Sub(w.origin), stamp.Since(w.origin))
	})
}

func (b *Bank) noteStandIns(ids []string) {
	for _, id := range ids {
		_, cluster, _ := b.Topology.Lookup(id)
		b.Log(func(log *failover.Log) { log.StandIn(cluster, stamp.Since(b.watch.origin)) })
	}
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

// Changed gives the state of a cluster from now on, and reports whether it may have lost its leader by that. Failovers are
// timed in the background until StopTiming is called. Times count from origin, and cause comes back with the failover.
func (b *Bank) Changed(origin time.Time, cluster int, state failover.State, cause int) bool {
	return b.tell(cluster, 0, func(w *watch) bool {
		if w.followers == nil {
			w.followers = slices.Repeat([]context.CancelFunc{func() {}}, len(b.Topology.Clusters))
		}
		w.origin = origin
		return w.log.Change(cluster, state, stamp.Since(origin), cause)
	})
}

// follow polls a cluster until its failover has ended, unless another wait does so often enough.
func (b *Bank) follow(ctx context.Context, origin time.Time, cluster int, pause time.Duration) {
	began := stamp.Now()
	var took time.Duration
	for waiting.Pause(ctx, pause) {
		var able []string
		var asked time.Duration
		b.Log(func(log *failover.Log) { able, asked = log.Watched(cluster) })
		if able == nil {
			return
		}
		if now := stamp.Now(); now.Sub(origin)-asked >= pause {
			b.Statuses(ctx, able)
			took = stamp.Since(now)
		}
		// Nodes in a slow language must have time for more than answering.
		pause = min(max(stamp.Since(began)/10, 4*took, shortestPause), longestPause)
	}
}

// StopTiming ends the polls, and returns the service since its last call. It must not run beside Changed.
func (b *Bank) StopTiming(requests []failover.Request) (service *failover.Service) {
	w := &b.watch
	w.mu.Lock()
	for _, stop := range w.followers {
		stop()
	}
	w.followers = nil
	w.mu.Unlock()
	w.polls.Wait()
	b.Log(func(log *failover.Log) { service = log.Take(requests) })
	return service
}
