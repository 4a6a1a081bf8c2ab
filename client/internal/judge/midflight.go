package judge

import (
	"slices"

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
func midflightOnConsole() finding {
	return found(kindNotRun, Unknown, words("run as written"), words("not run"),
		"mid-flight commands need nodes that serve the contract, or an adapter: a console runs a set by itself, so paxbank cannot stop a transfer halfway")
}

// midflight checks a set with mid-flight commands. Any request may fail during a fault, so
// nothing is predicted: the invariants decide, and what the bank does without faults.
func (f *facts) midflight() []finding {
	out := slices.Concat(f.invariants(), f.levels(), f.progress())
	f.excuseDelay(out)
	if f.set.Set.SafetyOnly {
		for i := range out {
			if c := &out[i]; c.verdict != Pass && f.needsProgress(c) {
				c.verdict, c.remark = Pass, true
				c.add("; the course does not demand progress after mid-flight faults")
			}
		}
	}
	if m := f.set.Midflight; f.set.Reached() {
		out = append(out, found(kindSituation, Pass, words("reached"), words("reached"), ""))
	} else if m != nil && m.Missed != "" {
		c := found(kindSituation, Pass, words("reached"), words("not reached"), "the situation was not reached, so the set does not cover it: line %d: %s", m.MissedLine, m.Missed)
		c.remark, c.lines = true, []int{m.MissedLine}
		out = append(out, c)
	}
	return out
}

// progress checks that the bank executed the commands that nothing hindered.
func (f *facts) progress() []finding {
	var out []finding
	for i := range f.set.Calls {
		call := &f.set.Calls[i]
		if f.set.Midflight == nil || !slices.Contains(f.set.Midflight.Due, i) {
			continue
		}
		switch o := f.outcomeOf(call); {
		case o == outcome.Committed, o == outcome.Value, o == outcome.InsufficientFunds: // serialisable judges these
		case call.Kind != "read" && (call.Command.From == call.Command.To || f.mayLackFunds(i)):
		default:
			c := found(kindProgress, Fail, words("executed"), answered(call.Outcome),
				"line %d: %s is %s, although nothing is held and every cluster has a majority: %s", call.Command.Line, call.Command.Text, call.Outcome, reasonOr(call.Message))
			c = c.onCommand(&call.Command).titled("%s", call.Command.Text)
			c.rule = workRule
			if f.timedOut(call) || call.Latency() >= f.set.Deadline/2 || slices.Contains(f.available, false) {
				c.verdict = Unknown
			}
			out = append(out, c)
		}
	}
	return out
}

// mayLackFunds reports whether a transfer that failed without a reason can have lacked the money.
func (f *facts) mayLackFunds(call int) bool {
	c := &f.set.Calls[call].Command
	least := f.set.StartBalance(c.From)
	for i := range f.set.Calls[:call] {
		if earlier := &f.set.Calls[i]; earlier.Command.From == c.From && !earlier.Outcome.WithoutEffect() {
			least -= earlier.Command.Amount
		}
	}
	return least < c.Amount
}

// needsProgress reports whether a check cannot pass while a transfer stays undecided.
func (f *facts) needsProgress(c *finding) bool {
	locked := func(a record.AuditRead) bool {
		return a.Outcome != outcome.Value && (c.kind == kindTotal || c.item == a.Item)
	}
	switch c.kind {
	case kindCleanEnd, kindResolved:
		return true
	case kindProgress: // it is still demanded before the first fault
		first := slices.IndexFunc(f.set.Set.Commands, func(c testset.Command) bool { return c.Step != nil })
		return c.lines[0] >= f.set.Set.Commands[first].Line
	case kindAuditRead, kindAuditUnanswered:
		return c.verdict == Unknown
	case kindBalance, kindTotal:
		return c.verdict == Unknown || slices.ContainsFunc(f.set.Audit, locked)
	}
	return false
}

// lagging is cameBack for a set with mid-flight commands: the nodes that missed messages, are
// in an earlier state of their cluster, and may catch up with the next transfer.
func (f *facts) lagging() (ids []string) {
	if !f.course() || f.set.Midflight == nil {
		return nil
	}
	return f.nodesWhere(func(n *record.Node) bool { return slices.Contains(f.set.Midflight.Lagging, n.ID) && f.onlyLags(n) })
}
