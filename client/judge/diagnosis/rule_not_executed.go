package diagnosis

import (
	"cmp"
	"slices"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/indexed"
	"paxbank/client/record"
	"paxbank/client/record/blocking"
	"paxbank/client/support/lists"
)

// This file explains the calls that a right bank would have executed, but that were refused or never answered. For each
// call it looks for the obstacle, from the surest to the least sure:
//
//  1. Something that the record shows directly: a transfer from item 1 is aborted, and item 1 is locked at the end.
//  2. A cluster without a leader: after its leader has failed, every call to the cluster is "unavailable".
//  3. A guess from the answer: "aborted" becomes "transfers are aborted although nothing prevents them".

func init() { register(rule{name: "not_executed", rank: rankNotExecuted, find: findUnexecutedCalls}) }

// findUnexecutedCalls returns an explanation for each call that should have been executed and was not. known has the
// mistakes that earlier rules have found.
func findUnexecutedCalls(e *evidence, known *theory) (found []explanation) {
	// findWrongAnswers has explained all other wrong answers, so only refusals and missing answers are left.
	unexecuted := lists.Merged(unexplainedWrongAnswers(e, known), refusedAgainAndAgain(e, known))
	if len(unexecuted) == 0 {
		return nil
	}

	finder := &obstacleFinder{
		evidence: e, theory: known, unexecuted: unexecuted,
		leaderless:          findLeaderlessBatches(e, unexecuted),
		traceShowsFirstNode: traceShowsCallsOnlyToFailedNode(e, unexecuted),
	}
	for _, call := range unexecuted {
		found = append(found, finder.explain(call))
	}

	// A bank that tests balance > amount, instead of >=, refuses exactly the transfers of a whole balance. If only such
	// transfers have failed, that bug is as likely as the obstacles that were guessed, so both become suspects.
	allSpendWholeBalance := lists.All(found, func(expl explanation) bool {
		return mayBeRefusedForWholeBalance(e, known.replay, expl)
	})
	if allSpendWholeBalance && !finder.traceShowsFirstNode && !e.refutedByOtherSets[refusesWholeBalance] {
		for i := range found {
			found[i].suspects = []*mistake{refusesWholeBalance, found[i].mistake}
			found[i].mistake = abortedWithoutReason
		}
	}
	return found
}

// refusedAgainAndAgain returns the unexplained calls that the bank has refused throughout a stuck check. Their answer
// alone need not be wrong, because a lock can excuse one refusal.
func refusedAgainAndAgain(e *evidence, known *theory) (calls []int) {
	for call := range e.set.Calls {
		isNamed := func(problem record.Problem) bool {
			return problem.Answer == e.call(call).Outcome && problem.Answer != "" && problem.Line == e.call(call).Command.Line
		}
		if slices.ContainsFunc(e.set.Problems, isNamed) && known.mistakeOfAnswer[call] == nil {
			calls = append(calls, call)
		}
	}
	return calls
}

// mayBeRefusedForWholeBalance reports whether the call of an explanation may have failed only because it transfers all
// that its sender has in a replay of the set.
func mayBeRefusedForWholeBalance(e *evidence, replay *model, expl explanation) bool {
	call := expl.calls[0]
	refusedWithoutReason := givesNoReason(e, e.call(call).Outcome) && !e.index.TimedOut(e.call(call))

	guesses := []*mistake{noLeader, noNewLeader, asksOnlyFirstNode, abortedWithoutReason, unavailableWithMajority}
	obstacleIsGuessed := slices.Contains(guesses, expl.mistake)

	return refusedWithoutReason && obstacleIsGuessed && replay.spendsWholeBalance(call)
}

// obstacleFinder finds out what has kept calls from being executed.
type obstacleFinder struct {
	evidence *evidence
	theory   *theory
	// unexecuted are all calls that should have been executed and were not, ascending.
	unexecuted []int
	// leaderless says which clusters seem to have had no leader, and when.
	leaderless map[clusterBatch]bool
	// traceShowsFirstNode means that the recorded messages between the nodes show a common bug: a coordinator has
	// called the failed first node of the other cluster instead of its leader.
	traceShowsFirstNode bool
}

// explain returns the explanation of a call that should have been executed and was not. It tries the three kinds of
// obstacle in order: a proven one, a missing leader, and a guess.
func (f *obstacleFinder) explain(call int) explanation {
	if m := f.provenObstacle(call); m != nil {
		return answerExplanation(m, call)
	}

	for _, cluster := range f.evidence.clustersOfCall(call) {
		if m := missingLeaderMistake(f.evidence, f.leaderless, cluster, call); m != nil {
			expl := answerExplanation(m, call)
			expl.leaderless = map[int]int{call: cluster}
			return expl
		}
	}
	return answerExplanation(f.guessObstacle(call), call)
}

// provenObstacle returns the mistake that the record shows to have kept a call from being executed, or nil.
func (f *obstacleFinder) provenObstacle(call int) *mistake {
	e := f.evidence
	c := e.call(call)

	// The nodes do not keep to the protocol.
	if f.theory.has(notImplemented) {
		return notImplemented
	}
	if f.theory.has(brokenAnswer) && !c.Outcome.Definite() {
		return brokenAnswer
	}

	// A node of the call's clusters has ended or hangs.
	isInvolved := func(node string) bool { return slices.Contains(e.clustersOfCall(call), e.clusterOf(node)) }
	for _, m := range []*mistake{nodeExits, nodeHangs} {
		if expl := f.theory.explanationOf(m); expl != nil && slices.ContainsFunc(expl.nodes, isInvolved) {
			return m
		}
	}

	// The call has run into a lock. A coordinator that never aborts keeps its locks, which is then no second mistake.
	isLocked := func(item int64) bool { return mayBeLeftLocked(e, item, c) || wasLeftLocked(e, item) }
	if slices.ContainsFunc(c.Command.Items(), isLocked) || mentionsLock(c.Message) || e.nodes.MayHaveMetLock(c) {
		return cmp.Or(f.theory.firstFoundOf(noAbort, abortNotShown), lockNotReleased)
	}

	// A node has answered with an error instead of an outcome.
	if c.Errored {
		return noAnswer
	}
	return nil
}

// lockWord finds the word "lock" in the message of an answer. A node need not report its locks, and many banks mention
// them only in such messages.
var lockWord = regexp.MustCompile(`(?i)\block(s|ed)?\b`)

// mentionsLock reports whether the message of an answer speaks of a lock.
func mentionsLock(message string) bool { return lockWord.MatchString(message) }

// mayBeLeftLocked reports whether an up-to-date node lists a lock on an item at the end of the set. If a node reports
// only how many locks it has, any item of a transfer between clusters may be locked, and one that alone cannot be read.
// The lock of a transfer that began after a refused call does not count.
func mayBeLeftLocked(e *evidence, item int64, refused *record.Call) bool {
	beganLater := func(lock record.Lock) bool {
		return lock.ClientID == refused.ClientID && lock.Timestamp > refused.Timestamp
	}

	cluster, exists := e.index.OwnerAtEnd(item)
	return exists && slices.ContainsFunc(e.index.NodesOfCluster[cluster], func(n *record.Node) bool {
		if !e.mustBeUpToDate(n) || n.Locks == 0 {
			return false
		}
		if len(n.LockTable) > 0 {
			return slices.ContainsFunc(n.LockTable, func(l record.Lock) bool { return l.Item == item && !beganLater(l) })
		}
		return isUnreadableUnlikeOthers(e, item, cluster) || slices.ContainsFunc(e.set.Calls, func(c record.Call) bool {
			return c.Kind == record.CrossCall && indexed.NamesItem(&c.Command, item) && c.Start <= refused.End
		})
	})
}

// isUnreadableUnlikeOthers reports whether the final read of an item has failed, although its cluster serves other reads.
func isUnreadableUnlikeOthers(e *evidence, item int64, cluster int) bool {
	hasFailed := func(read record.AuditRead) bool { return read.Item == item && read.Outcome != outcome.Value }
	wasServed := func(read record.AuditRead) bool {
		owner, exists := e.index.OwnerAtEnd(read.Item)
		return exists && owner == cluster && read.Outcome == outcome.Value
	}
	return slices.ContainsFunc(e.set.Audit, hasFailed) && slices.ContainsFunc(e.set.Audit, wasServed)
}

// wasLeftLocked reports whether an earlier set has excused the lock of an item, and the lock has not been seen to go
// although it had to.
func wasLeftLocked(e *evidence, item int64) bool {
	return slices.ContainsFunc(e.set.LockHolders, func(t blocking.Transfer) bool {
		isUnchecked := t.Sender == item && !t.SenderFree || t.Receiver == item && !t.ReceiverFree
		return t.WasBlocked && t.Overdue && isUnchecked
	})
}

// guessObstacle returns the likeliest reason why a call was not executed, if the record proves no obstacle and no
// leader was missing. It never returns nil.
func (f *obstacleFinder) guessObstacle(call int) *mistake {
	e := f.evidence
	c := e.call(call)
	transferFailed := c.Outcome == outcome.Failed && c.Kind != record.ReadCall
	switch {
	case c.Disturbed: // the runner could not tell whether the bank was stuck or the machine was slow
		return lateLeader
	case c.Kind == record.CrossCall && mayAskOnlyFirstNode(e, f.unexecuted, e.receiverCluster(call)):
		if hasTrace := len(e.set.Trace) > 0; hasTrace && !f.traceShowsFirstNode { // the trace would show that bug
			return abortedWithoutReason
		}
		return asksOnlyFirstNode
	case c.Resolved: // only paxbank's question has brought the abort about
		return noAnswer
	case c.Outcome == outcome.Aborted || transferFailed:
		return abortedWithoutReason
	case e.index.TimedOut(c):
		return noAnswer
	}
	return unavailableWithMajority
}
