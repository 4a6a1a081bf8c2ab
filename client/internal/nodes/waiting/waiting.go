// Package waiting polls a bank until package progress ends the wait. It has the clock and the calls; the rule is there.
package waiting

import (
	"context"
	"fmt"
	"sync"
	"time"

	"paxbank/client/internal/nodes/progress"
	"paxbank/client/internal/support/sleep"
	"paxbank/client/rpc"
	pb "paxbank/proto/paxbank/v1"
)

const (
	// pollEvery is the interval between two polls when a wait begins.
	pollEvery = 5 * time.Millisecond
	// pollSlowest is what that grows to in a long wait. It is well below any election timeout.
	pollSlowest = 50 * time.Millisecond
	// WatchEvery is the pause between two polls of a watch.
	WatchEvery = 250 * time.Millisecond
)

// Poll reports whether the wait is over, or else names what is missing. What it learns through Status and Executed with
// its context becomes one look of the wait.
type Poll func(ctx context.Context) (done bool, missing string)

// Result is how a wait has ended. Answer is Waiting if its context ended first.
type Result struct {
	*progress.Wait
	Answer  progress.Answer
	Missing string
}

// Timeout says in a sentence why the wait was given up, or returns "".
func (r Result) Timeout() string {
	switch {
	case r.Answer <= progress.Done:
		return ""
	case r.Grace > 0:
		return fmt.Sprintf("gave up after another %s without progress, waiting for %s", r.Grace, r.Missing)
	case r.Outlasted():
		return fmt.Sprintf("reached the limit of %s waiting for %s, while the bank still made progress", r.Total, r.Missing)
	case r.Watch && r.Answer == progress.CannotTell:
		return fmt.Sprintf("gave up waiting for %s; the nodes were slow to answer Status, as on a busy machine", r.Missing)
	}
	return fmt.Sprintf("timed out after %s waiting for %s", r.Stall, r.Missing)
}

// Until polls until the rule ends the wait, or ctx ends.
func Until(ctx context.Context, limits progress.Limits, poll Poll) Result {
	r := Result{Wait: progress.Begin(limits)}
	last := time.Now()
	var paused time.Duration
	for {
		began, seen := time.Now(), new(observer)
		limited, cancel := context.WithDeadline(context.WithValue(ctx, observerKey{}, seen), last.Add(r.Left()))
		done, missing := poll(limited)
		// A poll that the timeout interrupted fails because of that. What it misses would be misleading.
		if r.Missing == "" || !rpc.CutShort(limited) {
			r.Missing = missing
		}
		cancel()

		now, look := time.Now(), seen.look
		look.Elapsed, look.Paused, look.Done = now.Sub(last), paused, done
		last = now
		r.Answer = r.Add(look)
		paused = pauseAfter(r.Wait, look, now.Sub(began))
		if r.Answer != progress.Waiting || ctx.Err() != nil {
			return r
		}
		select {
		case <-time.After(paused):
		case <-seen.news:
			paused = min(paused, time.Since(now))
		case <-ctx.Done():
			return r
		}
	}
}

// pauseAfter grows with the time that a wait has lasted, and further for nodes that are slow to answer. Polling a node in a
// slow language through a whole election would otherwise take more processor time than all its other work. The end of a
// wait is polled at the full rate, so no bank loses time.
func pauseAfter(w *progress.Wait, look progress.Look, took time.Duration) time.Duration {
	switch {
	case w.Watch:
		return min(WatchEvery, w.Left()/2+pollEvery)
	case len(look.Nodes) == 0:
		return pollEvery
	}
	ofQuickNodes := min(w.Elapsed/10, pollSlowest)
	ofSlowNodes := min(8*took, w.Elapsed/4, 4*pollSlowest)
	fromTheStart := min(4*took, pollSlowest/2) // or slow nodes would at first do nothing but answer
	return max(pollEvery-took, min(max(ofQuickNodes, ofSlowNodes, fromTheStart), w.Left()/3))
}

// Pause reports whether the time has passed before ctx ended.
func Pause(ctx context.Context, d time.Duration) bool {
	return sleep.For(ctx, d) == nil
}

type observerKey struct{}

// observer collects the look of one poll, whose calls may be concurrent.
type observer struct {
	mu   sync.Mutex
	look progress.Look
	news <-chan struct{}
}

// PollAgainOn ends the pause after a poll as soon as there is news. The poll itself has to call it.
func PollAgainOn(ctx context.Context, news <-chan struct{}) {
	if o, polling := ctx.Value(observerKey{}).(*observer); polling {
		o.news = news
	}
}

func observe(ctx context.Context, note func(*progress.Look)) {
	if o, polling := ctx.Value(observerKey{}).(*observer); polling {
		o.mu.Lock()
		defer o.mu.Unlock()
		note(&o.look)
	}
}

// Status asks a node for its status. Within a poll, the wait learns the answer and how long it took.
func Status(ctx context.Context, node pb.ControlClient, id string, cluster int) (*pb.StatusReply, error) {
	asked := time.Now()
	st, err := node.Status(ctx, &pb.StatusRequest{})
	n := progress.Node{
		ID: id, Cluster: cluster, Answered: err == nil, Ready: st.GetReady(), Took: time.Since(asked),
		Stored: max(st.GetLastIndex(), st.GetCommitIndex()), Applied: st.GetAppliedIndex(),
		Open: st.GetLocks() + st.GetUndoRecords() + st.GetPrepared() + st.GetDecided(),
	}
	observe(ctx, func(look *progress.Look) { look.Nodes = append(look.Nodes, n) })
	return st, err
}

// Executed tells the wait of a poll how many commands the bank has executed.
func Executed(ctx context.Context, commands int64) {
	observe(ctx, func(look *progress.Look) { look.Executed = commands })
}

// Shorten lets the wait of a poll end if the bank has got no nearer for the grace.
func Shorten(ctx context.Context, grace time.Duration) {
	observe(ctx, func(look *progress.Look) { look.Grace = grace })
}
