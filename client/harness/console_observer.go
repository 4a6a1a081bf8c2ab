package harness

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/record/events"
)

// consoleObserver runs sets on one copy of a student's project, by typing into the project's client program (its
// console). It gives the program a set, asks for the balances until they are final, and makes the set's record from
// what the program has printed. It does not decide whether that record counts.
type consoleObserver struct {
	plan       *plan.Plan
	options    *Options
	runStarted time.Time
	// freeOrderRequested says that the user or the plan wants all transfers to be typed at once.
	freeOrderRequested bool
	setJudge           *setJudge
	mergedLog          *mergedLog
	machine            Machine
	events             events.Sink

	program *consoleProgram // starts and stops the copy
	bank    *consoleBank    // remembers the balances of earlier sets
	load    *loadMonitor    // tells whether other sets or runs took the processors of the copy
}

// observe runs the set at a position on the running program, and returns it with its record. It also adds the set to
// the merged log, and keeps the project's log files if the set did not pass.
func (o *consoleObserver) observe(ctx context.Context, position int, purpose executionPurpose) *consoleSet {
	set := &consoleSet{
		plan:        o.plan,
		description: o.options.Console,
		setJudge:    o.setJudge,
		operator:    o.program.operator,
		bank:        o.bank,
		position:    position,
		planned:     &o.plan.Sets[position],
		isReplay:    purpose == forReplay,
	}
	step := fmt.Sprintf("set %d", set.planned.Number)
	if set.isReplay {
		step += " again"
	}
	o.program.progress.beginStep(step)

	o.events.Send(events.Began{Set: set.planned.Number})
	began := time.Since(o.runStarted)
	set.failure = o.runAndShowFacts(ctx, set)
	set.recordException()
	set.record.Console.Replies = set.run.Replies()
	if o.options.Graded { // the results give a student points
		o.recordHangOrExit(set)
	}
	set.record.Started = began
	set.record.Ended = time.Since(o.runStarted)
	set.record.Console.ForcedEnd = set.run.TimedOut()
	if set.run.Outlasted() {
		set.record.Console.Outlasted = o.options.Console.Deadline // the deadline that the set has exceeded
	}

	set.interference = o.load.interferenceInPeriod()
	o.load.beginPeriod()
	o.setJudge.markIfInterrupted(ctx, &set.record)

	// A set that runs before its turn gets its final verdict much later, so the log goes by a preliminary one.
	o.mergedLog.addSet(o.program.nodeLogs, &set.record, &result.SetVerdict{Verdict: set.preview().Verdict})
	o.keepProjectLogs(set)
	return set
}

// runAndShowFacts is runAndRead that also tells the user of a stall or a crash, and keeps the stall in the record.
func (o *consoleObserver) runAndShowFacts(ctx context.Context, set *consoleSet) error {
	if set.isReplay {
		return o.runAndRead(ctx, set)
	}

	session := o.program.session
	session.Events = o.stallsOf(set.planned)
	err := o.runAndRead(ctx, set)
	session.Events = nil

	set.record.Stall = session.Stall()
	if stall := set.record.Stall; stall != nil && o.options.Graded {
		for i := range stall.Nodes {
			stall.Nodes[i].Printed = nil // a server's lines can name the transfers of a hidden set
		}
	}
	if operator.Exited(err) && ctx.Err() == nil {
		for _, crash := range session.Crashes() {
			o.events.Send(events.Crashed(crash))
			crash.Log = ""
			set.record.Crashes = append(set.record.Crashes, crash)
		}
	}
	return err
}

// runAndRead gives the program a set, waits for the final balances, and makes the set's record. The error says why the
// program cannot go on.
func (o *consoleObserver) runAndRead(ctx context.Context, set *consoleSet) error {
	session := o.program.session
	session.AwaitsEverySet = o.plan.KeepState
	session.Extension = o.extensionForRunningSet(ctx)
	err := o.giveSet(ctx, set)

	session.Extension = o.extension(ctx) // for all further waits of this set
	timedOut := isError[*operator.TimeoutError](err)
	if timedOut && o.canDoWithoutClient() {
		return o.finishWithHangingClient(ctx, set, err)
	}
	return o.finishSet(ctx, set, err)
}

// finishSet waits for the final balances of a set, and leaves them in its record. runErr says why the program did not
// get to the end of the set, or is nil. After that error or one from asking, the record says that the set broke off,
// and finishSet returns the error.
func (o *consoleObserver) finishSet(ctx context.Context, set *consoleSet, runErr error) error {
	err := runErr
	if err == nil {
		err = o.newBalanceWait(set).untilSettled(ctx)
	}
	if err != nil {
		set.breakOff(ctx, err)
	}
	return err
}

// canDoWithoutClient reports whether a set can be judged even if the client hangs in it, as a right client may while a
// cluster has no majority. That needs servers which show the balances themselves, and later sets that start afresh.
func (o *consoleObserver) canDoWithoutClient() bool {
	serversShowBalances := !o.options.Console.AsksClient()
	return serversShowBalances && !o.plan.KeepState
}

// finishWithHangingClient makes the record of a set that the client has not ended by its deadline, by asking the
// servers. timeout is the error from that deadline. There are four outcomes:
//   - A server has crashed. That fails the set, whatever the client does.
//   - The servers show balances that more time cannot put right. They count, and the program is stopped.
//   - Otherwise a graded run waits for the client once more, if the client can finish the set by itself.
//   - Otherwise the set has broken off, and timeout is returned.
func (o *consoleObserver) finishWithHangingClient(ctx context.Context, set *consoleSet, timeout error) error {
	wait := o.newBalanceWait(set)
	wait.clientHangs = true
	serversAnswered := wait.untilSettled(ctx) == nil // if not, the hanging client stays the error to report

	if crash := set.run.Crashed(); !serversAnswered && operator.Exited(crash) {
		return o.finishSet(ctx, set, crash)
	}
	if serversAnswered && !set.mayStillTurnRight() {
		set.recordException()   // stopping the program removes its output
		o.keepProjectLogs(set)  // and its files
		return o.program.stop() // the next set gets a new program
	}

	// A client that reads its file has the whole set. If paxbank types the set, it has stopped typing at the timeout.
	clientHasWholeSet := o.options.Console.Type == nil
	if o.options.Graded && clientHasWholeSet {
		secondWaitErr := set.run.AwaitAgain(ctx)
		return o.finishSet(ctx, set, secondWaitErr)
	}

	set.breakOff(ctx, timeout)
	return timeout
}

// giveSet types a set into the program, or tells the program to run it from its file. It returns when the program has
// shown that the set has ended. It always fills in set.run.
func (o *consoleObserver) giveSet(ctx context.Context, set *consoleSet) (err error) {
	session := o.program.session
	numbered := o.program.withNumberInFile(set.planned.Set)
	place := o.program.placeInFile(set.position)
	topology := set.planned.Topology

	if !o.typesTransfersInOrder(set.position) {
		set.run, err = session.Give(ctx, &numbered, topology, place)
		return err
	}

	// GiveInTurn watches the balances to see when a transfer has ended, so it needs the ones at the start.
	balances := o.bank.startBalances(o.options.Console, topology)
	set.run, set.noLockConflicts, err = operator.GiveInTurn(ctx, session, &numbered, topology, place, balances)
	return err
}

// typesTransfersInOrder reports whether paxbank types each transfer of the set at a position only after the earlier
// transfers on the same items have ended. If all are typed at once, a lock can excuse nearly any abort.
func (o *consoleObserver) typesTransfersInOrder(position int) bool {
	paxbankTypes := o.options.Console.Type != nil
	wantsFullSpeed := o.freeOrderRequested || hasExpectedSpeed(o.plan, position)

	// Some courses let a transfer execute on the sender's server alone. The others show it only much later.
	balancesShowWhenTransferEnds := !o.plan.Rules.LocalExecution
	return paxbankTypes && !wantsFullSpeed && balancesShowWhenTransferEnds
}

// startObserveAndStop starts the program, runs the set at a position, and stops the program again. It returns nil if
// the program does not start.
func (o *consoleObserver) startObserveAndStop(ctx context.Context, position int) (set *consoleSet) {
	defer func() {
		stopErr := o.program.stop()
		if set != nil {
			set.failure = errors.Join(set.failure, stopErr)
		}
	}()

	o.program.chooseSetsFrom(position)
	if err := o.program.startWithoutRetry(ctx); err != nil {
		return nil
	}
	return o.observe(ctx, position, forVerdict)
}

// adopt takes over a set that has run on another copy of the project, as if it had just run on this one. It moves that
// copy's logs from logDir to the end of its own, and parses the set's output again with the patterns for balances that
// are known by now.
func (o *consoleObserver) adopt(set *consoleSet, logDir string) *consoleSet {
	// The output refers to lines of the logs, which the move gives other numbers.
	shiftLineNumbers, moveErr := operator.MoveLogs(logDir, o.program.dirs.logs)
	shiftLineNumbers(set.run.Log)
	shiftLineNumbers(set.run.Answers)
	set.failure = errors.Join(set.failure, moveErr)

	set.operator = o.program.operator
	set.bank = o.bank
	set.readOutputAgain()
	return set
}

// projectLogsDir is a directory in the run directory. It has a folder for each set that did not pass.
const projectLogsDir = "project-logs"

// keepProjectLogs copies the log files that the project has written to the run directory, if a set did not pass. They
// replace the files of an earlier attempt. A failure to keep them changes no verdict, so it only gives a notice.
func (o *consoleObserver) keepProjectLogs(set *consoleSet) {
	alreadyStopped := o.program.session == nil // its files were kept before that
	if set.isReplay || alreadyStopped || o.options.Dir == "" {
		return
	}

	number := set.planned.Number
	dir := filepath.Join(o.options.Dir, projectLogsDir, fmt.Sprintf("set-%d", number))
	err := os.RemoveAll(dir)
	if err == nil && !set.passesSoFar() {
		err = o.program.session.KeepProjectLogs(dir)
	}
	if err != nil {
		o.events.Notice(fmt.Sprintf("the project's log files of set %d could not be kept: %v", number, err))
	}
}
