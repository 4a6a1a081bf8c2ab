package onconsole

import (
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/witness"
	"paxbank/client/record/blocking"
	"paxbank/client/support/lists"
)

// This file finds what blocked transfers excuse. A cross-shard transfer is blocked from when it is sent until its two
// clusters can work together.
//
// For example, (1, 3001, 5) is sent while the sender's cluster has no majority. The receiver's cluster may have
// prepared the transfer. It may then refuse commands that name item 3001, and show the item with 5 more, on all its
// live nodes alike. Package blocking has the rule for which side may do so.

// blockedSide is the side of a blocked transfer that its cluster may hold as prepared.
type blockedSide struct {
	position int // of the transfer
	side     int
	// untilBatch is the last batch in which the transfer may be blocked.
	untilBatch int
}

// blockedSides has the sides of blocked transfers by their items.
type blockedSides map[int64][]blockedSide

// findBlockedSides returns the sides of transfers that may be blocked at some time of the set, under a hypothesis.
func findBlockedSides(ev *Evidence, h *Hypothesis) blockedSides {
	disconnected := blocking.Situation{
		Reaches:             func(int, int) bool { return false },
		CoordinatorMayBlock: ev.Set.Rules.CoordinatorMayBlock,
	}

	sides := blockedSides{}
	for position := range ev.Commands {
		if !ev.isValidTransfer(position) {
			continue
		}
		untilBatch := firstBatchToFinish(ev, h, position) - 1
		if untilBatch < ev.BatchOf(position) {
			continue
		}

		command := &ev.Commands[position]
		// Package blocking only has to tell the two clusters apart, so the sides serve as their numbers.
		transfer := blocking.Transfer{
			Sender: command.From, Receiver: command.To, Outcome: ev.AnswerTo[position].Outcome,
			Coordinator: senderSide, Participant: receiverSide,
		}
		for side, couldPrepare := range couldPrepareWhenSent(ev, h, position) {
			if allowed := disconnected.Allowed(side, transfer); couldPrepare && allowed.Balance {
				sides[allowed.Item] = append(sides[allowed.Item], blockedSide{position, side, untilBatch})
			}
		}
	}
	return sides
}

// couldPrepareWhenSent says, by side, whether a cluster can have prepared the transfer at a position when it was sent.
func couldPrepareWhenSent(ev *Evidence, h *Hypothesis, position int) [2]bool {
	access := accessIn(ev, h, position, ev.BatchOf(position))
	if !access.Cross || ev.isFromEarlierSet(position) {
		return [2]bool{access.Cross, access.Cross}
	}
	return access.Quorum
}

// firstBatchToFinish returns the first batch in which the clusters of the transfer at a position certainly had
// majorities that reached each other. If there is none, it returns the number after the last batch.
func firstBatchToFinish(ev *Evidence, h *Hypothesis, position int) int {
	batch := ev.BatchOf(position)
	for batch <= ev.Oracle.Batches() && !accessIn(ev, h, position, batch).Certain {
		batch++
	}
	return batch
}

// atEnd returns the sides of an item that may still be blocked when the set ends.
func (b blockedSides) atEnd(ev *Evidence, item int64) []blockedSide {
	return lists.Filtered(b[item], func(side blockedSide) bool { return side.untilBatch == ev.Oracle.Batches() })
}

// mayHoldUp reports whether the command at a position may find one of its items locked by a transfer that was blocked
// before the command's phase.
func (b blockedSides) mayHoldUp(ev *Evidence, position int) bool {
	command := &ev.Commands[position]
	holdsLock := func(side blockedSide) bool {
		wasSentBefore := ev.isFromEarlierSet(side.position) || ev.PhaseOf[side.position] < ev.PhaseOf[position]
		return wasSentBefore && ev.BatchOf(position) <= side.untilBatch
	}

	if command.Kind == testset.Read {
		return slices.ContainsFunc(b[command.Item], holdsLock)
	}
	return slices.ContainsFunc(b[command.From], holdsLock) || slices.ContainsFunc(b[command.To], holdsLock)
}

// addTo writes into a transfer's description what it may do because it is blocked, or because another one is.
func (b blockedSides) addTo(ev *Evidence, transfer *witness.Transfer) {
	transfer.NeedsNoReason = transfer.NeedsNoReason || b.mayHoldUp(ev, transfer.ID)

	isOwn := func(side blockedSide) bool { return side.position == transfer.ID }
	for side, item := range [...]int64{transfer.From, transfer.To} {
		transfer.MayStayBlockedIn[side] = slices.ContainsFunc(b.atEnd(ev, item), isOwn)
	}

	// A transfer of an earlier set has taken its lock there, unless its client may send it again.
	if mayLockNow := !ev.isFromEarlierSet(transfer.ID) || ev.Set.Rules.LateCommits; mayLockNow {
		transfer.LastLockPhase = transfer.LastPhase
	}
}

// mayShowAtEnd reports whether the final balance of an item may include a blocked transfer. A prepare is in the
// cluster's log like a commit, so it is no excuse for up-to-date nodes that differ.
func (b blockedSides) mayShowAtEnd(ev *Evidence, h *Hypothesis, item int64) bool {
	return len(b.atEnd(ev, item)) > 0 && len(balancesOnUpToDateNodes(ev, h, item)) == 1
}

// balancesOnUpToDateNodes returns the different balances that the nodes which must be up to date show for an item.
func balancesOnUpToDateNodes(ev *Evidence, h *Hypothesis, item int64) (balances []int64) {
	for _, replica := range upToDateReplicas(ev, h) {
		if printed := ev.Printed[item][replica.ID]; printed != nil && canBeJudgedOn(ev, &replica, item) {
			balances = lists.Including(balances, printed.Balance)
		}
	}
	return balances
}

// shownAsPrepared returns the blocked sides that explain why the up-to-date nodes show other balances than the commits
// of a solution give.
func shownAsPrepared(ev *Evidence, solution *Solution) blockedSides {
	h, committed := solution.Hypothesis, solution.committed()
	blocked, shown := solution.blocked, blockedSides{}

	for item := range blocked {
		decided, hasWitness := solution.finalBalances[item]
		if !hasWitness || !blocked.mayShowAtEnd(ev, h, item) {
			continue
		}

		undecided := balancesOnUpToDateNodes(ev, h, item)[0] - decided
		for _, side := range blocked.atEnd(ev, item) {
			change := ev.Commands[side.position].Amount
			if side.side == senderSide {
				change = -change
			}
			if change == undecided && !committed[side.position] {
				shown[item] = append(shown[item], side)
			}
		}
	}
	return shown
}

// excusedByBlockedTransfers counts, as not judged, the items that show a blocked transfer, and the transfers that did
// not commit although only the lock of such a transfer can have been in their way.
func excusedByBlockedTransfers(ev *Evidence) (gaps finding.Results) {
	var countBySide [2]int
	for _, sides := range shownAsPrepared(ev, ev.Best) {
		countBySide[sides[0].side]++
	}
	gaps.NotJudged(gap.BlockedCoordinator, countBySide[senderSide])
	gaps.NotJudged(gap.BlockedParticipant, countBySide[receiverSide])

	h, blocked := ev.Best.Hypothesis, ev.Best.blocked
	gaps.NotJudged(gap.HeldUp, lists.Count(ev.Best.Steps, func(step witness.Step) bool {
		return step.Fate == witness.WithoutReason && blocked.mayHoldUp(ev, step.ID) && !mayCommitLater(ev, h, step.ID)
	}))
	return gaps
}
