package launch

import (
	"context"
	"fmt"
	"sync"
	"time"

	"paxbank/client/support/invoked"
	"paxbank/client/support/load"
	"paxbank/internal/clock"
)

// This file tells the user about a node that does not come to answer at its first start, long before that times out.

const (
	// slowStart is the time after which a node that is not ready, and does nothing, is shown.
	slowStart = 5 * time.Second
	// idleUse is the most processor time in a second of a process that only waits.
	idleUse = 20 * time.Millisecond
)

// firstStart is the start of all nodes by Start.
type firstStart struct {
	// interrupted is closed if the caller ends the start.
	interrupted <-chan struct{}
	// The nodes run the same program, so one of them is enough to show.
	showIdle, showInterrupted sync.Once
}

// watchStart shows a node that is idle although it is not ready, until stop is called. A program that is still loading
// keeps a processor busy, which can take Java a long time.
func (f *Processes) watchStart(ctx context.Context, n *node, printed func() string) (stop func()) {
	if f.cfg.Notice == nil || f.Topology() != nil {
		return func() {}
	}

	ctx, cancel := context.WithCancel(ctx)
	var watcher sync.WaitGroup
	watcher.Go(func() {
		began := time.Now()
		if clock.Sleep(ctx, slowStart-time.Second) != nil || !awaitIdle(ctx, n.process.pid()) {
			return
		}
		f.first.showIdle.Do(func() { f.cfg.Notice(f.notReady(n, began) + ", and does nothing" + printed() + f.logLine(n)) })
	})
	return func() {
		cancel()
		watcher.Wait()
	}
}

// awaitIdle returns true once a process and its descendants have only waited for a second, or false when ctx ends.
func awaitIdle(ctx context.Context, pid int) bool {
	before, _ := load.TreeCPU([]int{pid})
	for clock.Sleep(ctx, time.Second) == nil {
		used, isKnown := load.TreeCPU([]int{pid})
		if isKnown && used-before <= idleUse {
			return true
		}
		before = used
	}
	return false
}

// showIfInterrupted shows where a node stands whose first start the user has ended after some seconds.
func (f *Processes) showIfInterrupted(ctx context.Context, n *node, began time.Time, printed func() string) {
	select {
	case <-f.first.interrupted:
	default:
		return
	}
	if f.cfg.Notice == nil || f.Topology() != nil || time.Since(began) < slowStart/2 {
		return
	}

	f.first.showInterrupted.Do(func() {
		text := f.notReady(n, began) + printed() // before its stacks are in the log
		stacks := f.Stacks(context.WithoutCancel(ctx), []string{n.id})
		f.cfg.Notice(text + whereItStands(stacks[n.id].Stacks) + f.logLine(n))
	})
}

func (f *Processes) notReady(n *node, began time.Time) string {
	return fmt.Sprintf("Node %s has not answered Control.Status on %s for %.0f s", n.id, n.address, time.Since(began).Seconds())
}

func (f *Processes) logLine(n *node) string { return "\n  its log: " + invoked.Path(f.logs[n.id].path) }
