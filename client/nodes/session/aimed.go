package session

import (
	"cmp"
	"context"
	"time"

	"paxbank/client/input/outcome"
	pb "paxbank/proto/paxbank/v1"
)

// aim overrides what a session otherwise chooses for a request.
type aim struct {
	// node is the only one that is asked, once; "": the session looks for the leader.
	node string
	// id and timestamp name the request; nil: it gets a new name.
	id        *identity
	timestamp uint64
}

// aimed restricts an operation to the node of an aim.
func (s *Session) aimed(a aim, op operation) operation {
	if at := s.position(op.cluster, a.node); at >= 0 {
		op.first, op.once = at+1, true
	}
	return op
}

// Repeatable is a transfer that can be sent several times under one name, also concurrently.
// The bank has to remember its outcome until Close or Resolve.
type Repeatable struct {
	Request
	session  *Session
	id       *identity
	transfer *pb.Transfer
}

// NewTransfer names a transfer without sending it.
func (s *Session) NewTransfer(from, to, amount int64) *Repeatable {
	s.mu.Lock()
	defer s.mu.Unlock()
	return &Repeatable{
		Request: Request{Client: outcome.ClientID(s.id.client), Timestamp: s.id.ids.open(), Epoch: s.epoch, From: from},
		session: s, id: s.id, transfer: &pb.Transfer{From: from, To: to, Amount: amount},
	}
}

// Send is Session.Transfer. With a node of the sender's cluster it asks only that one, once. An
// outcome without effect speaks only of this Send.
func (t *Repeatable) Send(ctx context.Context, node string, deadline time.Duration) Result {
	s := t.session
	r, _ := s.submitOnce(ctx, t.From, time.Now().Add(deadline), aim{node, t.id, t.Timestamp}, func(c *call, nc *nodeConn, at int, h header) {
		// A stream matches answers by name, so it cannot have two sends of one request.
		nc.submitUnary(&delivery{call: c, at: at, request: h.request(t.transfer)})
	})
	s.hearTransfer(&r, t.transfer.GetTo())
	return r
}

// Close says that the outcome is known, and that the transfer is not sent again.
func (t *Repeatable) Close() { t.session.close(t.Epoch, t.id, t.Timestamp) }

// Resend sends a transfer whose outcome is Unknown again, under the same name. Only a Final result settles it, since
// the earlier send may still take effect. node is as in Repeatable.Send.
func (s *Session) Resend(ctx context.Context, q Request, node string, to, amount int64, deadline time.Duration) Result {
	s.mu.Lock()
	id := cmp.Or(s.past[uint64(q.Client)], s.id)
	s.mu.Unlock()
	t := &Repeatable{Request: q, session: s, id: id, transfer: &pb.Transfer{From: q.From, To: to, Amount: amount}}
	r := t.Send(ctx, node, deadline)
	if r.Final {
		t.Close()
	}
	return r
}

// ReadFrom is ReadAt. With a node of the item's cluster it asks only that one, once.
func (s *Session) ReadFrom(ctx context.Context, node string, item int64, level pb.ReadLevel, deadline time.Duration) Result {
	if node == "" {
		return s.ReadAt(ctx, item, level, deadline)
	}
	return s.read(ctx, item, level, time.Now().Add(deadline), aim{node: node})
}
