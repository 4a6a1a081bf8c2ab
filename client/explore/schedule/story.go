package schedule

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/internal/topology"
)

// A story is a short history in which every command has a purpose. Most bugs need only a few steps, but in the right
// order. A story reaches them in less time than a long history, and what it finds is soon reduced.

// withinFirstMessage is enough for nodes that have just started. A story has to fail again on such nodes.
const withinFirstMessage = " within 600ms"

// outlastsFaults is a deadline for a transfer that is to go on after them.
const outlastsFaults = " within 5s"

// Extended returns the random sets of a search: mostly stories, and a History in between. It depends only on its
// arguments. Unlike those of History, its sets may change from release to release.
func Extended(bank *topology.Topology, seed uint64, number int, restarts bool) Schedule {
	h := newHistory(bank, seed, number, restarts)
	replicated := !slices.ContainsFunc(h.shards, func(s *shard) bool { return !s.survivesOne() })
	h.forgets = h.chance(.3)
	if !replicated {
		return History(bank, seed, number, restarts)
	}
	// After the opening, the kinds take turns. Long histories wait until then, since a bug that both show is better
	// found by a short story.
	at, opening := max(number-1, 0), h.opening()
	turn := at / 2
	switch {
	case at < len(opening):
		opening[at]()
	case at%2 == 0:
		h.commonStory(turn)
	case turn%4 != 0:
		return History(bank, seed, number, restarts)
	default:
		pick(h, h.rareStories()...)()
	}
	h.addAudit()
	story := h.schedule(number)
	for _, n := range bank.Nodes() {
		if h.absent != nil && !slices.Contains(h.absent, n.ID) {
			story.Live = append(story.Live, n.ID)
		}
	}
	return story
}

// opening returns the first stories of a search: the rare ones, and as many common ones. Every kind comes once before the
// common ones come again, since a first run finds most. Those with restarts come twice: the start of a process races
// with the timers of the other nodes, so one run often misses its situation.
func (h *history) opening() []func() {
	rare := h.rareStories()
	var common []func()
	for nth := range rare {
		common = append(common, func() { h.commonStory(nth) })
	}
	return slices.Concat(common[:commonKinds], rare, common[commonKinds:], h.restartStories())
}

const commonKinds = 2

// commonStory adds the nth of the stories that vary much.
func (h *history) commonStory(nth int) {
	if nth%commonKinds == 0 {
		h.changeTerms(nth / commonKinds)
	} else {
		h.interruptRing(nth / commonKinds)
	}
}

// rareStories returns the stories that vary little. Those with few elections and starts of processes come first, and
// second forms of a story come late.
func (h *history) rareStories() []func() {
	stories := []func(){
		h.opposeTransfers, h.delayReplies, h.auditUnderCuts, h.refuseRivals,
		func() { h.leaveBareMajorities(0) }, func() { h.overlapLeaders(0) }, h.uniteUnequalLogs,
	}
	stories = append(stories, h.restartStories()...)
	return append(stories, h.joinLate, func() { h.leaveBareMajorities(1) }, func() { h.overlapLeaders(1) })
}

// restartStories returns the rare stories that need a disk.
func (h *history) restartStories() []func() {
	if !h.restarts {
		return nil
	}
	return []func(){h.restartInCatchUp, h.restartVoters, h.cutPower}
}

// lastingTransfer returns one that the audit does not cancel out. A replica that has missed both must differ.
func (s *shard) lastingTransfer() string { return fmt.Sprintf("(%s, %s, 1)", s.other, s.item) }

// joinLate lets a node with an empty log and disk meet a leader of a later term.
func (h *history) joinLate() {
	for _, s := range h.shards {
		h.absent = append(h.absent, s.ids[len(s.ids)-1])
		h.add(s.lastingTransfer(), hold(s.leader()+" | "+s.cluster))
	}
	h.add("Wait(2.5s)", idle) // until leaders resign
	for _, id := range h.absent {
		if h.restarts {
			h.add("Restart(" + id + ")")
		} else {
			h.add("R(" + id + ")")
		}
	}
}

// auditUnderCuts cuts one node off from each cluster, and demands transfers of the others.
func (h *history) auditUnderCuts() {
	h.add("Wait(quiet)")
	for _, s := range h.shards {
		id := pick(h, s.ids[0], pick(h, s.ids...))
		h.add("P(" + id + " | " + strings.Join(without(s.ids, id), ", ") + ")")
	}
	for i, s := range h.shards {
		h.add(fmt.Sprintf("(%s, %s, 1)", s.other, h.shards[(i+1)%len(h.shards)].item))
	}
	h.add("H")
}

// refuseRivals stops a transfer at each of its messages in turn. Requests for its items first have to give up, and
// then others try to use what those may have freed.
func (h *history) refuseRivals() {
	from, to, third := h.shards[0], h.shards[1%len(h.shards)], h.shards[len(h.shards)-1]
	for crossings := 1; crossings < maxCrossings; crossings++ {
		t := stoppedTransfer{h.spare(from), h.spare(to), h.hopsAfter(crossings, from, to, 0)}
		h.stopped, h.within = []stoppedTransfer{t}, outlastsFaults
		h.advanceStopped(withinFirstMessage)
		for _, a := range []account{t.from, t.to} {
			remote, local := account{third, third.other}, account{a.shard, a.item}
			h.add(h.pay(remote, a, 1)+" within 1s", h.pay(local, a, 1)+" within 1s")
		}
		h.add(pick(h, "Wait(1s)", "Wait(1s)", "Wait(3s)")) // the last outlasts the usual timeouts

		const needsTransfer = 11 // tenths: the receiver can pay this only with the stopped transfer
		h.add(h.pay(t.to, account{to, to.other}, needsTransfer) + " within 1s")
		for _, a := range []account{t.from, t.to} {
			h.add(h.pay(a, account{a.shard, a.other}, 10)+" within 1s", read(a.name)+" within 1s")
		}
		h.add("Wait(deadline)", idle)
		h.episode = episode{}
	}
}

// opposeTransfers lets two transfers each lock the item that the other needs. Then it reads at a follower that lags.
func (h *history) opposeTransfers() {
	s := h.shards[0]
	a, b := h.spare(s), h.spare(h.shards[1%len(h.shards)])
	h.add(hold(a.cluster+" | "+b.cluster), h.pay(a, b, 1)+outlastsFaults, h.pay(b, a, 2)+outlastsFaults)
	h.add("Wait(quiet)", idle)
	h.add(hold(s.cluster+" > "+s.firstFollower()), s.lastingTransfer())
	h.add(read(s.item)+" at "+s.firstFollower()+" within 1s", "Wait(answer) within 1s")
}

// spare returns an item that no request has named, as long as there are any.
func (h *history) spare(s *shard) account {
	if len(s.fresh) == 0 {
		return account{s, h.someItem(s)}
	}
	item := s.fresh[0]
	s.fresh = s.fresh[1:]
	return account{s, item}
}

// delayReplies lets each leader get replies to earlier messages while no follower has its latest entry. If it takes them
// for acknowledgements, its successor lacks a transfer that was answered.
func (h *history) delayReplies() {
	for _, s := range h.shards {
		transfer := h.pay(h.spare(s), account{s, h.someItem(s)}, 1)
		h.add(hold(s.replies()), awaitHeld(s.replies())+withinFirstMessage, hold(s.proposals()))
		h.add(transfer+" at "+s.leader()+" within 1s", "Wait(100ms)", release(s.replies()), "Wait(answer)"+withinMessage)
		h.add(hold(s.replies()))
	}
	for _, s := range h.shards {
		h.add(awaitElection(s.followers()))
	}
	h.add("Drop")
	h.forgets = true // a resend would execute the lost transfer
}

// cutPower restarts all nodes while transfers wait for their decision, vote and prepare.
func (h *history) cutPower() {
	crossings := maxCrossings
	h.stopRing(func(from, to *shard) []hop {
		crossings--
		return h.hopsAfter(crossings, from, to, 0)
	})
	for _, command := range []string{"Kill", "Restart"} { // no cluster may still run when another is back
		for _, s := range h.shards {
			h.add(command + "(" + s.cluster + ")")
		}
	}
}

// restartInCatchUp restarts a follower that has heard of a new leader's log, and has yet to get what it lacks of it.
func (h *history) restartInCatchUp() {
	s := h.shards[0] // one cluster is enough, and restarts take processor time
	follower := h.follower(s)
	h.add("Kill("+follower+")", hold(follower+" > "+s.cluster), s.lastingTransfer())
	h.add("Restart("+s.leader()+")", awaitElection(s.cluster))
	h.add("Restart("+follower+")", "Wait(1s)", "Restart("+follower+")")
}
