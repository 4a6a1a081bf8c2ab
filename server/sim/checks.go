package sim

import (
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/replica"
	"paxbank/server/twopc"
)

// Checks of one node after every step.

// observe is called by the core for every entry that it applies.
func (n *node) observe(e *bank.Entry, effect bank.Effect) {
	if e.Index <= n.lastApplied {
		n.w.fail("apply order", "%s applies index %d after %d", n.name, e.Index, n.lastApplied)
	}
	n.lastApplied, n.observed = e.Index, true
	var digest uint64
	digest, n.buf = digestEntry(e, effect, n.buf)
	kept := applied{entry: *e, effect: effect}
	kept.entry.Ended = append([]ids.Txn(nil), e.Ended...)
	n.w.trace.add("apply", n.id, 0, kept, digest)
	if n.epoch.model.apply(n.w.now, n.cluster, n.name, e, effect, digest) {
		n.w.cov.add("entry", entryName(e)+" "+effect.String())
		if n.epoch == n.w.epoch {
			n.w.entryApplied(n.cluster, e, effect)
		}
		n.checkChosen(e.Index)
	}
}

// checkPersisted checks that everything a message promises is on disk when it is
// sent.
func (n *node) checkPersisted(m any) {
	w := n.w
	if w.opt.sabotage != sabotageNone {
		return // other checks have to detect it
	}
	var ballot ids.Ballot
	upTo := uint64(0)
	switch m := m.(type) {
	case *paxos.Prepare:
		ballot = m.Ballot
		n.epoch.requested[n.cluster][m.Ballot] = m.FirstIndex
	case *paxos.Promise:
		ballot = m.Ballot
		n.checkPromise(m)
	case *paxos.Accept:
		ballot = m.Ballot
		views := n.epoch.views[n.cluster]
		if first, ok := views[m.Ballot]; ok && first != m.ViewFirst {
			w.fail("persist before promise", "%s sends %s with the first index %d, and before with %d", n.name, m.Ballot, m.ViewFirst, first)
		}
		views[m.Ballot] = m.ViewFirst
	case *paxos.Accepted:
		ballot = m.Ballot
		// An index below the view acknowledges nothing.
		if first, ok := n.epoch.views[n.cluster][m.Ballot]; ok && m.UpTo >= first {
			upTo = m.UpTo
		}
	default:
		return
	}
	if n.disk.promised.Less(ballot) || n.disk.last < upTo {
		w.fail("persist before promise", "%s sends %s, but on its disk are promise %s and entries up to %d",
			n.name, describe(m), n.disk.promised, n.disk.last)
	}
}

// firstPrepare is the age of a request in its first TwoPCPrepare, and the oldest
// call that waited for it then.
type firstPrepare struct {
	age  ids.Age
	call uint64
}

// checkWaitDie checks the rules that prevent deadlock and starvation: a request
// keeps its age in every attempt of its leader, and no prepare waits for an older
// transaction that has been undecided for StarvationDelay.
func (n *node) checkWaitDie(m any) {
	if move, ok := m.(*twopc.TwoPCMoveRequest); ok {
		m = asPrepare(move)
	}
	switch m := m.(type) {
	case *twopc.TwoPCPrepareRequest:
		// As long as this call is open, the request is the same.
		before, known := n.prepares[m.Txn.Request]
		if known && n.take(before.call, false) != nil {
			if before.age != m.Age {
				n.w.fail("wait-die", "%s gives %s the age %v, and before %v", n.name, m.Txn.Request, m.Age, before.age)
			}
			return
		}
		for _, s := range n.openCalls {
			// A call that arrived in this step may have started a new request with the
			// same id.
			if s.request.id == m.Txn.Request && !s.resolve && s.arrived+1 < n.steps {
				n.prepares[m.Txn.Request] = firstPrepare{m.Age, s.call}
				return
			}
		}
	case *twopc.TwoPCPrepareReply:
		log := &n.epoch.model.logs[n.cluster]
		ask, ok := n.epoch.locks.prepares[m.Txn]
		seq, held := log.undecided[ask.Transfer.To]
		// A node that is behind, or was deposed in this step, can take another
		// transaction for the holder.
		status := n.core.Status()
		if m.Reason != twopc.ReasonWaiting || !ok || !held || !status.Ready || status.Applied < log.high {
			return
		}
		p := log.prepared[seq]
		if !p.Age.Older(ask.Age) || p.Txn.Request == m.Txn.Request {
			return
		}
		if !n.epoch.locks.decided[p.Txn] && n.lockedFor(p.Txn) >= n.w.plan.limits.StarvationDelay {
			n.w.fail("wait-die", "%s lets %s of age %v wait for item %d, which the older undecided %s of age %v holds",
				n.name, m.Txn, ask.Age, ask.Transfer.To, p.Txn, p.Age)
		}
	}
}

// lockedFor returns how long a transaction has held its lock at this node, or 0.
func (n *node) lockedFor(txn ids.Txn) ids.Duration {
	for _, lock := range n.core.Locks() {
		if lock.Txn == txn {
			return ids.Duration(n.clock.local(n.w.now) - lock.Since)
		}
	}
	return 0
}

// check compares the replica with the reference model after a step.
func (n *node) check(f *replica.Effects) {
	w := n.w
	if len(f.Records) > 0 && f.Write == 0 || len(f.Records) == 0 && f.Write != 0 {
		w.fail("effects", "%d records in write %d", len(f.Records), f.Write)
	}
	n.noteLeadership(f)
	n.checkOwnDisk(f)
	n.checkQuorumHeard()
	if !n.observed && w.steps%16 != 0 {
		return
	}
	n.checkState()
}

// noteLeadership records when the node becomes leader, and when it begins to serve.
func (n *node) noteLeadership(f *replica.Effects) {
	for i := range f.Records {
		if f.Records[i].NewView && f.Records[i].Ballot.Node == n.id {
			n.leadsSince, n.readySince = n.w.now, 0
		}
	}
	if n.leadsSince != 0 && n.readySince == 0 && n.core.Status().Ready {
		n.readySince = n.w.now
	}
}

// overstays reports whether the node leads although it has a reason to step down. Until it
// serves, its election may have backed off.
func (n *node) overstays() bool {
	l := &n.w.plan.limits
	due := n.readySince + ids.Time(2*l.HeartbeatEvery)
	if n.readySince == 0 {
		due = n.leadsSince + ids.Time(2*maxBackoff+l.ElectionMin)
	}
	return n.w.now > due && n.core.Status().Leader == n.id
}

// writeTimes measures the writes of a process on its own clock.
type writeTimes struct {
	last, durable uint64
	since         ids.Time // of the wait for the next write to finish
	longest       ids.Duration
}

func (t *writeTimes) step(now ids.Time, durable, write uint64) {
	if durable > t.durable {
		t.longest = max(t.longest, ids.Duration(now-t.since))
	}
	if durable > t.durable || durable == t.last {
		t.since = now
	}
	t.last, t.durable = max(t.last, write), durable
}

// checkOwnDisk checks that a leader does not rely on a disk that hangs: its queue is
// bounded, and it steps down.
func (n *node) checkOwnDisk(f *replica.Effects) {
	w, l := n.w, &n.w.plan.limits
	if n.disk.since == 0 || w.opt.sabotage != sabotageNone {
		return
	}
	for i := range f.Records {
		r := &f.Records[i]
		if r.Kind == paxos.RecordFrame && r.Ballot.Node == n.id && r.ViewFirst != 0 && !r.NewView &&
			r.First > max(n.disk.last, r.ViewFirst-1)+l.MaxInFlight {
			w.fail("bounded", "%s writes entries from %d on, but its disk has only those up to %d; at most %d may wait for it",
				n.name, r.First, n.disk.last, l.MaxInFlight)
		}
	}
	// Twice the election timeout or three slow writes, on a clock that may be slow; and what a
	// node gets that was not scheduled in time.
	limit := max(2*l.ElectionMin, 3*n.writes.longest) + l.ElectionMin/2 + l.HeartbeatEvery + 100*millisecond
	since := max(n.disk.since, n.stalledUntil)
	if w.now-since < ids.Time(limit) {
		return
	}
	w.cov.add("disk", "hung for long")
	if n.overstays() {
		w.fail("hung disk", "%s still leads, but its disk has not finished a write for %s", n.name, seconds(ids.Duration(w.now-since)))
	}
}

// checkQuorumHeard checks that a leader to which no majority has sent anything for long
// steps down.
func (n *node) checkQuorumHeard() {
	w, l := n.w, &n.w.plan.limits
	// A node that was not scheduled in time waits for one more answer.
	limit := ids.Time(2*l.ElectionMin + l.HeartbeatEvery)
	if w.now-max(n.leadsSince, n.stalledUntil) < limit {
		return
	}
	members, heard := w.clusters[n.cluster], 1
	for _, m := range members {
		if m != n && w.now-n.heard[m.id-1] < limit {
			heard++
		}
	}
	if 2*heard <= len(members) && n.overstays() {
		w.fail("leadership", "%s still leads, but only %d of %d nodes have sent it anything for %s", n.name, heard-1, len(members), seconds(ids.Duration(limit)))
	}
}

func (n *node) checkState() {
	s := n.core.Status()
	t := &n.epoch.model.logs[n.cluster]
	n.epoch.model.checksum(n.cluster, n.name, s.Applied, s.Checksum)
	if s.Applied < t.high {
		return
	}
	balances := n.core.Balances(true)
	if len(balances) < len(t.balances) {
		n.w.fail("one owner", "%s has %d items; by the log %s has %d", n.name, len(balances), n.epoch.model.name(n.cluster), len(t.balances))
	}
	for _, b := range balances {
		want, ok := t.balances[b.Item]
		switch {
		case b.Balance < 0:
			n.w.fail("no overdraft", "%s has %d on item %d", n.name, b.Balance, b.Item)
		case !ok:
			n.w.fail("one owner", "%s of %s has item %d of another cluster", n.name, n.w.plan.topology.Clusters[n.cluster].ID, b.Item)
		case want != b.Balance:
			n.w.fail("money", "%s has %d on item %d after index %d; by the log it is %d", n.name, b.Balance, b.Item, s.Applied, want)
		}
	}
}
