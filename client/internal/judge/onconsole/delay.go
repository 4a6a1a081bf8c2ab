package onconsole

import (
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// DelayExplainsReading reports whether a right bank that is held up can show what a console has shown. It asks
// more than MayStillPass, which looks at each item alone: a needless wait costs only time, but a try that is
// void for no reason hides a mistake.
func DelayExplainsReading(set *record.Set) bool {
	return !committedInvalid(set) && onTheWay(set, func(v *Evidence, h *Hypothesis) bool {
		return v.underWay(h) && v.partlyExecuted(h)
	})
}

// committedInvalid reports whether the program says that it has committed a transfer which no bank accepts.
func committedInvalid(set *record.Set) bool {
	v := &Evidence{Set: set, Index: indexed.New(set)}
	return slices.ContainsFunc(set.Console.Answers, func(a record.Answer) bool {
		known := a.Command >= 0 && a.Command < len(set.Set.Commands)
		return known && a.Outcome == outcome.Committed && !v.valid(&set.Set.Commands[a.Command])
	})
}

// partlyExecuted reports whether each node can have all its balances at once, with each transfer applied at
// most once.
func (v *Evidence) partlyExecuted(h *Hypothesis) bool {
	whole := v.Problem(h)
	halves := inHalves(whole)
	budget := RefutationSteps
	for _, o := range whole.Observations {
		if o.ID >= 0 { // not of a node
			continue
		}
		node := h.ReplicaOf(&o).ID
		// Unnamed nodes differ from item to item, and one that lags is still busy with earlier sets.
		if node == "" || len(v.Set.Console.Stale[node]) > 0 {
			continue
		}
		halves.Observations = []witness.Observation{{Balances: o.Balances, After: 1, Until: 1}}
		for _, group := range halves.Groups() {
			steps := min(probeSteps, budget)
			budget -= steps
			verdict, _ := witness.Solve(group, &steps)
			if verdict == witness.Refuted {
				return false
			}
			budget += steps
		}
	}
	return true
}

// inHalves returns the transfers of a problem as debits and credits that may each be pending. The money
// passes through an account of the transfer's own, which has a negative number. Across clusters that
// account is full from the start, because the sender's cluster may be further than the receiver's.
func inHalves(p *witness.Problem) *witness.Problem {
	between := map[int64]int64{}
	halves := &witness.Problem{Start: func(item int64) int64 {
		if start, own := between[item]; own {
			return start
		}
		return p.Start(item)
	}}
	for i, t := range p.Transfers {
		account := int64(-1 - i)
		between[account] = 0
		if t.Cross {
			between[account] = min(t.Amount, plenty)
		}
		half := witness.Transfer{ID: t.ID, Amount: t.Amount, Phase: 1, First: 1, Last: 1, Excused: true}
		debit, credit := half, half
		debit.From, debit.To = t.From, account
		credit.From, credit.To = account, t.To
		halves.Transfers = append(halves.Transfers, debit, credit)
	}
	return halves
}
