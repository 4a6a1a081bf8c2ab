package replica

import (
	"fmt"
	"math"
	"slices"

	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/twopc"
)

// requestState is the state of a client's request at the leader.
type requestState uint8

const (
	// stateWaiting: waiting for locked items. Nothing is proposed yet.
	stateWaiting requestState = iota + 1
	// stateBackoff: an attempt lost a conflict, and the next one starts after a
	// pause.
	stateBackoff
	// stateProposed: its intra-shard entry or tombstone is proposed and not applied
	// yet.
	stateProposed
	// stateAttempt: a cross-shard attempt is in progress.
	stateAttempt
	// stateOver: answered. Its memory is reused after this event.
	stateOver
)

type call struct {
	id       uint64
	start    ids.Time
	deadline ids.Time
}

// request is a client's request in progress at its leader, however often it was
// sent.
type request struct {
	id        ids.Request
	transfer  ids.Transfer // bank.MoveContents for a move; zero for one that is only resolved
	item      int64        // the sender, or the item to move
	version   uint32       // of the item
	move      bool
	cross     bool
	tombstone bool // in stateProposed: the proposed entry is a tombstone
	state     requestState
	doneBelow uint64
	since     uint64
	deadline  ids.Time
	age       ids.Age
	attempts  int
	calls     []call // calls of Submit
	resolvers []call // calls of Resolve
	waiter    *twopc.Waiter
	attempt   *attempt
	backoff   timer
	watch     timer // of watchAt
	watchAt   ids.Time
	firstCall [1]call // the memory of calls, unless the request is sent again
}

func (r *Replica) answer(c call, a Answer) {
	a.Call = c.id
	r.out.Answers = append(r.out.Answers, a)
}

// peerEntry is the receiver's P of a transfer, or the destination's P of a move.
type peerEntry struct {
	index   uint64
	cluster ids.Cluster // if moved: the receiver is not in its first cluster
	moved   bool
}

// answerSubmit answers one Submit call and counts it.
func (r *Replica) answerSubmit(c call, o bank.Outcome, final bool, message string) {
	r.answerSubmitAt(c, o, final, message, peerEntry{})
}

// answerSubmitAt is answerSubmit with the receiver's entry.
func (r *Replica) answerSubmitAt(c call, o bank.Outcome, final bool, message string, peer peerEntry) {
	r.counters.Outcomes[o]++
	r.counters.Latency.Record(ids.Duration(r.now - c.start))
	a := Answer{Outcome: o, Final: final, Message: message}
	if o == bank.OutcomeCommitted {
		a.Index, a.PeerIndex, a.PeerMoved, a.Place.Cluster = r.bank.Applied(), peer.index, peer.moved, peer.cluster
	}
	r.answer(c, a)
}

func (r *Replica) deadline(d ids.Time) ids.Time {
	return min(max(d, r.now+ids.Time(Millisecond)), r.now+ids.Time(r.lim.MaxDeadline))
}

func (r *Replica) submit(e *Event) {
	c := call{e.Call, r.now, r.deadline(e.Deadline)}
	move := e.Kind == EventMove
	why := ""
	if move {
		e.Transfer = bank.MoveContents(e.Item, e.To)
		why = r.validateMove(e)
	} else {
		why = r.validate(e.Transfer)
	}
	if why != "" {
		r.answerSubmit(c, bank.OutcomeInvalid, true, why)
		return
	}
	version := max(e.Version, 1)
	if to, wrong := r.misdirected(e.Transfer.From, version); wrong {
		r.answerWrongCluster(c, to)
		return
	}
	if !r.lead.ready {
		r.redirect(c)
		return
	}
	if r.answerKnown(e, &e.Transfer, c, true) {
		return
	}
	if req := r.lead.requests.Get(e.Request); req != nil {
		if !req.tombstone && req.transfer != (ids.Transfer{}) && req.transfer != e.Transfer {
			r.answerSubmit(c, bank.OutcomeInvalid, true, "this client and timestamp belong to "+req.String())
			return
		}
		if r.callQueueFull(req) {
			r.answerSubmit(c, bank.OutcomeUnknown, false, tooManyCalls)
			return
		}
		req.calls = append(req.calls, c)
		req.doneBelow = max(req.doneBelow, e.DoneBelow)
		r.addDeadline(req, c)
		return
	}
	if e.Deadline <= r.now {
		// It was queued for too long, and the client has given up.
		r.answerSubmit(c, bank.OutcomeAborted, false, "the deadline had passed before anything was proposed")
		return
	}
	if r.requestsFull() {
		r.answerSubmit(c, bank.OutcomeAborted, false, fmt.Sprintf("%d requests are under way already", r.lim.MaxRequests))
		return
	}
	req := r.lead.unusedRequests.Get()
	req.id, req.transfer, req.move, req.item, req.version = e.Request, e.Transfer, move, e.Transfer.From, version
	req.doneBelow, req.since, req.age = e.DoneBelow, e.Since, r.newAge()
	req.calls = append(req.firstCall[:0], c)
	r.lead.requests.Set(e.Request, req)
	r.addDeadline(req, c)
	r.start(req)
}

// requestsFull reports whether the leader has reached its limit of requests and
// reads.
func (r *Replica) requestsFull() bool {
	return r.lead.requests.Len()+len(r.lead.reads) >= r.lim.MaxRequests
}

// callQueueFull reports whether the maximum number of calls wait for a request.
func (r *Replica) callQueueFull(req *request) bool {
	return len(req.calls)+len(req.resolvers) >= r.lim.MaxCalls
}

const tooManyCalls = "too many calls wait for this request already; ask again"

// addDeadline takes the deadline of another call into account.
func (r *Replica) addDeadline(req *request, c call) {
	req.deadline = max(req.deadline, c.deadline)
	r.watchDeadline(req, c.deadline)
}

// answerKnown answers a call from the session, if the outcome is cached, the request is
// below its client's low-water mark, or the client may have been forgotten. transfer is nil
// for a resolve.
func (r *Replica) answerKnown(e *Event, transfer *ids.Transfer, c call, submit bool) bool {
	id := e.Request
	reply := func(o bank.Outcome, final bool, message string) {
		if submit {
			r.answerSubmit(c, o, final, message)
		} else {
			r.answer(c, Answer{Outcome: o, Final: final, Message: message})
		}
	}
	o, contents, known := r.bank.Outcome(id)
	switch {
	case known && transfer != nil && contents != (ids.Transfer{}) && contents != *transfer:
		reply(bank.OutcomeInvalid, true, "this client and timestamp belong to "+contentsText(contents))
	case known && submit && r.lead.requests.Get(id).awaitsAck():
		return false // a resend is answered together with the first send
	case known:
		reply(o, true, outcomeMessage(o, contents))
	case r.forgotten(id, e.DoneBelow, e.Since):
		reply(bank.OutcomeUnknown, true, forgottenMessage(id.Client))
	case id.Timestamp < max(r.bank.LowWaterMark(id.Client), e.DoneBelow):
		reply(bank.OutcomeUnknown, false, "too old: the client said that it no longer needs this outcome")
	case e.Since > r.px.LastIndex():
		// The client is wrong, or this node leads no more. Only the log can tell, and it looks at since
		// from the bounds on.
		if r.proposeBounds(); r.checksSince() {
			return false
		}
		reply(bank.OutcomeUnknown, false, fmt.Sprintf("since is %d, but the log of this node ends at %d", e.Since, r.px.LastIndex()))
	default:
		return false
	}
	return true
}

// forgotten reports whether the bank can no longer tell the outcome of a request: the
// client's session was forgotten, or may have been, or the bank has dropped outcomes that
// the client still needs, because it has too many.
func (r *Replica) forgotten(id ids.Request, doneBelow, since uint64) bool {
	if r.bank.Bounds() == (bank.Bounds{}) {
		return false
	}
	return r.bank.Forgets(id.Client, since) || id.Timestamp >= doneBelow && id.Timestamp < r.bank.LowWaterMark(id.Client)
}

func forgottenMessage(client uint64) string {
	return fmt.Sprintf("this bank may have forgotten client %d; continue with a new client_id", client)
}

// since returns what the first entry of a request carries. Before the entry with the bounds
// it is 0: a checkpoint of a bank without bounds has no room for it.
func (r *Replica) since(req *request) uint64 {
	if !r.checksSince() {
		return 0
	}
	return req.since
}

func outcomeMessage(o bank.Outcome, t ids.Transfer) string {
	switch o {
	case bank.OutcomeInsufficientFunds:
		return fmt.Sprintf("item %d holds less than %d", t.From, t.Amount)
	case bank.OutcomeInvalid:
		return fmt.Sprintf("the balance of item %d would overflow", t.To)
	case bank.OutcomeAborted:
		return "resolved: the request can no longer execute"
	}
	return ""
}

// start admits a request or retries it. It is proposed, starts an attempt, or waits
// for its items.
func (r *Replica) start(req *request) {
	if o, contents, known := r.bank.Outcome(req.id); known {
		r.answerAll(req, o, true, outcomeMessage(o, contents))
		return
	}
	if !r.route(req) {
		return
	}
	t := req.transfer
	switch {
	case req.move:
		r.startMove(req)
		return
	case req.cross && r.lead.locks.TryStart(t.From, t.To, req.age, r.now):
		r.newAttempt(req)
		return
	case !req.cross && r.lead.locks.Free(t.From, t.To):
		r.proposeIntra(req)
		return
	}
	w := &twopc.Waiter{Kind: twopc.WaitIntra, Items: []int64{t.From, t.To}, Age: req.age, Owner: req}
	if req.cross {
		w.Kind = twopc.WaitStart
	}
	r.wait(req, w)
}

// wait queues a request for its items.
func (r *Replica) wait(req *request, w *twopc.Waiter) {
	if r.lead.locks.Wait(w, r.now) != twopc.Waiting {
		r.answerAll(req, bank.OutcomeAborted, false, fmt.Sprintf("%d requests wait for an item of %s already", r.lim.MaxWaiters, req))
		return
	}
	req.state, req.waiter = stateWaiting, w
}

// String describes the contents, for messages.
func (req *request) String() string {
	return contentsText(req.transfer)
}

func (r *Replica) proposeIntra(req *request) {
	req.state, req.waiter = stateProposed, nil
	r.propose(&bank.Entry{Kind: bank.KindTransfer, Txn: ids.Txn{Request: req.id}, DoneBelow: req.doneBelow, Since: r.since(req),
		PeerSeq: uint64(req.version), Transfer: req.transfer})
}

// proceedIntra proposes an intra-shard transfer that has waited. Its items are
// free, but the next holder may already have the lock on one of them. The
// transfer's entry precedes that holder's P in the log.
func (r *Replica) proceedIntra(req *request) {
	if o, contents, known := r.bank.Outcome(req.id); known {
		r.answerAll(req, o, true, outcomeMessage(o, contents))
		return
	}
	r.proposeIntra(req)
}

// watchDeadline schedules expire for a request soon after the given time, or
// earlier. Times are rounded up to deadlineGranularity, so that thousands of
// requests share an alarm.
func (r *Replica) watchDeadline(req *request, at ids.Time) {
	at = (at/deadlineGranularity + 1) * deadlineGranularity
	if !req.watch.armed() || at < req.watchAt {
		req.watchAt = at
		r.lead.timers.set(&req.watch, at, (*deadlineWatch)(req))
	}
}

// deadlineWatch is a request that waits for the next deadline of its callers.
type deadlineWatch request

func (w *deadlineWatch) onTimeout(r *Replica) { r.expire((*request)(w)) }

const (
	// deadlineGranularity is the precision of deadlines.
	deadlineGranularity = ids.Time(20 * Millisecond)
	// deadlineGrace: an entry that is in the log at the request's deadline has this
	// much longer to be chosen before its callers receive "unknown".
	deadlineGrace = ids.Time(300 * Millisecond)
)

// expire ends a request whose last caller has reached its deadline, if it can still
// be cancelled. A request that may still take effect continues, and callers past
// their deadline receive "unknown".
func (r *Replica) expire(req *request) {
	if r.now >= req.deadline {
		switch req.state {
		case stateWaiting:
			r.cancelWait(req.waiter)
			r.answerAll(req, bank.OutcomeAborted, false, fmt.Sprintf("items of %s stayed locked until the deadline", req))
		case stateBackoff:
			req.backoff.stop()
			r.answerAll(req, bank.OutcomeAborted, false, "the receiver's item stayed locked until the deadline")
		case stateAttempt:
			req.attempt.Abort(twopc.ReasonTimeout)
			r.advanceAttempt(req.attempt)
		}
	}
	if req.state == stateOver {
		return
	}
	const message = "no decision before the deadline"
	next := ids.Time(math.MaxInt64)
	lookAt := func(at ids.Time) {
		if at > r.now {
			next = min(next, at)
		}
	}
	lookAt(req.deadline)
	expired := func(c call) bool {
		lookAt(c.deadline)
		lookAt(c.deadline + deadlineGrace)
		return r.now >= c.deadline+deadlineGrace
	}
	req.calls = slices.DeleteFunc(req.calls, func(c call) bool {
		if req.awaitsAck() && r.now >= c.deadline {
			r.answerSubmitAt(c, bank.OutcomeCommitted, true, "", r.peerOf(req.attempt))
			return true
		}
		if expired(c) {
			r.answerSubmit(c, bank.OutcomeUnknown, false, message)
			return true
		}
		return false
	})
	req.resolvers = slices.DeleteFunc(req.resolvers, func(c call) bool {
		if expired(c) {
			r.answer(c, Answer{Outcome: bank.OutcomeUnknown, Message: message})
			return true
		}
		return false
	})
	if next != math.MaxInt64 {
		r.watchDeadline(req, next)
	}
}

// complete ends a request whose entry was applied.
func (r *Replica) complete(req *request, effect bank.Effect) {
	if o, contents, known := r.bank.Outcome(req.id); known {
		r.answerAll(req, o, true, outcomeMessage(o, contents))
		return
	}
	switch {
	case effect == bank.EffectApplied && !req.tombstone:
		r.answerAll(req, bank.OutcomeCommitted, true, "") // its session was forgotten since
		return
	case effect == bank.EffectMoved:
		r.answerMoved(req)
		return
	case effect == bank.EffectSinceAhead:
		r.answerAll(req, bank.OutcomeInvalid, true, fmt.Sprintf("since is %d, but the log has only now reached %d", req.since, r.bank.Applied()))
		return
	case r.forgotten(req.id, req.doneBelow, req.since):
		r.answerAll(req, bank.OutcomeUnknown, true, forgottenMessage(req.id.Client))
		return
	}
	// Below the low-water mark: the outcome was discarded, or the entry was void.
	r.answerAll(req, bank.OutcomeUnknown, false, "no outcome: "+effect.String())
}

// answerAll answers all callers of a request. If the outcome is not final and a
// caller wants to resolve it, a tombstone is proposed instead.
func (r *Replica) answerAll(req *request, o bank.Outcome, final bool, message string) {
	peer := peerEntry{}
	if o == bank.OutcomeCommitted && req.attempt != nil {
		peer = r.peerOf(req.attempt)
	}
	for _, c := range req.calls {
		r.answerSubmitAt(c, o, final, message, peer)
	}
	req.calls = nil
	if len(req.resolvers) > 0 && !final && o != bank.OutcomeUnknown {
		r.proposeTombstone(req)
		return
	}
	for _, c := range req.resolvers {
		r.answer(c, Answer{Outcome: o, Final: final, Message: message})
	}
	r.endRequest(req)
}

// endRequest removes a request whose callers are answered.
func (r *Replica) endRequest(req *request) {
	req.state, req.calls, req.resolvers = stateOver, nil, nil
	req.watch.stop()
	req.backoff.stop()
	r.lead.requests.Delete(req.id)
	r.lead.unusedRequests.Retire(req)
}

// resolve answers with the final outcome of a request: the cached one, that of the
// attempt in progress, or that of a tombstone.
func (r *Replica) resolve(e *Event) {
	c := call{e.Call, r.now, r.deadline(e.Deadline)}
	version := max(e.Version, 1)
	to, wrong := r.misdirected(e.Item, version)
	switch {
	case !r.exists(e.Item):
		r.answer(c, Answer{Outcome: bank.OutcomeInvalid, Message: fmt.Sprintf("no item %d", e.Item)})
		return
	case wrong:
		r.answerWrongCluster(c, to)
		return
	case !r.lead.ready:
		r.redirect(c)
		return
	case r.answerKnown(e, nil, c, false):
		return
	}
	req := r.lead.requests.Get(e.Request)
	switch {
	case req == nil && r.requestsFull():
		r.answer(c, Answer{Outcome: bank.OutcomeUnknown,
			Message: fmt.Sprintf("%d requests are under way already; ask again", r.lim.MaxRequests)})
		return
	case req == nil && !r.mayResolve(c, e.Item, version):
		return
	case req == nil:
		req = &request{id: e.Request, item: e.Item, version: version, since: e.Since}
		r.lead.requests.Set(e.Request, req)
		req.resolvers = append(req.resolvers, c)
		req.doneBelow = e.DoneBelow
		r.watchDeadline(req, c.deadline)
		r.proposeTombstone(req)
		return
	case r.callQueueFull(req):
		r.answer(c, Answer{Outcome: bank.OutcomeUnknown, Message: tooManyCalls})
		return
	}
	// The request keeps its own deadline: resolving never executes it later.
	r.watchDeadline(req, c.deadline)
	req.doneBelow = max(req.doneBelow, e.DoneBelow)
	req.resolvers = append(req.resolvers, c)
}

func (r *Replica) proposeTombstone(req *request) {
	req.state, req.tombstone, req.attempt, req.waiter = stateProposed, true, nil, nil
	r.propose(&bank.Entry{Kind: bank.KindTombstone, Txn: ids.Txn{Request: req.id}, DoneBelow: req.doneBelow, Since: r.since(req),
		PeerSeq: uint64(req.version), Transfer: ids.Transfer{From: req.item}})
}

func (r *Replica) validate(t ids.Transfer) string {
	switch {
	case !r.exists(t.From):
		return fmt.Sprintf("no item %d", t.From)
	case !r.exists(t.To):
		return fmt.Sprintf("no item %d", t.To)
	case t.Amount <= 0:
		return fmt.Sprintf("amount must be positive, is %d", t.Amount)
	case t.From == t.To:
		return fmt.Sprintf("sender and receiver are both item %d", t.From)
	}
	return ""
}
