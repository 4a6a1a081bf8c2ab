package links

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"io"
	"sync"
	"time"

	"golang.org/x/net/http2/hpack"

	"paxbank/internal/clock"
	"paxbank/internal/trace"
)

const (
	// maxBody is how much of one message is kept, maxBodies that of all, in bytes, and maxSent
	// how many messages are. Of the others only their number is.
	maxBody   = 64 << 10
	maxBodies = 32 << 20
	maxSent   = 200_000
	// maxPasses is how many times are kept at which something passed a link.
	maxPasses = 4 << 20
	// maxTable bounds the header table of a connection. gRPC uses 4 KiB.
	maxTable = 1 << 20
)

// Recording is what passed the links since Record. Times are microseconds since then.
type Recording struct {
	Passes []trace.Pass
	// Incomplete: there were more passes than are kept.
	Incomplete bool
	// Sent are the messages, if Options.Messages is set, and Dropped the number of others.
	Sent    []trace.Sent
	Dropped uint64
}

// recorder keeps what passes the links.
type recorder struct {
	messages, opaque bool
	counter          callCounter

	mu    sync.Mutex
	on    bool
	since time.Time
	kept  int // bytes of bodies
	calls uint64
	Recording
}

// Record begins a new recording. since is time 0.
func (l *Links) Record(since time.Time) {
	r := &l.recorder
	r.mu.Lock()
	defer r.mu.Unlock()
	r.on, r.since, r.kept, r.Recording = true, since, 0, Recording{}
}

// Recorded ends the recording and returns it.
func (l *Links) Recorded() Recording {
	r := &l.recorder
	r.mu.Lock()
	defer r.mu.Unlock()
	done := r.Recording
	r.on, r.Recording = false, Recording{}
	return done
}

// pass notes that something that nodes can have said passed a link.
func (r *recorder) pass(from, to string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case !r.on:
	case len(r.Passes) == maxPasses:
		r.Incomplete = true
	default:
		r.Passes = append(r.Passes, trace.Pass{Time: clock.Since(r.since).Microseconds(), From: from, To: to})
	}
}

func (r *recorder) newCall() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.calls++
	return r.calls
}

func (r *recorder) sent(s trace.Sent, delay time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.on {
		return
	}
	if len(r.Sent) == maxSent {
		r.Dropped++
		return
	}
	if r.kept+len(s.Body) > maxBodies {
		s.Body = nil
	}
	r.kept += len(s.Body)
	s.Time = clock.Since(r.since).Microseconds()
	s.Arrived = s.Time + delay.Microseconds()
	r.Sent = append(r.Sent, s)
}

// tap looks at the frames of a connection. Its two directions share it.
type tap struct {
	*recorder
	pair
	mu      sync.Mutex
	streams map[uint32]*call
	headers [2]*hpack.Decoder
	broken  bool // its headers cannot be read, so only passes are noted
}

// call is one stream of HTTP/2.
type call struct {
	id      uint64
	method  string
	gzip    [2]bool
	status  string
	message string // of the status
	// answered says that a message or a status has come back.
	answered bool
	partial  [2]message
	ended    [2]bool
}

// messageHead is the length of the flag and the size that precede a gRPC message.
const messageHead = 5

// message is a gRPC message that is being received: five bytes with its length, then itself.
type message struct {
	head []byte
	size int
	body []byte
	got  int
}

// Directions: requests and answers.
const (
	asking = iota
	answering
)

func newTap(r *recorder, p pair) *tap {
	t := &tap{recorder: r, pair: p, streams: map[uint32]*call{}}
	for i := range t.headers {
		t.headers[i] = hpack.NewDecoder(4096, nil)
		t.headers[i].SetAllowedMaxDynamicTableSize(maxTable)
	}
	return t
}

// see looks at frames that were read in one direction. lost: they do not arrive.
func (t *tap) see(direction int, frames []frame, delay time.Duration, lost bool) {
	from, to := t.from, t.to
	if direction == answering {
		from, to = to, from
	}
	speaks := false
	for i := range frames {
		f := &frames[i]
		speaks = speaks || f.opaque || f.kind == frameData || f.kind == frameHeaders
	}
	if speaks && !lost {
		t.pass(from, to)
	}
	if !t.messages {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := range frames {
		f := &frames[i]
		if f.opaque && t.opaque {
			t.sent(trace.Sent{From: from, To: to, Answer: direction == answering, Lost: lost, Size: len(f.bytes)}, delay)
		}
		if !t.broken && !f.opaque && f.stream != 0 {
			t.frame(direction, f, trace.Sent{From: from, To: to, Answer: direction == answering, Lost: lost}, delay)
		}
	}
}

func (t *tap) frame(direction int, f *frame, s trace.Sent, delay time.Duration) {
	c := t.streams[f.stream]
	switch f.kind {
	case frameHeaders:
		isNew := c == nil
		if isNew {
			c = &call{id: t.newCall()}
			t.streams[f.stream] = c
		}
		t.readHeaders(direction, f, c)
		if isNew && direction == asking {
			t.counter.begin(t.routeOf(c))
		}
		if c.status != "" && c.status != "0" {
			t.failed(c, s, delay)
		}
	case frameData:
		if c != nil {
			s.Method, s.Call = c.method, c.id
			t.data(direction, payload(f), c, s, delay)
		}
	case frameReset:
		if c != nil {
			t.counter.giveUp(c.id)
		}
		delete(t.streams, f.stream)
		return
	}
	if c != nil {
		t.followAnswer(direction, f, c)
	}
	if c != nil && (f.kind == frameHeaders || f.kind == frameData) && f.flags&flagEndStream != 0 {
		if c.ended[direction] = true; c.ended[asking] && c.ended[answering] {
			delete(t.streams, f.stream)
		}
	}
}

func (t *tap) routeOf(c *call) Route { return Route{t.from, t.to, c.method} }

// failed records the error with which a call has ended.
func (t *tap) failed(c *call, s trace.Sent, delay time.Duration) {
	name, message := statusName(c.status), statusMessage(c.message)
	t.counter.fail(t.routeOf(c), name, message)

	s.Method, s.Call, s.Failed = c.method, c.id, name
	if message != "" {
		s.Failed += ": " + message
	}
	t.sent(s, delay)
}

// followAnswer tells the counter when a call begins to wait for its answer, and when it gets one. A stream on which
// the caller may send more waits for nothing.
func (t *tap) followAnswer(direction int, f *frame, c *call) {
	endsRequest := direction == asking && f.isMessage() && f.flags&flagEndStream != 0
	switch {
	case c.answered:
	case endsRequest:
		t.counter.await(c.id, t.routeOf(c))
	case direction == answering && f.isMessage():
		c.answered = true
		t.counter.answer(c.id)
	}
}

// payload returns what a DATA or HEADERS frame contains, without its header and padding.
func payload(f *frame) []byte {
	length := lengthOf(f.bytes)
	p := f.bytes[frameHeader : frameHeader+length]
	if f.flags&flagPadded != 0 && len(p) > 0 {
		padding := int(p[0])
		p = p[1:]
		p = p[:max(0, len(p)-padding)]
	}
	if f.kind == frameHeaders && f.flags&flagPriority != 0 {
		p = p[min(5, len(p)):]
	}
	return p
}

// readHeaders reads a header block. All have to be read, since each depends on those before.
func (t *tap) readHeaders(direction int, f *frame, c *call) {
	d := t.headers[direction]
	d.SetEmitFunc(func(h hpack.HeaderField) {
		switch h.Name {
		case ":path":
			c.method = h.Value
		case "grpc-encoding":
			c.gzip[direction] = h.Value == "gzip"
		case "grpc-status":
			c.status = h.Value
		case "grpc-message":
			c.message = h.Value
		}
	})
	_, err := d.Write(payload(f))
	for rest := f.bytes[frameHeader+lengthOf(f.bytes):]; err == nil && len(rest) > frameHeader; {
		length := lengthOf(rest)
		_, err = d.Write(rest[frameHeader : frameHeader+length])
		rest = rest[frameHeader+length:]
	}
	if err == nil {
		err = d.Close()
	}
	if err != nil {
		t.broken, t.streams = true, nil
	}
}

// data adds the bytes of a DATA frame to the messages of a stream.
func (t *tap) data(direction int, p []byte, c *call, s trace.Sent, delay time.Duration) {
	m := &c.partial[direction]
	for {
		if n := min(messageHead-len(m.head), len(p)); n > 0 {
			m.head, p = append(m.head, p[:n]...), p[n:]
		}
		if len(m.head) < messageHead {
			return
		}
		m.size = int(binary.BigEndian.Uint32(m.head[1:]))
		n := min(m.size-m.got, len(p))
		if keep := min(n, maxBody-len(m.body)); keep > 0 {
			m.body = append(m.body, p[:keep]...)
		}
		m.got, p = m.got+n, p[n:]
		if m.got < m.size {
			return
		}
		s.Size, s.Body = m.size, m.body
		if m.head[0] != 0 {
			s.Body = nil
			if c.gzip[direction] {
				s.Body = unzip(m.body)
			}
		}
		t.sent(s, delay)
		*m = message{}
	}
}

// unzip returns the beginning of a compressed text, as far as it can be read.
func unzip(p []byte) []byte {
	r, err := gzip.NewReader(bytes.NewReader(p))
	if err != nil {
		return nil
	}
	text, _ := io.ReadAll(io.LimitReader(r, maxBody)) // the end may be missing
	return text
}
