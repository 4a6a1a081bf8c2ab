package sim

import (
	"slices"

	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/replica"
)

// Checks of what requires a majority: choosing an entry, and serving a read.

// acceptance lists the nodes that have an index on disk, accepted at a ballot.
type acceptance struct {
	ballot ids.Ballot
	nodes  []ids.Node
}

// acceptances are those of one cluster's log in one epoch, by index. They are never
// removed: an entry that is overwritten later was accepted all the same.
type acceptances map[uint64][]acceptance

func (a acceptances) add(index uint64, b ids.Ballot, n ids.Node) {
	for i := range a[index] {
		if x := &a[index][i]; x.ballot == b {
			if !slices.Contains(x.nodes, n) {
				x.nodes = append(x.nodes, n)
			}
			return
		}
	}
	a[index] = append(a[index], acceptance{b, []ids.Node{n}})
}

// newDisk gives the node an empty disk. Its frames count as accepted in epoch e once it
// votes.
func (n *node) newDisk(e *epoch) {
	accepted := e.accepted[n.cluster]
	d := &disk{w: n.w, number: n.w.rng.Uint64()>>1 + 1}
	d.onFrame = func(r *paxos.Record) {
		for i := r.First; i <= r.Last && d.votes; i++ {
			accepted.add(i, r.Ballot, n.id)
		}
	}
	n.disk = d
}

// countStored counts what a node has stored before it began to vote. No leader of an
// earlier ballot counts it any more, and a frame of such a leader can still be on disk when
// the NEW-VIEW that made it void was dropped after a checkpoint.
func (n *node) countStored() {
	st, err := paxos.Replay(n.disk.synced)
	if err != nil {
		n.w.fail("replay", "the disk of %s cannot be read: %v", n.name, err)
	}
	for i := range st.Entries {
		if e := &st.Entries[i]; e.Ballot == st.Promised || e.Index <= st.Commit {
			n.epoch.accepted[n.cluster].add(e.Index, e.Ballot, n.id)
		}
	}
}

// found makes the node's disk a founder of a new bank, by the word of an operator.
func (n *node) found() {
	n.disk.store([]paxos.Record{paxos.Founder(paxos.Disk{Node: n.id, Number: n.disk.number})})
	n.disk.before = nil // it cannot lose this: no write came before
}

// checkChosen checks that an entry that is applied for the first time was accepted
// by a majority at one ballot, and is on the disks of all of them.
func (n *node) checkChosen(index uint64) {
	if n.acceptsLoss && !n.disk.votes {
		return // by the word of the operator
	}
	for _, m := range n.w.clusters[n.cluster] {
		if m.epoch == n.epoch && m.caughtUpAfterLoss() {
			m.countStored()
		}
	}
	members, most := len(n.w.clusters[n.cluster]), 0
	for _, a := range n.epoch.accepted[n.cluster][index] {
		most = max(most, len(a.nodes))
	}
	if 2*most <= members && n.w.opt.sabotage == sabotageNone {
		n.w.fail("durability", "%s applies index %d, which at most %d of %d disks have accepted at one ballot", n.name, index, most, members)
	}
}

// caughtUpAfterLoss reports whether a founder has the survivor's log on its disk, and does not
// report its vote yet. Its answers leave when the write is synced, before its next step.
func (n *node) caughtUpAfterLoss() bool {
	d := n.disk
	if d.votes || d.givenUp || generationOf(d.promised) == 0 {
		return false
	}
	st, err := paxos.Replay(d.synced)
	return err == nil && st.Begin > 0 && st.Commit >= st.Begin && slices.Contains(st.Founders, paxos.Disk{Node: n.id, Number: d.number})
}

// checkPromise checks that a PROMISE contains every entry that its sender and a
// majority have accepted, from the index that the candidate asked for. The next
// leader learns only from its promises what is chosen.
func (n *node) checkPromise(m *paxos.Promise) {
	if n.w.opt.sabotage != sabotageNone {
		return // its disk does not have what it reported
	}
	told := map[uint64]ids.Ballot{}
	list, err := paxos.DecodeAccepted(m.Accepted)
	if err != nil {
		n.w.fail("promise", "%s promises %s with entries that cannot be read: %v", n.name, m.Ballot, err)
	}
	for i := range list {
		told[list[i].Index] = list[i].Ballot
	}
	members, accepted := len(n.w.clusters[n.cluster]), n.epoch.accepted[n.cluster]
	for index := max(m.CommitIndex+1, n.epoch.requested[n.cluster][m.Ballot]); index <= n.disk.last; index++ {
		for _, a := range accepted[index] {
			if 2*len(a.nodes) > members && slices.Contains(a.nodes, n.id) && a.ballot.Less(m.Ballot) && told[index].Less(a.ballot) {
				n.w.fail("promise", "%s promises %s without index %d, which it and %d others of %d have accepted at %s",
					n.name, m.Ballot, index, len(a.nodes)-1, members, a.ballot)
			}
		}
	}
}

// deposedBallot returns the node's ballot if it is certain that no leadership round
// at it can be confirmed any more, because too many nodes have promised a higher
// one. Otherwise it returns zero.
func (n *node) deposedBallot() ids.Ballot {
	ballot := n.core.Status().Ballot
	members, left := n.w.clusters[n.cluster], 0
	for _, m := range members {
		if m.epoch != n.epoch {
			return ids.Ballot{} // a reset is in progress and empties the disks
		}
		if !ballot.Less(m.disk.promised) {
			left++
		}
	}
	if 2*left > len(members) {
		return ids.Ballot{}
	}
	return ballot
}

// checkReadLeadership checks that a read was served by a node that could still be
// leader when the read arrived.
func (n *node) checkReadLeadership(s *send, a *replica.Answer) {
	if a.Outcome == bank.OutcomeCommitted && !s.deposed.IsZero() && s.deposed == n.core.Status().Ballot {
		n.w.fail("leadership round", "%s serves at ballot %s what it was asked when no majority could follow it any more: %s",
			n.name, s.deposed, s.request)
	}
}
