package bench

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"paxbank/client/bench/wire"
	"paxbank/client/bench/workload"
	"paxbank/internal/grpcopts"
	pb "paxbank/proto/paxbank/v1"
)

// Limits and timeouts of a worker.
const (
	// retryPause is the time before the next node is tried when a node knows no leader.
	retryPause = 10 * time.Millisecond
	// unresponsiveTimeout is the time without any answer after which the next node is
	// tried.
	unresponsiveTimeout = 1500 * time.Millisecond
	// deadlineGrace is how long after the deadline an answer is still accepted.
	deadlineGrace = 500 * time.Millisecond
	// deadlineTicks is the number of ticks between two checks of the deadlines.
	deadlineTicks = 10
)

// worker sends the transfers whose sender is in one cluster. It has one stream to the
// presumed leader, one goroutine that sends and one that receives.
//
// When the node is not the leader or unreachable, the worker probes the next one: it sends
// a single transfer, and the others wait until a node has accepted that one.
type worker struct {
	sender
	peers []*peer
	// messages is the number of received messages.
	messages atomic.Int64

	rings   []ring        // by client
	first   uint64        // client_id of client 0
	blocked []workload.Op // wait for an older transfer of their client, or to be counted as overdue
	retry   []ref         // to be sent again
	delayed []ref         // to be sent again after a pause
	faults  []*fault

	leader        int // position in peers
	probing       bool
	probeInFlight bool // the transfer of the probe is in flight
}

// ref identifies an entry.
type ref struct {
	client    int32
	timestamp uint64
}

// stream is a SubmitStream or ReadStream to a node. The mutex of its worker guards it.
type stream struct {
	number    int32
	peer      int
	open      int           // requests without an answer
	lastReply int64         // time of the last message, or of the first unanswered request
	moved     []workload.Op // transfers of the last message whose sender is in another cluster now
	client    grpc.ClientStream
	cancel    context.CancelFunc
}

func newWorker(e *engine, cluster int, first uint64) *worker {
	w := &worker{peers: e.bank.clusters[cluster], rings: make([]ring, e.load.clients), first: first, leader: e.bank.leader(cluster)}
	w.join(e, cluster, w)
	for i := range w.rings {
		w.rings[i] = ring{client: first + uint64(i), next: 1, low: 1}
	}
	return w
}

// ensureStream returns the current stream, or opens a new one if there is something to
// send. It returns nil if there is nothing to send, or no node to send it to now.
func (w *worker) ensureStream(ctx context.Context, wg *sync.WaitGroup) *stream {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.engine.now() < w.resumeAt || !w.sendable() {
		return nil
	}
	if w.stream != nil {
		return w.stream
	}
	return w.open(ctx, wg, w.leader, pb.Bank_SubmitStream_FullMethodName)
}

// newStream opens a stream for encoded messages.
func newStream(ctx context.Context, to *grpc.ClientConn, method string) (grpc.ClientStream, error) {
	return to.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true, ClientStreams: true}, method, grpc.ForceCodecV2(grpcopts.Codec{}))
}

// sent adds n requests to those without an answer.
func (s *stream) sent(n int, now int64) {
	if s.open == 0 {
		s.lastReply = now
	}
	s.open += n
}

// unresponsive reports whether the node has not answered any request for too long.
func (s *stream) unresponsive(now int64) bool {
	return s.open > 0 && now-s.lastReply > int64(unresponsiveTimeout)
}

// sendable reports whether there is something to send. REQUIRES: w.mu is held.
func (w *worker) sendable() bool {
	return len(w.retry) > 0 || w.head < len(w.outbox)
}

// nextMessage encodes all transfers that can be sent on s now as one message.
func (w *worker) nextMessage(s *stream, b []byte) []byte {
	w.mu.Lock()
	defer w.mu.Unlock()
	now := w.engine.now()
	limit := wire.MaxBatch
	if w.probing {
		limit = 1
	}
	if s != w.stream || w.probing && w.probeInFlight || now < w.resumeAt {
		return b
	}
	n, done := 0, 0
	for _, r := range w.retry {
		if n == limit {
			break
		}
		done++
		ring := &w.rings[r.client]
		if !ring.holds(r.timestamp) {
			continue
		}
		if e := ring.at(r.timestamp); e.state == entryWaiting && now < w.engine.deadlineOf(&e.Op) {
			b = w.appendTransfer(b, s, ring, r.timestamp, e, now)
			n++
		}
	}
	w.retry = append(w.retry[:0], w.retry[done:]...)
	for ; w.head < len(w.outbox) && n < limit; w.head++ {
		o := &w.outbox[w.head]
		ring := &w.rings[o.Client]
		if ring.full() || now >= w.engine.deadlineOf(o) {
			w.blocked = append(w.blocked, *o)
			continue
		}
		timestamp, e := ring.open(o)
		b = w.appendTransfer(b, s, ring, timestamp, e, now)
		n++
	}
	if w.head == len(w.outbox) {
		w.outbox, w.head = w.outbox[:0], 0
	}
	w.probeInFlight = w.probing && n > 0
	return b
}

// appendTransfer appends one request to a message and marks it as sent.
func (w *worker) appendTransfer(b []byte, s *stream, ring *ring, timestamp uint64, e *entry, now int64) []byte {
	e.sent, e.stream, e.state = now, s.number, entrySent
	s.sent(1, now)
	return wire.AppendRequest(b, &wire.Request{
		Epoch: w.engine.bank.epoch, Topology: w.engine.bank.hash,
		Client: ring.client, Timestamp: timestamp, DoneBelow: ring.low,
		From: e.From, To: e.To, Amount: e.Amount, Version: e.Version,
		DeadlineMillis: w.engine.millisLeft(&e.Op, now),
	})
}

// tryNext probes the node that was named as the leader, or the one after asked. REQUIRES:
// w.mu is held.
func (w *worker) tryNext(asked int, named string) {
	w.engine.outages.unserved(w.cluster, asked, w.engine.now())
	w.probing, w.probeInFlight = true, false
	if w.stream != nil && w.stream.peer == asked {
		w.stream = nil // transfers in flight on it may still be answered
	}
	next, found := nextToAsk(w.peers, asked, named)
	if !found {
		w.resumeAt = w.engine.now() + int64(retryPause)
	}
	w.leader = next
	w.signal()
}
