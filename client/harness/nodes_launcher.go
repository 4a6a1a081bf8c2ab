package harness

import (
	"context"
	"path/filepath"
	"slices"
	"time"

	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/runner"
	"paxbank/client/nodes/session"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/report/mergedlog"
	"paxbank/client/support/textfmt"
	"paxbank/internal/auth"
	"paxbank/internal/topology"
)

// bankLauncher starts and stops banks of nodes. A start has three steps: start the processes or attach to running
// nodes, put the proxy between the nodes (nodes_proxy.go), and create the runner, which executes sets on them.
type bankLauncher struct {
	plan       *plan.Plan
	options    *Options
	runStarted time.Time
	mergedLog  *mergedLog
	output     *bankOutput
	dirs       bankDirs
	watch      *launch.Watch
	// hasStacks reports whether the nodes that were started last can print their stacks. It is nil without such nodes.
	hasStacks func() bool
}

func newBankLauncher(parts *sharedParts, dirs bankDirs, output *bankOutput) *bankLauncher {
	return &bankLauncher{
		plan:       parts.plan,
		options:    parts.options,
		runStarted: parts.started,
		mergedLog:  parts.mergedLog,
		output:     output,
		dirs:       dirs,
		watch:      parts.disk,
	}
}

// start returns a running bank with a topology. If it fails halfway, it returns the error together with the
// incomplete bank, which the caller must still stop.
func (l *bankLauncher) start(ctx context.Context, t *topology.Topology) (*bank, error) {
	if err := l.options.CheckDelay(l.plan); err != nil {
		return nil, &NodesError{err}
	}

	switch {
	case l.options.startScripted != nil:
		return l.startFakes(ctx, t)
	case l.options.Attach:
		return l.attach(ctx, t)
	default:
		return l.startProcesses(ctx, t)
	}
}

// startProcesses starts one process for each node of a topology, and connects to them.
func (l *bankLauncher) startProcesses(ctx context.Context, t *topology.Topology) (*bank, error) {
	l.output.progress("starting " + textfmt.Count(len(t.Nodes()), "node"))
	began := time.Now()
	nodeLogs := mergedlog.Follow(l.dirs.logs, l.mergedLog.live)

	processes, err := launch.Start(ctx, launch.Config{
		Topology: t,
		Command:  l.options.Command,
		WorkDir:  l.options.WorkDir,
		Listen:   l.options.Listen,
		Sandbox:  l.options.Sandbox,
		Access:   l.options.Access, // the certificate and the token for the calls to the nodes
		LogDir:   l.dirs.logs,
		DataDir:  l.dirs.data,
		Notice:   l.output.notice,
		Watch:    l.watch,
	})
	if err != nil {
		nodeLogs.Close()
		return nil, &NodesError{err}
	}

	b := &bank{
		plannedTopology: t,
		topology:        processes.Topology(),
		processes:       processes,
		nodeLogs:        nodeLogs,
		startupTime:     time.Since(began),
	}
	l.hasStacks = processes.HasStacks
	l.options.Hooks.Processes(processes)
	return b, l.connect(b, processes.Access(), processes)
}

// attach connects to nodes that are already running at the addresses of a topology.
func (l *bankLauncher) attach(ctx context.Context, t *topology.Topology) (*bank, error) {
	access := l.options.Access
	if err := access.Check(ctx, t.Nodes()); err != nil {
		return nil, &NodesError{err}
	}

	// The runner can kill and restart such nodes only if the user has given a command for that.
	var processControl runner.Processes
	if len(l.options.FaultCommand) > 0 {
		processControl = launch.NewHosts(l.options.FaultCommand, t, access)
	}

	b := &bank{plannedTopology: t, topology: t}
	return b, l.connect(b, access, processControl)
}

// startFakes returns a bank whose processes and runner are fakes that a test has supplied.
func (l *bankLauncher) startFakes(ctx context.Context, t *topology.Topology) (*bank, error) {
	began := time.Now()
	processes, fake, err := l.options.startScripted(ctx, l.runnerOptions())
	if err != nil {
		return nil, &NodesError{err}
	}

	b := &bank{plannedTopology: t, topology: t, processes: processes, runner: fake, startupTime: time.Since(began)}
	return b, nil
}

// connect gives a bank whose nodes are running its connections, its proxy and its runner. processControl lets the
// runner kill and restart nodes, and may be nil.
func (l *bankLauncher) connect(b *bank, access *auth.Access, processControl runner.Processes) (err error) {
	b.connections, err = session.Connect(b.topology, access)
	if err != nil {
		return &NodesError{err}
	}

	delay, delayRequested := requestedDelay(l.plan, l.options)
	delaysMessages := delayRequested && b.whyCannotDelay() == ""
	b.proxy, err = l.startProxy(b, delaysMessages)
	if err != nil {
		return err
	}

	o := l.runnerOptions()
	o.Nodes = b.connections
	o.Processes = processControl
	o.Links = b.proxy

	// Unless the proxy is essential, the runner removes it if the nodes cannot cope with it.
	proxyIsEssential := delaysMessages || l.cutsLinks()
	o.Cuts = proxyIsEssential

	if b.startedByPaxbank() {
		o.Elsewhere = b.processes.Elsewhere // tells whether the nodes have talked without the proxy
	}
	if delaysMessages {
		b.proxy.SetLatency(delay.Within, delay.Between)
		if l.options.isReferenceServer() {
			o.Limits = readiness.ReferenceLimits(delay) // longer timeouts
		}
	}

	created, err := runner.New(o)
	if err != nil {
		return err
	}
	b.runner = created
	return nil
}

// runnerOptions returns the options for a runner, without the ones that depend on a particular bank.
func (l *bankLauncher) runnerOptions() runner.Options {
	o := l.options
	delay, _ := requestedDelay(l.plan, o)
	lenientRules := o.Semantics == setting.Lenient

	return runner.Options{
		Started:    l.runStarted,
		Order:      o.Order,
		Fault:      o.Fault,
		Deadline:   o.Deadline,
		Latency:    max(delay.Within, delay.Between),
		KeepGoing:  o.KeepGoing,
		KeepState:  l.plan.KeepState,
		KeptSets:   l.plan.KeptSets(),
		TraceLimit: o.TraceLimit,
		Schema:     o.Schema.Clone(), // decodes the messages between the nodes, for diagrams

		// A user may still look at attached nodes, or at the bank between two sets.
		EndsWithReset: !l.plan.KeepState && !o.Attach && !o.asksBeforeEachSet() && !o.AsksNodes,

		// What the bank is allowed to do.
		Lenient:             lenientRules, // it may then need a read to prompt an election or a catch-up
		CoordinatorMayBlock: l.plan.Rules.CoordinatorMayBlock,
		LimitsLockAborts:    l.plan.Rules.NoLockAborts || l.plan.Rules.MinCommitted > 0,

		// How patient the runner is with a bank that makes no progress.
		StuckAfter: l.stuckAfter(),
		Hasty:      o.Hasty, // all waits are cut to a few seconds

		// What the user sees.
		Progress: l.output.progress,
		Notice:   l.output.notice,
		Observer: l.mergedLog.observer(),
		Stalled:  l.showStall, StallEnded: l.output.dropStall, SlowAnswers: l.output.noteSlowAnswers,
		Crashed: l.showCrash,
		Render: func(current *record.Set, table testset.Print) string {
			withOriginalItems := o.Restore(current) // grading may have renamed the items
			return report.Table(&withOriginalItems, table)
		},
	}
}

// showStall passes on the facts of a stall in the set with some number.
func (l *bankLauncher) showStall(number int, facts *record.Stall, failsIn time.Duration) {
	position := slices.IndexFunc(l.plan.Sets, func(set plan.Set) bool { return set.Number == number })
	shown := *facts
	shown.OffersStacks = l.hasStacks != nil && l.hasStacks()
	l.output.stall(l.options.stallShownLater(&l.plan.Sets[position], &shown, failsIn))
}

// stallShownLater returns a function that shows the facts of a stall with the times of its call. A set that runs before
// its turn is shown later, unless its verdict is about to come.
func (o *Options) stallShownLater(set *plan.Set, facts *record.Stall, failsIn time.Duration) (show func()) {
	seen := time.Now()
	return func() {
		held := time.Since(seen)
		current, left := *facts, max(failsIn-held, 0)
		current.For += record.Duration(held)

		verdictIsNear := failsIn > 0 && left < progress.StallAfter && held > progress.StallAfter
		if !verdictIsNear {
			o.Stalled(set, &current, left)
		}
	}
}

// showCrash passes on the crash of a node, with the path that its log has when the run has ended.
func (l *bankLauncher) showCrash(crash record.Crash) {
	crash.Log = Shown(filepath.Join(firstBankDirs(l.options.Scratch).logs, filepath.Base(crash.Log)))
	l.output.crash(func() { l.options.Crashed(crash) })
}

// briefStuckCheck is the length of a stuck check with Options.BriefStuckCheck.
const briefStuckCheck = 5 * time.Second

// stuckAfter returns for how long a bank must make no progress to count as stuck, or 0 for the usual time.
func (l *bankLauncher) stuckAfter() time.Duration {
	if l.options.BriefStuckCheck {
		return briefStuckCheck
	}
	return time.Duration(l.options.courseRules(l.plan).StuckAfterSeconds) * time.Second
}

// stop ends the processes of a bank and closes its connections. Attached nodes are left running as a working bank.
// The bank may be incomplete.
func (l *bankLauncher) stop(b *bank) {
	if l.options.Attach && b.runner != nil {
		if err := b.runner.Release(); err != nil {
			l.output.notice(err.Error())
		}
	}
	if b.connections != nil {
		b.connections.Close()
	}

	if b.startedByPaxbank() {
		l.output.progress("stopping the nodes")
		b.processes.Stop()
		l.mergedLog.addFinalOutput(b.nodeLogs)
		l.options.Hooks.Processes(nil)
	}
	if b.proxy != nil {
		b.proxy.Close() // an error has no consequence now
	}
}
