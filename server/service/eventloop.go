package service

import (
	"context"
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"time"

	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/replica"
	"paxbank/server/tracing"
)

// The limits of the event loop.
const (
	// maxQueuedEvents bounds the queued messages from other nodes. More are dropped, as
	// if the network had lost them.
	maxQueuedEvents = 1 << 16
	// maxQueuedCalls bounds the queued client requests. More are answered `unavailable`
	// at once: nothing was proposed.
	maxQueuedCalls = 1 << 17
	// lateTimer: a timer that fires this much too late shows that the process was not
	// scheduled. Messages that arrived meanwhile are still in the sockets. The event
	// loop waits lateGrace for their readers to deliver them before it processes the
	// timer; otherwise nodes on an overloaded machine would start elections.
	lateTimer = 20 * time.Millisecond
	lateGrace = 4 * time.Millisecond
	// callTimeout bounds how long a call of Control or Inspect waits for the event
	// loop.
	callTimeout = 10 * time.Second
)

// core is the part of *replica.Replica that this package uses.
type core interface {
	Step(now ids.Time, events []replica.Event)
	Effects() *replica.Effects
	Status() replica.Status
	Balance(item int64) (int64, bool)
	Balances(all bool) []replica.ItemBalance
	Log(from uint64, housekeeping bool) (rows []replica.LogRow, checkpoint uint64)
	Views() []replica.ViewRow
	Locks() []replica.LockRow
	Timelines(req ids.Request) []replica.Timeline
	Counters() *replica.Counters
	Owners() []replica.ItemPlace
	Observe(replica.Observer)
}

// network is the part of the transport that the event loop uses.
type network interface {
	Send(sends []replica.Send)
	SetLive(live bool)
}

// disk is the part of the store that the writer uses.
type disk interface {
	Write(records []paxos.Record) error
}

// submission is a batch of one client's calls.
type submission struct {
	sink   sink
	events []replica.Event
}

// eventLoop owns the replica of one incarnation.
type eventLoop struct {
	name  string // of the node, for error messages
	core  core
	net   network
	disk  *writer
	now   func() ids.Time
	fatal func(error)

	wake chan struct{} // has a token when the queue is not empty
	stop chan struct{}
	done chan struct{} // closed when the event loop has ended

	mu     sync.Mutex
	queue  inbox
	closed bool

	// Used by the event loop's goroutine only:
	spare   inbox // the queue's other buffer
	live    bool
	durable uint64
	delayed []replica.Send
	ready   []replica.Send
	calls   callTable
	toFlush []sink
	echoes  []pendingEcho
	wakeAt  ids.Time
	steps   replica.Histogram // how long they took
	// recorder records events for Inspect.Trace; nil unless that asked for it.
	recorder *tracing.Recorder
}

// eventSlices contains slices for reuse.
var eventSlices sync.Pool

// Only slices with a capacity between these are reused.
const (
	minReusedEvents = 16
	maxReusedEvents = 1 << 13
)

// newEvents returns an empty slice with room for about n events. n is derived from the
// size of a message, which any client can make large, so the capacity is bounded.
func newEvents(n int) []replica.Event {
	n = min(n, maxReusedEvents)
	if p, ok := eventSlices.Get().(*[]replica.Event); ok && cap(*p) >= n {
		return *p
	}
	return make([]replica.Event, 0, max(n, minReusedEvents))
}

// freeEvents returns a slice for reuse. The caller must not use it afterwards.
func freeEvents(events []replica.Event) {
	if n := cap(events); n < minReusedEvents || n > maxReusedEvents {
		return
	}
	clear(events)
	events = events[:0]
	eventSlices.Put(&events)
}

// inbox is the event loop's queue.
type inbox struct {
	events  []replica.Event
	subs    []submission
	calls   int // in subs
	durable uint64
	funcs   []func()
}

func (b *inbox) reset() {
	clear(b.events)
	clear(b.subs)
	clear(b.funcs)
	*b = inbox{events: b.events[:0], subs: b.subs[:0], funcs: b.funcs[:0]}
}

func newEventLoop(name string, c core, net network, d disk, now func() ids.Time, fatal func(error)) *eventLoop {
	e := &eventLoop{
		name: name, core: c, net: net, now: now, fatal: fatal,
		wake: make(chan struct{}, 1), stop: make(chan struct{}), done: make(chan struct{}),
	}
	e.disk = newWriter(d, e.written, fatal)
	go e.run()
	return e
}

// close stops the event loop and the writer and fails the pending calls. It returns
// when the write in progress has ended.
func (e *eventLoop) close() {
	e.mu.Lock()
	if !e.closed {
		e.closed = true
		close(e.stop)
	}
	e.mu.Unlock()
	<-e.done
	e.disk.close()
}

// deliver queues events from other nodes.
func (e *eventLoop) deliver(events []replica.Event) {
	e.mu.Lock()
	if e.closed || len(e.queue.events)+len(events) > maxQueuedEvents {
		e.mu.Unlock()
		return
	}
	e.queue.events = append(e.queue.events, events...)
	e.mu.Unlock()
	notify(e.wake)
}

// written reports that every write up to this one is on disk.
func (e *eventLoop) written(write uint64) {
	e.mu.Lock()
	e.queue.durable = write
	e.mu.Unlock()
	notify(e.wake)
}

// submit queues a client's calls; the event loop assigns their Call numbers. It returns
// false if the queue is full, and then nothing was queued.
func (e *eventLoop) submit(s submission) (ok bool) {
	e.mu.Lock()
	if e.closed {
		e.mu.Unlock()
		s.sink.fail(e.disconnected())
		return true
	}
	if e.queue.calls+len(s.events) > maxQueuedCalls {
		e.mu.Unlock()
		return false
	}
	e.queue.subs = append(e.queue.subs, s)
	e.queue.calls += len(s.events)
	e.mu.Unlock()
	notify(e.wake)
	return true
}

// do runs f in the event loop, between two steps, and waits for it.
func (e *eventLoop) do(ctx context.Context, what string, f func()) error {
	ran := make(chan struct{})
	e.mu.Lock()
	if !e.closed {
		e.queue.funcs = append(e.queue.funcs, func() { f(); close(ran) })
	}
	e.mu.Unlock()
	notify(e.wake)
	timer := time.NewTimer(callTimeout)
	defer timer.Stop()
	select {
	case <-ran:
		return nil
	case <-e.done:
		select {
		case <-ran:
			return nil
		default:
			return e.stopped(what)
		}
	case <-ctx.Done():
		return ctx.Err()
	case <-timer.C:
		return fmt.Errorf("%s is overloaded: timed out after %v waiting for %s", e.name, callTimeout, what)
	}
}

func (e *eventLoop) stopped(what string) error {
	return fmt.Errorf("%s was stopped or reset while the caller waited for %s", e.name, what)
}

func (e *eventLoop) disconnected() error {
	return fmt.Errorf("%s was disconnected while the request was in progress", e.name)
}

// setLive connects or disconnects the replica. It returns once the change has taken
// effect.
func (e *eventLoop) setLive(ctx context.Context, live bool) error {
	return e.do(ctx, "connecting or disconnecting", func() {
		if live == e.live {
			return // requests in progress continue
		}
		if !live {
			e.net.SetLive(false)
		}
		e.discard()
		e.live = live
		if live {
			e.net.SetLive(true)
		}
		e.step([]replica.Event{{Kind: replica.EventSetLive, Live: live}})
	})
}

// discard drops everything that is queued or waits to be sent, except disk writes.
func (e *eventLoop) discard() {
	e.mu.Lock()
	subs := append([]submission(nil), e.queue.subs...)
	clear(e.queue.events)
	clear(e.queue.subs)
	e.queue.events, e.queue.subs, e.queue.calls = e.queue.events[:0], e.queue.subs[:0], 0
	e.mu.Unlock()
	for _, s := range subs {
		s.sink.fail(e.disconnected())
	}
	e.failCalls()
	clear(e.delayed)
	e.delayed = e.delayed[:0]
}

func (e *eventLoop) failCalls() {
	e.calls.takeAll(func(w pendingCall) { w.sink.fail(e.disconnected()) })
}

// run is the event loop's goroutine.
func (e *eventLoop) run() {
	defer close(e.done)
	defer func() {
		if p := recover(); p != nil {
			e.fatal(violation(p))
		}
		e.mu.Lock()
		e.closed = true
		e.mu.Unlock()
		e.discard()
	}()
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	armed := ids.Time(0) // when the timer fires; 0: it is not set
	for {
		// Most iterations only postpone the wake-up. The timer then fires early and is
		// set again, which is cheaper than setting it in every iteration: the runtime
		// would wake the process for each time that the timer was ever set to.
		if e.wakeAt != 0 && (armed == 0 || e.wakeAt < armed) {
			armed = e.wakeAt
			timer.Reset(max(0, time.Duration(armed-e.now())))
		}
		select {
		case <-e.stop:
			return
		case <-e.wake:
			// Yield first. In a burst of calls each goroutine enqueues its own request;
			// without the yield the loop would process only the first one, because the
			// runtime runs the goroutine that was woken last next.
			runtime.Gosched()
		case <-timer.C:
			armed = 0
			if e.wakeAt == 0 || e.now() < e.wakeAt {
				continue
			}
		}
		if e.wakeAt != 0 && e.now() > e.wakeAt+ids.Time(lateTimer) {
			timer.Reset(lateGrace)
			select {
			case <-e.stop:
				return
			case <-timer.C:
				armed = 0
			}
		}
		e.iterate()
	}
}

// iterate processes everything that is queued.
func (e *eventLoop) iterate() {
	e.mu.Lock()
	in := e.queue
	e.queue, e.spare = e.spare, inbox{}
	e.mu.Unlock()

	events := in.events
	if !e.live {
		clear(events)
		events = events[:0]
	}
	for _, s := range in.subs {
		if !e.live {
			s.sink.fail(fmt.Errorf("refused: %s is disconnected", e.name))
			continue
		}
		for i := range s.events {
			s.events[i].Call = e.calls.add(s.sink, s.events[i].Request)
		}
		events = append(events, s.events...)
		freeEvents(s.events)
	}
	if in.durable > e.durable {
		e.durable = in.durable
		if e.recorder != nil {
			e.recorder.Durable(e.now(), in.durable)
		}
		e.sendDelayed()
		events = append(events, replica.Event{Kind: replica.EventDurable, Write: in.durable})
	}
	if len(events) > 0 || e.wakeAt != 0 && e.now() >= e.wakeAt {
		e.step(events)
	}
	for _, f := range in.funcs {
		f()
	}
	in.events = events
	in.reset()
	e.spare = in
}

// step passes events to the replica and applies its effects.
func (e *eventLoop) step(events []replica.Event) {
	now := e.now()
	if e.recorder != nil {
		e.recorder.Step(now, events)
	}
	e.endEchoes(events)
	e.core.Step(now, events)
	e.steps.Record(ids.Duration(e.now() - now))
	out := e.core.Effects()
	if e.recorder != nil {
		e.recorder.Effects(e.now(), out)
	}
	e.wakeAt = out.Wake
	if out.Write != 0 {
		e.disk.add(out.Write, out.Records)
	}
	if len(out.Sends) > 0 {
		e.sendAfterWrite(out.Sends)
	}
	if len(out.Answers) > 0 {
		e.answer(out.Answers)
	}
}

// record starts a new recording or ends it, and returns the old one, or nil. It runs in the
// event loop.
func (e *eventLoop) record(on bool, names []string) (old *tracing.Recorder) {
	old, e.recorder = e.recorder, nil
	if !on {
		e.core.Observe(replica.Observer{})
		return old
	}
	e.recorder = tracing.New(tracing.Config{Names: names, Balance: e.core.Balance})
	e.core.Observe(e.recorder.Observer())
	return old
}

func (e *eventLoop) answer(answers []replica.Answer) {
	for i := range answers {
		a := &answers[i]
		w, ok := e.calls.take(a.Call)
		if !ok {
			continue // already failed, when the node was disconnected
		}
		if w.sink.answer(w.request, a) {
			e.toFlush = append(e.toFlush, w.sink)
		}
	}
	for _, s := range e.toFlush {
		s.flush()
	}
	clear(e.toFlush)
	e.toFlush = e.toFlush[:0]
}

// idle reports whether nothing is queued, being written or waiting to be sent. It runs
// in the event loop.
func (e *eventLoop) idle() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return len(e.queue.events) == 0 && len(e.queue.subs) == 0 && e.queue.durable <= e.durable &&
		len(e.delayed) == 0 && e.calls.open == 0 && e.disk.idle()
}

// violation converts the value of a panic to the error that the node stops with: one
// line for a violated invariant, with a stack for a programming error.
func violation(p any) error {
	err, isError := p.(error)
	_, bug := p.(runtime.Error)
	if isError && !bug {
		return fmt.Errorf("stopped, because its state cannot be trusted: %s", strings.ReplaceAll(err.Error(), "\n", " "))
	}
	return fmt.Errorf("panic: %v\n%s", p, debug.Stack())
}
