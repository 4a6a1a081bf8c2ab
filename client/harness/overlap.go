package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"paxbank/client/internal/nodes/turns"
	"paxbank/client/runner"
)

const (
	// maxAhead bounds how far sets run ahead of the one that is reported next, and so the number
	// of groups.
	maxAhead = 16
	// maxMidflight bounds the sets that run at a time when one with mid-flight commands starts. Its faults
	// miss their moment on a loaded machine.
	maxMidflight = 3
	// spareMachine is the contention below which the machine has room for another group.
	spareMachine = 1.5
	// lookEvery is the interval at which progress is shown and another group is considered.
	lookEvery = 25 * time.Millisecond
	// busyPause is the time after which a busy machine is measured again.
	busyPause = time.Second
)

// overlap executes sets ahead of their turn, each on a group of nodes of its own, and hands them to
// the set loop in the order of the plan. Only the goroutine of that loop uses it: jobs touch nothing
// but their group, and return a function that enters their result.
type overlap struct {
	x      *run
	groups []*group // the first has the nodes of the run
	tries  map[int]*try
	jobs   int
	done   chan func()
	// machine lets healthy commands take turns with those of other groups, and with all heavy work.
	machine turns.Machine
	// cancels end the jobs.
	cancels []context.CancelFunc
	// panicked is the panic of a job, with its stack.
	panicked string

	// room is how many further groups may run, and -1 until the nodes have shown it.
	room     int
	growing  bool
	growFrom time.Time // no group is added before
	stalled  bool      // see runsAlone
	ended    bool      // no further set starts ahead
	// missesAlone: a mid-flight set has not reached its situation although it ran alone.
	missesAlone bool
	// logs are the directories of all further groups that were started.
	logs []string
}

func newOverlap(x *run, first *nodeSource) *overlap {
	return &overlap{x: x, groups: []*group{{nodeSource: first}}, tries: map[int]*try{}, done: make(chan func()), room: -1, ended: !x.overlaps(x.plan)}
}

// take returns the first try of the set at position i. If it is nil, the caller runs the set, and has
// the machine to itself.
func (o *overlap) take(ctx context.Context, i int) *try {
	if first := o.groups[0]; !o.ended && o.room < 0 && first.bank != nil {
		o.room = o.x.copies(first.bank.processes)
		o.ended = o.room == 0
	}
	ticker := time.NewTicker(lookEvery)
	defer ticker.Stop()
	for shown := ""; ; {
		o.dispatch(ctx, i)
		if t := o.tries[i]; t != nil {
			delete(o.tries, i)
			o.x.Progress("")
			if t.overlapped && missedSituation(t) && !o.missesAlone { // it has tested nothing, perhaps for the load
				o.x.setAside(t, withoutFault, 0)
				o.clear()
				return nil
			}
			return t
		}
		if o.jobs == 0 {
			o.clear()
			return nil
		}
		select {
		case enter := <-o.done:
			if enter(); o.panicked != "" {
				o.end()
			}
		case <-ticker.C:
			if text := o.progress(); text != shown {
				shown = text
				o.x.Progress(text)
			}
		}
	}
}

// dispatch gives the sets from position next on to free groups, and adds a group if sets are left.
func (o *overlap) dispatch(ctx context.Context, next int) {
	// Nothing gets ahead of the second set, which tests the reset.
	if o.ended || o.room < 0 || ctx.Err() != nil || next == 1 && runsAlone(o.x.plan, 1, false) {
		return
	}
	stall := 2 * cmp.Or(o.x.Deadline, runner.DefaultDeadline)
	o.stalled = o.stalled || slices.ContainsFunc(o.groups, func(g *group) bool { return g.busy && time.Since(g.since) > stall })
	for i := next; i < min(next+maxAhead, len(o.x.plan.Sets)); i++ {
		if o.tries[i] != nil || slices.ContainsFunc(o.groups, func(g *group) bool { return g.busy && g.set == i }) {
			continue
		}
		if runsAlone(o.x.plan, i, o.stalled) {
			if !slices.ContainsFunc(o.groups, func(g *group) bool { return g.busy }) {
				return // nothing holds it up
			}
			continue
		}
		if o.x.plan.Sets[i].Midflight() && o.running() >= maxMidflight {
			return
		}
		free := slices.IndexFunc(o.groups, func(g *group) bool { return !g.busy })
		if free < 0 {
			o.grow(ctx, i)
			return
		}
		if !o.groups[free].serves(i) {
			return // the set loop replaces the first nodes
		}
		o.execute(ctx, o.groups[free], i)
	}
}

// running returns the number of sets that are being executed.
func (o *overlap) running() (n int) {
	for _, g := range o.groups {
		if g.busy {
			n++
		}
	}
	return n
}

// execute starts a set on a free group.
func (o *overlap) execute(ctx context.Context, g *group, i int) {
	newNodes := g.since.IsZero()
	g.busy, g.set, g.since, g.shared = true, i, time.Now(), o.growing || len(o.groups) > 1
	g.voice.hold()
	o.start(ctx, func(ctx context.Context) func() {
		t := o.x.tryOn(ctx, g.nodeSource, i)
		return func() {
			g.busy, t.overlapped, t.notices = false, g.shared, g.voice.release()
			if metLeftovers(t) {
				g.stop()
				return
			}
			if g == o.groups[0] || !void(t, newNodes) {
				o.tries[i] = t
			} else if ctx.Err() == nil {
				o.x.setAside(t, onFurtherNodes, 0)
			}
			o.ended = o.ended || endsOverlap(t)
			if t.failed != nil {
				g.stop()
			}
		}
	})
}

// grow adds a group if the running sets leave the processors idle. Groups start one after the
// other, so that each decision sees the load of the last one. REQUIRES: all groups are busy, and the set
// at position i waits.
func (o *overlap) grow(ctx context.Context, i int) {
	// New nodes are worth their start only if a set takes longer than that, or many will wait for elections.
	worth := manyMidflight(o.x.plan.Sets[i:]) || slices.ContainsFunc(o.groups, func(g *group) bool { return time.Since(g.since) > g.bank.startup })
	if !worth || o.growing || len(o.groups) > o.room || time.Now().Before(o.growFrom) {
		return
	}
	o.growing = true
	o.start(ctx, func(job context.Context) func() {
		defer turns.Work(job)()
		spare := o.x.contention() < spareMachine
		return func() {
			if o.growing = spare && !o.ended; o.growing {
				o.addGroup(ctx)
			} else {
				o.growFrom = time.Now().Add(busyPause)
			}
		}
	})
}

func (o *overlap) addGroup(ctx context.Context) {
	for _, g := range o.groups {
		g.shared = true
	}
	g := newGroup(o.x, len(o.logs)+2)
	o.logs = append(o.logs, g.logs)
	o.start(ctx, func(ctx context.Context) func() {
		defer turns.Work(ctx)()
		err := g.start(ctx, o.x.plan.Sets[0].Topology)
		return func() {
			if o.growing = false; err == nil {
				o.groups = append(o.groups, g)
				return
			}
			o.room = 0 // the run does not need these nodes, so it goes on without them
			g.abandon()
		}
	})
}

// start runs a job. A panic is passed on to the set loop once all jobs have ended.
func (o *overlap) start(ctx context.Context, job func(context.Context) (enter func())) {
	ctx, cancel := context.WithCancel(o.machine.Join(ctx))
	o.jobs, o.cancels = o.jobs+1, append(o.cancels, cancel)
	go func() {
		var enter func()
		defer func() {
			if v := recover(); v != nil {
				text := fmt.Sprintf("%v\n%s", v, debug.Stack())
				enter = func() { o.panicked = text }
			}
			o.done <- func() {
				o.jobs--
				enter()
			}
		}()
		enter = job(ctx)
	}()
}

// progress returns what the earliest running set is doing.
func (o *overlap) progress() string {
	text, earliest := "", len(o.x.plan.Sets)
	for _, g := range o.groups {
		if g.busy && g.set < earliest {
			text, earliest = g.voice.doing(), g.set
		}
	}
	return text
}

// clear lets the running sets end, and leaves the machine to the first nodes.
func (o *overlap) clear() {
	for o.jobs > 0 {
		(<-o.done)()
	}
	var wg sync.WaitGroup
	for _, g := range o.groups[1:] {
		g.voice.hold()
		wg.Go(g.stop)
	}
	wg.Wait()
	o.groups = o.groups[:1]
	if text := o.panicked; text != "" {
		o.panicked = ""
		panic(text)
	}
}

// end stops all sets that run ahead. The rest of the run is one set after the other.
func (o *overlap) end() {
	o.ended = true
	for _, cancel := range o.cancels {
		cancel()
	}
	o.clear()
}

// mergeLogs leaves one log for each node. REQUIRES: all nodes have stopped.
func (o *overlap) mergeLogs() (err error) {
	for _, dir := range o.logs {
		err = errors.Join(err, appendLogs(dir, o.groups[0].logs))
	}
	return err
}
