package control

import (
	"context"
	"strings"
	"time"

	"paxbank/client/internal/nodes/waiting"
	"paxbank/client/rpc"
)

// lazyElectionTimeout replaces the wait for a leader once a bank has needed stand-ins.
const lazyElectionTimeout = time.Second

// Leader returns the one of some nodes that reports to be a ready leader, or "".
func (b *Bank) Leader(ctx context.Context, among []string) string {
	for _, st := range b.Statuses(ctx, among) {
		if st.GetReady() {
			b.Led.Store(true)
			return st.GetNodeId()
		}
	}
	return ""
}

// Election is a wait for the leaders of some clusters. Many banks elect one only when a request arrives, so it has two
// ways to bring that about.
type Election struct {
	Clusters []int
	Timeout  time.Duration
	// Able returns the nodes of a cluster that reach a majority.
	Able func(cluster int) []string
	// Await polls. It returns why it has given up, or "".
	Await func(ctx context.Context, timeout time.Duration, poll waiting.Poll) string
	// Nudge is called after each poll that has not found all leaders. It may read an item of these clusters.
	Nudge func(ctx context.Context, missing []int)
	// StandIn sends a roster that lets transfers reach the adapters of clusters without a leader.
	StandIn func(ctx context.Context, missing []int) error
	// Purpose ends the message of a timeout.
	Purpose string
}

// Elected is the result of an Election.
type Elected struct {
	Leaders map[int]string // by cluster; "" for those of Missing
	Missing []int
	// Timeout says why the wait was given up, or is "".
	Timeout string
}

// AwaitLeaders waits until each cluster has a ready leader.
func (b *Bank) AwaitLeaders(ctx context.Context, e Election) Elected {
	r := Elected{Leaders: map[int]string{}}
	poll := func(ctx context.Context) (bool, string) {
		waiting.PollAgainOn(ctx, b.watch.nextClaim())
		r.Missing = nil
		var names []string
		for _, c := range e.Clusters {
			if id := b.Leader(ctx, e.Able(c)); id != "" || !rpc.CutShort(ctx) { // the timeout deposes nobody
				r.Leaders[c] = id
			}
			if r.Leaders[c] == "" {
				r.Missing = append(r.Missing, c)
				names = append(names, b.Topology.Clusters[c].ID)
			}
		}
		if r.Missing == nil {
			return true, ""
		}
		e.Nudge(ctx, r.Missing)
		return false, "a leader in " + strings.Join(names, ", ") + e.Purpose
	}
	if b.ElectsLazily {
		e.Timeout = lazyElectionTimeout
	}
	r.Timeout = e.Await(ctx, e.Timeout, poll)
	needsStandIns := r.Timeout != "" && b.WantsRoster.Load() && ctx.Err() == nil
	if needsStandIns && e.StandIn(ctx, r.Missing) == nil && e.Await(ctx, b.StatusTimeout, poll) == "" {
		b.ElectsLazily = true
		r.Timeout = ""
	}
	return r
}

// The times of nudges during one wait. The pause grows, so that a node that counts as idle when its log stands still has
// time for it.
const (
	FirstNudge   = 300 * time.Millisecond
	NudgeTimeout = time.Second
	nudgePause   = 700 * time.Millisecond
)

// Nudges times the reads of one wait. Some banks elect a leader, or catch up, only with the next request.
type Nudges struct {
	Next  time.Time
	pause time.Duration
}

// NudgesAfter returns nudges of which the first is due after some time.
func NudgesAfter(first time.Duration) *Nudges {
	return &Nudges{Next: time.Now().Add(first), pause: nudgePause}
}

// IfDue calls read if it is time for it, and reports whether it did.
func (n *Nudges) IfDue(read func()) bool {
	if time.Now().Before(n.Next) {
		return false
	}
	read()
	n.Next = time.Now().Add(n.pause)
	n.pause *= 2
	return true
}
