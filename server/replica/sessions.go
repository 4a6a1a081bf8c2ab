package replica

import (
	"paxbank/server/bank"
)

const (
	// boundsEarly: the bounds of sessions are proposed when there are this many times fewer of
	// them. The entry brings all sessions into an order, which takes long if there are many.
	boundsEarly = 32
	// filterEarly is the same for the filter of forgotten clients. It comes later, because
	// it takes up to 16 MiB, but before the requests in progress
	// can make the bank forget a client.
	filterEarly = 4
)

// boundSessions proposes the bounds of sessions before they are needed. From then on the
// log decides which clients are forgotten.
func (r *Replica) boundSessions() {
	if r.sessionsAbove(boundsEarly) {
		r.proposeBounds()
	}
}

// sessionsAbove reports whether sessions or outcomes exceed their bound divided by divisor.
func (r *Replica) sessionsAbove(divisor int) bool {
	sessions, outcomes := r.bank.Sessions()
	return sessions > int(r.lim.Sessions.Sessions)/divisor || outcomes > int(r.lim.Sessions.Outcomes)/divisor
}

// proposeBounds proposes the bounds of sessions and the filter, each once.
func (r *Replica) proposeBounds() {
	if !r.lead.ready {
		return
	}
	switch {
	case r.lim.FilterPages > 0 && !r.lead.filterProposed && r.bank.CanFilter() && r.sessionsAbove(filterEarly):
		r.lead.boundsProposed, r.lead.filterProposed = true, true
		r.propose(&bank.Entry{Kind: bank.KindBounds, Bounds: r.lim.Sessions, FilterPages: r.lim.FilterPages})
	case !r.lead.boundsProposed && r.bank.Bounds() != r.lim.Sessions:
		r.lead.boundsProposed = true
		r.propose(&bank.Entry{Kind: bank.KindBounds, Bounds: r.lim.Sessions})
	}
}

// checksSince reports whether since will be checked when the next entry is applied.
func (r *Replica) checksSince() bool {
	return r.bank.Bounds() != (bank.Bounds{}) || r.lead.boundsProposed
}
