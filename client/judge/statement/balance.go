package statement

import (
	"fmt"
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file decides what to blame for a wrong balance that a node or a read has shown.
//
// Say item 1 starts at 10, its only transfer is a committed debit of 3, and it ends at 4. There are three suspects:
//   - the start: the reset may have left the 7 of an earlier set;
//   - a move: if the item has moved to another cluster, it may have arrived with another balance;
//   - the transfers: the debit may have been applied twice.

// suspects has all that can explain one wrong balance.
type suspects struct {
	mismatch *mismatch
	// explanations are the likeliest groups of misapplied transfers. There are several if the record does not decide.
	explanations []explanation
	// shownByLog means that there is one explanation, which comes from the wrong node's log and not from a guess.
	shownByLog bool
	start      *wrongStart // nil if the node began rightly, as far as is known
	move       *lastMove   // nil if the item has not moved
}

// draftOfBalance returns the draft statement for an item's wrong balance or wrong read. It blames the likeliest of
// the balance at the start of the set, a move of the item to another cluster, and some of its transfers.
func (l *Ledger) draftOfBalance(a *account) *draftStatement {
	wrong := a.balanceToExplain()
	draft := &draftStatement{
		account: a, kind: kindOfWrongBalance(a, wrong), title: l.words.mismatch(a, wrong),
		nodes: wrong.nodes, wrong: wrong, balances: wrongFinalBalances(a),
	}
	if wrong.read != nil && wrong.read.inSet() {
		draft.blames = []blame{{request: wrong.read, effect: "wrong-read", needed: true, certain: true}}
	}

	s := l.findSuspects(a, wrong)
	if s.start != nil && s.start.state.likely && !s.shownByLog { // the first row shows it, whatever gets the blame
		draft.wrongStart = s.start
	}
	switch {
	case s.startIsLikeliest():
		l.blameStart(draft, s)
	case s.moveIsLikeliest():
		l.blameMove(draft, s.move)
	default:
		l.blameTransfers(draft, s)
	}
	return draft
}

// kindOfWrongBalance returns the kind of the statement about a wrong balance: "read", "replica" or "balance".
func kindOfWrongBalance(a *account, wrong *seenBalance) string {
	switch {
	case wrong.read != nil:
		return "read"
	case a.replicasDiffer:
		return "replica"
	}
	return "balance"
}

// findSuspects returns what can explain a wrong balance of an item: an old balance at the start of the set, its last
// move, and misapplied transfers. It takes the transfers from the node's log if that explains the difference, and
// otherwise from the search for the whole set.
func (l *Ledger) findSuspects(a *account, wrong *seenBalance) *suspects {
	s := &suspects{
		mismatch: &mismatch{accounts: l.accounts, account: a, wrong: wrong},
		start:    l.wrongStartOf(a, wrong),
		move:     l.lastMoveOf(a, wrong),
	}

	_, moved := l.index.Owners.Last(a.item) // a move leaves the item's log behind
	if fromLog := l.logs.explain(a, wrong); fromLog != nil && !moved {
		s.explanations = []explanation{fromLog}
		s.shownByLog = true
	} else if !l.unusedItemIsWrong && !a.contradictsLastRead(wrong) {
		s.explanations = l.explanationsOf(a, wrong)
	}
	return s
}

// contradictsLastRead reports whether a node shows a wrong final balance, although it has rightly answered a read after
// the item's last transfer. A misapplied transfer cannot be the reason, because it would have spoiled that read too.
func (a *account) contradictsLastRead(wrong *seenBalance) bool {
	return wrong.read == nil && slices.ContainsFunc(a.seenBalances, func(seen *seenBalance) bool {
		isLastRead := seen.read != nil && seen.from == atEnd
		return isLastRead && !seen.wrong && slices.Contains(wrong.nodes, seen.firstNode())
	})
}

// startIsLikeliest reports whether a wrong balance is to be blamed on an old balance with which the set began. The old
// balance must explain the difference, and the node's log must not. Also, the record must make that start likely, or
// the wrong value must be a read that no transfers explain.
func (s *suspects) startIsLikeliest() bool {
	if s.start == nil || !s.start.explains || s.shownByLog {
		return false
	}
	// A bank may answer reads from a cache that its reset does not clear. Then only the read has the old balance,
	// and the node's final balances cannot confirm it.
	nothingElseExplainsRead := s.mismatch.wrong.read != nil && s.explanations == nil
	return s.start.state.likely || nothingElseExplainsRead
}

// moveIsLikeliest reports whether a wrong balance is to be blamed on the item's move to another cluster. The move must
// explain the difference. Transfers are still preferred if their other items are wrong to match, which a move of this
// item would not cause.
func (s *suspects) moveIsLikeliest() bool {
	return s.move != nil && s.move.explains && !s.otherItemsConfirm()
}

// otherItemsConfirm reports whether misapplied transfers explain a wrong balance, and the other item of each transfer
// in the first such explanation is wrong by the opposite amount.
func (s *suspects) otherItemsConfirm() bool {
	return s.explanations != nil && lists.All(s.explanations[0], s.mismatch.otherItemConfirms)
}

// soleSimpleMistake returns the explanation by transfers, if there is only one, and it is that one transfer was
// applied once too often or too seldom.
func (s *suspects) soleSimpleMistake() (mistake transferMistake, found bool) {
	if len(s.explanations) != 1 || len(s.explanations[0]) != 1 {
		return transferMistake{}, false
	}
	mistake = s.explanations[0][0]
	return mistake, mistake.extraTimes == 1 || mistake.extraTimes == -1
}

// blameStart makes a draft blame the old balance with which its item began the set, and writes its notes. If one
// transfer that was applied once too often or too seldom explains the balance as well, it blames that too, unless the
// node's log speaks against it.
func (l *Ledger) blameStart(draft *draftStatement, s *suspects) {
	start := &request{command: &testset.Command{Text: "the set begins"}, call: &record.Call{}, position: notInSet}
	draft.wrongStart = s.start
	ofStart := s.start.describe(l.words.item(draft.account.item) + onNodes(draft.nodes))
	reason := s.start.describe("it")
	draft.blames = append(draft.blames, blame{request: start, effect: s.start.state.effect, reason: reason})

	rival, found := s.soleSimpleMistake()
	if !found || l.logs.contradict(rival, draft) {
		draft.notes = []string{"probably: " + ofStart}
		return
	}

	draft.blames = append(draft.blames, blame{request: rival.side.transfer, effect: s.mismatch.effectOf(rival)})
	draft.notes = []string{"perhaps " + ofStart, "or perhaps " + l.words.mistake(s.mismatch, rival)}
}

// blameMove makes a draft blame the move of its item to another cluster, and sets its note to the balances that
// the item had before the move and arrived with.
func (l *Ledger) blameMove(draft *draftStatement, move *lastMove) {
	reason := fmt.Sprintf("it had %d before it moved, and arrived with %d", move.had, move.arrivedWith)
	draft.blames = append(draft.blames, blame{request: move.request, effect: LostByMove, reason: reason})
	draft.notes = []string{"probably: " + move.describe(l.words.item(draft.account.item))}
}
