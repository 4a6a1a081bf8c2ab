package doctor

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"paxbank/client/nodes/launch"
	"paxbank/internal/auth"
	"paxbank/internal/pbconv"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

func TestMain(m *testing.M) { os.Exit(runTests(m)) }

func runTests(m *testing.M) int {
	// These tests wait for elections most of the time.
	flag.Parse()
	if err := flag.Set("test.parallel", "6"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	// These waits end at once, unless the machine stands still.
	callTimeout, leaderTimeout, recoveryTimeout, scenarioTimeout = time.Minute, time.Minute, time.Minute, 5*time.Minute
	grace = 8 * time.Second // less, so that a node that ignores a deadline is still found
	return m.Run()
}

func serverCommand(t *testing.T) []string {
	return []string{testenv.Program(t, "server"), "--id", "{id}", "--listen", "{listen}", "--data", "{data}"}
}

func small(t *testing.T) *topology.Topology {
	t.Helper()
	top, err := topology.Uniform(2, 3, 60, 10)
	if err != nil {
		t.Fatal(err)
	}
	return top
}

// startedNodes starts the nodes of our server without configuring them.
func startedNodes(t *testing.T) *topology.Topology {
	t.Helper()
	dir := t.TempDir()
	// The check suite attaches to them, so they run without a control token.
	command := append([]string{"env", "-u", auth.TokenVariable}, serverCommand(t)...)
	processes, err := launch.Start(t.Context(), launch.Config{Topology: small(t), Command: command,
		LogDir: filepath.Join(dir, "logs"), DataDir: filepath.Join(dir, "data")})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(processes.StopNow)
	return processes.Topology()
}

// examine runs the check suite on running nodes behind proxies.
func examine(t *testing.T, real *topology.Topology, interceptors interceptors) *Report {
	t.Helper()
	r, err := Examine(t.Context(), Options{Attach: true, Topology: startProxies(t, real, interceptors)})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// expect compares the report with the wanted results. Other probes must be OK or not
// applicable.
func expect(t *testing.T, r *Report, want map[id]Result) {
	t.Helper()
	for i, f := range r.Findings {
		w, named := want[probes[i].id]
		if !named && f.Result == NotHere {
			continue
		}
		if !named {
			w = OK
		}
		if f.Result != w {
			t.Errorf("L%d %s, %s: %s (%s), want %s", f.Level, f.Call, f.Probe, f.Result, f.Got, w)
		}
		if (f.Result == Wrong || f.Result == Missing) && (f.Got == "" || f.Cost == "") {
			t.Errorf("L%d %s, %s: %s, but got is %q and cost %q", f.Level, f.Call, f.Probe, f.Result, f.Got, f.Cost)
		}
	}
}

func TestServerPasses(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	dir := t.TempDir()
	r, err := Examine(t.Context(), Options{Command: serverCommand(t), Topology: small(t), Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	expect(t, r, nil)
	if !r.Sound() || r.of(process)[0].Result != OK || len(r.Advice) != 0 {
		t.Errorf("sound %t, restart %s, advice %v", r.Sound(), r.of(process)[0].Result, r.Advice)
	}
	if _, err := os.Stat(filepath.Join(dir, "nodes", "n1.log")); err != nil {
		t.Error(err)
	}
}

// Missing calls and fields of L2 are not graded and not a failure.
func TestMissingL2IsNotGraded(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	interceptors := interceptors{"Status": changed(func(_ string, r *pb.StatusReply) {
		// Only the required fields.
		*r = pb.StatusReply{NodeId: r.GetNodeId(), Configured: r.GetConfigured(), Topology: r.GetTopology(), Epoch: r.GetEpoch(),
			Ready: r.GetReady(), Leader: r.GetLeader(), CommitIndex: r.GetCommitIndex(), AppliedIndex: r.GetAppliedIndex()}
	}), "Submit": changed(func(_ string, r *pb.TransactionReply) { r.Index = 0 })} // and thus no read levels
	want := map[id]Result{}
	for _, c := range calls {
		if c.level == 2 && !strings.HasPrefix(c.name, "Status.") {
			_, method, _ := strings.Cut(c.name, ".")
			interceptors[method] = absent
		}
	}
	for _, p := range probes {
		if callNamed(p.call).level == 2 {
			want[p.id] = Missing
		}
	}
	r := examine(t, startedNodes(t), interceptors)
	expect(t, r, want)
	if !r.Sound() {
		t.Errorf("not sound: %v", r.Levels)
	}
	var b bytes.Buffer
	if err := r.Print(&b); err != nil {
		t.Fatal(err)
	}
	if text := b.String(); !strings.Contains(text, "checks passed.\nNext is step 9: let Bank.Resolve settle") || !strings.Contains("\n"+text, "\noptional    Bank.Resolve, ") || strings.Contains(text, "missing") {
		t.Errorf("wrong report:\n%s", text)
	}
}

// RESULT_FAILED is right wherever a reason could stand.
func TestFailedWithoutReasonIsAccepted(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	r := examine(t, startedNodes(t), interceptors{"Submit": changed(func(_ string, r *pb.TransactionReply) {
		switch r.GetResult() {
		case pb.Result_RESULT_INSUFFICIENT_FUNDS, pb.Result_RESULT_ABORTED, pb.Result_RESULT_UNAVAILABLE:
			r.Result, r.Final = pb.Result_RESULT_FAILED, false
		}
	})})
	for _, p := range []id{funds, majority, participantDown} {
		if i := slices.IndexFunc(probes, func(q probe) bool { return q.id == p }); r.Findings[i].Result != OK {
			t.Errorf("%s: %s (%s)", r.Findings[i].Probe, r.Findings[i].Result, r.Findings[i].Got)
		}
	}
}

// An implementation that is configured in another way can pass L0 without L1.
func TestL0Alone(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	real := startedNodes(t)
	interceptors := interceptors{"Configure": absent, "SetLive": absent, "Database": absent, "Balance": absent}
	direct := map[string]*node{}
	for c, cl := range real.Clusters {
		for _, tn := range cl.Nodes {
			n, err := connect(nil, tn.ID, tn.Address, c)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { n.conn.Close() })
			if _, err := n.control.Configure(t.Context(), &pb.ConfigureRequest{NodeId: n.id, Topology: pbconv.TopologyToProto(real), Epoch: 1}); err != nil {
				t.Fatal(err)
			}
			if _, err := n.control.SetLive(t.Context(), &pb.SetLiveRequest{Live: true}); err != nil {
				t.Fatal(err)
			}
			direct[n.id] = n
		}
	}
	// Nodes without SetLive are always live.
	interceptors["Reset"] = func(node string, q proto.Message, call func(proto.Message) (proto.Message, error)) (proto.Message, error) {
		r, err := call(q)
		if err == nil {
			_, err = direct[node].control.SetLive(context.Background(), &pb.SetLiveRequest{Live: true})
		}
		return r, err
	}
	r := examine(t, real, interceptors)
	if !r.Levels[0].Complete || r.Levels[1].Verdict != "L1: 4 of 4 calls missing" || r.Sound() {
		t.Errorf("levels %v", r.Levels)
		expect(t, r, map[id]Result{})
	}
}

// Every wrong answer is found by its probe.
func TestWrongAnswersAreFound(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	withoutPrefix := func(_ string, q proto.Message, call func(proto.Message) (proto.Message, error)) (proto.Message, error) {
		r, err := call(q)
		if s := status.Convert(err); s.Code() == codes.Unavailable {
			err = status.Error(codes.Unavailable, strings.TrimPrefix(s.Message(), "refused: "))
		}
		return r, err
	}
	// ignoreError replaces an error with this code by success.
	ignoreError := func(code codes.Code) interceptor {
		return func(_ string, q proto.Message, call func(proto.Message) (proto.Message, error)) (proto.Message, error) {
			r, err := call(q)
			if status.Code(err) == code {
				err = nil
			}
			return r, err
		}
	}
	r := examine(t, startedNodes(t), interceptors{
		"Submit": changed(func(_ string, r *pb.TransactionReply) {
			switch r.GetResult() {
			case pb.Result_RESULT_COMMITTED:
				r.Timestamp = 0
			case pb.Result_RESULT_INSUFFICIENT_FUNDS:
				r.Result = pb.Result_RESULT_COMMITTED
			case pb.Result_RESULT_INVALID:
				r.Result = pb.Result_RESULT_UNKNOWN
			case pb.Result_RESULT_NOT_LEADER:
				r.Leader = ""
			case pb.Result_RESULT_WRONG_EPOCH:
				r.Epoch = 0
			case pb.Result_RESULT_ABORTED:
				r.Result = pb.Result_RESULT_COMMITTED
			}
		}),
		"Read": withoutPrefix,
		"Status": changed(func(node string, r *pb.StatusReply) {
			r.Quorum = r.GetLive()
			r.Checksum ^= uint64(node[1])
		}),
		"Configure": ignoreError(codes.InvalidArgument),
		"Reset":     ignoreError(codes.FailedPrecondition),
		"Database":  changed(func(_ string, r *pb.DatabaseReply) { r.Items = drop(r.GetItems(), 1) }),
		"Balance": func(_ string, q proto.Message, call func(proto.Message) (proto.Message, error)) (proto.Message, error) {
			r, err := call(q)
			if reply := r.(*pb.BalanceReply); err == nil && len(reply.GetItems()) == 0 {
				reply.Items = []*pb.BalanceReply_Item{{Item: q.(*pb.BalanceRequest).GetItems()[0]}}
			}
			return r, err
		},
		"Resolve":           changed(func(_ string, r *pb.ResolveReply) { r.Final = false }),
		"SubmitStream":      changed(func(_ string, r *pb.TransactionReplyBatch) { r.Replies[0].ClientId++ }),
		"ReadStream":        changed(func(_ string, r *pb.ReadReplyBatch) { r.Replies[0].Reply.Balance++ }),
		"Log":               changed(func(_ string, r *pb.LogReply) { setStatus(r, "A") }),
		"TransactionStatus": changed(func(_ string, r *pb.TransactionStatusReply) { r.Rows = nil }),
		"Views":             changed(func(_ string, r *pb.ViewsReply) { r.Views[0].Leader = "" }),
		"Locks":             changed(func(_ string, r *pb.LocksReply) { r.Locks = []*pb.LocksReply_Lock{{Item: 1}} }),
		"Timeline": changed(func(_ string, r *pb.TimelineReply) {
			for _, l := range r.GetTimelines() {
				l.ReleasedUs = 0
			}
		}),
		"Performance": changed(func(_ string, r *pb.PerformanceReply) { r.LockHold = nil }),
		"Trace":       changed(func(_ string, r *pb.TraceReply) { r.Events = nil }),
	})
	want := map[id]Result{performs: Missing}
	for _, p := range []id{commits, funds, malformed, contents, misdirected, otherEpoch, resetOver, bankEarly, configuresWrong, refuses,
		majority, participantDown, database, balances, resolves, tombstones, streams, readStreams, logs, rows, views, locks, timelines, traces, checksums} {
		want[p] = Wrong
	}
	expect(t, r, want)
}

func setStatus(r *pb.LogReply, status string) {
	for _, s := range r.GetEntries() {
		s.Status = status
	}
}

// A bank that applies resent transfers twice, forgets tombstones and ignores Reset.
func TestWrongEffectsAreFound(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	var mu sync.Mutex
	seen := map[uint64]int{}
	r := examine(t, startedNodes(t), interceptors{
		// Give a resent request a new timestamp, so that it is executed again.
		"Submit": func(_ string, m proto.Message, call func(proto.Message) (proto.Message, error)) (proto.Message, error) {
			q := m.(*pb.TransactionRequest)
			name := q.GetTimestamp()
			mu.Lock()
			again := seen[name]
			mu.Unlock()
			q.Timestamp += uint64(again) << 40
			r, err := call(q)
			if reply := r.(*pb.TransactionReply); err == nil {
				reply.Timestamp = name
				if reply.GetFinal() {
					mu.Lock()
					seen[name]++
					mu.Unlock()
				}
			}
			return r, err
		},
		// Answer without creating a tombstone.
		"Resolve": func(_ string, m proto.Message, _ func(proto.Message) (proto.Message, error)) (proto.Message, error) {
			q := m.(*pb.ResolveRequest)
			mu.Lock()
			defer mu.Unlock()
			if seen[q.GetTimestamp()] > 0 {
				return &pb.ResolveReply{Result: pb.Result_RESULT_COMMITTED, Final: true}, nil
			}
			return &pb.ResolveReply{Result: pb.Result_RESULT_ABORTED, Final: true}, nil
		},
		"Database": absent,
		// Report success and do nothing.
		"Reset": func(string, proto.Message, func(proto.Message) (proto.Message, error)) (proto.Message, error) {
			return &pb.ResetReply{}, nil
		},
	})
	expect(t, r, map[id]Result{twice: Wrong, contents: Wrong, tombstones: Wrong, database: Missing, resets: Wrong, resetOver: Wrong})
	if r.Sound() {
		t.Error("a bank that applies transfers twice is sound")
	}
	if first := r.Advice[0]; !strings.HasPrefix(first, "Step 1, Memory: Bank.Submit, the same again") {
		t.Errorf("advice begins with %q", first)
	}
}

// If no node can be configured, the check suite does not keep trying.
func TestNoNodeCanBeConfigured(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	var calls atomic.Int32
	r := examine(t, startedNodes(t), interceptors{"Configure": func(string, proto.Message, func(proto.Message) (proto.Message, error)) (proto.Message, error) {
		calls.Add(1)
		return nil, status.Error(codes.Internal, "out of order")
	}})
	if f := r.of("Control.Configure")[0]; f.Result != Wrong || !strings.Contains(f.Got, `node n1: status INTERNAL ("out of order")`) {
		t.Errorf("Configure: %s, got %q", f.Result, f.Got)
	}
	if f := r.of("Bank.Submit")[0]; f.Result != NotTried || !strings.Contains(f.Got, "no bank could be set up") {
		t.Errorf("Submit: %s, got %q", f.Result, f.Got)
	}
	if n := calls.Load(); n > maxFailedSetups*6 { // six nodes
		t.Errorf("Configure was called %d times", n)
	}
}
