package operator

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"paxbank/client/console/transcript"
	"paxbank/client/console/trust"
	"paxbank/client/record/events"
	"paxbank/client/support/sandbox"
	"paxbank/internal/topology"
)

// Options say what is run.
type Options struct {
	Console *transcript.Console
	// Topology is the bank; nil is the default one.
	Topology *topology.Topology
	// TestSet has the rows of the sets, and Name is the name of the file that the program reads.
	TestSet []byte
	Name    string
	// Dir is a directory for the files of the program. It is created, and removed by Close.
	Dir string
	// Logs is a directory where the output of each process is appended to NAME.log; "" for none.
	Logs string
	// Note is written to each log before the output, as a line of its own.
	Note string
	// Project is the directory of a project without a sandbox; "" is the working directory.
	Project string
	// Sandbox contains the program; nil runs it with the rights of this process.
	Sandbox *sandbox.Policy
	// Separate: without a sandbox, the program still shares no port, process or file with another session. It must
	// run in a copy. See CanSeparate.
	Separate bool
	// Follow is given the process below which all others run. It may be nil. stop is called before they end.
	Follow func(pid int) (stop func())
	// Silent: the terminal does not repeat what is typed.
	Silent bool
	// WarmUp is a pause between the start of the servers and the first set.
	WarmUp time.Duration
	// BeforeClient: that pause comes before the client is started, and not at its first prompt.
	BeforeClient bool
	// Timed: the session notes its Times, and does not wait for silence after a prompt if it has its answer.
	Timed bool
	// Progress is told what is being waited for. It may be nil.
	Progress func(string)
	// InCopy: it runs in a copy of the project, also if the description does not ask for that.
	InCopy bool
	// WhenReady is called before the client is started, when all other processes are ready. It may be nil.
	WhenReady func(*Session) error
	// Ports are those that earlier starts have shown. They are waited for, like those of the description.
	Ports trust.Ports
	// Extension, unless nil, is called if a program is still busy at the deadline for its prompt. It returns how much
	// longer the prompt is awaited, and a function that is called afterwards.
	Extension func() (time.Duration, func())
	// AwaitsEverySet: the end of a set gets the Extension even if the program reads its terminal, as one with a thread
	// for that always does.
	AwaitsEverySet bool
	// StartDeadline, unless 0, replaces the description's deadline for the waits and pauses of a start. A search
	// shortens that, and a bank that had no time to get ready would fail every candidate.
	StartDeadline time.Duration
	// Events gets the stalls, and may be nil. A caller sets it after the start, in which a program may take its time.
	Events events.Sink
	// Host replaces real processes and terminals, for tests. It may be nil.
	Host StartHost

	// Launched is called when `setup` has ended and the processes of a session are about to start. It may be nil.
	Launched func()

	watcher *watcher // or nil
}

func (o *Options) sandboxed() bool { return o.Sandbox != nil && o.Sandbox.Mode != sandbox.None }

// project returns the directory of the project itself.
func (o *Options) project() string {
	if o.Sandbox != nil {
		return o.Sandbox.Work
	}
	return cmp.Or(o.Project, ".")
}

// settle returns the time between two readings of the balances that must agree.
func (o *Options) settle() time.Duration { return cmp.Or(o.Console.Settle, transcript.DefaultSettle) }

// pauses returns how long a start waits for the servers to elect their leaders: before the client is started, and at
// its first prompt.
func (o *Options) pauses() (beforeClient, atPrompt time.Duration) {
	described := min(o.Console.Ready, o.Console.Deadline)
	runsSetAtOnce := o.Console.RunsFirst && o.Console.HasProcesses()
	switch {
	case runsSetAtOnce:
		return o.WarmUp + described, 0
	case o.BeforeClient:
		return o.WarmUp, described
	}
	return 0, o.WarmUp + described
}

// namedPorts returns the ports that the description gives to the nodes and the other processes.
func (o *Options) namedPorts() (ports []int) {
	for i := range o.Topology.Nodes() {
		ports = append(ports, o.Console.Port(i))
	}
	for _, p := range o.Console.Processes {
		ports = append(ports, p.Port)
	}
	return slices.DeleteFunc(ports, func(port int) bool { return port == 0 })
}

// portOf returns the port of a node, or 0 if the description names none.
func (o *Options) portOf(node string) int {
	port, _ := strconv.Atoi(o.Console.OfNode(o.Topology, node)["port"])
	return port
}

// WithDeadline returns a copy of a description with another deadline.
func WithDeadline(c *transcript.Console, deadline time.Duration) *transcript.Console {
	changed := *c
	changed.Deadline = deadline
	return &changed
}
