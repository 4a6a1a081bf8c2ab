package schedule

import (
	"fmt"
	"slices"
)

// fault is what happens at a point. Other requests come between begin and end.
type fault struct {
	name string
	kind string // what it has in common with those at other points and clusters
	// own: it has requests of its own, and gets no others.
	own        bool
	begin, end []string
	// target is the cluster that loses a node, if any. deposes: its leader is replaced and lives.
	target  side
	deposes bool
	// expires: the transfer needs a short deadline.
	expires bool
}

// firstFaults returns the faults that are tried at a point.
func firstFaults(p Point, restarts bool) []fault {
	if p.lacking > 0 { // it matters only to the next leader
		all := leaderFaults(p.at, restarts)
		if restarts {
			all = append(all, onlyOnDisk(p.at))
		}
		return all
	}
	all := []fault{
		{name: "messages are late", kind: "late messages"},
		{name: "messages are a second late", kind: "late messages", end: []string{"Wait(1s)"}}, // resends and inquiries begin
		{name: "messages are lost", kind: "lost messages", begin: []string{"Drop"}},
		{name: "the deadline passes", kind: "a deadline", end: []string{"Wait(deadline)"}, expires: true},
	}
	if p.at.nodes >= 3 {
		all = append(all, fault{name: "a follower of " + p.at.cluster + " is killed", kind: "a killed follower", target: p.at, begin: []string{"Kill(" + p.at.cluster + ".follower1)"}})
	}
	if restarts && p.at.nodes >= 3 {
		all = append(all, fault{name: "the followers of " + p.at.cluster + " restart", kind: "a restart", target: p.at,
			begin: []string{"Restart(" + p.at.followers() + ")", "Wait(leader " + p.at.cluster + ")"}})
	}
	if p.link == p.at.replies() && p.at.nodes >= 3 {
		all = append(all, twoCandidates(p.at))
	}
	if t := p.transfer; len(p.hops) == 0 && p.link == t.from.cluster+" > "+t.to.cluster {
		all = append(all, latePrepares(t)...)
	}
	for i := range workloads {
		all = append(all, fault{name: "messages are late, with " + workloads[i].name, kind: workloads[i].name, own: true, end: workloads[i].commands(p.transfer)})
	}
	for _, s := range p.transfer.sides() {
		all = append(all, leaderFaults(s, restarts)...)
	}
	return all
}

// leaderFaults returns the ways in which a cluster can lose its leader and keep its majority.
func leaderFaults(s side, restarts bool) (all []fault) {
	if restarts {
		all = append(all, fault{name: s.cluster + " restarts", kind: "a restart", target: s, begin: []string{"Restart(" + s.cluster + ")", "Wait(leader " + s.cluster + ")"}},
			fault{name: s.leader() + " restarts", kind: "a restart", target: s, begin: []string{"Restart(" + s.leader() + ")", "Wait(leader " + s.cluster + ")"}})
	}
	if s.nodes < 3 {
		return all
	}
	leader, elected := s.leader(), "Wait(leader "+s.followers()+")"
	isolate, ask := hold(leader+" | "+s.followers()), fmt.Sprintf("Start(%s) at %s within 1s", s.item, leader)
	return append(all,
		fault{name: leader + " is killed", kind: "a killed leader", target: s, begin: []string{"Kill(" + leader + ")", elected}},
		fault{name: leader + " is cut off", kind: "a deposed leader", target: s, deposes: true, begin: []string{isolate, elected}, end: []string{ask, quiet}},
		fault{name: leader + " freezes", kind: "a frozen leader", target: s, deposes: true, begin: []string{"Freeze(" + leader + ")", isolate, elected},
			end: []string{ask, "Wait(300ms)", "Thaw(" + leader + ")", quiet}},
		twoLeaders(s))
}

// twoLeaders lets a deposed leader reach the voters of its successor again, and asks both. A leader that hears of
// nobody soon resigns, so one follower is cut off earlier, and is ready to campaign when the others are.
func twoLeaders(s side) fault {
	leader := s.leader()
	return fault{name: leader + " is cut off from its successor only", kind: "two leaders", target: s, own: true,
		begin: []string{hold(leader + " | " + s.cluster + ".follower2"), "Wait(1s)", hold(leader + " | " + s.followers()),
			"Wait(leader " + s.followers() + ")", release(leader + " | " + s.cluster + ".others")},
		end: []string{start(s.other, s.item, 2) + " at " + leader + " within 1s", start(s.other, s.item, 3) + " at " + s.cluster + ".successor within 1s",
			quiet, read(s.other) + " at " + leader + " within 1s", quiet}}
}

// twoCandidates lets two followers campaign without hearing of each other. The old leader, which has
// heard no reply for long enough to resign, gets both requests before either candidate gets its answer.
func twoCandidates(s side) fault {
	a, b := s.cluster+".follower1", s.cluster+".follower2"
	return fault{name: "two followers of " + s.cluster + " campaign at once", kind: "two candidates", own: true, end: []string{
		hold(a + " | " + b), "Wait(2s)", hold(s.proposals()), "Drop(" + s.replies() + ")",
		awaitHeld(a + " > " + b), awaitHeld(b + " > " + a), release(s.proposals()), quiet,
		start(s.other, s.item, 2) + " at " + a + " within 1s", start(s.other, s.item, 3) + " at " + b + " within 1s", quiet}}
}

// onlyOnDisk leaves of a chosen entry only what the followers wrote before they acknowledged it.
func onlyOnDisk(s side) fault {
	return fault{name: s.leader() + " is killed while its followers restart", kind: "an entry only on disk", target: s,
		begin: []string{"Kill(" + s.leader() + ")", "Restart(" + s.followers() + ")", "Wait(leader " + s.followers() + ")"}}
}

// secondFaults returns the faults that can follow one. No cluster loses its majority for good.
func secondFaults(p Point, first fault, restarts bool) (all []fault) {
	t, s := p.transfer, first.target
	for _, other := range t.sides() {
		if other.cluster != s.cluster {
			all = append(all, leaderFaults(other, restarts)...)
		}
	}
	if first.deposes {
		successor := s.cluster + ".successor"
		replies := s.followers() + " > " + successor
		all = append(all, fault{name: "its successor is killed after a commit", kind: "a killed successor", target: s, begin: []string{
			hold(replies), fmt.Sprintf("Start(%s, %s, 2)", s.other, s.item), awaitHeld(replies),
			hold(successor + " > " + s.cluster), release(replies), quiet, "Kill(" + successor + ")"}})
	}
	return all
}

// latePrepares let the prepare of a transfer arrive when its coordinator has long given it up: after the deadline,
// or after a new leader has finished the transfer and the items were used again.
func latePrepares(t Transfer) []fault {
	const kind = "a very late prepare"
	used := []string{start(t.to.item, t.to.other, 2), "Wait(answer)"}
	all := []fault{{name: "the prepare comes after the abort", kind: kind, own: true, expires: true, end: slices.Concat([]string{"Wait(deadline)"}, used, []string{"Wait(1s)"})}}
	if s := t.from; s.nodes >= 3 {
		all = append(all, fault{name: "the prepare of a deposed leader comes last", kind: kind, own: true, end: slices.Concat([]string{
			hold(s.leader() + " | " + s.followers()), release(s.followers() + " > " + t.to.cluster), "Wait(leader " + s.followers() + ")",
			"Resend at " + s.cluster + ".successor", "Wait(answer)"}, used, []string{release(s.leader() + " > " + t.to.cluster), quiet})})
	}
	return all
}

// oldLog gives a deposed leader some entries that nobody else has, and its successor a newer one that only a
// majority has. Then the successor is killed, and the longer log competes with the newer.
func oldLog(s side, entries int) fault {
	successor := s.cluster + ".successor"
	replies := s.followers() + " > " + successor
	begin := []string{hold(s.leader() + " | " + s.followers())}
	for range entries {
		begin = append(begin, start(s.other, s.item, 1)+" at "+s.leader()+" within 1s")
	}
	begin = append(begin, "Wait(leader "+s.followers()+")", quiet, hold(replies), start(s.item, s.other, 2), awaitHeld(replies),
		hold(successor+" > "+s.cluster), release(replies), "Wait(answer)", "Kill("+successor+")", "Drop")
	return fault{name: fmt.Sprintf("a deposed leader has %d older entries at an election", entries), kind: "logs of different length and age", own: true, target: s, begin: begin}
}

// maxElectionRounds: an election takes one round trip, or two with a pre-vote.
const maxElectionRounds = 2

// stoppedElection kills a leader and lets its first follower campaign for some round trips only. Other
// requests then meet a node that may have won, and has not finished its predecessor's log.
func stoppedElection(s side, rounds int) fault {
	candidate := s.cluster + ".follower1"
	out, back := candidate+" > "+s.followers(), s.followers()+" > "+candidate
	begin := []string{hold(candidate + " | " + s.followers()), "Kill(" + s.leader() + ")", awaitHeld(out)}
	for range rounds {
		begin = append(begin, hold(back), release(out), awaitHeld(back), hold(out), release(back), awaitHeld(out))
	}
	return fault{name: fmt.Sprintf("%s is killed, the election stops after round %d", s.leader(), rounds), kind: "a stopped election", target: s, begin: begin,
		end: []string{fmt.Sprintf("Start(%s) at %s", s.item, candidate), fmt.Sprintf("Start(%s, %s, 1) at %s", s.item, s.other, candidate), quiet}}
}

// then combines two faults.
func (f fault) then(g fault) fault {
	return fault{name: f.name + ", " + g.name, kind: g.kind + " after " + f.kind, begin: slices.Concat(f.begin, g.begin), end: slices.Concat(f.end, g.end), expires: f.expires || g.expires}
}

// apart keeps the clusters from each other until the coordinator's side has decided alone, which a read
// of the sender waits for.
func apart(t Transfer) fault {
	return fault{name: "the clusters are apart", kind: "clusters apart", begin: []string{hold(t.from.cluster + " | " + t.to.cluster)},
		end: []string{fmt.Sprintf("Start(%s) within 3s", t.from.item), "Wait(answer)"}}
}

// unreplicatedAbort lets the deadline pass while the coordinator's proposals are held. The hold begins
// late, so that the coordinator still leads then.
func unreplicatedAbort(t Transfer) fault {
	return fault{name: "the abort is held", kind: "a held abort", expires: true, begin: []string{"Wait(300ms)", hold(t.from.proposals()), "Wait(deadline)"}}
}
