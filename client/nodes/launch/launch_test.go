package launch

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// roleVariable makes the test binary run as a node, or as a client that is killed.
const roleVariable = "PAXBANK_LAUNCH_TEST"

func TestMain(m *testing.M) {
	sandbox.Early()
	switch os.Getenv(roleVariable) {
	case "":
		if sandbox.Worker(exec.Command("")) {
			os.Exit(inPrivateNetwork())
		}
		goleak.VerifyTestMain(m)
	case "driver":
		driver()
	default:
		runNode(os.Getenv(roleVariable), os.Args[1:])
	}
}

// inPrivateNetwork runs the tests in a private network, which nodes in a sandbox need.
func inPrivateNetwork() int {
	cmd := exec.Command("/proc/self/exe", os.Args[1:]...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	sandbox.Worker(cmd)
	runtime.LockOSThread() // see Worker
	_ = cmd.Run()          // ProcessState has the exit code
	return cmd.ProcessState.ExitCode()
}

type control struct {
	pb.UnimplementedControlServer
	id string
}

func (c control) Status(context.Context, *pb.StatusRequest) (*pb.StatusReply, error) {
	return &pb.StatusReply{NodeId: c.id}, nil
}

// runNode is the program of a node, with the arguments ID LISTEN DATA. Modes: serve,
// ignore-term (ignores SIGTERM), graceful (prints a line on SIGTERM), hang (never
// listens), exit (ends at once), panic, exit-once (ends at its first start), web (a web server),
// other (serves gRPC, but not Control), hog (uses too much memory).
func runNode(mode string, args []string) {
	id, listen, data := args[0], args[1], args[2]
	fmt.Printf("node %s, GOGC=%s, TERM=%s, PAGER=%s\n", id, os.Getenv("GOGC"), os.Getenv("TERM"), os.Getenv("PAGER"))
	starts := filepath.Join(data, "starts")
	if f, err := os.OpenFile(starts, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600); err == nil {
		fmt.Fprintln(f, listen)
		f.Close()
	}
	switch mode {
	case "exit":
		fmt.Println("no, \x1b[31mthank you\a")
		os.Exit(3)
	case "panic":
		panic("no ballot")
	case "exit-once":
		if data, _ := os.ReadFile(starts); strings.Count(string(data), "\n") == 1 {
			os.Exit(3)
		}
	case "hang":
		time.Sleep(time.Hour)
	case "ignore-term":
		signal.Ignore(syscall.SIGTERM)
	case "graceful":
		signals := make(chan os.Signal, 1)
		signal.Notify(signals, syscall.SIGTERM)
		go func() {
			<-signals
			fmt.Println("good bye")
			os.Exit(0)
		}()
	case "hog":
		all := make([]byte, 200<<20)
		for i := range all {
			all[i] = 1
		}
		time.Sleep(time.Hour)
	}
	network, name := "tcp", listen
	if path, ok := strings.CutPrefix(listen, "unix://"); ok {
		network, name = "unix", path
	}
	l, err := net.Listen(network, name)
	if err != nil {
		fmt.Println(err)
		os.Exit(69)
	}
	if mode == "web" {
		for {
			if c, err := l.Accept(); err == nil {
				fmt.Fprint(c, "HTTP/1.0 200 OK\r\n\r\nhello")
				c.Close()
			}
		}
	}
	s := grpc.NewServer()
	if mode == "other" {
		_ = s.Serve(l)
		return
	}
	pb.RegisterControlServer(s, control{id: id})
	if err := s.Serve(l); err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

// driver starts three nodes, prints their process ids and waits to be killed.
func driver() {
	os.Setenv(roleVariable, "serve")
	f, err := Start(context.Background(), config(os.Args[1], os.Args[2]))
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	for _, n := range f.nodes {
		fmt.Println(n.process.pid())
	}
	fmt.Println("ready")
	time.Sleep(time.Hour)
}

func config(logs, data string) Config {
	t, err := topology.Uniform(1, 3, 10, 10)
	if err != nil {
		panic(err)
	}
	self, err := os.Executable()
	if err != nil {
		panic(err)
	}
	return Config{Topology: t, Command: []string{self, "{id}", "{listen}", "{data}"}, LogDir: logs, DataDir: data}
}

func start(t *testing.T, mode string) (*Processes, Config, error) {
	t.Helper()
	t.Setenv(roleVariable, mode)
	dir := t.TempDir()
	cfg := config(filepath.Join(dir, "nodes"), filepath.Join(dir, "data"))
	if mode == "hang" || mode == "web" {
		cfg.ReadyTimeout = 2 * time.Second
	}
	if mode == "hang" {
		// The machine counts as calm, and the time as over only when the nodes have printed something.
		cfg.contention = func() float64 {
			awaitOutput(t, cfg.LogDir, "n1", "n2", "n3")
			return 1
		}
	}
	f, err := Start(t.Context(), cfg)
	if err == nil {
		t.Cleanup(f.StopNow)
	}
	return f, cfg, err
}

func awaitOutput(t *testing.T, logs string, ids ...string) {
	end := time.Now().Add(time.Minute)
	for _, id := range ids {
		for ; ; time.Sleep(5 * time.Millisecond) {
			if log, _ := os.ReadFile(filepath.Join(logs, id+".log")); strings.Contains(string(log), "GOGC=") {
				break
			}
			if time.Now().After(end) {
				t.Errorf("%s has printed nothing within a minute", id)
				return
			}
		}
	}
}

// statusOf returns the id that a node reports.
func statusOf(t *testing.T, address string) (string, error) {
	t.Helper()
	conn, err := grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	reply, err := pb.NewControlClient(conn).Status(ctx, &pb.StatusRequest{})
	return reply.GetNodeId(), err
}

func alive(pid int) bool { return testenv.Signal(pid, syscall.Signal(0)) == nil }

func TestStartAndStop(t *testing.T) {
	for _, mode := range []string{"serve", "ignore-term"} {
		f, cfg, err := start(t, mode)
		if err != nil {
			t.Fatal(err)
		}
		seen := map[string]bool{}
		var pids []int
		for _, n := range f.Topology().Nodes() {
			if id, err := statusOf(t, n.Address); id != n.ID || err != nil {
				t.Errorf("at %s: %q, %v; want %s", n.Address, id, err, n.ID)
			}
			if !strings.HasPrefix(n.Address, "127.0.0.1:") || seen[n.Address] {
				t.Errorf("%s listens on %s", n.ID, n.Address)
			}
			seen[n.Address] = true
			log, err := os.ReadFile(filepath.Join(cfg.LogDir, n.ID+".log"))
			if err != nil || !strings.Contains(string(log), "node "+n.ID) {
				t.Errorf("log of %s: %q, %v", n.ID, log, err)
			}
			pids = append(pids, f.nodes[n.ID].process.pid())
		}
		if len(f.Ended()) != 0 {
			t.Errorf("ended: %v", f.Ended())
		}
		f.stop(50 * time.Millisecond)
		for _, pid := range pids {
			if alive(pid) {
				t.Errorf("%s: process %d is left behind", mode, pid)
			}
		}
		if _, err := os.Stat(cfg.DataDir); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("data directory is left behind: %v", err)
		}
		f.Stop()
	}
}

// A node that starts slowly because the machine is busy gets more time, but not without end.
func TestStartOnABusyMachine(t *testing.T) {
	t.Setenv(roleVariable, "hang")
	dir := t.TempDir()
	cfg := config(filepath.Join(dir, "nodes"), filepath.Join(dir, "data"))
	cfg.ReadyTimeout = 100 * time.Millisecond
	var asked atomic.Int32
	cfg.contention = func() float64 { asked.Add(1); return BusyMachine }
	if f, err := Start(t.Context(), cfg); err == nil {
		f.StopNow()
		t.Fatal("nodes that do not answer were started")
	}
	if got, want := int(asked.Load()), 3*(maxReadyTimeouts-1); got != want {
		t.Errorf("looked %d times whether the machine is busy, want %d", got, want)
	}
}

func TestKillAndRestart(t *testing.T) {
	f, cfg, err := start(t, "serve")
	if err != nil {
		t.Fatal(err)
	}
	before := f.Topology().Nodes()[1]
	if _, err := f.Restart(t.Context(), "n2"); err == nil {
		t.Error("a running node was restarted")
	}
	if err := f.Kill("n2"); err != nil {
		t.Fatal(err)
	}
	if _, err := statusOf(t, before.Address); err == nil {
		t.Error("n2 answers after kill -9")
	}
	if got := f.Ended(); len(got) != 1 || !strings.Contains(got["n2"], "killed") {
		t.Errorf("ended: %v", got)
	}
	address, err := f.Restart(t.Context(), "n2")
	if err != nil {
		t.Fatal(err)
	}
	if address != before.Address {
		t.Errorf("n2 came back at %s, not at its free port %s", address, before.Address)
	}
	if id, err := statusOf(t, address); id != "n2" || err != nil {
		t.Errorf("n2 after its restart: %q, %v", id, err)
	}
	data, err := os.ReadFile(filepath.Join(cfg.DataDir, "n2", "starts"))
	if err != nil || strings.Count(string(data), "\n") != 2 {
		t.Errorf("n2's data directory contains %q (%v), want two starts in one directory", data, err)
	}
	// If its port is taken while it is down, the node restarts on another one.
	if err := f.Kill("n2"); err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	moved, err := f.Restart(t.Context(), "n2")
	if err != nil {
		t.Fatal(err)
	}
	if moved == address || f.Topology().Nodes()[1].Address != moved {
		t.Errorf("n2 moved from %s to %s, the topology has %s", address, moved, f.Topology().Nodes()[1].Address)
	}
}

// untilStopped waits until every thread of a process has stopped: kill(2) returns before
// the signal is delivered. It returns at once where there is no /proc.
func untilStopped(t *testing.T, pid int) {
	t.Helper()
	deadline := time.After(10 * time.Second)
	for {
		threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
		if err != nil || len(threads) == 0 {
			return
		}
		running := ""
		for _, path := range threads {
			stat, err := os.ReadFile(path)
			if _, state, _ := strings.Cut(string(stat), ") "); err == nil && !strings.HasPrefix(state, "T") {
				running = state
			}
		}
		if running == "" {
			return
		}
		select {
		case <-deadline:
			t.Fatalf("timed out after 10s waiting for the threads of process %d to stop: %s", pid, running)
		case <-time.After(time.Millisecond):
		}
	}
}

func TestSignal(t *testing.T) {
	stop, resume := testenv.FreezeSignals(t)
	f, _, err := start(t, "serve")
	if err != nil {
		t.Fatal(err)
	}
	address := f.Topology().Nodes()[0].Address
	if err := f.Signal("n1", stop); err != nil {
		t.Fatal(err)
	}
	untilStopped(t, f.nodes["n1"].process.pid())
	answered := make(chan error, 1)
	go func() {
		_, err := statusOf(t, address)
		answered <- err
	}()
	select {
	case err := <-answered:
		t.Fatalf("a suspended node answers, %v", err)
	case <-time.After(50 * time.Millisecond):
	}
	if err := f.Signal("n1", resume); err != nil {
		t.Fatal(err)
	}
	if err := <-answered; err != nil {
		t.Errorf("n1 does not answer after SIGCONT: %v", err)
	}
	if err := f.Kill("n1"); err != nil {
		t.Fatal(err)
	}
	if err := f.Signal("n1", stop); err == nil || !strings.Contains(err.Error(), "n1 has ended: signal: killed") {
		t.Errorf("a signal to an ended node: %v", err)
	}
	if err := f.Signal("n9", stop); err == nil {
		t.Error("a signal to an unknown node was accepted")
	}
}

func TestNodeThatExits(t *testing.T) {
	if _, _, err := start(t, "exit-once"); err != nil {
		t.Errorf("a node that ended once was not restarted: %v", err)
	}
	_, _, err := start(t, "exit")
	if err == nil {
		t.Fatal("no error")
	}
	for _, want := range []string{"node n1", "exit status 3", `no, thank you\x07`} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("error %q does not contain %q", err, want)
		}
	}
	// It was started several times; only the output of the last attempt is shown.
	if n := strings.Count(err.Error(), `no, thank you\x07`); n != 1 {
		t.Errorf("error %q repeats itself", err)
	}
}

func TestNodeThatNeverServes(t *testing.T) {
	_, cfg, err := start(t, "hang")
	if err == nil {
		t.Fatal("no error")
	}
	for _, want := range []string{"node n1 on 127.0.0.1:", "within 2s: nothing listens there", "node n1, GOGC="} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("error %q does not contain %q", err, want)
		}
	}
	if _, err := os.Stat(cfg.DataDir); err == nil {
		t.Error("data directory is left behind")
	}
}

// The error for a program that is not a node requires no knowledge of gRPC.
func TestProgramThatIsNoNode(t *testing.T) {
	testenv.Long(t)
	for mode, want := range map[string]string{
		"web":   "no answer to Control.Status within 2s: what listens there does not speak gRPC",
		"other": "is not ready: it speaks gRPC but does not offer paxbank.v1.Control",
	} {
		_, _, err := start(t, mode)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "rpc error") {
			t.Errorf("%s: error %v, want %q", mode, err, want)
		}
	}
}

func TestProgramIsMissing(t *testing.T) {
	cfg := config(t.TempDir(), filepath.Join(t.TempDir(), "data"))
	cfg.Command = []string{filepath.Join(t.TempDir(), "nothing")}
	if _, err := Start(t.Context(), cfg); err == nil || !strings.Contains(err.Error(), "node n1 cannot be started") {
		t.Errorf("error %v", err)
	}
}

// TestDriverIsKilled: nodes end with a client that was killed before it stopped them.
func TestDriverIsKilled(t *testing.T) {
	testenv.NeedLinux(t) // for /proc; client/e2e/platforms tests the other systems
	dir := t.TempDir()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, filepath.Join(dir, "nodes"), filepath.Join(dir, "data"))
	cmd.Env = append(os.Environ(), roleVariable+"=driver")
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	var pids []int
	for {
		var word string
		if _, err := fmt.Fscanln(out, &word); err != nil {
			t.Fatal(err)
		}
		if word == "ready" {
			break
		}
		var pid int
		if _, err := fmt.Sscan(word, &pid); err != nil {
			t.Fatalf("the driver printed %q", word)
		}
		pids = append(pids, pid)
	}
	if len(pids) != 3 {
		t.Fatalf("%d nodes", len(pids))
	}
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait() // killed
	deadline := time.Now().Add(time.Minute)
	for _, pid := range pids {
		for running(pid) {
			if time.Now().After(deadline) {
				t.Fatalf("node process %d outlives its driver", pid)
			}
			time.Sleep(time.Millisecond)
		}
	}
}

// running reports whether a process runs; a zombie does not.
func running(pid int) bool {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return false
	}
	_, after, _ := strings.Cut(string(stat), ") ")
	return !strings.HasPrefix(after, "Z") && !strings.HasPrefix(after, "X")
}

func TestParseCommand(t *testing.T) {
	if _, err := ParseCommand("sh {id} {listen} {data}"); err != nil {
		t.Error(err)
	}
	for line, want := range map[string]string{
		"sh {id} {listen}":                     "{data} is missing",
		"no-such-program {id} {listen} {data}": "no-such-program",
		"sh '{id} {listen} {data}":             "quote is not closed",
	} {
		if _, err := ParseCommand(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("ParseCommand(%q): %v, want %q", line, err, want)
		}
	}
}

func TestNodeVariables(t *testing.T) {
	t.Setenv("GOGC", "50")
	t.Setenv("GOMEMLIMIT", "")
	t.Setenv("GOMAXPROCS", "")
	t.Setenv("GRADLE_OPTS", "-Dpassword=secret") // which a sandbox does not inherit
	for _, c := range []struct {
		clusters  int
		inherited []string
		want      []string
	}{
		{1, nil, []string{
			"GOGC=50", "GOMEMLIMIT=512MiB", fmt.Sprint("GOMAXPROCS=", runtime.NumCPU()), "TERM=xterm",
			"PYTHONIOENCODING=utf-8:backslashreplace", "GRADLE_OPTS=-Dorg.gradle.console=plain",
		}},
		{runtime.NumCPU() + 1, nil, []string{"GOMAXPROCS=1"}},
		{1, []string{"GOMEMLIMIT=96MiB", "TERM=dumb"}, []string{"GOMEMLIMIT=96MiB", "TERM=xterm"}},
	} {
		bank, err := topology.Uniform(c.clusters, 1, 1000, 1)
		if err != nil {
			t.Fatal(err)
		}

		got := nodeVariables(c.inherited, &Config{Command: []string{"./node"}, Topology: bank}, "token")
		for _, want := range c.want {
			if !slices.Contains(got, want) {
				t.Errorf("%d clusters, with %q: %q lack %s", c.clusters, c.inherited, got, want)
			}
		}
	}
}

func TestMemory(t *testing.T) {
	large, err := topology.Uniform(2, 3, 20_000_000, 1)
	if err != nil {
		t.Fatal(err)
	}
	if got := memoryLimit([]string{"sh", "-c", "true"}, large); got != otherMemory {
		t.Errorf("another program gets %d bytes, want %d", got, otherMemory)
	}
	// There is no server beside the test binary, so use a link to another program.
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	server := filepath.Join(filepath.Dir(self), "paxbank-server")
	if err := os.Symlink("/bin/sh", server); err != nil {
		testenv.Unsupported(t, err)
	}
	defer os.Remove(server)
	if got, want := memoryLimit([]string{"sh", "-c", "true"}, large), int64(ownServerMemory+10_000_000*ownServerItemMemory); got != want {
		t.Errorf("our server gets %d bytes for ten million items in a cluster, want %d", got, want)
	}
}
