package runner

import (
	"slices"

	"paxbank/client/quota"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// The memory in bytes that a node's answers about its state after a set may use. A log entry
// takes about 500 bytes. For a cross-shard transfer our own nodes have two entries and a
// status row. Other implementations may log more for each attempt, and may return items that
// were not modified.
const (
	answersPerSet     = 256 << 10
	answersPerCommand = 4 << 10
	answersPerItem    = 64
	// maxItems bounds the items of a cluster that count. Nodes should return only modified
	// items.
	maxItems = 100_000
	// maxPerSet bounds the sum of answersPerSet over all nodes.
	maxPerSet = 64 << 20
)

// grant sets the allowance of every node for this set.
func (s *setRun) grant() {
	if !s.opt.KeepState {
		s.loggedCommands = nil // the reset clears the logs
	}
	if s.loggedCommands == nil {
		s.loggedCommands = make([]int64, len(s.topology.Clusters))
	}
	if len(s.moved.places) > 0 || slices.ContainsFunc(s.res.Set.Commands, func(c testset.Command) bool { return c.Kind.MovesItems() }) {
		for c := range s.loggedCommands { // any cluster may execute any command
			s.loggedCommands[c] += int64(2 * len(s.res.Set.Commands))
		}
	}
	for _, c := range s.res.Set.Commands {
		counted := -1
		for _, item := range c.Items() {
			if at, ok := s.topology.Items.Cluster(item); ok && at != counted {
				s.loggedCommands[at]++
				counted = at
			}
		}
	}
	items := s.topology.ClusterSizes()
	base := min(answersPerSet, maxPerSet/int64(len(s.nodes)))
	for _, id := range s.nodes {
		c := s.cluster[id]
		s.opt.Nodes.Grant(id, base+s.loggedCommands[c]*answersPerCommand+min(items[c], maxItems)*answersPerItem)
	}
}

// addExceededLimits records the limits that nodes' answers have exceeded, since those answers are
// incomplete.
func (s *setRun) addExceededLimits() {
	for _, id := range s.nodes {
		for _, text := range s.opt.Nodes.Passed(id) {
			s.problem(record.Problem{Kind: record.NoState, Nodes: []string{id}}, "node %s: %s", id, text)
		}
	}
}

// clipWord and clipText shorten the strings that nodes return, which are stored and printed.
func clipWord(s string) string { return quota.Clip(s, quota.WordBytes) }
func clipText(s string) string { return quota.Clip(s, quota.TextBytes) }
