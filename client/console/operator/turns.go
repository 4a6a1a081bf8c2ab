package operator

import (
	"context"
	"maps"
	"slices"
	"time"

	"paxbank/client/console/settle"
	"paxbank/client/console/transcript"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// This file decides when the next command of a set is typed. A person types a transfer when the earlier ones with one of
// its items have ended: (2, 3, 1) waits for (1, 2, 5), and (7, 8, 1) does not. A bank may abort a transfer whose item is
// locked by another. So if all were typed at once, nearly every abort would have to be accepted as right.
//
// To see whether a transfer has ended, paxbank asks for its two balances again and again. Each look gives a sight
// (sight.go). A transfer that shows nothing at all is left to refusals.

// GiveInTurn is Session.Give with such waits, if the description types the transfers. kept has the balances that
// earlier sets have changed. lockFree reports that no transfer can have met the lock of another one.
func GiveInTurn(
	ctx context.Context, s *Session, set *testset.Set, bank *topology.Topology, at Position, kept map[int64]int64,
) (run *Run, lockFree bool, err error) {
	run = &Run{Session: s, bank: bank}
	t := newTurns(run, kept)
	at.Among = nil // is only for a program that runs the sets of its file
	printed, err := s.runSet(ctx, set, at, t)
	run.note(printed...)

	wasTyped := s.Console.Type != nil
	return run, wasTyped && !t.mayMeetLock && !t.refusals.tooHasty(), err
}

// blockedItems has the items of typed transfers that lacked a majority. They may stay locked, also in later sets.
type blockedItems map[int64]bool

func (b blockedItems) add(transfer *testset.Command) { b[transfer.From], b[transfer.To] = true, true }

func (b blockedItems) hasOneOf(transfer *testset.Command) bool {
	return b[transfer.From] || b[transfer.To]
}

// turns follows the typed transfers of one set. A nil one waits for nothing.
type turns struct {
	run      *Run
	down     *downNodes
	blocked  blockedItems
	refusals *refusals

	underWay []typedTransfer // typed, and not yet awaited
	balances map[int64]int64 // that have changed, after the transfers that have ended

	leadersDown  int  // by the set's commands LF (leader fails); down lacks them, since LF names no node
	pastDeadline bool // a transfer has neither committed nor been answered
	unanswered   bool // a cross-shard transfer has moved its balances, and no outcome was read
	mayMeetLock  bool // a transfer had a blocked item
}

type typedTransfer struct {
	command     testset.Command
	logged      int // the number of parts in the log when it was typed
	crossShard  bool
	hasMajority bool // in both clusters
}

func newTurns(run *Run, kept map[int64]int64) *turns {
	t := &turns{run: run, down: run.down, blocked: run.blocked, balances: map[int64]int64{}}
	t.refusals = newRefusals(run.Console, run.Settle())
	maps.Copy(t.balances, kept)
	return t
}

// await waits until the next command may be typed, and notes it as begun. A transfer or a read waits for the transfers
// that share an item with it. A marker, such as the failure of a node, waits for all.
func (t *turns) await(ctx context.Context, next *testset.Command) error {
	if t == nil {
		return nil
	}

	var unrelated []typedTransfer
	for _, earlier := range t.underWay {
		if !next.Marker() && !sharesItem(&earlier.command, next) {
			unrelated = append(unrelated, earlier)
		} else if err := t.awaitTransfer(ctx, &earlier); err != nil {
			return err
		}
	}
	t.underWay = unrelated
	t.begin(next)
	return nil
}

func sharesItem(transfer, other *testset.Command) bool {
	items := []int64{other.From, other.To, other.Item}
	return slices.Contains(items, transfer.From) || slices.Contains(items, transfer.To)
}

// begin notes a command that is about to be typed.
func (t *turns) begin(c *testset.Command) {
	if c.Kind == testset.LeaderFail {
		t.leadersDown++
	}
	from, hasSender := t.run.bank.Items.Cluster(c.From)
	to, hasReceiver := t.run.bank.Items.Cluster(c.To)
	if c.Kind != testset.Transfer || !hasSender || !hasReceiver {
		return
	}

	t.mayMeetLock = t.mayMeetLock || t.blocked.hasOneOf(c)
	hasMajority := t.hasMajority(from) && t.hasMajority(to)
	if !hasMajority {
		t.blocked.add(c)
	}

	// The output so far is logged first, so that an outcome in it is not taken for that of this transfer.
	t.run.note(t.run.processes.client.take())
	t.underWay = append(t.underWay, typedTransfer{command: *c, logged: len(t.run.Log), crossShard: from != to, hasMajority: hasMajority})
}

// hasMajority reports whether most nodes of a cluster are live. Each failed leader is counted against every cluster.
func (t *turns) hasMajority(cluster int) bool {
	nodes := t.run.bank.Clusters[cluster].Nodes
	live := -t.leadersDown
	for _, n := range nodes {
		if !t.down.has(n.ID) {
			live++
		}
	}
	return 2*live > len(nodes)
}

// balance returns what an item has after the transfers that have ended.
func (t *turns) balance(item int64) int64 {
	if balance, changed := t.balances[item]; changed {
		return balance
	}
	return t.run.bank.Balance(item)
}

// awaitTransfer waits for the outcome of a transfer, for settled balances, or for the deadline.
func (t *turns) awaitTransfer(ctx context.Context, transfer *typedTransfer) error {
	run := t.run
	if !transfer.hasMajority { // it need never end, and its cluster need not answer
		return run.waiter.sleep(ctx, run.Settle())
	}

	run.Progress("waiting for the end of " + transfer.command.Text)
	var seen sight
	began := time.Now()
	_, err := run.Rest(ctx, run.Console.Deadline, func(waited time.Duration) (_ settle.Reading, err error) {
		seen, err = t.look(ctx, transfer)
		waitedEnough := waited >= t.timeWithoutOutcome(transfer, seen)
		return seen.reading(transfer.crossShard, waitedEnough), err
	})

	run.asker.forgetSilences() // a node that did not answer during this transfer may answer after it
	t.noteEnd(transfer, seen, time.Since(began))
	return err
}

// timeWithoutOutcome returns after how long a transfer counts as ended although the program has told no outcome.
//
// If no balance has moved, it may have been refused. If they have, a cross-shard transfer may be only prepared, and
// still hold its locks. Its second phase is given as long as the first took, and at least the time for the usual
// retries, unless an earlier transfer has shown that this program tells no outcomes.
func (t *turns) timeWithoutOutcome(transfer *typedTransfer, seen sight) time.Duration {
	if seen.moved == 0 {
		return t.refusals.timeFor(transfer.crossShard)
	}

	firstPhase := t.run.Changed // until the balances last moved
	secondPhase := firstPhase
	if !t.unanswered {
		secondPhase = max(firstPhase, settle.LastingSettles*t.run.Settle())
	}
	return firstPhase + secondPhase
}

// noteEnd learns from the last look at a transfer: how long transfers take, and which balances the next ones begin with.
func (t *turns) noteEnd(transfer *typedTransfer, seen sight, waited time.Duration) {
	if seen.moved > 0 {
		t.refusals.committed(transfer.crossShard, t.run.Changed)
	} else if !seen.ended() && seen.silentlyRefused {
		t.refusals.presumed(waited)
	}

	if c := &transfer.command; seen.tookEffect() {
		t.balances[c.From] = t.balance(c.From) - c.Amount
		t.balances[c.To] = t.balance(c.To) + c.Amount
	}
	t.unanswered = t.unanswered || seen.mayBePrepared(transfer.crossShard)
	t.pastDeadline = t.pastDeadline || seen.pending()
}

// ask asks for the two balances of a transfer. It returns what the answers and all output since the transfer was typed
// show, read as if the set had only this transfer.
func (t *turns) ask(ctx context.Context, transfer *typedTransfer) (*record.Console, error) {
	run := t.run
	alone := &testset.Set{Commands: []testset.Command{transfer.command}}
	answers, err := run.Query(ctx, run.Console.Ask, transcript.Items(alone, run.bank))
	printed := slices.Concat(run.Log[transfer.logged:], answers)
	shown := new(transcript.Bank).Record(run.Console, alone, run.bank, printed).Console

	run.Outdate(answers) // their balances will not count for the set, but an outcome between their lines does
	return shown, err
}

// look asks about a transfer once, and returns what that shows of it.
func (t *turns) look(ctx context.Context, transfer *typedTransfer) (sight, error) {
	shown, err := t.ask(ctx, transfer)

	c := &transfer.command
	impossible := c.From == c.To || c.Amount <= 0 || c.Amount > t.balance(c.From)
	refused := transcript.Refused(shown, 0) // the only transfer of that record
	seen := sight{
		mayStay:         impossible || refused || t.blocked.hasOneOf(c) || t.pastDeadline,
		silentlyRefused: impossible && !refused,
	}
	for _, a := range shown.Answers { // the last one counts
		seen.outcome = a.Outcome
	}

	own := slices.DeleteFunc(shown.Balances, func(b record.Printed) bool {
		return b.Item != c.From && b.Item != c.To || t.down.has(b.Node)
	})
	seen.balances, seen.moved = Balances(own), t.countMoved(c, own)
	return seen, err
}

// countMoved counts the balances, over all nodes, that have moved in the direction of a transfer. It returns 0 unless
// both the sender's and the receiver's have moved on some node.
func (t *turns) countMoved(c *testset.Command, balances []record.Printed) int {
	moved := map[int64]int{}
	for _, b := range balances {
		debited := b.Item == c.From && b.Balance < t.balance(b.Item)
		credited := b.Item == c.To && b.Balance > t.balance(b.Item)
		if debited || credited {
			moved[b.Item]++
		}
	}
	if len(moved) < 2 {
		return 0
	}
	return moved[c.From] + moved[c.To]
}
