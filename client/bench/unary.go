package bench

import (
	"cmp"
	"context"
	"math/rand/v2"
	"time"

	"paxbank/client/internal/measuring/workload"
	"paxbank/client/internal/nodes/replies"
	"paxbank/client/rpc"
	pb "paxbank/proto/paxbank/v1"
)

// caller makes unary calls, one at a time: all operations with --unary, otherwise the reads
// that a stream did not answer. It has one client_id and ends every transfer before the
// next one, so its done_below is the timestamp itself.
type caller struct {
	engine    *engine
	number    int
	id        uint64
	timestamp uint64
	record    lockedRecorder // shared with other callers
	watchdog  watchdog
}

func (c *caller) run(ctx context.Context) {
	staging := c.engine.staging()
	for {
		select {
		case <-ctx.Done():
			return
		case o := <-c.engine.calls:
			for ok := true; ok; {
				c.execute(ctx, &o)
				o, ok = c.next(&o, staging)
			}
		}
	}
}

// next returns the next operation of the client of o, if this caller can execute it at
// once. Otherwise it queues the operation.
func (c *caller) next(o *workload.Op, s *staging) (next workload.Op, ok bool) {
	e, now := c.engine, c.engine.now()
	if e.load.rate > 0 {
		e.refill([]int32{o.Client}, now, s)
		return workload.Op{}, false
	}
	next, ok = e.clients[o.Client].next(e, o.Client, now)
	switch {
	case !ok:
		e.retire(1)
		return workload.Op{}, false
	case len(e.calls) == 0 && e.load.byCall(&next):
		return next, true
	}
	s.add(&next) // for a stream, or at the end of the queue for callers
	s.flush()
	return workload.Op{}, false
}

// answer is the answer of a node to a unary call. A call that has failed has no result, and so is unclear.
type answer struct {
	replies.Meaning
	balance int64 // of a read
	leader  string
	message string
	err     error
	// Places in the logs of the clusters, as in the messages.
	index, peerIndex uint64
}

// execute executes an operation and records its outcome.
func (c *caller) execute(ctx context.Context, o *workload.Op) outcome {
	e := c.engine
	c.timestamp++
	p := unaryCall{caller: c, op: o}
	out := p.sendWithRetry(ctx)
	now := e.now()
	c.record.Lock()
	c.record.reasons.add(out, []byte(p.message))
	c.record.end(o, out, now, e.inWindow(o, now))
	if out == committed {
		c.record.ledBy(int(o.Cluster), p.asked)
	}
	c.record.Unlock()
	if out == unknown {
		e.resolver.add(unresolved{Op: *o, client: c.id, timestamp: c.timestamp, doneBelow: c.timestamp, done: func() {}})
		// Continue with a new client_id: with the old one, done_below could not advance
		// until the transfer is resolved.
		c.id, c.timestamp = e.resolver.newID(), 0
	}
	return out
}

// unaryCall is one operation with its attempts.
type unaryCall struct {
	*caller
	op       *workload.Op
	sent     int64
	asked    int // position of the node in its cluster
	unclear  bool
	attempts int
	message  string // the last that an answer had
}

// sendWithRetry sends the operation to the presumed leader until it has an outcome or its
// deadline has passed.
func (p *unaryCall) sendWithRetry(ctx context.Context) outcome {
	e := p.engine
	until := e.deadlineOf(p.op)
	for p.sent = e.now(); p.sent < until && ctx.Err() == nil; p.sent = e.now() {
		at := e.bank.leader(int(p.op.Cluster))
		if p.attempts++; p.attempts == 1 && p.op.Kind == workload.Read && e.load.localReads() {
			at = (p.number + int(p.timestamp)) % len(e.bank.clusters[p.op.Cluster])
		}
		p.asked = at
		a := p.send(ctx, e.bank.clusters[p.op.Cluster][at], time.Duration(until-p.sent))
		if a.Decides(p.unclear) {
			p.message = a.message
			return p.conclude(&a)
		}
		p.message = cmp.Or(a.message, p.message)
		_, refused := rpc.Refused(a.err)
		p.unclear = p.unclear || a.MayTakeEffect() && !refused
		e.outages.unserved(int(p.op.Cluster), at, p.sent)
		if !e.bank.redirect(int(p.op.Cluster), at, a.leader) {
			e.sleepUntil(ctx, min(e.now()+int64(p.pause()), until), nil)
		}
	}
	if p.unclear && p.op.Kind != workload.Read {
		return unknown
	}
	return unavailable
}

// maxPauses is the longest pause of a call, in units of retryPause.
const maxPauses = 30

// pause grows while many calls look for a leader, since they would otherwise slow down the election that they wait for. It is
// random, so that one of them still finds the leader soon.
func (p *unaryCall) pause() time.Duration {
	pauses := min(p.engine.active.Load(), int64(p.attempts*p.attempts), maxPauses)
	return retryPause * time.Duration(1+rand.Int64N(max(pauses, 1)))
}

// conclude takes in the answer that has decided the operation.
func (p *unaryCall) conclude(a *answer) outcome {
	if out := countedAs(a.Meaning); out != committed {
		return out
	}
	e, o := p.engine, p.op
	e.completed.Add(1)
	e.heard.add(o.Client, int(o.Cluster), a.index)
	e.heard.add(o.Client, int(o.Peer), a.peerIndex)
	if o.Kind == workload.Read {
		e.reads.check(o.From, a.balance)
		return committed
	}
	e.recordEffect(o)
	w := e.workers[o.Cluster]
	w.mu.Lock()
	defer w.mu.Unlock()
	w.recordCommit(p.sent, e.now())
	return committed
}

// send makes one attempt. left is the time until the deadline of the operation. An attempt
// may take half of the whole deadline, so that another node can be tried.
func (p *unaryCall) send(ctx context.Context, to *peer, left time.Duration) answer {
	e := p.engine
	callCtx := p.watchdog.start(ctx, min(left, e.load.deadline/2)+deadlineGrace)
	defer p.watchdog.stop()
	millis := uint32(max(left.Milliseconds(), 1))
	bank := pb.NewBankClient(to.connectionFor(p.number))
	var a answer
	if p.op.Kind == workload.Read {
		r, err := bank.Read(callCtx, &pb.ReadRequest{Epoch: e.bank.epoch, Topology: e.bank.hash, Item: p.op.From, DeadlineMs: millis,
			Level: e.load.level, ClientId: p.id, After: e.heard.after(p.op.Client, int(p.op.Cluster))})
		a = answer{Meaning: replies.Of(replies.Read, r.GetResult(), false), balance: r.GetBalance(), leader: r.GetLeader(), message: r.GetMessage(), err: err, index: r.GetIndex()}
	} else {
		r, err := bank.Submit(callCtx, &pb.TransactionRequest{
			Epoch: e.bank.epoch, Topology: e.bank.hash, ClientId: p.id, Timestamp: p.timestamp, DoneBelow: p.timestamp,
			Transfer: &pb.Transfer{From: p.op.From, To: p.op.To, Amount: p.op.Amount}, DeadlineMs: millis,
		})
		a = answer{Meaning: replies.Of(replies.Transfer, r.GetResult(), r.GetFinal()),
			leader: r.GetLeader(), message: r.GetMessage(), err: err, index: r.GetIndex(), peerIndex: r.GetPeerIndex()}
	}
	return a
}
