package sim

import (
	"fmt"
	"sort"
	"strings"

	"paxbank/server/bank"
	"paxbank/server/ids"
)

const (
	// idleTimeout: after the faults have stopped, everything has to end within this
	// time.
	idleTimeout = 90 * second
	// recoveryTime: after the faults have stopped, nodes can still detect their
	// effects for twice the election timeout, plus a second for slow clocks.
	recoveryTime = 2 * second
	// idlePoll is the interval between two checks.
	idlePoll = 50 * millisecond
)

// checkLiveness is the liveness phase. Without faults every request has to end and
// every replica has to become idle, and new requests have to succeed. Then the
// observations of the whole run are checked.
func (w *world) checkLiveness() {
	// A leader that was stalled until now can still find that it has heard no quorum
	// for too long, and step down (seed 713004).
	w.awaitIdle("the end of the faults", recoveryTime)
	w.probe()
	w.checkIdle()
	w.checkSlowMachines()
	for _, e := range w.epochs {
		w.checkOutcomes(e)
		if w.opt.sabotage != sabotageReads {
			w.checkReads(e)
		}
		w.checkHistory(e)
	}
}

// awaitIdle runs for at least the given time, and then until everything has ended.
func (w *world) awaitIdle(after string, while ids.Duration) {
	limit := w.now + ids.Time(idleTimeout)
	due := w.now + ids.Time(while)
	if while > 0 {
		w.after(while, func() {}) // ensures that there is an event at that time
	}
	issued := w.issued
	for {
		w.next()
		if w.now < due {
			continue
		}
		if issued != w.issued { // clients that were delayed by faults catch up
			issued, limit = w.issued, w.now+ids.Time(idleTimeout)
		}
		due = w.now + ids.Time(idlePoll)
		missing := w.notIdle()
		if missing == "" {
			return
		}
		if w.now >= limit {
			w.fail("liveness", "%s after %s: %s", seconds(idleTimeout), after, missing)
		}
		w.after(idlePoll, func() {}) // ensures that there is a next event
	}
}

// notIdle describes what is still in progress, or returns an empty string.
func (w *world) notIdle() string {
	if w.issued < w.plan.requests {
		return fmt.Sprintf("clients have sent %d of %d requests", w.issued, w.plan.requests)
	}
	for _, c := range w.clients {
		if len(c.open) > 0 {
			return fmt.Sprintf("%s has not ended (%d sends, resolving %v)", c.open[0], len(c.open[0].sends), c.open[0].resolving)
		}
		if c.active > 0 {
			return fmt.Sprintf("client %x still waits for a read", c.id)
		}
	}
	for c, members := range w.clusters {
		applied := ^uint64(0)
		for _, n := range members {
			if !n.up || !n.live {
				return n.name + " is not live"
			}
			s := n.core.Status()
			switch {
			case s.Joining != nil:
				return fmt.Sprintf("%s does not vote: %+v", n.name, *s.Joining)
			case s.Leader == 0:
				return fmt.Sprintf("%s has no leader: %+v", n.name, s)
			case s.Leader == n.id && !s.Ready:
				return fmt.Sprintf("%s leads but is not ready: %+v", n.name, s)
			case !s.Quiet:
				return fmt.Sprintf("%s is not idle: %+v", n.name, s)
			case s.Requests+s.Locks+s.UndoRecords+s.Prepared+s.Decided > 0:
				return fmt.Sprintf("%s has something left: %+v", n.name, s)
			case applied != ^uint64(0) && applied != s.Applied:
				return fmt.Sprintf("the replicas of %s have applied %d and %d entries", w.epoch.model.name(ids.Cluster(c)), applied, s.Applied)
			}
			applied = s.Applied
		}
	}
	return ""
}

// probe sends several requests, one after the other. Nothing can disturb them, so
// they have to succeed.
func (w *world) probe() {
	for i, c := range w.clients {
		if i == 3 {
			break
		}
		r := c.randomRequest()
		r.probe, r.ahead = true, false
		c.issue(r)
		w.awaitIdle("a request after the recovery", 0)
	}
}

// checkIdle checks the idle bank: all replicas are equal, nothing is left over, and
// the total is unchanged.
func (w *world) checkIdle() {
	t := w.epoch.model
	for c := range t.logs {
		l := &t.logs[c]
		if len(l.prepared)+len(l.undecided) > 0 {
			w.fail("clean end", "%d transactions of %s are still prepared", len(l.prepared), t.name(ids.Cluster(c)))
		}
		if len(l.decided) > 0 {
			w.fail("clean end", "%d decisions of %s were never ended", len(l.decided), t.name(ids.Cluster(c)))
		}
	}
	for _, c := range sortedCommits(t.commits) {
		if !c.acknowledged {
			w.fail("atomicity", "the participant %s never committed its P at %d", t.name(c.peer), c.peerSeq)
		}
	}
	var sum int64
	for c, members := range w.clusters {
		for i, n := range members {
			s := n.core.Status()
			if s.Applied < t.logs[c].high {
				w.fail("durability", "%s has applied %d entries; %d were applied once", n.name, s.Applied, t.logs[c].high)
			}
			n.checkState()
			if i > 0 {
				continue
			}
			for _, b := range n.core.Balances(true) {
				sum += b.Balance
			}
		}
	}
	if total := t.topology.Total(); sum != total {
		w.fail("money", "the balances add up to %d, initially %d", sum, total)
	}
	w.checkWhereabouts()
	if w.plan.faultless {
		w.checkFaultless()
	}
}

// checkFaultless: without faults every request succeeds, and the first node of each
// cluster is its only leader.
func (w *world) checkFaultless() {
	for _, r := range w.epoch.requests {
		switch {
		case r.outcome == bank.OutcomeCommitted || r.outcome == bank.OutcomeInsufficientFunds ||
			r.malformed && r.outcome == bank.OutcomeInvalid:
		default:
			w.fail("faultless run", "without faults the outcome of %s is %s", r, r.outcome)
		}
	}
	for _, members := range w.clusters {
		for _, n := range members {
			if s := n.core.Status(); s.Leader != members[0].id || n != members[0] && s.Elections > 0 || s.Elections > 1 {
				w.fail("faultless run", "without faults %s is at ballot %s with leader n%d after %d elections of its own; want n%d and one view",
					n.name, s.Ballot, s.Leader, s.Elections, members[0].id)
			}
		}
	}
}

// checkOutcomes compares the outcomes that clients received with the reference
// model.
func (w *world) checkOutcomes(e *epoch) {
	for _, r := range e.requests {
		if r.read {
			if r.probe && r.outcome != bank.OutcomeCommitted {
				w.fail("liveness", "after the recovery %s is %s", r, r.outcome)
			}
			continue
		}
		s, known := e.model.outcomes[r.id]
		if known && s.at < r.start {
			w.fail("strict serialisability", "%s took effect before it was sent", r)
		}
		if !r.done {
			continue // its client died, or the bank was reset: both outcomes are possible
		}
		switch r.outcome {
		case bank.OutcomeCommitted, bank.OutcomeInsufficientFunds:
			if !known || s.outcome != r.outcome {
				w.fail("durability", "the client received %s for %s, but by the log it is %s", r.outcome, r, s.outcome)
			}
		case bank.OutcomeUnknown:
			if !w.plan.forgets || r.probe {
				w.fail("outcome", "the client never learns the outcome of %s", r)
			}
			w.cov.add("bound", "sessions")
		default:
			if known && s.outcome != bank.OutcomeAborted && s.outcome != bank.OutcomeInvalid {
				w.fail("outcome", "the client received %s for %s, but by index %d of %s it is %s", r.outcome, r, s.index, e.model.name(s.cluster), s.outcome)
			}
			if r.probe && !r.malformed {
				w.fail("liveness", "after the recovery %s is %s", r, r.outcome)
			}
		}
	}
}

// checkReads checks strict serialisability. Every transfer takes effect at one
// point in time: that of its coordinator's C, or of its only entry. checkAnswer and
// checkOutcomes ensure that this point lies between the request and its answer. In
// the order of these points every item has one value at a time, and isolation,
// which is checked for every entry, makes this the order of every log. So a read is
// correct if the item had the returned value at some time during the read.
func (w *world) checkReads(e *epoch) {
	for _, r := range e.reads {
		h := e.model.changes[r.item]
		// The values of the item in [start, end] are those from the last change
		// before start to the last one before end. Changes at the same time are not
		// distinguished.
		first := sort.Search(len(h), func(i int) bool { return h[i].at >= r.start })
		last := sort.Search(len(h), func(i int) bool { return h[i].at > r.end })
		ok := false
		var could []string
		for _, c := range h[max(first-1, 0):last] {
			ok = ok || c.value == r.value
			could = append(could, fmt.Sprint(c.value))
		}
		if !ok {
			w.fail("strict serialisability", "a read of item %d at %s from %s to %s returned %d; its values in that time were %s",
				r.item, r.node, seconds(ids.Duration(r.start-epochStart)), seconds(ids.Duration(r.end-epochStart)), r.value, strings.Join(could, ", "))
		}
	}
}

// sortedCommits returns the commits in a deterministic order.
func sortedCommits(m map[ids.Txn]*commit) []*commit {
	txns := make([]ids.Txn, 0, len(m))
	for t := range m {
		txns = append(txns, t)
	}
	sort.Slice(txns, func(i, j int) bool { return txns[i].Compare(txns[j]) < 0 })
	out := make([]*commit, len(txns))
	for i, t := range txns {
		out[i] = m[t]
	}
	return out
}
