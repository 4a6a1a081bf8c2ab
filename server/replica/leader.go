package replica

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/internal/freelist"
	"paxbank/server/internal/ringmap"
	"paxbank/server/twopc"
)

// leadership is the volatile state of a leader. A new leader rebuilds it from the
// replicated state.
type leadership struct {
	won    bool       // paxos has won phase 1 at ballot
	ballot ids.Ballot // of this leadership
	ready  bool       // the leader's own VIEW is applied

	requests       ringmap.Map[ids.Request, *request]
	reads          map[*readCall]struct{}
	readQueue      []*readCall // not served yet, in order of arrival
	locks          *twopc.Locks
	freed          []int64 // items whose waiters have to be checked, each once
	isFreed        map[int64]struct{}
	attempts       txnTable[attempt, *attempt]
	participations txnTable[participation, *participation]
	pendingAborts  map[ids.Txn]*pendingAbort
	acknowledged   []ids.Txn // decisions acknowledged whose END is not proposed yet
	endTimer       timer
	endsInFlight   int // proposed ENDs that are not applied yet
	boundsProposed bool
	filterProposed bool
	timers         timers
	ages           uint64
	ageClock       ids.Time // highest clock in any age assigned or received
	attemptNo      uint32

	// Records of finished transfers are reused while they are in the processor's cache.
	unusedRequests       freelist.List[request]
	unusedAttempts       freelist.List[attempt]
	unusedParticipations freelist.List[participation]
}

// recycle makes the records that were retired available. It is called between events.
func (l *leadership) recycle() {
	l.unusedRequests.Recycle()
	l.unusedAttempts.Recycle()
	l.unusedParticipations.Recycle()
}

func (l *leadership) reset(lim Limits) {
	// Numbers continue, so that a process never assigns an age or an attempt number
	// twice.
	*l = leadership{
		requests:      ringmap.ByRequest[*request](),
		reads:         map[*readCall]struct{}{},
		locks:         twopc.NewLocks(lim.StarvationDelay, lim.MaxWaiters),
		isFreed:       map[int64]struct{}{},
		pendingAborts: map[ids.Txn]*pendingAbort{},
		ages:          l.ages,
		ageClock:      l.ageClock,
		attemptNo:     l.attemptNo,
	}
}

// newAge assigns the age of a new request. Its clock is never behind that of an age
// received from another cluster. Otherwise the requests of a cluster whose clock is
// behind would be the oldest and win every conflict.
func (r *Replica) newAge() ids.Age {
	r.lead.ages++
	r.lead.ageClock = max(r.now, r.lead.ageClock+1)
	return ids.Age{Clock: r.lead.ageClock, Cluster: r.cluster, Number: r.lead.ages}
}

func (r *Replica) observeAge(a ids.Age) { r.lead.ageClock = max(r.lead.ageClock, a.Clock) }

// becomeReady starts to serve clients. The leader's own VIEW is applied, so all
// entries that earlier leaders got chosen are applied too, and none of their other
// entries can still take effect. Locks are rebuilt from the prepared transactions
// before any request is admitted.
func (r *Replica) becomeReady() {
	r.lead.ready = true
	r.observeLeading(true)
	// Decisions go first, because they release locks that attempts need.
	for _, d := range r.bank.Decisions() {
		r.adoptDecision(d)
	}
	for _, seq := range r.bank.PreparedSeqs() {
		p := r.bank.Prepared(seq)
		r.observeAge(p.Age)
		if p.Role == bank.RoleCoordinator {
			r.adoptAttempt(p)
		} else {
			r.adoptParticipation(p)
		}
	}
	for c, nodes := range r.clusters {
		if ids.Cluster(c) == r.cluster {
			continue
		}
		for _, n := range nodes {
			r.send(n, &twopc.LeaderAnnouncement{Cluster: r.cluster, Ballot: r.lead.ballot})
		}
	}
}

// stepDown drops all volatile state. Requests with an applied entry are answered
// already. Of the others, those that were never proposed are unavailable, and the
// rest are unknown.
func (r *Replica) stepDown() {
	r.observeLeading(false)
	for _, id := range slices.SortedFunc(r.lead.requests.Keys(), ids.Request.Compare) {
		req := r.lead.requests.Get(id)
		o, final, message := bank.OutcomeUnavailable, false, "the leader stepped down before anything was proposed"
		if cached, contents, known := r.bank.Outcome(id); known {
			o, final, message = cached, true, outcomeMessage(cached, contents)
		} else if req.state == stateProposed || req.state == stateAttempt && req.attempt.Stage != twopc.PrepareNone {
			o, message = bank.OutcomeUnknown, "the leader stepped down while the request was under way"
		}
		for _, c := range req.calls {
			r.answerSubmit(c, o, final, message)
		}
		for _, c := range req.resolvers {
			if final {
				r.answer(c, Answer{Outcome: o, Final: true, Message: message})
			} else {
				r.redirect(c)
			}
		}
	}
	reads := slices.SortedFunc(maps.Keys(r.lead.reads), func(a, b *readCall) int {
		return cmp.Compare(a.id, b.id)
	})
	for _, rd := range reads {
		r.redirect(rd.call)
	}
	r.keepOpenTimelines()
	r.lead.reset(r.lim)
}
