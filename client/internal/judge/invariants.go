package judge

import (
	"maps"
	"slices"
	"strings"

	"paxbank/client/outcome"
	"paxbank/client/record"
)

// invariants runs all invariant checks.
func (f *facts) invariants() []finding {
	var out []finding
	out = append(out, problemsOf(f.set)...)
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

// problemsOf reports what kept the set from running as written. A wait that timed out does not
// make the set unknown: the checks that depend on it are, unless the state at the end is
// right anyway.
func problemsOf(set *record.Set) []finding {
	var out []finding
	for i := range set.Problems {
		p := &set.Problems[i]
		c := found(kindProblem, Unknown, words("run as written"), words("problem"), "%s", p.Text).titled("%s", strings.Join(slices.Concat(p.Clusters, p.Nodes), ","))
		c.problem, c.nodes = p, p.Nodes
		switch p.Kind {
		case record.NoLeader, record.NotIdle, record.NotIdleAtEnd, record.NotCaughtUp, record.NoStepDown, record.Unimplemented:
			if !p.Disturbed {
				c.verdict, c.remark = Pass, true
			}
		}
		if failsAsStuck(p) {
			c.kind, c.verdict, c.remark = kindStuck, Fail, false
			c.wanted, c.seen = words("a leader"), words("none")
		}
		if p.Kind == record.NoAnswer {
			c.wanted, c.rule = words("an answer"), workRule
		}
		if p.Kind == record.NotCaughtUp && p.Watched > 0 {
			c.wanted, c.seen, c.rule = words("caught up"), words("behind"), replicaRule
		}
		out = append(out, c)
	}
	return out
}

// crashed reports processes that exited on their own. A node must run until it is
// stopped, so an exit is a failure, although the state of the node is merely unknown.
func (f *facts) crashed() []finding {
	var out []finding
	for _, id := range slices.Sorted(maps.Keys(f.set.Crashed)) {
		how := f.set.Crashed[id]
		c := found(kindProcess, Fail, words("runs"), words("%s", how), "%s", nodeExitMessage(id, how)).onNode(id)
		c.nodes = []string{id}
		out = append(out, c)
	}
	return out
}

// reachable reports live nodes that did not answer. Their state is unknown.
func (f *facts) reachable() []finding {
	var out []finding
	for c := range f.nodes {
		listed := map[string]bool{}
		for _, s := range f.nodes[c] {
			listed[s.ID] = true
			if (f.isLive(s) || slices.Contains(f.late, s.ID)) && !usable(s) {
				out = append(out, found(kindReachable, Unknown, words("answers"), words("no answer"),
					"live node %s did not answer at the end of the set: %s", s.ID, reasonOr(s.Err)).onNode(s.ID))
			}
		}
		for _, n := range f.top.Clusters[c].Nodes {
			if slices.Contains(f.set.LiveAtEnd, n.ID) && !listed[n.ID] {
				out = append(out, found(kindReachable, Unknown, words("answers"), words("not asked"),
					"the state of live node %s at the end of the set was not recorded", n.ID).onNode(n.ID))
			}
		}
	}
	return out
}

// resolved reports transfers with an unknown outcome that the final balances do not show
// either. Every outcome can be resolved while the sender's cluster has a quorum.
func (f *facts) resolved() []finding {
	var out []finding
	for _, c := range f.unknowns {
		if _, ok := f.settled[c]; ok {
			continue
		}
		if i, ok := f.cluster(c.Command.From); ok && f.quorum[i] {
			open := found(kindResolved, Unknown, words("a known outcome"), answered(outcome.Unknown),
				"line %d: the outcome of %s is unknown although %s has a quorum: %s", c.Command.Line, c.Command.Text, f.top.Clusters[i].ID, reasonOr(c.Message))
			open.command = &c.Command
			out = append(out, open.titled("%s", c.Command.Text))
		}
	}
	return out
}
