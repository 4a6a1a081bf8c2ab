package runner

import (
	"cmp"
	"time"

	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// Generated traffic is a set that paxbank has made up: it starts many concurrent transfers, and injects faults among
// them. Its window is the number of requests that one cluster may have under way at a time.

const (
	// maxTimePerWindow is how long a bank may need for one window of requests, even if it executes them one after the
	// other. It is below the usual deadline.
	maxTimePerWindow = 4 * time.Second

	// minWindow still lets two requests run concurrently.
	minWindow = 2
	// sufficientWindow is large enough not to delay any of the transfers that generated traffic starts before a fault.
	sufficientWindow = 16
	maxWindow        = 48
)

// trafficWindow limits how many requests of generated traffic each cluster has at a time. Such traffic looks for
// mistakes, and not for the limit of the bank's speed. So a slow bank gets fewer requests at once, and does not fail by
// being slow.
type trafficWindow struct {
	items *itemLocations
	set   *record.Set

	// slots has one channel for each cluster, with an entry for each request that the cluster has not answered yet. It
	// is nil if there is no limit.
	slots []chan struct{}
}

// open begins to limit how many requests each cluster has under way at a time. The limit follows from how fast the
// calls so far were. It does nothing unless the set is a generated one with many concurrent transfers.
func (w *trafficWindow) open() {
	if !w.set.Set.Traffic {
		return
	}

	size := trafficWindowFor(w.set.Calls)
	for range w.items.topology.Clusters {
		w.slots = append(w.slots, make(chan struct{}, size))
	}
}

// enter waits until the cluster of a command has room for another request, and returns at once if requests are not
// limited. The caller calls leave when its request has ended.
func (w *trafficWindow) enter(command *testset.Command) (leave func()) {
	if w.slots == nil {
		return func() {}
	}

	cluster, _ := w.items.clusterOf(command.Items()[0])
	slots := w.slots[cluster]

	// Record the size of a small window if it delays a request, because the bank is then tested with less traffic.
	isFull := len(slots) == cap(slots)
	if isFull && cap(slots) < sufficientWindow {
		w.set.Midflight.Window = cap(slots)
	}

	slots <- struct{}{}
	return func() { <-slots }
}

// trafficWindowFor returns how many requests a bank can be given at a time. It looks at the calls before the first
// command Start, which sends a transfer without waiting for it. These ran one at a time. A bank that needs 500 ms for a
// transfer gets 4 s / 500 ms = 8.
func trafficWindowFor(calls []record.Call) int {
	// The fastest call of each kind counts, because the others may have waited for a connection or a processor.
	fastest := map[record.CallKind]time.Duration{}
	for i := range calls {
		call := &calls[i]
		if isMidflightCommand(call.Command) { // the first Start
			break
		}
		fastestSoFar := cmp.Or(fastest[call.Kind], call.Latency())
		fastest[call.Kind] = min(fastestSoFar, call.Latency())
	}

	perTransfer := max(fastest[record.IntraCall], fastest[record.CrossCall], time.Nanosecond) // never 0
	fitting := min(maxTimePerWindow/perTransfer, maxWindow)
	return max(int(fitting), minWindow)
}
