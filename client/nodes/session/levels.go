package session

import (
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/replies"
	pb "paxbank/proto/paxbank/v1"
)

// Reads of the levels session and eventual are local: any live node may answer them, so they
// are sent to one after the other. A session read names the highest index of its cluster that
// the session has heard of, so that it sees its own transfers and nothing older than it has
// read before.

// localPatience is how long one node may wait until it can answer a session read, before
// another one is asked.
const localPatience = time.Second

// heard is what a session has heard of a cluster's log.
type heard struct {
	after uint64 // the highest index in its answers
	// missing counts the transfers of the session that are committed there and whose index was
	// not answered, since the last linearisable read.
	missing int
}

// receipt says where a committed transfer is in the logs. 0 and "" are not known.
type receipt struct {
	cluster          int // of index
	index, peerIndex uint64
	peer             string // cluster of peerIndex, if the receiver has moved
}

// Indexes returns where the answer placed a committed transfer in the logs of the sender's and of the
// receiver's cluster. 0 is not known.
func (r *Result) Indexes() (index, peerIndex uint64) { return r.index, r.peerIndex }

// SetReachable sets the nodes that clients reach, for session and eventual reads. If it was
// never called, these are all nodes.
func (s *Session) SetReachable(ids []string) {
	reached := map[string]bool{}
	for _, id := range ids {
		reached[id] = true
	}
	s.reached.Store(&reached)
}

// hear records an index of a cluster's log that an answer has named, 0 if there was none.
func (s *Session) hear(epoch uint64, cluster int, index uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case epoch != s.epoch || cluster < 0:
	case index > 0:
		s.indexed = true
		s.heard[cluster].after = max(s.heard[cluster].after, index)
	case s.indexed: // otherwise the bank does not know indexes
		s.heard[cluster].missing++
	}
}

// hearAll records the answer to a linearisable read. missing is from before it was sent.
func (s *Session) hearAll(epoch uint64, cluster int, index uint64, missing int) {
	if index == 0 {
		return
	}
	s.hear(epoch, cluster, index)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.heard[cluster].missing == missing {
		s.heard[cluster].missing = 0
	}
}

// hearTransfer records the answer to a committed transfer.
func (s *Session) hearTransfer(r *Result, to int64) {
	if r.Outcome != outcome.Committed {
		return
	}
	peer, ok := s.topology.Items.Cluster(to)
	if r.peer != "" {
		peer = s.topology.ClusterIndex(r.peer)
	} else if r.peerIndex == 0 {
		var at place
		at, ok = s.whereIs(to)
		peer = at.cluster
	}
	s.hear(r.Epoch, r.cluster, r.index)
	if ok && (peer != r.cluster || r.peerIndex > 0) {
		s.hear(r.Epoch, peer, r.peerIndex)
	}
}

// readLocal reads at a level at which any node may answer.
func (s *Session) readLocal(ctx context.Context, item int64, place place, level pb.ReadLevel, until time.Time) Result {
	s.mu.Lock()
	epoch, hash, client := s.epoch, s.hash, s.id.client
	s.mu.Unlock()
	r := Result{Epoch: epoch}
	var e conclusion
	for moved := true; moved; {
		s.mu.Lock()
		known := s.heard[place.cluster]
		s.mu.Unlock()
		if known.missing > 0 && level == pb.ReadLevel_READ_LEVEL_SESSION {
			// Nobody has said how far a replica must have come. A linearisable read finds out.
			return s.read(ctx, item, pb.ReadLevel_READ_LEVEL_LINEARIZABLE, until, aim{})
		}
		members := s.members(place.cluster)
		first := s.nextReader(place.cluster, members)
		if first < 0 {
			r.Outcome, r.Message = outcome.Unavailable, fmt.Sprintf("no node of %s is live", s.topology.Clusters[place.cluster].ID)
			return r
		}
		e = s.sendWithRetry(ctx, operation{
			cluster: place.cluster,
			first:   first + 1,
			members: members,
			until:   until,
			send: func(c *call, nc *nodeConn, at int, left time.Duration) {
				q := &pb.ReadRequest{Epoch: epoch, Topology: hash, Item: item, Level: level, DeadlineMs: millis(left)}
				if level == pb.ReadLevel_READ_LEVEL_SESSION {
					q.ClientId, q.After, q.DeadlineMs = client, known.after, millis(min(left, localPatience))
				}
				nc.read(c, at, q, place.version)
			},
			call:    replies.Read,
			follows: func(a *answer) bool { return s.follows(place, a) },
		})
		r.Attempts += e.attempts
		if moved = e.decided && e.answer.result == pb.Result_RESULT_MOVED; moved {
			place = s.learn(item, &e.answer)
		} else if e.decided && e.answer.index > 0 {
			s.hear(epoch, place.cluster, e.answer.index)
		}
	}
	r.concludeRead(&e)
	return r
}

// members returns which nodes of a cluster clients reach.
func (s *Session) members(cluster int) []bool {
	reached := s.reached.Load()
	members := make([]bool, len(s.topology.Clusters[cluster].Nodes))
	for i, n := range s.topology.Clusters[cluster].Nodes {
		members[i] = reached == nil || (*reached)[n.ID]
	}
	return members
}

// nextReader returns the node whose turn it is, or -1 if there is none. It begins with the
// second one, since the first is usually the leader.
func (s *Session) nextReader(cluster int, members []bool) int {
	if !slices.Contains(members, true) {
		return -1
	}
	for {
		if at := int(s.turn[cluster].Add(1)) % len(members); members[at] {
			return at
		}
	}
}
