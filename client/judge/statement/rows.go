package statement

import (
	"cmp"
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// This file makes the rows of a statement, the report on one wrong item. As in a bank statement, each row is something
// that happened to the item, with the balance that it should have afterwards:
//
//	the set begins           10
//	(1, 2, 3): committed      7
//	n1 fails
//	at the end: 4 on n2 n3    7   this row is wrong

// maxRows bounds a statement. Of a longer one, the rows near the blamed requests are kept.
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
	// changesLeader is true for a new leader, and for a fault that stops a node which has led.
	changesLeader bool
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
func (l *Ledger) rows(draft *draftStatement) []result.Row {
	owner, _ := l.index.OwnerAtEnd(draft.account.item)
	clusters := []int{owner}
	for _, b := range draft.blames {
		clusters = lists.Merged(clusters, clustersOf(l.index, b.request))
	}
	for _, r := range draft.candidates {
		clusters = lists.Merged(clusters, clustersOf(l.index, r))
	}

	rows := sinceLastRightRead(draft, l.itemRows(draft, clusters))
	from := rows[0].at
	if l.set.Set.Traffic && draft.account.sides != nil { // each round of traffic has items of its own
		from = max(from, draft.account.sides[0].transfer.start)
	}
	for _, cluster := range clusters {
		rows = append(rows, eventsSince(&l.set.Set, l.events[cluster], from)...)
	}

	rows = withSentRows(rows, draft.blames)

	slices.SortStableFunc(rows, byTime)
	rows = slices.CompactFunc(rows, func(a, b row) bool { // a fault may concern two of the clusters
		return a.kind == "fault" && b.kind == "fault" && a.position == b.position
	})
	return l.shownRows(draft, rows)
}

// withSentRows adds a row for the start of each blamed request during which something else happened. The usual row of a
// request stands at its answer, and would hide that overlap.
func withSentRows(rows []row, blames []blame) []row {
	for _, b := range blames {
		blamed := b.request
		// A row at end-1 does not count: it only says that the answer came from a new leader.
		happenedMeanwhile := func(r row) bool { return blamed.start < r.at && r.at < blamed.end-1 }
		if slices.ContainsFunc(rows, happenedMeanwhile) {
			rows = append(rows, requestRow("sent", blamed.start, blamed))
		}
	}
	return rows
}

// shownRows converts the rows of a statement for the report: it flags the ones that the draft blames, and writes
// the texts of the requests. It keeps about maxRows of the most important rows, and puts one row for the omitted ones
// into each gap.
func (l *Ledger) shownRows(draft *draftStatement, rows []row) []result.Row {
	shown := make([]result.Row, len(rows))
	cited := l.citedRows(draft, rows)
	suspected := slices.Concat(draft.accused, lists.First(draft.candidates, textfmt.MaxNamed))
	for i, r := range rows {
		marked := r.kind != "sent" && slices.ContainsFunc(draft.blames, func(b blame) bool { return b.isOn(r) })
		shown[i] = result.Row{
			Kind: r.kind, Command: r.position, Line: r.line, At: l.sinceStart(r.at), Text: r.text,
			Change: r.change, Balance: r.balance, Marked: marked, Cited: cited[i], Wrong: r.wrong,
			Suspected: !marked && r.kind != "sent" && slices.Contains(suspected, r.request),
		}
	}

	kept := mostImportant(shown, maxRows)
	for i, r := range rows {
		if kept[i] && r.request != nil {
			shown[i].Text = l.words.requestRowText(r)
		}
	}
	return withGaps(shown, kept)
}

// isOn reports whether a row of a statement shows what is blamed: the same command of the set, the same
// transfer of an earlier set, or else the start of the set.
func (b blame) isOn(r row) bool {
	if b.request.inSet() {
		return r.position == b.request.position
	}
	if b.request.command.Kind == testset.Transfer { // of an earlier set
		return r.request == b.request
	}
	return r.kind == "start"
}

// sinceLastRightRead drops the rows before the last read that was right before anything went wrong.
func sinceLastRightRead(draft *draftStatement, rows []row) []row {
	firstBlamedAt := draft.firstBlamedAt()

	first := 0
	for i, r := range rows {
		if r.wrong || r.at >= firstBlamedAt {
			break
		}
		if r.kind != "read" {
			continue
		}

		answer := r.request.call
		isRight := answer.Outcome == outcome.Value && answer.Value == *r.balance
		speaksForWrongNodes := !draft.account.replicasDiffer || slices.Contains(draft.nodes, answer.Node)
		if isRight && speaksForWrongNodes {
			first = i
		}
	}
	return rows[first:]
}
