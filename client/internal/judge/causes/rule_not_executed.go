package causes

import (
	"regexp"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for. The parameter
// known, a theory, has what earlier rules have found.
//
// This rule is about calls that a right bank would have executed, but that were refused or never answered. For each it
// looks for the obstacle, from the surest to the least sure: something that the record proves, such as a lock that was
// left; a cluster without a leader; or a guess from the answer.
//
// A batch is the calls between two fault commands. A problem is a wait of the runner that has timed out. If it is
// Watched, the nodes were responsive and still made no progress, so a slow machine is no excuse. A mistake is refuted
// if another set of the run has ruled it out.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() { register(rule{name: "not_executed", rank: rankNotExecuted, find: findUnexecutedCalls}) }

// findUnexecutedCalls explains the calls that should have been executed and were not, each by what has stood in its
// way.
func findUnexecutedCalls(e *evidence, known *theory) (found []explanation) {
	calls := unexplainedAnswers(e, known)
	if calls == nil {
		return nil
	}

	askedFailedNode := traceShowsFailedFirstNode(e, calls)
	finder := newObstacleFinder(e, known, calls)
	for _, call := range calls {
		x := finder.explain(call)
		if x.mistake == firstNodeAsked && len(e.set.Trace) > 0 && !askedFailedNode {
			x.mistake = abortedWithoutReason // the trace would show it
		}
		found = append(found, x)
	}

	// If only transfers of a whole balance have failed, that may be the reason, or it may be chance.
	spendsAllInVain := func(x explanation) bool { return mayBeRefusedForWholeBalance(e, known.model, x) }
	if !e.refuted[refusesWholeBalance] && !askedFailedNode && lists.All(found, spendsAllInVain) {
		for i := range found {
			found[i].suspects = []*mistake{refusesWholeBalance, found[i].mistake}
			found[i].mistake = abortedWithoutReason
		}
	}
	return found
}

// mayBeRefusedForWholeBalance reports whether the call of an explanation transfers a whole balance, and has failed
// promptly and without a reason, while the explanation blames only a mistake that is not proven, such as "no leader".
func mayBeRefusedForWholeBalance(e *evidence, m *model, x explanation) bool {
	c := e.call(x.calls[0])
	unproven := []*mistake{noLeader, noNewLeader, firstNodeAsked, abortedWithoutReason, unavailableWithMajority}
	return givesNoReason(e, c.Outcome) && !e.index.TimedOut(c) && m.spendsWholeBalance(x.calls[0]) &&
		slices.Contains(unproven, x.mistake)
}

// obstacleFinder finds out what has kept calls from being executed.
type obstacleFinder struct {
	evidence *evidence
	theory   *theory
	// unexecuted are all calls that should have been executed and were not, ascending.
	unexecuted []int
	// leaderless has the clusters and batches in which no leader has answered, although an unexecuted call was sent
	// there.
	leaderless map[clusterBatch]bool
}

// clusterBatch is one cluster during one batch of a set.
type clusterBatch struct{ cluster, batch int }

// newObstacleFinder returns what finds out why some calls were not executed. It notes which clusters seem to have had
// no leader between two fault commands: such a call to the cluster did not reach a known leader, and no call to it got
// a value, a commit, an abort or "insufficient funds" in that time.
func newObstacleFinder(e *evidence, known *theory, unexecuted []int) *obstacleFinder {
	leaderless := map[clusterBatch]bool{}
	for _, call := range unexecuted {
		clusters := e.clustersOfCall(call)
		c := e.call(call)
		mayBeLeadersAnswer := c.Outcome == outcome.Failed && !e.index.TimedOut(c)
		if clusters != nil && !mayBeLeadersAnswer && !wasSentToLeader(e, c, clusters[0]) {
			leaderless[clusterBatch{clusters[0], e.index.BatchOfCall(call)}] = true
		}
	}

	for call := range e.set.Calls {
		switch e.call(call).Outcome {
		case outcome.Committed, outcome.Value, outcome.InsufficientFunds, outcome.Aborted:
			if clusters := e.clustersOfCall(call); clusters != nil {
				delete(leaderless, clusterBatch{clusters[0], e.index.BatchOfCall(call)})
			}
		}
	}
	return &obstacleFinder{evidence: e, theory: known, unexecuted: unexecuted, leaderless: leaderless}
}

// wasSentToLeader reports whether a call was sent to the node that leads a cluster at the end of the set.
func wasSentToLeader(e *evidence, c *record.Call, cluster int) bool {
	return slices.ContainsFunc(e.index.NodesOfCluster[cluster], func(n *record.Node) bool {
		return n.ID == c.Asked && e.mustBeCurrent(n) && n.Ready
	})
}

// explain returns the explanation of a call that should have been executed and was not. It blames the first that
// applies of: a mistake that the record shows elsewhere, such as a crash or a lock that is left; a cluster without a
// leader; and a guess from the call's outcome.
func (f *obstacleFinder) explain(call int) explanation {
	if m := f.provenObstacle(call); m != nil {
		return answerExplanation(m, call)
	}

	for _, cluster := range f.evidence.clustersOfCall(call) {
		if m := f.missingLeader(cluster, call); m != nil {
			x := answerExplanation(m, call)
			x.leaderless = map[int]int{call: cluster}
			return x
		}
	}
	return answerExplanation(f.guessObstacle(call), call)
}

// provenObstacle returns what the record shows to have kept a call from being executed: a call that is not implemented,
// a malformed answer, a node of its clusters that has ended or hangs, a lock that was left, or an error as the answer.
// It returns nil if there is none of these.
func (f *obstacleFinder) provenObstacle(call int) *mistake {
	e := f.evidence
	c := e.call(call)
	if f.theory.has(notImplemented) {
		return notImplemented
	}
	if f.theory.has(brokenAnswer) && !c.Outcome.Definite() {
		return brokenAnswer
	}

	isInvolved := func(node string) bool { return slices.Contains(e.clustersOfCall(call), e.clusterOf(node)) }
	for _, m := range []*mistake{nodeExits, nodeHangs} {
		if x := f.theory.explanationOf(m); x != nil && slices.ContainsFunc(x.nodes, isInvolved) {
			return m
		}
	}

	isLocked := func(item int64) bool { return mayBeLeftLocked(e, item) }
	if slices.ContainsFunc(c.Command.Items(), isLocked) || mentionsLock(c.Message) || e.nodes.MayHaveMetLock(c) {
		return f.theory.firstFound(lockNotReleased, noAbort)
	}
	if c.Errored {
		return noAnswer
	}
	return nil
}

// lockWord finds locks in the text of an answer. The locks in Status are optional, and many banks tell of them only
// there.
var lockWord = regexp.MustCompile(`(?i)\block(s|ed)?\b`)

// mentionsLock reports whether the message of an answer speaks of a lock.
func mentionsLock(message string) bool { return lockWord.MatchString(message) }

// mayBeLeftLocked reports whether a live node lists a lock on an item at the end of the set. If a node only counts its
// locks, any item of a transfer between clusters may be one of them.
func mayBeLeftLocked(e *evidence, item int64) bool {
	cluster, exists := e.index.OwnerAtEnd(item)
	return exists && slices.ContainsFunc(e.index.NodesOfCluster[cluster], func(n *record.Node) bool {
		if !e.mustBeCurrent(n) || n.Locks == 0 {
			return false
		}
		if len(n.LockTable) > 0 {
			return slices.ContainsFunc(n.LockTable, func(l record.Lock) bool { return l.Item == item })
		}
		return slices.ContainsFunc(e.set.Calls, func(c record.Call) bool {
			return c.Kind == "cross" && indexed.NamesItem(&c.Command, item)
		})
	})
}

// missingLeader returns the mistake of a cluster that had no leader for a call: it has elected none, none after losing
// its leader, or, if only a wait for one has timed out, none in time. It returns nil if nothing shows that a leader was
// missing.
func (f *obstacleFinder) missingLeader(cluster, call int) *mistake {
	e := f.evidence
	hadFirstLeader := slices.ContainsFunc(e.set.Leaders, func(id string) bool { return e.clusterOf(id) == cluster })
	lostLeader := lists.Lazy(func() bool { return lostLeaderBefore(e, cluster, call) })

	waitTimedOut := false
	confirmed := f.leaderless[clusterBatch{cluster, e.index.BatchOfCall(call)}]
	for _, problem := range e.set.Problems {
		if !slices.Contains(problem.Clusters, e.clusterID(cluster)) {
			continue
		}
		if problem.Kind == record.NoAnswer { // it had a leader while the runner watched it not execute a request
			return nil
		}
		// A wait for a new leader says nothing about the calls before the old one failed.
		if problem.Kind == record.NoLeader && (!hadFirstLeader || lostLeader()) {
			waitTimedOut = true
			confirmed = confirmed || problem.Watched > 0
		}
	}

	switch {
	case confirmed && lostLeader():
		return noNewLeader
	case confirmed:
		return noLeader
	case waitTimedOut:
		return lateLeader
	}
	return nil
}

// lostLeaderBefore reports whether a node that had led a cluster was down or cut off at some time before a call.
func lostLeaderBefore(e *evidence, cluster, call int) bool {
	return slices.ContainsFunc(e.leadersBefore(call), func(id string) bool {
		return e.clusterOf(id) == cluster && e.timeline.FailedBefore(id, e.index.BatchOfCall(call))
	})
}

// guessObstacle guesses why a call was not executed although its clusters had leaders. It returns the first that fits
// of: a leader came late, the coordinator asks only the failed first node of the other cluster, no answer came in time,
// the transfer was aborted without a reason, and the cluster was unavailable despite a majority.
func (f *obstacleFinder) guessObstacle(call int) *mistake {
	c := f.evidence.call(call)
	transferFailed := c.Outcome == outcome.Failed && c.Kind != "read"
	switch {
	case c.Disturbed:
		return lateLeader
	case c.Kind == "cross" && f.failsSinceFirstNodeFailed(f.evidence.receiverCluster(call)):
		return firstNodeAsked
	case f.evidence.index.TimedOut(c):
		return noAnswer
	case c.Outcome == outcome.Aborted || transferFailed:
		return abortedWithoutReason
	}
	return unavailableWithMajority
}

// failsSinceFirstNodeFailed reports whether transfers into a cluster fail only after its first node has failed, and no
// transfer has reached any cluster while the first node of that cluster was down.
func (f *obstacleFinder) failsSinceFirstNodeFailed(cluster int) bool {
	e := f.evidence
	for call := range e.set.Calls {
		if e.call(call).Kind != "cross" {
			continue
		}
		if committedWithoutFirstNode(e, call) {
			return false
		}

		_, failed := slices.BinarySearch(f.unexecuted, call)
		failedIntoCluster := failed && e.receiverCluster(call) == cluster
		if failedIntoCluster && !e.timeline.FailedBefore(e.firstNodeOf(cluster), e.index.BatchOfCall(call)) {
			return false
		}
	}
	return !e.refuted[firstNodeAsked]
}

// committedWithoutFirstNode reports whether a call is a transfer between clusters that has committed while the first
// node of the receiver's cluster was down. Its coordinator has then found another node.
func committedWithoutFirstNode(e *evidence, call int) bool {
	c := e.call(call)
	return c.Kind == "cross" && c.Outcome == outcome.Committed &&
		!e.wasLive(e.firstNodeOf(e.receiverCluster(call)), call)
}
