package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/session"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	pb "paxbank/proto/paxbank/v1"
)

// stuckChecker confirms that a bank is stuck.
//
// A timeout alone proves nothing, because a right bank may be slow, or may get no processor time. So before a lack of
// progress can fail a set, the runner makes a stuck check. It tries again and again for 45 s, and polls the status of
// the nodes meanwhile. The bank is stuck if no try succeeds although the nodes answer the polls at once.
type stuckChecker struct {
	clock   runClock
	traits  *bankTraits
	nodes   *nodeStates
	control *nodeControl
	session *session.Session
	record  *recorder
	limits  *waitLimits
	display *progressDisplay
	// commits counts the commands that the bank has committed in this set. Any new commit is progress.
	commits *atomic.Int64

	// quoteLoggedError quotes an error that a node has printed during the set. It is nil if paxbank cannot read that
	// output.
	quoteLoggedError func(id string) string
	// midflightFaultsBegun says that the set has come to its first mid-flight command.
	midflightFaultsBegun bool
}

// stuckAttempt is one try of a stuck check. It may take up to the deadline, and reports whether the bank did its job.
type stuckAttempt func(deadline time.Duration) (succeeded bool)

// checksTimeouts reports whether a command that times out is retried for a long time, to tell a stuck bank from a slow
// one. It is false if the user has shortened the deadline for a quick run, unless a time after which a bank counts as
// stuck is set.
func (c *stuckChecker) checksTimeouts() bool {
	settings := c.limits.settings
	return settings.Deadline >= DefaultDeadline || settings.StuckAfter > 0
}

// couldFindNewBug reports whether retrying after a timeout could find a bug that the record does not show yet. It is
// false if nodes lack the call Submit or Read, the bank owes no progress or has shown another bug, or such retries have
// already failed in this set.
func (c *stuckChecker) couldFindNewBug() bool {
	submit := c.control.connections.Support("Submit", c.nodes.ids)
	read := c.control.connections.Support("Read", c.nodes.ids)
	callsAreImplemented := submit.Unimplemented == nil && read.Unimplemented == nil

	return callsAreImplemented && c.progressIsRequired() && !c.limits.history().HasFailedStuckCheck()
}

// progressIsRequired reports whether a bank that makes no progress now should be reported as stuck. It should not if a
// node has crashed or broken the protocol, or if this set asks only for safety and its faults have begun.
func (c *stuckChecker) progressIsRequired() bool {
	onlySafetyCounts := c.record.set.Set.SafetyOnly && c.midflightFaultsBegun
	return !onlySafetyCounts && !c.bankHasOtherBug()
}

// bankHasOtherBug reports whether this set has shown a bug that no slow machine explains: a crash, or an answer that
// breaks the protocol.
func (c *stuckChecker) bankHasOtherBug() bool {
	return c.record.hasCrashes() || c.control.connections.HasViolations()
}

// check calls attempt again and again until it succeeds, or the given clusters have made no progress for usually 45 s.
// A failure is noted for the later waits of the set. waitingFor completes the words "waiting for" in messages.
//
// The Answer of the result is progress.Done if an attempt succeeded, progress.Stuck if the bank is stuck, and
// progress.CannotTell if the nodes were too slow to answer the polls.
func (c *stuckChecker) check(
	ctx context.Context, clusters []int, waitingFor string, attempt stuckAttempt,
) readiness.Result {
	c.display.runningStuckChecks.Add(1)
	defer c.display.runningStuckChecks.Add(-1)

	limits := c.checkLimits()
	poll := c.newPoll(clusters, waitingFor, limits)

	// The polls run beside the attempts, and decide when the time is up.
	var result readiness.Result
	whilePolling, endPolling := context.WithCancel(ctx)
	stopPolling := inBackground(ctx, func(ctx context.Context) {
		defer endPolling()
		result = readiness.Until(ctx, limits, poll)
	})

	// A slow bank gets a long deadline for each try: 15 s in a check of 45 s.
	deadline := max(c.limits.settings.Deadline, limits.WithoutProgress/3)
	succeeded := attempt(deadline)
	for !succeeded && whilePolling.Err() == nil {
		readiness.Pause(whilePolling, readiness.StuckCheckPause)
		succeeded = attempt(deadline)
	}
	stopPolling()

	switch {
	case succeeded:
		result.Answer = progress.Done
	case result.Answer == progress.Stuck:
		c.limits.addToHistory(progress.CheckFoundStuck)
	default:
		c.limits.addToHistory(progress.CheckInconclusive)
	}
	return result
}

// checkLimits returns the time limits for the retries that tell a stuck bank from a slow one. If the nodes may still be
// working off requests from before the reset, the limits do not allow the answer "stuck".
func (c *stuckChecker) checkLimits() progress.Limits {
	current := c.limits.current()
	limits := current.ExtendedByProgress(current.StuckCheck())
	limits.Backlog = c.session.Backlog()

	// Requests from before the reset may still be in the nodes' queues. The nodes refuse them without writing a log
	// entry, so a bank that is working them off looks the same as a stuck one. The check must not call it stuck then.
	behindOldRequests := c.traits.mayHaveBacklog && !current.Settings.KeepState
	mayAnswerStuck := !behindOldRequests
	limits.IsStuckCheck = mayAnswerStuck
	return limits
}

// newPoll returns a function that asks the nodes of some clusters for their status once, and updates the progress line.
// It never reports success: it only lets a wait see whether the bank makes progress, and how fast the nodes answer.
func (c *stuckChecker) newPoll(clusters []int, waitingFor string, limits progress.Limits) readiness.Poll {
	ids := c.nodes.nodesWithMajority(clusters...)
	began := c.clock.now()
	commitsBefore := c.commits.Load()

	return func(ctx context.Context) (bool, string) {
		statuses := c.control.statuses(ctx, ids)
		newCommits := c.commits.Load() - commitsBefore
		readiness.Executed(ctx, newCommits) // tells the wait of this progress

		c.display.countdown.noteLeaderless(c.namesWithoutLeader(clusters, statuses))
		c.display.showWait(waitingFor, began, limits)
		return false, waitingFor
	}
}

// namesWithoutLeader returns the names of the clusters for which none of the statuses comes from a ready leader.
func (c *stuckChecker) namesWithoutLeader(clusters []int, statuses []*pb.StatusReply) []string {
	hasLeader := map[int]bool{}
	for _, leader := range lists.Filtered(statuses, isReadyLeader) {
		hasLeader[c.nodes.clusterOf[leader.GetNodeId()]] = true
	}

	withoutLeader := lists.Filtered(clusters, func(cluster int) bool { return !hasLeader[cluster] })
	return c.nodes.clusterIDs(withoutLeader...)
}

// stuckProblem returns the problem that says that some clusters are stuck: it adds to problem their names, for how long
// they made no progress, the first error that their nodes have printed, and the sentence for the report. failure says
// what they did not do, as in "they did not execute line 3". A set with commands such as Start and Hold sends no
// further requests after this.
func (c *stuckChecker) stuckProblem(
	problem record.Problem, check readiness.Result, clusters []int, failure string,
) record.Problem {
	if c.limits.settings.Midflight {
		c.limits.addToHistory(progress.MidflightSetStuck)
	}

	ids := c.nodes.nodesWithMajority(clusters...)
	problem.Clusters = c.nodes.clusterIDs(clusters...)
	problem.Watched = record.Duration(check.TimeAnsweringAtOnce)
	problem.Logged = c.quoteFirstError(slices.Concat(problem.Nodes, ids))

	who := strings.Join(ids, " ") + " of " + strings.Join(problem.Clusters, " and ")
	problem.Text = fmt.Sprintf("%s were live and connected, and answered Status at once, but %s in a further %.0f s",
		who, failure, check.Limits.WithoutProgress.Seconds())
	return problem
}

// quoteFirstError quotes the first of some nodes that has printed an error during the set. It returns "" if none has.
func (c *stuckChecker) quoteFirstError(ids []string) string {
	if c.quoteLoggedError == nil {
		return ""
	}

	for _, id := range ids {
		if message := c.quoteLoggedError(id); message != "" {
			return fmt.Sprintf(`%s printed "%s"`, id, message)
		}
	}
	return ""
}
