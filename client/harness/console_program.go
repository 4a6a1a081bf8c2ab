package harness

import (
	"context"
	"fmt"
	"slices"

	"paxbank/client/internal/consoles/operator"
	"paxbank/client/internal/consoles/operator/trust"
	"paxbank/client/internal/reporting/mergedlog"
	"paxbank/client/plan"
	"paxbank/client/transcript"
)

// consoleProgram starts and stops one copy of a student's project, which paxbank operates through its client program (a
// console). Most consoles read their sets from a file, so each start gets a file with the sets that it is to run: the
// given sets.
//
// The position of a set is its index in the plan. Its number is what a test set file calls it. Say that the plan has
// the sets 3, 4 and 7, and the program is started at position 1. The given sets are then 4 and 7. Its file usually
// calls them 1 and 2, and ends with a spare set 3, which is never run.
type consoleProgram struct {
	plan        *plan.Plan
	description *transcript.Console // says how the program is started, and how it takes its sets
	operator    *operator.Operator  // starts the processes, and types into the program
	dirs        bankDirs
	mergedLog   *mergedLog
	load        *loadMonitor // measures how long the processes wait for processors
	progress    *stepProgress
	// hasRealProcesses is false in tests that simulate the processes. Their clock does not fit the merged log.
	hasRealProcesses bool

	session  *operator.Session   // nil while the program is not running
	nodeLogs *mergedlog.Follower // reads what its processes print; may be nil
	// afterStop, unless nil, is called once when the program next stops.
	afterStop func()

	// The current start is for the sets from firstPosition to lastPosition. givenNumbers has the numbers of the ones
	// that are in its file.
	firstPosition, lastPosition int
	givenNumbers                []int
}

// canContinueWith reports whether the program is running, and can take the set at a position without a restart.
func (p *consoleProgram) canContinueWith(position int) bool {
	restartsForEachSet := p.description.RestartEachSet && !p.plan.KeepState
	topologyChanges := p.plan.Sets[position].Topology != p.plan.Sets[p.firstPosition].Topology
	needsOtherServers := p.description.Servers != nil && topologyChanges
	return p.session != nil && !restartsForEachSet && !needsOtherServers
}

// chooseSetsFrom decides which sets the next start gets: the set at a position and all later ones. A program that runs
// its whole file without a pause gets only that one set, unless the balances are kept.
func (p *consoleProgram) chooseSetsFrom(position int) {
	p.firstPosition = position
	p.lastPosition = len(p.plan.Sets) - 1
	if p.description.RunsWholeFile() && !p.plan.KeepState {
		p.lastPosition = position
	}
}

// start starts the student's client program for the sets that were chosen for it, and stores the session. A failed
// start is tried again as long as the failure may not be the program's own fault.
func (p *consoleProgram) start(ctx context.Context) (err error) {
	p.session, err = p.operator.Start(ctx, p.prepareStart)
	return err
}

// startWithoutRetry starts the program for the chosen sets, and gives up at the first failure.
func (p *consoleProgram) startWithoutRetry(ctx context.Context) (err error) {
	p.session, err = p.operator.StartOnce(ctx, p.prepareStart)
	return err
}

// prepareStart fills in the options o for one start of the student's client program: the directories, the topology, and
// a test set file with the sets that it is to run. It also shows the start as progress, and begins to follow the
// program's logs.
func (p *consoleProgram) prepareStart(o *operator.Options) error {
	firstSet := &p.plan.Sets[p.firstPosition]
	p.progress.beginStep(fmt.Sprintf("starting for set %d", firstSet.Number))
	p.load.beginPeriod()

	p.nodeLogs.Close() // left from a start that has failed
	if p.hasRealProcesses {
		p.nodeLogs = mergedlog.Follow(p.dirs.logs)
	}

	o.Logs = p.dirs.logs
	o.Dir = p.dirs.data
	o.Progress = p.progress.showDetail
	o.Follow = p.load.watch.Follow // includes each new process in the measurement of the load
	o.Topology = firstSet.Topology
	if firstSet.Topology != p.plan.Sets[0].Topology {
		o.Ports = trust.Ports{} // the ports that the operator has learned belong to other nodes
	}

	p.givenNumbers = nil
	for _, set := range p.plan.Sets[p.firstPosition : p.lastPosition+1] {
		if !set.Midflight() { // the program could not read such a set
			p.givenNumbers = append(p.givenNumbers, set.Number)
		}
	}
	return p.narrowTestSet(o)
}

// narrowTestSet replaces the whole test set in o with a file that has only the given sets. It returns an
// operator.LimitError, which blames paxbank and not the project, if the program cannot be started with such a file.
func (p *consoleProgram) narrowTestSet(o *operator.Options) (err error) {
	wholeFile := o.TestSet
	firstNumber := p.givenNumbers[0]
	if p.renumbersSets() {
		o.TestSet = transcript.Renumbered(p.plan.File, wholeFile, p.givenNumbers)
		o.Note = fmt.Sprintf("paxbank: started for set %d, which is set 1 in the program's file", firstNumber)
	}

	isGiven := func(number int) bool { return slices.Contains(p.givenNumbers, number) }
	o.TestSet, err = p.plan.File.Cut(o.TestSet, isGiven)
	if err != nil {
		return &operator.LimitError{Err: fmt.Errorf("%s: %w", p.plan.Path, err)}
	}
	// The rest applies only if each start gets a fresh copy of the working directory.
	if !p.description.RunsInCopy() {
		return nil
	}

	// A program that paxbank cannot give a file always begins with the first set of its own.
	if !p.description.TakesTestSet() && firstNumber != p.plan.File.Sets[0].Number {
		reason := operator.Uncalibrated(p.description) // what the description lacks
		return &operator.LimitError{Err: fmt.Errorf("the program cannot be started at set %d; %s", firstNumber, reason)}
	}

	// Many programs exit after their last set, before paxbank can ask for the balances. A spare set keeps them alive.
	if !p.description.RunsWholeFile() {
		spareNumber := slices.Max(p.numbersInFile()) + 1
		o.TestSet = transcript.Padded(p.plan.File, wholeFile, o.TestSet, spareNumber, o.Topology)
	}
	return nil
}

// renumbersSets reports whether the given sets are numbered from 1 in the program's file. They are if the program runs
// in a copy of the project and gets only a part of the test set.
func (p *consoleProgram) renumbersSets() bool {
	chosen := p.lastPosition - p.firstPosition + 1
	return p.description.RunsInCopy() && chosen < len(p.plan.File.Sets)
}

// numbersInFile returns the numbers that the given sets have in the program's file. For the sets 4, 5 and 7 these are
// 1, 2 and 3 if they were renumbered.
func (p *consoleProgram) numbersInFile() []int {
	numbers := slices.Clone(p.givenNumbers)
	if p.renumbersSets() {
		for i := range numbers {
			numbers[i] = i + 1
		}
	}
	return numbers
}

// hasSpareSetAfter reports whether the test set file that the student's program was given has a spare set after
// the set at a position. That is so only if the program is restarted for each set, was started for this one, and pauses
// between sets. Only then is it a mistake if the program exits after the set.
func (p *consoleProgram) hasSpareSetAfter(position int) bool {
	wholeFile := p.operator.TestSet
	spareNumber := len(p.plan.File.Sets) + 1
	padded := transcript.Padded(p.plan.File, wholeFile, wholeFile, spareNumber, p.plan.Sets[position].Topology)
	canAddSet := len(padded) > len(wholeFile) // Padded returns the file unchanged if it cannot add one

	startedForThisSet := position == p.firstPosition && p.description.RestartEachSet
	return canAddSet && startedForThisSet && !p.description.RunsWholeFile()
}

// stop ends the program if it is running, and adds its last output to the merged log.
func (p *consoleProgram) stop() (err error) {
	if p.session != nil {
		err = p.session.Close()
		p.session = nil
	}

	p.mergedLog.addFinalOutput(p.nodeLogs)
	p.nodeLogs = nil

	if p.afterStop != nil {
		p.afterStop()
		p.afterStop = nil
	}
	return err
}

// stepProgress makes progress messages of the form "step: detail", such as "set 2: waiting for the prompt".
type stepProgress struct {
	show func(string)
	step string
}

// beginStep shows that a new step begins.
func (p *stepProgress) beginStep(step string) {
	p.step = step
	p.show(step)
}

// showDetail shows what the current step is waiting for.
func (p *stepProgress) showDetail(detail string) { p.show(p.step + ": " + detail) }
