package judge

import (
	"slices"
	"strings"

	"paxbank/client/outcome"
	"paxbank/client/record"
)

// claims checks that reads return the balances that nodes report (PrintDB). At the end
// of a set the runner reads a sample of items like any other client. The value read, the
// reported balance and the committed transfers must agree.
func (f *facts) claims() []finding {
	var off []finding
	agree, unanswered := 0, 0
	var first *record.AuditRead
	for i := range f.set.Audit {
		a := &f.set.Audit[i]
		c, ok := f.cluster(a.Item)
		if !ok || f.best[c] == nil || slices.Contains(f.late, a.Node) {
			continue
		}
		if a.Outcome != outcome.Value {
			// A read waits while its item is locked for another cluster, so it may time
			// out.
			if f.best[c].Prepared == 0 && f.best[c].Locks == 0 {
				if unanswered++; first == nil {
					first = a
				}
			}
			continue
		}
		if check := f.compareRead(c, a, f.set.StartBalance(a.Item)+f.accounts.want[a.Item]); check != nil {
			off = append(off, *check)
		} else {
			agree++
		}
	}
	if unanswered > 0 {
		off = append(off, found(kindAuditUnanswered, Unknown, words("answered"), words("no answer"),
			"reads without an answer at the end of the set, although their clusters have a quorum: %d; the first is of item %d: %s", unanswered, first.Item, reasonOr(first.Message)).titled("reads"))
	}
	off = limited(off, "items where reads differ from the reported balance")
	if agree > 0 && len(off) == 0 {
		off = append(off, found(kindAuditRead, Pass, words("what reads return"), words("the same for %d items", agree), "").titled("nodes"))
	}
	return off
}

// compareRead compares one read with the balances that the live replicas of its cluster
// report, and with sum, the balance that follows from the committed transfers. It
// returns nil if they agree.
func (f *facts) compareRead(c int, a *record.AuditRead, sum int64) *finding {
	if !f.doubt[c].complete {
		return nil // the balances may contain undecided transfers
	}
	var wrong, right []string
	reported := int64(0)
	for _, s := range f.responsive(c) {
		if s.AppliedIndex != f.best[c].AppliedIndex {
			continue // reported by the agreement check
		}
		b := f.balance(s, a.Item) - f.doubt[c].delta[a.Item]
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
	check := found(kindAuditRead, Fail, number(a.Value), number(reported),
		"item %d: a read answered by %s returned %d, but the balance on %s is %d", a.Item, a.Node, a.Value, strings.Join(wrong, ","), reported).onItem(a.Item)
	check.nodes, check.difference = wrong, say("%s, item %d: want %d as read, got %d", wrong[0], a.Item, a.Value, reported)
	switch sum {
	case a.Value:
		check.add(", and committed transfers give %d: the balance reported by %s is wrong", sum, strings.Join(wrong, ","))
	case reported:
		check.nodes, check.wanted, check.seen = []string{a.Node}, number(reported), number(a.Value)
		check.difference = say("%s, read of item %d: want %d, got %d", a.Node, a.Item, reported, a.Value)
		check.add(", and committed transfers give %d: the read answered by %s is wrong", sum, a.Node)
	default:
		check.difference = say("%s, item %d: want %d, got %d, and %s read %d", wrong[0], a.Item, sum, reported, a.Node, a.Value)
		check.wanted = number(sum)
		check.add(", and committed transfers give %d: both are wrong", sum)
	}
	if len(right) > 0 {
		check.add(" (%s: same value as the read)", strings.Join(right, ","))
	}
	check.rule = "a replica serves what it has applied"
	if len(f.unknowns)+len(f.set.Carried) > 0 || f.excuse(c, f.best[c]) != nil {
		check.verdict = Unknown
		check.add("; but some transfers were still undecided when it was read")
	}
	return &check
}
