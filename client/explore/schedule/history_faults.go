package schedule

import (
	"fmt"
	"slices"
	"strings"
)

// The waits of a history have a limit, after which it goes on: an earlier fault may prevent what they wait for.
const (
	withinMessage  = " within 150ms"
	withinElection = " within 5s"
)

// openFault is a fault that has not ended yet.
type openFault struct {
	in   *shard // nil for one between clusters
	end  string
	link string // "" if a node is frozen or killed
	stop bool   // a transfer waits there
}

// faultKinds returns the ways to disturb a cluster. Those that are listed twice are drawn twice as often.
func faultKinds(restarts bool) []func(*history, *shard) {
	kinds := []func(*history, *shard){
		(*history).isolate, (*history).isolate, (*history).isolate, (*history).isolate, (*history).freeze,
		(*history).cutLink, (*history).separate, (*history).stopElection,
	}
	if restarts {
		kinds = append(kinds, (*history).kill, (*history).restart, (*history).restart, (*history).restart)
	}
	return kinds
}

func awaitElection(among string) string { return "Wait(leader " + among + ")" + withinElection }

// survivesOne reports whether the cluster has a majority without one of its nodes.
func (s *shard) survivesOne() bool { return s.nodes >= 3 }

func (s *shard) successor() string { return s.cluster + ".successor" }

func (s *shard) firstFollower() string  { return s.cluster + ".follower1" }
func (s *shard) secondFollower() string { return s.cluster + ".follower2" }

// leading returns the role of the node that was last seen to lead.
func (h *history) leading(s *shard) string {
	if slices.Contains(h.succeeded, s) {
		return s.successor()
	}
	return s.leader()
}

// follower returns the role of a node that most likely follows.
func (h *history) follower(s *shard) string {
	if h.leading(s) != s.leader() && h.chance(.6) {
		return s.leader()
	}
	return fmt.Sprintf("%s.follower%d", s.cluster, 1+h.rng.IntN(s.nodes-1))
}

// victim returns the node that a fault hits.
func (h *history) victim(s *shard) string {
	switch {
	case s.nodes == 1 || !h.byRole && h.chance(.5):
		return pick(h, s.ids...)
	case h.chance(.85):
		return h.leading(s)
	}
	return h.follower(s)
}

// holdLink begins a fault of a link. Its messages are late or lost.
func (h *history) holdLink(in *shard, link string) {
	if h.held && h.commands[len(h.commands)-1] == hold(link) {
		return
	}
	h.held = true
	h.add(hold(link))
	ended := link
	if in != nil && strings.Contains(link, in.successor()) { // another node may have that role by then
		ended = in.cluster + " | " + in.cluster
	}
	h.open = append(h.open, openFault{in: in, link: link, end: h.ending(ended)})
}

func (h *history) ending(link string) string {
	if h.chance(h.lost) {
		return "Drop(" + link + ")"
	}
	return release(link)
}

// pass lets the held messages of a link arrive.
func (h *history) pass(link string) {
	h.add(release(link))
	h.open = slices.DeleteFunc(h.open, func(f openFault) bool { return f.link == link })
}

// endFaults ends some faults, in a random order.
func (h *history) endFaults(match func(openFault) bool) {
	var ends []string
	var left []openFault
	for _, i := range h.rng.Perm(len(h.open)) {
		if f := h.open[i]; !match(f) {
			left = append(left, f)
		} else if !slices.Contains(ends, f.end) {
			ends = append(ends, f.end)
		}
	}
	h.add(ends...)
	h.open = left
}

// revive lets all processes of a cluster run.
func (h *history) revive(s *shard) {
	h.endFaults(func(f openFault) bool { return f.in == s && f.link == "" })
}

// letLag keeps what follows from one follower, if the cluster can do without it.
func (h *history) letLag(s *shard) {
	whole := !slices.ContainsFunc(h.open, func(f openFault) bool { return f.in == s })
	if whole && s.survivesOne() {
		h.holdLink(s, h.follower(s)+" | "+pick(h, s.cluster, s.cluster, h.leading(s)))
	}
}

// strike lets a fault hit a node. If that leads, the others mostly come back, elect a leader and go on.
func (h *history) strike(s *shard, node string, begin func()) {
	if node != h.leading(s) || !s.survivesOne() || h.chance(.1) {
		h.revive(s)
		begin()
		return
	}
	if slices.ContainsFunc(h.open, func(f openFault) bool { return f.in == s }) {
		h.uniteOthers(s)
	}
	begin()
	h.addDoomed(s)
	h.elections = append(h.elections, func() { h.elect(s) })
}

// uniteOthers ends the faults of the nodes that do not lead. They do not catch up with the leader first.
func (h *history) uniteOthers(s *shard) {
	if h.held && h.leading(s) == s.leader() {
		h.add(h.ending(s.followers() + " | " + s.followers()))
	} else if h.held { // no role names them
		h.add("Drop(" + s.cluster + " | " + s.cluster + ")")
	}
	h.holdLink(s, h.leading(s)+" | "+s.cluster)
	h.revive(s)
}

// elect waits for a leader and uses it. Some links may work again for it, or for the one before it.
func (h *history) elect(s *shard) {
	h.add(awaitElection(s.cluster))
	first := h.leading(s) == s.leader()
	h.succeeded = append(h.succeeded, s)
	if first && s.survivesOne() && h.chance(h.rematch) {
		h.deposeSuccessor(s)
		return
	}
	if !first && h.chance(2*h.reads) {
		h.addReads(s)
	}
	if h.held && len(h.shards) > 1 && h.chance(.4) {
		for _, other := range without(h.shards, s) {
			h.add(release(s.successor() + " | " + other.cluster))
		}
	}
	if h.chance(.8) {
		h.addUse(s)
	}
	if h.held && h.chance(.1+.3*h.healing) {
		h.add(h.ending(s.leader() + pick(h, " | ", " | ", " > ") + s.cluster + pick(h, ".others", "")))
	}
	if h.chance(.6 * h.busy) {
		h.addRequests(s)
	}
}

// deposeSuccessor lets the first leader stand again. Either it has caught up while the others lag, and so leads
// again with all that it remembers; or its old log competes with a newer one.
func (h *history) deposeSuccessor(s *shard) {
	if h.chance(.5) {
		h.endFaults(func(f openFault) bool { return f.in == s })
		h.holdLink(s, s.cluster+".others | "+s.successor())
		h.add(h.transfer(s, s, h.tenths[:2])+" at "+s.successor(), "Wait(answer) within 1s")
	} else {
		t := stoppedTransfer{account{s, h.someItem(s)}, account{s, h.someItem(s)}, h.round(s, s.cluster)[1:]}
		for at, next := range t.hops {
			h.stopAt(t, at)
			h.add(awaitHeld(next.held) + withinMessage)
		}
	}
	h.strike(s, s.successor(), func() {})
}

func (h *history) isolate(s *shard) {
	node := h.victim(s)
	link := node + " | " + s.cluster
	if node != s.successor() {
		link = pick(h, link, link, node+" | *", node+" > "+s.cluster)
	}
	h.strike(s, node, func() { h.holdLink(s, link) })
}

func (h *history) cutLink(s *shard) {
	if s.nodes == 1 {
		h.separate(s)
		return
	}
	from := pick(h, s.ids...)
	h.holdLink(s, from+pick(h, " > ", " | ")+pick(h, without(s.ids, from)...))
}

// separate keeps a cluster, or only its leader, from another cluster.
func (h *history) separate(s *shard) {
	if len(h.shards) == 1 {
		h.isolate(s)
		return
	}
	other := pick(h, without(h.shards, s)...)
	h.holdLink(nil, pick(h, s.cluster, s.leader())+pick(h, " > ", " | ")+other.cluster)
}

func (h *history) freeze(s *shard) {
	node := h.victim(s)
	h.strike(s, node, func() {
		h.add("Freeze(" + node + ")")
		h.open = append(h.open, openFault{in: s, end: "Thaw(" + s.cluster + ")"})
	})
}

func (h *history) kill(s *shard) {
	node := h.victim(s)
	if node == s.successor() { // by the time of its restart, another node may have that role
		h.restart(s)
		return
	}
	h.strike(s, node, func() {
		h.add("Kill(" + node + ")")
		h.open = append(h.open, openFault{in: s, end: "Restart(" + node + ")"})
		if node == s.leader() && s.survivesOne() && h.chance(.3) { // what it has committed is only on disks then
			h.add("Restart(" + s.followers() + ")")
		}
	})
}

// killForGood needs no disk. No fault may follow it in its cluster.
func (h *history) killForGood(s *shard) {
	if node := h.leading(s); s.survivesOne() {
		h.strike(s, node, func() { h.add("Kill(" + node + ")") })
	}
}

// reconnectFollowers lets the nodes that may lead later fail and recover as in a course's test set.
func (h *history) reconnectFollowers(s *shard) {
	if !s.survivesOne() {
		return
	}
	for _, id := range s.ids[1:min(s.nodes, maxNamed)] {
		h.add("F("+id+")", fmt.Sprintf("(%s, %s, 1)", s.item, s.other), "R("+id+")")
	}
}

// holdAgain renews most holds of a cluster's links, since they end with a process.
func (h *history) holdAgain(s *shard) {
	for _, f := range h.open {
		if strings.Contains(f.link, s.cluster) && h.chance(.8) {
			h.add(hold(f.link))
		}
	}
}

// restart restarts some nodes at once. Only the leader may know better than their disks, so it is often cut off.
func (h *history) restart(s *shard) {
	h.revive(s)
	if !s.survivesOne() || h.chance(.75) {
		victims := []string{h.victim(s), s.cluster}
		if s.nodes > 1 {
			victims = append(victims, h.follower(s))
		}
		h.add("Restart(" + pick(h, victims...) + ")")
		h.holdAgain(s)
		h.addRivals(.4)
		h.elections = append(h.elections, func() { h.elect(s) })
		return
	}
	node, leader := h.follower(s), h.leading(s)
	h.add("Kill(" + node + ")")
	h.open = append(h.open, openFault{in: s, end: "Restart(" + node + ")"})
	h.strike(s, leader, func() {})
}
