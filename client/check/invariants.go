package check

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"paxbank/client/outcome"
	"paxbank/client/record"
)

// HistoryBudget has no effect.
//
// Deprecated: searches are limited in steps, so that a verdict does not depend on the machine.
const HistoryBudget = 10 * time.Second

// historySteps limits the search of the serialisability check for one set, to a few seconds.
const historySteps = 20_000_000

// maxListed limits how many items with the same kind of failure are reported
// individually.
const maxListed = 20

func invariant(name, target string, verdict Verdict, expected, actual, format string, args ...any) Check {
	return Check{Source: SourceInvariant, Check: name, Target: target, Expected: expected, Actual: actual,
		Verdict: verdict, Message: fmt.Sprintf(format, args...)}
}

// invariants runs all invariant checks.
func (f *facts) invariants() []Check {
	var out []Check
	out = append(out, f.problems()...)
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
	if f.historyBudget > 0 {
		out = append(out, f.serialisable())
	}
	return out
}

// problems reports what kept the set from running as written. A wait that timed out does not
// make the set unknown: the checks that depend on it are, unless the state at the end is
// right anyway.
func (f *facts) problems() []Check {
	var out []Check
	for i := range f.set.Problems {
		p := &f.set.Problems[i]
		c := invariant("run", strings.Join(slices.Concat(p.Clusters, p.Nodes), ","), Unknown, "run as written", "problem", "%s", p.Text)
		c.Nodes = p.Nodes
		switch p.Kind {
		case record.NoLeader, record.NotIdle, record.NotIdleAtEnd, record.NotCaughtUp, record.NoStepDown, record.Unimplemented:
			c.Verdict, c.Remark = Pass, true
		}
		out = append(out, c)
	}
	return out
}

// crashed reports processes that exited on their own. A node must run until it is
// stopped, so an exit is a failure, although the state of the node is merely unknown.
func (f *facts) crashed() []Check {
	var out []Check
	for _, id := range slices.Sorted(maps.Keys(f.set.Crashed)) {
		c := invariant("process", id, Fail, "runs", f.set.Crashed[id],
			"the process of node %s exited on its own (%s), but a node must run until it is stopped; its output is in nodes/%s.log", id, f.set.Crashed[id], id)
		c.Nodes = []string{id}
		out = append(out, c)
	}
	return out
}

// reachable reports live nodes that did not answer. Their state is unknown.
func (f *facts) reachable() []Check {
	var out []Check
	for c := range f.nodes {
		listed := map[string]bool{}
		for _, s := range f.nodes[c] {
			listed[s.ID] = true
			if (f.isLive(s) || slices.Contains(f.late, s.ID)) && !usable(s) {
				out = append(out, invariant("reachable", s.ID, Unknown, "answers", "no answer",
					"live node %s did not answer at the end of the set: %s", s.ID, reasonOr(s.Err)))
			}
		}
		for _, n := range f.top.Clusters[c].Nodes {
			if slices.Contains(f.set.LiveAtEnd, n.ID) && !listed[n.ID] {
				out = append(out, invariant("reachable", n.ID, Unknown, "answers", "not asked",
					"the state of live node %s at the end of the set was not recorded", n.ID))
			}
		}
	}
	return out
}

func reasonOr(s string) string {
	if s == "" {
		return "no reason given"
	}
	return s
}

// resolved reports transfers with an unknown outcome that the final balances do not show
// either. Every outcome can be resolved while the sender's cluster has a quorum.
func (f *facts) resolved() []Check {
	var out []Check
	for _, c := range f.unknowns {
		if _, ok := f.settled[c]; ok {
			continue
		}
		if i, ok := f.cluster(c.Command.From); ok && f.quorum[i] {
			out = append(out, invariant("resolved", c.Command.Text, Unknown, "a known outcome", string(outcome.Unknown),
				"line %d: the outcome of %s is unknown although %s has a quorum: %s", c.Command.Line, c.Command.Text, f.top.Clusters[i].ID, reasonOr(c.Message)))
		}
	}
	return out
}
