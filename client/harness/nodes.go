package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"time"

	"paxbank/client/internal/judge"
	"paxbank/client/internal/nodes/control"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/internal/reporting/mergedlog"
	"paxbank/client/launch"
	"paxbank/client/links"
	"paxbank/client/oracle"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/runner"
	"paxbank/client/session"
	"paxbank/client/testset"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// nodeSource runs sets on nodes that serve the contract, by themselves or through an adapter. It
// keeps the nodes as long as the topology stays the same and they can be reset.
type nodeSource struct {
	*run
	bank       *bank
	logs, data string // directories
	voice      *voice
}

func newNodeSource(x *run) *nodeSource {
	return &nodeSource{run: x, logs: filepath.Join(x.Scratch, "nodes"), data: filepath.Join(x.Scratch, "data"), voice: &voice{x: x}}
}

func (x *nodeSource) takes(*plan.Set) bool { return true }

func (x *nodeSource) label(*record.Set) {}

func (x *nodeSource) execute(ctx context.Context, i int) (record.Set, error) {
	if !x.abridges(i) {
		x.bank.runner.OmitLogs(nil)
	}
	x.tellProcessIDs(&x.plan.Sets[i])
	set, failed := x.runWithinLimit(ctx, &x.plan.Sets[i])
	if x.abridges(i) {
		x.bank.runner.OmitLogs(set.SettledLogs())
	}
	obstacle, stop := errors.AsType[*runner.ObstacleError](failed)
	if failed != nil && (!stop || obstacle.Cut && set.Obstacle == "") {
		set.Unfinished = cmp.Or(set.Unfinished, failed.Error())
	}
	if _, unusable := errors.AsType[*runner.NodesError](failed); unusable && x.bank.damaged && !x.plan.KeepState {
		return set, &leftoverError{failed}
	}
	silent := slices.ContainsFunc(set.Nodes, func(n record.Node) bool { return n.Err != "" })
	x.bank.damaged = x.bank.processes != nil && (len(x.bank.processes.Ended()) > 0 || restartFailed(&set) || silent)
	x.bank.backlogged = x.bank.runner.Backlogged() || set.CutShort()
	return set, failed
}

// runWithinLimit runs a set, and ends it at Options.SetLimit.
func (x *nodeSource) runWithinLimit(ctx context.Context, planned *plan.Set) (record.Set, error) {
	if x.SetLimit == nil {
		return x.bank.runner.RunSet(ctx, planned.Set)
	}
	limit := x.SetLimit(planned)
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	set, failed := x.bank.runner.RunSet(ctx, planned.Set)
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		set.EndAtLimit(fmt.Sprintf("its own time limit of %s", limit.Round(time.Second)))
	}
	return set, failed
}

// leftoverError reports that a fresh set could not begin on what the set before has left, such as a disk from
// which a node cannot start. The set has not run, and gets new processes.
type leftoverError struct{ error }

func (e *leftoverError) Unwrap() error { return e.error }

func metLeftovers(t *try) bool {
	_, met := errors.AsType[*leftoverError](t.failed)
	return met
}

// restartFailed reports whether a node that was killed in a set may not have come back from its disk.
func restartFailed(set *record.Set) bool {
	kills := set.Fault == record.FaultKill || set.Set.Midflight()
	return kills && slices.ContainsFunc(set.Problems, func(p record.Problem) bool { return p.Kind == record.NotExecuted })
}

func (x *nodeSource) logTry(set *record.Set, v *judge.SetVerdict) { x.logSet(x.bank.output, set, v) }

func (x *nodeSource) shared() sharing { return unshared }

func (x *nodeSource) repeat(context.Context, bool) func() { return func() {} }

func (x *nodeSource) discard() error {
	if x.plan.KeepState || x.bank != nil && x.bank.damaged { // otherwise the reset before a set is enough
		x.stop()
	}
	return nil
}

func (x *nodeSource) recover(_ int, failed error, _ bool) error {
	if x.failedSets >= maxFailedSets || x.Attach {
		return &NodesError{failed}
	}
	return nil
}

func (x *nodeSource) inspector() *runner.Runner {
	if x.bank == nil || x.overlaps(x.plan) { // the nodes may be running another set
		return nil
	}
	r, _ := x.bank.runner.(*runner.Runner)
	return r
}

func (x *nodeSource) close() error {
	x.stop()
	return nil
}

// setRunner is the part of *runner.Runner that executes sets.
type setRunner interface {
	RunSet(context.Context, testset.Set) (record.Set, error)
	OmitLogs(known map[string]uint64)
	Backlogged() bool
	Release() error
}

// nodeProcesses is the part of *launch.Processes that is needed once the nodes run.
type nodeProcesses interface {
	Ended() map[string]string
	PID(node string) int
	Copies() int
	DirectConnection() string
	Elsewhere() string
	Listen() (net.Listener, error)
	Stop()
}

// bank is a set of running nodes and the runner that uses them.
type bank struct {
	planned   *topology.Topology // as the plan has it, without addresses
	topology  *topology.Topology
	processes nodeProcesses       // nil with Attach
	output    *mergedlog.Follower // nil with Attach
	links     *links.Links        // nil without
	nodes     *session.Nodes
	runner    setRunner
	startup   time.Duration // how long the processes took to start
	// damaged: the last set has left a node that does not answer, has to be started from its disk, or has failed to.
	damaged bool
	// backlogged: the nodes may still have requests of the last set in a queue, which a reset need not empty.
	backlogged bool
}

// open starts or connects to nodes with the topology of a set, unless they are running
// already.
func (x *nodeSource) open(ctx context.Context, i int) error {
	t := x.plan.Sets[i].Topology
	if x.bank != nil && x.bank.planned == t && !x.mustRestart() {
		return nil
	}
	x.stop()
	return x.start(ctx, t)
}

// start starts or connects to nodes. REQUIRES: there are none.
func (x *nodeSource) start(ctx context.Context, t *topology.Topology) error {
	if err := x.CheckDelay(x.plan); err != nil {
		return &NodesError{err}
	}
	b := &bank{planned: t, topology: t}
	if x.startScripted != nil {
		began := time.Now()
		processes, r, err := x.startScripted(ctx, x.logs, x.runnerOptions())
		if err != nil {
			return &NodesError{err}
		}
		b.processes, b.runner, b.startup = processes, r, time.Since(began)
		x.bank = b
		return nil
	}
	var processes runner.Processes
	access := x.Access
	if x.Attach {
		if err := access.Check(ctx, t.Nodes()); err != nil {
			return &NodesError{err}
		}
		if len(x.FaultCommand) > 0 {
			processes = launch.NewHosts(x.FaultCommand, t, access)
		}
	} else {
		x.voice.progress(fmt.Sprintf("starting %d nodes", len(t.Nodes())))
		began := time.Now()
		b.output = mergedlog.Follow(x.logs)
		started, err := launch.Start(ctx, launch.Config{
			Topology: t, Command: x.Command, WorkDir: x.WorkDir, Listen: x.Listen, Sandbox: x.Sandbox, Access: x.Access,
			LogDir: x.logs, DataDir: x.data, Notice: x.voice.notice,
		})
		if err != nil {
			b.output.Close()
			return &NodesError{err}
		}
		b.processes, b.topology, processes, access = started, started.Topology(), started, started.Access()
		b.startup = time.Since(began)
		x.Hooks.Processes(started)
	}
	x.bank = b
	var err error
	if b.nodes, err = session.Connect(b.topology, access); err != nil {
		return &NodesError{err}
	}
	impossible := links.Possible(b.topology)
	if impossible != nil && x.cuts() {
		return &NodesError{fmt.Errorf("the links between the nodes cannot be cut: %w", impossible)}
	}
	holds := slices.ContainsFunc(x.plan.Sets, func(s plan.Set) bool { return s.Midflight() })
	delay, asked := x.networkDelay()
	delays := asked && b.undelayable() == ""
	needed := delays || x.cuts()
	if (x.Links || holds || needed || !x.Direct && (x.Name != "" || x.Attach)) && impossible == nil {
		if b.links, err = links.New(b.topology, links.Options{Listen: b.listen, Messages: x.TraceLimit > 0}); err != nil {
			return err
		}
	}
	var limits *pb.Limits
	if delays && x.Name == "" {
		limits = control.ReferenceLimits(delay)
	}
	if delays {
		b.links.SetLatency(delay.Within, delay.Between)
	}
	o := x.runnerOptions()
	o.Nodes, o.Processes, o.Links, o.Cuts, o.Elsewhere, o.Limits = b.nodes, processes, b.links, needed, b.elsewhere(), limits
	r, err := runner.New(o)
	if err == nil {
		b.runner = r
	}
	return err
}

// runnerOptions returns the options of a runner that do not depend on its nodes.
func (x *nodeSource) runnerOptions() runner.Options {
	delay, _ := x.networkDelay()
	return runner.Options{
		Render: func(now *record.Set, p testset.Print) string { return report.Table(new(x.Restore(now)), p) },
		Order:  x.Order, Fault: x.Fault, Deadline: x.Deadline,
		StaysStuck: x.stuck.Load, KnownWrong: x.wrong.Load,
		StuckAfter: time.Duration(x.plan.Rules.StuckAfterSeconds) * time.Second, FoundStuck: func() bool { return x.FoundStuck || x.leaderless.Load() },
		Hasty:               x.Hasty,
		KeptSets:            x.plan.KeptSets(),
		Latency:             max(delay.Within, delay.Between),
		CoordinatorMayBlock: x.plan.Rules.CoordinatorMayBlock,
		KeepState:           x.plan.KeepState, KeepGoing: x.KeepGoing, Notice: x.voice.notice, Nudge: x.Semantics == oracle.Course, TraceLimit: x.TraceLimit, Schema: x.Schema.Clone(), Started: x.res.Run.Started, Progress: x.voice.progress,
	}
}

// cuts reports whether the run cuts links between nodes.
func (x *nodeSource) cuts() bool {
	return x.Fault == record.FaultPartition || slices.ContainsFunc(x.plan.Sets, func(s plan.Set) bool {
		return faults.Cuts.In(&s.Set)
	})
}

// mustRestart reports whether the processes have to be replaced, because the last set could not be run on them or has left
// them a backlog. The runner itself restarts processes that exited.
func (x *nodeSource) mustRestart() bool {
	return x.replaceable() && (x.failedSets > 0 || x.bank.backlogged)
}

// replaceable reports whether the nodes were started here, and have no state that has to be kept.
func (x *nodeSource) replaceable() bool { return x.bank.processes != nil && !x.plan.KeepState }

func (x *nodeSource) stop() {
	b := x.bank
	if b == nil {
		return
	}
	x.bank = nil
	if x.Attach && b.runner != nil {
		if err := b.runner.Release(); err != nil {
			x.voice.notice(err.Error())
		}
	}
	if b.nodes != nil {
		b.nodes.Close()
	}
	if b.processes != nil {
		x.voice.progress("stopping the nodes")
		b.processes.Stop()
		x.logRest(b.output)
		x.Hooks.Processes(nil)
	}
	if b.links != nil {
		b.links.Close() // an error has no consequence now
	}
}

// elsewhere returns what runner.Options.Elsewhere needs, or nil if nothing is known about the
// processes of the nodes.
func (b *bank) elsewhere() func() string {
	if b.processes == nil {
		return nil
	}
	return b.processes.Elsewhere
}

// listen returns the listener of a link, where the nodes of the bank can reach it.
func (b *bank) listen(_, _ string) (net.Listener, error) {
	if b.processes != nil {
		return b.processes.Listen()
	}
	return net.Listen("tcp", "127.0.0.1:0")
}
