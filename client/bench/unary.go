package bench

import (
	"cmp"
	"context"
	"math/rand/v2"
	"time"

	"paxbank/client/bench/workload"
	"paxbank/client/nodes/replies"
	"paxbank/client/nodes/rpc"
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

func (c *caller) run(ctx context.Context, isReady func()) {
	staging := c.engine.staging()
	isReady()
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

// next lets the client of an operation that has ended start another. To save a switch of goroutines, it returns that
// one if this caller may execute it at once. Otherwise the operation goes the usual way, through s.
func (c *caller) next(ended *workload.Op, s *staging) (next workload.Op, ok bool) {
	e, now := c.engine, c.engine.now()
	if openLoop := e.load.rate > 0; openLoop { // the schedule starts operations, so this only frees the slot
		e.refill([]int32{ended.Client}, now, s)
		return workload.Op{}, false
	}

	next, hasMore := e.clients[ended.Client].next(e, ended.Client, now)
	if !hasMore {
		e.retire(1)
		return workload.Op{}, false
	}

	overtakesNone := len(e.calls) == 0
	if overtakesNone && e.load.byCall(&next) {
		return next, true
	}
	s.add(&next)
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
	asked    int  // position of the node in its cluster
	unclear  bool // an attempt may have taken effect, though no answer says so
	attempts int
	message  string // the last that an answer had
}

// sendWithRetry sends the operation to the presumed leader until it has an outcome or its
// deadline has passed.
func (p *unaryCall) sendWithRetry(ctx context.Context) outcome {
	e, cluster := p.engine, int(p.op.Cluster)
	until := e.deadlineOf(p.op)
	for p.sent = e.now(); p.sent < until && ctx.Err() == nil; p.sent = e.now() {
		p.attempts++
		p.asked = p.nodeToAsk()
		a := p.send(ctx, e.bank.clusters[cluster][p.asked], time.Duration(until-p.sent))
		if a.Decides(p.unclear) {
			p.message = a.message
			return p.conclude(&a)
		}

		p.message = cmp.Or(a.message, p.message)
		_, refused := rpc.Refused(a.err)
		if a.MayTakeEffect() && !refused {
			p.unclear = true
		}

		e.outages.unserved(cluster, p.asked, p.sent)
		if leaderNamed := e.bank.redirect(cluster, p.asked, a.leader); !leaderNamed {
			e.sleepUntil(ctx, min(e.now()+int64(p.pause()), until), nil)
		}
	}

	if p.unclear && p.op.Kind != workload.Read {
		return unknown
	}
	return unavailable
}

// nodeToAsk returns the position of the presumed leader. Reads that any node may answer first go to the nodes in turn.
func (p *unaryCall) nodeToAsk() int {
	e := p.engine
	if p.attempts == 1 && p.op.Kind == workload.Read && e.load.localReads() {
		return (p.number + int(p.timestamp)) % len(e.bank.clusters[p.op.Cluster])
	}
	return e.bank.leader(int(p.op.Cluster))
}

// maxPauses is the longest pause of a call, in units of retryPause.
const maxPauses = 30

// pause returns the time before the next attempt. It is random, so that one of many calls finds a new leader soon.
func (p *unaryCall) pause() time.Duration {
	// Many calls that keep asking would slow down the election that they wait for. So the longest pause grows with the
	// attempts, and with the number of operations in flight. A few calls never back off, which would add to a failover.
	const callsPerPause = 8
	backOff := int64(p.attempts * p.attempts)
	forLoad := max(p.engine.active.Load()/callsPerPause, 1)
	longest := min(backOff, forLoad, maxPauses)
	return retryPause * time.Duration(1+rand.Int64N(longest))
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
