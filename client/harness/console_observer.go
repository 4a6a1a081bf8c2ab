package harness

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"paxbank/client/internal/consoles/operator"
	"paxbank/client/internal/judge"
	"paxbank/client/plan"
	"paxbank/client/testset"
)

// consoleObserver runs sets on one copy of a student's project, by typing into the project's client program (its
// console). It makes the record of each set from what the program prints. It does not decide whether a set counts.
//
// The project's description (Options.Console) says what to type, how to read the output, and how long a set may take. A
// run is graded (Options.Graded) if its results give a student points.
type consoleObserver struct {
	plan       *plan.Plan
	options    *Options
	runStarted time.Time
	// freeOrderRequested says that the user or the plan wants all transfers to be typed at once.
	freeOrderRequested bool
	setJudge           *setJudge
	mergedLog          *mergedLog
	machine            Machine
	notice             func(string) // tells the user something

	program *consoleProgram // starts and stops the copy
	bank    *consoleBank    // remembers the balances of earlier sets
	load    *loadMonitor    // tells whether other sets or runs took the processors of the copy
}

// observe runs the set at a position on the running program, and returns it with its record. It also adds the set to
// the merged log, and keeps the project's log files if it did not pass. isReplay says that the set already has its
// verdict, and only runs to rebuild the balances for a later set.
func (o *consoleObserver) observe(ctx context.Context, position int, isReplay bool) *consoleSet {
	set := &consoleSet{
		plan:        o.plan,
		description: o.options.Console,
		setJudge:    o.setJudge,
		operator:    o.program.operator,
		bank:        o.bank,
		position:    position,
		planned:     &o.plan.Sets[position],
		isReplay:    isReplay,
	}
	step := fmt.Sprintf("set %d", set.planned.Number)
	if isReplay {
		step = "replaying " + step
	}
	o.program.progress.beginStep(step)

	began := time.Since(o.runStarted)
	set.failure = o.runAndRead(ctx, set)
	if o.options.Graded {
		o.recordHangOrExit(set)
	}
	set.record.Started = began
	set.record.Ended = time.Since(o.runStarted)
	if set.run.Outlasted() {
		set.record.Console.Outlasted = o.options.Console.Deadline // the deadline that the set has exceeded
	}

	set.interference = o.load.interferenceInPeriod()
	o.load.beginPeriod()

	// A set that runs before its turn gets its final verdict much later, so the log goes by a preliminary one.
	o.mergedLog.addSet(o.program.nodeLogs, &set.record, &judge.SetVerdict{Verdict: set.assessment().Verdict})
	o.keepProjectLogs(set)
	return set
}

// runAndRead gives the program a set, waits for the final balances, and makes the set's record. The error says why the
// program cannot go on.
//
// A set has the deadline of the description. It can get more time for two reasons: later sets need its balances
// (session.Grace), or the run is graded and the program is still busy (session.Extension).
func (o *consoleObserver) runAndRead(ctx context.Context, set *consoleSet) error {
	description := o.options.Console
	session := o.program.session
	wait := o.newBalanceWait(set)

	// A client may wait forever for a cluster that has no majority. That is allowed if paxbank can get the balances
	// from the servers, and no later set needs this client. Extra time would then be wasted.
	clientMayHang := !description.AsksClient() && !o.plan.KeepState
	session.Grace = o.graceForKeptBalances()
	session.Extension = nil
	if !clientMayHang {
		o.allowExtraTimeIfGraded(ctx)
	}

	err := o.giveSet(ctx, set)
	wait.clientHangs = isError[*operator.TimeoutError](err)

	// Asking for the balances gets the extra time in any case, also if running the set did not.
	o.allowExtraTimeIfGraded(ctx)

	switch {
	case err == nil:
		err = wait.untilSettled(ctx)
	case wait.clientHangs && clientMayHang:
		// If the servers show a result that more time cannot change, the set counts. The next set gets a new program.
		balancesHaveSettled := wait.untilSettled(ctx) == nil
		if balancesHaveSettled && !set.assessment().Mendable { // Mendable: more time could change the verdict
			o.keepProjectLogs(set) // stopping the program removes its files
			return o.program.stop()
		}

		// Otherwise a graded run gives the hanging client another chance to finish the set.
		readsSetFromFile := description.Type == nil // the description has no command for typing a transfer
		if o.options.Graded && readsSetFromFile {
			err = wait.forClientAgain(ctx)
		}
	}

	if err != nil {
		set.readWithoutBalances()
		if ctx.Err() == nil {
			set.recordFailure(err)
		}
	}
	return err
}

// giveSet types a set into the program, or tells the program to run it from its file. It returns when the program has
// shown that the set has ended. It always fills in set.run.
func (o *consoleObserver) giveSet(ctx context.Context, set *consoleSet) (err error) {
	program := o.program

	// The program reads a copy of the test set, in which the selected sets may have other numbers.
	numbersInFile := program.numbersInFile()
	place := operator.Position{
		First: set.position == program.firstPosition,
		Last:  set.position == program.lastPosition,
		Among: numbersInFile, // all sets that the program was given
	}

	// A set that the caller has added since the start is not in the program's file, and keeps its number.
	given := set.planned.Set
	if i := slices.Index(program.givenNumbers, given.Number); i >= 0 {
		given.Number = numbersInFile[i]
	}

	topology := set.planned.Topology
	if !o.typesTransfersInOrder(set.position) {
		set.run, err = program.session.Give(ctx, &given, topology, place)
		return err
	}

	// The record of an empty set has the balances that the earlier sets have left.
	balances := o.bank.reader.Record(o.options.Console, &testset.Set{}, topology, nil).StartBalances

	// If each transfer was seen to end before the next one on its items began, none can have met a lock.
	set.run, set.noLockConflicts, err = operator.GiveInTurn(ctx, program.session, &given, topology, place, balances)
	return err
}

// typesTransfersInOrder reports whether paxbank types each transfer of the set at a position only after the earlier
// transfers on the same items have ended.
func (o *consoleObserver) typesTransfersInOrder(position int) bool {
	paxbankTypes := o.options.Console.Type != nil
	wantsFullSpeed := o.freeOrderRequested || hasExpectedSpeed(o.plan, position)
	balancesShowWhenTransferEnds := !o.plan.Rules.LocalExecution
	return paxbankTypes && !wantsFullSpeed && balancesShowWhenTransferEnds
}

// newBalanceWait returns the object that asks a student's client program for the balances again and again after a set,
// until they are final. It asks nothing yet.
func (o *consoleObserver) newBalanceWait(set *consoleSet) *balanceWait {
	wait := &balanceWait{
		set:           set,
		load:          o.load,
		mayBeRepeated: !set.isReplay && !o.options.Once && !o.options.asksBeforeEachSet(),
	}
	if set.isReplay {
		wait.earlierEnd = o.bank.failedSets[set.position] // if the set has failed, its wrong balances are the goal
	}
	return wait
}

const (
	// maxExtraDeadlines is how many further deadlines a slow set gets at most, in a graded run or if later sets need
	// its balances.
	maxExtraDeadlines = 9
	// maxExtraTimeIfGraded limits that time in a graded run, unless the deadline itself is long.
	maxExtraTimeIfGraded = 3 * time.Minute
)

// graceForKeptBalances returns how long paxbank waits for a set beyond its deadline because the later sets need its
// balances. It is 0 if each set begins with a reset, or paxbank has proved unable to operate the program.
func (o *consoleObserver) graceForKeptBalances() time.Duration {
	deadline := o.options.Console.Deadline
	if !o.plan.KeepState || descriptionIsUnfit(o.program.operator) {
		return 0
	}
	if o.options.Limit == 0 {
		return maxExtraDeadlines * deadline
	}

	// A fifth of the run's limit is left, so that a program that hangs still gets its results. With a limit of 10
	// minutes and a deadline of 1, a set that begins after 2 minutes gets 8 - 2 - 1 = 5 more.
	remaining := o.options.Limit*4/5 - time.Since(o.runStarted) - deadline
	return max(remaining, 0).Round(time.Second)
}

// allowExtraTimeIfGraded lets a program that is still busy at its deadline go on for longer, if the run is graded. That
// is fairer than running the set again, which would give a rare deadlock a second chance.
func (o *consoleObserver) allowExtraTimeIfGraded(ctx context.Context) {
	if !o.options.Graded {
		return
	}

	// A deadline of 10 s gets 90 s more, one of 1 minute gets 3 minutes, and one of 5 minutes gets 10.
	deadline := o.options.Console.Deadline
	extraTime := max(2*deadline, min(maxExtraDeadlines*deadline, maxExtraTimeIfGraded))
	o.program.session.Extension = func() (time.Duration, func()) {
		// Like a repetition, the extra time is not charged to the project, so the later sets lose none of theirs.
		const alone = false
		return extraTime, o.machine.Repeat(ctx, alone)
	}
}

// recordHangOrExit notes in the record of a set if the student's program hung, or exited before it had shown the
// balances. A grader needs this to tell a bank that hangs from one that paxbank has operated in the wrong way.
func (o *consoleObserver) recordHangOrExit(set *consoleSet) {
	console := set.record.Console
	if console.Exit != "" {
		return // a crash, which the record already has
	}

	timeout, timedOut := errors.AsType[*operator.TimeoutError](set.failure)
	if timedOut && set.run.Hung() {
		console.Unanswered = timeout.Reason()
		return
	}

	exitedDuringSet := isError[*operator.EndedError](set.failure)
	noBalanceWasRead := console.Read == 0
	exitedWithoutBalances := noBalanceWasRead && o.program.session != nil && set.run.Ended()
	exitedBeforeNextSet := exitedWithoutBalances && o.program.hasSpareSetAfter(set.position)
	if exitedDuringSet || exitedBeforeNextSet {
		console.Unanswered = "it ended before it had shown the balances"
		console.Quit = true
	}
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
	if err == nil && set.assessment().Verdict != judge.Pass {
		err = o.program.session.KeepProjectLogs(dir)
	}
	if err != nil {
		o.notice(fmt.Sprintf("the project's log files of set %d could not be kept: %v", number, err))
	}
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
	return o.observe(ctx, position, false)
}

// adopt takes over a set that has run on another copy of the project, as if it had just run on this one. It moves that
// copy's logs from logDir to the end of its own, and parses the set's output again with the patterns for balances that
// are known by now.
func (o *consoleObserver) adopt(set *consoleSet, logDir string) *consoleSet {
	shiftLineNumbers, moveErr := operator.MoveLogs(logDir, o.program.dirs.logs)
	shiftLineNumbers(set.run.Log)
	shiftLineNumbers(set.run.Answers)
	set.failure = errors.Join(set.failure, moveErr)

	set.operator = o.program.operator
	set.bank = o.bank
	set.readOutputAgain()
	return set
}
