package onnodes

import (
	"fmt"
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/record"
)

// When the replicas of a cluster end with different states, their logs may show where they parted. This file finds the
// first log index at which they have different transfers, for the message of that failure. It compares only current
// nodes. A node is current if it must have applied all that its cluster has committed.

// divergence is the first index at which the logs of a cluster's replicas have different entries.
type divergence struct {
	nodes []string // the replica that differs from the majority, or two replicas if no entry has a majority
	text  string   // such as "n3, log index 7: want (1, 2, 5) (seq 7), got nothing"
}

// FirstDivergence compares the logs of a cluster's current nodes, as far as all of them have applied. found is false if
// the logs agree, or if a log is missing.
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

// entriesByIndex returns the log of a node as a map.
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
	usual := largest[0]
	odd := slices.IndexFunc(entries, func(entry string) bool { return entry != usual })

	if hasMajority := 2*len(largest) > len(nodes); hasMajority {
		text := fmt.Sprintf("%s, log index %d: want %s, got %s", nodes[odd], index, usual, entries[odd])
		return divergence{nodes: []string{nodes[odd]}, text: text}
	}

	other := nodes[slices.Index(entries, usual)]
	text := fmt.Sprintf("log index %d: %s has %s, but %s has %s", index, nodes[odd], entries[odd], other, usual)
	return divergence{nodes: []string{nodes[odd], other}, text: text}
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
