package runner

import (
	"cmp"
	"context"
	"slices"
	"time"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// Generated traffic looks for mistakes, not for the limit of a bank. So a cluster gets only a window of requests at a time.
const (
	// maxBacklog is how long a bank may need for a window, even if it executes one request after the other. That is within
	// the usual deadline.
	maxBacklog = 4 * time.Second
	// minWindow still lets two requests meet. A bank with fullWindow gets all transfers on time before a fault.
	minWindow, fullWindow, maxWindow = 2, 16, 48
)

// windowAfter returns the window for a bank by the calls before the first Start, which had it to themselves.
func windowAfter(calls []record.Call) int {
	fastest := map[string]time.Duration{} // by kind; the others may have waited for a connection or a processor
	for i := range calls {
		c := &calls[i]
		if c.Command.Step != nil {
			break
		}
		fastest[c.Kind] = min(cmp.Or(fastest[c.Kind], c.Latency()), c.Latency())
	}
	usual := max(fastest["intra"], fastest["cross"], maxBacklog/maxWindow)
	return max(int(maxBacklog/usual), minWindow)
}

// limitTraffic gives each cluster its window. Other sets run as they are written.
func (f *flight) limitTraffic() {
	if !f.res.Set.Traffic {
		return
	}
	window := windowAfter(f.res.Calls)
	for range f.topology.Clusters {
		f.underWay = append(f.underWay, make(chan struct{}, window))
	}
}

// auditWindow returns how many reads of the audit are under way at a time. Traffic names many items, and these reads have
// only half of maxBacklog.
func (s *setRun) auditWindow() int {
	if !s.res.Set.Traffic {
		return auditReads
	}
	return max(windowAfter(s.res.Calls)/3, 1)
}

// awaitRoom waits until the cluster of a request may get another one. That ends, since each has a deadline.
func (f *flight) awaitRoom(c *testset.Command) (leave func()) {
	if f.underWay == nil {
		return func() {}
	}
	cluster, _ := f.clusterOf(c.Items()[0])
	tokens := f.underWay[cluster]
	if window := cap(tokens); len(tokens) == window && window < fullWindow {
		f.rec.Window = window
	}
	tokens <- struct{}{}
	return func() { <-tokens }
}

// settleTraffic sends the transfers again whose outcomes Resolve has not told. A bank need not offer that call, but with
// dozens of unknown outcomes the search for a serial order gives up.
func (f *flight) settleTraffic(ctx context.Context) {
	if !f.res.Set.Traffic {
		return
	}
	var resent []*request
	for _, q := range f.requests {
		if c := &f.res.Calls[q.call]; q.transfer != nil && c.Outcome == outcome.Unknown {
			f.send(ctx, q, nil, []string{f.knowsName(c)})
			f.noteResent(q)
			resent = append(resent, q)
		}
	}
	for _, q := range resent {
		answer := q.sends[0]
		<-answer.done
		if f.isFinal(&answer.Result) {
			c := &f.res.Calls[q.call]
			answer.Attempts += c.Attempts
			answer.Asked = cmp.Or(c.Asked, c.Node)
			f.conclude(q)
			f.open = slices.DeleteFunc(f.open, func(o openCall) bool { return o.call == q.call })
		}
		q.sends = nil
	}
}
