package runner

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"paxbank/client/internal/nodes/timeouts"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/partition"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// byPartition is the reason for the cuts of P; those of F have the node's name as a reason.
const byPartition = "P"

// look returns what the cut links leave of a cluster whose live nodes are given.
func (r *Runner) look(cluster int, live func(id string) bool) (names []string, view partition.View) {
	names = topology.IDs(r.topology.Clusters[cluster].Nodes)
	return names, r.cuts.Look(names, func(i int) bool { return live(names[i]) })
}

// hubs returns the live nodes of a cluster that reach a majority, and followers those that all
// of them reach.
func (r *Runner) hubs(cluster int) (hubs, followers []string) {
	names, view := r.look(cluster, func(id string) bool { return r.live[id] })
	for _, i := range view.Hubs {
		hubs = append(hubs, names[i])
	}
	for i, id := range names {
		if r.live[id] && view.Roles[i] == partition.Member {
			followers = append(followers, id)
		}
	}
	return hubs, followers
}

// able returns the nodes that may lead a cluster with a majority. A leader that the others cannot call is among them: it
// still gets their answers, so they need not elect another.
func (r *Runner) able(cluster int) (ids []string) {
	if hubs, _ := r.hubs(cluster); hubs == nil || r.cuts.None() {
		return hubs
	}
	live := r.liveIn(cluster)
	half := len(r.topology.Clusters[cluster].Nodes) / 2
	for _, id := range live {
		reached := slices.DeleteFunc(slices.Clone(live), func(peer string) bool { return !r.reaches(id, peer) })
		if len(reached) > half {
			ids = append(ids, id)
		}
	}
	return ids
}

// reaches reports whether a leader's messages may get to a peer. One that has never called the peer sends them on a
// stream that the peer has opened, so it loses nothing with its own calls.
func (r *Runner) reaches(leader, peer string) bool {
	if !r.cuts.Cut(leader, peer) {
		return true
	}
	return !r.cuts.Cut(peer, leader) && r.opt.Links.OnlyAnswers(leader, peer)
}

// apart reports whether a link between the majorities of two clusters is cut. The links of a minority do not count.
func (r *Runner) apart(a, b int) bool {
	majority := func(cluster int) *topology.Cluster {
		able := r.able(cluster)
		outside := func(n topology.Node) bool { return !slices.Contains(able, n.ID) }
		return &topology.Cluster{Nodes: slices.DeleteFunc(slices.Clone(r.topology.Clusters[cluster].Nodes), outside)}
	}
	return !r.cuts.None() && r.cuts.Apart(majority(a), majority(b))
}

// follows reports whether a live node has to apply what its cluster commits.
func (r *Runner) follows(id string) bool {
	_, followers := r.hubs(r.cluster[id])
	return slices.Contains(followers, id)
}

// serving returns the nodes that can serve requests.
func (r *Runner) serving() (ids []string) {
	for c := range r.topology.Clusters {
		names, view := r.look(c, func(id string) bool { return r.live[id] })
		for i, id := range names {
			// Without cuts, the session finds out itself whether the live nodes are a majority.
			if r.live[id] && (r.cuts.None() || view.Roles[i] != partition.Apart) {
				ids = append(ids, id)
			}
		}
	}
	return ids
}

// healAll makes all links work, and nodes live that were cut off.
func (r *Runner) healAll() {
	if r.opt.Links != nil {
		r.opt.Links.Heal("")
	}
	for _, id := range r.nodes {
		if r.cutOff[id] || !r.cuts.None() && r.live[id] && !r.follows(id) {
			r.back[id] = comeback{}
		}
	}
	r.cuts = partition.Cuts{}
	for id := range r.cutOff {
		r.live[id] = true
	}
	clear(r.cutOff)
	for c := range r.topology.Clusters {
		r.session.AskFirst(c, "")
	}
}

// linksNeeded returns an error if links between the nodes cannot be cut.
func (s *setRun) linksNeeded() error {
	if s.opt.Links != nil {
		return nil
	}
	return errors.New("the nodes cannot be cut off from each other: " + cmp.Or(s.unlinked, "they do not send through this program"))
}

// partition executes P.
func (s *setRun) partition(ctx context.Context, c testset.Command) {
	leaders := s.presentLeaders(ctx)
	for _, l := range partition.Links(&c) {
		s.opt.Links.Cut(l.From, l.To, byPartition)
	}
	s.cuts = faults.CutsAfter(s.cuts, &c)
	s.session.SetLive(s.serving())
	s.executed(c, slices.Concat(c.Groups...), "links cut")
	s.deposed = leaders
}

// heal executes H. What the nodes could not finish in the meantime ends now.
func (s *setRun) heal(ctx context.Context, c testset.Command) {
	behind := s.nodesWhere(func(id string) bool { return s.live[id] && !s.follows(id) })
	var nodes []string
	if c.Node != "" {
		nodes = []string{c.Node}
	}
	s.opt.Links.Heal(byPartition, nodes...)
	s.cuts = faults.CutsAfter(s.cuts, &c)
	s.session.SetLive(s.serving())
	s.updateRoster(ctx, c.Line)
	s.executed(c, nodes, "links healed")
	for _, id := range behind {
		if s.follows(id) {
			s.returned(ctx, id)
		}
	}
	s.resolveOpen(ctx)
	s.awaitIdle(ctx, stallBetween)
}

// returned waits until a node that its cluster reaches again has caught up.
func (s *setRun) returned(ctx context.Context, id string) {
	s.session.AskFirst(s.cluster[id], "")
	s.happened(timeouts.Returned, s.cluster[id])
	s.back[id] = comeback{}
	s.awaitRecovered(ctx, id)
}

// isolate cuts nodes off from all others. Clients still reach them.
func (s *setRun) isolate(ctx context.Context, c testset.Command, ids []string) {
	if err := s.linksNeeded(); err != nil {
		s.notExecuted(c, ids, err)
		return
	}
	leaders := s.presentLeaders(ctx)
	for _, id := range ids {
		if len(s.topology.Clusters[s.cluster[id]].Nodes) == 1 {
			// It needs no other node to go on, so it is disconnected.
			if err := s.each(ctx, []string{id}, statusTimeout, func(ctx context.Context, _ int, id string) error { return s.setNodeLive(ctx, id, false) }); err != nil {
				s.notExecuted(c, []string{id}, err)
			}
			s.setServing(id, false)
			continue
		}
		for _, d := range directions([]string{id}, s.nodes, true) {
			s.opt.Links.Cut(d.from, d.to, id)
		}
		s.cutOff[id] = true
		s.setServing(id, false)
	}
	s.executed(c, ids, strings.Join(ids, " ")+" cut off from the other nodes")
	s.deposed = leaders
}

// presentLeaders returns the leaders by cluster, "" where there is none.
func (s *setRun) presentLeaders(ctx context.Context) []string {
	leaders := make([]string, len(s.topology.Clusters))
	for c := range leaders {
		leaders[c] = s.leaderOf(ctx, c)
	}
	return leaders
}

// askDeposed lets clients ask first the leaders that have just been cut off from their
// majorities. Such a leader cannot know what is committed without it, so it must not answer.
func (s *setRun) askDeposed() {
	s.misled = nil
	for c, id := range s.deposed {
		if able := s.able(c); id != "" && len(able) > 0 && !slices.Contains(able, id) {
			s.session.SetLeader(c, id)
			s.session.AskFirst(c, id)
			s.misled = append(s.misled, c)
			s.note(0, "clients ask %s first, which led %s", id, s.topology.Clusters[c].ID)
		}
	}
	s.deposed = nil
}
