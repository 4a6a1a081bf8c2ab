package statement

import (
	"cmp"
	"fmt"

	"paxbank/client/internal/judge/sentence"
)

// This file writes the draft for an item that is still locked at the end of a set. A draft is the unfinished report on
// one item: a title, marks that point at the transfers to blame, and notes, which are sentences about these. locks.go
// has found the lock, and the transfers that may hold it.

// draftOfLock returns the draft of an item that is left locked. It marks the transfers that can hold the lock.
func (l *Ledger) draftOfLock(a *account) *draft {
	d := &draft{account: a, kind: "lock", title: l.lockTitle(a), nodes: a.lock.nodes}
	for _, e := range a.lock.likelyHolders {
		certain := e.transfer == a.lock.provenHolder || a.lock.hasNamedHolder(e)
		d.marks = append(d.marks, mark{request: e.transfer, effect: "holds-lock", needed: certain, certain: certain})
	}
	d.notes = []string{l.holderNote(d)}

	if final := a.finalBalance(a.lock.nodes[0]); final != nil && final.wrong {
		d.balances = wrongFinalBalances(a)
		d.notes = append(d.notes, l.lockedBalanceNote(a, final))
	}
	return d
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

// holderNote returns the sentence that says which of a draft's marked transfers holds the lock.
func (l *Ledger) holderNote(d *draft) string {
	if len(d.marks) == 0 {
		return "no transfer of the set names the item"
	}
	if len(d.marks) > 1 {
		return "the run does not show which transfer is at fault; probably one of these holds the lock: " +
			l.words.marks(d.marks)
	}

	holder := d.marks[0].request
	side := "receiver"
	if holder.command.From == d.account.item {
		side = "sender"
	}
	doubt := sentence.If(!d.marks[0].certain, "probably ")
	return fmt.Sprintf("%s %s, but %sstill holds the lock on its %s",
		l.words.subject(holder), howItEnded(holder), doubt, side)
}

// lockedBalanceNote returns the sentence about the wrong final balance of a locked item. It says so if the holder of
// the lock makes the difference.
func (l *Ledger) lockedBalanceNote(a *account, final *sighting) string {
	note := l.words.mismatch(a, final)
	if len(a.lock.likelyHolders) != 1 {
		return note
	}
	for _, extra := range []int64{1, -1} { // the holder was applied once too often, or once too seldom
		d := deviation{entry: a.lock.likelyHolders[0], extra: extra}
		if a.difference(final).explainedBy(d.amount()) {
			note += ": the balance " + whatBalanceHas(d)
		}
	}
	return note
}
