package links

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"

	"golang.org/x/net/http2/hpack"
	"google.golang.org/grpc/codes"
)

// Fail puts a node out of reach until Recover: no gRPC message gets to it or from it.
//
// Unlike Cut, this closes no connection, after which gRPC would back off. A new call is refused at once, with
// UNAVAILABLE. An open stream swallows what is sent on it. No network delivers what follows a gap, so a stream that has
// lost anything ends with UNAVAILABLE: when one side ends it, or else at Recover, when it can be opened again at once.
//
// That needs HTTP/2 without TLS. Other connections are left alone, and Leaked reports them.
func (l *Links) Fail(node string) { l.setFailed(node, true) }

// Recover ends Fail.
func (l *Links) Recover(node string) { l.setFailed(node, false) }

func (l *Links) setFailed(node string, failed bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failed[node] = failed
	for _, k := range l.links {
		for c := range k.conns {
			up := l.failed[k.from] || l.failed[k.to]
			if wasUp := c.shield.up.Swap(up); wasUp && !up {
				l.wg.Go(c.endLossyStreams) // a write may have to wait for a frozen node
			}
		}
	}
}

// Leaked reports whether anything has passed to or from a failed node since the last call.
func (l *Links) Leaked() bool { return l.leaked.Swap(false) }

// Error codes of HTTP/2.
const (
	codeNoError = 0x0
	codeCancel  = 0x8
)

// shield filters a connection while one of its nodes has failed. Headers always pass, since each
// depends on those before.
type shield struct {
	up     atomic.Bool
	leaked *atomic.Bool

	mu      sync.Mutex
	streams map[uint32]*stream // that are open
	newest  uint32
	aborted bool // it has ended a stream, whose frames may still come
	// What the shield has to tell the caller. It waits until the server's settings have passed, which must come first.
	greeted bool
	credits []frame
	refused []uint32 // streams
}

// stream is what the shield knows of a call.
type stream struct {
	hasData  bool
	other    bool // it is not gRPC
	answered bool // the headers of the answer have passed
	lossy    bool // data is missing, so no more may pass, and neither side may see a regular end
	ended    [2]bool
}

// carry notes data of the stream, and makes it lossy if the shield is up.
func (s *stream) carry(data []byte, up bool) {
	if len(data) == 0 {
		return
	}
	if !s.hasData {
		s.hasData, s.other = true, data[0] > 1 // a gRPC message begins with a flag
	}
	s.lossy = s.lossy || up && !s.other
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
	if direction == asking {
		s.credits, back = append(s.credits, back...), nil
	} else {
		s.greeted = true
	}
	return pass, back
}

// hasReplies reports whether takeReplies would return anything.
func (s *shield) hasReplies() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.greeted && len(s.credits)+len(s.refused) > 0
}

// takeReplies returns what the shield has to tell the caller in the server's place.
// REQUIRES: all answers that were filtered have been sent.
func (s *shield) takeReplies() []frame {
	s.mu.Lock()
	defer s.mu.Unlock()
	replies := s.credits
	for _, id := range s.refused {
		if s.streams[id] != nil { // otherwise it has ended meanwhile
			replies = append(replies, s.abort(id)...)
		}
	}
	s.credits, s.refused = nil, nil
	return replies
}

// refuse has takeReplies end a call for the caller, and returns the frame that ends it for the server.
func (s *shield) refuse(id uint32) frame {
	s.streams[id].lossy = true
	s.refused = append(s.refused, id)
	return control(frameReset, id, codeCancel)
}

// abort forgets a call, and returns the frames that end it with UNAVAILABLE for the caller. A reset alone cannot do
// that: its only code with this status says that the server has done nothing, and gRPC would repeat the call.
func (s *shield) abort(id uint32) []frame {
	trailers := newFrame(frameHeaders, flagEndHeaders|flagEndStream, id, unavailable(s.streams[id].answered))
	delete(s.streams, id)
	s.aborted = true
	return []frame{trailers, control(frameReset, id, codeNoError)}
}

// unavailable returns the last headers of a call that has failed. They leave the caller's table of headers as it is.
func unavailable(answered bool) []byte {
	var block bytes.Buffer
	encoder := hpack.NewEncoder(&block)
	add := func(name, value string) {
		_ = encoder.WriteField(hpack.HeaderField{Name: name, Value: value, Sensitive: true}) // a buffer has no errors
	}

	if !answered {
		add(":status", "200")
		add("content-type", "application/grpc")
	}
	add("grpc-status", strconv.Itoa(int(codes.Unavailable)))
	add("grpc-message", "a node of this call has failed")
	return block.Bytes()
}

// frame returns what passes in the place of a frame, if that is changed, and what goes back to its sender.
func (s *shield) frame(direction int, f *frame, up bool) (instead, back []frame, changed bool) {
	if f.opaque {
		s.noteLeak(up)
		return nil, nil, false
	}

	if f.kind == frameHeaders && direction == asking && f.stream > s.newest {
		s.newest, s.streams[f.stream] = f.stream, &stream{}
		if up {
			return []frame{*f, s.refuse(f.stream)}, nil, true
		}
	}

	open := s.streams[f.stream]
	isOver := open == nil && s.aborted || direction == asking && slices.Contains(s.refused, f.stream)
	switch {
	case f.kind == frameData && isOver:
		return nil, credit(lengthOf(f.bytes), 0), true
	case f.kind == frameReset:
		delete(s.streams, f.stream)
		return nil, nil, isOver // servers close a connection with too many resets
	case open == nil || f.kind != frameData && f.kind != frameHeaders:
		return nil, nil, false
	case f.kind == frameData:
		open.carry(payload(f), up)
	}

	ends := f.flags&flagEndStream != 0
	isLost := f.kind == frameData && open.lossy
	size := lengthOf(f.bytes)
	switch {
	case open.other:
		s.noteLeak(up)
	case isLost && !ends:
		return nil, append(credit(size, 0), credit(size, f.stream)...), true
	case isLost && direction == asking:
		return []frame{s.refuse(f.stream)}, credit(size, 0), true
	case isLost:
		return s.abort(f.stream), credit(size, 0), true
	case ends && direction == answering && (open.lossy || up):
		return append(s.abort(f.stream), *f), nil, true // the caller reads these headers, and ignores them
	}

	open.answered = open.answered || direction == answering
	if ends {
		open.ended[direction] = true
		if open.ended[1-direction] {
			delete(s.streams, f.stream)
		}
	}
	return nil, nil, false
}

// noteLeak is called for what passes because it is not gRPC.
func (s *shield) noteLeak(up bool) {
	if up {
		s.leaked.Store(true)
	}
}

// refuseLossy refuses the calls that have lost data, and returns the frames that end them for the server.
func (s *shield) refuseLossy() (resets []frame) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, open := range s.streams {
		if open.lossy && !slices.Contains(s.refused, id) {
			resets = append(resets, s.refuse(id))
		}
	}
	return resets
}

// endLossyStreams ends the calls that have lost data, for both sides.
func (c *conn) endLossyStreams() {
	if c.severed.Load() { // the end of the cut closes the connection
		return
	}
	if c.tellBoth(c.shield.refuseLossy()) != nil {
		c.close()
	}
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
	back, err := c.sendFiltered(direction, all, frames)
	if err != nil {
		return err
	}
	return c.tellBoth(back)
}

// tellBoth sends frames of the shield to the server, and then what it has to tell the caller.
func (c *conn) tellBoth(toServer []frame) error {
	if err := c.out.sendFrames(toServer); err != nil {
		return err
	}
	return c.sendReplies()
}

// sendFiltered sends what the shield lets pass, and returns what it has to tell the server.
func (c *conn) sendFiltered(direction int, all []byte, frames []frame) (back []frame, err error) {
	on := c.out
	if direction == answering {
		on = c.back
		c.answerOrder.Lock()
		defer c.answerOrder.Unlock()
	}

	pass, back := c.shield.filter(direction, frames)
	if pass == nil {
		return back, on.send(all, frames)
	}
	return back, on.sendFrames(pass)
}

// sendReplies sends what the shield has to tell the caller.
func (c *conn) sendReplies() error {
	if !c.shield.hasReplies() {
		return nil
	}
	c.answerOrder.Lock()
	defer c.answerOrder.Unlock()

	replies := c.shield.takeReplies()
	resets := slices.DeleteFunc(slices.Clone(replies), func(f frame) bool { return f.kind != frameReset })
	c.tap.see(answering, resets, 0, true) // the tap forgets a call at its reset
	return c.back.sendFrames(replies)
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
