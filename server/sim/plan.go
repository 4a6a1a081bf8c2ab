package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/topology"
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/replica"
)

// plan contains all decisions that a seed makes before the run begins.
type plan struct {
	seed        uint64
	shape       string
	topology    *topology.Topology
	limits      replica.Limits
	early       uint64 // bit n%64: node n releases locks early
	smallBounds bool   // the limits of the log are low enough to be reached
	faultless   bool   // no faults: every request has to succeed
	unannounced bool   // the nodes have to find out that the bank is new

	net        netPlan
	disk       diskPlan
	lazyCommit bool // a write with only a commit index is not synced
	// work is how long a node does nothing else when it encodes or installs a byte of a
	// checkpoint: its state stands for a much larger one.
	work      ids.Duration
	skewMax   ids.Duration
	driftMax  int64 // parts per million
	clockJump float64

	startJitter ids.Duration
	faults      []faultPlan
	downMean    ids.Duration // mean time for which a crashed node stays down
	cutMean     ids.Duration // mean duration of a partition

	clients       int
	outstanding   int     // concurrent requests of one client
	forgets       bool    // the bank remembers few clients
	oneShot       float64 // share of the requests with a client_id of their own
	thinkTime     ids.Duration
	requests      int
	hot           float64 // share of the items that are among the first two of a cluster
	cross         float64
	reads         float64
	moves         float64      // share of the requests that move an item
	deadline      ids.Duration // upper bound
	callTimeout   ids.Duration // an unanswered send is repeated after this time
	duplicate     float64      // share of the sends that go to two nodes at once
	randomNode    float64      // share of the sends that go to a random node instead of the leader
	clientDies    float64      // share of the requests whose client dies
	shortDeadline float64      // share of the sends with an earlier deadline than the client's

	safetyMax    ids.Duration // the faults stop after this time at the latest,
	minAfterLast ids.Duration // and at least this long after the last request
}

type netPlan struct {
	fifo      bool // connections that break; otherwise datagrams that are reordered
	min, mean ids.Duration
	loss, dup float64
	delayed   float64 // share of the messages that take up to two seconds
	// replay is the share of the votes and two-phase-commit messages that are
	// delivered again seconds later, when their transaction has ended and the leader
	// has changed.
	replay float64
	// held is the share of the messages into a partition, or lost otherwise, that arrive
	// later after all, as with a connection that survives.
	held float64
}

type diskPlan struct{ min, mean ids.Duration }

// faultPlan is a kind of fault and its mean interval.
type faultPlan struct {
	kind  faultKind
	every ids.Duration
}

var shapes = []struct {
	shape  string
	weight int
}{
	{"2x3", 44}, {"3x3", 14}, {"2x1", 3}, {"1x3", 10}, {"3x1", 1},
	{"2x5", 6}, {"1+3", 6}, {"3+5", 4}, {"4x3", 2}, {"1x5", 4}, {"1x1", 1},
	// Even numbers of nodes, where half of them are not a majority.
	{"2x2", 3}, {"2x4", 3}, {"2+4", 2},
}

func newPlan(opt Options, rng *rand.Rand) (*plan, error) {
	p := &plan{seed: opt.Seed, shape: opt.Shape}
	total := 0
	for _, s := range shapes {
		total += s.weight
	}
	pick := rng.IntN(total)
	for _, s := range shapes {
		if pick -= s.weight; pick < 0 {
			if p.shape == "" {
				p.shape = s.shape
			}
			break
		}
	}
	if err := p.chooseTopology(rng); err != nil {
		return nil, err
	}
	p.unannounced = rng.Float64() < 0.2
	p.faultless = rng.Float64() < 0.08 && opt.Faults == nil
	p.chooseMachines(rng)
	p.chooseLimits(rng)
	p.chooseLoad(opt, rng)
	if !p.faultless {
		p.chooseFaults(opt, rng)
	}
	return p, nil
}

// chooseTopology chooses clusters, items and balances.
func (p *plan) chooseTopology(rng *rand.Rand) error {
	sizes, err := parseShape(p.shape)
	if err != nil {
		return err
	}
	t := &topology.Topology{
		InitialBalance: oneOf(rng, int64(10), 10, 30, 100, 5),
		Items:          topology.ItemMap{Version: 1},
		Balances:       map[int64]int64{},
	}
	number, first := 0, int64(1)
	for c, size := range sizes {
		cluster := topology.Cluster{ID: fmt.Sprintf("c%d", c+1)}
		for range size {
			number++
			cluster.Nodes = append(cluster.Nodes, topology.Node{ID: fmt.Sprintf("n%d", number)})
		}
		t.Clusters = append(t.Clusters, cluster)
		items := oneOf(rng, int64(4), 2, 3, 4, 6, 12)
		t.Items.Ranges = append(t.Items.Ranges, topology.Range{First: first, Last: first + items - 1, Cluster: c})
		if rng.Float64() < 0.5 {
			t.Balances[first+rng.Int64N(items)] = oneOf(rng, int64(0), 1, 500)
		}
		first += items
	}
	p.topology = t
	return t.Validate()
}

// parseShape parses "2x3" (clusters × nodes) or "1+3+5" (nodes of each cluster).
func parseShape(shape string) ([]int, error) {
	bad := fmt.Errorf("shape %q: want CLUSTERSxNODES such as 3x3, or the nodes of each cluster such as 1+3+5", shape)
	var sizes []int
	if clusters, nodes, ok := strings.Cut(shape, "x"); ok {
		c, err1 := strconv.Atoi(clusters)
		n, err2 := strconv.Atoi(nodes)
		if err1 != nil || err2 != nil || c < 1 || n < 1 || c*n > 100 {
			return nil, bad
		}
		for range c {
			sizes = append(sizes, n)
		}
		return sizes, nil
	}
	sum := 0
	for s := range strings.SplitSeq(shape, "+") {
		n, err := strconv.Atoi(s)
		if err != nil || n < 1 {
			return nil, bad
		}
		sum += n
		sizes = append(sizes, n)
	}
	if sum > 100 {
		return nil, bad
	}
	return sizes, nil
}

// chooseMachines chooses the properties of the network, disks and clocks.
func (p *plan) chooseMachines(rng *rand.Rand) {
	p.net = netPlan{
		fifo: rng.Float64() < 0.5,
		min:  oneOf(rng, 50*microsecond, 200*microsecond, millisecond),
		mean: oneOf(rng, 50*microsecond, 300*microsecond, 2*millisecond, 8*millisecond),
	}
	p.disk = diskPlan{
		min:  oneOf(rng, 20*microsecond, 200*microsecond, millisecond),
		mean: oneOf(rng, 50*microsecond, millisecond, 4*millisecond),
	}
	p.lazyCommit = rng.Float64() < 0.5
	p.skewMax = oneOf(rng, 0, millisecond, 500*millisecond, 3600*second)
	p.driftMax = oneOf(rng, int64(0), 0, 100, 5000)
	p.startJitter = 5 * millisecond
	if p.faultless {
		p.net.min, p.net.mean = 100*microsecond, 300*microsecond
		return
	}
	p.startJitter = oneOf(rng, 0, 5*millisecond, 5*millisecond, second)
	if rng.Float64() < 0.5 {
		p.net.loss = oneOf(rng, 0.001, 0.01, 0.05, 0.15)
		p.net.dup = oneOf(rng, 0, 0.01, 0.1)
		p.net.delayed = oneOf(rng, 0, 0, 0.002, 0.02)
	}
	if rng.Float64() < 0.5 {
		p.net.replay = oneOf(rng, 0.02, 0.1, 0.3)
	}
	p.net.held = oneOf(rng, 0, 0, 0.1, 0.5)
	if rng.Float64() < 0.4 {
		p.clockJump = 0.3
	}
}

// chooseLimits chooses the limits of the replicas: the default ones, or shorter
// logs, shorter queues and other timeouts.
func (p *plan) chooseLimits(rng *rand.Rand) {
	l := replica.DefaultLimits()
	l.CheckpointEvery = oneOf(rng, uint64(4), 10, 10, 20, 50, l.CheckpointEvery)
	if rng.Float64() < 0.5 {
		l.PrepareTimeout = oneOf(rng, 300*millisecond, second, 5*second)
		l.RetryInterval = oneOf(rng, 5*millisecond, 20*millisecond, 100*millisecond, 300*millisecond)
		l.AckTimeout = oneOf(rng, 50*millisecond, 400*millisecond, 2*second)
		l.InquiryDelay = oneOf(rng, millisecond, 20*millisecond, 100*millisecond, 2*second)
		l.EndDelay = oneOf(rng, millisecond, 20*millisecond, 500*millisecond)
		l.StarvationDelay = oneOf(rng, 20*millisecond, 200*millisecond)
	}
	if rng.Float64() < 0.5 {
		// A leader that was replaced after a broken connection notices it late.
		l.ElectionMin = oneOf(rng, second, 2*second)
	}
	if !p.faultless && rng.Float64() < 0.15 {
		l.MaxWaiters = oneOf(rng, 1, 3, 10)
		l.MaxRequests = oneOf(rng, 3, 10, 50)
		l.MaxCalls = oneOf(rng, 1, 3, 50)
	}
	l.CommitNotifyDelay = oneOf(rng, 0, l.CommitNotifyDelay, 50*millisecond)
	l.ThriftyDelay = oneOf(rng, 0, l.ThriftyDelay, 50*millisecond)
	l.BatchDelay = l.ThriftyDelay / 2
	if rng.Float64() < 0.5 {
		p.chooseSmallBounds(&l, rng)
	}
	l.MaxTimelines = 100
	if !p.faultless && rng.Float64() < 0.25 {
		l.Sessions = bank.Bounds{Sessions: oneOf(rng, uint32(2), 4, 8), Outcomes: oneOf(rng, uint32(8), 100), PerClient: oneOf(rng, uint32(3), 20)}
		p.forgets = true
		l.FilterPages = oneOf(rng, uint32(0), 1, 1, 3)
		p.oneShot = oneOf(rng, 0.1, 0.5, 1)
	}
	if rng.Float64() < 0.3 {
		l.PieceBytes = oneOf(rng, 1, 100, 1000)
	}
	if !p.faultless && rng.Float64() < 0.3 {
		p.work = oneOf(rng, microsecond, 10*microsecond, 50*microsecond)
	}
	p.early = oneOf(rng, 0, 0, ^uint64(0), rng.Uint64())
	p.limits = l
}

// chooseSmallBounds makes the limits of the log so low that they are reached:
// NEW-VIEWs arrive in parts, frames are split, checkpoints need several chunks, and
// followers reach MaxInFlight or MaxGap.
func (p *plan) chooseSmallBounds(l *replica.Limits, rng *rand.Rand) {
	p.smallBounds = true
	l.MaxFrameEntries = oneOf(rng, uint64(1), 2, 3, 8, l.MaxFrameEntries)
	l.MaxFrameBytes = oneOf(rng, 1, 300, 1000, l.MaxFrameBytes)
	l.MaxInFlight = oneOf(rng, uint64(1), 2, 5, 20, 100)
	l.ChunkBytes = oneOf(rng, uint64(100), 300, 1000, l.ChunkBytes)
	l.MaxGap = min(l.MaxFrameEntries+oneOf(rng, uint64(0), 1, 5, 20), l.MaxGap)
}

// chooseLoad chooses the behaviour of the clients.
func (p *plan) chooseLoad(opt Options, rng *rand.Rand) {
	p.clients = 2 + rng.IntN(5)
	p.outstanding = oneOf(rng, 1, 2, 4, 8)
	p.requests = opt.Requests
	if p.requests == 0 {
		p.requests = oneOf(rng, 80, 150, 250) + rng.IntN(50)
	}
	p.thinkTime = ids.Duration(p.clients) * oneOf(rng, 10*millisecond, 20*millisecond, 40*millisecond)
	p.hot = oneOf(rng, 0, 0.5, 0.9)
	p.cross = oneOf(rng, 0.2, 0.5, 0.8)
	p.reads = oneOf(rng, 0.05, 0.15, 0.3)
	p.deadline = oneOf(rng, 500*millisecond, 2*second, 5*second, 10*second)
	p.callTimeout = oneOf(rng, 100*millisecond, 500*millisecond, 2*second)
	p.duplicate = oneOf(rng, 0, 0.05, 0.3)
	p.randomNode = oneOf(rng, 0.05, 0.1, 0.4)
	p.safetyMax = 20 * second
	p.minAfterLast = oneOf(rng, 100*millisecond, 3*second)
	p.moves = p.movingShare()
	contention := 0.08
	if p.faultless {
		contention = 0.4 // this reveals deadlocks, because nothing else prevents a commit
	}
	if rng.Float64() < contention {
		p.chooseContention(rng)
	}
	if p.faultless {
		p.deadline, p.callTimeout = 30*second, 10*second
		if p.hot < 1 {
			p.thinkTime *= 4
		}
		return
	}
	if rng.Float64() < 0.3 {
		p.clientDies = 0.03
	}
	p.shortDeadline = oneOf(rng, 0, 0.1, 0.4)
}

// chooseContention makes all clients transfer between a few items of different
// clusters, so that attempts conflict in both directions. The balances suffice for
// all of them, because in a run without faults all have to commit.
func (p *plan) chooseContention(rng *rand.Rand) {
	p.clients = 4 + rng.IntN(3)
	p.outstanding = 8
	p.thinkTime = ids.Duration(p.clients) * oneOf(rng, millisecond, 5*millisecond)
	p.hot, p.cross = 1, 0.9
	p.reads = 0.05
	p.topology.InitialBalance = 1000
}

// chooseFaults chooses a few kinds of faults, and how many strike while clients send
// requests. With all kinds at once, the clusters would spend the run electing leaders, and
// hardly any fault would meet the situation in which it matters.
func (p *plan) chooseFaults(opt Options, rng *rand.Rand) {
	p.downMean = oneOf(rng, 50*millisecond, 300*millisecond, 2*second)
	p.cutMean = oneOf(rng, 100*millisecond, 500*millisecond, 2*second)
	var kinds []faultKind
	for kind := range faultKinds {
		if opt.Faults != nil && slices.Contains(*opt.Faults, faults[kind].name) {
			kinds = append(kinds, kind)
		}
	}
	for want := oneOf(rng, 1, 1, 2, 2, 3, 4, 6); opt.Faults == nil && len(kinds) < want; {
		if kind := randomFault(rng); !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	rate := 0.0 // faults a nanosecond, at the intervals of the table
	for _, kind := range kinds {
		rate += 1 / float64(faults[kind].every)
	}
	duration := float64(p.thinkTime) / float64(p.clients) * float64(p.requests)
	slower := rate * duration / oneOf(rng, 4.0, 8, 15, 30)
	for _, kind := range kinds {
		every := float64(faults[kind].every) * max(slower, 0.15)
		p.faults = append(p.faults, faultPlan{kind, ids.Duration(every)})
	}
}

// randomFault returns a kind of fault, each as often as its weight says.
func randomFault(rng *rand.Rand) faultKind {
	total := 0.0
	for i := range faults {
		total += faults[i].weight
	}
	pick := rng.Float64() * total
	for i := range faults {
		if pick -= faults[i].weight; pick < 0 {
			return faultKind(i)
		}
	}
	return faultCrash
}

// downTime returns how long a node that crashes now stays down.
func (p *plan) downTime(w *world) ids.Duration { return 10*millisecond + w.expo(p.downMean) }

func (p *plan) newClock(rng *rand.Rand) clock {
	c := clock{}
	if p.skewMax > 0 {
		c.offset = ids.Duration(rng.Int64N(int64(2*p.skewMax))) - p.skewMax
	}
	if p.driftMax > 0 {
		c.drift = rng.Int64N(2*p.driftMax) - p.driftMax
	}
	return c
}

func (p *plan) String() string {
	var f []string
	for _, x := range p.faults {
		f = append(f, fmt.Sprintf("%s/%dms", faults[x.kind].name, x.every/millisecond))
	}
	if p.faultless {
		f = []string{"none"}
	}
	links := "datagrams"
	if p.net.fifo {
		links = "streams"
	}
	items := p.topology.Items.Ranges[len(p.topology.Items.Ranges)-1].Last
	tight := ""
	if l := &p.limits; p.smallBounds {
		tight = fmt.Sprintf(" (frame %d or %d B, in flight %d, chunk %d B, gap %d)",
			l.MaxFrameEntries, l.MaxFrameBytes, l.MaxInFlight, l.ChunkBytes, l.MaxGap)
	}
	if p.forgets {
		tight += fmt.Sprintf(", bounds %+v", p.limits.Sessions)
	}
	if p.early == ^uint64(0) {
		tight += ", early release"
	} else if p.early != 0 {
		tight += ", early release on some nodes"
	}
	if p.moves > 0 {
		tight += fmt.Sprintf(", moves %g", p.moves)
	}
	if p.unannounced {
		tight += ", unannounced"
	}
	return fmt.Sprintf("%s, %d items of %d; %s %d+%dµs loss %g dup %g replay %g held %g; disk %d+%dµs; clock ±%dms ±%dppm; checkpoint every %d%s; "+
		"%d requests of %d clients × %d, cross %g hot %g; faults: %s",
		p.shape, items, p.topology.InitialBalance, links, p.net.min/microsecond, p.net.mean/microsecond, p.net.loss, p.net.dup, p.net.replay, p.net.held,
		p.disk.min/microsecond, p.disk.mean/microsecond, p.skewMax/millisecond, p.driftMax, p.limits.CheckpointEvery, tight,
		p.requests, p.clients, p.outstanding, p.cross, p.hot, strings.Join(f, " "))
}

// oneOf returns one of its arguments at random.
func oneOf[T any](rng *rand.Rand, choices ...T) T { return choices[rng.IntN(len(choices))] }
