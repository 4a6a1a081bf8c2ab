package statement

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// This file makes the rows of a statement, the report on one wrong item. As in a bank statement, each row is something
// that happened to the item, with the balance that it should have afterwards: the set begins (10), a debit of 3 commits
// (7), n1 fails, and the nodes end with 4 (7, so this row is wrong).
//
// The input is a draft, which is a statement without rows. Its marks point at the requests to blame, and its account
// has the item's entries (debits and credits) and sightings (the balances that nodes and reads have shown).

// maxRows bounds a statement. Of a longer one, the rows near its marks are kept.
const maxRows = 100

// row is a row of a statement before it is shown. See result.Row for its fields.
type row struct {
	kind     string
	at       time.Duration
	position int
	line     int
	change   int64
	balance  *int64
	wrong    bool

	// A row has either a text or a request. The text of a request is made last, since most rows of a large set are
	// left out.
	text    string
	request *request
	// nodes are the nodes that a fault or a change of leader concerns.
	nodes []string
}

// requestRow returns a row of some kind for a request, at a time.
func requestRow(kind string, at time.Duration, r *request) row {
	return row{kind: kind, at: at, position: r.position, line: r.command.Line, request: r}
}

// byTime orders rows by their time, and rows of the same time as in the set.
func byTime(a, b row) int {
	return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.position, b.position))
}

// sinceStart returns a time as a statement shows it: since the start of the set, or 0 if it has no real time.
func (l *Ledger) sinceStart(at time.Duration) record.Duration {
	if l.set.Console != nil || at >= atEnd {
		return 0
	}
	return record.Duration(max(at-l.set.Started, 0))
}

// rows returns the rows of a draft in the order of time, from the last right read before anything went wrong:
// its requests, its final balances, and the faults and new leaders of the clusters involved. A blamed request gets a
// second row for its start if something happened meanwhile. A long history is shortened.
func (l *Ledger) rows(d *draft) []result.Row {
	owner, _ := l.index.OwnerAtEnd(d.account.item)
	clusters := []int{owner}
	for _, m := range d.marks {
		clusters = lists.Merged(clusters, clustersOf(l.index, m.request))
	}

	rows := sinceLastRightRead(d, l.itemRows(d, clusters))
	from := rows[0].at
	if l.set.Set.Traffic && d.account.entries != nil { // each round of traffic has items of its own
		from = max(from, d.account.entries[0].transfer.start)
	}
	for _, cluster := range clusters {
		rows = append(rows, eventsSince(&l.set.Set, l.events[cluster], from)...)
	}

	// A marked request gets a second row for its start, if something happened while it was under way. The row at
	// end-1 does not count: it only says that the answer came from a new leader.
	for _, m := range d.marks {
		marked := m.request
		if slices.ContainsFunc(rows, func(r row) bool { return marked.start < r.at && r.at < marked.end-1 }) {
			rows = append(rows, requestRow("sent", marked.start, marked))
		}
	}

	slices.SortStableFunc(rows, byTime)
	rows = slices.CompactFunc(rows, func(a, b row) bool { // a fault may concern two of the clusters
		return a.kind == "fault" && b.kind == "fault" && a.position == b.position
	})
	return l.shownRows(d, rows)
}

// shownRows converts the rows of a statement for the report: it flags the ones that the draft blames, and writes
// the texts of the requests. It keeps about maxRows of the most important rows, and puts one row for the omitted ones
// into each gap.
func (l *Ledger) shownRows(d *draft, rows []row) []result.Row {
	shown := make([]result.Row, len(rows))
	for i, r := range rows {
		marked := r.kind != "sent" && slices.ContainsFunc(d.marks, func(m mark) bool { return m.isOn(r) })
		shown[i] = result.Row{
			Kind: r.kind, Command: r.position, Line: r.line, At: l.sinceStart(r.at), Text: r.text,
			Change: r.change, Balance: r.balance, Marked: marked, Wrong: r.wrong,
		}
	}

	kept := mostTelling(shown, maxRows)
	for i, r := range rows {
		if kept[i] && r.request != nil {
			shown[i].Text = l.words.requestRowText(r)
		}
	}
	return withGaps(shown, kept)
}

// isOn reports whether a row of a statement shows what a mark blames: the same command of the set, the same
// transfer of an earlier set, or else the start of the set.
func (m mark) isOn(r row) bool {
	if m.request.position >= 0 {
		return r.position == m.request.position
	}
	if m.request.command.Kind == testset.Transfer { // of an earlier set
		return r.request == m.request
	}
	return r.kind == "start"
}

// itemRows returns a row for all that has happened to the item of a draft, in the order of time, with the balance that
// the item should have after each. clusters are the clusters that are involved.
func (l *Ledger) itemRows(d *draft, clusters []int) []row {
	a := d.account
	rows := []row{{kind: "start", position: -1, text: l.startText(d, clusters)}}
	for _, e := range a.entries {
		r := requestRow("transfer", e.transfer.end, e.transfer)
		r.change = e.transfer.times * e.change
		rows = append(rows, r)
	}
	for _, move := range a.moves {
		rows = append(rows, requestRow("move", move.end, move))
	}
	rows = append(rows, readRows(d)...)
	slices.SortStableFunc(rows, byTime)

	balance := a.start
	for i := range rows {
		balance += rows[i].change
		rows[i].balance = new(balance)
	}
	return append(rows, endRows(a, balance)...)
}

// startText returns the text of the first row of a draft. It names the nodes of some clusters that are down, and the
// balance with which the wrong nodes have begun, if that is not the right one.
func (l *Ledger) startText(d *draft, clusters []int) string {
	var down []string
	for _, n := range l.index.Topology.Nodes() {
		if slices.Contains(clusters, l.index.ClusterOfNode[n.ID]) && !l.set.Set.StartsLive(n.ID) {
			down = append(down, n.ID)
		}
	}
	text := "the set begins" + sentence.If(down != nil, " without %s", strings.Join(down, " "))

	switch old := d.oldStart; {
	case old == nil:
		return text
	case old.state.effect == NotReset:
		return fmt.Sprintf("%s; before the reset the item was %d%s", text, old.balance, onNodes(d.nodes))
	case old.state.effect == NotCaughtUp:
		return fmt.Sprintf("%s; %s comes back with %d, having missed earlier transfers",
			text, d.wrong.firstNode(), old.balance)
	default:
		return fmt.Sprintf("%s; the item is already %d on %s", text, old.balance, d.wrong.firstNode())
	}
}

// readRows returns the rows of the reads of a draft's item.
func readRows(d *draft) (rows []row) {
	wrong := map[*request]bool{}
	for _, s := range d.account.sightings {
		wrong[s.read] = s.wrong
	}

	for _, read := range d.account.reads {
		repeatsFinalBalance := read.position < 0 && read.call.Outcome == outcome.Value && d.kind != "read"
		if !repeatsFinalBalance {
			r := requestRow("read", read.end, read)
			r.wrong = wrong[read]
			rows = append(rows, r)
		}
	}
	return rows
}

// endRows returns a row for each balance that nodes show of an account at the end of the set. final is the balance that
// follows from all answers. A node that should have stopped earlier gets the balance that it should have stopped at.
func endRows(a *account, final int64) (rows []row) {
	for _, s := range a.sightings {
		if s.read != nil {
			continue
		}

		r := row{kind: "end", at: afterEnd, position: -1, balance: &final, wrong: s.wrong}
		r.text = fmt.Sprintf("at the end: %d%s", s.value, onNodes(s.nodes))

		// Under the lenient rules, a node that came back and failed again may or may not have caught up in between.
		// Unless its balance is wrong in any case, no single earlier balance is expected of it.
		want, mayAlsoHave := a.expected(s)
		stoppedEarly := s.until < atEnd && want != final
		switch {
		case !stoppedEarly:
		case len(mayAlsoHave) > 0 && !s.wrong:
			r.text += ", which need not have caught up"
		default:
			r.balance = &want
			r.text += ", down or cut off before the last transfers"
		}
		rows = append(rows, r)
	}
	return rows
}

// sinceLastRightRead drops the rows before the last read that was right before anything went wrong.
func sinceLastRightRead(d *draft, rows []row) []row {
	firstMarked := atEnd
	for _, m := range d.marks {
		firstMarked = min(firstMarked, m.request.start)
	}

	first := 0
	for i, r := range rows {
		if r.wrong || r.at >= firstMarked {
			break
		}
		if r.kind != "read" {
			continue
		}

		answer := r.request.call
		isRight := answer.Outcome == outcome.Value && answer.Value == *r.balance
		speaksForWrongNodes := !d.account.replicasDiffer || slices.Contains(d.nodes, answer.Node)
		if isRight && speaksForWrongNodes {
			first = i
		}
	}
	return rows[first:]
}

// requestRowText returns the text of a row with a request: "(1, 2, 3): committed, answered by n1".
func (w wording) requestRowText(shown row) string {
	r := shown.request
	isTransfer := r.command.Kind == testset.Transfer
	text := sentence.If(r.command.WarmUp, "warm-up ") + w.request(r)
	switch {
	case shown.kind == "sent":
		return text + " is sent" + sentence.If(r.call.Asked != "", " to %s", r.call.Asked)
	case r.position < 0 && isTransfer:
		return text + " of an earlier set has no outcome yet"
	case r.position < 0:
		text = "last read"
	}

	text += ": " + answerOf(r)
	if r.call.Node != "" && r.call.Outcome.Definite() {
		text += ", answered by " + r.call.Node
	}
	if isTransfer && r.call.Attempts > 1 {
		text += fmt.Sprintf(", paxbank sent it %d times", r.call.Attempts)
	} else if isTransfer && r.resent {
		text += ", paxbank sent it again later"
	}
	return text
}
