package onconsole

import (
	"cmp"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/witness"
)

// This file translates a set that ran on a console into a problem for package witness, which searches for one correct
// execution that explains the output. Above all, it says when each transfer may commit.
//
// Fault commands divide a set into batches. The search counts time in phases, and a batch has one or more of them. For
// example, a transfer is sent in batch 2, while its cluster has no majority, and batch 3 restores the majority. The
// transfer may then commit in any phase of batch 3, or never.
//
// Which cluster has a majority can depend on which node was the leader when the set stopped it. A Hypothesis settles
// that.

// Problem states what an execution has to explain under a hypothesis: the transfers, the answers to reads, and the
// final balances of each replica. The ID of a transfer or of a read is the position of its command.
func (ev *Evidence) Problem(h *Hypothesis) *witness.Problem {
	problem := &witness.Problem{Start: ev.StartBalance}
	blocked := findBlockedSides(ev, h)
	observe := func(observations ...witness.Observation) {
		problem.Observations = append(problem.Observations, observations...)
	}

	// Begin with the transfers of earlier sets, which follow the set's own commands in the list but were sent first.
	firstOfEarlierSets := len(ev.Index.Commands)
	for i := range ev.Commands {
		position := (firstOfEarlierSets + i) % len(ev.Commands)
		answer := ev.AnswerTo[position].Outcome

		switch {
		case ev.isValidTransfer(position):
			transfer, canCommit := describeTransfer(ev, h, position)
			blocked.addTo(ev, &transfer)
			problem.Transfers = append(problem.Transfers, transfer)
			if answer == outcome.Committed && !canCommit {
				observe(impossibleObservation(&transfer))
			}

		case ev.Commands[position].Kind == testset.Read && answer == outcome.Value:
			observe(observeRead(ev, h, position)...)
		}
	}
	sortByAnswers(ev, problem.Transfers)

	for number := range h.Replicas {
		observe(observeReplica(ev, h, number, blocked)...)
	}
	observe(observeAssumedState(ev)...)
	return problem
}

// impossibleObservation returns an observation that no execution explains, because no balance is ever this low. It
// makes the search fail for a transfer's false answer, and its ID tells the report which transfer that was.
func impossibleObservation(transfer *witness.Transfer) witness.Observation {
	return witness.Observation{ID: transfer.ID, Balances: []witness.Balance{{Item: transfer.From, Value: -hugeBalance}}}
}

// sortByAnswers sorts the transfers of each phase in the order of their answers, if all have one. The search tries this
// order first, and it is close to the order in which they took effect.
func sortByAnswers(ev *Evidence, transfers []witness.Transfer) {
	lacksAnswer := func(transfer witness.Transfer) bool { return ev.AnswerTo[transfer.ID].Outcome == "" }
	if !ev.inAnyOrder() || slices.ContainsFunc(transfers, lacksAnswer) {
		return
	}

	slices.SortStableFunc(transfers, func(a, b witness.Transfer) int {
		return cmp.Or(a.SentIn-b.SentIn, ev.AnswerTo[a.ID].Line-ev.AnswerTo[b.ID].Line)
	})
}

// describeTransfer describes the transfer at a position for the search: when it may commit, whether it has to, and
// whether it needs a reason not to. canCommit is false if the hypothesis or an assumption in ev rules out a commit.
func describeTransfer(ev *Evidence, h *Hypothesis, position int) (transfer witness.Transfer, canCommit bool) {
	command, phase, batch := &ev.Commands[position], ev.PhaseOf[position], ev.BatchOf(position)
	whenSent := accessIn(ev, h, position, batch)
	mayBeRetried := mayCommitLater(ev, h, position)

	transfer = witness.Transfer{
		ID: position, From: command.From, To: command.To, Amount: command.Amount,
		SentIn: phase, FirstPhase: phase, LastPhase: phase,
		CrossShard:     whenSent.Cross,
		MayAbortAtLock: ev.inAnyOrder() && indexed.AllowsLockAborts(ev.Set),
		// In these cases the transfer may have a reason that the search cannot see.
		NeedsNoReason:   mayBeRetried || ev.UnknownStart[command.From] || mayMeetUnmodelledLock(ev, position),
		MayBePreparedBy: couldPrepareWhenSent(ev, h, position),
	}

	var clustersCanCommit bool
	if mayBeRetried {
		clustersCanCommit = widenToBatchesWithMajority(ev, h, &transfer)
	} else {
		clustersCanCommit = whenSent.Possible && !isIdleIn(ev, h, position, batch)
	}
	canCommit = clustersCanCommit && !ev.assumedNotCommitted[position]

	switch answer := ev.AnswerTo[position].Outcome; {
	case !canCommit:
		transfer.Required = witness.LeaveOut
	case answer == outcome.Committed:
		transfer.Required = witness.Commit
	case answer.WithoutEffect() && !mayBeRetried: // a client that gives up without a majority cannot know the outcome
		transfer.Required = witness.LeaveOut
	}
	return transfer, canCommit
}

// widenToBatchesWithMajority changes a transfer so that it may commit from the first to the last batch in which its
// clusters may have their majorities. Batches before it was sent do not count. It reports whether there is such a
// batch.
func widenToBatchesWithMajority(ev *Evidence, h *Hypothesis, transfer *witness.Transfer) (found bool) {
	position := transfer.ID
	for batch := ev.BatchOf(position); batch <= ev.Oracle.Batches(); batch++ {
		if isIdleIn(ev, h, position, batch) {
			break // the hypothesis says that one of its clusters commits nothing from here on
		}
		access := accessIn(ev, h, position, batch)
		if !access.Possible {
			continue
		}

		if !found {
			firstPhaseOfBatch := ev.endOfBatch[batch-1] + 1
			transfer.FirstPhase = max(transfer.SentIn, firstPhaseOfBatch)
		}
		transfer.LastPhase = ev.endOfBatch[batch]
		transfer.MayBePreparedBy = [2]bool{senderSide: access.Cross, receiverSide: access.Cross}
		found = true
	}
	return found
}

// mayMeetUnmodelledLock reports whether the transfer at a position may be aborted at a lock that the search knows
// nothing of. The search knows only the locks of transfers in the same phase.
func mayMeetUnmodelledLock(ev *Evidence, position int) bool {
	if ev.isFromEarlierSet(position) || !ev.Oracle.MayBeLocked(position) {
		return false
	}

	transfer := &ev.Commands[position]
	isAloneInPhase := !ev.inAnyOrder() // so the lock is held by a command of another phase
	mayBeLockedByMove := ev.moved[transfer.From] || ev.moved[transfer.To]
	return isAloneInPhase || mayBeLockedByMove
}
