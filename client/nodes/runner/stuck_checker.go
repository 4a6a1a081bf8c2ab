package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"paxbank/client/input/testset"
	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/session"
	"paxbank/client/record"
)

// stuckChecker confirms that a bank is stuck.
//
// A timeout alone proves nothing, because a right bank may be slow, or may get no processor time. So before a lack of
// progress can fail a set, the runner makes a stuck check. It tries again and again, until 45 s after the last progress,
// and polls the status of the nodes meanwhile. The bank is stuck if no try succeeds although the nodes answer the polls
// at once.
type stuckChecker struct {
	clock   runClock
	traits  *bankTraits
	nodes   *nodeStates
	control *nodeControl
	session *session.Session
	record  *recorder
	limits  *waitLimits
	stalls  *stallWatcher
	loss    *setLoss
	// commits counts the commands that the bank has committed in this set. Any new commit is progress.
	commits *atomic.Int64

	// midflightFaultsBegun says that the set has come to its first mid-flight command.
	midflightFaultsBegun bool
}

// stuckAttempt is one try of a stuck check. It may take up to the deadline, and reports whether the bank did its job.
type stuckAttempt func(ctx context.Context, deadline time.Duration) (succeeded bool)

// stuckCheck describes one stuck check.
type stuckCheck struct {
	// clusters are the ones that have to make progress.
	clusters []int
	// waitingFor completes the words "waiting for" in messages. command is nil unless the check is for one.
	waitingFor string
	command    *testset.Command
	// leastTime is how long the check itself lasts at least, however long the bank has made no progress before it. It
	// is one deadline if this is less.
	leastTime time.Duration
	attempt   stuckAttempt
	// finishesLastTry says that a try is not cut short when the time is up, because only its end shows the result.
	finishesLastTry bool
}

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

// progressIsRequired reports whether a bank that makes no progress now should be reported as stuck. It should not if
// the set is lost already, or if it asks only for safety and its faults have begun.
func (c *stuckChecker) progressIsRequired() bool {
	return !c.onlySafetyCounts() && !c.bankHasOtherBug() && !c.loss.isLost()
}

func (c *stuckChecker) onlySafetyCounts() bool {
	return c.record.set.Set.SafetyOnly && c.midflightFaultsBegun
}

// situation returns what the stallWatcher needs to know of the nodes and the rules.
func (c *stuckChecker) situation() situation {
	canFail := c.checksTimeouts() && c.progressIsRequired()
	return situation{
		running: c.nodes.where(func(id string) bool { return c.nodes.live[id] && !c.nodes.frozen[id] && !c.nodes.exited[id] }),
		crashed: c.nodes.where(func(id string) bool { return c.nodes.exited[id] && !c.nodes.killed[id] }),

		asksForProgress: !c.onlySafetyCounts(),
		canFail:         canFail,
		// The answers of the other nodes say nothing about the load on another machine.
		checksSilence: canFail && c.traits.startedByPaxbank && !c.limits.settings.Shrinking,
	}
}

// bankHasOtherBug reports whether this set has shown a bug that no slow machine explains: a crash, or an answer that
// breaks the protocol.
func (c *stuckChecker) bankHasOtherBug() bool {
	return c.record.hasCrashes() || c.control.connections.HasViolations()
}

// check makes the tries of a stuck check until one succeeds, the clusters have made no progress for usually 45 s, or
// the set is lost in another way. A failure is noted for the later waits of the set.
//
// The Answer of the result is progress.Done if a try succeeded, progress.Stuck if the bank is stuck, and
// progress.CannotTell if the nodes were too slow to answer the polls.
func (c *stuckChecker) check(ctx context.Context, check stuckCheck) readiness.Result {
	whole := c.limits.current().StuckCheck()
	announced := c.stalls.open(awaited{
		what: check.waitingFor, command: check.command, owedBy: check.clusters, since: c.clock.now(), limit: whole,
	})

	// A leader that was elected near the end has had no time for its work. It gets that once.
	result := c.tryUntilDecided(ctx, check)
	hasLateLeader := result.NewLeadersFor > 0 && result.NewLeadersFor < lastTryTime(whole)
	if result.Answer == progress.Stuck && hasLateLeader && !check.finishesLastTry {
		check.leastTime = max(check.leastTime, lastTryTime(whole))
		result = c.tryUntilDecided(ctx, check)
	}
	announced.close(result.Answer == progress.Done)

	switch {
	case result.Answer == progress.Done:
	case result.Answer == progress.Stuck || c.loss.isLost():
		c.limits.addToHistory(progress.CheckFoundStuck)
	default:
		c.limits.addToHistory(progress.CheckInconclusive)
		c.stalls.keepFacts()
	}
	return result
}

// tryUntilDecided makes the tries and the polls of a stuck check.
func (c *stuckChecker) tryUntilDecided(ctx context.Context, check stuckCheck) readiness.Result {
	limits := c.checkLimits(check)

	// A try that is under way may end after the polls, since it may still show that a slow bank works. But once the
	// bank is stuck, the try is cut short.
	decided, decide := context.WithCancel(c.loss.lost)
	defer decide()
	trying, release := endAfter(ctx, decided, lastWait)
	defer release()

	// The polls run beside the tries, and decide when the time is up.
	var result readiness.Result
	whilePolling, endPolling := context.WithCancel(trying)
	poll := c.newPoll(check)
	stopPolling := inBackground(trying, func(ctx context.Context) {
		defer endPolling()
		result = readiness.Until(ctx, limits, poll)
		if result.Answer == progress.Stuck && !check.finishesLastTry {
			decide()
		}
	})

	// A slow bank gets a long deadline for each try: 15 s in a check of 45 s.
	deadline := max(c.limits.settings.Deadline, limits.WithoutProgress/3)
	try := func() bool { return check.attempt(trying, deadline) && trying.Err() == nil }
	succeeded := try()
	for !succeeded && readiness.Pause(whilePolling, readiness.StuckCheckPause) {
		succeeded = try()
	}
	stopPolling()

	if succeeded {
		result.Answer = progress.Done
	}
	return result
}

// checkLimits returns the time limits for the retries that tell a stuck bank from a slow one. If the nodes may still be
// working off requests from before the reset, the limits do not allow the answer "stuck".
func (c *stuckChecker) checkLimits(check stuckCheck) progress.Limits {
	current := c.limits.current()
	limits := current.ExtendedByProgress(current.StuckCheck())
	limits.Backlog = c.session.Backlog()

	// Requests from before the reset may still be in the nodes' queues. The nodes refuse them without writing a log
	// entry, so a bank that is working them off looks the same as a stuck one. The check must not call it stuck then.
	behindOldRequests := c.traits.mayHaveBacklog && !current.Settings.KeepState
	mayAnswerStuck := !behindOldRequests
	limits.IsStuckCheck = mayAnswerStuck

	if mayAnswerStuck {
		leastTime := max(check.leastTime, current.Settings.Deadline)
		limits.Credit = c.stalls.credit(check.clusters, max(limits.WithoutProgress-leastTime, 0))
	}
	return limits
}

// newPoll returns a function that asks the nodes of a check's clusters for their status once. It never reports success:
// it only lets a wait see whether the bank makes progress, and how fast the nodes answer.
func (c *stuckChecker) newPoll(check stuckCheck) readiness.Poll {
	ids := c.nodes.nodesWithMajority(check.clusters...)
	commitsBefore := c.commits.Load()

	return func(ctx context.Context) (bool, string) {
		c.control.statuses(ctx, ids)
		newCommits := c.commits.Load() - commitsBefore
		readiness.Executed(ctx, newCommits) // tells the wait of this progress
		return false, check.waitingFor
	}
}

// noteStuck notes that the bank is stuck, which loses the set.
func (c *stuckChecker) noteStuck() {
	c.stalls.keepFacts()
	c.loss.declare()
}

// stuckProblem returns the problem that says that some clusters are stuck: it adds to problem their names, for how long
// they made no progress, the first error that their nodes have printed, and the sentence for the report. failure says
// what they did not do, as in "they did not execute line 3". The set is lost after this.
func (c *stuckChecker) stuckProblem(
	problem record.Problem, check readiness.Result, clusters []int, failure string,
) record.Problem {
	c.noteStuck()
	if c.limits.settings.Midflight {
		c.limits.addToHistory(progress.MidflightSetStuck)
	}

	ids := c.nodes.nodesWithMajority(clusters...)
	problem.Clusters = c.nodes.clusterIDs(clusters...)
	problem.Watched = record.Duration(check.TimeAnsweringAtOnce)
	problem.Logged = c.quoteFirstError(slices.Concat(problem.Nodes, ids))

	who := strings.Join(ids, " ") + " of " + strings.Join(problem.Clusters, " and ")
	problem.Text = fmt.Sprintf("%s were live and connected, and answered Status at once, but %s in %.0f s",
		who, failure, check.Limits.WithoutProgress.Seconds())
	return problem
}

// quoteFirstError quotes the first of some nodes that has printed an error during the set. It returns "" if none has.
func (c *stuckChecker) quoteFirstError(ids []string) string {
	printed := c.stalls.facts.printed
	if printed == nil {
		return ""
	}

	for _, id := range ids {
		if message := printed(id).Exception; message != "" {
			return record.QuoteError(id, message)
		}
	}
	return ""
}
