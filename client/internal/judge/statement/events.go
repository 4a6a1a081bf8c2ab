package statement

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// maxLasting faults from before the first row of a statement are shown.
const maxLasting = 6

// events returns the faults and changes of leader of each cluster.
func (l *ledger) events() [][]row {
	byCluster := make([][]row, len(l.Topology.Clusters))
	add := func(r row, nodes []string) {
		for c := range byCluster {
			if len(nodes) == 0 || slices.ContainsFunc(nodes, func(id string) bool { return l.ClusterOfNode[id] == c }) {
				byCluster[c] = append(byCluster[c], r)
			}
		}
	}
	l.addFaults(add)
	l.addLeaders(add)
	return byCluster
}

func (l *ledger) addFaults(add func(row, []string)) {
	executed, previous := l.Set.Executed(), time.Duration(0)
	for position := range l.Set.Set.Commands {
		c, e := &l.Set.Set.Commands[position], executed[position]
		if l.Set.Console != nil && c.Marker() {
			e = &record.Event{At: l.timeOfPhase(position), Nodes: strings.Fields(c.Node)}
		}
		if e == nil {
			continue
		}
		step := cmp.Or(c.Step, &testset.Step{})
		at, endsHolds := e.At, false
		if step.Until == testset.UntilIdle { // it ends the holds first, and may then wait for long
			at, endsHolds = l.holdEnded(previous, e.At)
		}
		previous = e.At
		resendsOne := c.Kind == testset.Resend && step.To == nil // the row of its transfer counts it
		if c.Kind == testset.Wait && !endsHolds || resendsOne {
			continue
		}
		r := note("fault", at, c.Line, l.brief(cmp.Or(e.Text, c.Text)))
		r.Command, r.event = position, e
		add(r, e.Nodes)
	}
}

// holdEnded returns when a hold has ended between two events, if one has.
func (l *ledger) holdEnded(after, until time.Duration) (at time.Duration, found bool) {
	for _, h := range cmp.Or(l.Set.Midflight, &record.Midflight{}).Holds {
		if end := time.Duration(h.End); after < end && end <= until {
			return end, true
		}
	}
	return 0, false
}

// brief shortens the text of an event: a cluster stands for all its nodes, and held links are not named twice.
func (l *ledger) brief(text string) string {
	for _, c := range l.Topology.Clusters {
		text = strings.ReplaceAll(text, " "+strings.Join(topology.IDs(c.Nodes), " ")+" ", " "+c.ID+" ")
	}
	if _, effect, _ := strings.Cut(text, ": "); strings.Contains(effect, "messages ") {
		return effect
	}
	return text
}

// since returns the events of a cluster from some time on, after the earlier faults that still last.
func (l *ledger) since(events []row, from time.Duration) []row {
	var lasting, later []row
	for _, r := range events {
		if r.at >= from {
			later = append(later, r)
		} else if r.Kind == "fault" {
			lasting = slices.DeleteFunc(append(lasting, r), func(earlier row) bool { return !l.outlasts(earlier, r) })
			lasting = lasting[max(len(lasting)-maxLasting, 0):]
		}
	}
	return append(lasting, later...)
}

// outlasts reports whether a row begins a fault that a later one does not end.
func (l *ledger) outlasts(fault, later row) bool {
	begun, next := l.Set.Set.Commands[fault.Command].Kind, &l.Set.Set.Commands[later.Command]
	concerned := func(id string) bool { return slices.Contains(later.event.Nodes, id) }
	sameNodes := lists.All(fault.event.Nodes, concerned)
	switch {
	case faults.Does(begun, faults.Stops):
		return !(faults.Does(next.Kind, faults.Starts) && sameNodes)
	case faults.Does(begun, faults.Holds):
		return !(faults.Does(next.Kind, faults.Releases) && sameNodes) && !next.EndsFaults()
	}
	return faults.Does(begun, faults.Cuts) && !faults.Does(next.Kind, faults.Heals)
}

// addLeaders adds a row wherever another node of a cluster begins to commit transfers. Every bank shows that much.
func (l *ledger) addLeaders(add func(row, []string)) {
	leaders := map[int]string{}
	for _, id := range l.Set.Leaders {
		leaders[l.ClusterOfNode[id]] = id
	}
	commits := lists.Filtered(l.requests, func(r *request) bool { return r.call.Outcome == outcome.Committed && r.call.Node != "" })
	slices.SortStableFunc(commits, func(a, b *request) int { return cmp.Compare(a.end, b.end) })
	for _, r := range commits {
		id := r.call.Node
		cluster := l.ClusterOfNode[id]
		if before := leaders[cluster]; before != id && before != "" {
			add(note("leader", r.end-1, 0, fmt.Sprintf("%s now answers as the leader of %s, instead of %s", id, l.Topology.Clusters[cluster].ID, before)), []string{id})
		}
		leaders[cluster] = id
	}
}
