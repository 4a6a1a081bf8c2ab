package harness

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/client/input/plan"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/launch"
	"paxbank/client/record"
)

// repeater runs a set again if chance may be why it did not pass. A right bank that gets too little processor time, or
// that pauses once, aborts transfers or answers late, and that must not cost points.
//
// When a set is repeated, the attempt before is discarded: it is stored, but does not count. An attempt was held up if
// its processes had to wait for processors because paxbank's other sets or runs used them all.
type repeater struct {
	plan     *plan.Plan
	options  *Options
	source   source // executes the sets
	setJudge *setJudge
	results  *resultStore

	// refusalCameAgain says that some set has failed by a refusal, and then failed in its next attempt too.
	refusalCameAgain bool
}

func newRepeater(parts *sharedParts, source source) *repeater {
	return &repeater{
		plan:     parts.plan,
		options:  parts.options,
		source:   source,
		setJudge: parts.setJudge,
		results:  parts.results,
	}
}

// repeatIfChanceMayBeTheCause takes the first execution of the set at a position, and repeats the set for as long as
// judge.ShouldRepeatTry says. It stores the earlier executions as ones that do not count. It
// returns the one that counts, also with an error.
func (r *repeater) repeatIfChanceMayBeTheCause(ctx context.Context, position int, first *attempt) (*attempt, error) {
	latest := first
	var discarded []record.Attempt
	timesHeldUp := 0
	stayedWrong := false

	for ctx.Err() == nil && r.canRepeat(latest) && someLoadCouldExplain(latest) {
		contention := r.options.Host.Contention() // how many times slower than usual the machine is now
		blamesOtherSets := latest.overlapped
		actualLoad := classifyLoad(latest.interference, blamesOtherSets, contention)
		if !judge.ShouldRepeatAttempt(&latest.record, &latest.verdict, actualLoad) {
			break
		}

		r.source.waitForOtherSets()
		if ctx.Err() != nil {
			break
		}

		reason := discardedUnderLoad
		if actualLoad == judge.Unhindered {
			reason = record.RefusedOnce
		} else if latest.passed() {
			reason = discardedForSlowStall
		}
		discarded = append(discarded, r.results.discard(latest, reason, contention))
		if err := r.results.discardErr; err != nil {
			return r.withoutVerdict(position, latest, err), nil // the main loop finds this error in the store, and ends the run
		}

		if latest.interference == wasHeldUp {
			timesHeldUp++
		}
		request := repetition{position: position, timesHeldUp: timesHeldUp, blamesOtherSets: blamesOtherSets, last: latest}
		repeated, err := r.source.repeat(ctx, request)
		if err != nil {
			return r.giveUp(position, latest, err)
		}

		failedAgain := latest.verdict.OnlyRefused && repeated.verdict.Verdict == result.Fail
		r.refusalCameAgain = r.refusalCameAgain || failedAgain
		stayedWrong = stayedWrong || judge.StayedWrong(&latest.verdict)
		latest = repeated
		latest.record.Earlier = discarded // so that the judge can limit the number of attempts
	}

	if discarded == nil && r.refusalIsNoChance(latest) {
		r.results.output.notice(fmt.Sprintf("set %d gets no second attempt, since a refusal in an earlier set came again", latest.setNumber()))
	}
	if stayedWrong && latest.passed() {
		r.withdrawPass(latest)
	}
	return latest, nil
}

// withdrawPass makes a set of a console unknown, because its balances stayed wrong until the deadline in an earlier
// execution. Load and a rare mistake would both look like this.
func (r *repeater) withdrawPass(a *attempt) {
	a.record.Console.Doubt = "it passed only in a later attempt. Before, other programs had held up the bank, " +
		"but its balances stayed wrong until the deadline although it answered. " +
		"That may be a rare mistake: run the set on an idle machine with --repeat"
	a.record.Console.DoubtKind = record.HeldUp

	doubted := r.setJudge.examine(a.record)
	doubted.verdict.Conduct = a.verdict.Conduct // later sets still depend on what it has printed
	a.verdict, a.findings = doubted.verdict, doubted.findings
}

// someLoadCouldExplain reports whether an execution of a set did not pass, and the worst kind of load would explain
// that. If not, there is no need to measure the actual load, which takes time.
func someLoadCouldExplain(a *attempt) bool {
	const worstLoad = judge.OwnLoad // paxbank's own sets or runs have taken the processors
	return judge.ShouldRepeatAttempt(&a.record, &a.verdict, worstLoad)
}

// canRepeat reports whether a set may be executed again, and whether that could give another result than a.
func (r *repeater) canRepeat(a *attempt) bool {
	if r.options.Once {
		return false
	}

	// Commands that a user has typed between the sets cannot be replayed.
	if r.options.asksBeforeEachSet() && r.plan.KeepState {
		return false
	}

	if r.refusalIsNoChance(a) {
		return false
	}

	// Nodes that do not use paxbank's proxy would not use it the next time either.
	isBypass := func(p record.Problem) bool { return p.Reason == outcome.LinksBypassed }
	if a.verdict.Verdict == result.Unknown && slices.ContainsFunc(a.record.Problems, isBypass) {
		return false
	}

	// Each further attempt would leave more nodes behind that paxbank cannot kill.
	if a.record.HasProblem(record.Survived) {
		return false
	}

	// The limit of a console leaves ample room for load, and each further attempt would take as long again.
	if console := a.record.Console; console != nil && console.AtLimit {
		return false
	}

	// Load can explain a breakdown of the bank only if a prompt was late, or the attempt was held up.
	bankSurvived := a.failure == nil
	promptCameLate := a.record.HasProblem(record.NoPrompt) // in a student's own client program
	return bankSurvived || promptCameLate || a.interference == wasHeldUp
}

// refusalIsNoChance reports whether an attempt has failed only by refusals, and another one would replay all earlier
// sets only to confirm that this bank refuses.
func (r *repeater) refusalIsNoChance(a *attempt) bool {
	return r.plan.KeepState && r.refusalCameAgain && a.verdict.OnlyRefused
}

// classifyLoad says what has slowed down one execution of a set:
//   - OwnLoad: paxbank's other sets or runs. That was measured, or blamesOtherSets says so.
//   - BusyMachine: other programs, while the set ran alone.
//   - Unhindered: nothing.
//
// contention is how many times longer than usual a test computation took right after the set.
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
func (r *repeater) giveUp(position int, last *attempt, err error) (*attempt, error) {
	unknown := r.withoutVerdict(position, last, err)

	isLastSet := position == len(r.plan.Sets)-1
	if isLastSet && isError[*NodesError](err) {
		return unknown, nil // no other set needs the bank
	}
	return unknown, err
}

// withoutVerdict returns a result with the verdict unknown for the set at a position. Its reason says that the set's
// last execution does not count, and quotes the first line of err, which kept the set from running again.
func (r *repeater) withoutVerdict(position int, last *attempt, err error) *attempt {
	firstLine, _, _ := strings.Cut(err.Error(), "\n")
	reason := "its last attempt does not count, and it could not be run again: " + firstLine
	if exception := last.verdict.Exception; exception != "" {
		reason += "; in that attempt, " + exception
	}
	return r.setJudge.judgeUnexecuted(&r.plan.Sets[position], reason)
}
