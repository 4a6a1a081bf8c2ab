package readiness

import (
	"context"
	"slices"
	"sync"
	"time"

	"paxbank/client/nodes/failover"
	"paxbank/client/nodes/quota"
	"paxbank/internal/clock"
	pb "paxbank/proto/paxbank/v1"
)

// This file measures failovers. Package failover does the computing. The code here gives it the time, and polls a
// cluster in the background while the cluster may be without a leader.
//
// An outage is any time in which a cluster has no leader. A failover is an outage in which the cluster has lost its
// leader but still has a majority, and so can elect a new one.

const (
	// minPollPause and maxPollPause are the limits of the pause between two polls during a failover.
	minPollPause = 5 * time.Millisecond
	maxPollPause = failover.Resolution
	// pauseAfterRefusal is the time from a request that a leader has not served until the first poll. It keeps the
	// number of polls low on a bank that refuses many requests.
	pauseAfterRefusal = 20 * time.Millisecond
)

// failoverTimer has the log of a bank's failovers, and keeps track of the goroutines that poll for it.
type failoverTimer struct {
	mu  sync.Mutex
	log failover.Log
	// origin is the moment from which the times in the log count.
	origin time.Time
	// stopPolling has, by cluster, the function that ends its polls. It is nil while failovers are not being timed.
	stopPolling []context.CancelFunc
	pollers     sync.WaitGroup
	// leaderFound, unless nil, is closed when a cluster without a leader gets one.
	leaderFound chan struct{}
}

// reset forgets all leaders and failovers that have been recorded.
func (t *failoverTimer) reset() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.log = failover.Log{}
}

// signalNextLeader returns a channel that is closed when any cluster next gets a leader. It replaces the channel of
// the call before, which will never be closed.
func (t *failoverTimer) signalNextLeader() <-chan struct{} {
	t.mu.Lock()
	defer t.mu.Unlock()

	t.leaderFound = make(chan struct{})
	return t.leaderFound
}

// stopAllPolling ends the polls of all clusters, and waits until they have ended.
func (t *failoverTimer) stopAllPolling() {
	t.mu.Lock()
	for _, stop := range t.stopPolling {
		stop()
	}
	t.stopPolling = nil
	t.mu.Unlock()

	t.pollers.Wait()
}

// WithFailoverLog calls use with the log of leaders and failovers, while no other goroutine can change that log.
func (b *Bank) WithFailoverLog(use func(*failover.Log)) {
	b.timer.mu.Lock()
	defer b.timer.mu.Unlock()
	use(&b.timer.log)
}

// NoteClusterState records the state of a cluster after a fault or a recovery, and reports whether the cluster may have
// lost its leader. From the first call until StopTiming, failovers are timed in the background.
//
// All times count from origin. cause is any number by which the caller will recognize the resulting failover.
func (b *Bank) NoteClusterState(origin time.Time, cluster int, state failover.State, cause int) bool {
	t := &b.timer
	t.mu.Lock()
	defer t.mu.Unlock()

	t.origin = origin
	if t.stopPolling == nil {
		nothingToStop := func() {}
		t.stopPolling = slices.Repeat([]context.CancelFunc{nothingToStop}, len(b.Topology.Clusters))
	}

	mayHaveLostLeader := t.log.Change(cluster, state, clock.Since(origin), cause)
	if mayHaveLostLeader {
		b.restartPollingLocked(cluster, 0)
	}
	return mayHaveLostLeader
}

// NoteUnserved records that a node did not serve a request that was sent at asked. If that node is the leader, its
// cluster is polled, because a leader can be lost without any fault.
func (b *Bank) NoteUnserved(cluster int, node string, asked time.Time) {
	t := &b.timer
	t.mu.Lock()
	defer t.mu.Unlock()

	leaderInDoubt := t.log.Unserved(cluster, node, asked.Sub(t.origin), clock.Since(t.origin))
	if leaderInDoubt {
		b.restartPollingLocked(cluster, pauseAfterRefusal)
	}
}

// noteStatus records whether a node has claimed to lead in its answer to a poll that was sent at asked. If that shows a
// new failover, the node's cluster is polled from now on.
func (b *Bank) noteStatus(cluster int, node string, reply *pb.StatusReply, asked time.Time) {
	t := &b.timer
	t.mu.Lock()
	defer t.mu.Unlock()

	claimsToLead := reply.GetReady()
	if claimsToLead {
		t.log.NoteBallot(cluster, quota.Clip(reply.GetBallot(), quota.WordBytes), clock.Since(t.origin))
	}

	// Without a leader, HasLeaderSince is failover.Never, the largest time. So it falls when the cluster gets one.
	ledSinceBefore := t.log.HasLeaderSince(cluster)
	failoverBegun := t.log.NoteStatus(cluster, node, claimsToLead, asked.Sub(t.origin), clock.Since(t.origin))

	gotLeader := t.log.HasLeaderSince(cluster) < ledSinceBefore
	if gotLeader && t.leaderFound != nil {
		close(t.leaderFound)
		t.leaderFound = nil
	}
	if failoverBegun {
		b.restartPollingLocked(cluster, 0)
	}
}

// noteStandIns restarts the timing of the outage in the cluster of each given node, because that node is now a
// stand-in: it takes requests although it does not lead. Some banks elect only when a request arrives, so until now
// they were waiting for paxbank. It skips a cluster that has a leader.
func (b *Bank) noteStandIns(ids []string) {
	for _, id := range ids {
		_, cluster, _ := b.Topology.Lookup(id)
		b.WithFailoverLog(func(log *failover.Log) { log.StandIn(cluster, clock.Since(b.timer.origin)) })
	}
}

// restartPollingLocked begins to poll a cluster in the background after a pause, if failovers are being timed.
// b.timer.mu must be held.
func (b *Bank) restartPollingLocked(cluster int, firstPause time.Duration) {
	t := &b.timer
	if t.stopPolling == nil {
		return
	}

	t.stopPolling[cluster]() // its current poll may be waiting for a node that is frozen by now
	ctx, cancel := context.WithCancel(context.Background())
	t.stopPolling[cluster] = cancel

	origin := t.origin
	t.pollers.Go(func() { b.pollUntilFailoverEnds(ctx, origin, cluster, firstPause) })
}

// pollUntilFailoverEnds asks the nodes of a cluster for their status again and again, until the cluster has a leader or
// ctx ends. pause is the time before the first poll. Times in the log count from origin.
func (b *Bank) pollUntilFailoverEnds(ctx context.Context, origin time.Time, cluster int, pause time.Duration) {
	began := clock.Now()
	var pollDuration time.Duration

	for Pause(ctx, pause) {
		var candidates []string
		var lastPolled time.Duration
		b.WithFailoverLog(func(log *failover.Log) { candidates, lastPolled = log.NodesToPoll(cluster) })
		if candidates == nil {
			return
		}

		// No poll is needed if some other wait has just asked these nodes.
		now := clock.Now()
		if now.Sub(origin)-lastPolled >= pause {
			b.Statuses(ctx, candidates)
			pollDuration = clock.Since(now)
		}

		// A pause of a tenth of the failover so far keeps the error of the measurement near 10 %. And nodes in a slow
		// language must spend no more than a fifth of their time on answering.
		pause = max(clock.Since(began)/10, 4*pollDuration, minPollPause)
		pause = min(pause, maxPollPause)
	}
}

// StopTiming ends the background polls, and returns the outages since its last call, including the failovers. requests
// must include every request that may have met an outage. It must not be called concurrently with NoteClusterState.
func (b *Bank) StopTiming(requests []failover.Request) (service *failover.Service) {
	b.timer.stopAllPolling()
	b.WithFailoverLog(func(log *failover.Log) { service = log.TakeService(requests) })
	return service
}
