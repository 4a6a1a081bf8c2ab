package statement

import (
	"fmt"

	"paxbank/client/judge/indexed"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// This file words the statement of an item that is still locked at the end of a set, such as "item 1 is still locked on
// n1 at the end". locks.go has found the lock, and lock_holders.go the transfers that may hold it.

// draftOfLock returns the draft of an item that is left locked. It blames the holder of the lock if that is known, and
// otherwise only lists the transfers that can be the holder.
func (l *Ledger) draftOfLock(a *account) *draftStatement {
	draft := &draftStatement{account: a, kind: "lock", title: l.lockTitle(a), nodes: a.lock.nodes}
	if holder := a.lock.holder; holder != nil {
		draft.blames = []blame{{request: holder, effect: "holds-lock", needed: true, certain: true}}
	} else {
		draft.candidates = lists.Map(a.lock.candidates, func(side transferSide) *request { return side.transfer })
		if read := a.readThatMayHold(); read != nil {
			draft.candidates = append(draft.candidates, read)
		}
	}
	draft.notes = []string{l.holderNote(draft)}
	if id := a.lock.holderID; id != "" && a.lock.namedHolder == (indexed.Request{}) {
		draft.notes[0] += fmt.Sprintf("; the bank calls the holder %q", textfmt.Excerpt(id))
	}

	if final := a.finalBalance(a.lock.nodes[0]); final != nil && final.wrong {
		draft.balances = wrongFinalBalances(a)
		draft.notes = append(draft.notes, l.lockedBalanceNote(a, final))
	}
	return draft
}

// lockTitle returns the sentence that says on which nodes an item is still locked or prepared at the end. If it is not
// certain that this is the item, it says that transfers are left open, and that the item has stopped answering or its
// last transfer has failed.
func (l *Ledger) lockTitle(a *account) string {
	item := l.words.item(a.item)
	where := onNodes(a.lock.nodes)
	switch {
	case a.lock.state == prepared:
		return fmt.Sprintf("%s is still prepared%s at the end", item, where)
	case a.lock.state == locked || a.lock.holder != nil:
		return fmt.Sprintf("%s is still locked%s at the end", item, where)
	case a.unreadable():
		return fmt.Sprintf("transfers are left open%s at the end, and %s has stopped answering", where, item)
	}
	return fmt.Sprintf("transfers are left open%s at the end, perhaps on %s, whose last transfer has failed",
		where, item)
}

// holderNote returns the sentence that says which transfer has left the item of a draft open, or which ones may have.
func (l *Ledger) holderNote(draft *draftStatement) string {
	left := draft.account.lock
	switch {
	case len(left.candidates) == 0:
		return "no transfer of the set names the item"
	case left.holder == nil:
		return "the run does not show which command has left it so; it may be " +
			textfmt.List(lists.Map(draft.candidates, l.words.line), textfmt.MaxNamed)
	}

	role := "receiver"
	if left.holder.command.From == draft.account.item {
		role = "sender"
	}
	remains := "still holds the lock on"
	if left.state == prepared {
		remains = "is still prepared on"
	}
	return fmt.Sprintf("%s %s, but %s its %s", l.words.subject(left.holder), howItEnded(left.holder), remains, role)
}

// lockedBalanceNote returns the sentence about the wrong final balance of a locked item. It says so if the holder of
// the lock makes the difference.
func (l *Ledger) lockedBalanceNote(a *account, final *seenBalance) string {
	note := l.words.mismatch(a, final)
	if a.lock.holder == nil {
		return note
	}
	for _, extraTimes := range []int64{1, -1} { // the holder was applied once too often, or once too seldom
		mistake := transferMistake{side: a.lock.candidates[0], extraTimes: extraTimes}
		if a.difference(final).explainedBy(mistake.amount()) {
			note += ": it " + whatItemDid(mistake)
		}
	}
	return note
}
