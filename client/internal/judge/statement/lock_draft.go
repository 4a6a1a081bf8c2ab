package statement

import (
	"cmp"
	"fmt"

	"paxbank/client/internal/judge/sentence"
)

// This file words the statement of an item that is still locked at the end of a set, such as "item 1 is still locked on
// n1 at the end". locks.go has found the lock, and lock_holders.go the transfers that may hold it.

// draftOfLock returns the draft of an item that is left locked. It blames the transfers that can hold the lock.
func (l *Ledger) draftOfLock(a *account) *draftStatement {
	draft := &draftStatement{account: a, kind: "lock", title: l.lockTitle(a), nodes: a.lock.nodes}
	for _, side := range a.lock.likelyHolders {
		certain := side.transfer == a.lock.provenHolder || a.lock.hasNamedHolder(side)
		draft.blames = append(draft.blames, blame{
			request: side.transfer, effect: "holds-lock", needed: certain, certain: certain,
		})
	}
	draft.notes = []string{l.holderNote(draft)}

	if final := a.finalBalance(a.lock.nodes[0]); final != nil && final.wrong {
		draft.balances = wrongFinalBalances(a)
		draft.notes = append(draft.notes, l.lockedBalanceNote(a, final))
	}
	return draft
}

// lockTitle returns the sentence that says on which nodes an item is still locked or prepared at the end. If it is not
// certain that the locks are on this item, it says that locks are left, and that the item has stopped answering or its
// last transfer has failed.
func (l *Ledger) lockTitle(a *account) string {
	item := l.words.item(a.item)
	where := onNodes(a.lock.nodes)
	switch {
	case a.lock.state != "" || a.lock.provenHolder != nil:
		return fmt.Sprintf("%s is still %s%s at the end", item, cmp.Or(a.lock.state, "locked"), where)
	case a.unreadable():
		return fmt.Sprintf("locks are left%s at the end, and %s has stopped answering", where, item)
	}
	return fmt.Sprintf("locks are left%s at the end, perhaps on %s, whose last transfer has failed", where, item)
}

// holderNote returns the sentence that says which of a draft's blamed transfers holds the lock.
func (l *Ledger) holderNote(draft *draftStatement) string {
	if len(draft.blames) == 0 {
		return "no transfer of the set names the item"
	}
	if len(draft.blames) > 1 {
		return "the run does not show which transfer is at fault; probably one of these holds the lock: " +
			l.words.blamedLines(draft.blames)
	}

	holder := draft.blames[0].request
	role := "receiver"
	if holder.command.From == draft.account.item {
		role = "sender"
	}
	doubt := sentence.If(!draft.blames[0].certain, "probably ")
	return fmt.Sprintf("%s %s, but %sstill holds the lock on its %s",
		l.words.subject(holder), howItEnded(holder), doubt, role)
}

// lockedBalanceNote returns the sentence about the wrong final balance of a locked item. It says so if the holder of
// the lock makes the difference.
func (l *Ledger) lockedBalanceNote(a *account, final *seenBalance) string {
	note := l.words.mismatch(a, final)
	if len(a.lock.likelyHolders) != 1 {
		return note
	}
	for _, extraTimes := range []int64{1, -1} { // the holder was applied once too often, or once too seldom
		mistake := transferMistake{side: a.lock.likelyHolders[0], extraTimes: extraTimes}
		if a.difference(final).explainedBy(mistake.amount()) {
			note += ": the balance " + whatBalanceHas(mistake)
		}
	}
	return note
}
