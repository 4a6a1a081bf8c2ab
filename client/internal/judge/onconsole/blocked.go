package onconsole

import (
	"slices"

	"paxbank/client/internal/judge/blocking"
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/gap"
)

// A cross-shard transfer is blocked if its two clusters cannot work together from when it is sent until the end of the
// set. Package blocking says which side may then show the transfer in its balances, although it has not committed.
//
// For example, (1, 3001, 5) is sent while the receiver's cluster has no majority, and it never gets one. The sender's
// cluster may have prepared the transfer, and may then show item (account) 1 with 5 less at the end.
//
// Here the balances are those that a student's own program has printed. A batch is the commands between two faults. A
// hypothesis is a guess about what the output leaves open, such as which node was leader when the set stopped the
// leader. Package oracle says, as an Access, which clusters of a transfer had a majority in a batch.

// itemsOfBlockedTransfers returns the items whose final balance may include a cross-shard transfer that is stuck in
// two-phase commit, because its clusters may never have reached each other. Each item maps to senderSide or
// receiverSide.
func itemsOfBlockedTransfers(ev *Evidence, h *Hypothesis) map[int64]int {
	neverReaches := blocking.Situation{
		Reaches:             func(int, int) bool { return false },
		CoordinatorMayBlock: ev.Set.Rules.CoordinatorMayBlock,
	}

	items := map[int64]int{}
	for position := range ev.Index.Commands {
		if !ev.isValidTransfer(position) || certainlyCouldFinish(ev, h, position) {
			continue
		}

		command := &ev.Commands[position]
		transfer := blocking.Transfer{
			Sender: command.From, Receiver: command.To, Outcome: ev.AnswerTo[position].Outcome,
			Coordinator: senderSide, Participant: receiverSide, // any two different clusters will do
		}
		whenSent := accessIn(ev, h, position, ev.BatchOf(position))

		for _, side := range []int{senderSide, receiverSide} {
			couldPrepare := whenSent.Cross && whenSent.Quorum[side]
			if allowed := neverReaches.Allowed(side, transfer); couldPrepare && allowed.Balance {
				items[allowed.Item] = side
			}
		}
	}
	return items
}

// certainlyCouldFinish reports whether the clusters of the transfer at a position have certainly worked together, in
// the transfer's batch or in a later one.
func certainlyCouldFinish(ev *Evidence, h *Hypothesis, command int) bool {
	for batch := ev.BatchOf(command); batch <= ev.Oracle.Batches(); batch++ {
		if accessIn(ev, h, command, batch).Certain {
			return true
		}
	}
	return false
}

// balancesLeftUndecided counts, as not judged, the items of transfers that are stuck in two-phase commit, if an
// up-to-date node has printed another balance than the committed transfers give. Senders and receivers are counted
// apart.
func balancesLeftUndecided(ev *Evidence) (gaps finding.Results) {
	var countBySide [2]int
	for item, side := range itemsOfBlockedTransfers(ev, ev.Best.Hypothesis) {
		differsFromWitness := func(replica Replica) bool {
			printed := ev.Printed[item][replica.ID]
			return ev.MustBeUpToDate(replica.Replica) && printed != nil && printed.Balance != ev.Best.final[item]
		}
		if slices.ContainsFunc(ev.Best.Hypothesis.Replicas, differsFromWitness) {
			countBySide[side]++
		}
	}

	gaps.NotJudged(gap.BlockedCoordinator, countBySide[senderSide])
	gaps.NotJudged(gap.BlockedParticipant, countBySide[receiverSide])
	return gaps
}
