package session

import (
	"context"
	"time"

	"paxbank/client/input/outcome"
	pb "paxbank/proto/paxbank/v1"
)

// Items can move to other clusters. A session follows them, by the rules of shards.proto:
// only an answer to a request at its present version changes that version, and what is
// learned otherwise counts for new requests.

// place is where an item is, and its version there.
type place struct {
	cluster int
	version uint32
}

// named returns the version as requests name it: 0 for items that never moved, as clients did
// before there were versions.
func (p place) named() uint32 {
	if p.version == 1 {
		return 0
	}
	return p.version
}

// whereIs returns the latest known place of an item.
func (s *Session) whereIs(item int64) (place, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p, moved := s.places[item]; moved {
		return p, true
	}
	c, ok := s.topology.Items.Cluster(item)
	return place{c, 1}, ok
}

// follows reports whether an answer leads from a place to a later one.
func (s *Session) follows(from place, a *answer) bool {
	return a.result == pb.Result_RESULT_MOVED && a.version > from.version && s.topology.ClusterIndex(a.cluster) >= 0
}

// learn records the place that an answer names, and returns it.
func (s *Session) learn(item int64, a *answer) place {
	return s.record(item, place{s.topology.ClusterIndex(a.cluster), a.version})
}

func (s *Session) record(item int64, p place) place {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.places[item].version < p.version {
		s.places[item] = p
	}
	return p
}

// Move moves an item to a cluster while transfers go on. Its result is like that of a
// transfer; with the outcome Unknown it can be resolved. With a bank that does not offer the
// service Shards, the outcome is Failed.
func (s *Session) Move(ctx context.Context, item int64, cluster string, deadline time.Duration) Result {
	r := s.submit(ctx, item, time.Now().Add(deadline), func(c *call, nc *nodeConn, at int, h header) {
		nc.unaryCall(callMove, requestID{h.client, h.timestamp}, c, at, func(ctx context.Context, _ pb.BankClient) (answer, error) {
			r, err := pb.NewShardsClient(nc.channel()).Move(ctx, &pb.MoveRequest{
				Epoch: h.epoch, Topology: h.topology, ClientId: h.client, Timestamp: h.timestamp, DoneBelow: h.doneBelow, Since: h.since,
				Item: item, ItemVersion: h.version, To: cluster, DeadlineMs: h.deadlineMillis,
			})
			if err != nil {
				return answer{}, err
			}
			return transferAnswer(r), nil
		})
	})
	switch to := s.topology.ClusterIndex(cluster); {
	case r.Outcome == outcome.Committed:
		s.hear(r.Epoch, r.cluster, r.index)
		if to != r.at.cluster {
			s.hear(r.Epoch, to, r.peerIndex)
			s.record(item, place{to, r.at.version + 1})
		}
	case r.NotOffered() && r.Attempts == 1: // nobody can have taken it
		r.Outcome, r.Message = outcome.Failed, "not offered: "+r.Message
		s.mu.Lock()
		id := s.id
		s.mu.Unlock()
		s.close(r.Epoch, id, r.Timestamp)
	}
	return r
}
