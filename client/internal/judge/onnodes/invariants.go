package onnodes

import (
	"fmt"
	"maps"
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
)

// invariants runs all invariant checks.
func (f *Evidence) invariants() []finding.Finding {
	var out []finding.Finding
	out = append(out, onboth.CheckProblems(f.Set)...)
	out = append(out, f.crashed()...)
	out = append(out, f.contract()...)
	out = append(out, f.replication()...)
	out = append(out, f.reachable()...)
	out = append(out, f.resolved()...)
	out = append(out, f.money()...)
	out = append(out, f.moves()...)
	out = append(out, f.agreement()...)
	out = append(out, f.overdraft()...)
	out = append(out, f.cleanEnd()...)
	out = append(out, f.claims()...)
	out = append(out, f.counters()...)
	if f.serial != nil {
		out = append(out, *f.serial)
	} else if f.historyBudget > 0 {
		out = append(out, f.serialisable())
	}
	return out
}

// crashed reports processes that exited on their own. A node must run until it is
// stopped, so an exit is a failure, although the state of the node is merely unknown.
func (f *Evidence) crashed() []finding.Finding {
	var out []finding.Finding
	for _, id := range slices.Sorted(maps.Keys(f.Set.Crashed)) {
		how := f.Set.Crashed[id]
		c := finding.New(onboth.KindProcess, result.Fail, finding.Words("runs"), finding.Words("%s", how), "%s", nodeExitMessage(id, how)).OnNode(id)
		c.Nodes = []string{id}
		out = append(out, c)
	}
	return out
}

// reachable reports live nodes that did not answer. Their state is unknown.
func (f *Evidence) reachable() []finding.Finding {
	var out []finding.Finding
	for c := range f.Index.NodesOfCluster {
		listed := map[string]bool{}
		for _, s := range f.Index.NodesOfCluster[c] {
			listed[s.ID] = true
			if (f.isLive(s) || slices.Contains(f.MayLag, s.ID)) && !s.Complete() {
				out = append(out, finding.New(kindReachable, result.Unknown, finding.Words("answers"), finding.Words("no answer"),
					"live node %s did not answer at the end of the set: %s", s.ID, sentence.ReasonOr(s.Err)).OnNode(s.ID))
			}
		}
		for _, n := range f.Index.Topology.Clusters[c].Nodes {
			if slices.Contains(f.Set.LiveAtEnd, n.ID) && !listed[n.ID] {
				out = append(out, finding.New(kindReachable, result.Unknown, finding.Words("answers"), finding.Words("not asked"),
					"the state of live node %s at the end of the set was not recorded", n.ID).OnNode(n.ID))
			}
		}
	}
	return out
}

// resolved reports transfers with an unknown outcome that the final balances do not show
// either. Every outcome can be resolved while the sender's cluster has a quorum.
func (f *Evidence) resolved() []finding.Finding {
	var out []finding.Finding
	for _, c := range f.UnknownTransfers {
		if _, ok := f.InferredOutcomes[c]; ok {
			continue
		}
		if i, ok := f.Index.OwnerAtEnd(c.Command.From); ok && f.HasQuorum[i] {
			open := finding.New(kindResolved, result.Unknown, finding.Words("a known outcome"), finding.Answered(outcome.Unknown),
				"line %d: the outcome of %s is unknown although %s has a quorum: %s", c.Command.Line, c.Command.Text, f.Index.Topology.Clusters[i].ID, sentence.ReasonOr(c.Message))
			open.Command = &c.Command
			out = append(out, open.Titled("%s", c.Command.Text))
		}
	}
	return out
}

// nodeExitMessage says how the process of a node has ended in a set.
func nodeExitMessage(id, how string) string {
	what := fmt.Sprintf("exited on its own (%s), but a node must run until it is stopped", how)
	if indexed.KilledAtLimit(how) {
		what = fmt.Sprintf("exceeded a limit (%s)", how)
	}
	return fmt.Sprintf("the process of node %s %s; its output is in nodes/%s.log", id, what, id)
}
