package runner

import (
	"context"
	"fmt"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/rpc"
	"paxbank/client/record"
	pb "paxbank/proto/paxbank/v1"
)

// unsentResolveTimeout limits the call of Resolve that tests whether the bank offers that call at all.
const unsentResolveTimeout = 2 * time.Second

// finalStuckChecker tells a stuck bank from a slow one after the last command of a set. It gives a further 45 s to a
// node that gives no status, and to a transfer whose outcome the bank does not tell. Each check returns a problem if
// the bank is stuck.
//
// Resolve is the optional call by which a bank tells the outcome of an earlier transfer.
type finalStuckChecker struct {
	traits   *bankTraits
	nodes    *nodeStates
	control  *nodeControl
	record   *recorder
	limits   *waitLimits
	exits    *exitMonitor
	checker  *stuckChecker
	unknown  *unknownCalls
	resolver *resolver
	stalls   *stallWatcher
}

// checkUnresponsiveNode looks for a deadlocked node, if the set has a problem that nothing explains yet. It takes the
// first node whose process runs but does not answer Status, and goes on asking it for 45 s. It returns a problem if
// that node stays silent.
//
// The answers of the other clusters show that the machine is not overloaded. They say nothing about another machine, so
// only nodes that paxbank has started are checked.
func (c *finalStuckChecker) checkUnresponsiveNode(ctx context.Context) []record.Problem {
	hasUnexplainedProblem := c.record.hasProblems() && !c.record.saysBankIsStuck()
	mayCheck := c.traits.startedByPaxbank && c.checker.checksTimeouts() && c.checker.progressIsRequired()
	if !hasUnexplainedProblem || !mayCheck {
		return nil
	}

	running := c.nodes.where(c.shouldAnswer)
	statuses := c.control.statuses(ctx, running) // nil for a node that does not answer
	firstSilent := slices.Index(statuses, nil)
	if firstSilent < 0 {
		return nil
	}
	id := running[firstSilent]

	answeringClusters := c.nodes.clustersWhere(func(cluster int) bool {
		return !slices.Contains(c.control.statuses(ctx, c.nodes.liveIn(cluster)), nil)
	})
	askForStatus := func(ctx context.Context, deadline time.Duration) bool {
		ctx, cancel := context.WithTimeout(ctx, deadline)
		defer cancel()

		_, err := c.control.connections.Control(id).Status(ctx, &pb.StatusRequest{}, grpc.WaitForReady(true))
		return !rpc.FailedWith(err, codes.DeadlineExceeded)
	}

	// The node owes its answer even if no cluster answers, and the watcher may have seen it silent for long.
	announced := c.stalls.open(awaited{what: statusOfNode + id, owedBy: []int{c.nodes.clusterOf[id]}, since: c.record.clock.now()})
	result := c.checker.check(ctx, stuckCheck{
		clusters: answeringClusters, waitingFor: statusOfNode + id, attempt: askForStatus,
		leastTime: c.limits.current().StuckCheck(), // the time of these clusters says nothing about that node
	})
	announced.close(result.Answer == progress.Done)

	c.exits.recordCrashes()
	if result.Answer != progress.Stuck || c.nodes.exited[id] {
		return nil
	}
	c.checker.noteStuck()
	return c.silenceOf(id)
}

// reportHungNode returns a problem if the stallWatcher has found a node that does not answer Status.
func (c *finalStuckChecker) reportHungNode() []record.Problem {
	if id := c.stalls.foundHungNode(); id != "" {
		return c.silenceOf(id)
	}
	return nil
}

// silenceOf returns the problem of a node that has given no status for as long as a stuck check lasts.
func (c *finalStuckChecker) silenceOf(id string) []record.Problem {
	silence := c.limits.current().StuckCheck()
	return []record.Problem{{
		Kind:    record.NoAnswer,
		Reason:  outcome.NoStatus,
		Nodes:   []string{id},
		Watched: record.Duration(silence),
		Logged:  c.checker.quoteFirstError([]string{id}),
		Text:    fmt.Sprintf("the process of %s was running, but gave no status in %.0f s", id, silence.Seconds()),
	}}
}

// shouldAnswer reports whether a node's process runs, and the node either is live or did not react to a fault command.
func (c *finalStuckChecker) shouldAnswer(id string) bool {
	missedFaultCommand := slices.ContainsFunc(c.record.set.Problems, func(problem record.Problem) bool {
		return problem.Kind == record.NotExecuted && slices.Contains(problem.Nodes, id)
	})
	isExpected := c.nodes.live[id] || missedFaultCommand
	return isExpected && !c.nodes.exited[id]
}

// checkUnknownOutcome keeps asking for the first outcome of the set that is still unknown, and returns a problem if the
// bank proves to be stuck. It does so only after a set with commands such as Start and Hold, when the bank is idle and
// nothing is in its way.
//
// A bank need not offer Resolve. So this is a lack of progress only if the bank does resolve another request.
func (c *finalStuckChecker) checkUnknownOutcome(ctx context.Context) []record.Problem {
	isOfThisSet := func(unknown unknownCall) bool { return unknown.callIndex != notInRecord }
	position := slices.IndexFunc(c.unknown.calls, isOfThisSet)
	if position < 0 || !c.mustTellAllOutcomes() {
		return nil
	}

	unknown := c.unknown.calls[position]
	call := &c.record.set.Calls[unknown.callIndex]
	if !resolvesUnsentRequest(ctx, &unknown) {
		return nil
	}

	resolved := false
	clusters := []int{unknown.cluster}
	waitingFor := fmt.Sprintf("the outcome of line %d %s", call.Command.Line, call.Command.Text)
	askForOutcome := func(ctx context.Context, deadline time.Duration) bool {
		began := time.Now()
		resolved = c.resolver.resolve(ctx, &unknown, call, deadline)

		// A quick "unknown" is an answer too: the bank may have forgotten the client.
		answeredQuickly := time.Since(began) < deadline/2
		return resolved || answeredQuickly
	}
	result := c.checker.check(ctx, stuckCheck{clusters: clusters, waitingFor: waitingFor, attempt: askForOutcome})

	if resolved {
		c.unknown.calls = slices.Delete(c.unknown.calls, position, position+1)
	}
	if result.Answer != progress.Stuck {
		return nil
	}

	problem := record.Problem{Kind: record.NoAnswer}
	return []record.Problem{c.checker.stuckProblem(problem, result, clusters, "Resolve did not tell "+waitingFor)}
}

// mustTellAllOutcomes reports whether an outcome that is still unknown may be held against the bank. The set must have
// commands such as Start and Hold, the bank must be idle with all majorities and no cuts, and long retries must be
// allowed and useful. It is false for nodes behind adapters, which cannot ask for an outcome.
func (c *finalStuckChecker) mustTellAllOutcomes() bool {
	nothingInTheWay := c.limits.history().NodesBecameIdle() && c.nodes.allHaveMajority() && c.nodes.cuts.None()
	mayCheck := c.checker.checksTimeouts() && c.checker.couldFindNewBug()
	canAskForOutcomes := !c.traits.behindAdapter.Load()
	return c.limits.settings.Midflight && canAskForOutcomes && nothingInTheWay && mayCheck
}

// resolvesUnsentRequest tests whether the bank implements Resolve. It asks for the outcome of a transfer that resembles
// the given one but was never sent. The right answer is "aborted".
func resolvesUnsentRequest(ctx context.Context, unknown *unknownCall) bool {
	command := &unknown.original.Command
	unsent := unknown.client.NewTransfer(command.From, command.To, command.Amount)
	defer unsent.Close()

	return unknown.client.Resolve(ctx, unsent.Request, unsentResolveTimeout).Outcome == outcome.Aborted
}
