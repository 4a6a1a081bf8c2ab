package statement

import (
	"fmt"
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// This file decides what to blame for a wrong sighting, which is a balance that a node or a read has shown and that the
// answers do not give. The result is a draft: the unfinished report on the item, with a mark for each thing that it
// blames, and notes, which are sentences about the marks.
//
// Say item 1 starts at 10, its only transfer is a committed debit of 3, and it ends at 4. There are three suspects:
//   - the start: the reset may have left the 7 of an earlier set;
//   - a move: if the item has moved to another cluster, it may have arrived with another balance;
//   - the transfers: the debit may have been applied twice.
//
// A deviation says that one transfer was applied too often or too seldom. An explanation is a list of deviations that
// add up to the difference, here -3.

// suspects has all that can explain one wrong sighting.
type suspects struct {
	search *search
	// transfers are the likeliest explanations by transfers. There are several if the record does not decide.
	transfers []explanation
	// logged means that the log of the wrong node shows the only explanation in transfers.
	logged bool
	start  *oldBalance // nil if the node began rightly, as far as is known
	move   *lastMove   // nil if the item has not moved
}

// draftOfBalance begins the report that explains an item's wrong balance or wrong read. It blames the likeliest of
// the balance at the start of the set, a move of the item to another cluster, and some of its transfers. required is
// the position of a transfer that is known to have gone wrong, or anyCommand.
func (l *Ledger) draftOfBalance(a *account, required int) *draft {
	wrong := a.sightingToExplain()
	d := &draft{account: a, kind: "balance", title: l.words.mismatch(a, wrong), nodes: wrong.nodes, wrong: wrong}
	d.balances = wrongFinalBalances(a)
	if wrong.read != nil {
		d.kind = "read"
		if wrong.read.position >= 0 {
			d.marks = []mark{{request: wrong.read, effect: "wrong-read", needed: true, certain: true}}
		}
	} else if a.replicasDiffer {
		d.kind = "replica"
	}

	s := l.findSuspects(a, wrong, required)
	if s.start != nil && s.start.state.likely && !s.logged { // the first row shows it, whatever gets the blame
		d.oldStart = s.start
	}
	switch {
	case s.startIsLikeliest():
		l.blameStart(d, s)
	case s.moveIsLikeliest():
		l.blameMove(d, s.move)
	default:
		l.blameTransfers(d, s)
	}
	return d
}

// findSuspects returns what can explain a wrong balance of an item: an old balance at the start of the set, its last
// move, and misapplied transfers. It takes the transfers from the node's log if that explains the difference, and
// otherwise searches for the likeliest. The search must blame the transfer at position required, unless that is
// anyCommand.
func (l *Ledger) findSuspects(a *account, wrong *sighting, required int) *suspects {
	s := &suspects{
		search: newSearch(l.accounts, a, wrong, required), start: l.oldStartOf(a, wrong), move: l.lastMoveOf(a, wrong),
	}

	_, moved := l.index.Owners.Last(a.item) // a move leaves the item's log behind
	if fromLog := l.logs.explain(a, wrong); fromLog != nil && !moved {
		s.transfers = []explanation{fromLog}
		s.logged = true
	} else if !l.untouchedIsWrong && !a.misreports(wrong) {
		s.transfers = s.search.cheapestExplanations()
	}
	return s
}

// misreports reports whether a node shows a wrong final balance, although it has rightly answered a read after the
// item's last transfer. A misapplied transfer cannot be the reason, because it would have spoiled that read too.
func (a *account) misreports(wrong *sighting) bool {
	return wrong.read == nil && slices.ContainsFunc(a.sightings, func(seen *sighting) bool {
		isLastRead := seen.read != nil && seen.from == atEnd
		return isLastRead && !seen.wrong && slices.Contains(wrong.nodes, seen.firstNode())
	})
}

// startIsLikeliest reports whether a wrong balance is to be blamed on an old balance with which the set began. The old
// balance must explain the difference, and the node's log must not. Also, the record must make that start likely, or
// the wrong value must be a read that no transfers explain.
func (s *suspects) startIsLikeliest() bool {
	if s.start == nil || !s.start.explains || s.logged {
		return false
	}
	// A bank may answer reads from a cache that its reset does not clear. Then only the read has the old balance,
	// and the node's final balances cannot confirm it.
	nothingElseExplainsRead := s.search.wrong.read != nil && s.transfers == nil
	return s.start.state.likely || nothingElseExplainsRead
}

// moveIsLikeliest reports whether a wrong balance is to be blamed on the item's move to another cluster: the move
// explains the difference, and the best explanation by transfers, if any, is not confirmed by matching errors in their
// other items.
func (s *suspects) moveIsLikeliest() bool {
	return s.move != nil && s.move.explains && !s.otherItemsConfirm()
}

// otherItemsConfirm reports whether misapplied transfers explain a wrong balance, and the other item of each transfer
// in the first such explanation is wrong by the opposite amount.
func (s *suspects) otherItemsConfirm() bool {
	return s.transfers != nil && lists.All(s.transfers[0], s.search.otherItemConfirms)
}

// onlySimpleDeviation returns the explanation by transfers, if there is only one, and it is that one transfer was
// applied once too often or too seldom.
func (s *suspects) onlySimpleDeviation() (d deviation, found bool) {
	if len(s.transfers) != 1 || len(s.transfers[0]) != 1 {
		return deviation{}, false
	}
	d = s.transfers[0][0]
	return d, d.extra == 1 || d.extra == -1
}

// blameStart makes a draft blame the old balance with which its item began the set, and writes its notes. If one
// transfer that was applied once too often or too seldom explains the balance as well, it blames that too, unless the
// node's log speaks against it.
func (l *Ledger) blameStart(d *draft, s *suspects) {
	start := &request{command: &testset.Command{Text: "the set begins"}, call: &record.Call{}, position: -1}
	d.oldStart = s.start
	ofStart := s.start.describe(l.words.item(d.account.item) + onNodes(d.nodes))
	d.marks = append(d.marks, mark{request: start, effect: s.start.state.effect, reason: s.start.describe("it")})

	rival, found := s.onlySimpleDeviation()
	if !found || l.logs.contradict(rival, d) {
		d.notes = []string{"most likely, but not certain: " + ofStart}
		return
	}

	d.marks = append(d.marks, mark{request: rival.entry.transfer, effect: s.search.effectOf(rival)})
	d.notes = []string{"perhaps " + ofStart, "or perhaps " + l.words.deviation(s.search, rival)}
}

// blameMove makes a draft blame the move of its item to another cluster, and sets its note to the balances that
// the item had before the move and arrived with.
func (l *Ledger) blameMove(d *draft, move *lastMove) {
	reason := fmt.Sprintf("it had %d before it moved, and arrived with %d", move.had, move.arrivedWith)
	d.marks = append(d.marks, mark{request: move.request, effect: LostByMove, reason: reason})
	d.notes = []string{"most likely, but not certain: " + move.describe(l.words.item(d.account.item))}
}

// blameTransfers makes a draft blame the transfers of the likeliest explanations, up to maxMarks, each with what
// went wrong and how certain that is, and writes its notes. It adds a move of the item or an old start balance as
// further possibilities, unless the record speaks for the transfers.
func (l *Ledger) blameTransfers(d *draft, s *suspects) {
	var marked []deviation
	allCertain := true
	all := slices.Concat(s.transfers...)
	for _, blamed := range all[:min(len(all), maxMarks)] {
		transfer := blamed.entry.transfer
		if slices.ContainsFunc(marked, func(other deviation) bool { return other.entry.transfer == transfer }) {
			continue
		}
		marked = append(marked, blamed)

		// A mark is needed if nothing else can make the difference, and certain if the log does not contradict it
		// either.
		needed := l.isNeeded(transfer, d, s)
		certain := needed && !l.logs.contradict(blamed, d)
		allCertain = allCertain && certain
		// If only a read is wrong, nothing need be wrong with the transfer that it misses.
		ofBalance := d.wrong.read == nil
		d.marks = append(d.marks, mark{
			request: transfer, effect: s.search.effectOf(blamed),
			needed: needed && ofBalance, certain: certain && ofBalance,
		})
	}
	d.notes = l.transferNotes(d, s, marked, allCertain)

	item := l.words.item(d.account.item)
	if s.move != nil && !s.otherItemsConfirm() {
		d.marks = append(d.marks, mark{request: s.move.request, effect: "moved"})
		d.notes = append(d.notes, "perhaps "+s.move.describe(item))
	}
	if s.start != nil && !s.logged {
		d.notes = append(d.notes, "perhaps "+s.start.describe(item+onNodes(d.nodes)))
	}
}

// isNeeded reports whether the wrong balance of a draft cannot be explained without a mistake in a given transfer: the
// node's log shows the mistake, or neither other transfers nor an old start balance can make the difference. It is
// false if the item has moved, its nodes may lag, or the transfer's outcome was only inferred.
func (l *Ledger) isNeeded(transfer *request, d *draft, s *suspects) bool {
	_, moved := l.index.Owners.Last(d.account.item) // a move can change a balance by any amount
	if moved || d.account.mayLag || transfer.inferred != "" {
		return false
	}
	if s.logged {
		return true
	}
	return s.start == nil && !l.someInexplicable && !d.account.explainableWithout(transfer, d.wrong)
}

// transferNotes returns the sentences that say what went wrong with the blamed transfers of a draft, and how
// sure that is. With several transfers or rival explanations, a summary comes first. With none, one sentence says why
// no transfer is blamed.
func (l *Ledger) transferNotes(d *draft, s *suspects, marked []deviation, certain bool) []string {
	if marked == nil {
		return []string{l.whyNoTransfer(d)}
	}

	var notes []string
	doubt := l.doubtAbout(d, marked, certain)
	switch {
	case len(s.transfers) > 1:
		certain = false
		choices := sentence.FirstFew(s.transfers, sentence.MaxNamed, l.words.explanation)
		notes = []string{"the run does not show which transfer is at fault; probably one of these: " + choices}
	case len(marked) > 1:
		together := s.transfers[0]
		notes = []string{fmt.Sprintf("%s%d transfers together make the difference: %s",
			doubt, len(together), l.words.explanation(together))}
	case s.logged && onnodes.RefusedForLackOfMoney(l.index.Node(d.wrong.firstNode()), marked[0].entry.transfer.call):
		return []string{l.words.refusal(marked[0].entry.transfer, d.wrong.firstNode())}
	default:
		return []string{doubt + l.words.deviation(s.search, marked[0])}
	}

	for _, x := range marked[:min(len(marked), maxDescribed)] {
		notes = append(notes, sentence.If(!certain, "perhaps ")+l.words.deviation(s.search, x))
	}
	return notes
}

// doubtAbout returns the words that begin a conclusion about some misapplied transfers: "" if it is certain, a warning
// if the wrong node's log contradicts one of them, and otherwise "most likely, but not certain: ".
func (l *Ledger) doubtAbout(d *draft, marked []deviation, certain bool) string {
	if certain {
		return ""
	}
	if slices.ContainsFunc(marked, func(x deviation) bool { return l.logs.contradict(x, d) }) {
		return fmt.Sprintf("the log of %s shows no mistake here, so this is only a guess: ", d.wrong.firstNode())
	}
	return "most likely, but not certain: "
}

// whyNoTransfer returns the sentence that says why no transfer is blamed for a wrong balance: some wrong items are in
// no transfer, the node reports another balance than its last read returned, or no small group of transfers explains
// the difference.
func (l *Ledger) whyNoTransfer(d *draft) string {
	switch {
	case l.untouchedIsWrong:
		return "some wrong items are in no transfer of the set, so no transfer is marked"
	case d.account.misreports(d.wrong):
		return "the last read of the item is right, so the node reports another balance than it has"
	}
	return "no small group of lost or repeated transfers explains the difference"
}

// effectOf returns the word for what went wrong with a transfer. For a wrong read that is "unseen" or "seen". For a
// wrong balance it is "applied-while-down", "doubled", "reversed", "half-applied" (the other item is right), "lost" or
// "wrongly-applied".
func (s *search) effectOf(d deviation) string {
	ofRead := s.wrong.read != nil
	switch {
	case ofRead && d.extra < 0:
		return "unseen"
	case ofRead:
		return "seen"
	case d.entry.transfer.start > s.wrong.until:
		return "applied-while-down"
	case d.timesApplied() > 1:
		return "doubled"
	case d.timesApplied() < 0:
		return "reversed"
	case s.otherItemLacksError(d) && !s.account.replicasDiffer:
		return "half-applied"
	case d.timesApplied() == 0:
		return "lost"
	}
	return "wrongly-applied"
}

// concurrencyNotes returns a sentence that names the transfers which used a draft's item while its first blamed request
// was under way, since a race with them may be the reason. It returns nil if there are none, or if the draft is not
// about a final balance on which the replicas agree.
func (l *Ledger) concurrencyNotes(d *draft) []string {
	hasTimes := l.set.Console == nil // a submission's console does not tell when a request was under way
	if len(d.marks) == 0 || d.kind != "balance" || !hasTimes {
		return nil
	}

	blamed := d.marks[0].request
	concurrent := lists.Filtered(d.account.entries, func(e entry) bool {
		overlaps := e.transfer.start < blamed.end && blamed.start < e.transfer.end
		return overlaps && e.transfer != blamed
	})
	if concurrent == nil {
		return nil
	}

	list := sentence.FirstFew(concurrent, maxDescribed, func(e entry) string {
		return l.words.subject(e.transfer) + " which " + howItEnded(e.transfer)
	})
	return []string{fmt.Sprintf("line %d ran at the same time as %s", blamed.command.Line, list)}
}
