package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/nodes/control"
	"paxbank/client/internal/nodes/timeouts"
)

// start establishes the initial state of the set: a new bank, or the state of the previous set; the set's live nodes
// connected; and a leader in every cluster with a majority.
func (s *setRun) start(ctx context.Context) error {
	s.healAll()
	begin := s.startFresh
	if s.opt.KeepState && s.ran {
		begin = s.startKept
	}
	if err := begin(ctx); err != nil {
		return &NodesError{err}
	}
	s.awaitStepDown(ctx)
	s.res.Set.Commands = s.res.Set.CommandsUnder(s.topology, s.res.Leaders)
	return nil
}

// startFresh resets the bank until the first live node of each cluster leads, as most test sets assume, or the bank has
// shown that it elects any node.
func (s *setRun) startFresh(ctx context.Context) error {
	s.endEnforcement()
	s.chooseLinks()
	s.watch()
	for resets := 0; ; resets++ {
		others, err := s.electAnew(ctx)
		if err != nil {
			return err
		}
		if len(others) == 0 || ctx.Err() != nil {
			return nil
		}
		text := strings.Join(others, ", ")
		if s.electsAny || resets == maxResets {
			s.electsAny = true
			s.note(s.res.Set.Line, "another node than the first live one leads: %s", text)
			return nil
		}
		s.note(s.res.Set.Line, "another node than the first live one leads: %s; resetting again", text)
	}
}

// electAnew resets the bank and waits for its leaders. It returns the clusters that are not led by their first live node.
func (s *setRun) electAnew(ctx context.Context) (others []string, err error) {
	if err := s.resetLinked(ctx); err != nil {
		return nil, err
	}
	if err := s.setLive(ctx); err != nil {
		return nil, err
	}
	problems := len(s.res.Problems)
	timedOut := func() bool { return len(s.res.Problems) > problems }
	others = s.awaitLeaders(ctx, timeouts.Election)
	if further := s.limits().SlowElection(); timedOut() && further > 0 {
		s.res.Problems, others = s.res.Problems[:problems], nil // another reset would take as long
		s.awaitLeaders(ctx, further)
	}
	linksOptional := s.firstLinked() && !s.opt.Cuts
	if linksOptional && timedOut() && ctx.Err() == nil && s.mayNeedLinks() && !s.anyElected() {
		s.res.Problems = s.res.Problems[:problems]
		s.removeLinks("they elected no leader when each had an address of its own for each other node, which a bug in the election could also explain")
		return s.electAnew(ctx)
	}
	s.linksWork = s.linksWork || s.linked
	return others, nil
}

// resetLinked resets the nodes, and removes their links if they cannot use them and the run cuts none.
func (s *setRun) resetLinked(ctx context.Context) error {
	err := s.reset(ctx)
	switch differ := errors.Is(err, control.ErrFingerprints); {
	case differ && s.opt.Cuts:
		return fmt.Errorf("links between nodes can be cut or delayed only if the fingerprint does not depend on addresses, since each node gets others: %w", err)
	case differ && s.firstLinked():
		s.removeLinks("their fingerprint of the topology contains addresses")
		return s.reset(ctx)
	case err != nil:
		return err
	}
	moved, err := s.mirrorPorts()
	if err != nil && !s.opt.Cuts {
		s.removeLinks(err.Error())
		return s.reset(ctx)
	}
	if err != nil || !moved {
		return err
	}
	s.hash = 0 // so that the nodes are configured, not reset
	return s.resetLinked(ctx)
}

// setLive connects the set's live nodes and disconnects all others.
func (s *setRun) setLive(ctx context.Context) error {
	want := func(id string) bool { return slices.Contains(s.res.Live, id) }
	change := s.nodesWhere(func(id string) bool { return want(id) != s.live[id] })
	s.enforce(slices.DeleteFunc(slices.Clone(s.nodes), want))
	s.watchPorts()
	err := s.each(ctx, change, statusTimeout, func(ctx context.Context, _ int, id string) error {
		return s.setNodeLive(ctx, id, want(id))
	})
	if err != nil {
		return err
	}
	for _, id := range change {
		s.setServing(id, want(id))
	}
	s.survey(ctx, s.res.Set.Line)
	s.opt.Nodes.CloseStreams()
	for c, cl := range s.topology.Clusters {
		firstLive := cmp.Or(s.liveIn(c)...)
		s.session.SetLeader(c, cmp.Or(firstLive, cl.Nodes[0].ID))
	}
	s.note(s.res.Set.Line, "live: %s", strings.Join(s.res.Live, " "))
	return s.sendRoster(ctx, true)
}

// setServing records that a node is live or not, and tells the session.
func (r *Runner) setServing(id string, live bool) {
	if r.live[id] = live; !live {
		delete(r.back, id)
	}
	r.session.SetLive(r.serving())
	r.session.SetReachable(slices.DeleteFunc(slices.Clone(r.nodes), func(id string) bool { return !r.live[id] }))
}

// setNodeLive connects or disconnects a node.
func (r *Runner) setNodeLive(ctx context.Context, id string, live bool) error {
	if live && r.opt.Links != nil {
		r.opt.Links.Recover(id)
	}
	return r.control.SetLive(ctx, id, live)
}
