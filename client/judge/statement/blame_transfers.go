package statement

import (
	"fmt"
	"slices"

	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// This file blames a wrong balance on the transfers that the search has found, and says how sure that is.
//
// Say item 1 is 3 too low, and its only transfer is a committed debit of 3. Then that debit is certainly doubled. If
// the item has two such debits, the notes say that the run does not show which one is at fault.

// blameTransfers makes a draft blame the transfers of the likeliest explanations, and writes its notes. It adds a move
// of the item or a wrong start as further possibilities, unless the record speaks for the transfers.
func (l *Ledger) blameTransfers(draft *draftStatement, s *suspects) {
	mistakes := oneMistakePerTransfer(s.explanations)
	// If only a read is wrong, nothing need be wrong with the transfer that it misses.
	stateIsWrong := draft.wrong.read == nil
	allCertain, isGuess := true, false
	var overwriter *request
	if stateIsWrong && !s.shownByLog {
		overwriter = l.mayHaveOverwritten(draft, mistakes)
	}
	for _, mistake := range mistakes {
		var aborts []*request
		if stateIsWrong && !s.shownByLog {
			aborts = draft.account.abortsThatMayUndo(mistake)
		}
		needed := aborts == nil && l.isNeeded(mistake.side.transfer, draft, s)
		draft.candidates = append(draft.candidates, lists.First(aborts, 1)...)
		contradicted := l.logs.contradict(mistake, draft)
		certain := needed && !contradicted && overwriter == nil
		allCertain = allCertain && certain
		if contradicted && !needed {
			isGuess = true
		}
		draft.blames = append(draft.blames, blame{
			request: mistake.side.transfer, effect: s.mismatch.effectOf(mistake),
			needed: needed && stateIsWrong, certain: certain && stateIsWrong,
		})
	}
	draft.notes = l.transferNotes(draft, s, mistakes, doubtInWords(allCertain, isGuess))
	for _, named := range lists.First(s.explanations, textfmt.MaxNamed) {
		for _, mistake := range lists.First(named, maxDescribed) {
			draft.accused = append(draft.accused, mistake.side.transfer)
		}
	}
	if len(s.explanations) == 1 {
		l.blameEarlierMistakes(draft, mistakes)
	}

	item := l.words.item(draft.account.item)
	if draft.candidates != nil {
		abort := l.words.line(draft.candidates[0])
		draft.notes = append(draft.notes, fmt.Sprintf("perhaps the abort of %s has given %s an old balance", abort, item))
	}
	if overwriter != nil && draft.candidates == nil {
		draft.candidates = []*request{overwriter}
		draft.notes[0] += fmt.Sprintf("; or %s has overwritten %s with an old balance", l.words.line(overwriter), item)
	}
	if s.move != nil && !s.otherItemsConfirm() {
		draft.blames = append(draft.blames, blame{request: s.move.request, effect: "moved"})
		draft.notes = append(draft.notes, "perhaps "+s.move.describe(item))
	}
	if s.start != nil && !s.shownByLog {
		draft.notes = append(draft.notes, "perhaps "+s.start.describe(item+onNodes(draft.nodes)))
	}
}

// abortsThatMayUndo returns the aborted transfers between clusters that have ended after a commit which an account
// lacks. One of them may have restored the balance from before that commit.
func (a *account) abortsThatMayUndo(mistake transferMistake) []*request {
	lacking := mistake.side.transfer
	if lacking.timesToApply != once || mistake.timesApplied() != 0 {
		return nil
	}
	return a.transfersWhere(func(r *request) bool {
		return r.call.Kind == record.CrossCall && r.call.Outcome.GivenUp() && r.end >= lacking.start
	})
}

// oneMistakePerTransfer returns the first maxBlamed mistakes of some explanations, without those whose transfer is in
// an earlier mistake.
func oneMistakePerTransfer(explanations []explanation) (mistakes []transferMistake) {
	all := slices.Concat(explanations...)
	for _, next := range all[:min(len(all), maxBlamed)] {
		sameTransfer := func(earlier transferMistake) bool { return earlier.side.transfer == next.side.transfer }
		if !slices.ContainsFunc(mistakes, sameTransfer) {
			mistakes = append(mistakes, next)
		}
	}
	return mistakes
}

// isNeeded reports whether the wrong balance of a draft can only be explained with a mistake in a given transfer. That
// holds if the node's log shows the mistake, or if neither other transfers nor a wrong start can make the difference.
// It never holds if the item has moved, its nodes may lag, or the transfer's outcome was only inferred.
func (l *Ledger) isNeeded(transfer *request, draft *draftStatement, s *suspects) bool {
	_, moved := l.index.Owners.Last(draft.account.item) // a move can change a balance by any amount
	if moved || draft.account.mayLag || transfer.inferred != "" {
		return false
	}
	if s.shownByLog {
		return true
	}
	return s.start == nil && !l.someItemIsInexplicable && !draft.account.explainableWithout(transfer, draft.wrong)
}

// transferNotes returns the sentences that say what went wrong with the blamed transfers of a draft, and how sure that
// is. With several transfers or rival explanations, a summary comes first. With none, one sentence says why no transfer
// is blamed.
func (l *Ledger) transferNotes(draft *draftStatement, s *suspects, mistakes []transferMistake, doubt string) []string {
	if mistakes == nil {
		return []string{l.whyNoTransfer(draft)}
	}

	if len(s.explanations) > 1 {
		choices := textfmt.List(lists.Map(s.explanations, l.words.explanation), textfmt.MaxNamed)
		summary := "the run does not show which transfer is at fault; probably one of these: " + choices
		return append([]string{summary}, l.describeEach(s.mismatch, mistakes, "perhaps ")...)
	}

	if len(mistakes) > 1 {
		together := s.explanations[0]
		summary := fmt.Sprintf("%s%d transfers together make the difference: %s",
			doubt, len(together), l.words.explanation(together))
		return append([]string{summary}, l.describeEach(s.mismatch, mistakes, textfmt.If(doubt != "", "perhaps "))...)
	}

	transfer := mistakes[0].side.transfer
	node := draft.wrong.firstNode()
	if s.shownByLog && l.refusedForLackOfMoney(node, transfer) {
		return []string{l.words.refusal(transfer, node)}
	}
	return []string{doubt + l.words.mistake(s.mismatch, mistakes[0])}
}

// describeEach returns a sentence for each of the first maxDescribed mistakes. Each sentence begins with prefix.
func (l *Ledger) describeEach(s *mismatch, mistakes []transferMistake, prefix string) (notes []string) {
	for _, mistake := range mistakes[:min(len(mistakes), maxDescribed)] {
		notes = append(notes, prefix+l.words.mistake(s, mistake))
	}
	return notes
}

// doubtInWords returns the words that begin a conclusion about some misapplied transfers. It is a guess if the wrong
// node's log contradicts one of them, and something else could explain the balance.
func doubtInWords(certain, isGuess bool) string {
	switch {
	case certain:
		return ""
	case isGuess:
		return "only a guess: "
	}
	return "probably: "
}

// whyNoTransfer returns the sentence that says why no transfer is blamed for a wrong balance: some wrong items are in
// no transfer, the node reports another balance than its last read returned, or no small group of transfers explains
// the difference.
func (l *Ledger) whyNoTransfer(draft *draftStatement) string {
	switch {
	case l.unusedItemIsWrong:
		return "some wrong items are in no transfer of the set, so no transfer is marked"
	case draft.account.contradictsLastRead(draft.wrong):
		return "the last read of the item is right, so the node reports another balance than it has"
	}
	return noTransferFound
}

const noTransferFound = "paxbank cannot tell which transfers make the difference"

// concurrentTransfers returns the transfers that used a draft's item while its first blamed request was under way,
// since a race with them may be the reason. It returns nil unless the draft is about an overdraft, or about a final
// balance on which the replicas agree.
func (l *Ledger) concurrentTransfers(draft *draftStatement) []transferSide {
	hasTimes := l.set.Console == nil // a submission's console does not tell when a request was under way
	if len(draft.blames) == 0 || !hasTimes {
		return nil
	}
	if draft.kind != "balance" && draft.blames[0].effect != overdrawn {
		return nil
	}

	blamed := draft.blames[0].request
	return lists.Filtered(draft.account.sides, func(side transferSide) bool {
		overlaps := side.transfer.start < blamed.end && blamed.start < side.transfer.end
		return overlaps && side.transfer != blamed
	})
}

// concurrencyNotes returns a sentence that names the concurrentTransfers of a draft, if it has any.
func (l *Ledger) concurrencyNotes(draft *draftStatement) []string {
	concurrent := l.concurrentTransfers(draft)
	if concurrent == nil {
		return nil
	}

	list := textfmt.List(lists.Map(concurrent, func(side transferSide) string {
		return l.words.subject(side.transfer) + " which " + howItEnded(side.transfer)
	}), maxDescribed)

	return []string{fmt.Sprintf("line %d ran at the same time as %s", draft.blames[0].request.command.Line, list)}
}
