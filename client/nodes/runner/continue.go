package runner

import (
	"context"
	"maps"
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/record/speed"
)

// Continue runs further commands after a set has ended, such as commands that the user types. It returns a copy of the
// set's record with these commands added, and with the state that the nodes report now. The Problems and Violations of
// the copy concern only the further commands.
//
// The next set is not affected, unless it keeps the balances (Options.KeepState).
func (r *Runner) Continue(ctx context.Context, set *record.Set, commands []testset.Command) record.Set {
	changesBank := func(c testset.Command) bool { return c.Kind != testset.Read }
	r.changedByContinue = r.changedByContinue || slices.ContainsFunc(commands, changesBank)
	defer r.options.Events.Progress("")

	result := copyForFurtherCommands(set, commands)
	run := r.newSetRun(result)
	run.loss.goesOn = true // the user has asked for each of these commands
	stopWatching := run.stalls.start(ctx)
	defer stopWatching()

	run.runCommands(ctx)
	run.resolver.resolveAll(ctx)
	run.record.addProblems(run.idleWaiter.waitUntilIdle(ctx, atEndOfSet))
	run.record.addProblems(run.finalChecker.reportHungNode())

	run.failoverTimer.stopAndRecord()
	run.exits.recordCrashes()
	run.record.recordLiveNodes()
	r.transferHistory.add(r.nodes.topology, commands)

	// The nodes hold the effects of the earlier and the further commands, so the record lists both from here on.
	result.Set.Commands = slices.Concat(set.Set.Commands, commands)
	continueBatchNumbers(result.Calls, len(set.Calls))

	collectCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), collectTimeout)
	defer cancel()

	r.replySizeLimits.allowRepliesFor(result.Set.Commands, r.items)
	run.collector.collectNodeStates(collectCtx)
	run.collector.recordFaultyAnswers()

	result.Busy = speed.Busy(result.Calls)
	result.Ended = r.clock.now()
	return *result
}

// Continued reports whether Continue may have changed the bank.
func (r *Runner) Continued() bool { return r.changedByContinue }

// copyForFurtherCommands returns a copy of a record that lists only the given commands. Running them adds to the copy,
// and leaves the original as it is.
func copyForFurtherCommands(set *record.Set, commands []testset.Command) *record.Set {
	result := *set
	result.Set.Commands = commands
	result.Set.Prints = nil
	result.Problems = nil
	result.Violations = nil

	result.Calls = slices.Clone(set.Calls)
	result.Carried = slices.Clone(set.Carried)
	result.FreeItems = slices.Clone(set.FreeItems)
	result.Events = slices.Clone(set.Events)
	result.Reshards = slices.Clone(set.Reshards)
	result.Failovers = slices.Clone(set.Failovers)
	result.Crashed, result.Crashes = maps.Clone(set.Crashed), slices.Clone(set.Crashes)
	return &result
}

// continueBatchNumbers renumbers the batches of the calls from firstNew on, which count from 1, so that they follow the
// batches of the earlier calls.
func continueBatchNumbers(calls []record.Call, firstNew int) {
	if firstNew == 0 {
		return
	}

	earlierBatches := calls[firstNew-1].Batch
	for i := firstNew; i < len(calls); i++ {
		calls[i].Batch += earlierBatches
	}
}
