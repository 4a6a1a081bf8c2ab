package harness

import (
	"errors"

	"paxbank/client/internal/judge"
	"paxbank/client/internal/measuring/pace"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/runner"
)

// smallSet is the number of commands up to which the throughput of a set says nothing about a bank.
const smallSet = 100

// overlaps reports whether a run may execute several sets at a time on further nodes. It begins to once the
// first nodes have run a set, so never with a console, which has planOverlap.
func (o *Options) overlaps(p *plan.Plan) bool {
	// The first two sets always follow each other on the same nodes, which tests the reset.
	return o.Overlap && len(p.Sets) > 2 && !p.KeepState && o.Before == nil && !o.Once &&
		!o.Attach && o.Sandbox == nil
}

// runsAlone reports whether the set at position i needs the machine to itself. stalled: the bank
// has let a set wait for timeouts, so its speed is of interest only where a test set asks for it.
func runsAlone(p *plan.Plan, i int, stalled bool) bool {
	set, limit := &p.Sets[i], smallSet
	if stalled {
		limit = record.TraceLimit
	}
	return i == 0 || len(set.Commands) > limit || set.Topology != p.Sets[0].Topology || timed(p, i)
}

// manyMidflight reports whether more sets have mid-flight commands than run at a time.
func manyMidflight(sets []plan.Set) bool {
	n := 0
	for i := 0; i < len(sets) && n <= maxMidflight; i++ {
		if sets[i].Midflight() {
			n++
		}
	}
	return n > maxMidflight
}

// timed reports whether the expected file measures the set at position i.
func timed(p *plan.Plan, i int) bool {
	return pace.Expected(p.Expected, p.Sets[i].Number)
}

// endsOverlap reports whether a try shows that sets are not independent on this bank: what a set
// comes to depends on the nodes that it gets.
func endsOverlap(t *try) bool { return t.failed != nil || judge.NeedsSetsBefore(&t.verdict) }

// missedSituation reports whether a mid-flight set has passed without the fault that it was written for.
func missedSituation(t *try) bool {
	return t.verdict.Verdict == judge.Pass && t.set.Midflight != nil && t.set.Midflight.Missed != ""
}

// void reports whether a try on further nodes says nothing about its set. New nodes may have failed
// because others run, and only the first nodes have seen enough to tell that no set can pass.
func void(t *try, newNodes bool) bool {
	_, obstacle := errors.AsType[*runner.ObstacleError](t.failed)
	return obstacle || newNodes && t.failed != nil
}
