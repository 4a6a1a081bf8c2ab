package schedule

import (
	"fmt"
	"slices"
)

// The waits of a history have a limit, after which it goes on: an earlier fault may prevent what they wait for.
const (
	withinMessage  = " within 400ms"
	withinElection = " within 4s"
)

// openFault is a fault that has not ended yet.
type openFault struct {
	in      *shard // nil for one between clusters
	end     string
	process bool // a node is frozen or killed
}

// faultKinds returns the ways to disturb a cluster. Those that are listed twice are drawn twice as often.
func faultKinds(restarts bool) []func(*history, *shard) {
	kinds := []func(*history, *shard){
		(*history).isolate, (*history).isolate, (*history).freeze,
		(*history).cutLink, (*history).separate, (*history).stopElection,
	}
	if restarts {
		kinds = append(kinds, (*history).kill, (*history).kill, (*history).restart, (*history).restart)
	}
	return kinds
}

func awaitElection(among string) string { return "Wait(leader " + among + ")" + withinElection }

// survivesOne reports whether the cluster has a majority without one of its nodes.
func (s *shard) survivesOne() bool { return s.nodes >= 3 }

// leading returns the role of the node that was last seen to lead.
func (h *history) leading(s *shard) string {
	if slices.Contains(h.succeeded, s) {
		return s.cluster + ".successor"
	}
	return s.leader()
}

func (h *history) follower(s *shard) string {
	return fmt.Sprintf("%s.follower%d", s.cluster, 1+h.rng.IntN(s.nodes-1))
}

// victim returns the node that a fault hits.
func (h *history) victim(s *shard) string {
	switch {
	case !h.byRole || s.nodes == 1:
		return pick(h, s.ids...)
	case h.chance(.7):
		return h.leading(s)
	}
	return h.follower(s)
}

// holdLink begins a fault of a link. Its messages are late or lost.
func (h *history) holdLink(in *shard, link string) {
	h.held = true
	h.add(hold(link))
	h.open = append(h.open, openFault{in: in, end: pick(h, "Release", "Drop") + "(" + link + ")"})
}

// advance lets the messages of the latest hold through on a link, and stops those that they cause on the next.
func (h *history) advance(in *shard, through, next string) {
	h.open = h.open[:len(h.open)-1]
	h.holdLink(in, next)
	h.add(release(through), awaitHeld(next)+withinMessage)
}

func (h *history) endFault(i int) {
	h.add(h.open[i].end)
	h.open = slices.Delete(h.open, i, i+1)
}

func (h *history) endFaults(match func(openFault) bool) {
	for i := len(h.open) - 1; i >= 0; i-- {
		if match(h.open[i]) {
			h.endFault(i)
		}
	}
}

// revive lets all processes of a cluster run.
func (h *history) revive(s *shard) {
	h.endFaults(func(f openFault) bool { return f.in == s && f.process })
}

// stopTransfer starts a transfer, and stops it after some messages between the clusters and then within one.
func (h *history) stopTransfer(from, to *shard) {
	var path []string
	at, other := from, to
	if from != to {
		for range pick(h, 0, 1, 1, 2, 2, 2, 3, 3, 4) {
			path = append(path, at.cluster+" > "+other.cluster)
			at, other = other, at
		}
	}
	if at.nodes > 1 && (path == nil || h.chance(.4)) {
		round := []string{at.proposals(), at.replies(), at.proposals()}
		path = append(path, round[:1+h.rng.IntN(len(round))]...)
	}
	if path == nil {
		return
	}
	h.holdLink(nil, path[0])
	request := h.transfer(from, to, pick(h, h.tenths[:2]...)) + pick(h, "", " at "+from.leader())
	h.add(request+pick(h, "", "", " within 1s"), awaitHeld(path[0])+withinMessage)
	for i, next := range path[1:] {
		through := path[i]
		if through == at.proposals() && h.chance(.5) { // the other followers lack the entry
			through = at.leader() + " > " + h.follower(at)
		}
		h.advance(nil, through, next)
	}
}

// replace mostly waits for a new leader, if the latest fault has hit the present one.
func (h *history) replace(s *shard, victim string) {
	if victim != h.leading(s) || !s.survivesOne() || h.chance(.15) {
		return
	}
	// The election needs the other nodes. So a deposed leader comes back, and may lead again.
	latest := h.open[len(h.open)-1]
	h.endFaults(func(f openFault) bool { return f.in == s && f.process && f != latest })
	electors := s.followers()
	if victim != s.leader() {
		electors = s.leader() + ", " + s.cluster + ".others"
	}
	if h.held {
		h.add("Drop(" + electors + " | " + electors + ")")
	}
	h.add(awaitElection(electors))
	h.succeeded = append(h.succeeded, s)
}

func (h *history) isolate(s *shard) {
	node := h.victim(s)
	h.holdLink(s, node+pick(h, " | "+s.cluster, " | "+s.cluster, " | *", " > *"))
	h.replace(s, node)
}

func (h *history) cutLink(s *shard) {
	if s.nodes == 1 {
		h.separate(s)
		return
	}
	from := pick(h, s.ids...)
	h.holdLink(s, from+pick(h, " > ", " | ")+pick(h, without(s.ids, from)...))
}

// separate keeps a cluster from another one.
func (h *history) separate(s *shard) {
	if len(h.shards) == 1 {
		h.isolate(s)
		return
	}
	other := pick(h, without(h.shards, s)...)
	h.holdLink(nil, s.cluster+pick(h, " > ", " | ")+other.cluster)
}

func (h *history) freeze(s *shard) {
	h.revive(s)
	node := h.victim(s)
	h.add("Freeze(" + node + ")")
	h.open = append(h.open, openFault{in: s, end: "Thaw(" + s.cluster + ")", process: true})
	h.replace(s, node)
}

func (h *history) kill(s *shard) {
	h.revive(s)
	node := h.victim(s)
	if node == s.cluster+".successor" { // by the time of its restart, another node may have that role
		node = h.follower(s)
	}
	h.add("Kill(" + node + ")")
	h.open = append(h.open, openFault{in: s, end: "Restart(" + node + ")", process: true})
	if node == s.leader() && s.survivesOne() && h.chance(.3) { // what it has committed is only on disks then
		h.add("Restart(" + s.followers() + ")")
	}
	h.replace(s, node)
}

func (h *history) restart(s *shard) {
	h.revive(s)
	h.add("Restart(" + pick(h, h.victim(s), h.victim(s), s.cluster) + ")")
	if h.byRole && h.chance(.6) {
		h.add(awaitElection(s.cluster))
	}
}

// stopElection cuts off the leader, and stops the campaign of a follower after some messages.
func (h *history) stopElection(s *shard) {
	if !s.survivesOne() {
		h.isolate(s)
		return
	}
	h.revive(s)
	candidate := h.follower(s)
	out, back := candidate+" > "+s.followers(), s.followers()+" > "+candidate
	h.holdLink(s, s.leader()+" | "+s.followers())
	h.holdLink(s, candidate+" | "+s.followers())
	h.add(awaitHeld(out) + withinElection)
	for range h.rng.IntN(2*maxElectionRounds + 2) {
		h.advance(s, out, back)
		out, back = back, out
	}
	h.add(read(pick(h, s.items...)) + " at " + candidate + " within 1s")
}
