package bench

import (
	"context"
	"slices"
	"sync"

	"paxbank/client/bench/wire"
	"paxbank/client/bench/workload"
	"paxbank/internal/grpcopts"
)

// sender is what the workers for transfers and for reads share: operations that wait to be sent, and the
// streams that carry them.
type sender struct {
	own     messageSource // the worker that it is part of
	engine  *engine
	cluster int
	wake    chan struct{} // has a token when there may be something to send

	mu     sync.Mutex // also guards the fields of the worker
	outbox []workload.Op
	head   int // of outbox
	record *recorder

	stream   *stream
	streams  []*stream // open ones: the current one and earlier ones
	opened   int32
	resumeAt int64 // time before which nothing is sent
	ticks    int
}

// join makes the sender of a new worker one of the engine's.
func (w *sender) join(e *engine, cluster int, own messageSource) {
	*w = sender{own: own, engine: e, cluster: cluster, wake: make(chan struct{}, 1), record: newRecorder(len(e.bank.clusters))}
	e.senders = append(e.senders, w)
	e.recorders = append(e.recorders, lockedRecorder{&w.mu, w.record})
}

// enqueue adds operations to the outbox.
func (w *sender) enqueue(ops []workload.Op) {
	w.mu.Lock()
	w.outbox = append(w.outbox, ops...)
	w.mu.Unlock()
	w.signal()
}

func (w *sender) signal() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// messageSource is what differs between the workers.
type messageSource interface {
	ensureStream(ctx context.Context, wg *sync.WaitGroup) *stream
	nextMessage(s *stream, b []byte) []byte
	handleReplies(s *stream, batch []byte, freed []int32) ([]int32, int64, error)

	// REQUIRES for the others: mu is held.
	tryNext(asked int, named string)
	takeBack(failed *stream, err error)
	endPauses(now int64)
	expireOverdue(now int64) (freed []int32)
}

// run sends the messages of a worker until ctx ends. It adds the receivers to wg.
func (w *sender) run(ctx context.Context, wg *sync.WaitGroup) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.wake:
		}
		for ctx.Err() == nil {
			s := w.own.ensureStream(ctx, wg)
			if s == nil {
				break
			}
			buffer := wire.SendPool.Get(wire.MaxBatch * wire.MaxRequestBytes)
			*buffer = w.own.nextMessage(s, (*buffer)[:0])
			if len(*buffer) == 0 {
				wire.SendPool.Put(buffer)
				break
			}
			if s.client.SendMsg(grpcopts.Out{Bytes: buffer, Pool: &wire.SendPool}) != nil {
				break // the receiver gets the error
			}
		}
	}
}

// open opens a stream to a node of the cluster and makes it the current one. If that fails, it returns nil and
// changes to the next node. REQUIRES: w.mu is held; it is released meanwhile.
func (w *sender) open(ctx context.Context, wg *sync.WaitGroup, at int, method string) *stream {
	streamCtx, cancel := context.WithCancel(ctx)
	w.opened++
	s := &stream{number: w.opened, peer: at, cancel: cancel}
	conn := w.engine.bank.clusters[w.cluster][at].connection()
	w.mu.Unlock()
	client, err := newStream(streamCtx, conn, method)
	w.mu.Lock()
	if err != nil {
		cancel()
		w.own.tryNext(at, "")
		return nil
	}
	s.client, w.stream = client, s
	w.streams = append(w.streams, s)
	wg.Go(func() { w.receive(ctx, s) })
	return s
}

// receive processes the answers on s until the stream or ctx ends.
func (w *sender) receive(ctx context.Context, s *stream) {
	defer s.cancel()
	var in grpcopts.In
	var freed []int32
	staging := w.engine.staging()
	for {
		err := s.client.RecvMsg(&in)
		if err == nil {
			var now int64
			if freed, now, err = w.own.handleReplies(s, in.Bytes, freed[:0]); len(freed) > 0 {
				w.engine.refill(freed, now, staging)
			}
			for i := range s.moved {
				staging.add(&s.moved[i])
			}
			if len(s.moved) > 0 {
				staging.flush()
				s.moved = s.moved[:0]
			}
		}
		if err != nil {
			if ctx.Err() == nil { // the load still runs
				w.streamFailed(s, err)
			}
			return
		}
	}
}

// streamFailed handles the end of a stream.
func (w *sender) streamFailed(s *stream, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.streams = slices.DeleteFunc(w.streams, func(other *stream) bool { return other == s })
	w.own.takeBack(s, err)
	if w.stream == s {
		w.own.tryNext(s.peer, "")
	}
	w.signal()
}

// checkTimeouts is called at every tick. It ends pauses, closes the streams of unresponsive
// nodes and ends operations after their deadline. It returns the clients of these operations.
func (w *sender) checkTimeouts() (freed []int32, now int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	now = w.engine.now()
	w.own.endPauses(now)
	for _, s := range w.streams {
		if s.unresponsive(now) || s.open == 0 && s != w.stream {
			s.cancel() // its receiver then takes its operations back
		}
	}
	if w.ticks++; w.ticks%deadlineTicks != 0 {
		return nil, now
	}
	waiting, freed := w.expireUnsent(w.outbox[w.head:], now)
	w.outbox, w.head = append(w.outbox[:0], waiting...), 0
	return append(freed, w.own.expireOverdue(now)...), now
}

// expireUnsent ends those of the operations that have reached their deadline without being sent. It returns
// the others, and the clients of the ended ones. REQUIRES: w.mu is held.
func (w *sender) expireUnsent(ops []workload.Op, now int64) (waiting []workload.Op, freed []int32) {
	waiting = ops[:0]
	for i := range ops {
		o := &ops[i]
		if now < w.engine.deadlineOf(o) {
			waiting = append(waiting, *o)
			continue
		}
		w.record.end(o, unavailable, now, w.engine.inWindow(o, now))
		freed = append(freed, o.Client)
	}
	return waiting, freed
}
