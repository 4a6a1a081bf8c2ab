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
	m := s.plainMistake(first)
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

// plainMistakes say what a finding of each kind shows, without a diagnosis.
var plainMistakes = map[kind]*mistake{
	kindContract: broken, kindUnusable: unable, kindSerialisable: noOrder, kindLevels: readOrder, kindAuditUnanswered: unread,
	kindNodeBalance: wrongPrinted, kindBalance: wrongBalance, kindTotal: wrongBalance, kindOverdraft: overdraft,
	kindAgreement: replicasPart, kindState: impossibleState,
}

func (s *causeSearch) plainMistake(f *finding) *mistake {
	switch {
	case f.kind == kindUnfinished:
		return whyUnfinished(s.set)
	case f.kind == kindStuck && f.problem.Kind == record.NoLeader:
		return noLeader
	case f.kind == kindStuck && f.problem.Reason == outcome.NoStatus:
		return hangs
	case f.kind == kindReplication && fails(*f):
		return notReplicated
	case f.row == nil:
		return cmp.Or(plainMistakes[f.kind], unwitnessed[f.kind], &mistake{name: "other", title: "other checks do not pass"})
	case testset.Measured(f.row.Check):
		return tooSlow
	}
	return expectedFile // all that the test set itself implies is right
}
