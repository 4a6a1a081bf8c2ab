package runner

import (
	"context"
	"fmt"
	"strings"
	"time"

	"paxbank/client/nodes/readiness"
)

const (
	// A bank counts as quiet when its logs have not changed for the time of readsPerQuietPeriod reads, within these
	// bounds. The lower bound is above the usual delays of batching. Above the upper bound, election timeouts would
	// expire while a link is held.
	readsPerQuietPeriod            = 3
	minQuietPeriod, maxQuietPeriod = 30 * time.Millisecond, 250 * time.Millisecond

	// maxQuietPeriods ends the wait for a bank that writes to its log all the time.
	maxQuietPeriods = 10
)

// quietWaiter waits until the bank has done all that it can do without the messages that paxbank's proxy is holding
// back for a Hold command. A quiet bank need not be idle: it may be in the middle of a transfer.
type quietWaiter struct {
	nodes      *nodeStates
	control    *nodeControl
	responsive *responsiveNodes
	probe      *probeReader

	// quietPeriod is how long the logs must stay the same.
	quietPeriod time.Duration
}

// measureBank reads once in each cluster, and derives the quiet period from the time that this takes. A bank that needs
// 20 ms gets a period of 60 ms. The reads also make the nodes connect and elect a leader, if they do so only on demand.
func (w *quietWaiter) measureBank(ctx context.Context) {
	began := time.Now()
	w.probe.readIn(ctx, w.nodes.clustersWithMajority()...)

	period := readsPerQuietPeriod * time.Since(began)
	w.quietPeriod = min(max(period, minQuietPeriod), maxQuietPeriod)
}

// waitUntilQuiet waits until no node's log or locks have changed for one quiet period. It gives up after ten periods.
func (w *quietWaiter) waitUntilQuiet(ctx context.Context) {
	ids := w.responsive.notFrozen()
	previous := ""

	for range maxQuietPeriods {
		current := w.describeLogs(ctx, ids)
		if current == previous {
			return
		}

		previous = current
		readiness.Pause(ctx, w.quietPeriod)
	}
}

// describeLogs returns a text that changes whenever the log or the locks of one of the nodes change.
func (w *quietWaiter) describeLogs(ctx context.Context, ids []string) string {
	var text strings.Builder
	for _, status := range w.control.statuses(ctx, ids) {
		fmt.Fprintln(&text, status.GetLastIndex(), status.GetCommitIndex(), status.GetAppliedIndex(), status.GetLocks())
	}
	return text.String()
}
