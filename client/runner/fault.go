package runner

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/nodes/timeouts"
	"paxbank/client/internal/nodes/turns"
	"paxbank/client/record"
	"paxbank/client/testset"
)

var errUnknownFault = errors.New("paxbank cannot execute this kind of command")

// barrier executes the command at a position that is a barrier. All earlier commands have ended.
func (s *setRun) barrier(ctx context.Context, at int) {
	s.due = s.now()
	s.enter(timeouts.Event{Kind: timeouts.Fault, At: s.due})
	switch c := s.res.Set.Commands[at]; c.Kind {
	case testset.Reshard:
		s.reshard(ctx, c, at)
	default:
		s.faultCommand(ctx, c)
	}
}

// faultCommand executes F, R, LF, P or H.
func (s *setRun) faultCommand(ctx context.Context, c testset.Command) {
	switch c.Kind {
	case testset.Fail:
		if !s.live[c.Node] {
			s.executed(c, nil, "no effect, the node was already disconnected")
			return
		}
		s.fail(ctx, c, []string{c.Node})
	case testset.Recover:
		if s.live[c.Node] {
			s.executed(c, nil, "no effect, the node was already live")
			return
		}
		s.recover(ctx, c)
	case testset.Partition, testset.Heal:
		switch err := s.linksNeeded(); {
		case err != nil:
			s.notExecuted(c, nil, err)
		case c.Kind == testset.Partition:
			s.partition(ctx, c)
		default:
			s.heal(ctx, c)
		}
	case testset.LeaderFail:
		if leaders := s.leaders(ctx, c); len(leaders) > 0 {
			s.fail(ctx, c, leaders)
		} else {
			s.executed(c, nil, "no cluster has a leader")
		}
	default:
		s.notExecuted(c, nil, errUnknownFault)
	}
	s.updateRoster(ctx, c.Line)
	s.awaitStepDown(ctx)
	if s.opt.Nudge || s.control.ElectsLazily {
		s.awaitElections(ctx)
	}
	s.askDeposed()
}

// leaders returns the leaders that LF fails. A cluster without a majority has none. In the
// others it waits for an election to end.
func (s *setRun) leaders(ctx context.Context, cmd testset.Command) []string {
	s.recordExits()
	wanted := s.clustersWhere(func(c int) bool {
		return cmd.Concerns(s.topology.Clusters[c].ID) && s.quorumResponding(c)
	})
	leaders := s.findLeaders(ctx, wanted, leaderTimeout, fmt.Sprintf(", which LF in line %d is to fail", cmd.Line))
	var found []string
	for _, c := range wanted {
		found = append(found, leaders[c])
	}
	return slices.DeleteFunc(found, func(id string) bool { return id == "" })
}

// fail disconnects, kills or cuts off nodes, all at the same time.
func (s *setRun) fail(ctx context.Context, c testset.Command, ids []string) {
	if s.opt.Fault == record.FaultPartition {
		s.failedSome = true
		s.isolate(ctx, c, ids)
		return
	}
	names := strings.Join(ids, " ")
	s.enforce(ids)
	var err error
	if s.opt.Fault == record.FaultKill {
		s.recordEvents(ctx, ids, false) // they would be lost with the process
		err = s.each(ctx, ids, resetTimeout, func(_ context.Context, _ int, id string) error {
			return s.opt.Processes.Kill(id)
		})
		s.executed(c, ids, names+" killed")
	} else {
		err = s.each(ctx, ids, statusTimeout, func(ctx context.Context, _ int, id string) error {
			return s.setNodeLive(ctx, id, false)
		})
		s.executed(c, ids, names+" disconnected")
	}
	done := err == nil
	if err != nil {
		s.notExecuted(c, ids, err)
	}
	for _, id := range ids {
		s.setServing(id, false)
		// No request is in flight at a barrier. The next request to this node uses a new
		// connection and is therefore refused immediately.
		if err := s.opt.Nodes.Renew(id, ""); err != nil {
			s.notExecuted(c, []string{id}, err)
		}
	}
	s.survey(ctx, c.Line)
	if s.opt.Fault == record.FaultKill {
		defer turns.Work(ctx)()
		// Restart the nodes immediately, but disconnected, so that their state on disk can
		// be read.
		for _, id := range ids {
			if err := s.restart(ctx, id); err != nil {
				s.notExecuted(c, []string{id}, err)
				done = false
				continue
			}
			if _, err := s.configure(ctx, id, s.epoch, true); err != nil {
				s.notExecuted(c, []string{id}, readable(err))
				done = false
			}
		}
		s.recordEvents(ctx, ids, true)
	}
	if done {
		s.checkDisconnected(ctx, c, ids)
	}
}

// notExecuted records that a fault command was not, or not completely, executed on nodes.
func (s *setRun) notExecuted(c testset.Command, nodes []string, err error) {
	s.problem(record.Problem{Kind: record.NotExecuted, Nodes: nodes}, "line %d: %s: %v", c.Line, c.Text, err)
}

// recover connects a node again and waits until it has caught up. Then it resolves the
// outcomes that could not be resolved without the node.
func (s *setRun) recover(ctx context.Context, c testset.Command) {
	if err := s.revive(ctx, c.Node); err != nil {
		s.notExecuted(c, []string{c.Node}, err)
		return
	}
	if s.cutOff[c.Node] {
		s.opt.Links.Heal(c.Node)
		delete(s.cutOff, c.Node)
	} else {
		err := s.each(ctx, []string{c.Node}, statusTimeout, func(ctx context.Context, _ int, id string) error {
			return s.setNodeLive(ctx, id, true)
		})
		if err != nil {
			s.notExecuted(c, []string{c.Node}, err)
			return
		}
		if err := s.opt.Nodes.Renew(c.Node, ""); err != nil {
			s.notExecuted(c, []string{c.Node}, err)
		}
	}
	s.executed(c, []string{c.Node}, c.Node+" connected")
	s.setServing(c.Node, true)
	s.updateRoster(ctx, c.Line) // the cluster may have its majority again
	s.pardon(ctx)
	s.returned(ctx, c.Node)
	s.resolveOpen(ctx)
	s.awaitIdle(ctx, stallBetween)
}
