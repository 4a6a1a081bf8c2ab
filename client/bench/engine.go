package bench

import (
	"context"
	"fmt"
	"math"
	mathrand "math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"paxbank/client/bench/workload"
	"paxbank/internal/clock"
	pb "paxbank/proto/paxbank/v1"
)

// load specifies a workload and how it is run.
type load struct {
	mix               workload.Mix
	clients, inflight int
	// rate of an open loop in operations per second; 0 is a closed loop, in which a client
	// starts an operation when one of its inflight operations has ended.
	rate     float64
	constant bool // open loop: equal gaps instead of a Poisson process
	unary    bool // Submit and Read instead of their streams
	// unaryReads: Read instead of ReadStream.
	unaryReads bool
	level      pb.ReadLevel // of reads
	// transactions to measure; 0: as many as fit into duration.
	transactions     int64
	duration, warmup time.Duration
	reshard          time.Duration // when items move, into the measured window; 0: never
	deadline         time.Duration // of one operation, from when it is due
	seed             uint64
}

// slots returns the maximum number of operations in flight.
func (l *load) slots() int { return l.clients * l.inflight }

// Streams of random numbers that are derived from one seed. Each client has its own, so
// that its operations depend on the seed only, and not on the timing of the bank.
const (
	clientStream = 1 << 32
	warmupStream = 2 << 32
)

// Limits and intervals of the engine.
const (
	// tickInterval is the interval at which workers check their timeouts.
	tickInterval = 10 * time.Millisecond
	// maxReaders is the number of concurrent unary reads when transfers use a stream.
	maxReaders = 512
	// callRecorders is the number of recorders that the callers share.
	callRecorders = 8
	// drainTimeout is how long after their deadline operations may still be in flight at
	// the end of a run.
	drainTimeout = 5 * time.Second
	// minSleep is the shortest sleep of an open loop. Operations that are scheduled within
	// it are sent together.
	minSleep = 200 * time.Microsecond
	// lateGrace is how long after the window an operation that was scheduled in it may
	// still start.
	lateGrace = 100 * time.Millisecond
)

// engine runs a load on a bank.
type engine struct {
	load     load
	bank     *bank
	layout   *workload.Layout
	workload *workload.Generator
	clients  []client
	workers  []*worker // by cluster
	// readWorkers send reads; none when reads are unary calls. readers are their positions by
	// cluster.
	readWorkers []*readWorker
	readers     [][]int
	heard       *heard
	// senders are those of workers, followed by those of readWorkers.
	senders   []*sender
	recorders []lockedRecorder // all of them
	calls     chan workload.Op // for the callers
	unsent    lockedRecorder   // of an open loop: operations that expire while they wait for a slot
	callers   []*caller
	resolver  *resolver
	reads     *readCheck
	series    *sampler
	outages   *outages
	pauses    ownPauses

	base            time.Time // of the clock
	warmEnd, finish int64     // the measured window; finish is far away with transactions
	ended           int64     // when the last operation ended
	stopping        atomic.Bool
	completed       atomic.Int64 // committed since the start, for progress
	active          atomic.Int64 // operations in flight, plus 1 for the schedule of an open loop
	drained         chan struct{}
	free            chan struct{} // open loop: free slots
	places          workload.Placement
	delta           []atomic.Int64 // by ordinal: change of each balance by committed transfers
	due             atomic.Int64   // open loop: the intended start of the latest operation
	notStarted      int64          // operations of an open loop that the bank was too slow for
}

// newEngine prepares a load. REQUIRES: l.mix.Check is nil.
func newEngine(l load, b *bank) *engine {
	e := &engine{load: l, bank: b, layout: workload.NewLayout(b.topology), drained: make(chan struct{}), heard: newHeard(&l, len(b.clusters))}
	e.workload = workload.NewGenerator(l.mix, e.layout, l.seed)
	if l.reshard > 0 {
		e.places = make(workload.Placement, e.layout.Total)
		e.workload.Places = e.places
	}
	e.delta = make([]atomic.Int64, e.layout.Total)
	e.clients = make([]client, l.clients)
	for i := range e.clients {
		c := &e.clients[i]
		c.rng = mathrand.New(mathrand.NewPCG(l.seed, clientStream+uint64(i)))
		c.warm = mathrand.New(mathrand.NewPCG(l.seed, warmupStream+uint64(i)))
		c.left = -1
		if l.transactions > 0 {
			c.left = l.transactions / int64(l.clients)
			if int64(i) < l.transactions%int64(l.clients) {
				c.left++
			}
		}
	}
	first := mathrand.Uint64()>>1 + 1 // a random client_id, of which some million successors are unused too
	for c := range b.clusters {
		// The client_id of client i in cluster c is first + c*clients + i.
		e.workers = append(e.workers, newWorker(e, c, first+uint64(c*l.clients)))
	}
	e.reads = &readCheck{topology: b.topology, active: l.mix.Reads == 1}
	if l.mix.HasReads() && !l.unary && !l.unaryReads {
		e.startReaders()
	}
	callers := 0
	switch {
	case l.unary:
		callers = l.slots()
	case l.mix.HasReads():
		callers = min(l.slots(), maxReaders)
	}
	e.calls = make(chan workload.Op, l.slots()) // never blocks
	var records []lockedRecorder
	for range min(callers, callRecorders) {
		records = append(records, lockedRecorder{new(sync.Mutex), newRecorder(len(b.clusters))})
	}
	e.recorders = append(e.recorders, records...)
	e.unsent = lockedRecorder{new(sync.Mutex), newRecorder(len(b.clusters))}
	e.recorders = append(e.recorders, e.unsent)
	for i := range callers {
		// Their client_ids follow those of the workers.
		e.callers = append(e.callers, &caller{engine: e, number: i, id: first + uint64(len(b.clusters)*l.clients+i), record: records[i%len(records)]})
	}
	e.resolver, e.series, e.outages = newResolver(e), newSampler(e), newOutages(e)
	for _, r := range e.recorders {
		r.outages = e.outages
	}
	return e
}

// now returns the time of the engine's clock: nanoseconds since the start of the load.
func (e *engine) now() int64 { return int64(clock.Since(e.base)) }

// deadlineOf returns the time after which an operation is not sent any more.
func (e *engine) deadlineOf(o *workload.Op) int64 { return o.Start + int64(e.load.deadline) }

// millisLeft returns the deadline as a request names it.
func (e *engine) millisLeft(o *workload.Op, now int64) uint32 {
	return uint32(max((e.deadlineOf(o)-now)/int64(time.Millisecond), 1))
}

// inWindow reports whether an operation that ends now ends in the measured window.
func (e *engine) inWindow(o *workload.Op, now int64) bool {
	if e.load.transactions > 0 {
		return o.Measured
	}
	return now >= e.warmEnd && now < e.finish
}

// recordEffect records how a committed transfer changes the balances.
func (e *engine) recordEffect(o *workload.Op) {
	if e.places != nil {
		e.delta[e.layout.OrdinalOf(o.From)].Add(-o.Amount)
		e.delta[e.layout.OrdinalOf(o.To)].Add(o.Amount)
	} else {
		e.delta[e.layout.Clusters[o.Cluster].Ordinal(o.From)].Add(-o.Amount)
		e.delta[e.layout.Clusters[o.Peer].Ordinal(o.To)].Add(o.Amount)
	}
}

// hooks are called when the load has started and at the edges of the measured
// window. started may be nil.
type hooks struct{ started, begin, end func() }

// run runs the load and returns when all operations have ended and unknown outcomes are
// resolved as far as possible. It returns an error if operations do not end in time.
func (e *engine) run(ctx context.Context, h hooks) error {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	e.finish = math.MaxInt64 / 2
	e.warmEnd = int64(e.load.warmup)
	if e.load.transactions == 0 {
		e.finish = e.warmEnd + int64(e.load.duration)
	}
	e.getReady(ctx, &wg)
	if e.warmEnd == 0 {
		h.begin()
	}
	e.base = clock.Now()
	if h.started != nil {
		h.started()
	}
	for _, w := range e.senders {
		wg.Go(func() { w.run(ctx, &wg) })
	}
	wg.Go(func() { every(ctx, resolveInterval, func() { e.resolver.round(ctx) }) })
	wg.Go(func() { e.tick(ctx) })
	wg.Go(func() { e.watchOwnClock(ctx) })
	wg.Go(func() { e.series.run(ctx) })
	e.begin(ctx, &wg)
	if e.warmEnd > 0 && e.sleepUntil(ctx, e.warmEnd, e.drained) {
		h.begin()
	}
	if e.load.transactions == 0 {
		e.sleepUntil(ctx, e.finish, e.drained)
		h.end()
	}
	err := e.drain(ctx)
	if e.load.transactions > 0 {
		h.end()
	}
	if err == nil {
		e.resolver.finish(ctx)
	}
	return err
}

// getReady starts the callers, of which there may be thousands, and frees the slots of an open loop. The clock starts
// afterwards, since that time is not the bank's.
func (e *engine) getReady(ctx context.Context, wg *sync.WaitGroup) {
	var starting sync.WaitGroup
	for _, c := range e.callers {
		starting.Add(1)
		wg.Go(func() { c.run(ctx, starting.Done) })
	}
	if e.load.rate > 0 {
		e.free = make(chan struct{}, e.load.slots())
		for range e.load.slots() {
			e.free <- struct{}{}
		}
	}
	starting.Wait()
	runtime.GC() // a collection that their stacks have begun would run into the first operations
}

// begin starts the operations of a closed loop, or the schedule of an open loop.
func (e *engine) begin(ctx context.Context, wg *sync.WaitGroup) {
	if e.load.rate > 0 {
		e.active.Store(1)
		wg.Go(func() { e.schedule(ctx) })
		return
	}
	e.active.Store(int64(e.load.slots()))
	s := e.staging()
	now := e.now()
	for range e.load.inflight {
		for number := range e.clients {
			e.refillOne(int32(number), now, s)
		}
	}
	s.flush()
}

// sleepUntil sleeps until a time of the engine's clock. It returns false if ctx or early
// ends before.
func (e *engine) sleepUntil(ctx context.Context, at int64, early <-chan struct{}) bool {
	select {
	case <-time.After(time.Duration(at - e.now())):
		return true
	case <-early:
	case <-ctx.Done():
	}
	return false
}

// drain waits until no operation is in flight. With --transactions it waits as long as
// operations commit, or are still to start; then it starts no more, and lets those in flight end.
func (e *engine) drain(ctx context.Context) error {
	timeout := e.load.deadline + drainTimeout
	last := int64(-1)
	var gaveUp error
	for {
		select {
		case <-e.drained:
			e.ended = e.now()
			return gaveUp
		case <-ctx.Done():
			e.stopping.Store(true)
			return ctx.Err()
		case <-time.After(timeout):
		}
		scheduled := e.now() < e.due.Load()+int64(timeout)
		if n := e.completed.Load(); (n != last || scheduled) && e.load.transactions > 0 {
			last = n
			continue
		}
		if e.stopping.Swap(true) {
			return fmt.Errorf("timed out after %s waiting for %d operations in flight", timeout, e.active.Load())
		}
		gaveUp = fmt.Errorf("the run was ended, since no operation committed for %s", timeout)
	}
}

// tick makes all workers check their timeouts.
func (e *engine) tick(ctx context.Context) {
	s := e.staging()
	every(ctx, tickInterval, func() {
		for _, w := range e.senders {
			if freed, now := w.checkTimeouts(); len(freed) > 0 {
				e.refill(freed, now, s)
			}
		}
	})
}

// every calls do at an interval until ctx ends.
func every(ctx context.Context, interval time.Duration, do func()) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			do()
		}
	}
}

// lockedRecorder is a recorder with the lock that guards it.
type lockedRecorder struct {
	sync.Locker
	*recorder
}

// result merges all recorders. REQUIRES: run has returned.
func (e *engine) result() *recorder {
	all := newRecorder(len(e.workers))
	for _, r := range e.recorders {
		all.merge(r.recorder)
	}
	for _, o := range e.resolver.committed {
		all.commit(&o)
	}
	return all
}
