package statement

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
)

// This file explains the failures in which an answer must be wrong, because the balances fit the answers. For example,
// a transfer that had to commit is refused and changes nothing: the balances fit the refusal, but not the test set.
//
// Each function makes drafts from one kind of failed check. A draft is the unfinished report on one item: a title,
// marks that point at the requests to blame, and notes, which are sentences about these.

// draftsOfContradictions returns a draft for each failed check that has found no order of some requests that
// explains their answers. The draft is about the first item of the request that ended last, and blames all these
// requests.
func (l *Ledger) draftsOfContradictions() (drafts []*draft) {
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
		d := &draft{account: l.account(item), kind: "answer", marks: contradicting(group)}
		d.title = fmt.Sprintf("no order of the requests for %s explains their answers", l.words.item(item))
		d.notes = []string{"one of these answers is wrong: " + l.words.marks(d.marks)}
		if len(group) == 1 {
			d.notes = []string{fmt.Sprintf("the balance does not allow the answer to %s: %s",
				l.words.line(last), answerOf(last))}
		}
		drafts = append(drafts, d)
	}
	return drafts
}

// draftsOfUnpredictedBalances returns a draft for each balance that the answers allow and the test set does not, as
// after a transfer that was refused without a reason.
func (l *Ledger) draftsOfUnpredictedBalances() (drafts []*draft) {
	for _, f := range l.unpredictedBalances() {
		a := l.account(f.Item)
		first := f.Balances[0]
		d := &draft{
			account: a, kind: "answer", balances: f.Balances, marks: contradicting(a.transfersWhere(l.failsCheck)),
		}
		for _, b := range f.Balances {
			if b.Node != "" && b.Got == first.Got && b.Want == first.Want {
				d.nodes = append(d.nodes, b.Node)
			}
		}
		d.title = fmt.Sprintf("%s is %d%s, but by the test set it must be %s",
			l.words.item(a.item), first.Got, onNodes(d.nodes), first.Want)

		for _, m := range d.marks[:min(len(d.marks), maxDescribed)] {
			note := fmt.Sprintf("%s %s, which the test set does not allow",
				l.words.subject(m.request), howItEnded(m.request))
			d.notes = append(d.notes, note)
		}
		if d.notes == nil {
			d.notes = []string{"the answers do not show which transfer makes the difference"}
		}
		drafts = append(drafts, d)
	}
	return drafts
}

// draftsOfImpossibleGroups returns a draft for one item of each group whose balances are possible one by one, but not
// in a single execution.
func (l *Ledger) draftsOfImpossibleGroups() (drafts []*draft) {
	for _, f := range l.failed {
		if !f.Kind.AboutWitness() || len(f.Items) == 0 {
			continue
		}

		isBlamed := func(r *request) bool { return slices.Contains(f.Transfers, r.position) }
		item := f.Items[0]
		if at := slices.IndexFunc(l.requests, isBlamed); at >= 0 {
			item = l.requests[at].command.Items()[0]
		}

		a := l.account(item)
		drafts = append(drafts, &draft{
			account: a,
			kind:    "answer",
			title:   "no correct bank could give these results for " + l.words.item(item),
			marks:   contradicting(a.transfersWhere(isBlamed)),
			notes:   []string{f.Message.String()},
		})
	}
	return drafts
}

// transfersWhere returns the transfers of the set that name an account's item and meet a condition.
func (a *account) transfersWhere(meets func(*request) bool) (transfers []*request) {
	for _, e := range a.entries {
		if e.transfer.position >= 0 && meets(e.transfer) {
			transfers = append(transfers, e.transfer)
		}
	}
	return transfers
}

// contradicting returns marks that say that the answers to some requests cannot all be right.
func contradicting(requests []*request) (marks []mark) {
	for _, r := range requests {
		marks = append(marks, mark{request: r, effect: "contradicts"})
	}
	return marks
}
