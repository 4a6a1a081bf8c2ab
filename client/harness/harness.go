// Package harness executes a plan against an implementation: it starts the nodes or
// attaches to running ones, runs the sets, checks each set as soon as it has ended, and
// updates the run directory after every set.
//
//	res, err := harness.Run(ctx, plan, harness.Options{
//		Implementation: harness.Implementation{Command: command},
//		Dir:            dir,
//	})
//	code := res.ExitCode()
//
// Run always stops the nodes that it started and writes the results so far, also after an
// error, an interrupt or a panic. If nodes cannot be reset after a set, their processes are
// replaced, so that the next set is not affected.
package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"paxbank/client/check"
	"paxbank/client/internal/consoles/operator"
	"paxbank/client/internal/judge"
	"paxbank/client/internal/reading/setting"
	"paxbank/client/internal/reporting/mergedlog"
	"paxbank/client/internal/support/load"
	"paxbank/client/internal/support/stamp"
	"paxbank/client/launch"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/runner"
	"paxbank/internal/version"
)

// Answer is the reply of a hook: what to do next.
type Answer int

// The answers.
const (
	Go Answer = iota
	Skip
	Quit
)

// Hooks are called during a run. All are optional.
type Hooks struct {
	// Notice is called with a sentence that the user should read now, such as why no set
	// can pass.
	Notice func(string)
	// Processes is called with the started processes, and with nil once they have stopped.
	Processes func(*launch.Processes)
	// ProcessIDs, unless nil, is called before each set with the process id of every node, as in "n1=4711 n2=4712".
	ProcessIDs func(string)
	// Before is called before a set: run it, skip it, or end the run.
	Before func(ctx context.Context, set *plan.Set) Answer
	// After is called after a set was checked. It may query the nodes through r. Quit
	// ends the run. On nodes without Overlap it may append sets to the plan, and update its Inputs.
	After func(ctx context.Context, r *runner.Runner, set *record.Set, v *judge.SetVerdict) (Answer, error)
}

// Options configure a run.
type Options struct {
	Implementation
	Order, Fault string        // as in package runner; "" means that of the plan, then the default there
	Deadline     time.Duration // of a command; 0 means the runner's default
	KeepGoing    bool          // also when no set can pass on these nodes; see runner.ObstacleError
	Semantics    string        // what the nodes may do; "" means that of the plan, then the default of SemanticsFor
	TraceLimit   int           // as in package runner
	// Limit is the time after which the caller ends the run, or 0. With kept balances, a console's slow
	// set is awaited within it.
	Limit time.Duration
	// LimitName names that limit in the record of the set which it ends. With "", the user is taken to have ended it.
	LimitName string
	// SetLimit returns the time after which an attempt of a set on nodes is ended. The run goes on. Optional.
	SetLimit func(*plan.Set) time.Duration
	// Graded: a console that is busy at its deadline gets much more time, and the records say whether it has hung.
	Graded bool
	// FoundStuck: an earlier run has watched this bank make no progress, so this one watches it only briefly.
	FoundStuck bool
	// Hasty is as in package runner.
	Hasty bool
	// Once: a set is never executed again because the machine is busy.
	Once bool
	// Overlap: while a set waits, later ones may run on further nodes or copies of a console's
	// project, where that is safe. They are still reported in order. The hook After gets no runner
	// then, and Processes and Restore are called concurrently.
	Overlap bool
	// Machine is needed if a console's run shares the machine with other runs.
	Machine Machine
	// Memory lets the runs of one console on one bank share a calibration. Optional.
	Memory *operator.Memory
	// ConsoleHost replaces the processes and terminals of a console, for tests. Optional.
	ConsoleHost operator.StartHost
	// StartDeadline, unless 0, replaces a console's deadline while it starts.
	StartDeadline time.Duration
	// ShortWaits: once the bank has failed a set in a way that no delay explains, sets that are stuck do
	// not repeat their waits; see runner.Options.StaysStuck and KnownWrong.
	ShortWaits bool
	// Links: the nodes of this repository, too, reach each other through this program, which can
	// then disturb what they say. All others always do, unless they may be on other machines or
	// Direct is set: that is how it is known whether they replicate.
	Links, Direct bool
	// NetworkDelay is a valid value of --delay. It comes before the delay of the course.
	NetworkDelay string
	// Dir is the run directory. It must exist; see RunDir. Nodes keep their data and
	// logs in it.
	Dir string
	// Scratch takes the data and logs of the nodes instead of Dir, which they then need not reach.
	Scratch string
	// Restore translates the record of a set before it is judged and stored, for plans whose items
	// were renamed. Optional.
	Restore func(*record.Set) record.Set
	// Args is the command line. It is stored with the results.
	Args []string
	// Progress is called with short progress messages. Optional.
	Progress func(string)
	Hooks

	contention func() float64                          // replaces launch.Contention, for tests
	copies     func(nodeProcesses) int                 // replaces their Copies, for tests
	delay      func(*load.Watch, time.Time) load.Delay // replaces its Delay, for tests
	// startScripted replaces the start of nodes and their runner, for tests.
	startScripted func(ctx context.Context, logDir string, o runner.Options) (nodeProcesses, setRunner, error)
}

// Result is the outcome of a run.
type Result struct {
	Run      record.Run
	Verdicts []judge.SetVerdict
	Dir      string
	Quit     bool // a hook ended the run
	// Stopped: the run ended early, because no set can pass on these nodes.
	Stopped bool

	planned []report.Planned
}

// Grade returns the score of the run, with a section for each planned set.
func (r *Result) Grade() *report.Grade { return report.FromRun(&r.Run, r.Verdicts, r.planned...) }

// Verdict returns the verdict of the whole run.
func (r *Result) Verdict() judge.RunVerdict { return judge.Total(&r.Run, r.Verdicts) }

// ExitCode returns the exit code of the process for this run.
func (r *Result) ExitCode() int { return check.ExitCode(&r.Run, r.Verdict()) }

// NodesError reports that nodes could not be started or reached.
type NodesError struct{ err error }

func (e *NodesError) Error() string { return e.err.Error() }
func (e *NodesError) Unwrap() error { return e.err }

// maxFailedSets is how many consecutive sets may fail because the nodes cannot be reset.
// The run ends then, because the next set would only time out as well.
const maxFailedSets = 2

// run is the state of a run in progress.
type run struct {
	Options
	// atOnce: the free order was asked for, so typed transfers do not wait for each other.
	atOnce bool

	plan       *plan.Plan
	res        *Result
	source     source
	ahead      *overlap
	told       sync.Map     // the notices that the user has got
	twins      atomic.Int64 // counts the tries of a console that have run ahead
	launched   atomic.Int64 // counts the copies of a console whose processes are running
	failedSets int          // consecutive sets that could not be run
	// stuck: with ShortWaits, the bank has failed a set without coming to rest.
	stuck atomic.Bool
	// wrong: with ShortWaits, the bank has failed a set in a way that no delay explains.
	wrong atomic.Bool
	// leaderless: a set that counts was watched to make no progress.
	leaderless atomic.Bool
	// heavy: a copy of the console has needed the machine for itself.
	heavy atomic.Bool
	// conduct is that of the last verdict that has one. Sets that run ahead read it.
	conduct atomic.Pointer[record.Conduct]
	// known is the ledger of record.Set.Abridged, and departure is record.Set.Departure for the next set.
	known     map[int64]int64
	departure string
	// aside has the tries that do not count, by the number of their set. asideErr says that one could not be written.
	aside    map[int][]record.Try
	asideErr error
	// recorder writes the run directory.
	recorder *report.Recorder
	log      mergedlog.Writer
	// unwritten: the results of a set could not be written, and the error says so.
	unwritten bool
	// findings are those of the sets in res.
	findings []judge.Findings
}

// Run executes the plan. The result is never nil. The error is a *NodesError if nodes
// could not be started or reached; other errors are local, such as a full disk or a
// failed hook. Cancelling ctx is not an error: the result reports it.
func Run(ctx context.Context, p *plan.Plan, o Options) (res *Result, err error) {
	x := newRun(p, o)
	defer func() {
		x.Progress("writing the reports")
		defer x.Progress("")
		x.recordNotRun()
		writeErr := errors.Join(x.asideErr, x.log.Err(), x.recorder.Finish(&x.res.Run, x.res.Verdicts))
		if writeErr != nil && !x.unwritten {
			err = errors.Join(err, fmt.Errorf("the results cannot be written: %w", writeErr))
		}
	}()
	// Stop the nodes even after a panic. The caller reports the panic.
	defer func() { err = errors.Join(err, x.source.close(), x.ahead.mergeLogs()) }()
	defer x.ahead.end()
	err = x.sets(ctx)
	x.setAsideAhead(endedEarly)
	x.res.Run.Interrupted = ctx.Err() != nil
	switch nodes, failed := errors.AsType[*NodesError](err); {
	case x.res.Run.Interrupted:
		err = nil
	case failed:
		x.res.Run.NodesFailed = nodes.Error()
	}
	return x.res, err
}

// newRun fills in the defaults, and chooses the source. It starts nothing.
func newRun(p *plan.Plan, o Options) *run {
	if o.Progress == nil {
		o.Progress = func(string) {}
	}
	if o.contention == nil {
		o.contention = launch.Contention
	}
	if o.copies == nil {
		o.copies = nodeProcesses.Copies
	}
	if o.delay == nil {
		o.delay = (*load.Watch).Delay
	}
	if o.Hooks.Processes == nil {
		o.Hooks.Processes = func(*launch.Processes) {}
	}
	o.Order, o.Semantics = cmp.Or(o.Order, p.Order), SemanticsFor(&o.Implementation, o.Semantics, p.Semantics)
	o.Scratch = cmp.Or(o.Scratch, o.Dir)
	if o.Restore == nil {
		o.Restore = func(set *record.Set) record.Set { return *set }
	}
	x := &run{Options: o, plan: p, atOnce: o.Order == record.OrderFree, known: map[int64]int64{}, res: &Result{Dir: o.Dir}, recorder: report.NewRecorder(o.Dir)}
	x.aside = map[int][]record.Try{}
	x.log.Dir = o.Dir
	first := newNodeSource(x)
	x.source, x.ahead = newSource(x, first), newOverlap(x, first)
	x.res.Run = record.Run{
		TestSet: Relative(p.Path), Started: stamp.Now(), Topology: x.notRun(&p.Sets[0]).Topology, Order: x.Order, Fault: x.Fault,
		NodeCmd: strings.Join(Unplaced(strings.Fields(o.Name)), " "), Args: Unplaced(o.Args), Host: Host(), Commit: Commit(),
		Version: version.Number,
		Bank:    o.Title(), Course: setting.Course(p.Course), Containment: o.Containment(),
	}
	return x
}

// keepInputs copies the input files into the run directory, so that the run can be
// repeated from there.
func (x *run) keepInputs() error {
	for _, in := range x.plan.Inputs {
		if err := os.WriteFile(filepath.Join(x.Dir, in.Name), in.Data, 0o644); err != nil {
			return fmt.Errorf("writing results: %w", err)
		}
	}
	return nil
}

// adoptNewSets makes the sets that the plan has gained part of the run: at first all, and later those that a hook appends.
// It writes a grade without points for them, which is the result if the process dies before the next set has ended.
func (x *run) adoptNewSets() error {
	added := x.plan.Sets[len(x.res.planned):]
	if len(added) == 0 {
		return nil
	}
	if err := x.keepInputs(); err != nil {
		return err
	}
	for i := range added {
		set := &added[i]
		// The maximum score of a set does not depend on the run, so a skipped set gives
		// it.
		v := judge.Set(x.notRun(set), x.plan.Expected)
		x.res.planned = append(x.res.planned, report.Planned{Set: set.Number, Line: set.Line, Max: v.MaxScore})
	}
	if err := x.recorder.Begin(&x.res.Run, x.res.planned); err != nil {
		return fmt.Errorf("writing results: %w", err)
	}
	return nil
}

// notice clears the progress line before it shows a sentence.
func (x *run) notice(text string) {
	if x.Notice != nil {
		x.Progress("")
		x.Notice(text)
		x.told.Store(text, true)
	}
}

// Shown returns a directory relative to the working directory, for messages.
func Shown(dir string) string {
	here, err := os.Getwd()
	if err != nil || !filepath.IsAbs(dir) {
		return dir
	}
	if rel, err := filepath.Rel(here, dir); err == nil {
		return rel
	}
	return dir
}
