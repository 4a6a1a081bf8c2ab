package harness

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"paxbank/client/internal/consoles/operator"
	"paxbank/client/internal/consoles/operator/rest"
	"paxbank/client/internal/judge"
	"paxbank/client/transcript"
)

// balanceWait waits for the final balances of one set on a console, which is a student's own client program.
//
// Many consoles show their prompt before their transfers are done. So paxbank asks for the balances until two readings
// agree, and beyond that for as long as more time could change the verdict. Package rest decides when to ask again and
// when to stop. This type tells it what each reading means (outlook).
//
// A replay is a further execution of a set that already has its verdict. It only rebuilds the balances for a later set.
type balanceWait struct {
	set  *consoleSet
	load *loadMonitor

	// mayBeRepeated says that the run allows a second attempt of the set.
	mayBeRepeated bool
	// earlierEnd is how the set ended the first time, if this is the replay of a set that did not pass. Else it is nil.
	earlierEnd *failedSetEnd
	// clientHangs says that the client has not ended the set by its deadline.
	clientHangs bool
}

// untilSettled asks for the balances until they are final, and leaves the last reading in the set's record. It returns
// an error if the program cannot be asked, or a server has crashed.
func (w *balanceWait) untilSettled(ctx context.Context) error {
	set := w.set
	crash := ""
	askOnce := func(waited time.Duration) (rest.Reading, error) {
		err := set.run.Ask(ctx, set.relevantItems())
		set.readOutput()
		balances := operator.Balances(set.record.Console.Balances)

		// This is called only if the reading equals the one before, because judging takes long.
		outlook := func() rest.Outlook {
			crash = w.findServerCrash()
			if crash != "" {
				return rest.Final
			}
			return w.outlook(balances, waited)
		}
		return rest.Reading{Balances: balances, Outlook: outlook}, err
	}

	end, err := set.run.Rest(ctx, set.description.Deadline, askOnce)
	if end == rest.Earlier { // the last reading lacks balances, so the operator has gone back to the one before
		crash = w.findServerCrash()
		set.readOutput()
	}
	if err != nil {
		return err
	}
	if crash != "" {
		return &operator.CrashError{Process: "a server", How: "it no longer shows balances", End: crash}
	}

	console := set.record.Console
	console.Doubt = cmp.Or(w.doubtAfter(end), console.Doubt)
	return nil
}

// forClientAgain waits once more for a client that hangs to end the set, and then for the final balances.
func (w *balanceWait) forClientAgain(ctx context.Context) error {
	if err := w.set.run.AwaitAgain(ctx); err != nil {
		return err
	}

	w.clientHangs = false
	return w.untilSettled(ctx)
}

// outlook says whether to keep asking a student's program for balances that have come twice in a row. waited is the
// time since the first reading. The result is:
//   - Final if waiting cannot change the verdict;
//   - Provisional if they pass, but a late commit could make them wrong;
//   - Incomplete if balances are missing;
//   - Pending if they fail, but a transfer under way could make them right;
//   - Doomed if they are pending but worth only a short wait, as the set will be repeated or already has a verdict.
func (w *balanceWait) outlook(balances map[rest.Balance]bool, waited time.Duration) rest.Outlook {
	assessment := w.assessWithoutSuspects()

	// A replayed set keeps its verdict, so it only has to get as far as it did the first time.
	replayIsComplete := w.earlierEnd != nil && maps.Equal(balances, w.earlierEnd.balances)
	replayIsOverdue := w.earlierEnd != nil && waited >= 2*w.earlierEnd.lastChange

	switch {
	case w.cannotLearnMore() || replayIsComplete:
		return rest.Final
	case assessment.Verdict == judge.Pass && w.noTransferCanStillCommit(assessment.LeftOut):
		return rest.Final
	case assessment.Verdict == judge.Pass:
		return rest.Provisional // a late commit could still make the balances wrong
	case assessment.Verdict == judge.Unknown:
		return rest.Incomplete // an answer may be late, or a table lists an item only once it has changed

	// From here on, the reading fails the set. CutShort says that paxbank has ended the set by force.
	case !assessment.Mendable || w.set.run.CutShort() || w.programIgnoresAllSets():
		return rest.Final
	case w.setWillBeRepeated() || replayIsOverdue:
		return rest.Doomed // worth only a short wait
	default:
		return rest.Pending // a transfer under way could still make the balances right
	}
}

// cannotLearnMore reports whether it is useless to ask a student's program for its balances again. It is if a trial set
// has shown that paxbank cannot operate the program, or the program hangs, has gone on to the next set, or has exited
// without leaving servers to ask.
func (w *balanceWait) cannotLearnMore() bool {
	run := w.set.run
	if descriptionIsUnfit(w.set.operator) || w.clientHangs || run.WentOn() {
		return true
	}
	return run.Ended() && !w.set.description.HasProcesses()
}

// noTransferCanStillCommit reports whether the transfers that the balances do not show are known to be over: the
// program has declared the set finished, or has refused each of them. uncommitted has their indexes in the set.
func (w *balanceWait) noTransferCanStillCommit(uncommitted []int) bool {
	mayStillCommit := func(index int) bool { return !transcript.Refused(w.set.record.Console, index) }
	return w.set.run.Concluded() || !slices.ContainsFunc(uncommitted, mayStillCommit)
}

// programIgnoresAllSets reports whether the student's program has changed no balance in this set, nor in the earlier
// sets, for which paxbank waited the full time.
func (w *balanceWait) programIgnoresAllSets() bool {
	bank := w.set.bank
	return bank.unchangedSince != 0 && bank.reader.Unchanged(&w.set.record)
}

// setWillBeRepeated reports whether the set is going to run again anyway. That is so if repeats are allowed, this is
// its first execution, it does not pass so far, and it has had to wait for processors because of other sets or runs,
// which can explain that.
func (w *balanceWait) setWillBeRepeated() bool {
	if !w.mayBeRepeated || w.load.mode != firstAttempt {
		return false
	}

	loadWouldExplainIt := w.set.assessment().Void
	return loadWouldExplainIt && w.load.interferenceInPeriod() == wasHeldUp
}

// assessWithoutSuspects returns the preliminary verdict on the balances that were read last. If they fail in a way that
// waiting cannot change, it judges them again without the numbers that may have been misread as balances, so that such
// a number does not end the wait.
func (w *balanceWait) assessWithoutSuspects() judge.Reading {
	assessment := w.set.assessment()
	if !isFinalFailure(assessment) {
		return assessment
	}

	suspects := w.set.reading.Suspects()
	if suspects == nil {
		return assessment
	}
	return w.set.setJudge.previewWithoutExpected(&w.set.reading.Without(suspects).Record)
}

// isFinalFailure reports whether a reading has a balance that no right bank shows, however slow it is. A failure is
// Mendable if a transfer under way could still make the balances right.
func isFinalFailure(assessment judge.Reading) bool {
	return assessment.Verdict == judge.Fail && !assessment.Mendable
}

// doubtAfter returns a sentence that says why the balances that were read last must not fail the set, or "" if they
// count. The reasons are that they were still changing at the deadline, that the wait was cut short because other
// programs slowed the bank, or that the set was ended by force while it could still pass.
func (w *balanceWait) doubtAfter(end rest.End) string {
	deadline := w.set.description.Deadline

	if end == rest.Restless { // the balances never stopped changing
		if isFinalFailure(w.assessWithoutSuspects()) {
			return ""
		}
		const doubt = "the balances were still changing after %s; if the set needs more time, raise `deadline`"
		return fmt.Sprintf(doubt, deadline)
	}

	if end == rest.Abandoned && !w.set.isReplay { // the wait was kept short because the set will be repeated
		return "the balances were not right yet, and other programs had held up the bank"
	}

	if w.set.run.CutShort() && w.set.assessment().Verdict == judge.Fail && w.set.assessment().Mendable {
		const doubt = "the set was still running when `on_timeout` was typed after %s; raise `deadline`"
		return fmt.Sprintf(doubt, deadline)
	}
	return ""
}

// findServerCrash returns the crash message of a server that prints to the client's terminal, or "". Programs survive
// many a stack trace, so it counts only if the set does not pass and a live node has shown no balance.
func (w *balanceWait) findServerCrash() string {
	set := w.set
	showsOnlyOneReplica := set.run.Console.OneReplica
	if !w.lacksLiveNode() || showsOnlyOneReplica || set.assessment().Verdict == judge.Pass {
		return ""
	}

	var output strings.Builder
	for _, part := range set.run.Log {
		output.WriteString(part.Text)
	}
	return cmp.Or(transcript.Crash(output.String()), set.run.PrintedCrash())
}

// lacksLiveNode reports whether the last reading has balances of some cluster, but none from one of its live nodes.
func (w *balanceWait) lacksLiveNode() bool {
	topology := w.set.planned.Topology
	nodesShown := map[string]bool{}
	clustersShown := map[int]bool{}
	for _, printed := range w.set.record.Console.Balances {
		cluster, _ := topology.Items.Cluster(printed.Item)
		clustersShown[cluster] = true
		nodesShown[printed.Node] = true
	}

	return slices.ContainsFunc(w.set.record.LiveAtEnd, func(node string) bool {
		_, cluster, _ := topology.Lookup(node)
		return clustersShown[cluster] && !nodesShown[node]
	})
}
