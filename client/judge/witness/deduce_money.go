package witness

import (
	"slices"
)

// This file deduces from bounds on a sender's balance that a transfer must commit, or cannot.
//
// For example, item 1 starts with 10, receives nothing, and has transfers of 3 and of 4 from it. Each finds enough
// money in any order, so neither can be refused for lack of it. If the item's only transfer were one of 12, that
// transfer could never commit.
//
// Time is a sequence of phases, and the transfers of one phase may take effect in any order.

// balanceBounds has, by item, the lowest and the highest balance that it can have in one phase.
type balanceBounds struct{ lowest, highest []int64 }

// deduceFromSendersMoney fills in the choices that the senders' balances force. It returns false if one of these
// contradicts a choice that was already made.
func deduceFromSendersMoney(m *model, choices []Choice) bool {
	bounds := balanceBounds{lowest: slices.Clone(m.start), highest: slices.Clone(m.start)}
	for phase := range m.phases {
		ofPhase := m.phases[phase].mayCommit

		// A transfer that may commit from now on widens the bounds.
		for _, i := range ofPhase {
			if t := &m.transfers[i]; t.firstPhase == phase && choices[i] != LeaveOut {
				bounds.lowest[t.item[sender]] -= t.amount
				bounds.highest[t.item[receiver]] += t.amount
			}
		}

		for _, i := range ofPhase {
			forced := bounds.forcedChoice(&m.transfers[i], choices[i], phase)
			if forced == Undecided {
				continue
			}
			if choices[i] == forced.opposite() {
				return false
			}
			choices[i] = forced
		}

		// A transfer that has certainly committed by now narrows them again.
		for _, i := range ofPhase {
			if t := &m.transfers[i]; t.lastPhase == phase && choices[i] == Commit {
				bounds.highest[t.item[sender]] -= t.amount
				bounds.lowest[t.item[receiver]] += t.amount
			}
		}
	}
	return true
}

// forcedChoice returns what the bounds of a phase force on a transfer, whose choice so far is present:
//   - LeaveOut if this is its last phase, and its sender cannot have the money.
//   - Commit if its sender certainly has the money, and it may be refused for no other reason.
//   - Undecided otherwise.
func (b *balanceBounds) forcedChoice(t *transfer, present Choice, phase int) Choice {
	from := t.item[sender]
	if t.lastPhase == phase && b.highest[from] < t.amount {
		return LeaveOut
	}

	lowestBeforeDebit := b.lowest[from]
	if boundIncludesOwnDebit := present != LeaveOut; boundIncludesOwnDebit {
		lowestBeforeDebit += t.amount
	}
	if t.isRefusableOnlyForMoney() && lowestBeforeDebit >= t.amount {
		return Commit
	}
	return Undecided
}
