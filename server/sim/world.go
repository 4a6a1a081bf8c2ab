package sim

import (
	"fmt"
	"math/rand/v2"

	"paxbank/server/ids"
	"paxbank/server/replica"
)

const (
	millisecond = replica.Millisecond
	second      = replica.Second
	microsecond = millisecond / 1000

	// epochStart is the virtual time at which every run begins.
	epochStart ids.Time = 1_700_000_000_000_000_000
	// maxSteps bounds a run. Otherwise a core that always asks to be woken at once
	// would prevent virtual time from advancing.
	maxSteps = 3_000_000
	// maxPending bounds the events that wait. Messages that cause each other would multiply
	// without many steps, until memory is used up.
	maxPending = 200_000
)

// event is an action at a virtual time. Events at the same time happen in the order
// in which they were scheduled.
type event struct {
	at  ids.Time
	seq uint64
	do  func()
}

// world is the state of one run, with its event queue and virtual clock.
type world struct {
	opt   Options
	plan  *plan
	rng   *rand.Rand
	cov   Coverage
	trace trace

	now      ids.Time
	queue    []event // binary heap by (at, seq)
	seq      uint64
	steps    uint64
	stepping string // the node whose core is executing, for failures

	nodes    []*node   // by number - 1
	clusters [][]*node // by cluster
	net      network
	epoch    *epoch   // the current one
	epochs   []*epoch // all of them, in order
	clients  []*client
	nextCall uint64
	issued   int // number of requests issued
	faulty   bool
	traps    [][]trap // by cluster
	lives    []int    // by cluster: how often all its processes ended at once, and their messages with them
}

// epoch is the state of the checks for one epoch of the bank, from one reset to the
// next.
type epoch struct {
	number    uint64
	model     *model
	reads     []readResult
	requests  []*request
	views     []map[ids.Ballot]uint64 // by cluster: first index of each leader's view
	requested []map[ids.Ballot]uint64 // by cluster: first index that each candidate asked for
	accepted  []acceptances           // by cluster
	failures  *failureCoverage        // for coverage
	locks     *lockCoverage           // for coverage
}

func newWorld(opt Options, p *plan, rng *rand.Rand, cov Coverage) *world {
	w := &world{opt: opt, plan: p, rng: rng, cov: cov, now: epochStart, faulty: true}
	w.trace = trace{w: w, out: opt.Trace}
	w.beginEpoch(1)
	number := ids.Node(0)
	for c := range p.topology.Clusters {
		var members []*node
		for range p.topology.Clusters[c].Nodes {
			number++
			n := newNode(w, number, ids.Cluster(c))
			members = append(members, n)
			w.nodes = append(w.nodes, n)
		}
		w.clusters = append(w.clusters, members)
	}
	w.traps, w.lives = make([][]trap, len(w.clusters)), make([]int, len(w.clusters))
	w.net = newNetwork(w)
	for range p.clients {
		w.clients = append(w.clients, newClient(w))
	}
	return w
}

func (w *world) beginEpoch(number uint64) {
	w.epoch = &epoch{number: number, model: newModel(w.plan.topology, w.fail),
		failures: newFailureCoverage(len(w.plan.topology.Clusters)), locks: newLockCoverage()}
	for range w.plan.topology.Clusters {
		w.epoch.views = append(w.epoch.views, map[ids.Ballot]uint64{})
		w.epoch.requested = append(w.epoch.requested, map[ids.Ballot]uint64{})
		w.epoch.accepted = append(w.epoch.accepted, acceptances{})
	}
	w.epochs = append(w.epochs, w.epoch)
}

// run simulates the safety phase and then the liveness phase. It panics with a
// *Failure, or with the panic value of a core.
func (w *world) run() {
	for _, n := range w.nodes {
		n.boot(w.epoch)
		w.after(w.upTo(w.plan.startJitter), func() { n.setLive(true) })
	}
	begin := ids.Duration(0)
	if w.plan.faultless {
		begin = second // once every cluster has a leader, no request is refused
	}
	for _, c := range w.clients {
		w.after(begin+w.upTo(500*millisecond), c.issueNext)
	}
	w.startNemesis()
	quotaAt := ids.Time(0)
	limit := w.now + ids.Time(w.plan.safetyMax)
	for w.now < limit {
		w.next()
		if w.issued < w.plan.requests {
			continue
		}
		if quotaAt == 0 {
			quotaAt = w.now
			limit = min(limit, w.now+ids.Time(w.plan.minAfterLast))
		}
	}
	w.plan.requests = min(w.plan.requests, w.issued) // more of them would find nothing without faults
	w.stopFaults()
	w.checkLiveness()
}

// at schedules do for a virtual time, which must not be in the past.
func (w *world) at(t ids.Time, do func()) {
	w.seq++
	e := event{at: max(t, w.now), seq: w.seq, do: do}
	q := append(w.queue, e)
	i := len(q) - 1
	for i > 0 {
		parent := (i - 1) / 2
		if !e.before(&q[parent]) {
			break
		}
		q[i] = q[parent]
		i = parent
	}
	q[i] = e
	w.queue = q
}

// after schedules do after a delay.
func (w *world) after(d ids.Duration, do func()) { w.at(w.now+ids.Time(d), do) }

func (e *event) before(f *event) bool {
	return e.at < f.at || e.at == f.at && e.seq < f.seq
}

// next executes the earliest event.
func (w *world) next() {
	q := w.queue
	if len(q) == 0 {
		w.fail("liveness", "nothing is left that could happen")
	}
	first := q[0]
	last := q[len(q)-1]
	q[len(q)-1] = event{}
	q = q[:len(q)-1]
	i := 0
	for {
		child := 2*i + 1
		if child >= len(q) {
			break
		}
		if child+1 < len(q) && q[child+1].before(&q[child]) {
			child++
		}
		if !q[child].before(&last) {
			break
		}
		q[i] = q[child]
		i = child
	}
	if len(q) > 0 {
		q[i] = last
	}
	w.queue = q
	w.now = first.at
	first.do()
}

// fail ends the run with a Failure.
func (w *world) fail(invariant, format string, args ...any) {
	panic(&Failure{Invariant: invariant, Detail: fmt.Sprintf(format, args...)})
}

// Random choices. All of them use the run's only random source, in the order of
// events, so that a seed is reproducible.

func (w *world) chance(p float64) bool { return p > 0 && w.rng.Float64() < p }

// upTo returns a random duration in [0, d].
func (w *world) upTo(d ids.Duration) ids.Duration {
	return ids.Duration(w.rng.Int64N(int64(d) + 1))
}

// between returns a random duration in [low, high].
func (w *world) between(low, high ids.Duration) ids.Duration { return low + w.upTo(high-low) }

// expo returns an exponentially distributed duration, at most 8 times the mean.
func (w *world) expo(mean ids.Duration) ids.Duration {
	return ids.Duration(min(w.rng.ExpFloat64(), 8) * float64(mean))
}

func (w *world) node(id ids.Node) *node {
	if id == 0 || int(id) > len(w.nodes) {
		return nil
	}
	return w.nodes[id-1]
}
