package runner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/input/testset"
	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/session"
	"paxbank/client/support/lists"
	pb "paxbank/proto/paxbank/v1"
)

// afterDeadline is added to Wait(deadline), so that the node too has noticed that the deadline has passed.
const afterDeadline = 60 * time.Millisecond

// midflightWaiter executes the command Wait, with which a set steers the bank to a chosen point in the middle of a
// transfer. Such a set uses Start to send a request without waiting for its answer, and Hold to make paxbank's proxy
// hold messages back. These are all forms of Wait but Wait(idle):
//
//	Wait(held c1 > c2)   until a message is held on one of these links
//	Wait(leader c1)      until one of these nodes leads
//	Wait(quiet)          until the logs stand still
//	Wait(answer)         until the latest Start has its answer
//	Wait(deadline)       until the deadline of the latest Start has passed
//	Wait(200ms)          for a fixed time
//
// A wait that does not get what it waits for returns a situationMissedError. That is no problem of the bank.
type midflightWaiter struct {
	deadline time.Duration
	// skipsMissedSteps says that the set goes on after a wait that does not find its situation.
	skipsMissedSteps bool

	clock      runClock
	traits     *bankTraits
	nodes      *nodeStates
	proxy      *proxy
	control    *nodeControl
	session    *session.Session
	exits      *exitMonitor
	responsive *responsiveNodes
	prompter   *electionPrompter
	phase      *midflightPhase
	holds      *heldLinks
	quiet      *quietWaiter

	// waitedOnUnusedLink says that a Wait(held …) has timed out between nodes that have never connected through the
	// proxy.
	waitedOnUnusedLink bool
}

// wait executes a Wait: for a held message, a leader, quiet logs, a fixed time, or the deadline or answer of the latest
// request. named has the nodes that the command names. It returns a few words about what has happened, or an error if
// the awaited event did not come.
func (w *midflightWaiter) wait(
	ctx context.Context, step *testset.Step, named linkSelection,
) (whatHappened string, err error) {
	ownLimit := step.Duration() // 0 if the command has no "within"

	switch step.Until {
	case testset.UntilHeld:
		return w.waitForHeldMessage(ctx, named, ownLimit)
	case testset.UntilLeader:
		return w.waitForLeaderAmong(ctx, named.from, ownLimit)
	case testset.UntilQuiet:
		w.quiet.waitUntilQuiet(ctx)
		return "the logs stand still", nil
	}

	// The other waits must not make a failover longer, so they send reads to trigger elections. The waits above look at
	// messages and logs, which such a read would change.
	stopPrompting := w.prompter.promptDuringPause(ctx, w.responsive.notFrozen())
	defer stopPrompting()

	latest := w.phase.latestSend
	switch {
	case step.Until == testset.UntilElapsed:
		readiness.Pause(ctx, ownLimit)
		return "the time has passed", nil
	case latest == nil:
		return "", situationMissedError("no request was started")
	case step.Until == testset.UntilDeadline:
		readiness.Pause(ctx, latest.deadline+afterDeadline-w.clock.now())
		return "the deadline of the request has passed", nil
	}
	return waitForAnswer(latest, ownLimit)
}

// waitForAnswer waits until a send has ended, or for the limit if that is not 0.
func waitForAnswer(s *send, limit time.Duration) (whatHappened string, err error) {
	var timeUp <-chan time.Time // a nil channel never delivers
	if limit != 0 {
		timeUp = time.After(limit)
	}

	select {
	case <-s.done:
		return "the request has ended: " + string(s.answer.Outcome), nil
	case <-timeUp:
		return "", situationMissedError("the request is still under way")
	}
}

// waitForHeldMessage waits until the proxy holds a message on one of some links. That may be only a heartbeat, so it
// then also waits until the bank is quiet. It returns an error if none of the links is held, or no message comes within
// the limit. A limit of 0 means the usual one.
func (w *midflightWaiter) waitForHeldMessage(
	ctx context.Context, selection linkSelection, limit time.Duration,
) (whatHappened string, err error) {
	links := selection.links()
	if !slices.ContainsFunc(links, w.holds.isHeld) {
		return "", situationMissedError("no link " + selection.String() + " is held")
	}

	hasMessage := func(l link) bool { return w.proxy.links.Queued(l.from, l.to) }

	limit = cmp.Or(limit, max(heldMessageTimeout, w.deadline/2))
	result := readiness.Until(ctx, fixedLimit(limit), func(context.Context) (done bool, waitingFor string) {
		return slices.ContainsFunc(links, hasMessage), "a message"
	})
	if result.TimedOut() {
		wasUsed := func(l link) bool { return w.proxy.links.Connected(l.from, l.to) }
		w.waitedOnUnusedLink = !w.skipsMissedSteps && !slices.ContainsFunc(links, wasUsed)
		return "", situationMissedError(fmt.Sprintf("nothing was sent %s within %s", selection, limit))
	}

	w.quiet.waitUntilQuiet(ctx)
	return "a message " + selection.String() + " waits", nil
}

// waitForRejoin waits until some restarted nodes know a leader, or for the limit.
//
// A node that has missed no entry looks idle even before the others have connected to it again, and would then take no
// part in the next request. A timeout is no problem, because a bank without heartbeats reaches the node only with that
// request.
func (w *midflightWaiter) waitForRejoin(ctx context.Context, restarted []string, limit time.Duration) {
	ids := lists.Filtered(restarted, func(id string) bool {
		return w.responsive.includes(id) && w.responsive.formMajorityIn(w.nodes.clusterOf[id])
	})
	knowsNoLeader := func(status *pb.StatusReply) bool { return status.GetLeader() == "" }

	readiness.Until(ctx, fixedLimit(limit), func(ctx context.Context) (done bool, waitingFor string) {
		return !slices.ContainsFunc(w.control.statuses(ctx, ids), knowsNoLeader), "restarted nodes to know a leader"
	})
}

// isWaitWithOwnLimit reports whether a command waits for a condition with a time limit, as in "Wait(answer) within 1s".
func isWaitWithOwnLimit(command testset.Command) bool {
	return command.Kind == testset.Wait && command.Step.Until != testset.UntilElapsed && command.Step.Millis != 0
}
