package cli

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"paxbank/client/grade/machine"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/fakebank"
	"paxbank/client/record"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

func TestMain(m *testing.M) {
	sandbox.Early()
	// Most commands are short, and would spend a third of their time on collections.
	os.Setenv("GOGC", "400")
	machine.SampleTime /= 10 // every grading measures the machine
	testscript.Main(m, map[string]func(){"client": Main})
}

// The scripts in testdata/script document the command line. Besides client they use two
// words in front of a command: `exits CODE` checks its exit code; `fakebank [BUG:]FILE`
// starts a fake bank for it, and writes the topology of the bank to FILE. BUG is a key of
// the map bugs.
func TestScripts(t *testing.T) {
	t.Parallel()
	prefixed := func(word string) func(*testscript.TestScript, bool, []string) {
		return func(ts *testscript.TestScript, _ bool, rest []string) {
			runPrefixed(ts, append([]string{word}, rest...))
		}
	}
	testscript.Run(t, testscript.Params{
		Dir:  filepath.Join("testdata", "script"),
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"exits": prefixed("exits"), "fakebank": prefixed("fakebank")},
		Setup: func(env *testscript.Env) error {
			prepareScript(env.T().(testing.TB), env.WorkDir)
			env.Setenv("GOGC", os.Getenv("GOGC"))
			env.Setenv("GORACE", "atexit_sleep_ms=10") // by default every program waits for 1 s at its end
			return nil
		},
		Condition: func(name string) (bool, error) {
			if name != "contained" {
				return false, fmt.Errorf("unknown condition %s", name)
			}
			// Scripts run in parallel, which takes namespaces.
			err := (&sandbox.Policy{Mode: sandbox.Required}).Check(true)
			if err != nil {
				t.Log(err)
			}
			return err == nil, nil
		},
	})
}

// prepareScript leaves only smoke.txtar in the quick suite.
func prepareScript(script testing.TB, dir string) {
	switch path.Base(script.Name()) {
	case "smoke":
		testenv.Install(script, "server", filepath.Join(dir, "server"))
	case "delay", "latest", "setting":
		testenv.Long(script)
		testenv.Install(script, "server", filepath.Join(dir, "server"))
	case "describe", "grade", "sandbox":
		testenv.System(script)
	default:
		testenv.Long(script)
	}
}

func runPrefixed(ts *testscript.TestScript, words []string) {
	want := 0
	for ; words[0] == "exits" || words[0] == "fakebank"; words = words[2:] {
		if words[0] == "fakebank" {
			bank, err := fakebank.Start(topology.Default())
			ts.Check(err)
			defer bank.Stop()
			file := words[1]
			if bug, name, found := strings.Cut(file, ":"); found {
				bugs[bug](bank)
				file = name
			}
			bank.Keep = true
			ts.Check(os.WriteFile(ts.MkAbs(file), []byte(topologyOf(bank)), 0o644))
			continue
		}
		var err error
		want, err = strconv.Atoi(words[1])
		ts.Check(err)
	}
	code := 0
	var exit *exec.ExitError
	if err := ts.Exec(words[0], words[1:]...); errors.As(err, &exit) {
		code = exit.ExitCode()
	} else {
		ts.Check(err)
	}
	if code != want {
		ts.Fatalf("exit code %d, want %d", code, want)
	}
}

// bugs are faults that a fake bank can have.
var bugs = map[string]func(*fakebank.Bank){
	// Money is lost in transfers to a cluster with a failed node.
	"lossy": func(b *fakebank.Bank) {
		b.Credit = func(q *pb.TransactionRequest, _ uint64, down int) int64 {
			if down > 0 {
				return 0
			}
			return q.GetTransfer().GetAmount()
		}
	},
	// The same, but only in every other epoch with a failed node, starting with the
	// first.
	"flaky": func(b *fakebank.Bank) {
		epochs := map[uint64]bool{} // epoch → lossy
		b.Credit = func(q *pb.TransactionRequest, epoch uint64, down int) int64 {
			if down == 0 {
				return q.GetTransfer().GetAmount()
			}
			if _, known := epochs[epoch]; !known {
				epochs[epoch] = len(epochs)%2 == 0
			}
			if epochs[epoch] {
				return 0
			}
			return q.GetTransfer().GetAmount()
		}
	},
	// Transfers to item 2 lose one unit.
	"thief": func(b *fakebank.Bank) {
		b.Credit = func(q *pb.TransactionRequest, _ uint64, _ int) int64 {
			if q.GetTransfer().GetTo() == 2 {
				return q.GetTransfer().GetAmount() - 1
			}
			return q.GetTransfer().GetAmount()
		}
	},
	// Of two concurrent transfers, the one to item 3 is applied second, or first.
	"two-first":   func(b *fakebank.Bank) { oneFirst(b, 2, 3) },
	"three-first": func(b *fakebank.Bank) { oneFirst(b, 3, 2) },
	// Requests are neither executed nor answered.
	"mute": func(b *fakebank.Bank) {
		b.Decide = func(string, *pb.TransactionRequest) fakebank.Fate { return fakebank.Swallow }
	},
	// Cross-shard transfers are aborted.
	"local": func(b *fakebank.Bank) {
		items := b.Topology().Items
		b.Decide = func(_ string, q *pb.TransactionRequest) fakebank.Fate {
			from, _ := items.Cluster(q.GetTransfer().GetFrom())
			if to, _ := items.Cluster(q.GetTransfer().GetTo()); to != from {
				return fakebank.Abort
			}
			return fakebank.Serve
		}
	},
}

// oneFirst applies the transfer to one item before the transfer to the other.
func oneFirst(b *fakebank.Bank, first, second int64) {
	done := make(chan struct{})
	b.OnTransfer = func(q *pb.TransactionRequest) func() {
		if q.GetTransfer().GetTo() == second {
			<-done
		}
		return func() {
			if q.GetTransfer().GetTo() == first {
				close(done)
			}
		}
	}
}

// topologyOf returns the topology file of a fake bank.
func topologyOf(bank *fakebank.Bank) string {
	t := bank.Topology()
	var b strings.Builder
	b.WriteString("clusters:\n")
	for i, c := range t.Clusters {
		fmt.Fprintf(&b, "  - id: %s\n    first_item: %d\n    last_item: %d\n    nodes:\n", c.ID, t.Items.Ranges[i].First, t.Items.Ranges[i].Last)
		for _, n := range c.Nodes {
			fmt.Fprintf(&b, "      - {id: %s, address: %q}\n", n.ID, n.Address)
		}
	}
	return b.String()
}

func TestMaxSeverity(t *testing.T) {
	for _, c := range [][3]int{{0, 2, 2}, {1, 2, 1}, {1, 69, 69}, {69, 70, 70}, {130, 1, 130}, {0, 0, 0}} {
		if got := maxSeverity(c[0], c[1]); got != c[2] {
			t.Errorf("graver(%d, %d) = %d, want %d", c[0], c[1], got, c[2])
		}
	}
}

// TestInterrupt checks that the first signal cancels the context, and that stop ends the
// handling of signals.
func TestInterrupt(t *testing.T) {
	null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer null.Close()
	// Keep a signal that arrives after stop from ending the test.
	guard := make(chan os.Signal, 1)
	signal.Notify(guard, syscall.SIGTERM)
	defer signal.Stop(guard)
	d := &cli{stdout: null, stderr: null}
	ctx, stop := d.interruptible()
	defer stop()
	if err := testenv.Signal(os.Getpid(), syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	select {
	case <-ctx.Done():
	case <-time.After(5 * time.Second):
		t.Fatal("the context did not end within 5 s of the signal")
	}
	if code := result.ExitCode(&record.Run{Interrupted: true}, result.RunVerdict{}); code != 130 {
		t.Errorf("exit code %d", code)
	}
}

func TestNoticesAreNotRepeated(t *testing.T) {
	told := ""
	notice := onceEach(func(text string) { told += text })
	for _, text := range []string{"a", "b", "a"} {
		notice(text)
	}
	if told != "ab" {
		t.Errorf("told %q", told)
	}
}
