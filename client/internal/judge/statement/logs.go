package statement

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// logOf returns a node with only those rows of its log that name an item. It is nil unless the log covers the set, and
// names the requests of these rows.
func (l *ledger) logOf(id string, item int64) *record.Node {
	n := l.Node(id)
	if n == nil || n.LogErr != "" || n.CheckpointIndex > n.EarlierIndex || len(n.Log) == 0 {
		return nil
	}
	if _, made := l.logs[id]; !made {
		l.logs[id] = rowsByItem(n.Log)
	}
	if l.logs[id] == nil {
		return nil
	}
	part := &record.Node{ID: id, AppliedIndex: n.AppliedIndex}
	for _, r := range l.logs[id][item] {
		if r.ClientID == 0 {
			return nil
		}
		part.Log = append(part.Log, *r)
	}
	return part
}

// rowsByItem indexes a log. It returns nil if the log has transfers, but none with its items.
func rowsByItem(log []record.LogRow) map[int64][]*record.LogRow {
	byItem, transfers := map[int64][]*record.LogRow{}, false
	for i := range log {
		r := &log[i]
		transfers = transfers || r.IsTransfer()
		if r.IsTransfer() && r.Amount != 0 {
			byItem[r.From] = append(byItem[r.From], r)
			byItem[r.To] = append(byItem[r.To], r)
		}
	}
	if transfers && len(byItem) == 0 {
		return nil
	}
	return byItem
}

// fromLog returns how the log of the wrong node deviates from the answers, if that is the whole difference.
func (s *search) fromLog() (x explanation) {
	n := s.logOf(firstOf(s.wrong.nodes), s.own.item)
	if n == nil || s.wrong.read != nil || s.wrong.from != atEnd {
		return nil
	}
	traces, sum := onnodes.LoggedChanges(n, s.own.item), int64(0)
	for _, e := range s.own.entries {
		d := deviation{entry: e, extra: int64(traces[indexed.RequestOf(e.call)].Times()) - e.times}
		if d.extra != 0 && !e.optional() {
			x, sum = append(x, d), sum+d.amount()
		}
	}
	if !s.explainedBy(sum) {
		return nil
	}
	return x
}

// logNotes quotes what the logs have of the first transfer that is marked: one log for each state of its items.
func (l *ledger) logNotes(d *draft) (notes []string) {
	at := slices.IndexFunc(d.marks, func(m mark) bool { return m.Kind == testset.Transfer })
	if at < 0 {
		return nil
	}
	r, quoted := d.marks[at].request, map[string]bool{}
	for _, item := range r.Items() {
		for _, s := range l.account(item).sightings {
			id := firstOf(s.nodes)
			if s.read != nil || quoted[id] {
				continue
			}
			if n := l.logOf(id, item); n != nil {
				notes = append(notes, fmt.Sprintf("line %d in the log of %s: %s", r.Line, id, logged(n, r)))
				quoted[id] = true
			}
		}
	}
	return notes
}

// orderNotes quotes the wrong node's log around the first marked transfer, if others have used the item too. That shows
// an entry between another's prepare and its decision.
func (l *ledger) orderNotes(d *draft) []string {
	const around = 4
	n := l.logOf(firstOf(d.nodes), d.item)
	if n == nil || len(d.marks) == 0 {
		return nil
	}
	marked := func(row record.LogRow) bool { return requestOf(row) == indexed.RequestOf(d.marks[0].call) }
	at := slices.IndexFunc(n.Log, marked)
	near := n.Log[max(at-around, 0):min(at+1+around, len(n.Log))]
	if at < 0 || lists.All(near, marked) {
		return nil
	}
	list := sentence.FirstFew(near, len(near), func(row record.LogRow) string {
		return sentence.Claimed(row.Phase != "", "%s of ", row.Phase) + l.transfer(row.From, row.To, row.Amount) + placeOf(row)
	})
	return []string{fmt.Sprintf("%s in the log of %s: %s", l.name(d.item), n.ID, list)}
}

func requestOf(row record.LogRow) indexed.Request {
	return indexed.Request{Client: row.ClientID, Timestamp: row.Timestamp}
}

// unsentNotes names an entry that has changed the item on the wrong node, and belongs to no request.
func (l *ledger) unsentNotes(d *draft) []string {
	n := l.logOf(firstOf(d.nodes), d.item)
	if n == nil || l.Set.StartBalances != nil {
		return nil
	}
	unsent := onnodes.LoggedChanges(n, d.item)
	for _, e := range d.entries {
		delete(unsent, indexed.RequestOf(e.call))
	}
	for _, r := range n.Log {
		if unsent[requestOf(r)] != nil {
			return []string{fmt.Sprintf("the log of %s has %s at %d, which no client sent", n.ID, l.transfer(r.From, r.To, r.Amount), r.Index)}
		}
	}
	return nil
}

// logged lists the entries of a request: "P at 7 (ballot 1.n1), A at 9 (ballot 2.n2)".
func logged(n *record.Node, r *request) string {
	rows := lists.Filtered(n.Log, func(row record.LogRow) bool { return requestOf(row) == indexed.RequestOf(r.call) })
	text := sentence.FirstFew(rows, sentence.MaxNamed, func(row record.LogRow) string {
		return cmp.Or(row.Phase, "entry") + placeOf(row) + sentence.Claimed(row.Ballot != "", " (ballot %s)", row.Ballot)
	})
	return cmp.Or(text, "no entry")
}

// placeOf returns the index of an entry, and says if it had no effect.
func placeOf(row record.LogRow) string {
	unusual := !slices.Contains([]string{"", "applied", "prepared"}, row.Effect)
	return fmt.Sprintf(" at %d", row.Index) +
		sentence.Claimed(unusual, " with effect %s", row.Effect) +
		sentence.Claimed(row.Status != "" && row.Status != "E", " not executed")
}
