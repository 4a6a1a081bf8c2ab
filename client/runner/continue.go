package runner

import (
	"context"
	"maps"
	"slices"

	"paxbank/client/internal/judge/speed"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// Continue runs further commands after a set has ended, on the state that it left. It returns the
// set with these commands, and with what the nodes report now. Problems and Violations are only
// those of the further commands.
//
// Neither set nor the next set is affected, except that a next set with KeepState continues with
// the balances that the commands leave.
func (r *Runner) Continue(ctx context.Context, set *record.Set, commands []testset.Command) record.Set {
	r.continued = r.continued || slices.ContainsFunc(commands, func(c testset.Command) bool { return c.Kind != testset.Read })
	res := *set
	res.Set.Commands, res.Set.Prints = commands, nil
	res.Calls, res.Carried, res.Events = slices.Clone(set.Calls), slices.Clone(set.Carried), slices.Clone(set.Events)
	res.Reshards, res.Failovers = slices.Clone(set.Reshards), slices.Clone(set.Failovers)
	res.Crashed, res.Problems, res.Violations = maps.Clone(set.Crashed), nil, nil
	run := r.newSetRun(&res)
	defer r.opt.Progress("")
	run.commands(ctx)
	run.addUnimplemented()
	run.resolveOpen(ctx)
	run.awaitIdle(ctx, stallAtEnd)
	run.recordHealth()
	run.recordExits()
	run.recordLive()

	r.remember(commands)
	// The state of the nodes contains the effects of all commands.
	res.Set.Commands = slices.Concat(set.Set.Commands, commands)
	if batches := len(set.Calls); batches > 0 {
		for i := batches; i < len(res.Calls); i++ {
			res.Calls[i].Batch += set.Calls[batches-1].Batch
		}
	}
	run.grant()
	collectCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), collectTimeout)
	defer cancel()
	run.collect(collectCtx)
	// These would otherwise be attributed to the next set.
	run.addSessionViolations()
	run.addExceededLimits()
	res.Busy, res.Ended = speed.Busy(res.Calls), r.now()
	return res
}

// Continued reports whether Continue may have changed the bank.
func (r *Runner) Continued() bool { return r.continued }
