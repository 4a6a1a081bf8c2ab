// Package transport sends the messages of the replica to other nodes. Each pair of
// nodes has one long-lived gRPC stream, and an envelope contains many messages. The
// transport behaves like a network that loses messages: when a queue is full or a
// stream is broken, it drops them, and the replica sends them again. It never blocks
// the replica, and its queues are bounded.
//
// Of two nodes the one with the lower number dials. The first envelope in each
// direction is a hello that identifies the sender. Every envelope contains the
// topology's fingerprint and the epoch. Envelopes with other values are dropped, so
// that no message of one epoch reaches the next.
//
// # Files
//
//	transport.go  configuration, sending and receiving
//	link.go       the queue and the stream of one peer
//	dial.go       connecting, and trying again
//	trouble.go    when a lasting trouble is logged
//	envelope.go   encoding of envelopes
//	wire.go       encoding of messages
//	parts.go      envelopes that are too large for one gRPC message
//	size.go       the size of a message on the wire
package transport

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/internal/auth"
	"paxbank/proto/peerpb"
	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/replica"
)

// Peer is another node.
type Peer struct {
	Number  ids.Node
	ID      string
	Address string // host:port, or unix:///path
}

// Config describes this node and the others.
type Config struct {
	Self     ids.Node
	Peers    []Peer // the other nodes; Self is ignored
	Topology uint64 // fingerprint
	Epoch    uint64
	// Deliver takes events from other nodes. It owns the slice and must not block. It
	// is called only while the transport is live.
	Deliver func([]replica.Event)
	// ReuseEvents: Deliver does not keep the slice, so it can be used again.
	ReuseEvents bool
	// NewerEpoch, if set, is called for messages of a leader whose bank is in a higher
	// epoch. It must not block.
	NewerEpoch func(epoch uint64)
}

// Counters count events since the transport was created.
type Counters struct {
	MessagesSent, BytesSent uint64
	// Received counts messages delivered.
	Received uint64
	// Overflowed counts messages dropped because a queue was full or a stream was
	// broken, Mismatched those with another topology or epoch, and Malformed those that
	// could not be decoded.
	Overflowed, Mismatched, Malformed uint64
}

// session is a Config in use. Each Configure creates a new one, so that messages queued
// under the old one can be recognised.
type session struct{ Config }

// Transport connects one node with all others. Its methods may be called at any time
// from any goroutine.
type Transport struct {
	peerpb.UnimplementedPeerServer
	log      *slog.Logger
	identity *auth.Identity // nil: no TLS
	refused  func(error)    // logs the refusal of a node that is no peer
	ctx      context.Context
	cancel   context.CancelFunc
	wg       sync.WaitGroup

	mu         sync.Mutex // serialises Configure, SetLive and Close
	closed     bool
	configured chan struct{} // closed by the first Configure
	session    atomic.Pointer[session]
	links      atomic.Pointer[[]*link] // by node number; nil for this node
	live       atomic.Bool

	sent, bytes, received             atomic.Uint64
	overflowed, mismatched, malformed atomic.Uint64
}

// New returns a transport that is not configured. With an identity it uses mutual TLS
// and accepts only peers whose certificate names the node that they claim to be.
func New(log *slog.Logger, identity *auth.Identity) *Transport {
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	ctx, cancel := context.WithCancel(context.Background())
	t := &Transport{log: log, identity: identity, ctx: ctx, cancel: cancel, configured: make(chan struct{})}
	t.refused = auth.OncePerMinute(func(err error) { log.Warn("no connection", "error", err) })
	t.links.Store(new([]*link))
	return t
}

// Configure replaces the configuration and disconnects the node. Streams to unchanged
// peers are kept; messages queued for them are dropped.
func (t *Transport) Configure(cfg Config) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		return
	}
	t.live.Store(false)
	before := t.session.Load()
	t.session.Store(&session{cfg})
	keep := before != nil && before.Topology == cfg.Topology && before.Self == cfg.Self
	old := *t.links.Load()
	var links []*link
	for _, p := range cfg.Peers {
		if p.Number == 0 || p.Number == cfg.Self {
			continue
		}
		for len(links) <= int(p.Number) {
			links = append(links, nil)
		}
		if i := int(p.Number); keep && i < len(old) && old[i] != nil && old[i].peer == p {
			links[i] = old[i]
			links[i].clear()
			links[i].otherEpoch.end()
			continue
		}
		l := newLink(t, p)
		links[p.Number] = l
		if cfg.Self < p.Number && p.Address != "" {
			t.wg.Go(l.dial)
		}
	}
	t.links.Store(&links)
	for _, l := range old {
		if l != nil && !slices.Contains(links, l) {
			l.cancel()
		}
	}
	if before == nil {
		close(t.configured)
	}
}

// SetLive connects the node with the others or disconnects it. A disconnected node
// sends nothing and drops everything that it receives or has queued. The streams stay
// open, as connections do when a process is paused.
func (t *Transport) SetLive(live bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.live.Store(live && t.session.Load() != nil && !t.closed)
	for _, l := range *t.links.Load() {
		if l != nil {
			l.clear()
		}
	}
}

// Send queues messages. It never blocks. The messages are encoded before it returns.
func (t *Transport) Send(sends []replica.Send) {
	if !t.live.Load() {
		return
	}
	s, links := t.session.Load(), *t.links.Load()
	for i := range sends {
		to := int(sends[i].To)
		if to >= len(links) || links[to] == nil {
			t.overflowed.Add(1)
			continue
		}
		if err := links[to].push(s, sends[i].Message); err != nil {
			t.malformed.Add(1)
			t.log.Error("message not sent", "error", err)
		}
	}
}

// Counters returns the counters.
func (t *Transport) Counters() Counters {
	return Counters{
		MessagesSent: t.sent.Load(), BytesSent: t.bytes.Load(), Received: t.received.Load(),
		Overflowed: t.overflowed.Load(), Mismatched: t.mismatched.Load(), Malformed: t.malformed.Load(),
	}
}

// Close closes all streams and waits for the goroutines.
func (t *Transport) Close() {
	t.mu.Lock()
	t.closed = true
	t.live.Store(false)
	t.mu.Unlock()
	t.cancel()
	t.wg.Wait()
}

// receive delivers the messages of an envelope, unless it is for another topology or
// epoch.
func (t *Transport) receive(l *link, envelope []byte) {
	s := t.session.Load()
	h, messages, err := readHeader(envelope)
	if err != nil {
		t.malformed.Add(1)
		l.garbled(err)
		return
	}
	if h.topology != s.Topology || h.epoch != s.Epoch || h.from != uint32(l.peer.Number) {
		t.mismatched.Add(uint64(messages))
		if h.epoch != s.Epoch && l.otherEpoch.lasts(time.Now()) {
			t.log.Warn("messages dropped: the peer is in another epoch, so a reset has not reached all nodes",
				"peer", l.peer.ID, "its_epoch", h.epoch, "own_epoch", s.Epoch)
		}
		if h.topology == s.Topology && h.from == uint32(l.peer.Number) && h.epoch > s.Epoch &&
			s.NewerEpoch != nil && t.live.Load() && hasBank(envelope) {
			s.NewerEpoch(h.epoch)
		}
		return
	}
	l.otherEpoch.end()
	if !t.live.Load() || messages == 0 {
		return
	}
	buffer := eventBuffers.Get().(*[]replica.Event)
	events := slices.Grow(*buffer, messages)
	eachMessage(envelope, func(m any, err error) {
		if err != nil {
			t.malformed.Add(1)
			l.garbled(err)
			return
		}
		events = append(events, replica.Event{Kind: replica.EventMessage, From: l.peer.Number, Message: m})
	})
	if len(events) > 0 {
		t.received.Add(uint64(len(events)))
		s.Deliver(events)
	}
	if s.ReuseEvents && cap(events) <= maxQueued {
		clear(events)
		*buffer = events[:0]
		eventBuffers.Put(buffer)
	}
}

// eventBuffers contains empty slices. An event is several times as large as its message.
var eventBuffers = sync.Pool{New: func() any { return new([]replica.Event) }}

// hasBank reports whether an envelope comes from a leader in whose epoch something was
// chosen, or from a joining node that has something. A reset that has reached only one node
// yet does not count.
func hasBank(envelope []byte) (bank bool) {
	eachMessage(envelope, func(m any, _ error) {
		switch m := m.(type) {
		case *paxos.Heartbeat:
			bank = bank || m.CommitIndex > 0
		case *paxos.Accept:
			bank = bank || m.CommitIndex > 0
		case *paxos.Meet:
			bank = bank || m.Bank
		}
	})
	return bank
}

// reset reports to the replica that a stream broke.
func (t *Transport) reset(l *link) {
	if t.live.Load() {
		t.session.Load().Deliver([]replica.Event{{Kind: replica.EventPeerReset, From: l.peer.Number}})
	}
}

// linkOf returns the link to the peer that sent a hello, or an error if it is refused.
func (t *Transport) linkOf(s *session, hello header) (*link, error) {
	if hello.topology != s.Topology {
		return nil, status.Errorf(codes.FailedPrecondition, "node number %d belongs to topology %016x, this node to %016x",
			hello.from, hello.topology, s.Topology)
	}
	from, links := uint64(hello.from), *t.links.Load()
	if from >= uint64(len(links)) || links[from] == nil || from >= uint64(s.Self) {
		return nil, status.Errorf(codes.InvalidArgument, "node number %d may not open a stream to node number %d", from, s.Self)
	}
	return links[from], nil
}

// logRefusal says why this node has refused a hello.
func (t *Transport) logRefusal(hello header, err error) {
	reason := errors.New(status.Convert(err).Message())
	if status.Code(err) == codes.FailedPrecondition {
		t.mismatched.Add(1)
		reason = fmt.Errorf("%s (%w)", otherTopology, reason)
	}
	if links := *t.links.Load(); uint64(hello.from) < uint64(len(links)) && links[hello.from] != nil {
		links[hello.from].refused(reason)
	} else {
		t.refused(reason)
	}
}

// checkCertificate refuses a stream whose certificate does not name the node in the
// hello.
func (l *link) checkCertificate(ctx context.Context) error {
	if name, ok := auth.NodeName(ctx); ok && name != l.peer.ID {
		return status.Errorf(codes.PermissionDenied, "the certificate names %q, the hello is of node %s", name, l.peer.ID)
	}
	return nil
}

func (s *session) header() header {
	return header{topology: s.Topology, epoch: s.Epoch, from: uint32(s.Self)}
}
