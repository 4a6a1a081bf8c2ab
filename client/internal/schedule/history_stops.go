package schedule

// hop is a link that the messages of a transfer take.
type hop struct {
	in *shard // nil between clusters
	// held is the link, and through the part of it on which the transfer goes on.
	held, through string
}

// stoppedTransfer is a transfer that waits at the last of its hops.
type stoppedTransfer struct {
	from, to *shard
	hops     []hop
}

// stopTransfers starts a transfer in some clusters, and stops each after a random number of messages. All reach
// their stops together, before the timeouts of the bank expire.
func (h *history) stopTransfers() {
	var transfers []stoppedTransfer
	longest := 0
	senders := h.rng.Perm(len(h.shards))
	for _, i := range senders[:min(len(senders), pick(h, 1, 2, 3, 3))] {
		t := stoppedTransfer{from: h.shards[i], to: h.shards[i]}
		if h.chance(h.cross) { // in a ring, each has a link to itself
			t.to = h.shards[(i+1)%len(h.shards)]
		}
		t.hops = h.hops(t.from, t.to)
		transfers, longest = append(transfers, t), max(longest, len(t.hops))
	}
	for left := longest; left > 0; left-- {
		var waits []string
		for _, t := range transfers {
			if at := len(t.hops) - left; at >= 0 {
				h.stopAt(t, at)
				waits = append(waits, awaitHeld(t.hops[at].held)+withinMessage)
			}
		}
		h.add(waits...)
	}
}

// hops returns some messages between two clusters, and then some within the one that they have reached.
func (h *history) hops(at, other *shard) (hops []hop) {
	if at != other {
		for range pick(h, 0, 1, 1, 2, 2, 2, 3, 3, 3, 4) {
			link := at.cluster + " > " + other.cluster
			hops = append(hops, hop{held: link, through: link})
			at, other = other, at
		}
	}
	if at.nodes == 1 || hops != nil && h.chance(.65) {
		return hops
	}
	leader := h.leading(at)
	proposals := hop{at, leader + " > " + at.cluster, leader + " > " + pick(h, at.cluster, h.follower(at))}
	replies := hop{at, at.cluster + " > " + leader, at.cluster + " > " + leader}
	return append(hops, []hop{proposals, replies, proposals}[:pick(h, 1, 2, 3)]...)
}

// stopAt lets a transfer go on to the hop at a position.
func (h *history) stopAt(t stoppedTransfer, at int) {
	h.holdLink(t.hops[at].in, t.hops[at].held)
	h.open[len(h.open)-1].stop = true
	if at == 0 {
		node := pick(h, "", " at "+h.leading(t.from))
		h.add(h.transfer(t.from, t.to, h.tenths[:2]) + node + pick(h, "", " within 1s", " within 15s"))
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
		h.add(read(pick(h, s.used...)) + " at " + candidate + " within 1s")
		h.add(h.transfer(s, h.receiving(s), h.tenths) + " at " + candidate + h.deadline())
		if !h.forgets {
			h.add("Resend(" + s.cluster + ") at " + candidate + h.deadline())
		}
	}
	h.elections = append([]func(){campaign}, h.elections...) // a request for votes does not wait long
}
