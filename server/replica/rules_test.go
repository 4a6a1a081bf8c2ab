package replica

import (
	"math"
	"testing"

	"paxbank/internal/topology"
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/twopc"
)

// Rules of docs/internals/transactions.md that random runs reach rarely or never.

func (w *world) transfer(n ids.Node, req ids.Request, doneBelow uint64, timeout ids.Duration, from, to, amount int64) uint64 {
	return w.call(n, Event{Kind: EventSubmit, Request: req, DoneBelow: doneBelow,
		Transfer: ids.Transfer{From: from, To: to, Amount: amount}, Deadline: w.now + ids.Time(timeout)})
}

func (w *world) resolve(n ids.Node, req ids.Request, item int64, timeout ids.Duration) uint64 {
	return w.call(n, Event{Kind: EventResolve, Request: req, Item: item, Deadline: w.now + ids.Time(timeout)})
}

func (w *world) message(to, from ids.Node, m any) {
	w.step(to, Event{Kind: EventMessage, From: from, Message: m})
}

// sent returns the messages of one type that n sends while f runs. They are not
// delivered.
func sent[M any](w *world, n ids.Node, f func()) []M {
	var out []M
	before := w.drop
	w.drop = func(p packet) bool {
		if m, ok := p.m.(M); ok && p.from == n {
			out = append(out, m)
			return true
		}
		return before != nil && before(p)
	}
	f()
	w.deliverAll()
	w.drop = before
	return out
}

func req(ts uint64) ids.Request { return ids.Request{Client: 7, Timestamp: ts} }

// A request is void if its client's low-water mark has risen above it while it was
// in the log.
func TestLowWaterMarkIsCheckedOnApply(t *testing.T) {
	w := threeByThree(t)
	// Both are in the log before either is applied, because the followers' answers
	// are held back. The second one declares that nothing below 3 is needed any
	// more.
	w.step(1,
		Event{Kind: EventSubmit, Call: 101, Request: req(3), DoneBelow: 3, Transfer: ids.Transfer{From: 1, To: 2, Amount: 1}, Deadline: w.now + ids.Time(Second)},
		Event{Kind: EventSubmit, Call: 102, Request: req(2), DoneBelow: 1, Transfer: ids.Transfer{From: 3, To: 4, Amount: 1}, Deadline: w.now + ids.Time(Second)},
		Event{Kind: EventSubmit, Call: 103, Request: req(1), DoneBelow: 1, Transfer: ids.Transfer{From: 5, To: 3001, Amount: 1}, Deadline: w.now + ids.Time(Second)},
		Event{Kind: EventResolve, Call: 104, Request: ids.Request{Client: 7}, Item: 1, Deadline: w.now + ids.Time(Second)})
	w.run(500 * Millisecond)
	w.expect(101, bank.OutcomeCommitted)
	for _, call := range []uint64{102, 103, 104} {
		if a := w.expect(call, bank.OutcomeUnknown); a.Final {
			t.Fatalf("call %d: unknown is never final", call)
		}
	}
	w.balance(3, 10)
	w.balance(5, 10)
	w.balance(3001, 50)
	w.clean()
	// Afterwards they are refused without a log entry.
	last := w.nodes[1].r.Status().LastIndex
	w.expect(w.submit(1, 2, 3, 4, 1), bank.OutcomeUnknown)
	w.expect(w.resolve(1, req(2), 3, Second), bank.OutcomeUnknown)
	if now := w.nodes[1].r.Status().LastIndex; now != last {
		t.Fatalf("%d entries were logged for requests that are too old", now-last)
	}
	// The low-water mark applies only to its client.
	w.expect2(w.transfer(1, ids.Request{Client: 8, Timestamp: 1}, 1, Second, 3, 4, 1))
}

// A request that is proposed after the entry with the bounds of sessions carries since, also
// if that entry is not applied yet. Otherwise its client would be remembered without it, and an
// old request would be executed again once the client is forgotten.
func TestForgottenClientFromTheTimeOfTheBounds(t *testing.T) {
	w := newWorld(t, 1, 1, 10, func(_ *topology.Topology, l *Limits) {
		l.Sessions = bank.Bounds{Sessions: 2, Outcomes: 100, PerClient: 100}
	})
	r := w.nodes[1].r
	write, answers := uint64(0), map[uint64]Answer{}
	step := func(e Event) {
		r.Step(w.now, []Event{e})
		write = max(write, r.Effects().Write)
		for _, a := range r.Effects().Answers {
			answers[a.Call] = a
		}
	}
	call := uint64(0)
	submit := func(client, ts, since uint64) {
		call++
		step(Event{Kind: EventSubmit, Call: call, Request: ids.Request{Client: client, Timestamp: ts}, DoneBelow: 1, Since: since,
			Transfer: ids.Transfer{From: 1, To: 2, Amount: 1}, Deadline: w.now + ids.Time(Second)})
	}
	durable := func() {
		for before := uint64(0); before != write; {
			before = write
			step(Event{Kind: EventDurable, Write: write})
		}
	}
	seen := func() uint64 { return r.Status().CommitIndex }

	submit(1, 1, seen())
	step(Event{Kind: EventDurable, Write: write})
	if !r.lead.boundsProposed || r.bank.Bounds() != (bank.Bounds{}) {
		t.Fatal("want the bounds to be proposed and not applied")
	}
	since := seen()
	submit(2, 1, since)
	durable()
	submit(1, 2, 1)
	durable()
	submit(3, 1, seen()) // now client 2 is forgotten
	durable()
	if count, _ := r.bank.Sessions(); count != 2 || r.bank.LowWaterMark(2) != 0 {
		t.Fatalf("%d sessions, and client 2 is remembered", count)
	}
	submit(2, 1, since)
	durable()
	if a := answers[call]; a.Outcome != bank.OutcomeUnknown || !a.Final {
		t.Errorf("the old request is answered with %s (%s), final %v", a.Outcome, a.Message, a.Final)
	}
	if b, _ := r.Balance(1); b != 10-4 {
		t.Errorf("item 1 has %d after four transfers of 1 from 10", b)
	}
}

// Only a ready leader whose ballot is not below that of the attempt may presume
// abort.
func TestOnlyReadyLeaderPresumesAbort(t *testing.T) {
	w := threeByThree(t)
	own := w.nodes[1].r.lead.ballot
	ask := func(to ids.Node, b ids.Ballot) twopc.Answer {
		t.Helper()
		txn := ids.Txn{Request: req(9), Ballot: b, Number: 1}
		replies := sent[*twopc.TwoPCInquiryReply](w, to, func() {
			w.message(to, 4, &twopc.TwoPCInquiryRequest{Txn: txn, Seq: 5})
		})
		if len(replies) != 1 || replies[0].Txn != txn || replies[0].Seq != 5 {
			t.Fatalf("replies: %+v", replies)
		}
		return replies[0].Answer
	}
	if a := ask(1, own); a != twopc.AnswerAbort {
		t.Fatalf("an attempt that is not run here: answer %d", a)
	}
	if a := ask(1, ids.Ballot{Counter: own.Counter, Node: 2}); a != twopc.AnswerNotLeader {
		t.Fatalf("an attempt of a later leader: answer %d", a)
	}
	if a := ask(2, own); a != twopc.AnswerNotLeader {
		t.Fatalf("a follower: answer %d", a)
	}
	// A leader whose VIEW is not applied yet does not know the complete log.
	w.live(1, false)
	w.drop = func(p packet) bool { return p.from == 3 && is[*paxos.Accepted](p) }
	w.run(700 * Millisecond)
	leader := ids.Node(2)
	if w.nodes[3].r.px.IsLeader() {
		t.Fatal("n3 leads; the test wants n2 to") // depends on the seed
	}
	if !w.nodes[leader].r.px.IsLeader() || w.nodes[leader].r.Status().Ready {
		t.Fatalf("n%d: %+v", leader, w.nodes[leader].r.Status())
	}
	if a := ask(leader, own); a != twopc.AnswerNotLeader {
		t.Fatalf("a leader that is not ready: answer %d", a)
	}
	// It does not admit requests, vote or acknowledge either.
	w.expect(w.submit(leader, 1, 1, 2, 1), bank.OutcomeNotLeader)
	w.expect(w.read(leader, 1), bank.OutcomeNotLeader)
	votes := sent[*twopc.TwoPCPrepareReply](w, leader, func() {
		w.message(leader, 4, &twopc.TwoPCPrepareRequest{Txn: ids.Txn{Request: req(9)}, Cluster: 1,
			Transfer: ids.Transfer{From: 3001, To: 1, Amount: 1}, Remaining: Second})
	})
	if len(votes) != 1 || votes[0].Success || votes[0].Reason != twopc.ReasonNotLeader {
		t.Fatalf("votes: %+v", votes)
	}
	acks := sent[*twopc.TwoPCCommitReply](w, leader, func() {
		w.message(leader, 4, &twopc.TwoPCCommitRequest{Txn: ids.Txn{Request: req(9)}, Seq: 1})
	})
	if len(acks) != 1 || acks[0].Success {
		t.Fatalf("acknowledgements: %+v", acks)
	}
}

func TestOverflow(t *testing.T) {
	w := newWorld(t, 2, 3, 20, func(topo *topology.Topology, _ *Limits) {
		topo.Balances = map[int64]int64{2: math.MaxInt64 - 3, 12: math.MaxInt64 - 3}
	})
	for range 2 { // and again from the cache
		a := w.submit(1, 1, 1, 2, 4)
		w.deliverAll()
		if a := w.expect(a, bank.OutcomeInvalid); !a.Final {
			t.Fatal("an outcome of an applied entry is final")
		}
	}
	b := w.submit(1, 2, 1, 12, 4)
	w.run(500 * Millisecond)
	if a := w.expect(b, bank.OutcomeAborted); a.Final {
		t.Fatal("aborted speaks of one send")
	}
	w.balance(1, 10)
	w.balance(12, math.MaxInt64-3)
	c := w.submit(1, 3, 1, 12, 3)
	w.run(500 * Millisecond)
	w.expect(c, bank.OutcomeCommitted)
	w.balance(12, math.MaxInt64)
	w.clean()
}

// A known client and timestamp with other contents is refused, while the first
// request is in progress and when its outcome is cached. The first one is not
// affected.
func TestOtherContents(t *testing.T) {
	w := threeByThree(t)
	release := hold[*twopc.TwoPCPrepareReply](w)
	first := w.submit(1, 1, 1001, 3001, 10)
	w.deliverAll()
	w.expect(w.submit(1, 1, 1001, 3001, 11), bank.OutcomeInvalid)
	w.expect(w.submit(1, 1, 1001, 1002, 10), bank.OutcomeInvalid)
	same := w.submit(1, 1, 1001, 3001, 10)
	release()
	w.run(500 * Millisecond)
	w.expect(first, bank.OutcomeCommitted)
	w.expect(same, bank.OutcomeCommitted)
	w.expect(w.submit(1, 1, 1001, 3002, 10), bank.OutcomeInvalid)
	w.expect(w.submit(1, 1, 1001, 3001, 10), bank.OutcomeCommitted)
	w.balance(1001, 90)
	w.balance(3001, 60)
	w.clean()
}

// Queues are bounded. A request that finds one full gets a correct answer: nothing
// was proposed, or, for a resolve, the outcome is unknown.
func TestFullQueues(t *testing.T) {
	w := newWorld(t, 2, 3, 20, func(_ *topology.Topology, l *Limits) { l.MaxRequests, l.MaxWaiters, l.MaxCalls = 4, 2, 2 })
	release := hold[*twopc.TwoPCPrepareReply](w)
	holder := w.submit(1, 1, 1, 11, 1)
	w.deliverAll()
	waits := []uint64{w.submit(1, 2, 1, 2, 1), w.submit(1, 3, 1, 12, 1)}
	w.expect(w.submit(1, 4, 1, 3, 1), bank.OutcomeAborted) // the queue of the item is full
	rd := w.read(1, 1)
	w.run(10 * Millisecond)
	w.expect(rd, bank.OutcomeUnavailable) // the same
	open := w.submit(1, 5, 4, 12, 1)
	w.expect(w.submit(1, 6, 5, 6, 1), bank.OutcomeAborted) // the queue of the leader is full
	w.expect(w.read(1, 5), bank.OutcomeUnavailable)
	w.expect(w.resolve(1, req(6), 5, Second), bank.OutcomeUnknown)
	joined := w.resolve(1, req(2), 1, 5*Second) // joins the request in progress
	w.expect(w.resolve(1, req(2), 1, 5*Second), bank.OutcomeUnknown)
	w.expect(w.submit(1, 2, 1, 2, 1), bank.OutcomeUnknown)
	release()
	w.run(2 * Second)
	for _, c := range append(waits, holder, open, joined) {
		w.expect(c, bank.OutcomeCommitted)
	}
	w.balance(1, 7)
	w.clean()
	// A refused request runs when there is capacity again.
	c := w.submit(1, 6, 5, 6, 1)
	w.deliverAll()
	w.expect(c, bank.OutcomeCommitted)
}

// At its deadline a request for which nothing was proposed is aborted, and one
// whose entry may still be chosen is unknown. Neither is answered much later.
func TestDeadlines(t *testing.T) {
	w := threeByThree(t)
	// A request that arrives after its deadline is not logged.
	last := w.nodes[1].r.Status().LastIndex
	w.expect(w.transfer(1, req(9), 1, 0, 1, 2, 1), bank.OutcomeAborted)
	if now := w.nodes[1].r.Status().LastIndex; now != last {
		t.Fatal("a request was logged after its deadline")
	}
	hold[*twopc.TwoPCPrepareReply](w)
	started := w.now
	holder := w.transfer(1, req(1), 1, 300*Millisecond, 1001, 3001, 10)
	w.deliverAll()
	waiting := w.transfer(1, req(2), 1, 100*Millisecond, 1001, 1002, 1)
	start := w.transfer(1, req(3), 1, 100*Millisecond, 1001, 3002, 1)
	rd := w.call(1, Event{Kind: EventRead, Item: 1001, Deadline: w.now + ids.Time(100*Millisecond)})
	w.run(150 * Millisecond)
	w.expect(waiting, bank.OutcomeAborted)
	w.expect(start, bank.OutcomeAborted)
	w.expect(rd, bank.OutcomeUnavailable)
	// Without a vote until the deadline, A is logged and the balance restored.
	w.run(ids.Duration(started + ids.Time(350*Millisecond) - w.now))
	w.expect(holder, bank.OutcomeAborted)
	w.balance(1001, 100)
	w.drop = nil
	w.run(2 * Second)
	w.balance(3001, 50)
	w.clean()
	// In the log, but not chosen.
	w.drop = func(p packet) bool { return is[*paxos.Accepted](p) || is[*paxos.HeartbeatReply](p) }
	stuck := w.transfer(1, req(4), 1, 100*Millisecond, 1, 2, 1)
	w.run(150 * Millisecond)
	if a, answered := w.answers[stuck]; answered {
		t.Fatalf("answered %s though it may still be chosen", a.Outcome)
	}
	w.run(300 * Millisecond)
	w.expect(stuck, bank.OutcomeUnknown)
	w.drop = nil
	w.run(1 * Second)
	asked := w.resolve(1, req(4), 1, Second)
	w.deliverAll()
	w.expect(asked, bank.OutcomeCommitted)
	w.clean()
}

// A request below its own done_below is not proposed. Its entry would be void, but would create a
// session without making room for it.
func TestRequestBelowItsOwnDoneBelow(t *testing.T) {
	w := newWorld(t, 1, 1, 10, func(*topology.Topology, *Limits) {})
	r := w.nodes[1].r
	before := r.Status().LastIndex
	for i, kind := range []EventKind{EventSubmit, EventResolve} {
		r.Step(w.now, []Event{{Kind: kind, Call: uint64(i + 1), Request: ids.Request{Client: uint64(i + 1), Timestamp: 1}, DoneBelow: 2,
			Transfer: ids.Transfer{From: 1, To: 2, Amount: 1}, Item: 1, Deadline: w.now + ids.Time(Second)}})
		if a := r.Effects().Answers; len(a) != 1 || a[0].Outcome != bank.OutcomeUnknown || r.Status().LastIndex != before {
			t.Errorf("%v: answers %+v, and the log grew from %d to %d", kind, a, before, r.Status().LastIndex)
		}
	}
}

// A since beyond the log is invalid also before sessions are bounded. If the request were executed, its
// client would pass for a new one after it was forgotten (simulator seed 202).
func TestSinceAheadBeforeTheBounds(t *testing.T) {
	w := newWorld(t, 1, 1, 10, func(*topology.Topology, *Limits) {})
	r := w.nodes[1].r
	r.Step(w.now, []Event{{Kind: EventSubmit, Call: 1, Request: ids.Request{Client: 1, Timestamp: 1}, Since: 1000,
		Transfer: ids.Transfer{From: 1, To: 2, Amount: 1}, Deadline: w.now + ids.Time(Second)}})
	r.Step(w.now, []Event{{Kind: EventDurable, Write: r.Effects().Write}})
	if a := r.Effects().Answers; len(a) != 1 || a[0].Outcome != bank.OutcomeInvalid {
		t.Errorf("answers %+v", a)
	}
}
