package links

import (
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// maxHeld is how much a direction holds back, in bytes. Beyond that it reads no more, as a
// network does whose buffers are full, until the first of it is due.
const maxHeld = 1 << 20

// heldPerMillisecond is how much more is held for each millisecond of delay, up to maxDelayed. It is what a link of
// 2 Gbit/s has under way, so that a delay does not limit the bandwidth.
const heldPerMillisecond, maxDelayed = 256 << 10, 32 << 20

// outlet writes one direction of a connection.
type outlet struct {
	to      net.Conn
	severed *atomic.Bool
	delay   atomic.Int64         // a time.Duration
	gate    atomic.Pointer[gate] // nil unless the direction is held

	mu      sync.Mutex // held while writing, too
	held    []heldFrame
	size    int
	room    *sync.Cond // size has decreased, or closed
	done    chan struct{}
	closed  bool
	ended   bool // nothing will follow what is held
	drained sync.WaitGroup
}

type heldFrame struct {
	frame
	due  time.Time
	gate *gate // that it waits at, or nil
}

func newOutlet(severed *atomic.Bool) *outlet {
	o := &outlet{severed: severed, done: make(chan struct{})}
	o.room = sync.NewCond(&o.mu)
	return o
}

// send writes frames, which together are all, or holds them until they are due.
func (o *outlet) send(all []byte, frames []frame) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	delay := time.Duration(o.delay.Load())
	g := o.gate.Load()
	if g == nil && delay == 0 && len(o.held) == 0 {
		_, err := o.to.Write(all)
		return err
	}
	due := time.Now().Add(delay)
	limit := maxHeld + int(min(delay.Milliseconds()*heldPerMillisecond, maxDelayed))
	for _, f := range frames {
		if o.overtakes(&f) {
			if _, err := o.to.Write(f.bytes); err != nil {
				return err
			}
			continue
		}
		for o.size+len(f.bytes) > limit && o.size > 0 && !o.closed {
			o.room.Wait()
		}
		if o.closed {
			return net.ErrClosed
		}
		if n := len(o.held); n > 0 && o.held[n-1].due.After(due) {
			due = o.held[n-1].due // the delay has become shorter
		}
		f.bytes = append([]byte(nil), f.bytes...)
		o.held = append(o.held, heldFrame{f, due, g})
		if g != nil && f.isMessage() {
			g.queued.Store(true)
		}
		o.size += len(f.bytes)
		if len(o.held) == 1 {
			o.drained.Go(o.drain)
		}
	}
	return nil
}

// overtakes reports whether a frame is about the connection and may be written before those
// that are held. A window of a stream cannot be changed before the stream is open.
func (o *outlet) overtakes(f *frame) bool {
	if f.opaque {
		return false
	}
	switch f.kind {
	case frameSettings:
		return true
	case framePing:
		// gRPC pings again with the first data after an answer. If answers overtook a backlog, its
		// sender would see pings without having sent anything, and close the connection. During a
		// hold no data flows, and answers keep the connection alive.
		return f.flags&flagAck == 0 || len(o.held) == 0 || o.gate.Load() != nil
	case frameWindow:
		return !slices.ContainsFunc(o.held, func(h heldFrame) bool { return h.kind == frameHeaders && h.stream == f.stream })
	}
	return false
}

// drain writes what is held when it is due, until nothing is.
func (o *outlet) drain() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for len(o.held) > 0 && !o.closed {
		if g := o.held[0].gate; g != nil {
			o.held[0].gate = nil
			o.mu.Unlock()
			select {
			case <-g.opened:
			case <-o.done:
			}
			o.mu.Lock()
			continue
		}
		if wait := time.Until(o.held[0].due); wait > 0 {
			o.mu.Unlock()
			select {
			case <-time.After(wait):
			case <-o.done:
			}
			o.mu.Lock()
			continue
		}
		f := o.held[0]
		if !o.severed.Load() {
			if _, err := o.to.Write(f.bytes); err != nil {
				o.to.Close() // the direction from there ends, and with it the connection
				o.held, o.size = nil, 0
				break
			}
		}
		o.held = o.held[1:]
		o.size -= len(f.bytes)
		o.room.Signal()
	}
	if o.ended {
		o.closeWrite()
	}
}

// end tells the receiver that nothing will follow, once it has received what is held.
func (o *outlet) end() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.ended = true
	if len(o.held) == 0 {
		o.closeWrite()
	}
}

func (o *outlet) closeWrite() {
	if c, ok := o.to.(interface{ CloseWrite() error }); ok && !o.severed.Load() {
		c.CloseWrite() // an error means that it is closed already
	}
}

// close discards what is held. The connection has been closed, so nobody is writing for long.
func (o *outlet) close() {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.closed {
		o.closed = true
		close(o.done)
		o.room.Broadcast()
	}
}

// wait returns when nothing is written any more.
func (o *outlet) wait() { o.drained.Wait() }
