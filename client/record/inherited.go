package record

import "paxbank/client/record/blocking"

// Inherited is what earlier sets have left to a set, with kept balances.
type Inherited struct {
	// StartBalances are the balances that the set started from, when they were not the
	// topology's (--keep-state); else nil.
	StartBalances map[int64]int64 `json:"balances,omitzero"`
	// OmittedGain is nil unless the set is Abridged. It has, by the position of the cluster, what the omitted items
	// have more than their initial balances.
	OmittedGain map[int]int64 `json:"omitted_gain,omitzero"`
	// Departure says why, with kept balances, the set did not begin where the file leads to: "set 1 was not run".
	Departure string `json:"departure,omitzero"`
	// Borrowed has the items whose unit the warm-up of an earlier set may not have got back, with their balances before
	// it. No command of the run names them.
	Borrowed map[int64]int64 `json:"borrowed,omitzero"`
	// Outdated are the nodes that did not have all of StartBalances, since they were not live or had
	// just come back: by item, the other balances that they had; nil if these are not known.
	Outdated map[string]map[int64]int64 `json:"outdated,omitzero"`
	// Former has, with StartBalances, the nodes that end the set with a state from before it: by item, the balances of that
	// state that differ from StartBalances; nil if the earlier sets do not tell whether there was such a state. Former itself
	// is nil for consoles, and in the records of earlier releases.
	Former map[string]map[int64]int64 `json:"former,omitzero"`
	// SearchGaveUp says that a search through the earlier sets ran out of steps, so that a mistake in this set could pass
	// for a state which they have left. The set then cannot pass.
	SearchGaveUp bool `json:"search_gave_up,omitzero"`
	// Down has, with StartBalances, the nodes that are not live at the start: what they had of the items
	// of the set's transfers, as far as that is known.
	Down map[string]map[int64]int64 `json:"down,omitzero"`
	// Disputed are, with StartBalances, the items on which live replicas disagreed after an earlier set,
	// ascending.
	Disputed []int64 `json:"disputed,omitzero"`
	// Deviations are the balances of Disputed items on the replicas that had them wrong, by node and item.
	Deviations map[string]map[int64]int64 `json:"deviations,omitzero"`
	// StartOwners are the items that were not in their first cluster when the set began
	// (--keep-state), with the id of the cluster that had them.
	StartOwners map[int64]string `json:"owners,omitzero"`
	// Carried are the transfers of earlier sets (--keep-state) whose outcome the client or one of their clusters did not
	// know when the set began: each may have taken effect before, or in this set, on either side. Their outcome is what was
	// found out in this set. StartBalances has none of them; if Former is nil, it may have any of their sides.
	Carried []Call `json:"-"`
	// LockHolders are, with StartBalances, the transfers and moves of earlier sets that may still hold a lock when the set
	// begins.
	LockHolders []blocking.Transfer `json:"lock_holders,omitzero"`
	// HoldersUnknown says that LockHolders is missing: any of Carried, and other transfers too, may hold a lock.
	HoldersUnknown bool `json:"-"`
}
