package harness

import (
	"context"

	"paxbank/client/record"
)

// addStacks asks the nodes of a set that hung for their stacks, and adds these to the facts of its stall. That ends the
// nodes, so it is left out if they are still needed: by later sets that keep the balances, or by the user.
func (s *nodeSource) addStacks(ctx context.Context, position int, set *record.Set) {
	if set.Stall == nil || !set.Stall.Hung || !s.bank.startedByPaxbank() {
		return
	}

	if triesSmallerSets := s.options.Hasty || s.options.BriefStuckCheck; triesSmallerSets {
		return // nobody reads these stacks, and new nodes take time
	}

	laterSetsKeepBalances := s.plan.KeepState && position < len(s.plan.Sets)-1
	areStillNeeded := laterSetsKeepBalances || s.options.asksBeforeEachSet() || s.options.AsksNodes
	if areStillNeeded && ctx.Err() == nil {
		return
	}

	if mayRunAhead(s.plan, s.options) {
		s.bank.roomForCopies() // while the nodes still run
	}

	s.bank.AddStacks(ctx, set.Stall)

	// The runner has not reset these nodes either.
	s.bank.damaged, s.bank.hasLeftovers = true, true
}
