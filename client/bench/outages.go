package bench

import (
	"math"
	"sync"
	"sync/atomic"
	"time"

	"paxbank/client/bench/workload"
	"paxbank/client/nodes/failover"
)

// outages keeps the operations that may have met an outage, so that package failover can judge them after the run. The
// others are too many to keep.
type outages struct {
	engine *engine
	// calm is, by cluster, the time from which operations have met no sign of one.
	calm []atomic.Int64

	mu       sync.Mutex
	troubled []int64 // by cluster, the time of the last sign
	kept     []endedOp
}

type endedOp struct {
	workload.Op
	out      outcome
	end      int64
	inWindow bool
}

// maxKept bounds the memory of a long outage. Further operations are not healthy, and do not prolong a failover.
const maxKept = 1 << 20

func newOutages(e *engine) *outages {
	return &outages{engine: e, calm: make([]atomic.Int64, len(e.bank.clusters)), troubled: make([]int64, len(e.bank.clusters))}
}

// begin starts the timing, with the leaders that the reset has found.
func (u *outages) begin() {
	b := u.engine.bank
	for c, peers := range b.clusters {
		b.control.NoteClusterState(u.engine.base, c, failover.State{PossibleLeaders: b.able(c)}, 0)
		now := time.Duration(u.engine.now())
		b.control.WithFailoverLog(func(log *failover.Log) {
			log.NoteStatus(c, peers[b.leader(c)].id, b.control.HadLeader.Load(), now, now)
		})
	}
}

// changed follows the event at a position, which has changed the live nodes of a cluster.
func (u *outages) changed(cluster, event int) {
	b := u.engine.bank
	b.control.NoteClusterState(u.engine.base, cluster, failover.State{PossibleLeaders: b.able(cluster)}, event)
	u.trouble(cluster)
}

// unserved says that an operation goes on from the node at a position, which it was sent to at some time.
func (u *outages) unserved(cluster, position int, sent int64) {
	b := u.engine.bank
	b.control.NoteUnserved(cluster, b.clusters[cluster][position].id, u.engine.base.Add(time.Duration(sent)))
	u.trouble(cluster)
}

func (u *outages) trouble(cluster int) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.troubled[cluster] = u.engine.now()
	u.calm[cluster].Store(math.MaxInt64)
}

func (u *outages) mayHaveMet(o *workload.Op) bool {
	return u != nil && o.Start < max(u.calm[o.Cluster].Load(), u.calm[o.Peer].Load())
}

func (u *outages) keep(o endedOp) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if len(u.kept) < maxKept {
		u.kept = append(u.kept, o)
	}
	// A load of reads alone may have no operation that needs a leader.
	served := u.request(&o).Executed || u.engine.load.mix.Reads == 1
	if served && o.Start >= u.troubled[o.Cluster] {
		calm := &u.calm[o.Cluster]
		calm.Store(min(calm.Load(), o.end))
	}
}

func (u *outages) request(o *endedOp) failover.Request {
	// Any node may answer a read that is not linearizable, and an adapter answers all reads itself.
	readsSkipLeader := u.engine.load.level != 0 || u.engine.bank.control.BehindAdapter.Load()
	needsNoLeader := o.Kind == workload.Read && readsSkipLeader

	return failover.Request{
		From: int(o.Cluster), To: int(o.Peer), Sent: time.Duration(o.Start), End: time.Duration(o.end),
		Executed: (o.out == committed || o.out == insufficientFunds) && !needsNoLeader, Excused: needsNoLeader,
		Unfunded: o.out == insufficientFunds,
	}
}

// settle ends the timing, and adds the kept operations that were healthy to a recorder. firstCommits are those after
// the faults. REQUIRES: the load has ended.
func (u *outages) settle(all *recorder, firstCommits []failover.Request) *failover.Service {
	var requests []failover.Request
	for i := range u.kept {
		requests = append(requests, u.request(&u.kept[i]))
	}
	bank := u.engine.bank.control
	service := bank.StopTiming(append(requests, firstCommits...))
	for i, o := range u.kept {
		if service.Healthy(&requests[i]) {
			all.endHealthy(&o.Op, o.out, o.end, o.inWindow)
		}
	}
	if !bank.HadLeader.Load() {
		all.healthy = newWaits()
	}
	return service
}

// setHealthy adds the figures of the healthy operations. Their rate is over the mean time for which a cluster served.
func (r *Run) setHealthy(e *engine, service *failover.Service) {
	from, window := time.Duration(e.warmEnd), time.Duration(r.Seconds*float64(time.Second))
	var served time.Duration
	for c := range e.bank.clusters {
		served += window - service.Downtime(c, from, from+window)
	}
	r.HealthyLatencyMicros = percentiles(r.record.healthy.answers)
	if served > 0 {
		r.HealthyPerS = new(float64(r.record.healthyInWindow) * float64(len(e.bank.clusters)) / served.Seconds())
	}
}
