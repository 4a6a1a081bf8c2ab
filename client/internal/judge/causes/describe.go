package causes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/judge/examine"
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// firstLine returns the first line on which a diagnosis shows, or a high number.
func (s *causeSearch) firstLine(f *diagnosis) int {
	if len(f.calls) == 0 {
		return 1 << 30
	}
	return s.Set.Calls[f.calls[0]].Command.Line
}

// cause describes a diagnosis that explains checks.
func (s *causeSearch) cause(f *diagnosis, checks []int) result.Cause {
	call, evidence := s.prove(f)
	evidence = cmp.Or(evidence, evidenceOf(&s.findings[checks[0]]))
	for _, i := range f.problems {
		if words := s.Set.Problems[i].Logged; words != "" { // the bank's own words come first
			evidence = words + "; " + evidence
		}
	}
	title, rule := s.titleOf(f, call)
	out := result.Cause{Name: f.Name, Title: title, Rule: rule, Evidence: evidence, Nodes: f.nodes, Items: f.items, Checks: checks}
	for _, claim := range f.why {
		if call >= 0 && !strings.Contains(out.Evidence, claim(s, call)) {
			out.Evidence += "; " + claim(s, call)
		}
	}
	addSuspects(&out, f.suspects)
	s.pointAtLine(&out, f.line)
	s.pointAtCall(&out, call)
	if found := s.balanceOf(f); found != nil {
		out.Items = inFront([]int64{found.Item}, out.Items)
	}
	return out
}

// pointAtCall makes a cause name a call, unless that is -1.
func (s *causeSearch) pointAtCall(out *result.Cause, call int) {
	if call < 0 {
		return
	}
	c := &s.Set.Calls[call].Command
	out.Line, out.Command = c.Line, c.Text
	// The items of the command come first: their balances are printed.
	own := c.Items()
	if len(out.Items) > 0 {
		own = slices.DeleteFunc(own, func(item int64) bool { return !slices.Contains(out.Items, item) })
	}
	out.Items = inFront(own, out.Items)
}

func inFront(first, items []int64) []int64 {
	return slices.Concat(first, slices.DeleteFunc(slices.Clone(items), func(item int64) bool { return slices.Contains(first, item) }))
}

// evidenceOf returns what a finding has seen, for want of a statement.
func evidenceOf(f *finding.Finding) string {
	if f.Kind == onboth.KindPredictedBalance && f.Difference != nil { // that begins with the node
		return fmt.Sprintf("item %d on %s", f.Item, f.ShortText())
	}
	return f.ShortText()
}

// other describes checks that no diagnosis explains, by the first of them.
func (s *causeSearch) other(checks []int) result.Cause {
	first := &s.findings[checks[0]]
	m := s.plainMistake(first)
	out := result.Cause{Name: m.Name, Title: m.Title, Rule: cmp.Or(first.Rule, m.Rule), Nodes: first.Nodes, Evidence: evidenceOf(first), Checks: checks}
	if m == unread {
		owed := func(a record.AuditRead) bool { return a.Outcome != outcome.Value && !s.facts().MayStayLocked(a.Item) }
		if k := slices.IndexFunc(s.Set.Audit, owed); k >= 0 {
			out.Evidence = s.unread(k)
		}
	}
	// The lines of these findings are all that name an item, and the nodes may only show a consequence.
	ofBalances := m.Name == wrongBalance.Name || m == replicasPart
	// An answer may follow from a wrong balance, also one that a transfer without an outcome hides.
	oneAnswer := m != noOrder || len(first.Lines) == 1 && len(s.facts().UnknownTransfers) == 0 && len(s.errors) == 0
	if len(first.Lines) > 0 && !ofBalances && oneAnswer {
		s.pointAtLine(&out, first.Lines[0])
	}
	if ofBalances && (first.Kind != onnodes.KindAgreement || len(first.Nodes) > 1) {
		out.Nodes = nil
	}
	if found := s.statementOf(isOfBalance); ofBalances && found != nil {
		call := s.blamedBy(found, nil)
		out.Evidence, out.Items = s.headline(found, call), []int64{found.Item}
		s.pointAtCall(&out, call)
	}
	if first.Row != nil {
		pointAtRow(&out, first, s.findings)
	}
	return out
}

// pointAtLine makes a cause name a line, unless that is 0.
func (s *causeSearch) pointAtLine(c *result.Cause, line int) {
	if i := s.CommandOnLine(line); i >= 0 && line > 0 {
		c.Line, c.Command = line, s.Set.Set.Commands[i].Text
	}
}

// pointAtRow makes a cause name the row of the expected file, as file:line.
func pointAtRow(c *result.Cause, f *finding.Finding, all []finding.Finding) {
	c.Line, c.Command, c.Evidence = 0, "", fmt.Sprintf("%s:%d: %s", f.Row.File, f.Row.Line, c.Evidence)
	if !f.WrongRow {
		return
	}

	c.Title = wrongRow
	c.Evidence += ". The row is wrong: " + f.WhyWrong.String()
	againstBank := func(other finding.Finding) bool { return other.Verdict != result.Pass && !other.WrongRow }
	if !slices.ContainsFunc(all, againstBank) {
		c.Title = "the bank is right, and " + wrongRow
	}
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
	a := &s.Set.Audit[audit]
	return sentence.Clip(fmt.Sprintf("item %d cannot be read at the end: %s", a.Item, cmp.Or(a.Message, "no answer")))
}

// plainMistakes say what a finding of each kind shows, without a diagnosis.
var plainMistakes = map[*finding.Kind]*mistake{
	onnodes.KindContract:         broken,
	examine.KindUnusable:         unable,
	onnodes.KindSerialisable:     noOrder,
	onnodes.KindLevels:           readOrder,
	onnodes.KindAuditUnanswered:  unread,
	onboth.KindPredictedBalance:  wrongPrinted,
	onnodes.KindCommittedBalance: wrongBalance,
	onboth.KindTotal:             wrongBalance,
	onboth.KindOverdraft:         overdraft,
	onnodes.KindAgreement:        replicasPart,
	onnodes.KindLostCommit:       lost,
	onnodes.KindState:            impossibleState,
}

func (s *causeSearch) plainMistake(f *finding.Finding) *mistake {
	switch {
	case f.Kind == examine.KindUnfinished:
		return whyUnfinished(s.Set)
	case f.Kind == onboth.KindStuck && f.Problem.Kind == record.NoLeader:
		return noLeader
	case f.Kind == onboth.KindStuck && f.Problem.Reason == outcome.NoStatus:
		return hangs
	case f.Kind == onnodes.KindReplication && finding.Fails(*f):
		return notReplicated
	case f.Row == nil:
		return cmp.Or(plainMistakes[f.Kind], unwitnessed[f.Kind.Reason], &mistake{Name: "other", Title: "other checks do not pass"})
	case testset.Measured(f.Row.Check):
		return tooSlow
	}
	return expectedFile // all that the test set itself implies is right
}

// addSuspects adds the mistakes that would explain a cause.
func addSuspects(c *result.Cause, list []*mistake) {
	for i, m := range list {
		joint := "; or "
		if i == 0 {
			joint = ". Each of these would explain it: "
		}
		title := m.Title
		if m.Name == c.Name && i > 0 {
			title = "another mistake with this effect"
		}
		c.Suspects, c.Evidence = append(c.Suspects, m.Name), c.Evidence+joint+title
	}
}
