package harness

import (
	"context"
	"slices"
	"strings"

	"paxbank/client/internal/judge"
	"paxbank/client/launch"
	"paxbank/client/outcome"
	"paxbank/client/plan"
	"paxbank/client/record"
)

// repeater runs a set again if load on the machine may be why it did not pass. A right bank that gets too little
// processor time aborts transfers or answers late, and that must not cost points.
//
// An attempt is one execution of a set, with its verdict. When a set is repeated, the attempt before is discarded: it
// is stored, but does not count. An attempt was held up if its processes had to wait for processors because paxbank's
// other sets or runs used them all.
type repeater struct {
	plan         *plan.Plan
	options      *Options
	source       source // executes the sets
	setJudge     *setJudge
	results      *resultStore
	knownDefects *knownDefects
}

// newRepeater returns the part that executes a set again on source if load on the machine may have made it fail.
func newRepeater(parts *sharedParts, source source) *repeater {
	return &repeater{
		plan:         parts.plan,
		options:      parts.options,
		source:       source,
		setJudge:     parts.setJudge,
		results:      parts.results,
		knownDefects: parts.knownDefects,
	}
}

// repeatIfLoadMayBeTheCause takes the first execution of the set at a position, and repeats the set for as long as load
// on the machine may explain why it did not pass. It stores the earlier executions as ones that do not count. It
// returns the one that counts, also with an error.
func (r *repeater) repeatIfLoadMayBeTheCause(ctx context.Context, position int, latest *attempt) (*attempt, error) {
	next := repetition{position: position} // what the source is asked to do
	var discarded []record.Try

	// Measuring the machine takes time, so first see whether even the worst load would explain the verdict.
	const worstLoad = judge.OwnLoad
	for ctx.Err() == nil && r.canRepeat(latest) && loadExplains(latest, worstLoad) {
		contention := r.options.contention() // how many times slower than usual the machine is now
		next.blamesOtherSets = r.otherSetsMayBeTheCause(latest)
		actualLoad := classifyLoad(latest.interference, next.blamesOtherSets, contention)
		if !loadExplains(latest, actualLoad) {
			break
		}

		r.source.waitForOtherSets()
		if ctx.Err() != nil {
			break
		}

		discarded = append(discarded, r.results.discard(latest, discardedUnderLoad, contention))
		if err := r.results.discardErr; err != nil {
			return r.withoutVerdict(position, err), nil // the loop ends the run with this error
		}

		if latest.interference == wasHeldUp {
			next.timesHeldUp++
		}
		repeated, err := r.source.repeat(ctx, next)
		if err != nil {
			return r.giveUp(position, err)
		}

		latest = repeated
		latest.record.Earlier = discarded // so that loadExplains can limit the number of attempts
	}
	return latest, nil
}

// loadExplains reports whether an execution of a set did not pass, and a right bank could have fared the same under the
// given kind of load. If other programs cause the load, it is false once the set has used up its repetitions.
func loadExplains(a *attempt, load judge.Hindrance) bool {
	return judge.Void(&a.record, &a.verdict, load)
}

// canRepeat reports whether a set may be executed again, and that could give another result. It is false if the options
// forbid repeats, typed commands may have changed balances that carry over, the nodes bypass the proxy, or the bank
// broke down in a way that load cannot cause.
func (r *repeater) canRepeat(a *attempt) bool {
	if r.options.Once {
		return false
	}

	// Commands that a user has typed between the sets cannot be replayed.
	if r.options.asksBeforeEachSet() && r.plan.KeepState {
		return false
	}

	// Nodes that do not use paxbank's proxy would not use it the next time either.
	isBypass := func(p record.Problem) bool { return p.Reason == outcome.LinksBypassed }
	if a.verdict.Verdict == judge.Unknown && slices.ContainsFunc(a.record.Problems, isBypass) {
		return false
	}

	// a.failure says that the bank broke down. Load explains that only if a prompt was late, or the attempt was held
	// up.
	promptCameLate := hasProblem(&a.record, record.NoPrompt) // in a student's own client program
	return a.failure == nil || promptCameLate || a.interference == wasHeldUp
}

// otherSetsMayBeTheCause reports whether a set ran at the same time as other sets, and went wrong in a new way. It is
// false if earlier sets show the same mistakes, or if the nodes did not become idle both in this set and in an earlier
// failed one.
func (r *repeater) otherSetsMayBeTheCause(a *attempt) bool {
	sameMistakesAsBefore := judge.Known(&a.verdict, r.results.result.Verdicts)
	neverIdleAsBefore := r.knownDefects.failedAndNeverIdle.Load() && hasProblem(&a.record, record.NotIdleAtEnd)
	return a.overlapped && !sameMistakesAsBefore && !neverIdleAsBefore
}

// classifyLoad says what has slowed down one execution of a set. It returns OwnLoad if paxbank's other sets or runs
// took its processors, or blamesOtherSets is true. It returns BusyMachine if the set ran alone and contention is high,
// and otherwise Unhindered. contention is how many times longer than usual a test computation took right after the set.
func classifyLoad(measured interference, blamesOtherSets bool, contention float64) judge.Hindrance {
	switch {
	case measured == wasHeldUp || blamesOtherSets:
		return judge.OwnLoad
	case measured == ranAlone && contention >= launch.BusyMachine:
		return judge.BusyMachine
	default:
		return judge.Unhindered
	}
}

// giveUp returns a result with the verdict unknown for the set at a position, which err has kept from being repeated.
// It also returns err, to end the run, unless this is the last set and err only says that the nodes could not be
// started or reached.
func (r *repeater) giveUp(position int, err error) (*attempt, error) {
	unknown := r.withoutVerdict(position, err)

	isLastSet := position == len(r.plan.Sets)-1
	if isLastSet && isError[*NodesError](err) {
		return unknown, nil // no other set needs the bank
	}
	return unknown, err
}

// withoutVerdict returns a result with the verdict unknown for the set at a position. Its reason says that the set's
// last execution does not count, and quotes the first line of err, which kept the set from running again.
func (r *repeater) withoutVerdict(position int, err error) *attempt {
	firstLine, _, _ := strings.Cut(err.Error(), "\n")
	reason := "its last attempt does not count, and it could not be run again: " + firstLine
	return r.setJudge.judgeUnexecuted(&r.plan.Sets[position], reason)
}
