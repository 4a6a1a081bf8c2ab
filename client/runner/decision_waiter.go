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
// has to abort. Its own timeout may be 20 s while a command's deadline is 5 s, and that is no mistake. So it gets a
// stuck check, like any slow bank: the runner goes on asking for 45 s before it calls the bank stuck.
type decisionWaiter struct {
	traits     *bankTraits
	nodes      *nodeStates
	session    *session.Session
	record     *recorder
	limits     *waitLimits
	checker    *stuckChecker
	unfinished *unfinishedTransfers
	unknown    *unknownCalls
	resolver   *resolver
}

// decisionAnswer is what the runner learns when it asks a coordinator for its decision.
type decisionAnswer int

const (
	decided decisionAnswer = iota
	notDecided
	// adapterGaveUp says that an adapter (a program in front of the node that translates paxbank's calls) ended the
	// request with an error, so the decision cannot be seen.
	adapterGaveUp
)

// waitForDecisions waits until each coordinator has told the outcome of the transfers that it must abort because it
// cannot reach the other cluster. It returns a problem for a coordinator that does not. It skips the wait if the user
// has shortened the deadline, or the bank has already shown a bug.
func (w *decisionWaiter) waitForDecisions(ctx context.Context) (problems []record.Problem) {
	for cluster := range w.nodes.topology.Clusters {
		undecided := w.undecidedIn(cluster)
		// The long wait is skipped if the user wants a quick run, or if the bank has already shown another bug.
		if len(undecided) == 0 || !w.checker.checksTimeouts() || !w.checker.couldFindNewBug() {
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

// undecidedIn returns the transfers with an unknown outcome that a cluster must abort, because it coordinates them and
// cannot reach the receiver's cluster. It leaves out those that were waited for already, or may be waiting for a lock.
// It returns nil if the cluster need not make progress.
func (w *decisionWaiter) undecidedIn(cluster int) (undecided []*unknownCall) {
	if len(w.unknown.calls) == 0 || !w.nodes.mustMakeProgress(cluster) {
		return nil
	}

	// What a cluster must decide, and which items it may keep locked, depends on the clusters that it can reach.
	reach := w.unfinished.whoReachesWhom(w.nodes.mustMakeProgress)
	lockedByOthers := reach.Limits(cluster, w.unfinished.transfers()).Locked // by transfers that are rightly blocked

	for i := range w.unknown.calls {
		unknown := &w.unknown.calls[i]
		call := unknown.recordIn(w.record.set)
		if call == nil || unknown.decisionAwaited {
			continue
		}

		// The cluster must abort a transfer that it coordinates, if it cannot reach the receiver's cluster.
		mustAbort := reach.Allowed(cluster, w.unfinished.callAsTransfer(call)).MustDecide

		// But if another transfer may keep the sender locked, this one may not even have begun.
		mayWaitForLock := lockedByOthers[call.Command.From]
		if mustAbort && !mayWaitForLock {
			undecided = append(undecided, unknown)
		}
	}
	return undecided
}

// checkCoordinator asks a coordinator for its decisions on some transfers until it has made them all, or has made no
// progress for a long time. It returns a problem if the coordinator is stuck, or the machine was too busy to tell. The
// transfers are marked so that they are not waited for again.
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
		// The machine was too busy to tell. The mark Disturbed keeps the judge from blaming the bank.
		clusters := w.nodes.clusterIDs(cluster)
		return []record.Problem{{Kind: record.NotIdle, Clusters: clusters, Disturbed: true, Text: result.Timeout()}}
	}

	// An adapter may give up although the bank behind it has aborted. In that case the balances decide the verdict.
	position := slices.Index(answers, notDecided)
	onlyAdapterGaveUp := position < 0
	if result.Answer != progress.Stuck || onlyAdapterGaveUp {
		return nil
	}

	command := undecided[position].recordIn(w.record.set).Command
	problem := record.Problem{Kind: record.NoAnswer, Reason: outcome.NoDecision, Line: command.Line}
	failure := fmt.Sprintf("they did not abort line %d %s", command.Line, command.Text)
	return []record.Problem{w.checker.stuckProblem(problem, result, []int{cluster}, failure)}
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

// askForDecision finds out whether the coordinator has decided one transfer. It tries three ways, one after the other:
//
//  1. The call Resolve, which tells the outcome.
//  2. If the bank does not offer that call, a resend of the transfer, whose answer may tell the outcome.
//  3. If the resend is only refused, a read of the sender. If that works, the sender is not locked any more, so the
//     transfer has been decided, although its outcome stays unknown.
func (w *decisionWaiter) askForDecision(ctx context.Context, unknown *unknownCall) decisionAnswer {
	call := unknown.recordIn(w.record.set)
	deadline := w.limits.settings.Deadline

	began := time.Now()
	if w.resolver.resolve(ctx, unknown, call, timeouts.Resolve) {
		return decided
	}

	// A bank without Resolve says so at once. A bank that has used much of the time offers it, and is itself still
	// waiting.
	offersResolve := time.Since(began) >= timeouts.Resolve/2
	if offersResolve {
		return notDecided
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
