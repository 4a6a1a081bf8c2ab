package bench

import (
	"cmp"
	"fmt"

	"paxbank/client/internal/support/figure"
)

// The default load finds the peak of a fast bank, and drowns an ordinary one. So where the user has named no load,
// a run that the bank did not bear is measured again with fewer operations in flight.

// drownedShare is the share of lost operations from which on a bank is far beyond its limit.
const drownedShare = 0.1

// choosesLoad reports whether the load is left to paxbank. Failed nodes lose operations under any load.
func (c *Command) choosesLoad() bool {
	return c.Clients == nil && c.Inflight == nil && c.Rate == 0 && len(c.Fail) == 0
}

// lostShare returns the share of a run's operations that a lower load might have saved.
func (r *Run) lostShare(l *load) float64 {
	lost := r.Counts.Unavailable + r.Counts.Unknown
	if l.mix.Uniform() { // other workloads are meant to have conflicts
		lost += r.Counts.Aborted
	}
	return float64(lost) / float64(max(r.Due, 1))
}

// lowered returns how many operations should be in flight instead of those of this run, or 0 if the run stands.
// A bank that was found wrong gets no second try.
func (r *Run) lowered(l *load) int {
	slots := min(l.slots(), cmp.Or(int(l.transactions), l.slots()))
	lost := r.lostShare(l)
	// In a short window, all slots may still be taken by the warm-up.
	stalled := r.Due == 0
	switch {
	case r.Verdict == Fail || slots == 1:
		return 0
	case lost > drownedShare || stalled:
		return max(slots/16, 1)
	case r.Verdict != Pass && lost > 1-minCommittedShare:
		return max(slots/4, 1)
	}
	return 0
}

// lowerLoad changes the plan if the bank has not borne the load of a run, and reports whether it did.
func (p *point) lowerLoad(run *Run) bool {
	l, s := &p.plan.load, &p.plan.settings
	slots := run.lowered(l)
	if slots == 0 || run.cutOff || !p.command.choosesLoad() {
		return false
	}
	before := l.slots()
	l.clients = min(l.clients, slots)
	l.inflight = slots / l.clients
	s.Clients, s.Inflight, s.LoweredFrom = l.clients, l.inflight, cmp.Or(s.LoweredFrom, before)
	p.env.Progress("")
	fmt.Fprintf(p.env.Stderr, "%s operations in flight overloaded the bank: only %s committed in time.\nMeasuring again with %s in flight.\n",
		figure.Count(int64(before)), figure.Count(run.Counts.Committed), figure.Count(int64(l.slots())))
	return true
}
