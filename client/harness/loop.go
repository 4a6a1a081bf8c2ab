package harness

import (
	"cmp"
	"context"
	"fmt"

	"paxbank/client/input/course"
	"paxbank/client/input/plan"
)

// setLoop takes the sets of a plan through their steps, one set after the other: execute, judge, repeat if chance may
// be why it did not pass, report.
//
// Sets are named by their position in the plan.
type setLoop struct {
	plan  *plan.Plan
	hooks Hooks // the caller's callbacks, which run before and after each set

	source       source // starts the bank, and executes sets on it
	setJudge     *setJudge
	repeater     *repeater
	results      *resultStore
	keptBalances *keptBalances // follows the balances from set to set, in a run without resets
	output       *userOutput
	mergedLog    *mergedLog
}

func newSetLoop(parts *sharedParts, source source) *setLoop {
	return &setLoop{
		plan:         parts.plan,
		hooks:        parts.options.Hooks,
		source:       source,
		setJudge:     parts.setJudge,
		repeater:     newRepeater(parts, source),
		results:      parts.results,
		keptBalances: parts.keptBalances,
		output:       parts.output,
		mergedLog:    parts.mergedLog,
	}
}

// run goes through the plan until its last set, an error, an interrupt, or a hook's wish to quit.
func (l *setLoop) run(ctx context.Context) error {
	if err := l.results.registerNewSets(l.plan, l.setJudge.maxScore); err != nil {
		return err
	}

	// The length is read anew each time, because the hook After may append sets.
	for position := 0; position < len(l.plan.Sets) && ctx.Err() == nil; position++ {
		goOn, err := l.handleSet(ctx, position)
		if !goOn {
			return err
		}
	}
	return nil
}

// handleSet runs and reports the set at a position, unless the caller's hook Before skips it or ends the run. A set
// whose commands the bank does not support is reported as unknown. goOn says whether the run continues with the next
// set.
func (l *setLoop) handleSet(ctx context.Context, position int) (goOn bool, err error) {
	set := &l.plan.Sets[position]
	answer := Go
	if l.hooks.Before != nil {
		answer = l.hooks.Before(ctx, set)
	}

	switch {
	case answer == Quit:
		if ctx.Err() == nil { // otherwise the hook only passes on an interrupt
			l.quitBefore(position)
		}
		return false, nil
	case answer == Skip:
		l.skip(set)
		return true, nil
	case !l.source.canExecute(set):
		return l.reportUnsupportedSet(ctx, position)
	default:
		return l.runSet(ctx, position)
	}
}

// runSet executes and judges the set at a position, repeats it if necessary, and reports it. goOn says whether the loop
// continues with the next set.
func (l *setLoop) runSet(ctx context.Context, position int) (goOn bool, err error) {
	defer l.mergedLog.reached(l.plan.Sets[position].Number)

	first, err := l.source.executeAndJudge(ctx, position)
	if err != nil {
		return false, err
	}

	// Even after an error there is an attempt that counts. It is reported before the error ends the run.
	counted, repeatErr := l.repeater.repeatIfChanceMayBeTheCause(ctx, position, first)
	l.count(counted)
	l.source.noteCounted(counted) // after count, which has revised the explanation in the light of the earlier sets

	// A full disk may show in two places: when a discarded attempt was written, and when this one is.
	storeErr := l.results.errorFromWritingDiscarded()
	quit, reportErr := l.reportLastSet(ctx)
	if err := cmp.Or(reportErr, storeErr, repeatErr); err != nil {
		return false, err
	}

	// Decide whether the next set is worth running. It is not if the nodes lack something that every set needs.
	if counted.showsThatNoSetCanPass() && ctx.Err() == nil {
		l.stopAfter(position)
		return false, nil
	}
	if counted.leftBankUnusable() {
		if err := l.source.handleBreakdown(counted.failure, position, quit); err != nil {
			return false, err
		}
	}
	return l.goOnUnlessQuit(position, quit), nil
}

// goOnUnlessQuit reports whether the run continues after the set at a position. If the hook After wants to quit, it
// records the later sets as skipped.
func (l *setLoop) goOnUnlessQuit(position int, quit bool) (goOn bool) {
	if quit {
		l.quitBefore(position + 1)
	}
	return !quit
}

// reportUnsupportedSet reports a set that has commands which this kind of bank cannot execute, such as Hold for a
// student's own client program. Its verdict is unknown, and says why. goOn says whether the loop continues.
func (l *setLoop) reportUnsupportedSet(ctx context.Context, position int) (goOn bool, err error) {
	set := &l.plan.Sets[position]
	l.keptBalances.noteDeviation(fmt.Sprintf("set %d was not run", set.Number))

	const reasonFromCommands = "" // the judge derives the reason from the commands of the set
	l.count(l.setJudge.judgeUnexecuted(set, reasonFromCommands))

	quit, err := l.reportLastSet(ctx)
	if err != nil {
		return false, err
	}
	return l.goOnUnlessQuit(position, quit), nil
}

// count adds an execution of a set to the results, as the one that gives the set its verdict, and remembers its final
// balances for later sets. It tells the user if the added network delay may be why the set did not pass.
func (l *setLoop) count(a *attempt) {
	if delayMayBeTheCause(a) {
		l.output.notice(fmt.Sprintf("Set %d did not pass. %s", a.setNumber(), course.LikelyCause(a.record.Delay)))
	}

	l.setJudge.learnFrom(a)
	l.results.add(a)
}

// reportLastSet passes the set that was counted last to the hook After, and then writes it to the run directory.
// quit says that the hook wants to end the run.
func (l *setLoop) reportLastSet(ctx context.Context) (quit bool, err error) {
	if l.hooks.After != nil {
		set, verdict := l.results.lastSet()
		nodes := l.source.runnerForHooks()
		answer, err := l.hooks.After(ctx, nodes, set, verdict)
		if err != nil {
			return false, err
		}

		userSentCommands := nodes != nil && nodes.Continued()
		if userSentCommands {
			l.keptBalances.noteDeviation(fmt.Sprintf("commands were typed after set %d", set.Set.Number))
		}

		interrupted := ctx.Err() != nil // the hook then answers Quit only to pass the interrupt on
		quit = answer == Quit && !interrupted
	}

	// The hook may have appended sets, without which the files would take the run for complete.
	registerErr := l.results.registerNewSets(l.plan, l.setJudge.maxScore)
	return quit, cmp.Or(registerErr, l.results.write())
}

// skip records a set as skipped. Its verdict is unknown, so a run that leaves out a set does not pass.
func (l *setLoop) skip(set *plan.Set) {
	l.keptBalances.noteDeviation(fmt.Sprintf("set %d was skipped", set.Number))
	l.count(l.setJudge.judgeSkipped(set))
}

// quitBefore records that a hook has ended the run, and records the sets from a position on as skipped.
func (l *setLoop) quitBefore(position int) {
	l.results.result.Quit = true
	for ; position < len(l.plan.Sets); position++ {
		l.skip(&l.plan.Sets[position])
	}
}

// stopAfter records that the run ends after the set at a position because no set can pass. It tells the user how to
// run the remaining sets all the same.
func (l *setLoop) stopAfter(position int) {
	l.results.result.Stopped = true

	remaining := len(l.plan.Sets) - position - 1
	if remaining > 0 {
		number := l.plan.Sets[position].Number
		l.output.notice(fmt.Sprintf("stopped after set %d; --keep-going also runs the other %d", number, remaining))
	}
}
