package schedule

import (
	"fmt"
	"slices"
)

// The commonest stories go through a few terms. In each, every cluster is disrupted, elects a leader and is used. The
// clusters keep step, so that their elections overlap, but each has a story of its own.

// written lets a node write an entry to its disk.
const written = "Wait(100ms)"

// disruption mostly ends a term of a cluster. It leaves a majority once h.elections have run.
type disruption func(*shard)

// disruptions returns the ways to end a term. Those that are listed twice come twice as often.
func (h *history) disruptions() []disruption {
	disruptions := []disruption{h.cutOffLeader, h.breakUp, h.killLeader, h.cutOffLeader, h.breakUp, h.freezeLeader}
	if h.restarts {
		disruptions = append(disruptions, h.restartSome, h.restartSome)
	}
	return disruptions
}

// changeTerms is the nth story in which the clusters have nothing to do with each other.
func (h *history) changeTerms(nth int) {
	for _, s := range h.shards {
		h.add(fmt.Sprintf("(%s, %s, 1)", s.other, s.item), "("+s.item+")")
	}
	s := h.shards[0] // this transfer is refused, and could be paid when the audit sends it again
	h.add(fmt.Sprintf("(%s, %s, %d)", s.other, s.item, max(s.balance, 1)))
	h.addTerms(pick(h, 2, 2, 3), h.firstDisruptions(nth, append(h.disruptions(), h.cutOffFollower)))
}

// interruptRing is the nth story in which each cluster's first disruption meets a transfer to the next cluster.
func (h *history) interruptRing(nth int) {
	if nth%3 == 1 {
		h.inSome(1, h.reconnectFollowers)
	}
	if h.chance(.7) {
		h.within = outlastsFaults
	}
	h.stopRing(func(from, to *shard) []hop { return h.hopsAfter(pick(h, 1, 2, 2, 3), from, to, .15) })
	if !h.forgets && h.chance(.3) {
		h.add("Resend(*)")
	}
	h.addTerms(pick(h, 1, 1, 1, 2), h.firstDisruptions(nth, h.disruptions()))
}

// stopRing starts a transfer from each cluster to the next, and brings it to the last of its hops.
func (h *history) stopRing(hops func(from, to *shard) []hop) {
	for i, from := range h.shards {
		to := h.shards[(i+1)%len(h.shards)]
		h.stopped = append(h.stopped, stoppedTransfer{h.spare(from), h.spare(to), hops(from, to)})
	}
	h.advanceStopped(withinFirstMessage)
}

// firstDisruptions deals disruptions to the clusters, so that consecutive stories begin with all of them.
func (h *history) firstDisruptions(nth int, disruptions []disruption) (dealt []disruption) {
	for i := range h.shards {
		dealt = append(dealt, disruptions[(nth*len(h.shards)+i)%len(disruptions)])
	}
	return dealt
}

// addTerms adds so many terms, and ends all faults but the deaths of nodes.
func (h *history) addTerms(terms int, first []disruption) {
	for term := range terms {
		if term > 0 && h.chance(.5) { // otherwise the nodes that were away meet the next disruption with their old logs
			h.inSome(1, h.heal)
			h.add("Wait(600ms)")
		}
		for i, s := range h.shards {
			switch {
			case term == 0:
				first[i](s)
			case !slices.Contains(h.diminished, s):
				pick(h, append(h.disruptions(), h.cutOffFollower)...)(s)
			}
		}
		h.awaitLeaders()
		for _, s := range h.shards {
			if h.chance(.6) {
				h.add("(" + s.item + ")")
			}
			h.add(fmt.Sprintf("(%s, %s, %d)", s.item, s.other, term+2))
		}
	}
	h.endFaults(func(openFault) bool { return true })
	if h.restarts && h.chance(.35) {
		h.restartAtRest()
	}
}

// restartAtRest lets the audit meet what the disks have.
func (h *history) restartAtRest() {
	h.add(idle)
	for _, s := range h.shards {
		if !slices.Contains(h.diminished, s) {
			h.add("Restart(" + pick(h, s.cluster, s.ids[0], s.ids[0]) + ")")
		}
	}
}

// awaitLeaders lets the disruptions take effect. Stopped transfers go on at once, while no node leads, or later.
func (h *history) awaitLeaders() {
	goOn := func(p float64) {
		h.endFaults(func(f openFault) bool { return f.in == nil && h.chance(p) })
	}
	if h.elections == nil {
		goOn(.4)
	} else {
		goOn(.1)
		h.add(pick(h, "Wait(2.5s)", "Wait(2.5s)", "Wait(3.5s)")) // until leaders resign
		goOn(.9)
	}
	for _, unite := range h.elections {
		unite()
	}
	h.elections = nil
	for _, s := range h.shards {
		h.add(awaitElection(s.cluster))
		h.succeeded = append(h.succeeded, s)
	}
	goOn(.6)
}

// heal ends the faults within a cluster. In the first term, those that stop a transfer stay.
func (h *history) heal(s *shard) {
	first := !slices.Contains(h.succeeded, s)
	h.endFaults(func(f openFault) bool { return f.in == s && !(f.stop && first) })
}

// addLoneEntry mostly gives a leader that reaches no follower an entry of its own.
func (h *history) addLoneEntry(s *shard) {
	if h.chance(.75) {
		h.add(h.pay(h.spare(s), account{s, s.other}, 1) + " at " + h.leading(s) + pick(h, " within 1s", " within 3s"))
	}
}

func (h *history) cutOffLeader(s *shard) {
	h.heal(s)
	h.holdLink(s, h.leading(s)+" | "+s.cluster)
	h.addLoneEntry(s)
}

// cutOffFollower lets a follower miss a term that goes on. It is away for longer than a call waits.
func (h *history) cutOffFollower(s *shard) {
	h.heal(s)
	h.holdLink(s, h.follower(s)+" | "+s.cluster)
	h.add("Wait(800ms)")
}

func (h *history) freezeLeader(s *shard) {
	h.heal(s)
	h.add("Freeze(" + h.leading(s) + ")")
	h.open = append(h.open, openFault{in: s, end: "Thaw(" + s.cluster + ")"})
}

// killLeader kills it for good, or until the next term. A node that comes back can finish what the others should have.
func (h *history) killLeader(s *shard) {
	node := h.leading(s)
	if h.heal(s); h.chance(.5) {
		h.cutOffLeader(s)
		h.add(written)
	}
	h.add("Kill(" + node + ")")
	if keepsRole := node == s.leader(); keepsRole && h.restarts && h.chance(.5) {
		h.open = append(h.open, openFault{in: s, end: "Restart(" + node + ")"})
	} else {
		h.diminished = append(h.diminished, s)
	}
}

// breakUp leaves no two nodes together, until the leader has resigned and all others have lost an election. Then the
// first leader is the only one that reaches all, or stays away.
func (h *history) breakUp(s *shard) {
	h.revive(s)
	h.holdLink(s, s.cluster+" | "+s.cluster)
	h.addLoneEntry(s)
	link := pick(h, s.leader()+" | "+s.cluster, s.leader()+" | "+s.cluster, s.followers()+" | "+s.followers())
	h.elections = append(h.elections, func() { h.add(h.ending(link)) })
}

// restartSome restarts nodes, often while the leader is cut off and knows better than their disks.
func (h *history) restartSome(s *shard) {
	if whole := !slices.ContainsFunc(h.open, func(f openFault) bool { return f.in == s }); whole && h.chance(.6) {
		h.cutOffLeader(s)
		h.add(written)
	}
	h.revive(s)
	h.add("Restart(" + pick(h, s.cluster, s.leader(), s.followers(), s.followers()) + ")")
	if away := s.leader() + " | " + s.cluster; slices.ContainsFunc(h.open, func(f openFault) bool { return f.link == away }) {
		h.add(hold(away)) // a hold ends with the process
	}
}
