package runner

import (
	"context"
	"sync"
	"sync/atomic"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/support/load"
)

// batchRunner runs a batch: the transfers, the reads, and the moves of items to other clusters, between two fault
// commands.
type batchRunner struct {
	// order is setting.Conflict, setting.Free or setting.Serial.
	order string
	// maxOutstanding is the most commands in flight at a time.
	maxOutstanding int

	items    *itemLocations
	set      *record.Set
	display  *progressDisplay
	refusals *refusalRule
	sender   *sender
	unknown  *unknownCalls
	timer    *failoverTimer
	latency  *failoverLatency
	catchUp  *catchUpWaiter
	loss     *setLoss
}

// run runs commands concurrently, as far as the order allows, and returns when all have ended. It adds one call for
// each command to the record, with the given number of the batch.
func (b *batchRunner) run(ctx context.Context, number int, commands []testset.Command) {
	ctx, release := b.loss.limit(ctx)
	defer release()

	firstCall := len(b.set.Calls)
	for i := range commands {
		// The kind of a call tells transfers within a cluster from those across clusters, and both from reads and
		// moves.
		call := record.Call{Command: commands[i], Batch: number, Kind: b.items.kindOf(&commands[i])}
		b.set.Calls = append(b.set.Calls, call)
	}
	calls := b.set.Calls[firstCall:]

	b.refusals.beginBatch(commands, b.sender.clock.now())
	order := newBatchOrder(b.order, commands)

	// A real client would have sent the batch when the fault command before it began. If the runner has waited for an
	// election since, the bank was not healthy, and that wait is added to the latency of the commands below.
	batchDue := b.latency.intendedSendTime
	wasHealthy := b.latency.bankIsHealthy()

	b.runInOrder(ctx, order, func(position int32) {
		call := &calls[position]
		unknown := b.runCall(ctx, call)
		if unknown != nil {
			b.unknown.add(unknown, firstCall+int(position), call)
		}
	})

	b.latency.startLatencyOfNextCommand()
	if !wasHealthy {
		b.latency.recordForBatch(calls, order.dependents, batchDue)
	}

	b.timer.noteSentCalls(firstCall)        // to tell later which of them a fault has hindered
	b.catchUp.noteCommittedTransfers(calls) // after a commit, a recovered node has no excuse to lag
}

// runInOrder calls runCommand once for each position of a batch, from a pool of workers. A position has its turn when
// all commands that it waits for have ended. The user sees how many commands have ended.
func (b *batchRunner) runInOrder(ctx context.Context, order batchOrder, runCommand func(position int32)) {
	total := len(order.dependents)
	var unfinished atomic.Int64
	unfinished.Store(int64(total))

	// The channel has room for every command, so a worker never blocks when it adds one.
	ready := make(chan int32, total)
	makeReady := func(position int32) { ready <- position }
	order.startAll(makeReady)

	var workers sync.WaitGroup
	for range min(b.maxOutstanding, total) {
		workers.Go(func() {
			for position := range ready {
				runCommand(position)
				order.finish(position, makeReady)

				left := unfinished.Add(-1)
				if left == 0 {
					close(ready)
				}
			}
		})
	}

	stopShowing := inBackground(ctx, func(ctx context.Context) { b.display.showBatchProgress(ctx, total, &unfinished) })
	workers.Wait()
	stopShowing()
}

// runCall runs one command of a batch, and returns nil unless its outcome stays unknown.
//
// Other sets may be running on other copies of the bank at the same time. They pause while this command is timed, so
// that they do not add to its latency. A command that is going to wait for an election does not make them pause.
func (b *batchRunner) runCall(ctx context.Context, call *record.Call) *unknownCall {
	if load.MachineIsShared(ctx) && b.latency.canBeServedNow(call) {
		endTurn := load.BeginTimedCommand(ctx)
		defer endTurn()
	}
	return b.sender.run(ctx, call)
}
