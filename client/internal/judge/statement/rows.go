package statement

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// maxRows bounds a statement. Of a longer one, the rows near its marks are kept.
const maxRows = 100

// row is a row before its text is made. Most rows of a large set never get one.
type row struct {
	result.Row
	at      time.Duration
	request *request
}

func byTime(a, b row) int { return cmp.Compare(a.at, b.at) }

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

// events returns the faults and changes of leader of each cluster.
func (l *ledger) events() [][]row {
	byCluster := make([][]row, len(l.Top.Clusters))
	add := func(r row, nodes []string) {
		for c := range byCluster {
			if len(nodes) == 0 || slices.ContainsFunc(nodes, func(id string) bool { return l.ClusterOf[id] == c }) {
				byCluster[c] = append(byCluster[c], r)
			}
		}
	}
	onLine := map[int]int{}
	for position := range l.Set.Set.Commands {
		c := &l.Set.Set.Commands[position]
		if !c.Marker() {
			continue
		}
		onLine[c.Line] = position
		if l.Set.Console != nil {
			add(note("fault", l.timeOfPhase(position), c.Line, c.Text), strings.Fields(c.Node))
		}
	}
	for _, e := range l.Set.Events {
		position, isCommand := onLine[e.Line]
		if !isCommand || l.Set.Console != nil || e.Kind == record.Noted || indexed.IsEventOf(&e, testset.Wait) {
			continue
		}
		c := &l.Set.Set.Commands[position]
		if c.Kind == testset.Resend && (c.Step == nil || c.Step.To == nil) { // the row of its transfer counts it
			continue
		}
		r := note("fault", e.At, e.Line, cmp.Or(e.Text, c.Text))
		r.Command = position
		add(r, e.Nodes)
	}
	l.addLeaders(add)
	return byCluster
}

// addLeaders adds a row wherever another node of a cluster begins to commit transfers. Every bank shows that much.
func (l *ledger) addLeaders(add func(row, []string)) {
	leaders := map[int]string{}
	for _, id := range l.Set.Leaders {
		leaders[l.ClusterOf[id]] = id
	}
	commits := lists.Filtered(l.requests, func(r *request) bool { return r.call.Outcome == outcome.Committed && r.call.Node != "" })
	slices.SortStableFunc(commits, func(a, b *request) int { return cmp.Compare(a.end, b.end) })
	for _, r := range commits {
		id := r.call.Node
		cluster := l.ClusterOf[id]
		if before := leaders[cluster]; before != id && before != "" {
			add(note("leader", r.end-1, 0, fmt.Sprintf("%s now commits for %s, instead of %s", id, l.Top.Clusters[cluster].ID, before)), []string{id})
		}
		leaders[cluster] = id
	}
}

// rows returns the rows of a statement.
func (l *ledger) rows(d *draft, events [][]row) []result.Row {
	home, _ := l.Cluster(d.item)
	clusters := []int{home}
	for _, m := range d.marks {
		clusters = lists.Merged(clusters, l.clustersOf(m.request))
	}
	rows := sinceLastRight(d, l.ownRows(d, clusters))
	first, last := rows[0].at, rows[len(rows)-1].at
	for _, c := range clusters {
		rows = append(rows, lists.Filtered(events[c], func(r row) bool { return first <= r.at && r.at <= last })...)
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
	return result.Excerpt(shown, maxRows, func(i int) result.Row {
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
	for _, n := range l.Top.Nodes() {
		if slices.Contains(clusters, l.ClusterOf[n.ID]) && !l.Set.Set.StartsLive(n.ID) {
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
