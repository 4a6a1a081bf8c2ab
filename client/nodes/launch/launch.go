package launch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"paxbank/client/support/invoked"
	"paxbank/client/support/sandbox"
	"paxbank/internal/auth"
	"paxbank/internal/child"
	"paxbank/internal/topology"
)

// Limits for starting and stopping.
const (
	// DefaultReadyTimeout is the time that a node has to serve Control.Status after its
	// start. It is long enough for programs that start slowly, such as those of a virtual
	// machine.
	DefaultReadyTimeout = 20 * time.Second
	// BusyMachine is the contention from which a timeout may not be a node's own fault. One
	// that is not ready in time gets the same time again, up to maxReadyTimeouts times in all.
	BusyMachine      = 2
	maxReadyTimeouts = 4
	// pollInterval is the time between two checks whether a starting node is ready. It grows to
	// maxPollInterval, so that the checks take no time from nodes that start slowly.
	pollInterval    = 5 * time.Millisecond
	maxPollInterval = 100 * time.Millisecond
	// startTries is the number of attempts to start a node that ends right after its
	// start, each on another port: the port may have been taken.
	startTries = 5
	// samePortTries is the number of attempts to restart a node on its old port.
	samePortTries = 3
	// stopGrace is the time between SIGTERM and SIGKILL.
	stopGrace = 3 * time.Second
	// tailLines and tailColumns limit the excerpt from the log of a node that did not
	// start.
	tailLines   = 8
	tailColumns = 200
	// tailBytes is how much of the log is read for the excerpt.
	tailBytes = 64 << 10
	// crashBytes is how much of it is read for the reason of an exit. All goroutines of a
	// Go program may follow it.
	crashBytes = 1 << 20
)

// Config specifies the nodes to start.
type Config struct {
	// Topology contains the nodes to start. Its addresses are ignored: every node gets a
	// new one, of the kind that Listen selects.
	Topology *topology.Topology
	// Command is the program and its arguments, with the placeholders {id}, {listen} and
	// {data}. Empty means DefaultCommand.
	Command []string
	// WorkDir is the directory in which nodes without a sandbox start; "" is the working directory.
	WorkDir string
	// LogDir receives the output of every node in ID.log, DataDir a directory for every
	// node. Both are created; Stop removes DataDir.
	LogDir, DataDir string
	// ReadyTimeout limits the start of every node; 0 means DefaultReadyTimeout.
	ReadyTimeout time.Duration
	// Listen is ListenTCP, which is the default, or ListenUnix.
	Listen string
	// Sandbox, when set, runs every node in a sandbox of its own, with the policy's
	// limits for each. With ListenUnix a node has no network; otherwise it shares the
	// network of this program (see sandbox.Worker). Inside a sandbox {data} is
	// sandbox.DataDir.
	Sandbox *sandbox.Policy
	// Access has the credentials for the nodes; nil means none. With TLS, our own server
	// gets the certificate that has the node's name, beside the certificate of this
	// program. The token is not used: Start creates a new one.
	Access *auth.Access
	// Notice, when set, is called with a sentence about a node that has ended or hangs at its start, while Start
	// still tries.
	Notice func(string)
	// Watch, when set, has been started, and hears of each node that ends by itself.
	Watch *Watch

	contention func() float64 // replaces Contention, for tests
}

// Kinds of addresses that nodes listen on.
const (
	ListenTCP  = "tcp"  // on free ports of 127.0.0.1
	ListenUnix = "unix" // on sockets in a private directory: unix:///…/n1.sock
)

// Processes are the node processes that one call of Start started.
type Processes struct {
	cfg     Config
	spawner *spawner
	first   firstStart
	token   string // authorises calls of Control
	// listeners counts the results of Listen, for the names of their sockets.
	listeners atomic.Int64
	// earlier are the sockets from before the start. A closed connection is listed for about a
	// minute, so one of an earlier run can seem to lead to a node that has its port now.
	earlier map[openSocket]bool

	mu        sync.Mutex
	topology  *topology.Topology // with addresses
	nodes     map[string]*node
	endpoints map[string]endpoint // by node
	logs      map[string]*nodeLog // by node; not changed after Start
	sockets   string              // directory of ListenUnix
	stopped   bool
	onExit    []func(Exit)
}

type node struct {
	id, address string
	process     process
	killed      bool  // on purpose
	survival    error // says that its address has answered after that
	// dumped: Stacks has asked for its stacks, which ends it. They begin at the position dumpedAt of its log.
	dumped   bool
	dumpedAt int64
	// exit says how the process ended, with its last words. REQUIRES: it has ended.
	exit func() Exit
}

// DefaultCommand returns the command of our own server, which is in the directory of the
// running program.
func DefaultCommand() ([]string, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("the path of this program cannot be determined: %w", err)
	}
	server, err := child.FindProgram("", filepath.Join(filepath.Dir(self), "paxbank-server"))
	if err != nil {
		return nil, fmt.Errorf(`there is no bank to test. To begin one, run "%s init my-bank --lang go" and go into my-bank. `+
			`If you have a bank, write a paxbank.yaml in its directory and start paxbank there, `+
			`or give --node-cmd "./my-node --id {id} --listen {listen} --data {data}". `+
			`The reference server is not beside this program (make build, in the repository)`, invoked.Name())
	}
	return []string{server, "--id", "{id}", "--listen", "{listen}", "--data", "{data}"}, nil
}

// isOwn reports whether a command starts our own server.
func isOwn(command []string) bool {
	own, err := DefaultCommand()
	if err != nil {
		return false
	}
	path, err := child.FindProgram("", command[0])
	if err != nil {
		return false
	}
	a, errA := os.Stat(path)
	b, errB := os.Stat(own[0])
	return errA == nil && errB == nil && os.SameFile(a, b)
}

// Start starts all nodes concurrently and returns when every node is ready. After an
// error all nodes have been stopped.
func Start(ctx context.Context, cfg Config) (*Processes, error) {
	if len(cfg.Command) == 0 {
		var err error
		if cfg.Command, err = DefaultCommand(); err != nil {
			return nil, err
		}
	}
	cfg.ReadyTimeout = cmp.Or(cfg.ReadyTimeout, DefaultReadyTimeout)
	cfg.Watch = cmp.Or(cfg.Watch, &Watch{})
	// The names of directories, logs and sockets contain the id.
	for _, n := range cfg.Topology.Nodes() {
		if !topology.ValidName(n.ID) {
			return nil, fmt.Errorf("%.100q cannot be the name of a node", n.ID)
		}
	}
	// Use absolute paths: nodes may change their working directory.
	for _, dir := range []*string{&cfg.LogDir, &cfg.DataDir} {
		abs, err := filepath.Abs(*dir)
		if err != nil {
			return nil, err
		}
		*dir = abs
		if err := os.MkdirAll(abs, 0o755); err != nil {
			return nil, err
		}
	}
	if err := cfg.certify(); err != nil {
		return nil, err
	}
	token := auth.NewToken()
	env := append(os.Environ(), nodeVariables(os.Environ(), &cfg, token)...)
	if cfg.contention == nil {
		cfg.contention = Contention
	}
	f := &Processes{cfg: cfg, spawner: newSpawner(env), token: token, nodes: map[string]*node{}, endpoints: map[string]endpoint{}}
	f.spawner.dir, f.first.interrupted = cfg.WorkDir, ctx.Done()
	f.earlier = presentSockets()
	ids := cfg.Topology.Nodes()
	f.logs = map[string]*nodeLog{}
	for _, n := range ids {
		f.logs[n.ID] = &nodeLog{path: filepath.Join(cfg.LogDir, n.ID+".log")}
	}
	if err := f.prepare(); err != nil {
		f.Stop()
		return nil, err
	}
	if err := f.startAll(ctx, ids); err != nil {
		cfg.Watch.CheckDisk() // before Stop makes room
		f.Stop()
		return nil, err
	}
	f.mu.Lock()
	f.updateTopology()
	f.mu.Unlock()
	return f, nil
}

// certify adds the certificates of the nodes to the command of our own server.
func (c *Config) certify() error {
	if c.Access == nil || c.Access.TLS == nil || !isOwn(c.Command) || slices.Contains(c.Command, "--tls") {
		return nil
	}
	dir, err := filepath.Abs(filepath.Dir(filepath.Clean(c.Access.TLS.Dir)))
	if err != nil {
		return err
	}
	for _, n := range c.Topology.Nodes() {
		identity, err := auth.Load(filepath.Join(dir, n.ID))
		if err == nil {
			err = c.Access.TLS.Trusts(identity)
		}
		if err != nil {
			return fmt.Errorf("node %s has no certificate that can be used: %w (paxbank-server certificates DIR --topology FILE makes those of all nodes)", n.ID, err)
		}
	}
	c.Command = append(slices.Clone(c.Command), "--tls", filepath.Join(dir, "{id}"))
	return nil
}

// Access returns the credentials for these nodes.
func (f *Processes) Access() *auth.Access {
	a := &auth.Access{Token: f.token}
	if f.cfg.Access != nil {
		a.TLS = f.cfg.Access.TLS
	}
	return a
}

// Topology returns the topology with the addresses that the nodes listen on.
func (f *Processes) Topology() *topology.Topology {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.topology
}

// updateTopology enters the current addresses into the topology. REQUIRES: f.mu is held.
func (f *Processes) updateTopology() {
	t := *f.cfg.Topology
	t.Clusters = nil
	for _, c := range f.cfg.Topology.Clusters {
		nodes := make([]topology.Node, len(c.Nodes))
		for i, n := range c.Nodes {
			nodes[i] = topology.Node{ID: n.ID, Address: f.nodes[n.ID].address}
		}
		t.Clusters = append(t.Clusters, topology.Cluster{ID: c.ID, Nodes: nodes})
	}
	f.topology = &t
}

// Halt stops a node at once, for good. Kill has to follow, which also finds the processes that have left its group.
func (f *Processes) Halt(id string) {
	if n, err := f.node(id); err == nil && !hasEnded(n.process) {
		f.mu.Lock()
		n.killed = true
		f.mu.Unlock()
		n.process.halt()
	}
}

// Kill sends SIGKILL to a node and returns when its processes have ended. Its data directory
// stays. It is an error if its address still answers.
func (f *Processes) Kill(id string) error {
	n, err := f.node(id)
	if err != nil {
		return err
	}
	f.mu.Lock()
	n.killed = n.killed || !hasEnded(n.process)
	f.mu.Unlock()
	n.process.kill()

	err = f.checkSilent(id)
	f.mu.Lock()
	n.survival = err
	f.mu.Unlock()
	return err
}

// Signal sends a signal to a node and its children: SIGSTOP suspends them, SIGCONT
// resumes them.
func (f *Processes) Signal(id string, sig syscall.Signal) error {
	p, err := f.running(id)
	if err != nil {
		return err
	}
	_ = p.signal(sig) // it may have ended now
	return nil
}

// Freeze suspends a node and its children, or resumes them.
func (f *Processes) Freeze(id string, frozen bool) error {
	p, err := f.running(id)
	if err != nil {
		return err
	}
	return freeze(p, frozen)
}

// running returns the process of a node, unless it has ended.
func (f *Processes) running(id string) (process, error) {
	n, err := f.node(id)
	if err != nil {
		return nil, err
	}
	if hasEnded(n.process) {
		return nil, fmt.Errorf("node %s has ended: %s", id, n.process.exitReason())
	}
	return n.process, nil
}

// Restart starts a killed node again with its data directory. It returns the address that
// the node listens on: the old one, unless another program has taken the port.
func (f *Processes) Restart(ctx context.Context, id string) (address string, err error) {
	n, err := f.node(id)
	if err != nil {
		return "", err
	}
	if !hasEnded(n.process) {
		return "", fmt.Errorf("node %s is still running", id)
	}
	f.mu.Lock()
	p, survival := f.endpoints[id], n.survival
	f.mu.Unlock()
	if survival != nil { // two nodes would share the data directory
		return "", survival
	}
	for range samePortTries {
		var retry bool
		retry, err = f.startOnce(ctx, id, p)
		if err == nil || !retry || ctx.Err() != nil {
			break
		}
		if p.free() {
			break // the port is not the reason
		}
	}
	if err != nil && ctx.Err() == nil && !p.free() {
		f.mu.Lock()
		f.endpoints[id] = nil
		f.mu.Unlock()
		p.release()
		err = f.startNode(ctx, id, func(*EndedError) {})
	}
	if ended, ok := errors.AsType[*EndedError](err); ok {
		f.reportEnd(ended.node)
	}
	if err != nil {
		return "", err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.updateTopology()
	return f.nodes[id].address, nil
}

// PID returns the process id of a node as PIDs does, or 0 if the node is not running.
func (f *Processes) PID(id string) int {
	f.mu.Lock()
	defer f.mu.Unlock()
	if n := f.nodes[id]; n != nil && !hasEnded(n.process) {
		return n.process.pid()
	}
	return 0
}

// PIDs returns the process ids of the running nodes. If the node command is a wrapper
// that starts another program, it is the id of the wrapper; in a sandbox, that of the
// sandbox.
func (f *Processes) PIDs() []int {
	f.mu.Lock()
	defer f.mu.Unlock()
	var pids []int
	for _, n := range f.nodes {
		if !hasEnded(n.process) {
			pids = append(pids, n.process.pid())
		}
	}
	return pids
}

// Ended returns the nodes whose process has ended, each with the reason: "exit status 2:
// panic: assignment to entry in nil map". Those that Stacks has ended are left out.
func (f *Processes) Ended() map[string]string {
	f.mu.Lock()
	defer f.mu.Unlock()
	ended := map[string]string{}
	for id, n := range f.nodes {
		if hasEnded(n.process) && !n.dumped {
			ended[id] = n.exit().Reason
		}
	}
	return ended
}

func (f *Processes) node(id string) (*node, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	n := f.nodes[id]
	if n == nil {
		return nil, fmt.Errorf("there is no node %s", id)
	}
	return n, nil
}

// Stop ends all nodes with SIGTERM, and with SIGKILL after a grace period, removes their
// data and returns when all processes have ended. It may be called twice.
func (f *Processes) Stop() { f.stop(stopGrace) }

// StopNow is Stop without the grace period.
func (f *Processes) StopNow() { f.stop(0) }

func (f *Processes) stop(grace time.Duration) {
	f.mu.Lock()
	f.stopped = true
	nodes := slices.Collect(maps.Values(f.nodes))
	f.mu.Unlock()
	var wg sync.WaitGroup
	for _, n := range nodes {
		wg.Go(func() { stop(n.process, grace) })
	}
	wg.Wait()
	f.showSurvivors(nodes)
	f.spawner.close()
	f.mu.Lock()
	defer f.mu.Unlock()
	for id, p := range f.endpoints {
		if p != nil {
			p.release()
		}
		delete(f.endpoints, id)
	}
	if f.sockets != "" {
		os.RemoveAll(f.sockets)
	}
	if f.cfg.DataDir != "" {
		os.RemoveAll(f.cfg.DataDir) // after an error, files remain in the directory of the run
	}
}
