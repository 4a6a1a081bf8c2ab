package diagnosis

import (
	"fmt"
	"slices"

	"paxbank/client/judge/result"
	"paxbank/client/support/lists"
)

// To check that an item is unlocked, paxbank may send 1 to it from an item that no command names, and back. The record
// has no calls for these two transfers, so no rule could blame them.

// causeInOwnTransfers returns the cause of a set in which such a lender has a wrong balance, and no item has one but
// those of paxbank's own transfers.
func causeInOwnTransfers(f failure) (cause result.Cause, found bool) {
	set := f.judgement.Set
	wrong := lists.Map(f.statements, func(s result.Statement) int64 { return s.Item })

	var own []int64
	for _, free := range set.FreeItems {
		if free.Lender == 0 {
			continue
		}
		own = append(own, free.Lender, free.Item)

		if !found && slices.Contains(wrong, free.Lender) {
			lender, item := set.Topology.ItemName(free.Lender), set.Topology.ItemName(free.Item)
			evidence := fmt.Sprintf("to check the lock of item %s, paxbank has itself sent (%s, %s, 1) and (%s, %s, 1). "+
				"Both committed, but item %s does not have its old balance", item, lender, item, item, lender, lender)
			cause, found = ownTransferWentWrong.cause(evidence, f.open), true
		}
	}
	return cause, found && lists.All(wrong, func(item int64) bool { return slices.Contains(own, item) })
}
