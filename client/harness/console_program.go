package harness

import (
	"context"
	"fmt"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/console/trust"
	"paxbank/client/input/plan"
	"paxbank/client/record/events"
	"paxbank/client/report/mergedlog"
)

// consoleProgram starts and stops one copy of a student's project, which paxbank operates through its client program (a
// console). Most consoles read their sets from a file. So before each start, chooseSetsFrom decides which sets the
// program is to run, and the start gives it a file with just those (console_file.go).
type consoleProgram struct {
	plan        *plan.Plan
	description *transcript.Console // says how the program is started, and how it takes its sets
	operator    *operator.Operator  // starts the processes, and types into the program
	dirs        bankDirs
	mergedLog   *mergedLog
	load        *loadMonitor // measures how long the processes wait for processors
	progress    *stepProgress
	host        Host
	events      events.Sink

	session  *operator.Session   // nil while the program is not running
	nodeLogs *mergedlog.Follower // reads what its processes print; may be nil

	// The sets chosen for the current start have the indexes firstPosition to lastPosition in the plan.
	firstPosition, lastPosition int
	// originalNumbers has the numbers, as in the test set, of the chosen sets that are in the program's file.
	originalNumbers []int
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
	p.nodeLogs = p.host.Follow(p.dirs.logs, p.mergedLog.live)

	o.Logs = p.dirs.logs
	o.Dir = p.dirs.data
	o.Progress = p.progress.showDetail
	o.Launched = p.noteLaunch
	o.Follow = p.load.watch.Follow // includes each new process in the measurement of the load
	o.Topology = firstSet.Topology
	if firstSet.Topology != p.plan.Sets[0].Topology {
		o.Ports = trust.Ports{} // the ports that the operator has learned belong to other nodes
	}

	p.originalNumbers = p.numbersOfReadableSets()
	return p.replaceTestSet(o)
}

func (p *consoleProgram) noteLaunch() { p.events.Send(events.Started{}) }

// stop ends the program if it is running, and adds its last output to the merged log.
func (p *consoleProgram) stop() (err error) {
	if p.session != nil {
		err = p.session.Close()
		p.session = nil
	}

	p.mergedLog.addFinalOutput(p.nodeLogs)
	p.nodeLogs = nil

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
