package operator

import (
	"context"
	"maps"
	"slices"
	"time"

	"paxbank/client/internal/consoles/operator/rest"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/client/transcript"
	"paxbank/internal/topology"
)

// A person types a transfer when the earlier ones with one of its items have ended: (2, 3, 1) waits for (1, 2, 5), and
// (7, 8, 1) does not. Typed all at once, nearly every transfer of a set could be excused by a lock.

// GiveInTurn is Session.Give with such waits, if the description types the transfers. kept has the balances that
// earlier sets have changed. lockFree: no transfer can have met the lock of another one.
func GiveInTurn(
	ctx context.Context, s *Session, set *testset.Set, bank *topology.Topology, at Position, kept map[int64]int64,
) (run *Run, lockFree bool, err error) {
	run = &Run{Session: s, bank: bank}
	t := newTurns(run, kept)
	printed, err := s.runSet(ctx, set, Position{First: at.First, Last: at.Last}, t)
	run.note(printed...)
	return run, s.Console.Type != nil && !t.mayMeetLock && !t.refusals.tooHasty(), err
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

	underWay []typedTransfer
	balances map[int64]int64 // that have changed, after the transfers that have ended

	leadersDown  int  // by LF, which does not say who they are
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

// await is called before a command is typed. A fault waits for all transfers.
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

	t.run.note(t.run.processes.client.take()) // an outcome in that belongs to an earlier transfer
	t.underWay = append(t.underWay, typedTransfer{command: *c, logged: len(t.run.Log), crossShard: from != to, hasMajority: hasMajority})
}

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
	_, err := run.Rest(ctx, run.Console.Deadline, func(waited time.Duration) (_ rest.Reading, err error) {
		seen, err = t.look(ctx, transfer)
		needed := t.refusals.timeFor(transfer.crossShard)
		if seen.moved > 0 {
			needed = run.Changed + t.decisionTime()
		}
		return seen.reading(transfer.crossShard, waited >= needed), err
	})

	run.asker.forgetSilences()
	t.noteEnd(transfer, seen, time.Since(began))
	return err
}

// noteEnd learns from the last look at a transfer.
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

// decisionTime returns how long the outcome of a cross-shard transfer is awaited after its balances have moved. If the
// program tells none, its second phase is given as long as the first.
func (t *turns) decisionTime() time.Duration {
	if t.unanswered {
		return t.run.Changed
	}
	return max(t.run.Changed, rest.LastingSettles*t.run.Settle())
}

// look asks for the two balances of a transfer, and reads its outcome in all that was printed since it was typed.
func (t *turns) look(ctx context.Context, transfer *typedTransfer) (sight, error) {
	run, c := t.run, &transfer.command
	alone := &testset.Set{Commands: []testset.Command{*c}}
	answers, err := run.Query(ctx, run.Console.Ask, transcript.Items(alone, run.bank))
	printed := slices.Concat(run.Log[transfer.logged:], answers)
	shown := new(transcript.Bank).Record(run.Console, alone, run.bank, printed).Console
	run.Outdate(answers)

	impossible := c.From == c.To || c.Amount <= 0 || c.Amount > t.balance(c.From)
	refused := transcript.Refused(shown, 0)
	seen := sight{
		mayStay:         impossible || refused || t.blocked.hasOneOf(c) || t.pastDeadline,
		silentlyRefused: impossible && !refused,
	}
	for _, a := range shown.Answers {
		seen.outcome = a.Outcome
	}

	own := slices.DeleteFunc(shown.Balances, func(b record.Printed) bool {
		return b.Item != c.From && b.Item != c.To || t.down.has(b.Node)
	})
	seen.balances, seen.moved = Balances(own), t.countMoved(c, own)
	return seen, err
}

// countMoved returns how many balances have moved as a transfer says, or 0 unless both of its items have on some node.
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
