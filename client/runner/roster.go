package runner

import (
	"context"
	"slices"

	"paxbank/client/record"
	pb "paxbank/proto/paxbank/v1"
)

// sendRoster tells the connected nodes who is live and whom clients contact, if they have asked for it.
func (s *setRun) sendRoster(ctx context.Context, beginsSet bool, standIns ...string) error {
	roster := &pb.Roster{Live: s.serving(), BeginsSet: beginsSet, StandIns: standIns}
	for c := range s.topology.Clusters {
		if id := s.contact(c); id != "" {
			roster.Contacts = append(roster.Contacts, id)
		}
	}
	connected := s.nodesWhere(func(id string) bool { return (s.live[id] || s.cutOff[id]) && !s.ended[id] && !s.frozen[id] })
	return readable(s.control.SendRoster(ctx, connected, roster))
}

// updateRoster follows the fault command of a line: it tells the nodes who is live now, and times a failover.
func (s *setRun) updateRoster(ctx context.Context, line int) {
	s.survey(ctx, line)
	s.tellRoster(ctx, line)
}

func (s *setRun) tellRoster(ctx context.Context, line int) {
	if err := s.sendRoster(ctx, false); err != nil {
		s.note(line, "%v", err) // a node that does not answer shows in what follows
	}
}

// appointStandIns lets transfers reach the adapters of clusters without a leader, since many banks
// start an election only when a request arrives.
func (s *setRun) appointStandIns(ctx context.Context, clusters []int) error {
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
	return s.sendRoster(ctx, false, standIns...)
}

// knowsName returns the only node that would recognise a resend of a transfer, or "" if its whole cluster would.
func (s *setRun) knowsName(c *record.Call) string {
	if s.wantsRoster.Load() { // each adapter remembers only what it has passed on itself
		return c.Asked
	}
	return ""
}
