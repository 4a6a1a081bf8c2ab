package schedule

import "cmp"

// hop is a link that the messages of a transfer take.
type hop struct {
	in *shard // nil between clusters
	// held is the link, and through the part of it on which the transfer goes on.
	held, through string
}

// stoppedTransfer is a transfer that waits at the last of its hops.
type stoppedTransfer struct {
	from, to account
	hops     []hop
}

// crossings returns the number of its hops between clusters, which come first.
func (t stoppedTransfer) crossings() (n int) {
	for n < len(t.hops) && t.hops[n].in == nil {
		n++
	}
	return n
}

const (
	maxCrossings = 4 // prepare, vote, decision and acknowledgement
	roundHops    = 3
)

// stopTransfers starts a transfer in most clusters, and stops each after a random number of messages. They advance
// together, before the timeouts of the bank expire. No cluster is held within until all have made their crossings.
func (h *history) stopTransfers() {
	h.stopped = nil
	senders, within := h.rng.Perm(len(h.shards)), pick(h, 0, .4, .8)
	for _, i := range senders[:min(len(senders), pick(h, 2, 3, 3))] {
		from, to := h.shards[i], h.shards[i]
		if h.chance(h.cross) { // in a ring, each has a link to itself
			to = h.shards[(i+1)%len(h.shards)]
		}
		t := stoppedTransfer{account{from, h.freshItem(from)}, account{to, h.freshItem(to)}, h.hops(from, to, within)}
		h.stopped = append(h.stopped, t)
	}
	h.advanceStopped(withinMessage)
}

// advanceStopped starts the transfers that are to be stopped, and brings each to its last hop. limit is that of the
// wait for a hop.
func (h *history) advanceStopped(limit string) {
	for step := -maxCrossings; step < roundHops; step++ {
		var waits []string
		for _, t := range h.stopped {
			if at := t.crossings() + step; at >= 0 && at < len(t.hops) {
				h.stopAt(t, at)
				waits = append(waits, awaitHeld(t.hops[at].held)+limit)
			}
		}
		h.add(waits...)
	}
}

// hops returns some messages between two clusters. With a probability, some follow within the one that they have
// reached.
func (h *history) hops(at, other *shard, within float64) []hop {
	if at == other {
		return h.hopsAfter(0, at, other, within)
	}
	return h.hopsAfter(pick(h, 0, 1, 1, 2, 2, 2, 3, 3, 3, 3, maxCrossings), at, other, within)
}

// hopsAfter is hops with a given number of messages between the clusters, if these are two.
func (h *history) hopsAfter(crossings int, at, other *shard, within float64) (hops []hop) {
	if at != other {
		for range crossings {
			link := at.cluster + " > " + other.cluster
			hops = append(hops, hop{held: link, through: link})
			at, other = other, at
		}
	}
	if at.nodes == 1 || hops != nil && !h.chance(within) {
		return hops
	}
	round := h.round(at, pick(h, at.cluster, h.follower(at)))
	return append(hops, round[:1+h.rng.IntN(len(round))]...)
}

// round returns the hops of an entry that reaches some nodes: its proposal, their replies, and the word that it is
// chosen.
func (h *history) round(s *shard, reached string) []hop {
	leader := h.leading(s)
	proposals := hop{s, leader + " > " + s.cluster, leader + " > " + reached}
	replies := hop{s, s.cluster + " > " + leader, s.cluster + " > " + leader}
	return []hop{proposals, replies, proposals}
}

// stopAt lets a transfer go on to the hop at a position.
func (h *history) stopAt(t stoppedTransfer, at int) {
	h.holdLink(t.hops[at].in, t.hops[at].held)
	h.open[len(h.open)-1].stop = true
	if at == 0 {
		node := pick(h, "", " at "+h.leading(t.from.shard))
		transfer := h.pay(t.from, t.to, pick(h, h.tenths[:2]...))
		deadline := cmp.Or(h.within, pick(h, "", " within 1s", " within 15s"))
		h.add(transfer + node + deadline)
		return
	}
	h.pass(t.hops[at-1].through)
}

// stopElection cuts off the leader, and stops the campaign of a follower after some messages.
func (h *history) stopElection(s *shard) {
	if !s.survivesOne() || h.leading(s) != s.leader() {
		h.isolate(s)
		return
	}
	candidate := h.follower(s)
	out, back := candidate+" > "+s.followers(), s.followers()+" > "+candidate
	h.holdLink(s, s.leader()+" | "+s.cluster)
	h.holdLink(s, candidate+" | "+s.followers())
	h.revive(s)
	campaign := func() {
		h.add(awaitHeld(out) + withinElection)
		for range pick(h, 0, 1, 2, 2, 2, 3, 4, 5) {
			h.add(hold(back), release(out), awaitHeld(back)+withinMessage)
			out, back = back, out
		}
		for _, item := range h.contested(s) {
			h.add(read(item) + " at " + candidate + " within 1s")
		}
		h.add(h.transfer(s, h.receiving(s), h.tenths) + " at " + candidate + h.deadline())
		if !h.forgets {
			h.add("Resend(" + s.cluster + ") at " + candidate + h.deadline())
		}
	}
	h.elections = append([]func(){campaign}, h.elections...) // a request for votes does not wait long
}

// contested returns the items of a cluster that its latest and the stopped transfers name.
func (h *history) contested(s *shard) []string {
	items := []string{s.used[0]}
	for _, t := range h.stopped {
		if t.from.shard == s && t.from.name != items[0] {
			items = append(items, t.from.name)
		}
	}
	return items
}
