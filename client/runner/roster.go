package runner

import (
	"context"
	"fmt"

	pb "paxbank/proto/paxbank/v1"
)

// sendRoster tells the connected nodes who is live and whom clients contact, if they have asked for it. The
// driver of a course project does so, and its nodes rely on it.
func (s *setRun) sendRoster(ctx context.Context, beginsSet bool) error {
	if !s.wantsRoster.Load() {
		return nil
	}
	roster := &pb.Roster{Live: s.serving(), BeginsSet: beginsSet}
	for c := range s.topology.Clusters {
		if id := s.contact(c); id != "" {
			roster.Contacts = append(roster.Contacts, id)
		}
	}
	return s.each(ctx, s.nodes, resetTimeout, func(ctx context.Context, _ int, id string) error {
		if !s.live[id] && !s.cutOff[id] || s.ended[id] {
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
