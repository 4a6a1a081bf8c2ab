package harness

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/nodes/launch"
	"paxbank/client/report/mergedlog"
	"paxbank/client/support/load"
	"paxbank/internal/clock"
)

// Run executes the sets of a plan, judges them, and writes the results to o.Dir.
//
// The result is never nil. The error is a *NodesError if nodes could not be started or reached. Other errors are
// local, such as a full disk or a failed hook. Cancelling ctx is not an error: the result reports it.
func Run(ctx context.Context, p *plan.Plan, o Options) (res *Result, err error) {
	parts := newSharedParts(p, o)
	source := newSource(parts)
	loop := newSetLoop(parts, source)

	ctx, stopWatching := parts.disk.Start(ctx)
	defer stopWatching()

	// Stopping the bank and writing the final files are deferred, so that they also follow a panic. The bank is
	// stopped first, because the files include its last output.
	defer func() {
		if panicked := res == nil; panicked {
			parts.results.result.Run.Error = "internal error"
		}
		err = errors.Join(err, parts.results.finish(parts.mergedLog.err()))
	}()
	defer func() { err = errors.Join(err, source.close()) }()

	err = loop.run(ctx)
	if err != nil {
		parts.disk.CheckDisk() // a full disk may be why the nodes did not start
	}
	source.abandonRemainingSets()

	res = parts.results.result
	if full, ok := errors.AsType[*launch.FullDiskError](context.Cause(ctx)); ok {
		parts.results.writeErrReturned = true // the final files may not fit either
		return res, full
	}
	if ctx.Err() != nil {
		res.Run.Interrupted = true
		return res, nil
	}
	if nodesErr, ok := errors.AsType[*NodesError](err); ok {
		res.Run.NodesFailed = nodesErr.Error()
		if ended, ok := errors.AsType[*launch.EndedError](err); ok {
			res.Run.NodesFailed += LogOfFailedStart + filepath.Base(ended.Log())
		}
		parts.mergedLog.addEnd(nodesErr)
	}
	return res, err
}

// LogOfFailedStart stands between the reason why a node has not started and the name of its log, in Run.NodesFailed.
const LogOfFailedStart = "\n  its log: nodes/"

// NotStarted returns the result of a plan of which no set was run. It copies the plan's files to o.Dir.
func NotStarted(p *plan.Plan, o Options) (*Result, error) {
	parts := newSharedParts(p, o)
	return parts.results.result, parts.results.registerNewSets(p, parts.setJudge.maxScore)
}

// sharedParts are the things of which a run has exactly one. Constructors copy the ones that they need.
type sharedParts struct {
	plan    *plan.Plan
	options *Options  // with all defaults filled in
	started time.Time // all recorded times count from here
	// freeOrderRequested says that the user or the plan wants a console to get all transfers of a set at once.
	freeOrderRequested bool

	output       *userOutput   // shows progress and notices
	setJudge     *setJudge     // gives records their verdicts
	results      *resultStore  // collects the attempts, and writes them to the run directory
	mergedLog    *mergedLog    // collects what the bank prints
	keptBalances *keptBalances // follows the balances from set to set
	disk         *launch.Watch // ends the run when its disk is full
	cpuTurns     *load.Machine // if sets run on several copies of the bank, keeps one's judging from slowing another
}

// newSharedParts creates the objects that all sets of a run share, such as the judge, the store of results, the merged
// log and the output to the user. It takes the run's start time, but starts no process and writes no file.
func newSharedParts(p *plan.Plan, given Options) *sharedParts {
	options := given.withDefaults(p)
	started := clock.Now()
	output := &userOutput{options: options, live: mergedlog.NewLive(options.Log, started)}
	kept := newKeptBalances(p, options)
	cpuTurns := &load.Machine{}
	disk := &launch.Watch{Dir: options.Dir, Probe: options.Host.Probe} // a caller that uses Options.Scratch watches that disk

	setJudge := &setJudge{
		plan: p, options: options, output: output, keptBalances: kept, cpuTurns: cpuTurns,
		disk: disk,
	}

	topology := setJudge.topologyWithOriginalNames(&p.Sets[0])
	header := describeRun(p, options, started, topology)

	return &sharedParts{
		plan:               p,
		options:            options,
		started:            started,
		freeOrderRequested: options.setting.Chosen.Order == setting.Free,
		output:             output,
		setJudge:           setJudge,
		results:            newResultStore(options.Dir, header, output, cpuTurns),
		mergedLog:          newMergedLog(options, output.live, started, cpuTurns),
		keptBalances:       kept,
		disk:               disk,
		cpuTurns:           cpuTurns,
	}
}

// newSource returns the object that executes the sets: through a student's own client program if the options describe
// one, on several copies of the nodes at once if that is allowed, and otherwise on one set of nodes. It starts nothing.
func newSource(parts *sharedParts) source {
	switch {
	case parts.options.Console != nil:
		return newConsoleSource(parts)
	case mayRunAhead(parts.plan, parts.options):
		return newAheadSource(parts)
	default:
		return newNodeSource(parts, firstBankDirs(parts.options.Scratch))
	}
}
