package onnodes

import (
	"fmt"
	"slices"

	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// When the replicas of a cluster end with different states, their logs may show where they parted. This file finds that
// place, for the message of the failure. For example, n1 and n2 have the transfer (1, 2, 5) at index 7, and n3 has not.

// divergence is the first index at which the logs of a cluster's replicas have different entries.
type divergence struct {
	nodes []string // the replica that differs from the majority, or two replicas if no entry has a majority
	text  string   // such as "n3, log index 7: want (1, 2, 5) (seq 7), got nothing"
}

// FirstDivergence compares the logs of those nodes of a cluster that must be up to date, as far as all of them have
// applied. found is false if the logs agree, or if a log is missing.
func (ev *Evidence) FirstDivergence(cluster int) (d divergence, found bool) {
	nodes := ev.CurrentNodes(cluster)
	lacksLog := func(node *record.Node) bool { return node.LogErr != "" || len(node.Log) == 0 }
	if len(nodes) < 2 || slices.ContainsFunc(nodes, lacksLog) {
		return divergence{}, false
	}

	first, last := uint64(1), nodes[0].AppliedIndex
	for _, node := range nodes {
		first = max(first, node.LogStart()+1) // a checkpoint has cut off the entries up to LogStart
		last = min(last, node.AppliedIndex)
	}

	logs := lists.Map(nodes, entriesByIndex)
	for index := first; index <= last; index++ {
		entries := lists.Map(logs, func(log map[uint64]*record.LogRow) string { return describeEntry(log[index]) })
		if allEqual := slices.Min(entries) == slices.Max(entries); !allEqual {
			return divergenceAt(index, idsOf(nodes), entries), true
		}
	}
	return divergence{}, false
}

func entriesByIndex(node *record.Node) map[uint64]*record.LogRow {
	entries := make(map[uint64]*record.LogRow, len(node.Log))
	for i := range node.Log {
		entries[node.Log[i].Index] = &node.Log[i]
	}
	return entries
}

// divergenceAt describes a log index at which nodes differ. entries[i] describes the entry that nodes[i] has there.
func divergenceAt(index uint64, nodes, entries []string) divergence {
	equalEntries := lists.GroupBy(entries, func(entry string) string { return entry })
	largest := slices.MaxFunc(equalEntries, func(a, b []string) int { return len(a) - len(b) })
	usualEntry := largest[0]
	usualNode := nodes[slices.Index(entries, usualEntry)]

	odd := slices.IndexFunc(entries, func(entry string) bool { return entry != usualEntry })
	oddNode, oddEntry := nodes[odd], entries[odd]

	if hasMajority := 2*len(largest) > len(nodes); hasMajority {
		text := fmt.Sprintf("%s, log index %d: want %s, got %s", oddNode, index, usualEntry, oddEntry)
		return divergence{nodes: []string{oddNode}, text: text}
	}

	text := fmt.Sprintf("log index %d: %s has %s, but %s has %s", index, oddNode, oddEntry, usualNode, usualEntry)
	return divergence{nodes: []string{oddNode, usualNode}, text: text}
}

// describeEntry returns a text for a log entry that is the same on all replicas that agree, such as
// "P of (1, 3001, 5) (seq 4, prepared)". It is "nothing" unless the entry is a transfer, because not every node shows
// its other entries.
func describeEntry(entry *record.LogRow) string {
	if entry == nil || !movesMoney(entry) {
		return "nothing"
	}

	text := fmt.Sprintf("(%d, %d, %d)", entry.From, entry.To, entry.Amount)
	if entry.Phase != "" {
		text = entry.Phase + " of " + text
	}

	text += fmt.Sprintf(" (seq %d", entry.Seq)
	if entry.ClientID != 0 {
		text += fmt.Sprintf(", request %x/%d", entry.ClientID, entry.Timestamp)
	}
	if entry.Effect != "" {
		text += ", " + entry.Effect
	}
	return text + ")"
}
