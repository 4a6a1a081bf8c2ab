package service

import (
	"slices"
	"sync"

	"paxbank/internal/grpcopts"
	"paxbank/server/ids"
	"paxbank/server/replica"
)

// sink receives the answers to a client's calls. The event loop calls it, so its
// methods must not block.
type sink interface {
	// answer takes the answer to one call. It returns true if flush must be called at
	// the end of the iteration.
	answer(request ids.Request, a *replica.Answer) (flush bool)
	flush()
	// fail reports that a call gets no answer, so that its outcome is unknown.
	fail(err error)
}

// result is the answer to a unary call, or its error.
type result struct {
	answer replica.Answer
	err    error
}

// unaryCall receives the answer to one unary call. Its buffer has room for it, so that
// a caller that has given up does not block the event loop.
type unaryCall chan result

func newUnaryCall() unaryCall { return make(unaryCall, 1) }

func (c unaryCall) answer(_ ids.Request, a *replica.Answer) bool {
	c.put(result{answer: *a})
	return false
}

func (c unaryCall) flush() {}

func (c unaryCall) fail(err error) { c.put(result{err: err}) }

func (c unaryCall) put(r result) {
	select {
	case c <- r:
	default: // already answered
	}
}

// replies is an unfinished TransactionReplyBatch or ReadReplyBatch.
type replies struct {
	bytes *[]byte
	count int
}

// streamCalls collects the answers to the calls of one stream.
type streamCalls struct {
	// encode appends the answer to one call to a message.
	encode   func(b []byte, request ids.Request, a *replica.Answer) []byte
	signal   chan struct{} // has a token when take has something new to return
	answered chan struct{} // has a token when calls were answered

	mu     sync.Mutex
	open   int       // calls whose answer take has not returned
	ready  []replies // all but the last are full
	ended  bool      // the client sends no more calls
	failed error
}

func newStreamCalls(encode func([]byte, ids.Request, *replica.Answer) []byte) *streamCalls {
	return &streamCalls{encode: encode, signal: make(chan struct{}, 1), answered: make(chan struct{}, 1)}
}

// notify leaves a token in a channel of capacity 1. It never blocks.
func notify(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// add counts calls that will be answered.
func (c *streamCalls) add(n int) {
	c.mu.Lock()
	c.open += n
	c.mu.Unlock()
}

// put adds an answer to a call that was counted but never reached the replica.
func (c *streamCalls) put(encode func(b []byte) []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	r, _ := c.last()
	*r.bytes = encode(*r.bytes)
	r.count++
}

// last returns the message with room for another answer. first reports whether take has
// returned all messages before it. REQUIRES: c.mu is held.
func (c *streamCalls) last() (r *replies, first bool) {
	n := len(c.ready)
	if n == 0 || c.ready[n-1].count >= grpcopts.MaxReplies {
		c.ready = append(c.ready, replies{bytes: buffers.Empty(replyBuffer)})
	}
	return &c.ready[len(c.ready)-1], n == 0
}

func (c *streamCalls) answer(request ids.Request, a *replica.Answer) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	r, first := c.last()
	*r.bytes = c.encode(*r.bytes, request, a)
	r.count++
	return first
}

func (c *streamCalls) flush() { notify(c.signal) }

func (c *streamCalls) fail(err error) {
	c.mu.Lock()
	if c.failed == nil {
		c.failed = err
	}
	c.mu.Unlock()
	notify(c.signal)
}

// end reports that no more calls will be added.
func (c *streamCalls) end() {
	c.mu.Lock()
	c.ended = true
	c.mu.Unlock()
	notify(c.signal)
}

// take returns one message of answers, or nil if there is none. over reports that no
// more messages will follow.
func (c *streamCalls) take() (bytes *[]byte, more, over bool, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.ready) > 0 {
		r := c.ready[0]
		c.ready = slices.Delete(c.ready, 0, 1)
		bytes, more = r.bytes, len(c.ready) > 0
		c.open -= r.count
		notify(c.answered)
	}
	return bytes, more, c.ended && c.open == 0, c.failed
}

// full reports whether limit calls or more are unanswered, so that no more may be read.
func (c *streamCalls) full(limit int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.open >= limit && c.failed == nil
}
