package runner

import (
	"context"
	"time"

	"paxbank/client/input/testset"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/session"
	"paxbank/client/record"
	"paxbank/client/record/events"
	"paxbank/internal/clock"
)

// Runner runs sets on a bank, one after the other. It holds the state that lasts from one set to the next.
type Runner struct {
	options Options
	clock   runClock

	traits  *bankTraits
	nodes   *nodeStates
	items   *itemLocations
	proxy   *proxy
	control *nodeControl
	exits   *exitListener
	// session is the client that sends the commands. It finds the leader of each cluster by itself.
	session *session.Session

	unknownCalls    *unknownCalls
	transferHistory *transferHistory
	keptBalances    *keptBalances
	lockHolds       *lockHolds
	locks           *lockAccount
	loans           *hiddenLoans
	replySizeLimits *replySizeLimits

	// silenceLimit is how long the bank may answer no command at all before the rest of a batch stays unsent.
	silenceLimit time.Duration
	// omitLogsUpTo maps each node to the last log index that the next records leave out. OmitLogs sets it.
	omitLogsUpTo map[string]uint64
	// hasRunSet says that there are balances for the next set to keep.
	hasRunSet bool
	// changedByContinue says that Continue has run a command other than a read.
	changedByContinue bool
}

// runClock tells the time since the start of the run. All times in a record are on this clock.
type runClock struct{ started time.Time }

// now returns the time since the start of the run. Each result is later than the one before.
func (c runClock) now() time.Duration { return clock.Since(c.started) }

// New returns a runner. It sends nothing yet, and the nodes need not be configured.
func New(opt Options) (*Runner, error) {
	options := opt.withDefaults()
	if err := options.validate(); err != nil {
		return nil, err
	}

	client, err := session.New(options.Nodes)
	if err != nil {
		return nil, err
	}

	topology := options.Nodes.Topology()
	proxy := newProxy(options)
	nodes := newNodeStates(topology, proxy.neverCallsPeer) // under a one-way cut, who may lead depends on who calls
	control := newNodeControl(options, client, nodes, proxy)

	exits := &exitListener{heard: map[string]launch.Exit{}}
	if processes, isLocal := options.Processes.(localProcesses); isLocal {
		processes.OnExit(exits.hear)
	}

	return &Runner{
		options: options,
		clock:   runClock{started: options.Started},

		traits:  newBankTraits(options, &control.bank.BehindAdapter),
		nodes:   nodes,
		items:   &itemLocations{topology: topology},
		proxy:   proxy,
		control: control,
		exits:   exits,
		session: client,

		unknownCalls:    &unknownCalls{},
		transferHistory: &transferHistory{},
		keptBalances:    newKeptBalances(options),
		lockHolds:       &lockHolds{},
		locks:           &lockAccount{answeredAt: map[int64]time.Duration{}},
		loans:           &hiddenLoans{},
		replySizeLimits: &replySizeLimits{keepsLogs: options.KeepState, connections: options.Nodes, nodes: nodes},

		silenceLimit: max(minSilenceLimit, deadlinesOfSilence*options.Deadline),
	}, nil
}

// RunSet runs a set, and returns the record of what happened.
//
// The error is a *NodesError or an *ObstacleError, and the record may be incomplete then. Everything else that goes
// wrong is listed in the Problems of the record. If ctx ends, the commands that have not ended get the outcome
// "unknown", and the state of the nodes is still collected.
func (r *Runner) RunSet(ctx context.Context, set testset.Set) (record.Set, error) {
	runOnce := func(ctx context.Context) (record.Set, error) {
		run := r.beginSet(set)
		stopWatching := run.stalls.start(ctx)
		defer stopWatching()

		// 1. Reset the bank, tell each node whether it is live, and wait for a leader in each cluster.
		startErr := run.starter.startSet(ctx)
		hasStarted := startErr == nil

		if hasStarted {
			// 2. Run the batches of transfers and reads, and the fault commands between them.
			run.prepareAndRunCommands(ctx)

			// 3. Wait until the nodes are idle, and read the balances back through the bank.
			run.waitUntilIdleAndAudit(ctx)
		}

		// 4. Collect the balances, logs and counters of every node.
		run.collectResults(ctx, hasStarted)
		err := r.endSet(run, set, startErr)
		run.stalls.recordHungCall(run.record.set, ctx.Err() != nil)
		return *run.record.set, err
	}

	// Usually this calls runOnce once. But some nodes open another port for their peers' calls in the middle of a set.
	// The proxy has to forward each such port, and the set then begins again.
	result, err := r.repeatAfterLatePort(ctx, runOnce)

	// 5. Reset the bank for the next set, and see that this one has left nothing behind.
	r.control.owesReset = r.options.EndsWithReset
	if err == nil && r.options.EndsWithReset {
		r.closeWithReset(ctx, &result)
	}
	return result, err
}

// beginSet creates the empty record of a set, and the parts that will run the set. It also sets how large the nodes'
// answers about their state may be after this set.
func (r *Runner) beginSet(set testset.Set) *setRun {
	result := &record.Set{
		Set:      set,
		Topology: r.nodes.topology,
		Started:  r.clock.now(),
		Order:    r.options.Order,
		Fault:    r.options.Fault,
		Deadline: r.options.Deadline,
		Live:     r.nodes.where(set.StartsLive),
	}

	r.options.Events.Send(events.Began{Set: set.Number})
	run := r.newSetRun(result)
	r.proxy.beginSet()
	r.replySizeLimits.allowRepliesFor(set.Commands, r.items)
	return run
}

// endSet keeps what the next set needs to know about this one, and returns the error of RunSet. startErr is the error
// that kept the set from starting, or nil.
func (r *Runner) endSet(run *setRun, set testset.Set, startErr error) error {
	r.hasRunSet = true
	r.exits.failOnExit(nil)
	run.record.set.Exception = run.stuckChecker.quoteFirstError(r.nodes.ids)
	r.locks.revise(run.record.set)
	r.transferHistory.add(r.nodes.topology, set.Commands)

	// If the runner stopped waiting while the bank may still have been working, unanswered requests may still be
	// queued.
	stoppedWaitingEarly := run.limits.history().GaveUpOnBusyBank()
	r.traits.noteBacklog(stoppedWaitingEarly && r.session.Backlog() > 0)

	if startErr != nil {
		return run.recordFailedStart(startErr)
	}
	return run.obstacles.asError()
}

// Backlogged reports whether the last set ended while the nodes may still have had its requests in their queues.
func (r *Runner) Backlogged() bool { return r.traits.mayHaveBacklog }

// OwesReset reports whether the last set has ended without its reset, as after a crash or a hang.
func (r *Runner) OwesReset() bool { return r.control.owesReset }

// OmitLogs leaves old log entries out of the next records. known maps each node to the last index to leave out. With
// nil, the records have the whole logs again.
func (r *Runner) OmitLogs(known map[string]uint64) { r.omitLogsUpTo = known }

// Release restarts and connects all nodes, so that a bank that paxbank did not start works again after the run.
func (r *Runner) Release() error {
	return r.control.bank.Release(r.options.Processes, r.proxy.links != nil)
}
