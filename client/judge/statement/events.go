package statement

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/input/faults"
	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// A statement lists what has happened to one item, as a bank statement does. This file makes its rows for the events in
// a cluster: the faults that the test set has injected, and the changes of leader. They show, for example, that n1
// failed while the transfer was under way that was then applied twice.

// maxEarlierFaults is how many faults from before its first row a statement shows.
const maxEarlierFaults = 6

// eventsByCluster returns, for each cluster, the rows of its faults and of its changes of leader. executed has the
// event of each fault command that was executed, by its position in the set.
func eventsByCluster(index *indexed.Index, requests []*request, executed map[int]*record.Event) [][]row {
	faultEvents, newLeaders := faultRows(index.Set, executed), leaderRows(index, requests)
	flagStopsOfLeaders(index.Set, faultEvents, newLeaders)
	events := slices.Concat(faultEvents, newLeaders)

	byCluster := make([][]row, len(index.Topology.Clusters))
	for cluster := range byCluster {
		isMember := func(id string) bool { return index.ClusterOfNode[id] == cluster }
		byCluster[cluster] = lists.Filtered(events, func(r row) bool {
			return len(r.nodes) == 0 || slices.ContainsFunc(r.nodes, isMember)
		})
	}
	return byCluster
}

// flagStopsOfLeaders sets changesLeader in the rows of the faults that stop a node which has led before.
func flagStopsOfLeaders(set *record.Set, faultEvents, newLeaders []row) {
	ledSince := map[string]time.Duration{}
	for _, r := range slices.Backward(newLeaders) {
		ledSince[r.nodes[0]] = r.at
	}
	for _, id := range set.Leaders {
		ledSince[id] = 0
	}

	for i := range faultEvents {
		fault := &faultEvents[i]
		hasLed := func(id string) bool {
			since, leads := ledSince[id]
			return leads && since <= fault.at
		}
		stopsNodes := faults.Does(set.Set.Commands[fault.position].Kind, faults.Stops)
		fault.changesLeader = stopsNodes && slices.ContainsFunc(fault.nodes, hasLed)
	}
}

// faultRows returns a row for each executed fault command of a set that changes something.
func faultRows(set *record.Set, executed map[int]*record.Event) (rows []row) {
	previous := time.Duration(0)
	for position := range set.Set.Commands {
		c := &set.Set.Commands[position]
		event := executed[position]
		if event == nil {
			continue
		}

		// Wait(idle) first releases the messages that were held back, and may then wait for long. Its row stands at the
		// time of that release. If it has released none, it gets no row.
		step := cmp.Or(c.Step, &testset.Step{})
		at := event.At
		endsHolds := false
		if step.Until == testset.UntilIdle {
			at, endsHolds = set.EndOfHold(previous, event.At)
		}
		previous = event.At

		onlyWaits := c.Kind == testset.Wait && !endsHolds
		resendsOneTransfer := c.Kind == testset.Resend && step.To == nil // the row of its transfer says so
		wasSkippedByRunner := event.Omission == record.LeftOut
		changesSomething := !onlyWaits && !resendsOneTransfer && !wasSkippedByRunner
		if changesSomething {
			text := withClusterNames(set.Topology, eventText(c, event))
			if endsHolds {
				text = record.HoldEnds
			}
			rows = append(rows, row{kind: "fault", at: at, position: position, line: c.Line, text: text,
				nodes: event.Nodes})
		}
	}
	return rows
}

// eventText returns what the row of a fault command says.
func eventText(c *testset.Command, event *record.Event) string {
	actsOnMessages := c.Kind == testset.Hold || c.Kind == testset.Drop || c.Kind == testset.Release
	switch {
	case event.Text == "" || event.Text == c.Text: // no effect is recorded
		return c.Text
	case actsOnMessages && event.Omission == "": // the effect repeats the command
		return event.Effect(c)
	case c.Kind == testset.Recover && len(event.Nodes) > 0:
		return record.EventText(c, strings.Join(event.Nodes, " ")+" is back")
	}
	return event.Text
}

// withClusterNames replaces the list of all nodes of a cluster by the cluster's name, if it has several.
func withClusterNames(bank *topology.Topology, text string) string {
	for _, cluster := range bank.Clusters {
		allNodes := strings.Join(topology.IDs(cluster.Nodes), " ")
		if len(cluster.Nodes) > 1 {
			text = strings.ReplaceAll(text, " "+allNodes+" ", " "+cluster.ID+" ")
		}
	}
	return text
}

// leaderRows returns a row for each time that a different node than before answers a cluster's transfers as committed.
// That needs no report of elections, so it works for every bank.
func leaderRows(index *indexed.Index, requests []*request) (rows []row) {
	leaders := map[int]string{}
	for _, id := range index.Set.Leaders {
		leaders[index.ClusterOfNode[id]] = id
	}

	commits := lists.Filtered(requests, func(r *request) bool {
		return r.call.Outcome == outcome.Committed && r.call.Node != ""
	})
	slices.SortStableFunc(commits, func(a, b *request) int { return cmp.Compare(a.end, b.end) })
	for _, commit := range commits {
		id := commit.call.Node
		cluster := index.ClusterOfNode[id]
		if previous := leaders[cluster]; previous != id && previous != "" {
			text := fmt.Sprintf("%s now answers as the leader of %s, instead of %s",
				id, index.Topology.Clusters[cluster].ID, previous)
			justBefore := commit.end - 1 // so that the row comes before the commit that shows the new leader
			rows = append(rows, row{
				kind: "leader", at: justBefore, position: notInSet, text: text, nodes: []string{id}, changesLeader: true,
			})
		}
		leaders[cluster] = id
	}
	return rows
}

// eventsSince returns the events of a cluster from some time on. Before them it puts the latest earlier faults that are
// still in effect at that time, such as a node that has failed and is not back yet.
func eventsSince(set *testset.Set, events []row, from time.Duration) []row {
	var lasting, later []row
	for _, event := range events {
		if event.at >= from {
			later = append(later, event)
		} else if event.kind == "fault" {
			// Keep what is still in effect after the event. That includes the event itself only if it begins a fault,
			// so F(n1) stays, and R(n1) removes both F(n1) and itself.
			isOver := func(fault row) bool { return !outlasts(set, fault, event) }
			lasting = slices.DeleteFunc(append(lasting, event), isOver)
			lasting = lasting[max(len(lasting)-maxEarlierFaults, 0):]
		}
	}
	return append(lasting, later...)
}

// outlasts reports whether the command of a row begins a fault that the command of a later row does not end.
func outlasts(set *testset.Set, fault, later row) bool {
	begun := set.Commands[fault.position].Kind
	next := &set.Commands[later.position]
	sameNodes := lists.All(fault.nodes, func(id string) bool { return slices.Contains(later.nodes, id) })

	switch {
	case faults.Does(begun, faults.Stops):
		restarted := sameNodes && faults.Does(next.Kind, faults.Starts)
		return !restarted
	case faults.Does(begun, faults.Holds):
		released := sameNodes && faults.Does(next.Kind, faults.Releases)
		return !released && !next.EndsFaults()
	}
	return faults.Does(begun, faults.Cuts) && !faults.Does(next.Kind, faults.Heals)
}
