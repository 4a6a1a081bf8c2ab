package replica

import (
	"cmp"
	"slices"

	"paxbank/server/bank"
	"paxbank/server/ids"
)

// startTimeline starts the timeline of a lock. It is a part of its attempt or participation
// until that ends.
func (r *Replica) startTimeline(tl *Timeline, txn ids.Txn, role bank.Role, item int64, t ids.Transfer) {
	if r.cfg.Observer.Locked != nil {
		r.cfg.Observer.Locked(item, txn)
	}
	tl.Txn, tl.Role, tl.Item, tl.Transfer, tl.Locked = txn, role, item, t, r.now
	tl.BalanceBefore, _ = r.bank.Balance(item)
}

func (tl *Timeline) started() bool { return tl.Role != bank.RoleNone }

// timelines is a ring of the timelines that ended last.
type timelines struct {
	ring   []Timeline
	oldest int
}

// keepTimeline copies a timeline whose attempt or participation ends.
func (r *Replica) keepTimeline(tl *Timeline) {
	switch t := &r.timelines; {
	case !tl.started():
	case len(t.ring) < r.lim.MaxTimelines:
		if n := len(t.ring); n == cap(t.ring) { // in few steps, and not beyond the limit
			t.ring = slices.Grow(t.ring, min(3*n, r.lim.MaxTimelines-n))
		}
		t.ring = append(t.ring, *tl)
	case len(t.ring) > 0:
		t.ring[t.oldest] = *tl
		t.oldest = (t.oldest + 1) % len(t.ring)
	}
}

// keepOpenTimelines copies the timelines of a leadership that ends.
func (r *Replica) keepOpenTimelines() {
	for _, tl := range r.openTimelines(func(ids.Txn) bool { return true }) {
		r.keepTimeline(tl)
	}
}

// openTimelines returns the timelines of the wanted transactions in progress, oldest first.
func (r *Replica) openTimelines(wanted func(ids.Txn) bool) (open []*Timeline) {
	for txn := range r.lead.attempts.Keys() {
		if wanted(txn) {
			open = append(open, &r.lead.attempts.Get(txn).timeline)
		}
	}
	for txn := range r.lead.participations.Keys() {
		if wanted(txn) {
			open = append(open, &r.lead.participations.Get(txn).timeline)
		}
	}
	open = slices.DeleteFunc(open, func(tl *Timeline) bool { return !tl.started() })
	slices.SortFunc(open, func(a, b *Timeline) int { return cmp.Or(cmp.Compare(a.Locked, b.Locked), a.Txn.Compare(b.Txn)) })
	return open
}

// Timeline records when each step of an attempt happened at this leader, from
// taking the lock to releasing it. A zero time means that the step did not happen.
type Timeline struct {
	Txn                                          ids.Txn
	Role                                         bank.Role
	Item                                         int64
	Seq, PeerSeq                                 uint64
	Transfer                                     ids.Transfer
	Locked, PrepareSent, PrepareChosen           ids.Time
	ParticipantPrepared, DecisionChosen          ids.Time
	Acknowledged, Released                       ids.Time
	Outcome                                      string
	Reason                                       string
	BalanceBefore, BalancePrepared, BalanceAfter int64
}
