package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// firstLine returns the first line on which a diagnosis shows, or a high number.
func (s *causeSearch) firstLine(f *diagnosis) int {
	if len(f.calls) == 0 {
		return 1 << 30
	}
	return s.set.Calls[f.calls[0]].Command.Line
}

// cause describes a diagnosis that explains checks.
func (s *causeSearch) cause(f *diagnosis, checks []int) Cause {
	call, evidence := s.prove(f)
	for _, i := range f.problems {
		if words := s.set.Problems[i].Logged; words != "" { // the bank's own words come first
			evidence = words + "; " + evidence
		}
	}
	title, rule := s.titleOf(f, call)
	out := Cause{Name: f.name, Title: title, Rule: rule, Evidence: evidence, Nodes: f.nodes, Items: f.items, Checks: checks}
	for _, claim := range f.why {
		if call >= 0 && !strings.Contains(out.Evidence, claim(s, call)) {
			out.Evidence += "; " + claim(s, call)
		}
	}
	out.suspect(f.suspects)
	if call < 0 {
		s.pointAtLine(&out, f.line)
		return out
	}
	c := &s.set.Calls[call].Command
	out.Line, out.Command = c.Line, c.Text
	// The items of the command come first: their balances are printed.
	own := c.Items()
	if len(f.items) > 0 {
		own = slices.DeleteFunc(own, func(item int64) bool { return !slices.Contains(f.items, item) })
	}
	out.Items = slices.Concat(own, slices.DeleteFunc(slices.Clone(f.items), func(item int64) bool { return slices.Contains(own, item) }))
	return out
}

// other describes checks that no diagnosis explains, by the first of them.
func (s *causeSearch) other(checks []int) Cause {
	first := &s.findings[checks[0]]
	m := &mistake{name: "other", title: "other checks do not pass"}
	switch {
	case first.kind == kindUnfinished:
		m = whyUnfinished(s.set)
	case first.kind == kindStuck && first.problem.Kind == record.NoLeader:
		m = noLeader
	case first.kind == kindStuck && first.problem.Reason == outcome.NoStatus:
		m = hangs
	case first.kind.aboutWitness() && unwitnessed[first.kind] != nil:
		m = unwitnessed[first.kind]
	case first.kind == kindContract:
		m = broken
	case first.kind == kindUnusable:
		m = unable
	case first.kind == kindReplication && fails(*first):
		m = notReplicated
	case first.kind == kindSerialisable:
		m = noOrder
	case first.kind == kindLevels:
		m = readOrder
	case first.kind == kindAuditUnanswered:
		m = unread
	case first.row != nil && !testset.Measured(first.row.Check):
		m = expectedFile // all that the test set itself implies is right
	case first.row != nil:
		m = tooSlow
	case first.kind == kindNodeBalance:
		m = wrongPrinted
	case first.kind == kindBalance || first.kind == kindTotal:
		m = wrongBalance
	case first.kind == kindOverdraft:
		m = overdraft
	case first.kind == kindAgreement:
		m = replicasPart
	}
	out := Cause{Name: m.name, Title: m.title, Rule: cmp.Or(first.rule, m.rule), Nodes: first.nodes, Evidence: first.evidence(), Checks: checks}
	if first.kind == kindNodeBalance && first.difference != nil { // that begins with the node
		out.Evidence = fmt.Sprintf("item %d on %s", first.item, out.Evidence)
	}
	if m == unread {
		if k := slices.IndexFunc(s.set.Audit, func(a record.AuditRead) bool { return a.Outcome != outcome.Value }); k >= 0 {
			out.Evidence = s.unread(k)
		}
	}
	// The lines of these findings are all that name an item, and the nodes may only show a consequence.
	ofBalances := m.name == wrongBalance.name || m == replicasPart
	// An answer may follow from a wrong balance, also one that a transfer without an outcome hides.
	oneAnswer := m != noOrder || len(first.lines) == 1 && len(s.facts().unknowns) == 0 && len(s.errors) == 0
	if len(first.lines) > 0 && !ofBalances && oneAnswer {
		s.pointAtLine(&out, first.lines[0])
	}
	if ofBalances && (first.kind != kindAgreement || len(first.nodes) > 1) {
		out.Nodes = nil
	}
	if m == expectedFile {
		out.pointAtRow(first.row)
	}
	return out
}

// pointAtLine makes a cause name a line, unless that is 0.
func (s *causeSearch) pointAtLine(c *Cause, line int) {
	if i := s.commandOnLine(line); i >= 0 && line > 0 {
		c.Line, c.Command = line, s.set.Set.Commands[i].Text
	}
}

// pointAtRow makes a cause name the row of the expected file. Under its title, a bare line would be taken for that row's.
func (c *Cause) pointAtRow(row *testset.Expectation) {
	if rest, ofCommand := strings.CutPrefix(c.Evidence, "line "); ofCommand {
		c.Evidence = "the test set's line " + rest
	}
	c.Line, c.Command, c.Evidence = 0, "", fmt.Sprintf("line %d of the expected file: %s", row.Line, c.Evidence)
}

// whyUnfinished returns what has kept a set from running to its end.
func whyUnfinished(set *record.Set) *mistake {
	lacksCall := func(p record.Problem) bool {
		return p.Reason == outcome.NotImplemented || p.LikelyKind() == record.Unimplemented
	}
	stopped := func(p record.Problem) bool { return p.Kind == record.Stopped }
	lacksLeader := func(p record.Problem) bool { return p.LikelyKind() == record.NoLeader }
	switch {
	case slices.ContainsFunc(set.Problems, lacksCall):
		return noCall
	case slices.ContainsFunc(set.Problems, stopped) && len(set.Calls) == 0:
		return notStarted
	case slices.ContainsFunc(set.Problems, lacksLeader):
		return lateLeader
	}
	return notSettled
}

// unread says why an item could not be read at the end of the set.
func (s *causeSearch) unread(audit int) string {
	a := &s.set.Audit[audit]
	return clip(fmt.Sprintf("item %d cannot be read at the end: %s", a.Item, cmp.Or(a.Message, "no answer")))
}
