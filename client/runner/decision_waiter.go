package runner

import (
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/internal/nodes/progress"
	"paxbank/client/internal/nodes/timeouts"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/session"
)

// decisionWaiter waits for coordinators to abort the transfers that they cannot commit.
//
// The coordinator of a transfer across clusters is the sender's cluster. If it cannot reach the receiver's cluster, it
// has to abort. Its own timeout may be 20 s while a command's deadline is 5 s, and that is no mistake. So it gets the
// 45 s of a stuck check, like any slow bank.
type decisionWaiter struct {
	traits     *bankTraits          // what is known about the kind of bank
	nodes      *nodeStates          // which nodes are live, and which clusters have a majority
	session    *session.Session     // the client that sends requests to the bank
	record     *recorder            // the record of the set
	limits     *waitLimits          // how long waits may last, given how earlier ones have ended
	checker    *stuckChecker        // makes stuck checks: 45 s of further tries after a timeout
	unfinished *unfinishedTransfers // the transfers for which the bank may still hold locks
	unknown    *unknownCalls        // the transfers whose outcome is still unknown
	resolver   *resolver            // asks the bank for outcomes that a timeout has left unknown
}

// decisionAnswer is what the runner learns when it asks a coordinator for its decision.
type decisionAnswer int

const (
	decided decisionAnswer = iota
	notDecided
	// adapterGaveUp says that the adapter ended the request with an error, so the decision cannot be seen.
	adapterGaveUp
)

// waitForDecisions waits until each coordinator has told the outcome of the transfers that it must decide by itself. It
// returns a problem for a coordinator that does not.
func (w *decisionWaiter) waitForDecisions(ctx context.Context) (problems []record.Problem) {
	for cluster := range w.nodes.topology.Clusters {
		undecided := w.undecidedIn(cluster)
		if len(undecided) == 0 || !w.checker.checksTimeouts() || !w.checker.isUseful() {
			continue
		}

		problems = append(problems, w.checkCoordinator(ctx, cluster, undecided)...)
		w.unknown.removeIf(func(unknown unknownCall) bool {
			call := unknown.recordIn(w.record.set)
			return call != nil && call.Outcome.Definite()
		})

		// Other transfers may have waited for the locks of the ones that are decided now.
		setHasProblems := w.record.hasProblems() || len(problems) > 0
		w.resolver.resolveAllWithin(ctx, w.limits.current().ResolveAll(setHasProblems))
	}
	return problems
}

// undecidedIn returns the transfers with an unknown outcome that a cluster must decide by itself, and that have not
// been waited for yet.
func (w *decisionWaiter) undecidedIn(cluster int) (undecided []*unknownCall) {
	if len(w.unknown.calls) == 0 || !w.nodes.mustMakeProgress(cluster) {
		return nil
	}

	// What a cluster must decide, and which items it may keep locked, depends on the clusters that it can reach.
	reach := w.unfinished.whoReachesWhom(w.nodes.mustMakeProgress)
	mayStayOpen := reach.Limits(cluster, w.unfinished.transfers())

	for i := range w.unknown.calls {
		unknown := &w.unknown.calls[i]
		call := unknown.recordIn(w.record.set)
		if call == nil || unknown.decisionAwaited {
			continue
		}

		// A transfer that still waits for the sender's lock has not begun, so there is nothing to decide.
		mustDecide := reach.Allowed(cluster, w.unfinished.callAsTransfer(call)).MustDecide
		if mustDecide && !mayStayOpen.Locked[call.Command.From] {
			undecided = append(undecided, unknown)
		}
	}
	return undecided
}

// checkCoordinator makes a stuck check that asks a coordinator for its decisions until it has told them all.
func (w *decisionWaiter) checkCoordinator(ctx context.Context, cluster int, undecided []*unknownCall) []record.Problem {
	for _, unknown := range undecided {
		unknown.decisionAwaited = true
	}

	first := undecided[0].recordIn(w.record.set).Command
	waitingFor := fmt.Sprintf("%s to abort line %d %s", w.nodes.clusterID(cluster), first.Line, first.Text)

	var answers []decisionAnswer // one for each transfer that is still undecided
	result := w.checker.check(ctx, []int{cluster}, waitingFor, func(time.Duration) bool {
		undecided, answers = w.askForDecisions(ctx, undecided)
		return len(undecided) == 0
	})

	if result.Answer == progress.CannotTell {
		clusters := w.nodes.clusterIDs(cluster)
		return []record.Problem{{Kind: record.NotIdle, Clusters: clusters, Disturbed: true, Text: result.Timeout()}}
	}

	// An adapter may give up although the bank behind it has aborted. In that case the balances decide the verdict.
	position := slices.Index(answers, notDecided)
	if result.Answer != progress.Stuck || position < 0 {
		return nil
	}

	command := undecided[position].recordIn(w.record.set).Command
	problem := record.Problem{Kind: record.NoAnswer, Reason: outcome.NoDecision, Line: command.Line}
	failure := fmt.Sprintf("they did not abort line %d %s", command.Line, command.Text)
	return []record.Problem{w.checker.confirmStuck(problem, result, []int{cluster}, failure)}
}

// askForDecisions asks about several transfers at the same time. It returns those that are not decided, and what was
// learned about each of them.
func (w *decisionWaiter) askForDecisions(
	ctx context.Context, asked []*unknownCall,
) (undecided []*unknownCall, why []decisionAnswer) {
	answers := make([]decisionAnswer, len(asked))
	inParallel(len(asked), w.resolver.maxConcurrent, func(i int) {
		answers[i] = w.askForDecision(ctx, asked[i])
	})

	for i, answer := range answers {
		if answer != decided {
			undecided = append(undecided, asked[i])
			why = append(why, answer)
		}
	}
	return undecided, why
}

// askForDecision asks the coordinator for the outcome of one transfer: with Resolve, or else by sending it again.
func (w *decisionWaiter) askForDecision(ctx context.Context, unknown *unknownCall) decisionAnswer {
	call := unknown.recordIn(w.record.set)
	deadline := w.limits.settings.Deadline

	began := time.Now()
	if w.resolver.resolve(ctx, unknown, call, timeouts.Resolve) {
		return decided
	}
	if time.Since(began) >= timeouts.Resolve/2 {
		return notDecided // the bank offers Resolve, and is itself still waiting
	}

	// A resend may begin the coordinator's timeout anew, so it gets the whole time of the stuck check.
	answer := w.resolver.resend(ctx, unknown, call, w.limits.current().StuckCheck()+deadline)
	switch {
	case call.Outcome.Definite():
		return decided
	case answer.Errored && w.traits.behindAdapter.Load():
		return adapterGaveUp
	case !answer.Outcome.Refused():
		return notDecided
	}

	// The bank has refused the resend, perhaps only because the first send still holds the sender's lock. If the sender
	// can be read, that lock is gone.
	if w.session.Read(ctx, call.Command.From, deadline).Outcome != outcome.Value {
		return notDecided
	}
	return decided
}
