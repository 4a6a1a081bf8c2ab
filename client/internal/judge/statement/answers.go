package statement

import (
	"cmp"
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
)

// ofAnswers shows the answers that no order explains, although each balance that was seen is possible by itself.
func (l *ledger) ofAnswers() (drafts []*draft) {
	for _, f := range l.failed {
		if f.Kind != onnodes.KindSerialisable && f.Kind != onnodes.KindLevels {
			continue
		}
		named := lists.Filtered(l.requests, func(r *request) bool { return !r.WarmUp && slices.Contains(f.Lines, r.Line) })
		if named == nil {
			continue
		}
		last := slices.MaxFunc(named, func(a, b *request) int { return cmp.Compare(a.end, b.end) })
		d := &draft{account: l.account(last.Items()[0]), kind: "answer"}
		for _, r := range named {
			d.marks = append(d.marks, mark{request: r, effect: "contradicts"})
		}
		l.describeAnswers(d)
		drafts = append(drafts, d)
	}
	return drafts
}

// ofPrediction shows the balances that the answers allow and the test set does not, as after a wrong refusal.
func (l *ledger) ofPrediction() (drafts []*draft) {
	for _, f := range l.wrongBalances() {
		d := &draft{account: l.account(f.Item), kind: "answer", nodes: f.Nodes}
		d.markAnswers(l.blames)
		l.describePrediction(d, f.Balances[0])
		drafts = append(drafts, d)
	}
	return drafts
}

// ofGroups shows an item of each group whose balances are possible one by one, but in no single execution.
func (l *ledger) ofGroups() (drafts []*draft) {
	for _, f := range l.failed {
		if !f.Kind.AboutWitness() || len(f.Items) == 0 {
			continue
		}
		d := &draft{account: l.account(f.Items[0]), kind: "answer", notes: []string{f.Message.String()}}
		isBlamed := func(r *request) bool { return slices.Contains(f.Transfers, r.position) }
		if at := slices.IndexFunc(l.requests, isBlamed); at >= 0 {
			d.account = l.account(l.requests[at].Items()[0])
		}
		d.markAnswers(isBlamed)
		d.title = "no correct bank could give these results for " + l.name(d.item)
		drafts = append(drafts, d)
	}
	return drafts
}

// markAnswers marks the item's transfers whose outcomes a check has refuted.
func (d *draft) markAnswers(refuted func(*request) bool) {
	for _, e := range d.entries {
		if e.position >= 0 && refuted(e.request) {
			d.marks = append(d.marks, mark{request: e.request, effect: "contradicts"})
		}
	}
}
