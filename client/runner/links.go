package runner

import (
	"context"
	"slices"
	"time"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
	"paxbank/internal/trace"
)

// chooseLinks decides whether the nodes use their links in a set. Long sets measure the nodes,
// which links would slow down.
func (s *setRun) chooseLinks() {
	use := s.opt.Links != nil && (s.opt.Cuts || len(s.res.Set.Commands) <= record.TraceLimit)
	if use != s.linked {
		s.linked, s.hash = use, 0 // so that the nodes are configured, not reset
	}
}

// told returns the topology as a node is to be told it.
func (r *Runner) told(id string) *topology.Topology {
	if r.linked {
		return r.opt.Links.Topology(id)
	}
	return r.topology
}

// firstLinked reports whether the nodes use links for the first time. Until they have shown
// that they can, the links may be removed: some nodes take an address for the name of a node.
func (s *setRun) firstLinked() bool { return s.linked && !s.linksWork }

// usesLinks reports whether any node has connected to another one through its links.
func (r *Runner) usesLinks() bool { return len(r.opt.Links.Unused()) < len(r.nodes) }

// anyElected reports whether a cluster of several nodes had a leader at the start of the set. Then links are not the
// reason why another has none.
func (s *setRun) anyElected() bool {
	hadVoters := func(leader string) bool { return len(s.topology.Clusters[s.cluster[leader]].Nodes) > 1 }
	return slices.ContainsFunc(s.res.Leaders, hadVoters)
}

// mirrorPorts makes further ports of the nodes reachable through their links. moved: the nodes have to
// be told other addresses.
func (s *setRun) mirrorPorts() (moved bool, err error) {
	if !s.firstLinked() {
		return false, nil
	}
	return s.opt.Links.MirrorPorts()
}

// removeLinks makes the nodes reach each other directly from the next reset on. why is the
// reason.
func (s *setRun) removeLinks(why string) {
	s.opt.Links, s.linked, s.hash, s.unlinked = nil, false, 0, why
	s.forwarding.Store(nil)
	s.opt.Notice("Messages between the nodes are not recorded: " + why + ".")
}

// watch begins to record what passes between the nodes.
func (s *setRun) watch() {
	if s.linked {
		s.opt.Links.Record(s.opt.Started.Add(s.res.Started))
	}
}

// seen ends that, and finds out which transfers other nodes can have known of when they were
// answered.
func (s *setRun) seen() {
	s.res.Enforcement = s.enforcement()
	s.refused = s.missesPorts()
	if !s.linked {
		return
	}
	s.passed = s.opt.Links.Recorded()
	s.passes = s.passed.Passes
	if !s.ran && !s.refused && len(s.nodes) > 1 && !s.usesLinks() {
		s.opt.Notice("No node has connected to another one at the address that Configure gave it, so no messages are recorded.")
	}
	flow, missing := trace.NewFlow(s.passed.Passes), false
	for i := range s.res.Calls {
		c := &s.res.Calls[i]
		_, cluster, ok := s.topology.Lookup(c.Node)
		// If several nodes were asked, it is not known where the transfer began.
		if !ok || c.Command.Kind != testset.Transfer || c.Outcome != outcome.Committed || c.Attempts != 1 || c.Resolved {
			continue
		}
		nodes := topology.IDs(s.topology.Clusters[cluster].Nodes)
		majority := len(nodes)/2 + 1
		c.Reached = flow.Reached(c.Node, nodes, (c.Start - s.res.Started).Microseconds(), (c.End-s.res.Started).Microseconds()+1, majority)
		missing = missing || c.Reached < majority
	}
	switch {
	case !missing:
	case s.passed.Incomplete:
		s.res.Unseen = "more passed between the nodes than is recorded"
	case s.opt.Elsewhere == nil:
		s.res.Unseen = "the nodes were not started by this program, which therefore does not know their connections"
	default:
		s.res.Unseen = clipText(s.opt.Elsewhere())
	}
}

// Passes returns what passed between the nodes in the last set, which is given, from a time of the
// run on. The error says why that is not known.
func (r *Runner) Passes(set *record.Set, from time.Duration) ([]trace.Pass, error) {
	if err := r.holdable(); err != nil {
		return nil, err
	}
	if replicated := len(r.nodes) > len(set.Topology.Clusters); replicated && !r.usesLinks() {
		return nil, cannotHold(linksBypassed)
	}
	return slices.DeleteFunc(slices.Clone(r.passes), func(p trace.Pass) bool { return p.Time < (from - set.Started).Microseconds() }), nil
}

// Unlink gives the nodes each other's own addresses, for nodes that go on when the links of
// this program have been closed. Their state stays as it is.
func (r *Runner) Unlink(ctx context.Context) error {
	r.opt.Links = nil
	if !r.linked || r.epoch == 0 {
		return nil
	}
	r.linked = false
	return r.reconfigure(ctx, r.nodes)
}

// Release leaves nodes that this program has not started as a working bank, whatever the sets have done to them.
func (r *Runner) Release() error { return r.control.Release(r.opt.Processes, r.opt.Links != nil) }

// reconfigure tells nodes the present addresses. That disconnects them, so the live ones are connected again.
func (r *Runner) reconfigure(ctx context.Context, ids []string) error {
	return r.each(ctx, ids, resetTimeout, func(ctx context.Context, _ int, id string) error {
		if _, err := r.configure(ctx, id, r.epoch, true); err != nil {
			return err
		}
		if r.live[id] {
			return r.setNodeLive(ctx, id, true)
		}
		return nil
	})
}
