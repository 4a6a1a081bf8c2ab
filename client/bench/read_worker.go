package bench

import (
	"context"
	"sync"

	"paxbank/client/bench/wire"
	"paxbank/client/bench/workload"
	named "paxbank/client/input/outcome"
	"paxbank/client/nodes/replies"
	pb "paxbank/proto/paxbank/v1"
)

// readWorker sends the reads of one cluster on one ReadStream to the presumed leader, with
// one goroutine that sends and one that receives. It does not look for the leader itself: a
// read without a balance in its answer is passed to the callers, which find the leader for
// the next stream.
type readWorker struct {
	sender
	node  int // the node that it asks, or anyLeader
	slots []readSlot
	free  []int32 // positions in slots
}

// anyLeader: the worker asks the presumed leader.
const anyLeader = -1

// slotBits is the number of low bits in a read's number that contain the position of its
// slot. The others count the uses of the slot, so that a late answer does not match the
// next read.
const slotBits = 18

// Compile-time check that a position fits into slotBits.
const _ = uint(1<<slotBits - maxSlots)

// readSlot is a read in flight.
type readSlot struct {
	workload.Op
	number uint64 // on the stream; while the slot is free, that of its last read
	stream int32  // number of the stream; 0 if the slot is free
}

func newReadWorker(e *engine, cluster, node int) *readWorker {
	w := &readWorker{node: node}
	w.join(e, cluster, w)
	return w
}

// ensureStream returns the current stream, or opens a new one if there is something to
// send. It returns nil if there is nothing to send, or no node to send it to now.
func (w *readWorker) ensureStream(ctx context.Context, wg *sync.WaitGroup) *stream {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.head == len(w.outbox) {
		return nil
	}
	if w.stream != nil {
		return w.stream
	}
	if w.engine.now() < w.resumeAt {
		return nil
	}
	at := w.node
	if at == anyLeader {
		at = w.engine.bank.leader(w.cluster)
	}
	s := w.open(ctx, wg, at, pb.Bank_ReadStream_FullMethodName)
	if s == nil {
		for _, o := range w.outbox[w.head:] {
			w.engine.calls <- o // has capacity for all slots
		}
		w.outbox, w.head = w.outbox[:0], 0
	}
	return s
}

// tryNext changes to another node. named is the leader that peer named, or empty.
// REQUIRES: w.mu is held.
func (w *readWorker) tryNext(peer int, named string) {
	w.engine.outages.unserved(w.cluster, peer, w.engine.now())
	w.stream = nil // reads in flight on it may still be answered
	if w.node != anyLeader || !w.engine.bank.redirect(w.cluster, peer, named) {
		w.resumeAt = w.engine.now() + int64(retryPause)
	}
}

// nextMessage encodes the reads that can be sent on s now as one message.
func (w *readWorker) nextMessage(s *stream, b []byte) []byte {
	w.mu.Lock()
	defer w.mu.Unlock()
	if s != w.stream || w.head == len(w.outbox) {
		return b
	}
	e := w.engine
	now := e.now()
	n := min(len(w.outbox)-w.head, wire.MaxBatch)
	b = wire.AppendReadBatch(b, e.bank.epoch, e.bank.hash, e.load.level)
	for i := range w.outbox[w.head : w.head+n] {
		slot := w.acquire()
		slot.Op, slot.stream = w.outbox[w.head+i], s.number
		b = wire.AppendRead(b, slot.number, slot.From, e.millisLeft(&slot.Op, now), e.heard.after(slot.Client, w.cluster))
	}
	if w.head += n; w.head == len(w.outbox) {
		w.outbox, w.head = w.outbox[:0], 0
	}
	s.sent(n, now)
	return b
}

// acquire returns a free slot with a new number. REQUIRES: w.mu is held.
func (w *readWorker) acquire() *readSlot {
	if len(w.free) == 0 {
		w.free = append(w.free, int32(len(w.slots)))
		w.slots = append(w.slots, readSlot{number: uint64(len(w.slots))})
	}
	last := len(w.free) - 1
	slot := &w.slots[w.free[last]]
	w.free = w.free[:last]
	slot.number += 1 << slotBits
	return slot
}

// release frees a slot. REQUIRES: w.mu is held.
func (w *readWorker) release(slot *readSlot) {
	slot.stream = 0
	w.free = append(w.free, int32(slot.number&(1<<slotBits-1)))
}

// handOver passes a read to the callers. REQUIRES: w.mu is held.
func (w *readWorker) handOver(slot *readSlot) {
	w.engine.calls <- slot.Op // has capacity for all slots
	w.release(slot)
}

// handleReplies processes one message and appends the clients whose reads ended to freed.
func (w *readWorker) handleReplies(s *stream, batch []byte, freed []int32) ([]int32, int64, error) {
	var r wire.ReadReply
	e := w.engine
	w.mu.Lock()
	defer w.mu.Unlock()
	now := e.now()
	s.lastReply = now
	completed := int64(0)
	for {
		rest, ok, err := wire.NextReadReply(batch, &r)
		if err != nil || !ok {
			e.completed.Add(completed)
			return freed, now, err
		}
		batch = rest
		s.open--
		at := r.Number & (1<<slotBits - 1)
		if at >= uint64(len(w.slots)) {
			continue
		}
		slot := &w.slots[at]
		if slot.number != r.Number || slot.stream != s.number {
			continue // already expired or handed over
		}
		switch replies.Of(replies.Read, r.Result, false).Outcome {
		case named.Value:
			e.reads.check(slot.From, r.Balance)
			e.heard.add(slot.Client, w.cluster, r.Index)
			if completed++; w.node == anyLeader {
				w.record.ledBy(w.cluster, s.peer)
			}
			w.record.end(&slot.Op, committed, now, e.inWindow(&slot.Op, now))
			freed = append(freed, slot.Client)
			w.release(slot)
			continue
		case named.Unavailable:
			if s == w.stream {
				w.tryNext(s.peer, string(r.Leader))
			}
		}
		w.handOver(slot)
	}
}

// takeBack passes the reads of a stream that has ended to the callers.
func (w *readWorker) takeBack(s *stream, _ error) {
	for i := range w.slots {
		if slot := &w.slots[i]; slot.stream == s.number {
			w.handOver(slot)
		}
	}
}

func (w *readWorker) endPauses(int64) {
	if w.head < len(w.outbox) {
		w.signal()
	}
}

func (w *readWorker) expireOverdue(now int64) (freed []int32) {
	for i := range w.slots {
		slot := &w.slots[i]
		if slot.stream != 0 && now > w.engine.deadlineOf(&slot.Op)+int64(deadlineGrace) {
			w.record.end(&slot.Op, unavailable, now, w.engine.inWindow(&slot.Op, now))
			freed = append(freed, slot.Client)
			w.release(slot)
		}
	}
	return freed
}
