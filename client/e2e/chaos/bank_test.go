package chaos

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"google.golang.org/grpc"

	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/session"
	"paxbank/internal/pbconv"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// Timeouts of these tests, long enough for a busy machine. The benchmarks
// check the documented limits.
const (
	// callTimeout limits a Control or Inspect call to a running node.
	callTimeout = 30 * time.Second
	// idleTimeout limits the time from the last fault until all nodes are idle.
	idleTimeout  = 30 * time.Second
	pollInterval = 5 * time.Millisecond
	// commitDeadline is that of a transfer that has to commit.
	commitDeadline = 30 * time.Second
	// logTail is the number of lines of every log that a failed test shows.
	logTail = 20
)

// server builds the server under test. Every test that runs it is long.
func server(t testing.TB) string {
	t.Helper()
	testenv.Long(t)
	return testenv.Program(t, "server")
}

// patient are limits under which no leader loses its place because the machine is busy.
var patient = &pb.Limits{ElectionTimeoutMs: 20_000, PrepareTimeoutMs: 20_000}

// bank is a set of running node processes. Its methods fail the test on an error.
type bank struct {
	t          testing.TB
	ctx        context.Context
	topo       *topology.Topology // with addresses
	processes  *launch.Processes
	nodes      *session.Nodes // for control and inspection
	limit      *pb.Limits
	logs, data string
	epoch      uint64
	existing   bool // the nodes were configured before
	// pools are all connections, which are renewed when a node gets another address.
	pools []*session.Nodes
}

// start starts, configures and connects a process for every node of topo. They end with
// the test, in its cleanup or with this process.
func start(t testing.TB, topo *topology.Topology, limits *pb.Limits) *bank {
	t.Helper()
	return startAs(t, topo, limits, []string{server(t), "--id", "{id}", "--listen", "{listen}", "--data", "{data}"})
}

// startAs is start with another node command.
func startAs(t testing.TB, topo *topology.Topology, limits *pb.Limits, command []string) *bank {
	t.Helper()
	dir := t.TempDir()
	b := &bank{t: t, ctx: t.Context(), limit: limits, epoch: 1, logs: filepath.Join(dir, "logs"), data: filepath.Join(dir, "data")}
	processes, err := launch.Start(b.ctx, launch.Config{
		Topology: topo,
		Command:  command,
		LogDir:   b.logs,
		DataDir:  b.data,
	})
	if err != nil {
		t.Fatal(err)
	}
	b.processes = processes
	t.Cleanup(func() {
		if t.Failed() {
			b.showLogs()
		}
		processes.StopNow()
	})
	b.topo = processes.Topology()
	b.nodes = b.connect()
	b.configure(b.all()...)
	b.existing = true
	b.live(true, b.all()...)
	b.leaders()
	return b
}

// connect returns new connections to all nodes.
func (b *bank) connect() *session.Nodes {
	b.t.Helper()
	n, err := session.Connect(b.topo, b.processes.Access())
	if err != nil {
		b.t.Fatal(err)
	}
	b.t.Cleanup(func() { _ = n.Close() })
	b.pools = append(b.pools, n)
	return n
}

// session returns a client of the bank.
func (b *bank) session(nodes *session.Nodes) *session.Session {
	b.t.Helper()
	s, err := session.New(nodes)
	if err != nil {
		b.t.Fatal(err)
	}
	s.SetEpoch(b.epoch, b.topo.Hash())
	return s
}

func (b *bank) all() []string {
	var ids []string
	for _, n := range b.topo.Nodes() {
		ids = append(ids, n.ID)
	}
	return ids
}

func (b *bank) of(cluster int) []string {
	var ids []string
	for _, n := range b.topo.Clusters[cluster].Nodes {
		ids = append(ids, n.ID)
	}
	return ids
}

// each calls do for several nodes concurrently.
func (b *bank) each(ids []string, do func(ctx context.Context, id string) error) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, callTimeout)
	defer cancel()
	errs := make([]error, len(ids))
	var wg sync.WaitGroup
	for i, id := range ids {
		wg.Go(func() { errs[i] = do(ctx, id) })
	}
	wg.Wait()
	for i, err := range errs {
		if err != nil {
			b.t.Fatalf("node %s: %v", ids[i], err)
		}
	}
}

var waitForReady = grpc.WaitForReady(true)

// configure configures nodes. They continue from their disk, disconnected.
func (b *bank) configure(ids ...string) {
	b.t.Helper()
	b.each(ids, func(ctx context.Context, id string) error {
		_, err := b.nodes.Control(id).Configure(ctx, &pb.ConfigureRequest{
			NodeId: id, Topology: pbconv.TopologyToProto(b.topo), Epoch: b.epoch, Limits: b.limit, Existing: b.existing}, waitForReady)
		return err
	})
}

func (b *bank) live(live bool, ids ...string) {
	b.t.Helper()
	b.each(ids, func(ctx context.Context, id string) error {
		_, err := b.nodes.Control(id).SetLive(ctx, &pb.SetLiveRequest{Live: live}, waitForReady)
		return err
	})
}

// kill sends SIGKILL to nodes concurrently and returns when they have ended.
func (b *bank) kill(ids ...string) {
	b.t.Helper()
	b.checkRunning()
	b.each(ids, func(_ context.Context, id string) error { return b.processes.Kill(id) })
}

// checkRunning fails the test when a node's process ended by itself.
func (b *bank) checkRunning() {
	b.t.Helper()
	for id, how := range b.processes.Ended() {
		b.t.Fatalf("node %s ended by itself: %s", id, how)
	}
}

// reopen starts killed nodes again from their disks, disconnected.
func (b *bank) reopen(ids ...string) {
	b.t.Helper()
	addresses := make([]string, len(ids))
	errs := make([]error, len(ids))
	var wg sync.WaitGroup
	for i, id := range ids {
		wg.Go(func() { addresses[i], errs[i] = b.processes.Restart(b.ctx, id) })
	}
	wg.Wait()
	moved := false
	for i, id := range ids {
		if errs[i] != nil {
			b.t.Fatal(errs[i])
		}
		moved = moved || addresses[i] != b.address(id)
		for _, n := range b.pools {
			if err := n.Renew(id, addresses[i]); err != nil {
				b.t.Fatal(err)
			}
		}
	}
	b.topo = b.processes.Topology()
	if !moved {
		return
	}
	// Another program has taken a port, so all other nodes need the new address. Configure
	// disconnects them, so make them live again.
	b.t.Logf("%v moved to other ports", ids)
	up := b.all()
	for id := range b.processes.Ended() {
		up = without(up, id)
	}
	b.configure(up...)
	for _, id := range ids {
		up = without(up, id)
	}
	b.live(true, up...)
}

// restart starts killed nodes again and connects them.
func (b *bank) restart(ids ...string) {
	b.t.Helper()
	b.reopen(ids...)
	b.live(true, ids...)
}

func (b *bank) address(id string) string {
	number, _, _ := b.topo.Lookup(id)
	return b.topo.Nodes()[number-1].Address
}

func (b *bank) signal(sig syscall.Signal, ids ...string) {
	b.t.Helper()
	for _, id := range ids {
		if err := b.processes.Signal(id, sig); err != nil {
			b.t.Fatal(err)
		}
	}
}

// status of a node; nil when it does not answer.
func (b *bank) status(id string) *pb.StatusReply {
	ctx, cancel := context.WithTimeout(b.ctx, callTimeout)
	defer cancel()
	st, err := b.nodes.Control(id).Status(ctx, &pb.StatusRequest{})
	if err != nil {
		return nil
	}
	return st
}

// leader returns the node of a cluster that reports ready; "" when there is none.
func (b *bank) leader(cluster int) string {
	for _, id := range b.of(cluster) {
		if st := b.status(id); st.GetReady() {
			return id
		}
	}
	return ""
}

// leaders waits until every cluster has a ready leader, and returns them.
func (b *bank) leaders() []string {
	b.t.Helper()
	found := make([]string, len(b.topo.Clusters))
	b.until("a leader of every cluster", idleTimeout, func() (bool, string) {
		done := true
		for c := range found {
			found[c] = b.leader(c)
			done = done && found[c] != ""
		}
		return done, fmt.Sprint(found)
	})
	return found
}

// until polls until f reports done. After the timeout it fails the test with the state
// that f returned last.
func (b *bank) until(what string, timeout time.Duration, f func() (done bool, now string)) {
	b.t.Helper()
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	expired := time.After(timeout)
	for {
		done, now := f()
		if done {
			return
		}
		select {
		case <-ticker.C:
		case <-expired:
			b.t.Fatalf("timed out after %v waiting for %s; now: %s", timeout, what, now)
		case <-b.ctx.Done():
			b.t.Fatalf("interrupted while waiting for %s", what)
		}
	}
}

func (b *bank) showLogs() {
	for _, id := range b.all() {
		data, err := os.ReadFile(filepath.Join(b.logs, id+".log"))
		if err != nil {
			continue
		}
		lines := strings.Split(strings.TrimSpace(string(data)), "\n")
		b.t.Logf("the end of %s's log:\n%s", id, strings.Join(lines[max(0, len(lines)-logTail):], "\n"))
	}
}

func without(ids []string, not string) []string {
	var left []string
	for _, id := range ids {
		if id != not {
			left = append(left, id)
		}
	}
	return left
}
