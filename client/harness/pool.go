package harness

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"paxbank/client/harness/schedule"
	"paxbank/client/record/events"
)

// tickInterval is how often the schedule hears that time has passed.
const tickInterval = 25 * time.Millisecond

// A copier runs sets on further copies of a bank, of nodes or of a console. R is the result of one execution. Its methods
// are called concurrently.
type copier[R any] interface {
	// admit reports whether the machine has room for another copy. It may wait for that.
	admit(ctx context.Context) bool
	// run executes a set. It sends the copy's events to sink, and may send schedule.Enough too.
	run(ctx context.Context, run schedule.Run, sink events.Sink) (R, schedule.Ended)
	// processorTime returns what the processes of a copy have used.
	processorTime(number int) time.Duration
	// firstIsUnfit is schedule.Reach.FirstIsUnfit. It is called only while the loop has the first copy.
	firstIsUnfit() bool
}

// pool carries out what package schedule decides. Only the loop may call reach, take, alone and close. A nil pool runs
// nothing ahead.
type pool[R any] struct {
	copier copier[R]
	output *userOutput
	began  time.Time

	ctx    context.Context
	cancel context.CancelFunc
	jobs   sync.WaitGroup
	// answers has the answer to the loop's wish: an execution, or nil for schedule.Yours.
	answers chan *execution[R]

	mu    sync.Mutex
	state *schedule.State
	// executions are those that the loop has not taken, by their ID.
	executions map[int]*execution[R]
	running    int
	lastEnded  time.Time
	// panicText is the value and the stack of a panic in a job, or "".
	panicText string
}

// execution is one run of a set in the pool.
type execution[R any] struct {
	schedule.Run
	turn *turn

	result   R
	hasEnded bool
	// overlapped says that other copies were starting or running at the same time.
	overlapped bool
}

// startPool returns a pool whose loop is at the set with some position.
func startPool[R any](ctx context.Context, position int, rules schedule.Rules, copier copier[R], output *userOutput) *pool[R] {
	p := &pool[R]{
		copier: copier, output: output, began: time.Now(), state: schedule.New(rules),
		answers: make(chan *execution[R], 1), executions: map[int]*execution[R]{},
	}
	p.ctx, p.cancel = context.WithCancel(ctx)
	p.step(0, schedule.Reach{Position: position})
	p.jobs.Go(p.tick)
	return p
}

// reach tells the schedule that the loop is at the set with some position.
func (p *pool[R]) reach(position int) {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()

	p.stepLocked(0, schedule.Reach{Position: position, FirstIsUnfit: p.state.LoopRuns() && p.copier.firstIsUnfit()})
}

func (p *pool[R]) tick() {
	ticker := time.NewTicker(tickInterval)
	defer ticker.Stop()
	for {
		select {
		case <-p.ctx.Done():
			return
		case <-ticker.C:
			p.step(0, schedule.Tick{})
		}
	}
}

// take waits for an execution of the loop's set, and shows its events meanwhile. With nil, the loop has to run the set.
func (p *pool[R]) take() *execution[R] { return p.await(schedule.Take{}) }

// alone waits until no set runs ahead. None starts until the loop reaches a later set.
func (p *pool[R]) alone() { p.await(schedule.Alone{}) }

func (p *pool[R]) await(wish events.Event) *execution[R] {
	if p == nil {
		return nil
	}
	p.output.progress("waiting for the sets that run ahead")
	defer p.output.clearProgress()
	p.step(0, wish)
	answer := <-p.answers

	p.mu.Lock()
	hasPanicked := p.panicText != ""
	p.mu.Unlock()
	if hasPanicked {
		p.close()
	}
	return answer
}

// hear passes an event of the copy with some number on to the schedule, if that reads it.
func (p *pool[R]) hear(number int, e events.Event) {
	switch e.(type) {
	case events.Started, events.Stalled, events.SlowAnswers, schedule.Enough:
		if p != nil {
			p.step(number, e)
		}
	}
}

func (p *pool[R]) step(number int, e events.Event) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stepLocked(number, e)
}

func (p *pool[R]) stepLocked(number int, e events.Event) {
	var actions []schedule.Action
	if p.ctx.Err() != nil {
		actions = p.state.Step(time.Since(p.began), 0, schedule.Enough{})
	}
	actions = append(actions, p.state.Step(time.Since(p.began), number, e)...)

	for _, action := range actions {
		switch a := action.(type) {
		case schedule.Admit:
			p.jobs.Go(func() { p.step(0, schedule.Admitted{HasRoom: p.copier.admit(p.ctx)}) })
		case schedule.Measure:
			defer p.stepLocked(a.Copy, schedule.Used{Time: p.copier.processorTime(a.Copy)})
		case schedule.Run:
			p.executions[a.ID] = &execution[R]{Run: a, turn: &turn{screen: p.output}}
			p.running++
			started := p.executions[a.ID]
			p.jobs.Go(func() { p.execute(started) })
		case schedule.Show:
			p.executions[a.ID].turn.open()
		case schedule.Hand:
			p.executions[a.ID].turn.open()
			p.answers <- p.executions[a.ID]
			delete(p.executions, a.ID)
		case schedule.Yours:
			p.answers <- nil
		}
	}

	for _, other := range p.executions {
		other.overlapped = other.overlapped || !other.hasEnded && p.state.HasFurtherCopies()
	}
}

// execute runs a set on a copy. A panic cancels all other sets, and reaches the loop once they have ended.
func (p *pool[R]) execute(x *execution[R]) {
	var result R
	ended := schedule.Ended{NoResult: true}
	defer func() {
		value := recover()
		x.turn.send(events.Recovered{}) // the verdict has the facts of a stall

		p.mu.Lock()
		defer p.mu.Unlock()
		if value != nil {
			p.panicText = cmp.Or(p.panicText, fmt.Sprintf("%v\n%s", value, debug.Stack()))
			p.cancel()
		}
		if ended.NoResult {
			delete(p.executions, x.ID)
		}
		x.result, x.hasEnded = result, true
		p.running, p.lastEnded = p.running-1, time.Now()
		p.stepLocked(x.Copy, ended)
	}()

	result, ended = p.copier.run(p.ctx, x.Run, func(e events.Event) {
		p.hear(x.Copy, e)
		x.turn.send(e)
	})
}

// hasRunSince reports whether a set has been running in the pool at any time since a moment.
func (p *pool[R]) hasRunSince(moment time.Time) bool {
	if p == nil {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.running > 0 || p.lastEnded.After(moment)
}

// close cancels the running sets, and waits for them. It returns the executions that the loop has not taken, in the order
// of the plan. If a job has panicked, so does close, once.
func (p *pool[R]) close() []*execution[R] {
	if p == nil {
		return nil
	}
	p.cancel()
	p.step(0, schedule.Enough{}) // no job starts after this
	p.jobs.Wait()

	p.mu.Lock()
	defer p.mu.Unlock()
	if text := p.panicText; text != "" {
		p.panicText = ""
		panic(text)
	}
	left := slices.SortedFunc(maps.Values(p.executions), func(a, b *execution[R]) int {
		return cmp.Or(a.Position-b.Position, a.ID-b.ID)
	})
	clear(p.executions)
	return left
}
