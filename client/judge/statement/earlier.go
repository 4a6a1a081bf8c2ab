package statement

import (
	"fmt"
	"slices"

	"paxbank/client/judge/onnodes"
)

// A node may lack a committed transfer only because an earlier one has gone wrong there. This file moves the blame to
// that earlier transfer, if the node's log or locks show it.
//
// Say item 1 starts at 10, and n3 applies (1, 2, 4) twice. It then lacks the money for (1, 3, 5), and refuses it. Item
// 3 is wrong on n3, but nothing is wrong with its only transfer.

// earlierMistake is what has kept a node from applying a committed transfer.
type earlierMistake struct {
	blame blame
	// consequence is the transfer that the node lacks.
	consequence *request
	note        string
}

// blameEarlierMistakes replaces each blamed transfer of a draft that the wrong node lacks because of an earlier
// mistake by the transfer of that mistake. The sentence about the first such mistake becomes the conclusion.
func (l *Ledger) blameEarlierMistakes(draft *draftStatement, mistakes []transferMistake) {
	var notes []string
	for _, mistake := range mistakes {
		earlier := l.earlierMistakeOf(mistake, draft.wrong)
		if earlier == nil {
			continue
		}

		isReplaced := func(b blame) bool { return b.request == earlier.consequence }
		draft.blames = slices.DeleteFunc(draft.blames, isReplaced)
		if !draft.isBlamed(earlier.blame.request) {
			draft.blames = slices.Insert(draft.blames, 0, earlier.blame)
		}
		draft.consequences = append(draft.consequences, earlier.consequence)
		notes = append(notes, earlier.note)
	}
	if notes == nil {
		return
	}

	if explainsAll := len(draft.blames) == 1; explainsAll {
		draft.notes = nil
	}
	draft.notes = append(notes[:1], draft.notes...)
}

// earlierMistakeOf returns why a wrong final balance has a mistake, or nil if no earlier transfer is seen to cause it.
func (l *Ledger) earlierMistakeOf(mistake transferMistake, wrong *seenBalance) *earlierMistake {
	transfer, node := mistake.side.transfer, wrong.firstNode()
	isLacking := mistake.extraTimes == -1 && transfer.timesToApply == once
	if !isLacking || wrong.read != nil || l.index.Node(node) == nil {
		return nil
	}

	if l.refusedForLackOfMoney(node, transfer) {
		return l.earlierLossOfMoney(transfer, node)
	}
	return l.earlierLock(transfer, node)
}

// refusedForLackOfMoney reports whether the log of a node has refused a transfer because its sender had too little.
func (l *Ledger) refusedForLackOfMoney(node string, transfer *request) bool {
	return onnodes.RefusedForLackOfMoney(l.index.Node(node), transfer.call)
}

// earlierLossOfMoney returns the mistake in a node's log that has left the sender of a refused transfer too poor, or
// nil. If that mistake is a refusal too, it goes further back.
func (l *Ledger) earlierLossOfMoney(refused *request, node string) *earlierMistake {
	mistake, found := l.firstLossOfSender(refused, node)
	if !found {
		return nil
	}
	item := refused.command.From
	for l.refusedForLackOfMoney(node, mistake.side.transfer) {
		before, found := l.firstLossOfSender(mistake.side.transfer, node)
		if !found {
			break
		}
		mistake, item = before, mistake.side.transfer.command.From
	}

	first := mistake.side.transfer
	return &earlierMistake{
		blame:       blame{request: first, effect: mistake.effect(), certain: true},
		consequence: refused,
		note: fmt.Sprintf("%s %s, but %s on %s %s; so %s has later refused %s for lack of money",
			l.words.subject(first), howItEnded(first), l.words.item(item), node, whatItemDid(mistake),
			node, l.words.line(refused)),
	}
}

// firstLossOfSender returns the first mistake in a node's log that has lowered the balance of a transfer's sender
// before that transfer.
func (l *Ledger) firstLossOfSender(transfer *request, node string) (_ transferMistake, found bool) {
	sender := l.account(transfer.command.From)
	if _, moved := l.index.Owners.Last(sender.item); moved { // a move leaves the item's log behind
		return transferMistake{}, false
	}

	for _, mistake := range l.logs.mistakes(node, sender) {
		other := mistake.side.transfer
		if isEarlier := other.inSet() && other.start < transfer.start; isEarlier && mistake.amount() < 0 {
			return mistake, true
		}
	}
	return transferMistake{}, false
}

// earlierLock returns the lock that a node still keeps on an item of a transfer, for another transfer that had ended
// before. It returns nil unless the node names such a holder.
func (l *Ledger) earlierLock(lacking *request, node string) *earlierMistake {
	for _, item := range lacking.command.Items() {
		a := l.account(item)
		if !a.isLocked() || !slices.Contains(a.lock.nodes, node) {
			continue
		}
		at := slices.IndexFunc(a.sides, a.lock.hasNamedHolder)
		if at < 0 || a.sides[at].transfer.end >= lacking.start {
			continue
		}

		holder := a.sides[at].transfer
		return &earlierMistake{
			blame:       blame{request: holder, effect: "holds-lock"},
			consequence: lacking,
			note: fmt.Sprintf("%s %s, but still holds the lock on %s on %s; that is probably why %s lacks the later %s",
				l.words.subject(holder), howItEnded(holder), l.words.item(item), node, node, l.words.line(lacking)),
		}
	}
	return nil
}
