package schedule

import (
	"fmt"
	"slices"
)

// fault is what happens at a point. Other requests come between begin and end.
type fault struct {
	name       string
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
		return leaderFaults(p.at, restarts)
	}
	all := []fault{
		{name: "messages are late"},
		{name: "messages are a second late", end: []string{"Wait(1s)"}}, // resends and inquiries begin
		{name: "messages are lost", begin: []string{"Drop"}},
		{name: "the deadline passes", end: []string{"Wait(deadline)"}, expires: true},
	}
	if p.at.nodes >= 3 {
		all = append(all, fault{name: "a follower of " + p.at.cluster + " is killed", target: p.at, begin: []string{"Kill(" + p.at.cluster + ".follower1)"}})
	}
	for _, s := range p.transfer.sides() {
		all = append(all, leaderFaults(s, restarts)...)
	}
	return all
}

// leaderFaults returns the ways in which a cluster can lose its leader and keep its majority.
func leaderFaults(s side, restarts bool) (all []fault) {
	if restarts {
		all = append(all, fault{name: s.cluster + " restarts", target: s, begin: []string{"Restart(" + s.cluster + ")", "Wait(leader " + s.cluster + ")"}})
	}
	if s.nodes < 3 {
		return all
	}
	leader, elected := s.leader(), "Wait(leader "+s.followers()+")"
	isolate, read := hold(leader+" | "+s.followers()), fmt.Sprintf("Start(%s) at %s within 1s", s.item, leader)
	return append(all,
		fault{name: leader + " is killed", target: s, begin: []string{"Kill(" + leader + ")", elected}},
		fault{name: leader + " is cut off", target: s, deposes: true, begin: []string{isolate, elected}, end: []string{read, quiet}},
		fault{name: leader + " freezes", target: s, deposes: true, begin: []string{"Freeze(" + leader + ")", isolate, elected},
			end: []string{read, "Wait(300ms)", "Thaw(" + leader + ")", quiet}})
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
		all = append(all, fault{name: "its successor is killed after a commit", target: s, begin: []string{
			hold(replies), fmt.Sprintf("Start(%s, %s, 2)", s.other, s.item), awaitHeld(replies),
			hold(successor + " > " + s.cluster), release(replies), quiet, "Kill(" + successor + ")"}})
	}
	return all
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
	return fault{name: fmt.Sprintf("%s is killed, the election stops after round %d", s.leader(), rounds), target: s, begin: begin,
		end: []string{fmt.Sprintf("Start(%s) at %s", s.item, candidate), fmt.Sprintf("Start(%s, %s, 1) at %s", s.item, s.other, candidate), quiet}}
}

// then combines two faults.
func (f fault) then(g fault) fault {
	return fault{name: f.name + ", " + g.name, begin: slices.Concat(f.begin, g.begin), end: slices.Concat(f.end, g.end), expires: f.expires || g.expires}
}

// apart keeps the clusters from each other until the coordinator's side has decided alone, which a read
// of the sender waits for.
func apart(t Transfer) fault {
	return fault{name: "the clusters are apart", begin: []string{hold(t.from.cluster + " | " + t.to.cluster)},
		end: []string{fmt.Sprintf("Start(%s) within 3s", t.from.item), "Wait(answer)"}}
}

// unreplicatedAbort lets the deadline pass while the coordinator's proposals are held. The hold begins
// late, so that the coordinator still leads then.
func unreplicatedAbort(t Transfer) fault {
	return fault{name: "the abort is held", expires: true, begin: []string{"Wait(300ms)", hold(t.from.proposals()), "Wait(deadline)"}}
}
