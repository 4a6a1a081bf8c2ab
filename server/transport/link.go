package transport

import (
	"context"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/status"

	"paxbank/internal/auth"
	"paxbank/internal/grpcopts"
	"paxbank/proto/peerpb"
)

// The limits of a link.
const (
	// maxQueued and maxQueuedBytes bound the messages queued for one peer. The leader
	// repairs a follower that lost messages from its log, so a longer queue would only
	// delay the repair.
	maxQueued      = 8192
	maxQueuedBytes = 32 << 20
	// maxEnvelope bounds an envelope: large enough to share the cost of a gRPC message
	// among many, small enough that the receiver starts early. Most envelopes fit into
	// firstBuffer.
	maxEnvelope = 1 << 20
	firstBuffer = 4 << 10
	// bulkBytes: a message with this much data does not join an envelope that has as much.
	// Nothing is delivered until an envelope is complete, which takes long on a narrow link.
	bulkBytes = 2 << 10
	// helloTimeout bounds the wait for a hello, including that of a node that is not
	// configured yet.
	helloTimeout = 5 * time.Second
	// maxPart bounds the part of an envelope in one gRPC message, maxPartedEnvelope an
	// envelope that arrives in parts, such as a PROMISE with many entries.
	maxPart           = grpcopts.MaxRequestBytes - 1024
	maxPartedEnvelope = grpcopts.MaxMessageBytes
)

// ServerOptions returns the options of a gRPC server that serves Peer.
func ServerOptions() []grpc.ServerOption { return grpcopts.Server() }

// batch is an unfinished Envelope of one session.
type batch struct {
	session  *session
	bytes    *[]byte
	messages int
}

func (b *batch) hasRoom(size int) bool {
	used := len(*b.bytes)
	return used+size <= maxEnvelope && min(used, size) < bulkBytes
}

// buffers are reused for envelopes. gRPC returns them.
var buffers = &grpcopts.Pool{}

// link is this node's connection with one peer, across streams.
type link struct {
	t      *Transport
	peer   Peer
	ctx    context.Context
	cancel context.CancelFunc

	refused func(error) // logs that the nodes do not accept each other
	garbled func(error) // logs what cannot be decoded

	unreachable, otherEpoch trouble

	signal chan struct{} // has a token while the queue is not empty

	mu    sync.Mutex
	queue []batch // only the last takes more messages
	count int     // messages in the queue
	bytes int     // bytes in the queue
	// end ends the current stream; nil if there is none. number identifies it, so that
	// the end of an old stream does not affect the next one.
	end    context.CancelFunc
	number uint64
}

func newLink(t *Transport, p Peer) *link {
	l := &link{t: t, peer: p, signal: make(chan struct{}, 1)}
	l.ctx, l.cancel = context.WithCancel(t.ctx)
	l.refused = auth.OncePerMinute(func(err error) { t.log.Warn("no connection", "peer", p.ID, "error", err) })
	l.garbled = auth.OncePerMinute(func(err error) { t.log.Warn("message dropped", "from", p.ID, "error", err) })
	return l
}

// push queues a message. It returns an error if the message has no wire format.
func (l *link) push(s *session, m any) (err error) {
	size := payloadSize(m) + smallFields
	l.mu.Lock()
	if l.end == nil || l.count >= maxQueued || l.bytes+size > maxQueuedBytes && l.count > 0 {
		l.mu.Unlock()
		l.t.overflowed.Add(1)
		return nil
	}
	n := len(l.queue)
	if n == 0 || l.queue[n-1].session != s || !l.queue[n-1].hasRoom(size) {
		b := buffers.Empty(max(size, firstBuffer))
		l.queue = append(l.queue, batch{session: s, bytes: b})
		n++
	}
	q := &l.queue[n-1]
	before := len(*q.bytes)
	if *q.bytes, err = appendMessage(*q.bytes, m); err == nil {
		q.messages++
		l.count++
		l.bytes += len(*q.bytes) - before
	}
	l.mu.Unlock()
	select {
	case l.signal <- struct{}{}:
	default:
	}
	return err
}

func (l *link) clear() {
	l.mu.Lock()
	l.clearLocked()
	l.mu.Unlock()
}

// clearLocked empties the queue. REQUIRES: l.mu is held.
func (l *link) clearLocked() {
	for _, q := range l.queue {
		buffers.Put(q.bytes)
	}
	clear(l.queue)
	l.queue, l.count, l.bytes = l.queue[:0], 0, 0
}

// take returns the next envelope without its header, or nil bytes if there is none.
// more reports whether others are queued.
func (l *link) take() (q batch, more bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.queue) == 0 {
		return batch{}, false
	}
	q = l.queue[0]
	l.queue = slices.Delete(l.queue, 0, 1)
	l.count -= q.messages
	l.bytes -= len(*q.bytes)
	return q, len(l.queue) > 0
}

// attach makes a new stream the current one and ends the previous one.
func (l *link) attach(end context.CancelFunc) uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.end != nil {
		l.end()
	}
	l.end = end
	l.number++
	l.clearLocked()
	return l.number
}

func (l *link) detach(number uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.number == number {
		l.end = nil
		l.clearLocked()
	}
}

// stream is the common part of both ends of Exchange. Messages are sent and received as
// bytes (see grpcopts.Codec).
type stream interface {
	SendMsg(any) error
	RecvMsg(any) error
}

// receive waits for the next envelope. It returns a new slice, because messages share
// it.
func receive(s stream) ([]byte, error) {
	var in grpcopts.In
	err := s.RecvMsg(&in)
	return in.Bytes, err
}

func sendHello(s stream, h header) error {
	b := h.append(nil)
	return s.SendMsg(grpcopts.Out{Bytes: &b, Pool: mem.NopBufferPool{}})
}

// serve sends and receives messages over s until it breaks, ctx is done, or another
// stream replaces it. The caller must make s fail afterwards.
func (l *link) serve(ctx context.Context, s stream) {
	ctx, end := context.WithCancel(ctx)
	defer end()
	stop := context.AfterFunc(l.ctx, end)
	defer stop()
	number := l.attach(end)
	l.t.log.Debug("connected", "peer", l.peer.ID)
	l.t.reset(l) // what was sent before is lost
	l.t.wg.Go(func() {
		defer end()
		var parts partialEnvelope
		for {
			envelope, err := receive(s)
			if err != nil {
				return
			}
			if isPart(envelope) {
				if envelope, err = parts.add(envelope); err != nil {
					l.t.malformed.Add(1)
					l.garbled(err)
					return
				}
				if envelope == nil {
					continue
				}
			}
			if ctx.Err() == nil {
				l.t.receive(l, envelope)
			}
		}
	})
	l.t.wg.Go(func() {
		defer end()
		l.write(ctx, s)
	})
	<-ctx.Done()
	l.detach(number)
	l.t.log.Debug("connection broke", "peer", l.peer.ID)
	l.t.reset(l)
}

func (l *link) write(ctx context.Context, s stream) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-l.signal:
		}
		for more := true; more; {
			var q batch
			if q, more = l.take(); q.bytes == nil {
				continue
			}
			if q.messages == 0 || q.session != l.t.session.Load() || !l.t.live.Load() {
				buffers.Put(q.bytes)
				continue
			}
			*q.bytes = q.session.header().append(*q.bytes)
			l.t.sent.Add(uint64(q.messages))
			l.t.bytes.Add(uint64(len(*q.bytes)))
			if len(*q.bytes) > maxPart {
				err := sendParts(s, *q.bytes)
				buffers.Put(q.bytes)
				if err != nil {
					return
				}
				continue
			}
			if s.SendMsg(grpcopts.Out{Bytes: q.bytes, Pool: buffers}) != nil {
				return
			}
		}
	}
}

// Exchange serves a stream that a node with a lower number opened.
func (t *Transport) Exchange(s peerpb.Peer_ExchangeServer) error {
	t.mu.Lock()
	if t.closed {
		t.mu.Unlock()
		return status.Error(codes.Unavailable, "this node is stopping")
	}
	t.wg.Add(1)
	t.mu.Unlock()
	defer t.wg.Done()
	first := make(chan header, 1)
	fail := make(chan error, 1)
	t.wg.Go(func() {
		// Only the handler's return makes RecvMsg fail, so it needs a goroutine.
		envelope, err := receive(s)
		if err != nil {
			fail <- err
			return
		}
		h, _, err := readHeader(envelope)
		if err != nil {
			fail <- status.Errorf(codes.InvalidArgument, "the hello is malformed: %v", err)
			return
		}
		first <- h
	})
	timer := time.NewTimer(helloTimeout)
	defer timer.Stop()
	var hello *header
	configured := t.configured
	for hello == nil || configured != nil {
		select {
		case h := <-first:
			hello = &h
		case <-configured:
			configured = nil
		case err := <-fail:
			return err
		case <-t.ctx.Done():
			return status.Error(codes.Unavailable, "this node is stopping")
		case <-s.Context().Done():
			return status.FromContextError(s.Context().Err()).Err()
		case <-timer.C:
			if hello == nil {
				return status.Errorf(codes.DeadlineExceeded, "timed out after %v waiting for a hello", helloTimeout)
			}
			return status.Error(codes.Unavailable, "this node is not configured yet")
		}
	}
	session := t.session.Load()
	l, err := t.linkOf(session, *hello)
	if err == nil {
		err = l.checkCertificate(s.Context())
	}
	if err != nil {
		t.logRefusal(*hello, err)
		return err
	}
	if err := sendHello(s, session.header()); err != nil {
		return err
	}
	l.serve(s.Context(), s)
	return status.Error(codes.Unavailable, "the stream was ended")
}
