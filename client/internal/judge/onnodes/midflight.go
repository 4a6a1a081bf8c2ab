package onnodes

import (
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// midflight checks a set with mid-flight commands. Any request may fail during a fault, so
// nothing is predicted: the invariants decide, and what the bank does without faults.
func (f *Evidence) midflight() []finding.Finding {
	out := slices.Concat(f.invariants(), f.levels(), f.progress())
	f.excuseDelay(out)
	if f.Set.Set.SafetyOnly {
		for i := range out {
			if c := &out[i]; c.Verdict != result.Pass && f.needsProgress(c) {
				c.Verdict, c.Remark = result.Pass, true
				c.Add("; the course does not demand progress after mid-flight faults")
			}
		}
	}
	if m := f.Set.Midflight; f.Set.Reached() {
		out = append(out, finding.New(KindSituation, result.Pass, finding.Words("reached"), finding.Words("reached"), ""))
	} else if m != nil && m.Missed != "" {
		c := finding.New(KindSituation, result.Pass, finding.Words("reached"), finding.Words("not reached"), "the situation was not reached, so the set does not cover it: line %d: %s", m.MissedLine, m.Missed)
		c.Remark, c.Lines = true, []int{m.MissedLine}
		out = append(out, c)
	}
	return out
}

// progress checks that the bank executed the commands that nothing hindered.
func (f *Evidence) progress() []finding.Finding {
	var out []finding.Finding
	for i := range f.Set.Calls {
		call := &f.Set.Calls[i]
		if f.Set.Midflight == nil || !slices.Contains(f.Set.Midflight.Due, i) {
			continue
		}
		switch o := f.OutcomeOf(call); {
		case o == outcome.Committed, o == outcome.Value, o == outcome.InsufficientFunds: // serialisable judges these
		case call.Kind != "read" && (call.Command.From == call.Command.To || f.mayLackFunds(i)):
		default:
			c := finding.New(KindProgress, result.Fail, finding.Words("executed"), finding.Answered(call.Outcome),
				"line %d: %s is %s, although nothing is held and every cluster has a majority: %s", call.Command.Line, call.Command.Text, call.Outcome, sentence.ReasonOr(call.Message))
			c = c.OnCommand(&call.Command).Titled("%s", call.Command.Text)
			c.Rule = sentence.WorkRule
			if f.Index.TimedOut(call) || call.Latency() >= f.Set.Deadline/2 || slices.Contains(f.available, false) {
				c.Verdict = result.Unknown
			}
			out = append(out, c)
		}
	}
	return out
}

// mayLackFunds reports whether a transfer that failed without a reason can have lacked the money.
func (f *Evidence) mayLackFunds(call int) bool {
	c := &f.Set.Calls[call].Command
	least := f.Set.StartBalance(c.From)
	for _, earlier := range slices.Concat(f.Set.Carried, f.Set.Calls[:call]) {
		if earlier.Command.From == c.From && !earlier.Outcome.WithoutEffect() {
			least -= earlier.Command.Amount
		}
	}
	return least < c.Amount
}

// needsProgress reports whether a check cannot pass while a transfer stays undecided.
func (f *Evidence) needsProgress(c *finding.Finding) bool {
	locked := func(a record.AuditRead) bool {
		return a.Outcome != outcome.Value && (c.Kind == onboth.KindTotal || c.Item == a.Item)
	}
	switch c.Kind {
	case KindCleanEnd, kindResolved:
		return true
	case KindProgress: // it is still demanded before the first fault
		first := slices.IndexFunc(f.Set.Set.Commands, func(c testset.Command) bool { return c.Step != nil })
		return c.Lines[0] >= f.Set.Set.Commands[first].Line
	case KindAuditRead, KindAuditUnanswered:
		return c.Verdict == result.Unknown
	case KindCommittedBalance, onboth.KindTotal:
		return c.Verdict == result.Unknown || slices.ContainsFunc(f.Set.Audit, locked)
	}
	return false
}

// lagging is cameBack for a set with mid-flight commands: the nodes that missed messages, are
// in an earlier state of their cluster, and may catch up with the next transfer.
func (f *Evidence) lagging() (ids []string) {
	if !f.Index.Lenient() || f.Set.Midflight == nil {
		return nil
	}
	return f.Index.NodesWhere(func(n *record.Node) bool { return slices.Contains(f.Set.Midflight.Lagging, n.ID) && f.onlyLags(n) })
}
