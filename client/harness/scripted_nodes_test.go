package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/runner"
	"paxbank/client/nodes/running"
	"paxbank/client/nodes/stall"
	"paxbank/client/record"
	"paxbank/client/record/events"
	"paxbank/client/support/crashlog"
	"paxbank/internal/auth"
	"paxbank/internal/clock"
	"paxbank/internal/topology"
)

// scriptedNodes stands in for the processes of a bank and for their runner. It does what a script says.
type scriptedNodes struct {
	running.Processes // nil: the methods that are missing below must not be called

	run      *scriptedRun
	number   int // of this start, from 1
	options  runner.Options
	topology *topology.Topology

	balances   map[int64]int64 // of the items that transfers have changed
	backlogged bool
}

// scriptedAddress is not on this machine, so no proxy is put before it. Nobody connects to it.
const scriptedAddress = "scripted.invalid:1"

// Start takes 200 ms to start nodes, or to fail.
func (h *scriptedHost) Start(ctx context.Context, config launch.Config) (running.Processes, error) {
	r := h.run
	placed := *config.Topology
	placed.Clusters = []topology.Cluster{{ID: "c1", Nodes: []topology.Node{{ID: "n1", Address: scriptedAddress}}}}
	nodes := &scriptedNodes{run: r, number: r.count("start"), topology: &placed, balances: map[int64]int64{}}
	nodes.spend(ctx, 200*time.Millisecond)

	if r.script.nth("starts", nodes.number, "works") == "fails" {
		nodes.log("fail to start")
		return nil, errors.New("n1 exited at once")
	}
	nodes.log("have started")
	return nodes, nil
}

// NewRunner returns the nodes, which are their own runner.
func (h *scriptedHost) NewRunner(o runner.Options) (SetRunner, error) {
	nodes, isStarted := o.Processes.(*scriptedNodes)
	if !isStarted {
		nodes = &scriptedNodes{run: h.run, number: h.run.count("start"), balances: map[int64]int64{}}
	}
	nodes.options = o
	return nodes, nil
}

func (n *scriptedNodes) log(format string, args ...any) {
	n.run.log(fmt.Sprint("nodes ", n.number), format, args...)
}

// spend lets time pass. It adds a few microseconds that differ from bank to bank, so that no two banks act at the
// same instant, which would leave their order to the scheduler.
func (n *scriptedNodes) spend(ctx context.Context, d time.Duration) {
	_ = clock.Sleep(ctx, d) // the caller looks at ctx
	time.Sleep(time.Duration(n.number*n.number) * 1009 * time.Nanosecond)
}

func (n *scriptedNodes) Ended() map[string]string     { return nil }
func (n *scriptedNodes) PID(string) int               { return 1000 + n.number }
func (n *scriptedNodes) Topology() *topology.Topology { return n.topology }
func (n *scriptedNodes) Access() *auth.Access         { return nil }
func (n *scriptedNodes) OnExit(func(launch.Exit))     {}
func (n *scriptedNodes) Elsewhere() (string, bool)    { return "", false }
func (n *scriptedNodes) OwesReset() bool              { return false }
func (n *scriptedNodes) Backlogged() bool             { return n.backlogged }

func (n *scriptedNodes) ProcessorTime() time.Duration {
	return time.Since(n.run.began) * time.Duration(n.run.script.number("percent of a processor for each copy", 0)) / 100
}

func (n *scriptedNodes) Stacks(_ context.Context, ids []string) map[string]crashlog.Dump {
	n.log("print the stacks of %v", ids)
	return map[string]crashlog.Dump{"n1": {Stacks: []crashlog.Stack{{Count: 1, Frames: []string{"node.go:7 Submit"}}}}}
}

// stall lets a set take its time without progress, and reports that as the runner does.
func (n *scriptedNodes) stall(ctx context.Context, set int, takes time.Duration, isSlow bool) {
	n.spend(ctx, stall.Shown)
	n.options.Events.Send(events.Stalled{Set: set, Facts: &record.Stall{For: record.Duration(stall.Shown)}, FailsIn: takes - stall.Shown})
	for left := takes - stall.Shown; left > 0 && ctx.Err() == nil; left -= time.Second {
		if isSlow {
			n.options.Events.Send(events.SlowAnswers{})
		}
		n.spend(ctx, time.Second)
	}
}

func (n *scriptedNodes) OmitLogs(known map[string]uint64) {
	n.run.logDetail(fmt.Sprint("nodes ", n.number), "omit logs %v", known)
}

func (n *scriptedNodes) StartOver(context.Context, *record.Set) bool {
	n.log("start over")
	clear(n.balances)
	return true
}

func (n *scriptedNodes) Release() error {
	n.log("are released")
	return nil
}

func (n *scriptedNodes) Stop() {
	n.spend(context.Background(), 0)
	n.log("have stopped")
}

// runnerError has a message of its own, and wraps one of the runner's errors, whose fields are private.
type runnerError struct {
	message string
	kind    error
}

func (e runnerError) Error() string { return e.message }
func (e runnerError) Unwrap() error { return e.kind }

// RunSet returns the record that the script asks for.
func (n *scriptedNodes) RunSet(ctx context.Context, set testset.Set) (record.Set, error) {
	o := &n.options
	behavior, takes := n.run.script.execution(set.Number, n.run.count(fmt.Sprint("set ", set.Number)))
	n.run.logDetail(fmt.Sprint("nodes ", n.number), "begin set %d", set.Number)
	o.Events.Progress(fmt.Sprint("running set ", set.Number))

	started := time.Since(o.Started)
	if isSlow := behavior == "stalls under load"; isSlow || behavior == "stalls" {
		n.stall(ctx, set.Number, takes, isSlow)
		takes = 0
	}
	n.spend(ctx, takes+time.Duration(set.Number)*17*time.Microsecond)
	if ctx.Err() != nil {
		behavior = "is cancelled"
	}
	n.log("set %d %s", set.Number, behavior)

	r := n.committed(set, started, behavior == "keeps old balances")
	err := n.misbehave(&r, behavior)
	r.Nodes[0].Balances = maps.Clone(n.balances)
	return r, err
}

// committed executes the transfer of a set, and returns the record of a right bank, without its final balances.
func (n *scriptedNodes) committed(set testset.Set, started time.Duration, skipsReset bool) record.Set {
	o := &n.options
	t := n.run.plan.Sets[set.Number-1].Topology
	ended := time.Since(o.Started)
	transfer := set.Commands[0]
	r := record.Set{
		Set: set, Topology: t, Order: o.Order, Fault: o.Fault, Started: started, Ended: ended, Busy: ended - started,
		Live: []string{"n1"}, LiveAtEnd: []string{"n1"}, QuorumAtEnd: []string{"c1"}, Leaders: []string{"n1"},
		Nodes: []record.Node{{
			ID: "n1", Cluster: "c1", Live: true, Reachable: true, Leader: "n1", Epoch: uint64(set.Number),
		}},
		Calls: []record.Call{{
			Command: transfer, Batch: 1, Kind: "intra", Start: started, End: ended,
			Reply: outcome.Reply{Outcome: outcome.Committed, Attempts: 1, Node: "n1"},
		}},
	}
	if set.Midflight() {
		r.Midflight = &record.Midflight{}
		r.Events = []record.Event{{Line: set.Commands[1].Line, Text: set.Commands[1].Text}}
	}

	switch {
	case o.KeepState:
		r.StartBalances = maps.Clone(n.balances)
	case skipsReset:
		n.balances = map[int64]int64{10: 10 - scriptedAmount, 11: 10 + scriptedAmount}
	default:
		clear(n.balances)
	}
	n.balances[transfer.From] = cmp.Or(n.balances[transfer.From], 10) - scriptedAmount
	n.balances[transfer.To] = cmp.Or(n.balances[transfer.To], 10) + scriptedAmount
	return r
}

// misbehave changes the record of a right bank, and the balances, to fit a behavior. It returns the runner's error.
func (n *scriptedNodes) misbehave(r *record.Set, behavior string) error {
	call := &r.Calls[0]
	undoTransfer := func(reply outcome.Outcome) {
		call.Outcome = reply
		n.balances[call.Command.From] = 10
		n.balances[call.Command.To] = 10
	}

	n.backlogged = false
	switch behavior {
	case "commits", "keeps old balances":
	case "aborts":
		undoTransfer(outcome.Aborted)
	case "gives no answer", "is cancelled":
		undoTransfer(outcome.Unknown)
	case "creates money":
		n.balances[call.Command.To]++
	case "stays stuck":
		n.balances[call.Command.To]++
		watched := record.Duration(time.Second)
		r.Problems = []record.Problem{{Kind: record.NotIdleAtEnd, Watched: watched, Text: "not idle"}}
	case "stalls":
		undoTransfer(outcome.Unknown)
		r.Problems = []record.Problem{{Kind: record.NoAnswer, Watched: record.Duration(progress.StuckAfter), Text: "no answer"}}
		r.Stall = &record.Stall{Hung: true, Nodes: []record.StalledNode{{ID: "n1", Role: record.Leader}}}
	case "stalls under load":
		r.SlowStall = true
	case "misses its fault":
		r.Midflight = &record.Midflight{Missed: "nothing was sent"}
	case "loses a node":
		r.Nodes[0].Err = "it does not answer"
	case "is not reset":
		r.Violations = []outcome.Violation{{Node: "n1", Call: "Reset", Field: "balance", Rule: outcome.RuleReset, Count: 1}}
	case "leaves a backlog":
		n.backlogged = true
	case "gives a notice":
		n.options.Events.Notice("the nodes offer no views")
	case "cannot be reset":
		undoTransfer(outcome.Unknown)
		return runnerError{"n1 cannot be reset", &runner.NodesError{}}
	case "lacks a call":
		undoTransfer(outcome.Unknown)
		return runnerError{"no node implements Transaction", &runner.ObstacleError{Cut: true}}
	default: // "panics", or a mistake in the script
		panic("the bank " + behavior)
	}
	return nil
}
