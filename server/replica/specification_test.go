package replica

import (
	"slices"
	"testing"

	"paxbank/internal/topology"
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/twopc"
)

// These tests are the rules of docs/internals/transactions.md, with default limits. Rule 10 is about
// the client, and is tested there. Item 1001 starts with 100, and item 3001 with 50.

// having checks which nodes have a count above zero in their status.
func (w *world) having(what string, count func(Status) int, want ...int) {
	w.t.Helper()
	var got []int
	for n := 1; n < len(w.nodes); n++ {
		if count(w.nodes[n].r.Status()) > 0 {
			got = append(got, n)
		}
	}
	if !slices.Equal(got, want) {
		w.t.Fatalf("nodes %v have %s, want %v", got, what, want)
	}
}

func (w *world) locksAt(nodes ...int) {
	w.t.Helper()
	w.having("locks", func(s Status) int { return s.Locks }, nodes...)
}

func (w *world) undoAt(nodes ...int) {
	w.t.Helper()
	w.having("undo records", func(s Status) int { return s.UndoRecords }, nodes...)
}

func (w *world) unanswered(call uint64) {
	w.t.Helper()
	if a, ok := w.answers[call]; ok {
		w.t.Fatalf("call %d is answered already: %s", call, a.Outcome)
	}
}

// phases checks the phases of the entries in a node's log, chosen or not, and returns them.
func (w *world) phases(n ids.Node, want string) []LogRow {
	w.t.Helper()
	log, _ := w.nodes[n].r.Log(0, false)
	got := ""
	for _, row := range log {
		got += row.Entry.Phase.String()
	}
	if got != want {
		w.t.Fatalf("the log of n%d has the phases %q, want %q", n, got, want)
	}
	return log
}

// deliverExcept delivers all messages but those that match, which stay queued.
func (w *world) deliverExcept(match func(packet) bool) {
	var held []packet
	w.drop = func(p packet) bool {
		if match(p) {
			held = append(held, p)
		}
		return match(p)
	}
	w.deliverAll()
	w.drop, w.queue = nil, held
}

func TestRule1SendersClusterCoordinates(t *testing.T) {
	if d := topology.Default(); len(d.Clusters) != 3 || len(d.Nodes()) != 9 {
		t.Fatalf("the default bank has %d clusters and %d nodes", len(d.Clusters), len(d.Nodes()))
	}
	w := threeByThree(t)
	w.drop = is[*paxos.Prepare] // Multi-Paxos: a stable leader needs no phase 1
	w.expect2(w.submit(4, 1, 3001, 1001, 10))
	if w.phases(4, "PC")[0].Entry.Role != bank.RoleCoordinator || w.phases(1, "PC")[0].Entry.Role != bank.RoleParticipant {
		t.Error("the sender's cluster did not coordinate")
	}
	w.phases(7, "")
}

func TestRule2ChecksAndLockBeforePrepare(t *testing.T) {
	w := threeByThree(t)
	c := w.submit(1, 1, 1001, 3001, 10)
	w.locksAt(1)
	w.expect2(c)
	duplicate, overdraft := w.submit(1, 1, 1001, 3001, 10), w.submit(1, 2, 1001, 3001, 91)
	w.deliverAll()
	w.expect(duplicate, bank.OutcomeCommitted)
	w.expect(overdraft, bank.OutcomeInsufficientFunds)
	w.phases(4, "PC") // the participant heard of neither
	w.balance(1001, 90)
}

func TestRule3PreparesRunInParallel(t *testing.T) {
	for _, slow := range []ids.Node{1, 4} {
		w := threeByThree(t)
		c := w.submit(1, 1, 1001, 3001, 10)
		w.deliverExcept(func(p packet) bool { return p.from == slow && is[*paxos.Accept](p) })
		other := 5 - int(slow)
		w.undoAt(other, other+1, other+2)
		w.phases(1, "P")
		w.expect2(c)
	}
}

// bothPrepared returns a bank in which both clusters have applied P, and the vote is in flight.
func bothPrepared(t *testing.T) (w *world, call uint64) {
	w = threeByThree(t)
	call = w.submit(1, 1, 1001, 3001, 10)
	w.deliverExcept(is[*twopc.TwoPCPrepareReply])
	return w, call
}

// decide lets a prepared transfer commit, or loses its votes so that it aborts.
func (w *world) decide(phase string) {
	if phase == "A" {
		w.drop = is[*twopc.TwoPCPrepareReply]
	}
	w.run(2 * w.lim.PrepareTimeout)
}

func TestRule4ExecutedAtPrepare(t *testing.T) {
	for phase, moved := range map[string]int64{"C": 10, "A": 0} {
		w, _ := bothPrepared(t)
		w.balance(1001, 90)
		w.balance(3001, 60)
		w.decide(phase)
		w.balance(1001, 100-moved)
		w.balance(3001, 50+moved)
		w.clean()
	}
}

func TestRule5UndoOnReplicasLocksOnLeaders(t *testing.T) {
	w, _ := bothPrepared(t)
	w.undoAt(1, 2, 3, 4, 5, 6)
	w.locksAt(1, 4)
}

func TestRule6DecisionReusesSequenceNumber(t *testing.T) {
	for _, phase := range []string{"C", "A"} {
		w, _ := bothPrepared(t)
		w.decide(phase)
		for n := ids.Node(1); n <= 6; n++ { // followers know a phase only from messages
			if log := w.phases(n, "P"+phase); log[1].Entry.Seq != log[0].Entry.Seq {
				t.Errorf("n%d: P has seq %d, and %s has %d", n, log[0].Entry.Seq, phase, log[1].Entry.Seq)
			}
		}
	}
}

func TestRule6CommitCarriesItsPhase(t *testing.T) {
	w, got := threeByThree(t), ""
	w.drop = func(p packet) bool {
		if m, ok := p.m.(*paxos.Commit); ok && p.to == 5 {
			got += bank.Phase(m.Phase).String()
		}
		return false
	}
	w.expect2(w.submit(1, 1, 1001, 3001, 10))
	if got != "PC" {
		t.Errorf("a follower received COMMITs with the phases %q, want PC", got)
	}
}

func TestRule7LockHeldUntilAcknowledgement(t *testing.T) {
	w, c := bothPrepared(t)
	w.deliverExcept(is[*paxos.Accept])
	w.phases(1, "PC")
	w.phases(4, "P") // no TwoPCCommit before C is chosen
	w.deliverExcept(func(p packet) bool { return p.from == 4 && is[*paxos.Accept](p) })
	w.undoAt(4, 5, 6)
	w.locksAt(1, 4)
	w.deliverExcept(is[*twopc.TwoPCCommitReply])
	w.locksAt(1)
	resend := w.submit(1, 1, 1001, 3001, 10)
	w.unanswered(c)
	w.unanswered(resend)
	w.deliverAll()
	w.locksAt()
	w.expect(c, bank.OutcomeCommitted)
	w.expect(resend, bank.OutcomeCommitted)
}

func TestRule7WithoutAcknowledgement(t *testing.T) {
	w, c := bothPrepared(t)
	impatient := w.transfer(1, req(1), 1, 20*Millisecond, 1001, 3001, 10)
	commits := 0
	w.drop = func(p packet) bool {
		if is[*twopc.TwoPCCommitRequest](p) {
			commits++
		}
		return is[*twopc.TwoPCCommitRequest](p)
	}
	w.run(w.lim.AckTimeout - Millisecond)
	w.expect(impatient, bank.OutcomeCommitted) // at its deadline, rather than unknown
	w.unanswered(c)
	w.locksAt(1, 4)
	w.run(2 * Millisecond)
	w.expect(c, bank.OutcomeCommitted)
	w.locksAt(4)
	if commits != 3 {
		t.Errorf("TwoPCCommit was sent %d times, want 3", commits)
	}
	w.drop = is[*twopc.TwoPCInquiryRequest] // the coordinator has to go on by itself
	w.run(3 * Second)
	w.balance(3001, 60)
	w.clean()
}

func TestRule8UnlockOnAbort(t *testing.T) {
	w, _ := bothPrepared(t)
	refuse := func(reason twopc.Reason) {
		for txn := range w.nodes[1].r.lead.attempts.Keys() {
			w.step(1, Event{Kind: EventMessage, From: 4, Message: &twopc.TwoPCPrepareReply{Txn: txn, Reason: reason}})
		}
	}
	refuse(twopc.ReasonConflict)
	w.phases(1, "PA")
	w.locksAt(1, 4) // A is only proposed
	w.deliverAll()
	w.locksAt()

	// The retry asks the participant first, and has proposed nothing when it is refused.
	w.drop = is[*twopc.TwoPCPrepareRequest]
	w.run(2 * w.lim.BackoffMin)
	w.locksAt(1)
	refuse(twopc.ReasonOverflow)
	w.locksAt()
	w.phases(1, "PA")
}

func TestRule9LeaderIsDiscovered(t *testing.T) {
	w := threeByThree(t)
	w.drop = is[*twopc.LeaderAnnouncement]
	w.live(4, false)
	w.run(2 * Second)
	c := w.submit(1, 1, 1001, 3001, 10)
	w.run(Second)
	w.expect(c, bank.OutcomeCommitted)
	w.phases(w.leader(1), "PC")
}
