package statement

import (
	"cmp"
	"slices"
	"strings"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
)

// This file turns a ledger, the bookkeeping of a failed set, into statements. A statement is the report on one wrong
// item. It has:
//   - a title, such as "item 1 is 4 on n1 n2 n3, expected 7";
//   - rows, which list what happened to the item;
//   - marks, which point at what is to blame, such as the transfer on line 3 with the effect "doubled";
//   - notes, which are sentences about the marks.
//
// The ledger has an account for each item, with its entries (debits and credits) and its sightings (the balances that
// nodes and reads have shown).

const (
	// maxExamined wrong items are explained: the ones with the fewest transfers. The clearest maxStatements are kept.
	maxExamined   = 200
	maxStatements = 50
	// maxMarks bounds the marks of a statement. Nobody would check more.
	maxMarks = 12
	// anyCommand stands for the position of the command to blame if none is known.
	anyCommand = -1
)

// The effects of the marks that blame no transfer.
const (
	NotReset    = "not-reset"     // the set began with what an earlier set had left
	NotCaughtUp = "not-caught-up" // a node began without transfers of earlier sets, and never got them
	WrongBefore = "wrong-before"  // an earlier set has made the balance wrong on a node
	LostByMove  = "lost-by-move"  // the item arrived in another cluster with another balance
)

// draft is a statement without its rows.
type draft struct {
	account *account
	kind    string // what is wrong: "balance", "replica", "lock", "read" or "answer"
	title   string
	nodes   []string
	// wrong is the sighting that the marks explain, or nil.
	wrong *sighting
	// balances are the wrong balances at the end of the set.
	balances []result.NodeBalance
	// oldStart is the balance with which the wrong nodes have or may have begun, or nil.
	oldStart *oldBalance
	marks    []mark
	notes    []string
}

// mark blames a request.
type mark struct {
	request *request
	effect  string // what went wrong with it, such as "lost" or "doubled"
	// needed means that no mistakes in other requests add up to the difference.
	needed bool
	// certain means that the mark is needed, and that nothing in the record speaks against it.
	certain bool
	// reason is the sentence about a mark that blames the start of the set or a move.
	reason string
}

// Statements returns a statement for each item that went wrong, up to maxStatements. The clearest comes first: the one
// that blames few commands with certainty, and is short. It returns nil for a nil ledger.
func (l *Ledger) Statements() (statements []result.Statement) {
	if l == nil {
		return nil
	}
	for _, d := range l.drafts() {
		statements = append(statements, l.finish(d))
	}
	slices.SortStableFunc(statements, func(a, b result.Statement) int { return a.Compare(&b) })
	return statements[:min(len(statements), maxStatements)]
}

// StatementBlaming returns the statement of an item's wrong balance, written so that it blames the
// transfer at a position of the set.
// REQUIRES: the transfer names the item, and Statements has a statement of the item's balance.
func (l *Ledger) StatementBlaming(item int64, position int) result.Statement {
	a := l.accounts[item]
	d := l.draftOfBalance(a, position)

	// The account alone may not show what is wrong with the transfer, if it has guessed some outcome wrongly.
	if !slices.ContainsFunc(d.marks, func(m mark) bool { return m.request.position == position }) {
		d.marks = contradicting(a.transfersWhere(func(r *request) bool { return r.position == position }))
		d.notes = []string{"all wrong items together point to " + l.words.marks(d.marks)}
	}
	return l.finish(d)
}

// drafts returns a draft for up to maxExamined items that are left locked or have a wrong balance or read, the
// ones with the fewest transfers first. For a submission's console it adds the other balances that the test set does
// not allow. If there are no such items, it returns drafts for answers or balances that no correct execution gives.
func (l *Ledger) drafts() (drafts []*draft) {
	wrong := lists.Filtered(l.accountsByItem(), func(a *account) bool {
		return a.lock != nil || a.sightingToExplain() != nil
	})
	slices.SortStableFunc(wrong, func(a, b *account) int { return cmp.Compare(len(a.entries), len(b.entries)) })

	for _, a := range wrong[:min(len(wrong), maxExamined)] {
		if a.lock != nil {
			drafts = append(drafts, l.draftOfLock(a))
		} else {
			drafts = append(drafts, l.draftOfBalance(a, anyCommand))
		}
	}

	// The headline of a console may be about any balance that the test set does not allow, so each needs a statement.
	if l.set.Console != nil && drafts != nil {
		isNew := func(d *draft) bool { return !slices.Contains(wrong, d.account) }
		drafts = append(drafts, lists.Filtered(l.draftsOfUnpredictedBalances(), isNew)...)
	}

	fallbacks := []func() []*draft{l.draftsOfContradictions, l.draftsOfUnpredictedBalances, l.draftsOfImpossibleGroups}
	for _, fallback := range fallbacks {
		if drafts == nil {
			drafts = fallback()
		}
	}
	return drafts
}

// finish turns a draft into a statement. It adds the rows, quotations from logs, concurrent
// transfers, the amounts by which the balance may be off, and up to maxMarks blamed commands. For a wrong read it notes
// whether it is proven wrong, and whether it may be stale or dirty.
func (l *Ledger) finish(d *draft) result.Statement {
	d.marks = d.marks[:min(len(d.marks), maxMarks)]
	s := result.Statement{Item: d.account.item, Kind: d.kind, Title: d.title, Nodes: d.nodes, Balances: d.balances}
	s.Rows = l.rows(d)
	s.Notes = slices.Concat(d.notes, l.logNotes(d), l.concurrencyNotes(d))

	// Each sum that the undecided transfers may have added leaves another error.
	diff := d.account.difference(d.wrong)
	for _, slack := range diff.slack {
		s.Errors = append(s.Errors, diff.off-slack)
	}
	if d.kind == "read" {
		const committed, failed = 1, 0 // how often such a transfer should have been applied
		s.Read.Proven = !l.otherOutcomesExplain(d)
		s.Read.Stale = l.otherOutcomesExplain(d, committed)
		s.Read.Dirty = l.otherOutcomesExplain(d, failed)
	}

	for _, m := range d.marks {
		r := m.request
		s.Marks = append(s.Marks, result.Mark{
			Command: r.position, Line: r.command.Line, Text: l.words.request(r),
			Start: l.sinceStart(r.start), End: l.sinceStart(r.end),
			Effect: m.effect, Needed: m.needed, Certain: m.certain, Reason: m.reason,
		})
	}
	return s
}

// wrongFinalBalances returns, node by node, the balances of an account that a failed check has found wrong at the end
// of the set, each with the balance that the node should have.
func wrongFinalBalances(a *account) (balances []result.NodeBalance) {
	for _, s := range a.sightings {
		if s.read != nil || !s.wrong || !s.inFailedCheck {
			continue
		}
		right := a.rightBalances(s)
		if len(right) == 0 || len(right) > sentence.MaxNamed { // the title names no balance either
			continue
		}

		want := strings.Join(right, " or ")
		if s.nodes == nil { // a console that names no nodes
			balances = append(balances, result.NodeBalance{Got: s.value, Want: want})
		}
		for _, node := range s.nodes {
			balances = append(balances, result.NodeBalance{Node: node, Got: s.value, Want: want})
		}
	}
	return balances
}
