package links

import (
	"encoding/binary"
	"slices"
	"sync"
	"sync/atomic"
)

// Fail puts a node out of reach until Recover: no gRPC message gets to it or from it.
//
// Unlike Cut, this must cost nothing to a bank that obeys SetLive. So no connection is closed, after which
// gRPC would back off; no stream is ended, which a bank may never open again; and nothing hangs. A new call
// is refused at once, with UNAVAILABLE, and open streams lose whole messages. That needs HTTP/2 without TLS.
// Other connections are left alone, and Leaked reports them.
func (l *Links) Fail(node string) { l.setFailed(node, true) }

// Recover ends Fail.
func (l *Links) Recover(node string) { l.setFailed(node, false) }

func (l *Links) setFailed(node string, failed bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failed[node] = failed
	for _, k := range l.links {
		for c := range k.conns {
			c.shield.up.Store(l.failed[k.from] || l.failed[k.to])
		}
	}
}

// Leaked reports whether anything has passed to or from a failed node since the last call.
func (l *Links) Leaked() bool { return l.leaked.Swap(false) }

// Error codes of HTTP/2.
const (
	codeRefusedStream = 0x7
	codeCancel        = 0x8
)

// messageHead is the length of the flag and the size that precede a gRPC message.
const messageHead = 5

// shield filters a connection while one of its nodes has failed. Headers always pass, since each
// depends on those before.
type shield struct {
	up     atomic.Bool
	leaked *atomic.Bool

	mu      sync.Mutex
	streams map[uint32]*stream // that are open
	newest  uint32
	refuses bool // it has refused a stream, whose data may still come
	// A server's settings must be the first that its client gets. early are the answers until then.
	greeted bool
	early   []frame
}

// stream follows the gRPC messages of both directions, so that only whole ones are lost.
type stream struct {
	other bool // it is not gRPC
	sides [2]struct {
		head  []byte
		left  int // bytes of the message
		drop  bool
		ended bool
	}
}

// filter returns the frames that go on, and those that go back to their sender. pass is nil if it would be
// all that was read.
func (s *shield) filter(direction int, frames []frame) (pass, back []frame) {
	s.mu.Lock()
	defer s.mu.Unlock()
	up := s.up.Load()
	for i := range frames {
		f := &frames[i]
		instead, answer, changed := s.frame(direction, f, up)
		if changed && pass == nil {
			pass = append([]frame{}, frames[:i]...)
		}
		if !changed && pass != nil {
			pass = append(pass, *f)
		}
		pass, back = append(pass, instead...), append(back, answer...)
	}
	if direction == asking && !s.greeted {
		s.early, back = append(s.early, back...), nil
	}
	return pass, back
}

// greet notes that the client has got the server's settings, and returns the answers that waited for that.
func (s *shield) greet() (early []frame) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.greeted, early, s.early = true, s.early, nil
	return early
}

func (s *shield) frame(direction int, f *frame, up bool) (instead, back []frame, changed bool) {
	open := s.streams[f.stream]
	switch {
	case f.opaque:
		if up {
			s.leaked.Store(true)
		}
		return nil, nil, false
	case f.kind == frameHeaders && direction == asking && f.stream > s.newest:
		if s.newest = f.stream; up {
			s.refuses = true
			return []frame{*f, control(frameReset, f.stream, codeCancel)}, []frame{control(frameReset, f.stream, codeRefusedStream)}, true
		}
		open = &stream{}
		s.streams[f.stream] = open
	case f.kind == frameReset:
		delete(s.streams, f.stream)
	case f.kind == frameData && open == nil && s.refuses:
		return nil, credit(lengthOf(f.bytes), 0), true
	case f.kind == frameData && open != nil:
		instead, back, changed = s.data(open, direction, f, up)
	}
	if open != nil && (f.kind == frameData || f.kind == frameHeaders) && f.flags&flagEndStream != 0 {
		if open.sides[direction].ended = true; open.sides[1-direction].ended {
			delete(s.streams, f.stream)
		}
	}
	return instead, back, changed
}

// data takes the messages out of a frame that begin while the shield is up.
func (s *shield) data(open *stream, direction int, f *frame, up bool) (instead, back []frame, changed bool) {
	side, all := &open.sides[direction], payload(f)
	var kept []byte
	for at := 0; at < len(all) && !open.other; {
		if side.left == 0 && len(side.head) == 0 {
			side.drop, open.other = up && all[at] <= 1, all[at] > 1
		}
		n := min(side.left, len(all)-at)
		if side.left -= n; n == 0 {
			n = min(messageHead-len(side.head), len(all)-at)
			if side.head = append(side.head, all[at:at+n]...); len(side.head) == messageHead {
				side.left, side.head = int(binary.BigEndian.Uint32(side.head[1:])), side.head[:0]
			}
		}
		if side.drop && !changed {
			kept, changed = slices.Clone(all[:at]), true
		} else if !side.drop && changed {
			kept = append(kept, all[at:at+n]...)
		}
		at += n
	}
	if open.other && up {
		s.leaked.Store(true)
	}
	if !changed {
		return nil, nil, false
	}
	ends := f.flags & flagEndStream
	if len(kept) > 0 || ends != 0 {
		instead = []frame{newFrame(frameData, ends, f.stream, kept)}
	}
	lost := lengthOf(f.bytes) - len(kept)
	if back = credit(lost, 0); ends == 0 {
		back = append(back, credit(lost, f.stream)...)
	}
	return instead, back, true
}

// credit lets a sender send as much again as was taken from it, on a stream or, with 0, on the connection.
func credit(size int, stream uint32) []frame {
	if size == 0 {
		return nil
	}
	return []frame{control(frameWindow, stream, uint32(size))}
}

func control(kind byte, stream, value uint32) frame {
	return newFrame(kind, 0, stream, binary.BigEndian.AppendUint32(nil, value))
}

func newFrame(kind, flags byte, stream uint32, payload []byte) frame {
	n := len(payload)
	header := binary.BigEndian.AppendUint32([]byte{byte(n >> 16), byte(n >> 8), byte(n), kind, flags}, stream)
	return frame{kind: kind, flags: flags, stream: stream, bytes: append(header, payload...)}
}

// forward sends frames that were read, which together are all, through the shield.
func (c *conn) forward(direction int, all []byte, frames []frame) error {
	on, back := c.out, c.back
	if direction == answering {
		on, back = back, on
	}
	var err error
	pass, answers := c.shield.filter(direction, frames)
	if pass == nil {
		err = on.send(all, frames)
	} else {
		err = on.sendFrames(pass)
	}
	if direction == asking { // the tap forgets a call at its reset
		c.tap.see(answering, answers, 0, true)
	} else if err == nil {
		err = on.sendFrames(c.shield.greet())
	}
	if err != nil {
		return err
	}
	return back.sendFrames(answers)
}

func (o *outlet) sendFrames(frames []frame) error {
	if len(frames) == 0 {
		return nil
	}
	var all []byte
	for i := range frames {
		all = append(all, frames[i].bytes...)
	}
	return o.send(all, frames)
}
