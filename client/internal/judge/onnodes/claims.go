package onnodes

import (
	"cmp"
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// claims checks that reads return the balances that nodes report (PrintDB). At the end
// of a set the runner reads a sample of items like any other client. The value read, the
// reported balance and the committed transfers must agree.
func (f *Evidence) claims() []finding.Finding {
	var off []finding.Finding
	agree, unanswered := 0, 0
	var first *record.AuditRead
	for i := range f.Set.Audit {
		a := &f.Set.Audit[i]
		c, ok := f.Index.OwnerAtEnd(a.Item)
		if !ok || slices.Contains(f.MayLag, a.Node) {
			continue
		}
		if f.MostAdvanced[c] == nil {
			off = append(off, f.compareWithCommits(a)...)
			continue
		}
		if a.Outcome != outcome.Value {
			if !f.MayStayLocked(a.Item) {
				unanswered++
				first = cmp.Or(first, a)
			}
			continue
		}
		if check := f.compareRead(c, a, f.Set.StartBalance(a.Item)+f.accounts.want[a.Item]); check != nil {
			off = append(off, *check)
		} else {
			agree++
		}
	}
	if unanswered > 0 {
		off = append(off, finding.New(KindAuditUnanswered, result.Unknown, finding.Words("answered"), finding.Words("no answer"),
			"reads without an answer at the end of the set, although their clusters have a quorum: %d; the first is of item %d: %s", unanswered, first.Item, sentence.ReasonOr(first.Message)).Titled("reads"))
	}
	off = finding.Limit(off, "items where reads differ from the reported balance")
	if agree > 0 && len(off) == 0 {
		off = append(off, finding.New(KindAuditRead, result.Pass, finding.Words("what reads return"), finding.Words("the same for %d items", agree), "").Titled("nodes"))
	}
	return off
}

// compareWithCommits judges a read where all replicas may lag. It is wrong if it differs from a balance on which its node
// and the committed transfers agree. A node that lacks them is found by lostCommits.
func (f *Evidence) compareWithCommits(a *record.AuditRead) []finding.Finding {
	n := f.Index.Node(a.Node)
	if a.Outcome != outcome.Value || n == nil || !n.Complete() || n.Prepared+n.Locks > 0 {
		return nil
	}
	start, stored := f.Set.StartBalance(a.Item), f.Index.Balance(n, a.Item)
	want := f.accounts.want[a.Item]
	if low, high := f.possibleChange(a.Item, want); low < high || stored != start+want || a.Value == stored {
		return nil
	}
	check := finding.New(KindAuditRead, result.Fail, finding.Number(stored), finding.Number(a.Value),
		"item %d: a read answered by %s returned %d, but its balance and the committed transfers give %d", a.Item, a.Node, a.Value, stored)
	check.Nodes, check.Rule = []string{a.Node}, servesApplied
	check.Difference = finding.Say("%s, read of item %d: want %d, got %d", a.Node, a.Item, stored, a.Value)
	return []finding.Finding{check.OnItem(a.Item)}
}

const servesApplied = "a replica serves what it has applied"

// compareRead compares one read with the balances that the live replicas of its cluster
// report, and with sum, the balance that follows from the committed transfers. It
// returns nil if they agree.
func (f *Evidence) compareRead(c int, a *record.AuditRead, sum int64) *finding.Finding {
	if !f.doubt[c].complete {
		return nil // the balances may contain undecided transfers
	}
	var wrong, right []string
	reported := int64(0)
	for _, s := range f.CurrentNodes(c) {
		if s.AppliedIndex != f.MostAdvanced[c].AppliedIndex {
			continue // reported by the agreement check
		}
		b := f.Index.Balance(s, a.Item) - f.doubt[c].delta[a.Item]
		if b == a.Value {
			right = append(right, s.ID)
			continue
		}
		if wrong == nil || b == reported { // a third balance is reported by the agreement check
			wrong, reported = append(wrong, s.ID), b
		}
	}
	if len(wrong) == 0 {
		return nil // if both are wrong, the balance check reports it
	}
	check := finding.New(KindAuditRead, result.Fail, finding.Number(a.Value), finding.Number(reported),
		"item %d: a read answered by %s returned %d, but the balance on %s is %d", a.Item, a.Node, a.Value, strings.Join(wrong, ","), reported).OnItem(a.Item)
	check.Nodes, check.Difference = wrong, finding.Say("%s, item %d: want %d as read, got %d", wrong[0], a.Item, a.Value, reported)
	switch sum {
	case a.Value:
		check.Add(", and committed transfers give %d: the balance reported by %s is wrong", sum, strings.Join(wrong, ","))
	case reported:
		check.Nodes, check.Wanted, check.Seen = []string{a.Node}, finding.Number(reported), finding.Number(a.Value)
		check.Difference = finding.Say("%s, read of item %d: want %d, got %d", a.Node, a.Item, reported, a.Value)
		check.Add(", and committed transfers give %d: the read answered by %s is wrong", sum, a.Node)
	default:
		check.Difference = finding.Say("%s, item %d: want %d, got %d, and %s read %d", wrong[0], a.Item, sum, reported, a.Node, a.Value)
		check.Wanted = finding.Number(sum)
		check.Add(", and committed transfers give %d: both are wrong", sum)
	}
	if len(right) > 0 {
		check.Add(" (%s: same value as the read)", strings.Join(right, ","))
	}
	check.Rule = servesApplied
	if len(f.UnknownTransfers)+len(f.Set.Carried) > 0 || f.Excuse(c, f.MostAdvanced[c]) != nil {
		check.Verdict = result.Unknown
		check.Add("; but some transfers were still undecided when it was read")
	}
	return &check
}
