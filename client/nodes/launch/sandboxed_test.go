package launch

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"paxbank/client/support/procgroup"
	"paxbank/client/support/sandbox"
	"paxbank/internal/grpcopts"
	"paxbank/internal/testenv"
	pb "paxbank/proto/paxbank/v1"
)

// startIn starts three nodes of the test binary, in sandboxes if there is a policy.
func startIn(t *testing.T, role string, policy *sandbox.Policy, listen string) (*Processes, Config, error) {
	t.Helper()
	dir := t.TempDir()
	cfg := config(filepath.Join(dir, "nodes"), filepath.Join(dir, "data"))
	cfg.Listen = listen
	if policy != nil {
		policy.Env = append(policy.Env, roleVariable+"="+role)
		policy.Hidden = append(policy.Hidden, dir)
		cfg.Sandbox = policy
		ShowProgram(policy, cfg.Command)
	} else {
		t.Setenv(roleVariable, role)
	}
	if policy != nil {
		if policy.Alone() { // no Unix sockets, and only one client at a time
			testenv.Need(t, "bwrap")
			testenv.Unsupported(t, "needs namespaces")
		}
		if err := policy.Check(listen == ListenUnix); err != nil {
			testenv.NeedLinux(t)
			testenv.Need(t, "bwrap")
			testenv.Unsupported(t, err)
		}
	}
	f, err := Start(t.Context(), cfg)
	if err == nil {
		t.Cleanup(f.StopNow)
	}
	return f, cfg, err
}

// eachConfiguration runs a test with sockets and with sandboxes; launch_test.go covers
// the default.
func eachConfiguration(t *testing.T, test func(t *testing.T, policy *sandbox.Policy, listen string)) {
	t.Run("unix", func(t *testing.T) { test(t, nil, ListenUnix) })
	t.Run("unix in a sandbox", func(t *testing.T) { test(t, &sandbox.Policy{Mode: sandbox.Auto}, ListenUnix) })
	t.Run("tcp in a sandbox", func(t *testing.T) { test(t, &sandbox.Policy{Mode: sandbox.Auto}, ListenTCP) })
	t.Run("tcp in a process group", func(t *testing.T) { test(t, &sandbox.Policy{Mode: sandbox.None}, ListenTCP) })
}

// A killed node is restarted at the same address, with its data.
func TestSandboxedKillAndRestart(t *testing.T) {
	testenv.System(t)
	eachConfiguration(t, func(t *testing.T, policy *sandbox.Policy, listen string) {
		f, cfg, err := startIn(t, "serve", policy, listen)
		if err != nil {
			t.Fatal(err)
		}
		pids := f.PIDs()
		n2 := f.Topology().Nodes()[1]
		if unix := strings.HasPrefix(n2.Address, "unix:///"); unix != (listen == ListenUnix) || len(n2.Address) > 107 {
			t.Errorf("n2 listens on %s", n2.Address)
		}
		if err := f.Kill("n2"); err != nil {
			t.Fatal(err)
		}
		if exitReason := f.Ended()["n2"]; exitReason != "signal: killed" {
			t.Errorf("n2 ended: %s", exitReason)
		}
		address, err := f.Restart(t.Context(), "n2")
		if err != nil || address != n2.Address {
			t.Fatalf("n2 came back at %q, not at %q: %v", address, n2.Address, err)
		}
		if id, err := ask(t, n2.Address, time.Minute); id != "n2" || err != nil {
			t.Errorf("n2 after its restarts: %q, %v", id, err)
		}
		if starts, err := os.ReadFile(filepath.Join(cfg.DataDir, "n2", "starts")); err != nil || bytes.Count(starts, []byte("\n")) != 2 {
			t.Errorf("n2's data directory contains %q (%v), want two starts", starts, err)
		}
		log, err := os.ReadFile(filepath.Join(cfg.LogDir, "n2.log"))
		if err != nil || !bytes.Contains(log, []byte("node n2, GOGC=400, TERM=xterm, PAGER=cat")) {
			t.Errorf("log of n2: %q, %v", log, err)
		}
		f.Stop()
		for _, pid := range pids {
			if alive(pid) {
				t.Errorf("process %d is left behind", pid)
			}
		}
		if f.sockets != "" {
			if _, err := os.Stat(f.sockets); !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("the sockets are left behind: %v", err)
			}
		}
	})
}

func ask(t *testing.T, address string, timeout time.Duration) (string, error) {
	t.Helper()
	conn, err := grpc.NewClient(grpcopts.Target(address), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	reply, err := pb.NewControlClient(conn).Status(ctx, &pb.StatusRequest{})
	return reply.GetNodeId(), err
}

// A suspended node resumes, and a node gets SIGTERM before it is killed.
func TestSandboxedSignals(t *testing.T) {
	stop, resume := testenv.FreezeSignals(t)
	f, cfg, err := startIn(t, "graceful", &sandbox.Policy{Mode: sandbox.Auto}, ListenUnix)
	if err != nil {
		t.Fatal(err)
	}
	address := f.Topology().Nodes()[0].Address
	if err := f.Signal("n1", stop); err != nil {
		t.Fatal(err)
	}
	// The node stops answering only when all of its threads are stopped.
	for end := time.Now().Add(10 * time.Second); ; {
		if _, err := ask(t, address, 100*time.Millisecond); status.Code(err) == codes.DeadlineExceeded {
			break
		}
		if time.Now().After(end) {
			t.Fatal("a suspended node still answers after 10 s")
		}
	}
	if err := f.Signal("n1", resume); err != nil {
		t.Fatal(err)
	}
	if id, err := ask(t, address, 10*time.Second); id != "n1" {
		t.Errorf("n1 does not answer after SIGCONT: %v", err)
	}
	f.stop(time.Minute) // the nodes end at once, unless the machine is busy
	log, err := os.ReadFile(filepath.Join(cfg.LogDir, "n1.log"))
	if err != nil || !bytes.Contains(log, []byte("good bye")) {
		t.Errorf("n1 did not get SIGTERM: %q, %v", log, err)
	}
}

func TestSandboxedNodeThatExits(t *testing.T) {
	testenv.System(t)
	_, _, err := startIn(t, "exit", &sandbox.Policy{Mode: sandbox.Auto}, ListenTCP)
	if err == nil {
		t.Fatal("no error")
	}
	for _, want := range []string{"node n1", "exit status 3", `no, thank you\x07`} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("error %q does not contain %q", err, want)
		}
	}
	if _, _, err := startIn(t, "hog", &sandbox.Policy{Mode: sandbox.Auto, Limits: procgroup.Limits{Memory: 96 << 20}}, ListenTCP); err == nil || !strings.Contains(err.Error(), "used more than 96 MiB of memory") {
		t.Errorf("a node above its memory limit: %v", err)
	}
}

func TestSocketNames(t *testing.T) {
	t.Setenv("TMPDIR", filepath.Join(t.TempDir(), strings.Repeat("deep", 30)))
	if err := os.Mkdir(os.Getenv("TMPDIR"), 0o755); err != nil {
		t.Fatal(err)
	}
	dir, err := socketDirectory("n1")
	if err != nil || len(dir) > 60 {
		t.Errorf("sockets are in %s, %v", dir, err)
	}
	os.Remove(dir)
	if _, err := socketDirectory(strings.Repeat("n", 100)); err == nil || !strings.Contains(err.Error(), "too long") {
		t.Errorf("a long id: %v", err)
	}
	entries, err := os.ReadDir(os.Getenv("TMPDIR"))
	if err != nil || len(entries) != 0 {
		t.Errorf("%v is left behind, %v", entries, err)
	}
}

// Placeholders are replaced wherever they occur in the arguments.
func TestArguments(t *testing.T) {
	f := &Processes{cfg: Config{Command: []string{"./node", "--at={listen}", "{id}", "{data}/x"}}}
	if got := fmt.Sprint(f.arguments("n1", "unix:///s/n1.sock", "/d")); got != "[./node --at=unix:///s/n1.sock n1 /d/x]" {
		t.Error(got)
	}
}
