package statement

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/judge/onnodes"
	"paxbank/client/support/lists"
)

// This file explains the failures in which an answer must be wrong, because the balances fit the answers. For example,
// a transfer that had to commit is refused and changes nothing: the balances fit the refusal, but not the test set.

// draftsOfWrongAnswers returns draft statements that blame answers. Of three kinds of failed check, it takes the first
// that gives any.
func (l *Ledger) draftsOfWrongAnswers() []*draftStatement {
	if drafts := l.draftsOfContradictions(); drafts != nil {
		return drafts
	}
	if drafts := l.draftsOfUnpredictedBalances(); drafts != nil {
		return drafts
	}
	return l.draftsOfImpossibleGroups()
}

// draftsOfContradictions returns a draft for each failed check that has found no order of some requests that
// explains their answers. The draft is about the first item of the request that ended last, and blames all these
// requests.
func (l *Ledger) draftsOfContradictions() (drafts []*draftStatement) {
	for _, f := range l.failed {
		if f.Kind != onnodes.KindSerialisable && f.Kind != onnodes.KindLevels {
			continue
		}
		group := lists.Filtered(l.requests, func(r *request) bool {
			return !r.command.WarmUp && slices.Contains(f.Lines, r.command.Line)
		})
		if group == nil {
			continue
		}

		last := slices.MaxFunc(group, func(a, b *request) int { return cmp.Compare(a.end, b.end) })
		item := last.command.Items()[0]
		draft := &draftStatement{account: l.account(item), kind: "answer", blames: blameAnswers(group)}
		draft.title = fmt.Sprintf("the bank's answers for %s cannot all be right", l.words.item(item))
		if len(group) > 1 {
			draft.notes = []string{"one of these answers is wrong: " + l.words.blamedLines(draft.blames)}
		} else {
			draft.notes = []string{fmt.Sprintf("the balance does not allow the answer to %s: %s",
				l.words.line(last), answerOf(last))}
		}
		drafts = append(drafts, draft)
	}
	return drafts
}

// draftsOfUnpredictedBalances returns a draft for each balance that the answers allow and the test set does not, as
// after a transfer that was refused without a reason.
func (l *Ledger) draftsOfUnpredictedBalances() (drafts []*draftStatement) {
	for _, f := range l.unpredictedBalances() {
		a := l.account(f.Item)
		first := f.Balances[0]
		draft := &draftStatement{
			account: a, kind: "answer", balances: f.Balances, blames: blameAnswers(a.transfersWhere(l.failsCheck)),
		}
		for _, b := range f.Balances {
			if b.Node != "" && b.Got == first.Got && b.Want == first.Want {
				draft.nodes = append(draft.nodes, b.Node)
			}
		}
		draft.title = fmt.Sprintf("%s is %d%s, but by the test set it must be %s",
			l.words.item(a.item), first.Got, onNodes(draft.nodes), first.Want)

		for _, b := range draft.blames[:min(len(draft.blames), maxDescribed)] {
			note := fmt.Sprintf("%s %s, which the test set does not allow",
				l.words.subject(b.request), howItEnded(b.request))
			draft.notes = append(draft.notes, note)
		}
		if draft.notes == nil {
			draft.notes = []string{"the answers do not show which transfer makes the difference"}
		}
		drafts = append(drafts, draft)
	}
	return drafts
}

// draftsOfImpossibleGroups returns a draft for one item of each group whose balances are possible one by one, but not
// in a single execution.
func (l *Ledger) draftsOfImpossibleGroups() (drafts []*draftStatement) {
	for _, f := range l.failed {
		if !f.Kind.AboutWitness() || len(f.Items) == 0 {
			continue
		}

		isBlamed := func(r *request) bool { return slices.Contains(f.Transfers, r.position) }
		// Take an item of a blamed transfer if there is one, so that the statement shows that transfer.
		item := f.Items[0]
		if at := slices.IndexFunc(l.requests, isBlamed); at >= 0 {
			item = l.requests[at].command.Items()[0]
		}

		a := l.account(item)
		drafts = append(drafts, &draftStatement{
			account: a,
			kind:    "answer",
			title:   "no correct bank could give these results for " + l.words.item(item),
			blames:  blameAnswers(a.transfersWhere(isBlamed)),
			notes:   []string{f.Message.String()},
		})
	}
	return drafts
}

// transfersWhere returns the transfers of the set that name an account's item and meet a condition.
func (a *account) transfersWhere(meets func(*request) bool) (transfers []*request) {
	for _, side := range a.sides {
		if side.transfer.inSet() && meets(side.transfer) {
			transfers = append(transfers, side.transfer)
		}
	}
	return transfers
}

// blameAnswers blames some requests for answers that cannot all be right.
func blameAnswers(requests []*request) (blames []blame) {
	for _, r := range requests {
		blames = append(blames, blame{request: r, effect: "contradicts"})
	}
	return blames
}
