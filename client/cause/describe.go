package cause

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/check"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// firstLine returns the first line on which a finding shows, or a high number.
func (s *search) firstLine(f *finding) int {
	if len(f.calls) == 0 {
		return 1 << 30
	}
	return s.set.Calls[f.calls[0]].Command.Line
}

// cause describes a finding that explains checks.
func (s *search) cause(f *finding, checks []int) check.Cause {
	call, evidence := s.prove(f)
	title, rule := s.titleOf(f, call)
	out := check.Cause{Name: f.name, Title: title, Rule: rule, Evidence: evidence, Nodes: f.nodes, Items: f.items, Checks: checks}
	if call < 0 {
		s.whereMoved(&out, f)
		return out
	}
	c := &s.set.Calls[call].Command
	out.Line, out.Command = c.Line, c.Text
	// The items of the command come first: their balances are printed.
	own := []int64{c.From, c.To}
	if c.Kind != testset.Transfer {
		own = []int64{c.Item}
	}
	if len(f.items) > 0 {
		own = slices.DeleteFunc(own, func(item int64) bool { return !slices.Contains(f.items, item) })
	}
	out.Items = slices.Concat(own, slices.DeleteFunc(slices.Clone(f.items), func(item int64) bool { return slices.Contains(own, item) }))
	return out
}

// maxEvidence bounds the length of evidence that is the text of a check.
const maxEvidence = 200

// other describes checks that no finding explains, by the first of them.
func (s *search) other(checks []int) check.Cause {
	first := &s.verdict.Checks[checks[0]]
	m := &mistake{name: "other", title: "other checks do not pass"}
	switch {
	case first.Check == "finished":
		m = silent
		if slices.ContainsFunc(s.set.Problems, func(p record.Problem) bool {
			return p.Reason == outcome.NotImplemented || p.LikelyKind() == record.Unimplemented
		}) {
			m = noCall
		}
	case first.Check == check.CheckWitness && unwitnessed[first.Actual] != nil:
		m = unwitnessed[first.Actual]
	case first.Check == "usable":
		m = unable
	case first.Check == "replication":
		m = notReplicated
	case first.Check == "serialisable":
		m = noOrder
	case first.Check == "levels":
		m = readOrder
	case first.Check == "claims" && first.Target == "reads":
		m = unread
	case first.Source == check.SourceExpected && !testset.Measured(first.Check):
		m = expectedFile // all that the test set itself implies is right
	case first.Source == check.SourceExpected:
		m = tooSlow
	case first.Check == "balance" || first.Check == "money":
		m = wrongBalance
	case first.Check == "overdraft":
		m = overdraft
	case first.Check == "agreement":
		m = replicasPart
	}
	out := check.Cause{Name: m.name, Title: m.title, Rule: first.Rule, Nodes: first.Nodes, Evidence: clipped(first), Checks: checks}
	if m == unread {
		if k := slices.IndexFunc(s.set.Audit, func(a record.AuditRead) bool { return a.Outcome != outcome.Value }); k >= 0 {
			out.Evidence = s.unread(k)
		}
	}
	if out.Rule == "" {
		out.Rule = m.rule
	}
	if len(first.Lines) > 0 {
		out.Line = first.Lines[0]
		if i := slices.IndexFunc(s.set.Set.Commands, func(c testset.Command) bool { return c.Line == out.Line }); i >= 0 {
			out.Command = s.set.Set.Commands[i].Text
		}
	}
	if c := s.uncommittedIn(first); c != nil && m == wrongBalance {
		out.Line, out.Command, out.Evidence = c.Command.Line, c.Command.Text, answerOf(c)+"; "+out.Evidence
	}
	return out
}

// uncommittedIn returns a transfer that did not commit and whose amount is the whole error of a
// balance, or nil.
func (s *search) uncommittedIn(c *check.Check) *record.Call {
	target, _, _ := strings.Cut(c.Target, "@")
	item, itemErr := strconv.ParseInt(target, 10, 64)
	want, wantErr := strconv.ParseInt(c.Expected, 10, 64)
	got, gotErr := strconv.ParseInt(c.Actual, 10, 64)
	if errors.Join(itemErr, wantErr, gotErr) != nil {
		return nil
	}
	if i := s.visible(item, got-want, len(s.set.Calls)); i >= 0 {
		return &s.set.Calls[i]
	}
	return nil
}

func clipped(c *check.Check) string {
	text := c.FirstDifference
	if text == "" {
		text = c.Message
	}
	return clip(text)
}

func clip(text string) string {
	if r := []rune(text); len(r) > maxEvidence {
		text = string(r[:maxEvidence]) + "…"
	}
	return text
}

// unread says why an item could not be read at the end of the set.
func (s *search) unread(audit int) string {
	a := &s.set.Audit[audit]
	return clip(fmt.Sprintf("item %d cannot be read at the end: %s", a.Item, cmp.Or(a.Message, "no answer")))
}
