package onconsole

import (
	"slices"

	"paxbank/client/internal/judge/blocking"
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/gap"
)

// This file finds the balances that may include a blocked transfer, among those that a student's program has printed. A
// cross-shard transfer is blocked if its two clusters cannot work together from when it is sent until the end of the
// set.
//
// For example, (1, 3001, 5) is sent while the receiver's cluster has no majority, and it never gets one. The sender's
// cluster may have prepared the transfer. It may then show item (account) 1 with 5 less at the end, although the
// transfer has not committed. Package blocking has the rule for which side may do so.

// itemsOfBlockedTransfers returns the items whose final balance may include a blocked transfer. The hypothesis says
// which nodes were live when. Each item maps to its side of the transfer, senderSide or receiverSide.
func itemsOfBlockedTransfers(ev *Evidence, h *Hypothesis) map[int64]int {
	disconnected := blocking.Situation{
		Reaches:             func(int, int) bool { return false },
		CoordinatorMayBlock: ev.Set.Rules.CoordinatorMayBlock,
	}

	items := map[int64]int{}
	for position := range ev.Index.Commands {
		if !ev.isValidTransfer(position) || certainlyCouldFinish(ev, h, position) {
			continue
		}

		command := &ev.Commands[position]
		// Package blocking only has to tell the two clusters apart, so the sides serve as their numbers.
		transfer := blocking.Transfer{
			Sender: command.From, Receiver: command.To, Outcome: ev.AnswerTo[position].Outcome,
			Coordinator: senderSide, Participant: receiverSide,
		}
		whenSent := accessIn(ev, h, position, ev.BatchOf(position))

		for _, side := range []int{senderSide, receiverSide} {
			couldPrepare := whenSent.Cross && whenSent.Quorum[side]
			if allowed := disconnected.Allowed(side, transfer); couldPrepare && allowed.Balance {
				items[allowed.Item] = side
			}
		}
	}
	return items
}

// certainlyCouldFinish reports whether the clusters of the transfer at a position certainly had majorities that reached
// each other, in the transfer's batch or in a later one. A batch is the commands between two faults.
func certainlyCouldFinish(ev *Evidence, h *Hypothesis, position int) bool {
	for batch := ev.BatchOf(position); batch <= ev.Oracle.Batches(); batch++ {
		if accessIn(ev, h, position, batch).Certain {
			return true
		}
	}
	return false
}

// balancesLeftUndecided counts, as not judged, the items of blocked transfers, if an
// up-to-date node has printed another balance than the committed transfers give. Senders and receivers are counted
// apart.
func balancesLeftUndecided(ev *Evidence) (gaps finding.Results) {
	upToDate := upToDateReplicas(ev, ev.Best.Hypothesis)

	var countBySide [2]int
	for item, side := range itemsOfBlockedTransfers(ev, ev.Best.Hypothesis) {
		differsFromWitness := func(replica Replica) bool {
			printed := ev.Printed[item][replica.ID]
			return printed != nil && printed.Balance != ev.Best.finalBalances[item]
		}
		if slices.ContainsFunc(upToDate, differsFromWitness) {
			countBySide[side]++
		}
	}

	gaps.NotJudged(gap.BlockedCoordinator, countBySide[senderSide])
	gaps.NotJudged(gap.BlockedParticipant, countBySide[receiverSide])
	return gaps
}
