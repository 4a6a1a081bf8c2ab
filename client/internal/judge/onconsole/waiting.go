package onconsole

import (
	"paxbank/client/internal/judge/blocking"
	"paxbank/client/internal/judge/gap"
	"paxbank/client/record"
)

// This file applies the rule of package blocking to the balances that a console shows.

// The two clusters of a transfer, for the rule.
const coordinator, participant = 0, 1

// undecidedItems returns the items whose final balance may include a transfer that has not committed, because that
// transfer may wait for a cluster out of reach. The value says which side of the transfer the item is.
func (v *Evidence) undecidedItems(h *Hypothesis) map[int64]int {
	situation := blocking.Situation{
		Reaches:             func(int, int) bool { return false },
		CoordinatorMayBlock: v.Set.Rules.CoordinatorMayBlock,
	}

	items := map[int64]int{}
	for i := range v.Set.Set.Commands {
		c := &v.Commands[i]
		if !v.valid(c) || v.couldFinish(h, i) {
			continue
		}

		// A cluster has prepared the transfer only if it had a majority when the transfer was sent.
		access := v.Oracle.Access(h.scenarios, c.From, c.To, v.BatchOf(i))
		t := blocking.Transfer{Sender: c.From, Receiver: c.To, Coordinator: coordinator, Participant: participant, Outcome: v.AnswerTo[i].Outcome}
		for _, side := range []int{coordinator, participant} {
			if allowed := situation.Allowed(side, t); allowed.Balance && access.Cross && access.Quorum[side] {
				items[allowed.Item] = side
			}
		}
	}
	return items
}

// couldFinish reports whether the clusters of a transfer certainly worked together, in its batch or in a later one.
func (v *Evidence) couldFinish(h *Hypothesis, i int) bool {
	c := &v.Commands[i]
	for batch := v.BatchOf(i); batch <= v.Oracle.Batches(); batch++ {
		if v.Oracle.Access(h.scenarios, c.From, c.To, batch).Certain {
			return true
		}
	}
	return false
}

// coverUndecided notes the balances of a pass that only an undecided transfer explains.
func (j *Inspection) coverUndecided(p *Evidence) {
	var counts [2]int // by side
	for item, side := range p.undecidedItems(p.Best.Hypothesis) {
		for _, r := range p.Best.Hypothesis.Replicas {
			if shown := p.Printed[item][r.ID]; p.Current(r.Replica) && differs(shown, p.Best.result[item]) {
				counts[side]++
				break
			}
		}
	}
	j.Skip(gap.BlockedCoordinator, counts[coordinator])
	j.Skip(gap.BlockedParticipant, counts[participant])
}

func differs(shown *record.Printed, balance int64) bool {
	return shown != nil && shown.Balance != balance
}
