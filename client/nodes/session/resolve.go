package session

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/replies"
	pb "paxbank/proto/paxbank/v1"
)

// Resolve determines the outcome of a transfer that is Unknown. If the transfer has not
// been executed, the bank ensures that it never will be, and the outcome is Aborted. The
// outcome stays Unknown if the sender's cluster has no quorum or does not answer before
// the deadline; Resolve can then be called again. The request must belong to this session.
func (s *Session) Resolve(ctx context.Context, q Request, deadline time.Duration) Result {
	r := Result{Reply: outcome.Reply{Outcome: outcome.Unknown}, Client: q.Client, Timestamp: q.Timestamp, Epoch: q.Epoch}
	first, ok := s.topology.Items.Cluster(q.From)
	if !ok {
		r.Message = fmt.Sprintf("no cluster owns item %d", q.From)
		return r
	}
	s.mu.Lock()
	// Only the cluster that was asked last can have executed it.
	place, ok := s.asked[requestID{uint64(q.Client), q.Timestamp}]
	if !ok {
		place.cluster, place.version = first, 1
	}
	hash, id := s.hash, cmp.Or(s.past[uint64(q.Client)], s.id)
	since := id.since[place.cluster]
	s.mu.Unlock()
	e := s.sendWithRetry(ctx, operation{
		cluster: place.cluster,
		until:   time.Now().Add(deadline),
		send: func(c *call, nc *nodeConn, at int, left time.Duration) {
			nc.resolve(c, at, &pb.ResolveRequest{
				Epoch:      q.Epoch,
				Topology:   hash,
				ClientId:   uint64(q.Client),
				Timestamp:  q.Timestamp,
				DoneBelow:  s.doneBelow(id),
				Since:      since,
				From:       q.From,
				DeadlineMs: millis(left),

				ItemVersion: place.named(),
			})
		},
		call:    replies.Resolve,
		follows: func(a *answer) bool { return s.follows(place, a) && a.asked == place.version },
	})
	r.Attempts, r.Node, r.Message = e.attempts, e.node, e.message
	if e.decided {
		if r.Outcome = e.answer.means(replies.Resolve).Outcome; e.answer.result == pb.Result_RESULT_MOVED {
			r.Outcome = outcome.Aborted // it was not executed, and is not sent again
		}
		s.mu.Lock()
		delete(s.asked, requestID{uint64(q.Client), q.Timestamp})
		s.mu.Unlock()
		for c := range s.topology.Clusters {
			if r.Outcome == outcome.Committed {
				s.hear(q.Epoch, c, 0) // the answer does not say where the transfer is
			}
		}
		s.close(q.Epoch, id, q.Timestamp)
	}
	return r
}
