package harness

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"paxbank/client/input/plan"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/running/runningtest"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/report/mergedlog"
	"paxbank/internal/testenv"
	"paxbank/internal/trace"
	pb "paxbank/proto/paxbank/v1"
)

// runInMemory runs a test set on three nodes in virtual time.
func runInMemory(t *testing.T, rows string, nodes *runningtest.Host) (res *Result) {
	sets := t.TempDir()
	testenv.WriteFiles(t, sets, map[string]string{"t.csv": rows})
	options := plan.Options{Default: "{bank: {clusters: 1, items: 10}}"}
	p, err := options.Read(filepath.Join(sets, "t.csv"))
	if err != nil {
		t.Fatal(err)
	}

	o := Options{Dir: t.TempDir(), Host: memoryHost{slowedBy(1), nodes}, TraceLimit: record.TraceLimit}
	synctest.Test(t, func(t *testing.T) {
		defer time.Sleep(2 * time.Hour) // the handlers that are left end by themselves
		if res, err = Run(t.Context(), p, o); err != nil {
			t.Fatal(err)
		}
	})
	return res
}

func movesTwo(q *pb.TransactionRequest) bool { return q.GetTransfer().GetAmount() == 2 }

// Line 3 waits for line 2, at which the leader crashes. Line 4 has committed before.
func TestACrashStandsAtItsLine(t *testing.T) {
	res := runInMemory(t, "1,\"(1, 2, 1)\",\n,\"(2, 3, 2)\",\n,\"(3, 4, 1)\",\n,\"(5, 6, 1)\",\n", nodesWith(crash, movesTwo))

	page, log := testenv.ReadFile(t, res.Dir, report.HTMLFile), testenv.ReadFile(t, res.Dir, mergedlog.File)
	for _, want := range []string{"paxbank was waiting for line 2 (2, 3, 2).", `<a href="./nodes/n1.log">nodes/n1.log</a>`} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %s", want)
		}
	}
	if strings.Contains(log, "(3, 4, 1) is sent") || !strings.Contains(log, "(3, 4, 1) ends: not sent") {
		t.Errorf("line 3 was not sent:\n%s", log)
	}

	traces, err := os.Open(filepath.Join(res.Dir, trace.File))
	if err != nil {
		t.Fatal(err)
	}
	defer traces.Close()
	err = trace.Read(traces, func(_ []byte, drawn *trace.Trace) error {
		at := slices.IndexFunc(drawn.Events, func(e trace.Event) bool { return strings.Contains(e.Text, nilMap) })
		if line := drawn.Commands[1]; at < 0 || drawn.Events[at].Time < line.Start || drawn.Events[at].Time > line.End {
			t.Errorf("the crash is not within %+v: %+v", line, drawn.Events)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// A bank may keep files outside its data directory, which only its Reset clears.
func TestNewNodesGetTheResetThatTheOldOnesMissed(t *testing.T) {
	nodes := nodesWith(hang, movesTwo)
	prepare := nodes.Prepare
	var calls []*[]string // of each bank
	nodes.Prepare = func(n *runningtest.Nodes) error {
		own := new([]string)
		calls = append(calls, own)
		n.Reject = func(node, method string) error {
			if node == "n1" && (method == "Configure" || method == "Reset") {
				*own = append(*own, method)
			}
			return nil
		}
		return prepare(n)
	}

	res := runInMemory(t, "1,\"(2, 3, 2)\",\n2,\"(1, 2, 1)\",\n", nodes)
	if len(calls) != 2 || res.Verdicts[1].Verdict != result.Pass {
		t.Fatalf("%d banks, and the verdicts %+v", len(calls), res.Verdicts)
	}
	if first, second := strings.Join(*calls[0], " "), strings.Join(*calls[1], " "); first != "Configure" || second != "Configure Reset Reset" {
		t.Errorf("the first nodes got %q, and the second %q", first, second)
	}
}

func TestAPassThatFailsInAReplayIsDoubtful(t *testing.T) {
	testenv.NeedLinux(t)
	for _, way := range []string{"kept balances", "kept balances, console"} {
		for replay, isDoubtful := range map[string]bool{"commits": false, "creates money": true} {
			script := "sets: 2\noptions: " + way + "\nmachine is busy until: 1h\nset 2: aborts\nset 1: commits, " + replay
			res, _, err := runWith(t, script, func(*plan.Plan, *Options) {})
			if err != nil {
				t.Fatal(err)
			}

			first := res.Verdicts[0]
			if first.Verdict != result.Pass || slices.ContainsFunc(first.NotJudged, gap.Gap.IsReplay) != isDoubtful || res.Verdicts[1].Verdict != result.Pass {
				t.Errorf("%s, the replay %s: set 1 is %s with %v, and set 2 %s", way, replay, first.Verdict, first.NotJudged, res.Verdicts[1].Verdict)
			}
		}
	}
}
