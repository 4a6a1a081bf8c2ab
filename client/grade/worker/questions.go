package worker

import (
	"context"
	"encoding/json"
	"io"
	"sync"
	"time"

	"paxbank/client/grade/machine"
)

// question is a call of harness.Machine that a worker sends to the grader, since only that knows all runs.
type question struct {
	ID    int
	Call  string // admit, shared, repeat, done or heavy
	Since time.Time
	Alone bool
}

// reply answers a question. It follows the job on the worker's standard input.
type reply struct {
	ID  int
	Yes bool
	// TimeIsUp answers no question. It ends the run at its time limit, which a signal could not tell from an interrupt.
	TimeIsUp bool
}

// remoteMachine is the worker's side.
type remoteMachine struct {
	send  func(Event)
	ended <-chan struct{} // the grader replies no more

	mu      sync.Mutex
	asked   int
	replies map[int]chan bool
}

// ask returns false if there is no reply.
func (m *remoteMachine) ask(ctx context.Context, q question) bool {
	replied := make(chan bool, 1)
	m.mu.Lock()
	m.asked++
	q.ID, m.replies[m.asked] = m.asked, replied
	m.mu.Unlock()
	m.send(Event{Question: &q})
	select {
	case yes := <-replied:
		return yes
	case <-ctx.Done():
	case <-m.ended:
	}
	return false
}

// listen passes on the replies until the input ends, or the time of the run is up.
func (m *remoteMachine) listen(in *json.Decoder) (timeIsUp bool) {
	for r := (reply{}); in.Decode(&r) == nil; {
		if r.TimeIsUp {
			return true
		}
		m.mu.Lock()
		if replied := m.replies[r.ID]; replied != nil {
			replied <- r.Yes
			delete(m.replies, r.ID)
		}
		m.mu.Unlock()
	}
	return false
}

func (m *remoteMachine) Admit(ctx context.Context) error {
	if !m.ask(ctx, question{Call: "admit"}) {
		return context.Canceled
	}
	return nil
}

func (m *remoteMachine) Shared(since time.Time) bool {
	return m.ask(context.Background(), question{Call: "shared", Since: since})
}

func (m *remoteMachine) Repeat(ctx context.Context, alone bool) func() {
	m.ask(ctx, question{Call: "repeat", Alone: alone})
	return func() { m.ask(ctx, question{Call: "done"}) }
}

// Heavy makes it a load.HeavyListener. It needs no reply.
func (m *remoteMachine) Heavy() { m.send(Event{Question: &question{Call: "heavy"}}) }

// Responder is the grader's side, for a run that holds a tolerant turn.
type Responder struct {
	Turns  *machine.Turns
	Admit  func(context.Context) error
	Clocks []*machine.Allowance // that stand still during a repetition
	out    io.Writer

	pending sync.WaitGroup
	writing sync.Mutex
	mu      sync.Mutex
	repeats []bool // that have begun, nested: whether each has the machine alone
	lighten func() // ends the run's claim to be heavy, or is nil
}

// receive replies to a question as soon as possible, and returns at once.
func (r *Responder) receive(ctx context.Context, q *question) {
	r.pending.Go(func() {
		yes := r.answer(ctx, q)
		r.writing.Lock()
		defer r.writing.Unlock()
		_ = json.NewEncoder(r.out).Encode(reply{ID: q.ID, Yes: yes}) // the worker may have ended
	})
}

func (r *Responder) answer(ctx context.Context, q *question) bool {
	switch q.Call {
	case "admit":
		return r.Turns.Admit(ctx, r.Admit) == nil
	case "shared":
		return r.Turns.SharedSince(q.Since)
	case "repeat":
		r.repeat(q.Alone)
	case "done":
		r.done()
	case "heavy":
		r.heavy()
	}
	return true
}

func (r *Responder) heavy() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.lighten == nil {
		r.lighten = r.Turns.AsHeavy()
	}
}

func (r *Responder) repeat(alone bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.repeats = append(r.repeats, alone); len(r.repeats) == 1 {
		for _, clock := range r.Clocks {
			clock.Stop()
		}
	}
	if alone {
		r.Turns.Give(machine.Tolerant)
		r.Turns.Take(machine.Exclusive)
	}
}

// done ends the innermost repetition, and reports whether there was one.
func (r *Responder) done() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	last := len(r.repeats) - 1
	if last < 0 {
		return false
	}
	if r.repeats[last] {
		r.Turns.Give(machine.Exclusive)
		r.Turns.Take(machine.Tolerant)
	}
	if r.repeats = r.repeats[:last]; last == 0 {
		for _, clock := range r.Clocks {
			clock.Start()
		}
	}
	return true
}

// close leaves turn and clocks as they were, also if the worker has died. REQUIRES: the ctx of receive has ended.
func (r *Responder) close() {
	for r.pending.Wait(); r.done(); {
	}
	if r.lighten != nil {
		r.lighten()
		r.lighten = nil
	}
}
