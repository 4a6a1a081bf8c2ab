package bench

import (
	mathrand "math/rand/v2"
	"sync"

	"paxbank/client/bench/workload"
)

// client is one logical client: a source of operations.
type client struct {
	mu        sync.Mutex
	rng, warm *mathrand.Rand // for measured operations, and for the warm-up
	left      int64          // transactions to start; -1: no limit
}

// next returns the next operation of the client, with its intended start; false when there
// are no more.
func (c *client) next(e *engine, number int32, start int64) (o workload.Op, ok bool) {
	if start >= e.finish || e.stopping.Load() {
		return workload.Op{}, false
	}
	o = workload.Op{Start: start, Client: number, Measured: start >= e.warmEnd}
	c.mu.Lock()
	defer c.mu.Unlock()
	rng := c.warm
	if o.Measured {
		if c.left == 0 {
			return workload.Op{}, false
		}
		if c.left > 0 {
			c.left--
		}
		rng = c.rng
	}
	e.workload.Draw(rng, &o)
	return o, true
}

// staging groups operations by worker, so that many are enqueued at once. Each goroutine
// has its own.
type staging struct {
	engine *engine
	ops    [][]workload.Op // by position in engine.senders
	turn   int             // counts the reads
}

func (e *engine) staging() *staging {
	return &staging{engine: e, ops: make([][]workload.Op, len(e.senders))}
}

// byCall reports whether an operation is a unary call instead of a message on a stream.
func (l *load) byCall(o *workload.Op) bool {
	return l.unary || o.Kind == workload.Read && l.unaryReads
}

func (s *staging) add(o *workload.Op) {
	switch {
	case s.engine.load.byCall(o):
		s.engine.calls <- *o // has capacity for all slots
	case o.Kind == workload.Read:
		at := len(s.engine.workers) + s.reader(o.Cluster)
		s.ops[at] = append(s.ops[at], *o)
	default:
		s.ops[o.Cluster] = append(s.ops[o.Cluster], *o)
	}
}

func (s *staging) flush() {
	for at, ops := range s.ops {
		if len(ops) > 0 {
			s.engine.senders[at].enqueue(ops)
			s.ops[at] = ops[:0]
		}
	}
}

// refill starts the next operations of clients whose operations have ended.
func (e *engine) refill(clients []int32, now int64, s *staging) {
	if e.load.rate > 0 {
		for range clients {
			e.free <- struct{}{} // has capacity for all slots
		}
		e.retire(int64(len(clients)))
		return
	}
	for _, number := range clients {
		e.refillOne(number, now, s)
	}
	s.flush()
}

func (e *engine) refillOne(number int32, now int64, s *staging) {
	if o, ok := e.clients[number].next(e, number, now); ok {
		s.add(&o)
	} else {
		e.retire(1)
	}
}

func (e *engine) retire(n int64) {
	if n > 0 && e.active.Add(-n) == 0 {
		close(e.drained)
	}
}
