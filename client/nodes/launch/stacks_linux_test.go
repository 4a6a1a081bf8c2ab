package launch

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/support/crashlog"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

// hang starts a program as the node n1, behind a start script, and returns when it has printed "hung".
func hang(t *testing.T, files map[string]string, script string) *Processes {
	t.Helper()
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, files)
	bank, err := topology.Uniform(1, 1, 10, 10)
	if err != nil {
		t.Fatal(err)
	}
	cfg := Config{Topology: bank, Command: []string{"/bin/sh", "-c", script + "; true"}, Watch: &Watch{}}
	log := &nodeLog{path: filepath.Join(dir, "n1.log")}
	f := &Processes{cfg: cfg, spawner: newSpawner(append(os.Environ(), nodeVariables(os.Environ(), &cfg, "")...)), logs: map[string]*nodeLog{"n1": log}}
	f.spawner.dir = dir
	p, err := f.spawner.start(cfg.Command, log)
	if err != nil {
		t.Fatal(err)
	}
	f.nodes = map[string]*node{"n1": {id: "n1", process: p}}
	t.Cleanup(f.StopNow)

	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(pollInterval) {
		printed, _ := os.ReadFile(log.path)
		if bytes.Contains(printed, []byte("hung\n")) {
			return f
		}
		if hasEnded(p) || time.Now().After(end) {
			t.Fatalf("the program does not hang:\n%s", printed)
		}
	}
}

func TestStacksOfEachRuntime(t *testing.T) {
	testenv.System(t)
	for program, c := range map[string]struct {
		file, source, script string
		want                 []string
	}{
		"go": {"node.go", `package main
import ("sync"; "time")
type node struct{ sync.Mutex }
func (n *node) Status() { n.Lock() }
func (n *node) Submit() { n.Lock(); println("hung"); n.Status() }
func main() { n := &node{}; go n.Submit(); time.Sleep(time.Hour) }
`, "go run node.go", []string{"node.go:4 node.Status", "node.go:5 node.Submit"}},
		"java": {"Node.java", `class Node {
  static void lead() throws Exception { System.out.println("hung"); Thread.sleep(3_600_000); }
  public static void main(String[] args) throws Exception { lead(); }
}`, "java Node.java", []string{"Node.java:2 Node.lead", "Node.java:3 Node.main"}},
		"python3": {"node.py", `import threading
lock = threading.Lock()
def lead():
    with lock: print("hung"); lock.acquire()
lead()
`, "ulimit -c unlimited; python3 node.py", []string{"node.py:4 lead", "node.py:5 <module>"}},
		"node": {"node.js", `function lead() { console.log('hung'); for (;;) {} }
setTimeout(function tick() { lead(); });
`, "node node.js", []string{"node.js:1 lead", "node.js:2 tick"}},
	} {
		t.Run(program, func(t *testing.T) {
			testenv.Need(t, program)
			f := hang(t, map[string]string{c.file: c.source}, c.script)
			stacks := f.Stacks(t.Context(), []string{"n1"})["n1"].Stacks
			// The signal may come while the program still prints, so only the outer frames are certain.
			isWanted := func(s crashlog.Stack) bool {
				return slices.Equal(s.Frames, c.want) || slices.Equal(s.Frames, c.want[1:])
			}
			if len(stacks) != 1 || !isWanted(stacks[0]) {
				t.Errorf("stacks %+v, want %q, from:\n%s", stacks, c.want, testenv.ReadFile(t, f.logs["n1"].path))
			}
			if cores, _ := filepath.Glob(filepath.Join(f.spawner.dir, "core*")); cores != nil {
				t.Errorf("core files: %q", cores)
			}
		})
	}
}

func TestAnUnknownRuntimeIsLeftAlone(t *testing.T) {
	f := hang(t, nil, "trap 'echo signal' QUIT INT ABRT; echo hung; sleep 3600")
	if stacks := f.Stacks(t.Context(), []string{"n1", "n9"}); len(stacks) != 0 || f.PID("n1") == 0 {
		t.Errorf("stacks %v, process %d", stacks, f.PID("n1"))
	}
}

func TestStacksAreNoCrash(t *testing.T) {
	f, cfg, err := start(t, "serve")
	if err != nil {
		t.Fatal(err)
	}
	exits := make(chan Exit, len(f.nodes))
	f.OnExit(func(e Exit) { exits <- e })
	printed := f.Printed()

	dumps := f.Stacks(t.Context(), []string{"n1"})
	if log := testenv.ReadFile(t, cfg.LogDir, "n1.log"); !strings.Contains(log, "goroutine ") {
		t.Errorf("the log has no stacks:\n%s", log)
	}
	if len(dumps) != 1 || len(f.Ended()) != 0 || printed("n1").LastLines != nil {
		t.Errorf("dumped %v, ended %v, printed %v", dumps, f.Ended(), printed("n1"))
	}
	if _, err := f.Restart(t.Context(), "n1"); err != nil {
		t.Errorf("after a restart: %v", err)
	}

	before := time.Now()
	if err := testenv.Signal(f.PID("n2"), os.Kill); err != nil {
		t.Fatal(err)
	}
	select {
	case e := <-exits:
		if e.Node != "n2" || e.Reason != "signal: killed" || e.At.Before(before) || e.Log != filepath.Join(cfg.LogDir, "n2.log") {
			t.Errorf("exit %+v", e)
		}
	case <-time.After(time.Minute):
		t.Error("the end of n2 was not reported")
	}
}
