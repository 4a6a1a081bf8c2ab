package onnodes

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"paxbank/client/internal/judge/blocking"
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// This file applies the rule of package blocking to a record.

// waits is what the rule allows in one set.
type waits struct {
	// atEnd is the situation at the end of the set.
	atEnd blocking.Situation
	// unfinished has the transfers across clusters that the bank has had no chance to finish at a barrier.
	unfinished map[*record.Call]blocking.Transfer
	// metLock has the calls that name an item which such a transfer could keep locked while they ran.
	metLock map[*record.Call]bool
}

// followWaits goes through the batches of the set.
func (f *Evidence) followWaits() *waits {
	w := &waits{unfinished: map[*record.Call]blocking.Transfer{}, metLock: map[*record.Call]bool{}}
	for i := range f.Set.Carried {
		w.unfinished[&f.Set.Carried[i]] = f.transferOf(&f.Set.Carried[i], 0)
	}

	state, executed := faults.AtStart(&f.Set.Set), f.Set.Executed()
	midflight := f.Set.Set.Midflight()
	begin, end := 0, 0 // the calls of the present batch
	for i := range f.Set.Set.Commands {
		if f.Index.CallOfCommand[i] != nil {
			end++
			continue
		}

		// Mid-flight commands do not wait for the bank, so such a set counts as one batch.
		if !midflight {
			situation := f.situation(state, slices.Repeat([]bool{true}, len(f.Index.NodesOfCluster)))
			f.followBatch(w, situation, begin, end)
			w.finish(situation)
			begin = end
		}
		event := cmp.Or(executed[i], &record.Event{})
		state.Apply(&f.Set.Set.Commands[i], event.Nodes)
	}

	w.atEnd = f.situation(state, f.available)
	f.followBatch(w, w.atEnd, begin, end)
	return w
}

// situation returns the situation after some fault commands. answers says, by cluster, whether a majority answers.
func (f *Evidence) situation(state *faults.State, answers []bool) blocking.Situation {
	clusters, cuts := f.Index.Topology.Clusters, state.Cuts
	works := make([]bool, len(clusters))
	for c := range clusters {
		// A cluster whose nodes reach only a part of each other need not find a leader.
		view := state.View(&clusters[c])
		works[c] = answers[c] && len(view.Hubs) > 0 && view.Whole
	}

	return blocking.Situation{
		Reaches:             func(own, other int) bool { return works[other] && !cuts.Apart(&clusters[own], &clusters[other]) },
		Lenient:             f.Index.Lenient(),
		CoordinatorMayBlock: f.Set.Rules.CoordinatorMayBlock,
	}
}

// transferOf returns a call as a transfer. If the call is no transfer across clusters, the result has the same cluster
// twice, which the rule allows nothing.
func (f *Evidence) transferOf(call *record.Call, position int) blocking.Transfer {
	c := &call.Command
	if !c.ValidTransfer(f.Index.Topology) {
		return blocking.Transfer{}
	}

	coordinator, _ := f.Index.OwnerAtCall(c.From, position)
	participant, _ := f.Index.OwnerAtCall(c.To, position)
	return blocking.Transfer{
		Sender: c.From, Receiver: c.To, Coordinator: coordinator, Participant: participant,
		Outcome: call.Outcome, Sends: call.Attempts,
	}
}

// followBatch notes the transfers of one batch, and the calls that may have met a lock which has to stay.
func (f *Evidence) followBatch(w *waits, situation blocking.Situation, begin, end int) {
	for i := begin; i < end; i++ {
		if transfer := f.transferOf(&f.Set.Calls[i], i); !situation.CanFinish(transfer) {
			w.unfinished[&f.Set.Calls[i]] = transfer
		}
	}

	holders := map[int64][]*record.Call{} // by item
	for call, transfer := range w.unfinished {
		for _, item := range call.Command.Items() {
			if situation.MayLock(transfer, item) {
				holders[item] = append(holders[item], call)
			}
		}
	}

	for i := begin; i < end && len(holders) > 0; i++ {
		call := &f.Set.Calls[i]
		cameFirst := func(holder *record.Call) bool { return holder != call && holder.Start < call.End }
		isLocked := func(item int64) bool { return slices.ContainsFunc(holders[item], cameFirst) }
		w.metLock[call] = slices.ContainsFunc(call.Command.Items(), isLocked)
	}
}

// finish forgets the transfers that the bank can finish. The runner has waited for that at the barrier.
func (w *waits) finish(situation blocking.Situation) {
	for call, transfer := range w.unfinished {
		if situation.CanFinish(transfer) {
			delete(w.unfinished, call)
		}
	}
}

// MayKeep returns what a cluster may keep of a call at the end of the set.
func (f *Evidence) MayKeep(cluster int, call *record.Call) blocking.Allowance {
	w := f.waits()
	return w.atEnd.Allowed(cluster, w.unfinished[call])
}

// limits returns the counts that a node of a cluster may report at the end of the set.
func (f *Evidence) limits(cluster int) blocking.Limits {
	w := f.waits()
	return w.atEnd.Limits(cluster, slices.Collect(maps.Values(w.unfinished)))
}

// MayStayLocked reports whether an item may keep a lock that only a cluster out of reach can release. A read of such an
// item may go unanswered.
func (f *Evidence) MayStayLocked(item int64) bool {
	cluster, _ := f.Index.OwnerAtEnd(item)
	return f.hidesTransfers(cluster) || f.limits(cluster).Locked[item]
}

// MayStayPrepared reports whether an entry that is prepared in a cluster's log may stay undecided. The entry may be from
// an earlier set, or belong to a move.
func (f *Evidence) MayStayPrepared(cluster int, row record.LogRow) bool {
	t := blocking.Transfer{Sender: row.From, Receiver: row.To, Coordinator: cluster, Participant: cluster}
	known := false
	if row.Role == "coordinator" {
		t.Participant, known = f.Index.OwnerAtEnd(row.To)
	} else {
		t.Coordinator, known = f.Index.OwnerAtEnd(row.From)
	}
	return known && f.waits().atEnd.Allowed(cluster, t).Prepared
}

// reachesAll reports whether a cluster can work with every other cluster at the end of the set.
func (f *Evidence) reachesAll(cluster int) bool {
	return f.waits().atEnd.ReachesAll(cluster, len(f.Index.NodesOfCluster))
}

// hidesTransfers reports whether a cluster may keep something of two-phase commits that are no transfers of this set:
// of earlier sets with kept balances, or of moves.
func (f *Evidence) hidesTransfers(cluster int) bool {
	movesItems := slices.ContainsFunc(f.Set.Set.Commands, func(c testset.Command) bool { return c.Kind.MovesItems() })
	hasOthers := f.Set.StartBalances != nil || movesItems
	return hasOthers && !f.reachesAll(cluster)
}

// MayHaveMetLock reports whether a call had no effect or no answer, and may have waited for a lock that has to stay.
func (f *Evidence) MayHaveMetLock(call *record.Call) bool {
	heldUp := call.Outcome.Refused() || !call.Outcome.Definite()
	return heldUp && f.waits().metLock[call]
}

// mayShowOnReceiver reports whether the receiver may still have the money of a transfer that was given up, because the
// receiver's cluster cannot learn of the abort.
func (f *Evidence) mayShowOnReceiver(call *record.Call) bool {
	if !f.Index.Lenient() || !call.Outcome.GivenUp() {
		return false
	}
	participant, _ := f.Index.OwnerAtEnd(call.Command.To)
	if !f.MayKeep(participant, call).Balance {
		return false
	}
	loggedAsPrepared := f.doubt[participant].Requests[indexed.RequestOf(call)]
	return loggedAsPrepared || slices.Contains(f.accounts.off, call.Command.To)
}

// MustDecide returns the transfers without an outcome that a cluster has to decide by itself.
func (f *Evidence) MustDecide(cluster int) []*record.Call {
	return lists.Filtered(f.UnknownTransfers, func(call *record.Call) bool { return f.MayKeep(cluster, call).MustDecide })
}

// leftUndecided reports whether the runner has found a coordinator stuck on a transfer. Whatever the balances are,
// such a transfer has no outcome yet.
func (f *Evidence) leftUndecided(call *record.Call) bool {
	return slices.ContainsFunc(f.Set.Problems, func(p record.Problem) bool {
		return p.Reason == outcome.NoDecision && p.Line == call.Command.Line
	})
}

// BlockedCoordinators counts the transfers that only the course's rule lets their coordinator leave undecided.
func (f *Evidence) BlockedCoordinators() int {
	return lists.Count(f.UnknownTransfers, func(call *record.Call) bool {
		coordinator, _ := f.Index.OwnerAtEnd(call.Command.From)
		return f.HasQuorum[coordinator] && f.MayKeep(coordinator, call).Prepared
	})
}

// HeldUpByLocks counts the commands that had their majorities, and that only a lock which may stay excuses.
func (f *Evidence) HeldUpByLocks() (count int) {
	for i, call := range f.Index.CallOfCommand {
		if call != nil && f.Strict != nil && f.MayHaveMetLock(call) && !f.Strict.LacksQuorum(i) {
			count++
		}
	}
	return count
}

// keptDebits finds the senders that still lack the money of a transfer which cannot have committed. That shows a
// coordinator that has not aborted, also if its nodes report no counts.
func (f *Evidence) keptDebits() (found []finding.Finding) {
	if f.Strict == nil {
		return nil // in a mid-flight set, the participant may have voted before it failed
	}

	for i, call := range f.Index.CallOfCommand {
		if f.InferredOutcomes[call] != outcome.Committed || f.Strict.MayCommit(i) {
			continue
		}
		coordinator, _ := f.Index.OwnerAtEnd(call.Command.From)
		node := f.MostAdvanced[coordinator]
		if node == nil || !f.MayKeep(coordinator, call).MustDecide {
			continue
		}

		c := &call.Command
		debit := finding.New(KindCleanEnd, result.Fail, finding.Words("aborted"), finding.Words("debited"),
			"line %d %s cannot commit, but item %s on %s still lacks the money: the transfer must be aborted",
			c.Line, c.Text, f.Index.Topology.ItemName(c.From), node.ID).OnNode(node.ID)
		debit.Nodes, debit.Rule, debit.Leftover = []string{node.ID}, sentence.RuleAbort, leftPrepared
		found = append(found, debit)
	}
	return finding.Limit(found, "senders without their money")
}

// usualWatch is how long the runner watches a bank that makes no progress, unless the course sets another time.
const usualWatch = 45 * time.Second

// lackedTimeToDecide reports whether a cluster has a transfer to decide, and was not given the time that any slow bank
// gets. The runner gives less with a short --deadline, and releases up to 0.10.0 always did.
func (f *Evidence) lackedTimeToDecide(cluster int) bool {
	watch := cmp.Or(time.Duration(f.Set.Rules.StuckAfterSeconds)*time.Second, usualWatch)
	disturbed := slices.ContainsFunc(f.Set.Problems, func(p record.Problem) bool { return p.Disturbed })
	hadTime := func(call *record.Call) bool { return f.Set.Ended-call.Start >= watch && !disturbed }

	undecided := f.MustDecide(cluster)
	return len(undecided) > 0 && !slices.ContainsFunc(undecided, hadTime) && !indexed.FoundStuck(f.Set)
}
