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
)

// maxRows bounds a statement. Of a longer one, the rows near its marks are kept.
const maxRows = 100

// row is a row before its text is made. Most rows of a large set never get one.
type row struct {
	result.Row
	at      time.Duration
	request *request
	event   *record.Event
}

func byTime(a, b row) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.Command, b.Command)) }

func note(kind string, at time.Duration, line int, text string) row {
	return row{Row: result.Row{Kind: kind, Command: -1, Line: line, Text: text}, at: at}
}

func rowOf(kind string, at time.Duration, r *request) row {
	return row{Row: result.Row{Kind: kind, Command: r.position, Line: r.Line}, at: at, request: r}
}

// shown returns a time as a statement gives it.
func (l *ledger) shown(at time.Duration) record.Duration {
	if l.Set.Console != nil || at >= atEnd {
		return 0
	}
	return record.Duration(max(at-l.Set.Started, 0))
}

// rows returns the rows of a statement.
func (l *ledger) rows(d *draft, events [][]row) []result.Row {
	home, _ := l.OwnerAtEnd(d.item)
	clusters := []int{home}
	for _, m := range d.marks {
		clusters = lists.Merged(clusters, l.clustersOf(m.request))
	}
	rows := sinceLastRight(d, l.ownRows(d, clusters))
	from := rows[0].at
	if l.Set.Set.Traffic && d.entries != nil { // each round has items of its own
		from = max(from, d.entries[0].start)
	}
	for _, c := range clusters {
		rows = append(rows, l.since(events[c], from)...)
	}
	for _, m := range d.marks {
		interrupted := slices.ContainsFunc(rows, func(r row) bool { return m.start < r.at && r.at < m.end-1 })
		if interrupted {
			rows = append(rows, rowOf("sent", m.start, m.request))
		}
	}
	slices.SortStableFunc(rows, byTime)
	rows = slices.Compact(rows) // a fault may concern two of the clusters
	shown := make([]result.Row, len(rows))
	for i, r := range rows {
		shown[i] = r.Row
	}
	return Excerpt(shown, maxRows, func(i int) result.Row {
		r := rows[i]
		if r.At = l.shown(r.at); r.request != nil {
			r.Text = l.rowText(r)
		}
		return r.Row
	})
}

// ownRows returns all that has happened to the item, with its running balance.
func (l *ledger) ownRows(d *draft, clusters []int) []row {
	var down []string
	for _, n := range l.Topology.Nodes() {
		if slices.Contains(clusters, l.ClusterOfNode[n.ID]) && !l.Set.Set.StartsLive(n.ID) {
			down = append(down, n.ID)
		}
	}
	rows := []row{note("start", 0, 0, "the set begins"+sentence.Claimed(down != nil, " without %s", strings.Join(down, " ")))}
	for _, e := range d.entries {
		r := rowOf("transfer", e.end, e.request)
		r.Change = e.times * e.change
		rows = append(rows, r)
	}
	for _, move := range d.moves {
		rows = append(rows, rowOf("move", move.end, move))
	}
	wrong := map[*request]bool{}
	for _, s := range d.sightings {
		wrong[s.read] = s.wrong
		if s.read == nil {
			r := note("end", atEnd+1, 0, fmt.Sprintf("at the end: %d%s", s.value, on(s.nodes)))
			r.Wrong = s.wrong
			rows = append(rows, r)
		}
	}
	for _, read := range d.reads {
		r := rowOf("read", read.end, read)
		r.Wrong = wrong[read]
		if repeatsEnd := read.position < 0 && read.call.Outcome == outcome.Value && d.kind != "read"; !repeatsEnd {
			rows = append(rows, r)
		}
	}
	slices.SortStableFunc(rows, byTime)
	balance := d.start
	for i := range rows {
		r := &rows[i]
		balance += r.Change
		r.Balance = new(balance)
		r.Marked = slices.ContainsFunc(d.marks, func(m mark) bool { return m.request == r.request })
	}
	return rows
}

// sinceLastRight drops the rows before the last read that was right before anything went wrong.
func sinceLastRight(d *draft, rows []row) []row {
	trouble, first := atEnd, 0
	for _, m := range d.marks {
		trouble = min(trouble, m.start)
	}
	for i, r := range rows {
		if r.Wrong || r.at >= trouble {
			break
		}
		if r.Kind != "read" || r.request.call.Outcome != outcome.Value || r.request.call.Value != *r.Balance {
			continue
		}
		if !d.split || slices.Contains(d.nodes, r.request.call.Node) {
			first = i
		}
	}
	return rows[first:]
}
