package harness

import (
	"context"
	"time"

	"paxbank/client/input/course"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/runner"
	"paxbank/client/nodes/running"
	"paxbank/client/nodes/session"
	"paxbank/client/record"
	"paxbank/client/record/events"
	"paxbank/client/report"
	"paxbank/internal/topology"
)

// bankLauncher starts and stops banks of nodes. A start has three steps: start the processes or attach to running
// nodes, put the proxy between the nodes (nodes_proxy.go), and create the runner, which executes sets on them.
type bankLauncher struct {
	plan       *plan.Plan
	options    *Options
	runStarted time.Time
	mergedLog  *mergedLog
	events     events.Sink
	dirs       bankDirs
	watch      *launch.Watch
}

func newBankLauncher(parts *sharedParts, dirs bankDirs, sink events.Sink) *bankLauncher {
	return &bankLauncher{
		plan:       parts.plan,
		options:    parts.options,
		runStarted: parts.started,
		mergedLog:  parts.mergedLog,
		events:     sink,
		dirs:       dirs,
		watch:      parts.disk,
	}
}

// start returns a running bank with a topology. If it fails halfway, it returns the error together with the
// incomplete bank, which the caller must still stop. owesReset is runner.Options.OwesReset.
func (l *bankLauncher) start(ctx context.Context, t *topology.Topology, owesReset bool) (b *bank, err error) {
	o := l.options
	if err := o.CheckDelay(l.plan); err != nil {
		return nil, &NodesError{err}
	}

	b = &bank{plannedTopology: t}
	if !o.Attach {
		b.nodeLogs = o.Host.Follow(l.dirs.logs, l.mergedLog.live)
	}
	config := launch.Config{
		Topology: t, Command: o.Command, WorkDir: o.WorkDir, Listen: o.Listen, Sandbox: o.Sandbox, Access: o.Access,
		LogDir: l.dirs.logs, DataDir: l.dirs.data, Watch: l.watch,
	}
	spec := running.Spec{Config: config, Attach: o.Attach, FaultCommand: o.FaultCommand, OnProcesses: o.Processes}
	if b.Bank, err = running.Start(ctx, spec, o.Host, l.events); err != nil {
		return b, &NodesError{err}
	}
	return b, l.connect(b, owesReset)
}

// connect gives a bank whose nodes are running its connections, its proxy and its runner.
func (l *bankLauncher) connect(b *bank, owesReset bool) (err error) {
	b.connections, err = session.Connect(b.Topology(), b.Access())
	if err != nil {
		return &NodesError{err}
	}

	delay, delayRequested := requestedDelay(l.plan, l.options)
	delaysMessages := delayRequested && b.whyCannotDelay() == ""
	if !delaysMessages {
		delay = course.Delay{}
	}
	if err := l.startProxy(b, delay); err != nil {
		return err
	}

	o := l.runnerOptions()
	o.Nodes, o.Processes, o.Links, o.OwesReset = b.connections, b.Killer, b.Proxy, owesReset

	// Unless the proxy is essential, the runner removes it if the nodes cannot cope with it.
	o.Cuts = delaysMessages || l.cutsLinks()
	if b.startedByPaxbank() {
		o.Elsewhere = b.Processes.Elsewhere // tells whether the nodes have talked without the proxy
	}
	if delaysMessages && l.options.isReferenceServer() {
		o.Limits = readiness.ReferenceLimits(delay) // longer timeouts
	}

	b.runner, err = l.options.Host.NewRunner(o)
	return err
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
		Events: l.events,
		Render: func(current *record.Set, table testset.Print) string {
			withOriginalItems := o.Restore(current) // grading may have renamed the items
			return report.Table(&withOriginalItems, table)
		},
	}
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
			l.events.Notice(err.Error())
		}
	}
	if b.connections != nil {
		b.connections.Close()
	}

	b.Close()
	l.mergedLog.addFinalOutput(b.nodeLogs)
}
