package schedule

// These stories decide who campaigns, who votes, and what each of them knows. Random faults rarely do: with all nodes
// up, a right candidate mostly wins first, and covers for what another would have done wrong.

// bareMajority is a way to leave a cluster with two nodes. The keeper has the latest transfer, and the laggard lacks it.
type bareMajority struct {
	leaderKeeps                     bool // otherwise the keeper is a follower
	keeperRestarts, laggardRestarts bool
}

var bareMajorities = []bareMajority{
	{leaderKeeps: true}, {keeperRestarts: true}, {leaderKeeps: true, keeperRestarts: true},
	{keeperRestarts: true, laggardRestarts: true}, {}, {leaderKeeps: true, laggardRestarts: true},
}

// leaveBareMajorities is the nth story in which the laggard campaigns first. The keeper has to refuse it, lead, and bring
// it up to date.
func (h *history) leaveBareMajorities(nth int) {
	for _, s := range h.shards {
		h.add(hold(s.firstFollower()+" | "+s.cluster), s.lastingTransfer())
	}
	h.add(written)
	var restarts []string
	for i, s := range h.shards {
		way := bareMajorities[(nth*len(h.shards)+i)%len(bareMajorities)]
		keeper, lost := s.secondFollower(), s.leader()
		if way.leaderKeeps {
			keeper, lost = lost, keeper
		}
		h.add("Kill(" + lost + ")")
		if h.restarts && way.laggardRestarts {
			restarts = append(restarts, "Restart("+s.firstFollower()+")")
		}
		if h.restarts && way.keeperRestarts {
			restarts = append(restarts, "Restart("+keeper+")")
		}
	}
	h.add("Wait(2.5s)") // until leaders resign, and followers campaign
	h.add(restarts...)
	h.add("Drop")
	h.forgets = true // a resend would execute a lost transfer
}

// uniteUnequalLogs leaves the election to a node with a long log of an old term, and one with a short log of a new one.
func (h *history) uniteUnequalLogs() {
	const loneEntries = 4
	for _, s := range h.shards {
		h.add(hold(s.leader() + " | " + s.cluster))
		for range loneEntries {
			h.add(h.pay(h.spare(s), account{s, s.other}, 1) + " at " + s.leader() + " within 1s")
		}
	}
	for _, s := range h.shards {
		h.add(awaitElection(s.cluster), s.lastingTransfer(), "Kill("+s.successor()+")")
	}
	h.add("Drop")
}

// overlapLeaders is the nth story that uses a leader that has not yet noticed its successor, before or after it reaches
// a voter again. One follower is cut off earlier, so that the election ends before the leader resigns. That leaves no
// time to wait for another cluster.
func (h *history) overlapLeaders(nth int) {
	for i, s := range h.shards {
		h.add(hold(s.leader()+" | "+s.secondFollower()), "Wait(700ms)", hold(s.leader()+" | "+s.cluster))
		h.add(awaitElection(s.followers()), start(s.item, s.other, 1)+" at "+s.successor(), "Wait(answer) within 1s")
		if (nth+i)%2 == 0 { // not always, since a read may take the place in the log that the transfer is to contest
			h.add(read(s.item) + " at " + s.leader())
		}
		h.add(release(s.leader()+" | "+s.cluster+".others"), "Wait(200ms)", start(s.other, s.item, 2)+" at "+s.leader())
	}
	h.forgets = true // a resend would bring the other nodes what only the deposed leader has executed
}

// restartVoters lets the nodes that have just elected a successor meet the old leader with only what their disks have.
func (h *history) restartVoters() {
	for _, s := range h.shards {
		h.add(hold(s.leader() + " | " + s.cluster))
	}
	for _, s := range h.shards {
		use := func(node string) {
			h.add(h.transfer(s, s, h.tenths[:2])+" at "+node+" within 1s", "Wait(answer) within 1s")
		}
		h.add(awaitElection(s.cluster))
		use(s.successor())
		h.add("Freeze("+s.successor()+")", "Restart("+s.cluster+".others)")
		use(s.leader())
	}
	h.add(idle)
}
