package runner

import (
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/record"
	pb "paxbank/proto/paxbank/v1"
)

// sendRoster tells the connected nodes who is live and whom clients contact, if they have asked for it. The
// driver of a course project does so, and its nodes rely on it.
func (s *setRun) sendRoster(ctx context.Context, beginsSet bool, standIns ...string) error {
	if !s.wantsRoster.Load() {
		return nil
	}
	roster := &pb.Roster{Live: s.serving(), BeginsSet: beginsSet, StandIns: standIns}
	for c := range s.topology.Clusters {
		if id := s.contact(c); id != "" {
			roster.Contacts = append(roster.Contacts, id)
		}
	}
	return s.each(ctx, s.nodes, resetTimeout, func(ctx context.Context, _ int, id string) error {
		if !s.live[id] && !s.cutOff[id] || s.ended[id] || s.frozen[id] {
			return nil
		}
		if _, err := s.opt.Nodes.Control(id).SetLive(ctx, &pb.SetLiveRequest{Live: true, Roster: roster}); err != nil {
			return fmt.Errorf("node %s: SetLive with the roster: %w", id, err)
		}
		return nil
	})
}

// updateRoster sends the roster after the fault command of a line.
func (s *setRun) updateRoster(ctx context.Context, line int) {
	if err := s.sendRoster(ctx, false); err != nil {
		s.note(line, "%v", err) // a node that does not answer shows in what follows
	}
}

// lazyElectionTimeout replaces the wait for a leader once a bank has needed stand-ins.
const lazyElectionTimeout = time.Second

// appointStandIns lets transfers reach the adapters of clusters without a leader, since many banks
// start an election only when a request arrives. It reports whether the nodes were told.
func (s *setRun) appointStandIns(ctx context.Context, clusters []int) bool {
	if !s.wantsRoster.Load() || ctx.Err() != nil {
		return false
	}
	s.doubt(clusters...)
	var standIns []string
	for _, c := range clusters {
		hubs, _ := s.hubs(c)
		if len(hubs) == 0 {
			continue
		}
		id := hubs[max(0, slices.Index(hubs, s.contact(c)))]
		standIns = append(standIns, id)
		s.note(0, "%s has no leader: requests go to %s first, and may start an election", s.topology.Clusters[c].ID, id)
	}
	return s.sendRoster(ctx, false, standIns...) == nil
}

// knowsName returns the only node that would recognise a resend of a transfer, or "" if its whole cluster would.
func (s *setRun) knowsName(c *record.Call) string {
	if s.wantsRoster.Load() { // each adapter remembers only what it has passed on itself
		return c.Asked
	}
	return ""
}
