package onnodes

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/result"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// counters compares the counters that nodes report (Inspect.Performance) with what the
// test driver sent and received. The call is not graded, so a wrong counter costs no
// points. It is reported as a remark, for readers who want to use the figures of the
// node.
//
// Counters are compared only if they must match: no node failed or recovered,
// since it may then restart its counters; the bank was reset before the set; every node
// answered and reports counters; and they are not all zero. Nodes may count more answers
// than the driver received, because an answer can be lost and requested again, but never
// more than the driver sent.
func (f *Evidence) counters() []finding.Finding {
	if f.Set.StartBalances != nil || len(f.Set.Crashed) > 0 || len(f.Set.Problems) > 0 {
		return nil
	}
	// A node may count moves of items as transactions, or not.
	if slices.ContainsFunc(f.Set.Set.Commands, func(c testset.Command) bool { return c.Marker() || c.Step != nil || c.Kind == testset.Move }) {
		return nil
	}
	var reported record.Counters
	counted := map[outcome.Outcome]*uint64{outcome.Committed: &reported.Committed, outcome.InsufficientFunds: &reported.InsufficientFunds, outcome.Aborted: &reported.Aborted}
	for _, nodes := range f.Index.NodesOfCluster {
		for _, s := range nodes {
			if s.Counters == nil || !s.Complete() {
				return nil
			}
			for o, sum := range counted {
				*sum += count(s, o)
			}
			reported.Reads += s.Counters.Reads
			reported.Slowest = max(reported.Slowest, s.Counters.Slowest)
			reported.LockHeld = max(reported.LockHeld, s.Counters.LockHeld)
		}
	}
	if reported == (record.Counters{Slowest: reported.Slowest, LockHeld: reported.LockHeld}) {
		return nil // all counters are zero
	}
	var remarks []finding.Finding
	remark := func(what, want, got, format string, args ...any) {
		c := finding.New(kindCounters, result.Pass, finding.Words("%s", want), finding.Words("%s", got), format, args...).Titled("%s", what)
		c.Remark = true
		remarks = append(remarks, c)
	}
	for _, o := range []outcome.Outcome{outcome.Committed, outcome.InsufficientFunds, outcome.Aborted} {
		received, sent, sure := f.answered(o)
		reported, name := *counted[o], "performance "+string(o)
		switch {
		case reported < received:
			remark(name, fmt.Sprintf(">=%d", received), fmt.Sprint(reported),
				"the nodes together count %d answers %s (Performance), but the client received %d: the counters are wrong%s", reported, o, received, f.countsByNode(o))
		case sure && reported > sent:
			remark(name, fmt.Sprintf("<=%d", sent), fmt.Sprint(reported),
				"the nodes together count %d answers %s (Performance), but the client sent at most %d requests that can have this outcome: the counters are wrong%s", reported, o, sent, f.countsByNode(o))
		}
	}
	took := f.Set.Ended - f.Set.Started
	for _, k := range []struct {
		what     string
		reported time.Duration
	}{{"latency", time.Duration(reported.Slowest)}, {"lock hold", time.Duration(reported.LockHeld)}} {
		if took > 0 && k.reported > took+took/10+clockSlack {
			remark("performance "+k.what, "<="+took.Round(time.Millisecond).String(), k.reported.String(),
				"a node reports a maximum %s of %s (Performance), but the whole set, reset included, took %s", k.what, k.reported, took.Round(time.Millisecond))
		}
	}
	return remarks
}

// clockSlack is the tolerated difference between the clocks of a node and of the test
// driver over a set, in addition to a tenth of its duration.
const clockSlack = 100 * time.Millisecond

// answered counts the calls that were answered with an outcome, and the requests that
// were sent for them. sure is false if more requests may have been sent than are
// recorded.
func (f *Evidence) answered(o outcome.Outcome) (received, sent uint64, sure bool) {
	sure = true
	for i := range f.Set.Calls {
		c := &f.Set.Calls[i]
		if c.Resolved || !c.Outcome.Definite() {
			sure = false // answered late, or to Resolve
			continue
		}
		if c.Outcome == o {
			received++
		}
		// An aborted transfer may be sent again and end with another outcome.
		if c.Outcome == o || o == outcome.Aborted && c.Kind != "read" {
			sent += uint64(max(c.Attempts, 1))
		}
	}
	return received, sent, sure
}

// count returns how many answers with an outcome a node has counted.
func count(s *record.Node, o outcome.Outcome) uint64 {
	switch o {
	case outcome.Committed:
		return s.Counters.Committed
	case outcome.InsufficientFunds:
		return s.Counters.InsufficientFunds
	}
	return s.Counters.Aborted
}

// countsByNode lists how many answers with an outcome each node counts: "; n1: 3, n4:
// 2".
func (f *Evidence) countsByNode(o outcome.Outcome) string {
	var parts []string
	for _, nodes := range f.Index.NodesOfCluster {
		for _, s := range nodes {
			if n := count(s, o); n > 0 {
				parts = append(parts, fmt.Sprintf("%s: %d", s.ID, n))
			}
		}
	}
	if len(parts) == 0 {
		return ""
	}
	return "; " + strings.Join(parts, ", ")
}
