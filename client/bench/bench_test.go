package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"paxbank/client/bench/workload"
	"paxbank/client/nodes/fakebank"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// TestMain also runs the echo process of the baseline, which is a second process of the
// running program.
func TestMain(m *testing.M) {
	if len(os.Args) > 2 && os.Args[1] == echoArgs[0] && os.Args[2] == echoArgs[1] {
		code, err := (&Command{EchoServer: true}).Run(context.Background(), Env{Stdin: os.Stdin, Stdout: os.Stdout})
		if err != nil {
			os.Stderr.WriteString(err.Error() + "\n")
		}
		os.Exit(code)
	}
	goleak.VerifyTestMain(m)
}

func fake(t *testing.T) *fakebank.Bank {
	t.Helper()
	uneven, err := topology.Uniform(2, 3, 200, 1000)
	if err != nil {
		t.Fatal(err)
	}
	b, err := fakebank.Start(uneven)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.Stop)
	return b
}

// small returns a short benchmark.
func small() *Command {
	return &Command{Transactions: new(int64(400)), Clients: new(4), Inflight: new(8), Arrivals: "poisson", Fault: faultPause,
		Seed: 1, Repeat: 1, Deadline: 30 * time.Second, JSON: true}
}

// benchmark runs c on b and returns the exit code and the JSON output.
func benchmark(t *testing.T, c *Command, b *fakebank.Bank) (int, map[string]any) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	var out bytes.Buffer
	code, err := c.Run(ctx, Env{Stdout: &out, Stderr: os.Stderr, Topology: b.Topology(), Attach: true, Dir: t.TempDir(), Host: "test", Commit: "c0ffee"})
	if err != nil {
		t.Fatalf("exit code %d: %v", code, err)
	}
	var result map[string]any
	if err := json.Unmarshal(out.Bytes(), &result); err != nil {
		t.Fatalf("stdout is no JSON: %v\n%s", err, out.String())
	}
	return code, result
}

func at(t *testing.T, v any, path string) any {
	t.Helper()
	for key := range strings.SplitSeq(path, ".") {
		m, ok := v.(map[string]any)
		if !ok {
			t.Fatalf("%s: there is no %s", path, key)
		}
		v = m[key]
	}
	return v
}

func expect(t *testing.T, result map[string]any, want map[string]any) {
	t.Helper()
	for path, w := range want {
		if got := at(t, result, path); got != w {
			t.Errorf("%s is %v, want %v (problems: %v)", path, got, w, result["problems"])
		}
	}
}

func TestEveryWayOfSubmission(t *testing.T) {
	for name, change := range map[string]func(*Command, *fakebank.Bank){
		"stream":            func(*Command, *fakebank.Bank) {},
		"unary":             func(c *Command, _ *fakebank.Bank) { c.Unary = true },
		"no stream offered": func(_ *Command, b *fakebank.Bank) { b.NoStream = true },
		"open loop":         func(c *Command, _ *fakebank.Bank) { c.Rate = 4000 },
		"open unary":        func(c *Command, _ *fakebank.Bank) { c.Rate, c.Unary = 4000, true },
		"quiet not offered": func(_ *Command, b *fakebank.Bank) { b.NoQuiet = true },
		"smallbank":         func(c *Command, _ *fakebank.Bank) { c.Preset, c.Read, c.Cross = "smallbank", nil, nil },
	} {
		t.Run(name, func(t *testing.T) {
			b, c := fake(t), small()
			c.Read, c.Cross = new(20.0), new(30.0)
			change(c, b)
			code, result := benchmark(t, c, b)
			if code != exitPass {
				t.Errorf("exit code %d, want %d", code, exitPass)
			}
			expect(t, result, map[string]any{"verdict": Pass, "counts.committed": 400.0, "unknown": 0.0, "money_ok": true,
				"replicas_equal": true, "balances_ok": true, "commits_applied": true, "latency_us.count": 400.0})
			if rate, ok := result["committed_per_s"].(float64); !ok || rate <= 0 {
				t.Errorf("committed_per_s is %v", result["committed_per_s"])
			}
		})
	}
}

// timeUnits are those of a benchmark with a schedule. If the process stands still for a whole phase, that phase has no
// transfers and shows nothing, so the benchmark is repeated with phases that outlast any such pause.
var timeUnits = []time.Duration{100 * time.Millisecond, 4 * time.Second}

func TestDurationAndWarmup(t *testing.T) {
	for _, unit := range timeUnits {
		b, c := fake(t), small()
		c.Transactions, c.Duration, c.Warmup = nil, new(3*unit), new(2*unit)
		_, result := benchmark(t, c, b)
		expect(t, result, map[string]any{"money_ok": true})
		// The nodes also received the transfers of the warm-up.
		counted := at(t, result, "counts.committed").(float64)
		sent := float64(b.Requests("n1") + b.Requests("n4"))
		if 0 < counted && counted < sent {
			expect(t, result, map[string]any{"verdict": Pass, "seconds": c.Duration.Seconds()})
			return
		}
		t.Logf("%g of %g transfers were counted in %s", counted, sent, c.Duration)
	}
	t.Error("want some transfers to be counted, but not the warm-up's")
}

// TestItemsMoveUnderLoad: transfers follow the items that move, and all checks still hold.
func TestItemsMoveUnderLoad(t *testing.T) {
	for _, unit := range timeUnits {
		b, c := fake(t), small()
		history := 0
		b.Plan = func(q *pb.PlanRequest) *pb.PlanReply {
			history = len(q.GetTransfers())
			reply := &pb.PlanReply{Result: pb.Result_RESULT_COMMITTED}
			for item := range int64(30) {
				reply.Moves = append(reply.Moves, &pb.PlannedMove{Item: item + 1, From: "c1", To: "c2"})
			}
			return reply
		}
		c.Transactions, c.Duration, c.Warmup = nil, new(4*unit), new(time.Duration(0))
		c.Groups, c.Reshard = new(20), 3*unit/2
		code, result := benchmark(t, c, b)
		expect(t, result, map[string]any{"money_ok": true, "balances_ok": true})
		if history > 0 && code != exitUnknown && at(t, result, "resharding.moved") == 30.0 {
			expect(t, result, map[string]any{"verdict": Pass, "commits_applied": true, "resharding.planned": 30.0})
			return
		}
		t.Logf("in %s: exit code %d, a plan from %d transfers, %v", c.Duration, code, history, result["resharding"])
	}
	t.Error("want 30 items to move while the load lasts")
}

// TestLatencyFromTheIntendedStart: in an open loop, a stall of the bank delays all
// operations that were scheduled during it.
func TestLatencyFromTheIntendedStart(t *testing.T) {
	const stall = 300 * time.Millisecond
	b, c := fake(t), small()
	c.Rate, c.Arrivals, c.Transactions, c.Inflight, c.Clients = 500, "constant", new(int64(300)), new(1), new(1)
	first := true
	b.Decide = func(string, *pb.TransactionRequest) fakebank.Fate {
		if first {
			first = false
			time.Sleep(stall) // the stall of the bank under test
		}
		return fakebank.Serve
	}
	_, result := benchmark(t, c, b)
	expect(t, result, map[string]any{"verdict": Pass, "counts.committed": 300.0})
	// 150 of the 300 were due during the stall, so at least a tenth of all waited
	// for two thirds of it or more. Counted from the send, one would have.
	if p90 := at(t, result, "latency_us.p90").(float64); p90 < float64((stall / 3).Microseconds()) {
		t.Errorf("p90 is %g µs; it does not contain the stall of %s", p90, stall)
	}
}

func TestUnknownOutcomesAreSettled(t *testing.T) {
	testenv.Long(t)
	for _, unary := range []bool{false, true} {
		for _, fate := range []fakebank.Fate{fakebank.Swallow, fakebank.DoSilently, fakebank.Doubt} {
			b, c := fake(t), small()
			c.Unary, c.Deadline, c.Cross = unary, 100*time.Millisecond, new(10.0)
			lost := map[uint64]bool{}
			n := 0
			b.Decide = func(_ string, q *pb.TransactionRequest) fakebank.Fate {
				if n++; n%100 == 50 {
					lost[q.GetClientId()<<16^q.GetTimestamp()] = true
				}
				if lost[q.GetClientId()<<16^q.GetTimestamp()] {
					return fate
				}
				return fakebank.Serve
			}
			if fate == fakebank.DoSilently {
				resolveAfterACommit(b, func(q *pb.TransactionRequest) bool { return lost[q.GetClientId()<<16^q.GetTimestamp()] })
			}
			code, result := benchmark(t, c, b)
			name := map[fakebank.Fate]string{fakebank.Swallow: "swallowed", fakebank.DoSilently: "done silently", fakebank.Doubt: "doubted"}[fate]
			unknown := at(t, result, "unknown").(float64)
			resolved := at(t, result, "settled_committed").(float64) + at(t, result, "settled_aborted").(float64)
			if unknown < 1 || resolved != unknown || result["unsettled"] != 0.0 {
				t.Errorf("%s (unary %t): %g unknown, %g resolved, %v not", name, unary, unknown, resolved, result["unsettled"])
			}
			if done := at(t, result, "settled_committed").(float64); done < 1 && fate == fakebank.DoSilently {
				t.Errorf("%s (unary %t): none resolved as committed", name, unary)
			}
			expect(t, result, map[string]any{"money_ok": true, "balances_ok": true})
			if code == exitFail {
				t.Errorf("%s (unary %t): exit code %d", name, unary, code)
			}
		}
	}
}

// resolveAfterACommit makes a bank reject Resolve until it has committed a lost transfer. After a stall, Resolve could
// otherwise overtake the transfer and abort it. isLost is called under the bank's lock.
func resolveAfterACommit(b *fakebank.Bank, isLost func(*pb.TransactionRequest) bool) {
	var committed atomic.Bool
	b.Credit = func(q *pb.TransactionRequest, _ uint64, _ int) int64 {
		if isLost(q) {
			committed.Store(true)
		}
		return q.GetTransfer().GetAmount()
	}
	b.Reject = func(_, method string) error {
		if method == "Resolve" && !committed.Load() {
			return errors.New("no lost transfer has committed yet")
		}
		return nil
	}
}

func TestLeaderIsDiscovered(t *testing.T) {
	for _, unary := range []bool{false, true} {
		recovers := func(unit time.Duration) bool { return commitsAfterFaults(t, unary, unit) }
		if !slices.ContainsFunc(timeUnits, recovers) {
			t.Errorf("unary %t: want a commit after each of three faults", unary)
		}
	}
}

// commitsAfterFaults fails two leaders, and reports whether each fault was followed by a commit.
func commitsAfterFaults(t *testing.T, unary bool, unit time.Duration) bool {
	b, c := fake(t), small()
	c.Unary, c.Read, c.Cross = unary, new(10.0), new(20.0)
	c.Transactions, c.Duration, c.Warmup = nil, new(6*unit), new(time.Duration(0))
	c.Fail, c.Recover = []string{fmt.Sprint("n1@", unit), fmt.Sprint("n4@", 2*unit)}, []string{fmt.Sprint("n1@", 3*unit)}
	code, result := benchmark(t, c, b)
	expect(t, result, map[string]any{"money_ok": true, "replicas_equal": true, "balances_ok": true})
	if code == exitFail {
		t.Errorf("unary %t: the check has failed: %v", unary, result["problems"])
	}
	faults, _ := result["faults"].([]any)
	var followed []any
	for _, fault := range faults {
		if ms, _ := at(t, fault, "first_commit_ms").(float64); ms > 0 {
			followed = append(followed, at(t, fault, "node"))
		}
	}
	t.Logf("unary %t, in %s: exit code %d, faults %v", unary, c.Duration, code, faults)
	return code == exitPass && result["verdict"] == Pass && slices.Equal(followed, []any{"n1", "n4", "n1"})
}

func TestUniformRowOfRefusalsIsVoid(t *testing.T) {
	b, c := fake(t), small()
	n := 0
	b.Decide = func(string, *pb.TransactionRequest) fakebank.Fate {
		if n++; n%10 == 0 {
			return fakebank.Abort
		}
		return fakebank.Serve
	}
	code, result := benchmark(t, c, b)
	if code != exitUnknown {
		t.Errorf("exit code %d, want %d", code, exitUnknown)
	}
	expect(t, result, map[string]any{"verdict": Void, "committed_per_s": nil, "counts.aborted": 40.0, "money_ok": true})
	n = 0
	c.Skew = new(0.9)
	_, result = benchmark(t, c, b)
	expect(t, result, map[string]any{"verdict": Pass, "counts.aborted": 40.0})
}

func TestRepeatAndFiles(t *testing.T) {
	b, c := fake(t), small()
	c.Repeat, c.JSON, c.Cross, c.Read = 6, false, new(20.0), new(10.0)
	dir := t.TempDir()
	var out bytes.Buffer
	code, err := c.Run(context.Background(), Env{Stdout: &out, Stderr: os.Stderr, Topology: b.Topology(), Attach: true, Dir: dir})
	if code != exitPass || err != nil {
		t.Fatalf("exit code %d: %v", code, err)
	}
	for _, want := range []string{"Over all runs", "latency, p50", "Latency with 32 operations in flight, run "} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the output lacks %q:\n%s", want, out.String())
		}
	}
	for name, lines := range map[string]int{"performance.csv": 1 + 6*4, "gobench.txt": 3 + 6, "latency.hlog": 3 + 6*3, "bench.txt": 20, "bench.json": 100} {
		data, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Error(err)
			continue
		}
		if n := bytes.Count(data, []byte("\n")); n < lines || strings.HasSuffix(name, "csv") && n != lines {
			t.Errorf("%s has %d lines, want %d", name, n, lines)
		}
	}
	data, err := os.ReadFile(filepath.Join(dir, "bench.json"))
	if err != nil {
		t.Fatal(err)
	}
	var result map[string]any
	if err := json.Unmarshal(data, &result); err != nil {
		t.Fatal(err)
	}
	if low, ok := at(t, result, "repeated.committed_per_s.low").(float64); !ok || low <= 0 {
		t.Errorf("six runs, but no interval: %v", result["repeated"])
	}
}

// TestCallersTakeTurns: a caller executes queued operations before the next operation of
// its own client.
func TestCallersTakeTurns(t *testing.T) {
	b, err := connect(withAddresses(t, topology.Default()), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer b.close()
	e := newEngine(load{clients: 2, inflight: 2, unary: true, transactions: 10, seed: 1}, b)
	e.finish, e.base = 1<<62, time.Now()
	if _, ok := e.callers[0].next(&workload.Op{Client: 0}, e.staging()); !ok {
		t.Error("the queue is empty, but the caller does not continue with its client")
	}
	e.calls <- workload.Op{Client: 1}
	if _, ok := e.callers[0].next(&workload.Op{Client: 0}, e.staging()); ok || len(e.calls) != 2 {
		t.Errorf("the caller continued with its client (%t) although another one waited; %d wait now, want 2", ok, len(e.calls))
	}
}

func TestInterrupted(t *testing.T) {
	b, c := fake(t), small()
	ctx, cancel := context.WithCancel(context.Background())
	n := 0
	b.Decide = func(string, *pb.TransactionRequest) fakebank.Fate {
		if n++; n == 20 { // of the 32 that begin at once
			cancel()
		}
		return fakebank.Swallow
	}
	c.Deadline = time.Minute
	code, err := c.Run(ctx, Env{Stdout: &bytes.Buffer{}, Topology: b.Topology(), Attach: true, Dir: t.TempDir()})
	cancel()
	if code != exitInterrupted || err != nil {
		t.Errorf("exit code %d (%v), want %d", code, err, exitInterrupted)
	}
}
