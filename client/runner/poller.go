package runner

import (
	"context"
	"strings"
	"time"

	"paxbank/client/internal/nodes/control"
	"paxbank/client/internal/nodes/progress"
	"paxbank/client/internal/nodes/timeouts"
	"paxbank/client/internal/nodes/waiting"
	"paxbank/client/record"
	"paxbank/client/rpc"
)

// statusOfNode, followed by an id, is what a wait says it is waiting for if that node does not answer.
const statusOfNode = control.StatusOf

// poller polls the nodes until a condition holds. The waits for leaders, for idle nodes and for catching up use it.
type poller struct {
	clock      runClock            // the time since the start of the run
	limits     *waitLimits         // how long waits may last, given how earlier ones have ended
	leaderless *leaderlessClusters // the clusters that are known to elect no leader
	display    *progressDisplay    // the progress line on the user's screen
}

// pollResult says how a wait has ended. It is empty if the condition was met, or the run was interrupted.
type pollResult struct {
	// timeout is a sentence such as "timed out after 10s waiting for a leader in c1", or "".
	timeout string
	// problems has an entry if the wait reached its total limit while the bank still made progress. The caller adds its
	// own problem for the timeout.
	problems []record.Problem
}

// pollUntil calls poll until that reports success. It gives up when the bank has made no progress for the given time.
// It gives up within a second if the bank is known to be wrong, and a cluster whose election has timed out still has no
// leader.
func (p *poller) pollUntil(ctx context.Context, timeout time.Duration, poll waiting.Poll) pollResult {
	var short pollResult
	if p.leaderless.exist(ctx) {
		shortTimeout := p.limits.current().WhileLeaderless().Round(10 * time.Millisecond)
		short = p.pollFor(ctx, min(timeout, shortTimeout), poll)
		if short.timeout == "" || p.leaderless.exist(ctx) {
			return short
		}
		// The cluster has found a leader after all, so the bank gets its full time.
	}

	full := p.pollFor(ctx, timeout, poll)
	full.problems = append(short.problems, full.problems...)
	return full
}

// pollFor calls poll until that reports success, or the bank has made no progress for the whole given time.
func (p *poller) pollFor(ctx context.Context, timeout time.Duration, poll waiting.Poll) pollResult {
	began := p.clock.now()
	limits := p.limits.current().ExtendedByProgress(timeout)

	// If a node stops answering, "the status of node n4" hides what the wait was really about. This keeps that.
	lastCondition := ""

	wait := waiting.Until(ctx, limits, func(ctx context.Context) (done bool, missing string) {
		done, missing = poll(ctx)
		if !strings.HasPrefix(missing, statusOfNode) && !rpc.CutShort(ctx) {
			lastCondition = missing
		}
		if !done {
			p.display.showWait(missing, began, limits)
		}
		return done, missing
	})
	if !wait.TimedOut() {
		return pollResult{}
	}

	result := pollResult{timeout: wait.Timeout()}
	if wait.ReachedTotalLimit {
		p.limits.addToHistory(timeouts.TotalLimitReached)
		// Even this long wait cannot tell whether the bank is wrong or only slow. The mark Disturbed tells the judge
		// so.
		result.problems = []record.Problem{{Kind: record.NotIdle, Disturbed: true, Text: wait.Timeout()}}
	}
	if lastCondition != "" && lastCondition != wait.Missing {
		result.timeout += ", and before that for " + lastCondition
	}
	return result
}

// fixedLimit returns the limits of a wait that ends after the given time, even if the bank still makes progress.
func fixedLimit(timeout time.Duration) progress.Limits {
	return progress.Limits{WithoutProgress: timeout, Total: timeout}
}
