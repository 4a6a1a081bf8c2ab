package check

import (
	"slices"
	"strconv"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// The checks that only sets with mid-flight commands have.
const (
	// CheckSituation passes in any case. It is a remark if the situation was not reached.
	CheckSituation = "situation"
	// CheckProgress is about the commands that no fault hindered.
	CheckProgress = "progress"
)

// midflightOnConsole is the only check of a set with mid-flight commands that a console was to run.
func midflightOnConsole() Check {
	return invariant("run", "", Unknown, "run as written", "not run",
		"mid-flight commands need nodes that serve the contract, or an adapter: a console runs a set by itself, so paxbank cannot stop a transfer halfway")
}

// midflight checks a set with mid-flight commands. Any request may fail during a fault, so
// nothing is predicted: the invariants decide, and what the bank does without faults.
func (f *facts) midflight() []Check {
	out := slices.Concat(f.invariants(), f.levels(), f.progress())
	if f.set.Set.SafetyOnly {
		for i := range out {
			if c := &out[i]; c.Verdict != Pass && f.needsProgress(c) {
				c.Verdict, c.Remark = Pass, true
				c.Message += "; the course does not demand progress after mid-flight faults"
			}
		}
	}
	if m := f.set.Midflight; f.set.Reached() {
		out = append(out, invariant(CheckSituation, "", Pass, "reached", "reached", ""))
	} else if m != nil && m.Missed != "" {
		c := invariant(CheckSituation, "", Pass, "reached", "not reached", "the situation was not reached, so the set does not cover it: line %d: %s", m.MissedLine, m.Missed)
		c.Remark, c.Lines = true, []int{m.MissedLine}
		out = append(out, c)
	}
	return out
}

// progress checks that the bank executed the commands that nothing hindered.
func (f *facts) progress() []Check {
	var out []Check
	for i := range f.set.Calls {
		call := &f.set.Calls[i]
		if f.set.Midflight == nil || !slices.Contains(f.set.Midflight.Due, i) {
			continue
		}
		switch o := f.outcomeOf(call); {
		case o == outcome.Committed, o == outcome.Value, o == outcome.InsufficientFunds: // serialisable judges these
		case call.Kind != "read" && (call.Command.From == call.Command.To || f.mayLackFunds(i)):
		default:
			c := invariant(CheckProgress, call.Command.Text, Fail, "executed", string(call.Outcome),
				"line %d: %s is %s, although nothing is held and every cluster has a majority: %s", call.Command.Line, call.Command.Text, call.Outcome, reasonOr(call.Message))
			c.Lines, c.Rule = []int{call.Command.Line}, "a cluster with a majority of live nodes executes valid transfers"
			if f.timedOut(call) || call.Latency() >= f.set.Deadline/2 || slices.Contains(f.available, false) {
				c.Verdict = Unknown
			}
			out = append(out, c)
		}
	}
	return out
}

// mayLackFunds reports whether a transfer that failed without a reason can have lacked the money.
func (f *facts) mayLackFunds(call int) bool {
	c := &f.set.Calls[call].Command
	least := f.initial(c.From)
	for i := range f.set.Calls[:call] {
		if earlier := &f.set.Calls[i]; earlier.Command.From == c.From && !earlier.Outcome.WithoutEffect() {
			least -= earlier.Command.Amount
		}
	}
	return least < c.Amount
}

// needsProgress reports whether a check cannot pass while a transfer stays undecided.
func (f *facts) needsProgress(c *Check) bool {
	locked := func(a record.AuditRead) bool {
		return a.Outcome != outcome.Value && (c.Check == "money" || c.Target == strconv.FormatInt(a.Item, 10))
	}
	switch c.Check {
	case "clean end", "resolved":
		return true
	case CheckProgress: // it is still demanded before the first fault
		first := slices.IndexFunc(f.set.Set.Commands, func(c testset.Command) bool { return c.Step != nil })
		return c.Lines[0] >= f.set.Set.Commands[first].Line
	case "claims":
		return c.Verdict == Unknown
	case "balance", "money":
		return c.Verdict == Unknown || slices.ContainsFunc(f.set.Audit, locked)
	}
	return false
}

// lagging is cameBack for a set with mid-flight commands: the nodes that missed messages, are
// behind, and may catch up with the next transfer.
func (f *facts) lagging() (ids []string) {
	if !f.course() || f.set.Midflight == nil {
		return nil
	}
	for i := range f.set.Nodes {
		n := &f.set.Nodes[i]
		ahead := func(o record.Node) bool { return o.Cluster == n.Cluster && o.Live && o.AppliedIndex > n.AppliedIndex }
		if slices.Contains(f.set.Midflight.Lagging, n.ID) && slices.ContainsFunc(f.set.Nodes, ahead) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}
