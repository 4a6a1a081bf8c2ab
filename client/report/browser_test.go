package report

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/topology"
	"paxbank/internal/trace"
	"paxbank/internal/viewer/browser"
)

// judged reads a recorded run and checks it.
func judged(t *testing.T, history, expected string) (*record.Run, []result.SetVerdict) {
	t.Helper()
	f, err := os.Open(history)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	run, err := record.Read(f)
	if err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(expected)
	if err != nil {
		t.Fatal(err)
	}
	rows, err := testset.ParseExpected(expected, data)
	if err != nil {
		t.Fatal(err)
	}
	var verdicts []result.SetVerdict
	for i := range run.Sets {
		v := judge.Judge(&run.Sets[i], rows)
		verdicts = append(verdicts, v)
	}
	return run, verdicts
}

// long returns a run of one set with 300 transfers across clusters, each with the events of
// a node.
func long(t *testing.T) *record.Run {
	t.Helper()
	top := topology.Default()
	set := record.Set{Set: testset.Set{Number: 1, Line: 2}, Topology: top, Live: []string{"n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8", "n9"}, Leaders: []string{"n1", "n4", "n7"}}
	r := trace.Recording{Node: "n1", Until: 1 << 40}
	for i := range 300 {
		from, to := int64(i+1), int64(i+3001)
		c := testset.Command{Line: i + 2, Kind: testset.Transfer, Text: fmt.Sprintf("(%d, %d, 1)", from, to), From: from, To: to, Amount: 1}
		start := time.Duration(i) * 3 * time.Millisecond
		set.Set.Commands = append(set.Set.Commands, c)
		set.Calls = append(set.Calls, record.Call{Command: c, Reply: outcome.Reply{Outcome: outcome.Committed, Attempts: 1, Node: "n1"}, Batch: 1, Kind: "cross",
			ClientID: 7, Timestamp: uint64(i + 1), Start: start, End: start + 2*time.Millisecond})
		for k, e := range []trace.Event{
			{Kind: trace.Receive, Message: trace.Submit}, {Kind: trace.Lock, Item: from}, {Kind: trace.Send, To: "n4", Message: trace.TwoPCPrepare, Phase: "P"},
			{Kind: trace.Apply, Index: uint64(2*i + 2), Seq: uint64(2*i + 2), Phase: "P", Item: from, Before: 10, After: 9, Text: "prepared"},
			{Kind: trace.Apply, Index: uint64(2*i + 3), Seq: uint64(2*i + 2), Phase: "C", Item: from, Before: 9, After: 9, Text: "applied"}, {Kind: trace.Unlock, Item: from},
		} {
			e.Time, e.Client, e.Timestamp = start.Microseconds()+int64(300*k+100), 7, uint64(i+1)
			r.Events = append(r.Events, e)
		}
	}
	set.Ended = 2 * time.Second
	tr := record.TraceOf(time.Time{}, &set)
	trace.Join(tr, []trace.Recording{r})
	var err error
	if set.Trace, err = trace.Pack(tr); err != nil {
		t.Fatal(err)
	}
	return &record.Run{TestSet: "long.csv", Topology: top, Sets: []record.Set{set}}
}

// split returns a run of one set in which a node is cut off.
func split(t *testing.T) *record.Run {
	t.Helper()
	top := topology.Default()
	commands, err := new(testset.Set).ParseTyped("(1, 2, 3); P(n1 | n2, n3); (1, 2, 3); H; P(c1 > n4, n5)", top, nil)
	if err != nil {
		t.Fatal(err)
	}
	set := record.Set{Topology: top, Live: []string{"n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8", "n9"}, Leaders: []string{"n1"}, Ended: time.Second}
	for i := range commands {
		c := &commands[i]
		at := time.Duration(i) * 10 * time.Millisecond
		if c.Line = i + 2; c.Marker() {
			set.Events = append(set.Events, record.Event{At: at, Line: c.Line, Kind: record.EventOf(c.Kind)})
		} else {
			set.Calls = append(set.Calls, record.Call{Command: *c, Reply: outcome.Reply{Outcome: outcome.Committed, Node: "n2", Attempts: 1}, Start: at, End: at + time.Millisecond})
		}
	}
	set.Calls[1].Held = 113 * time.Millisecond // for an election
	set.Set = testset.Set{Number: 1, Commands: commands}
	tr := record.TraceOf(time.Time{}, &set)
	tr.Events = append(tr.Events, trace.Event{Time: 20_100, Arrived: 20_200, Kind: trace.Send, Node: "n2", To: "n3", Message: "Append", Commands: []int{3}, Body: []byte(`{"term":3,"entries":["<b>"]}`)})
	if set.Trace, err = trace.Pack(tr); err != nil {
		t.Fatal(err)
	}
	return &record.Run{TestSet: "split.csv", Topology: top, Sets: []record.Set{set}}
}

// rich returns a failed run in which a node lacks a credit on a large balance.
func rich(t *testing.T) *Grade {
	t.Helper()
	run := split(t)
	set := &run.Sets[0]
	set.Trace, set.StartBalances = nil, map[int64]int64{1: 10, 2: 24_999_994}
	set.Nodes = []record.Node{{ID: "n2", Cluster: "c1", Reachable: true, Balances: map[int64]int64{2: 12_000_000}}}
	wrong := result.Cause{Title: "a credit is missing", Items: []int64{2}, Nodes: []string{"n2"}}
	return FromRun(run, []result.SetVerdict{{Set: 1, Verdict: result.Fail, MaxScore: 1, Causes: []result.Cause{wrong}}})
}

// TestViewer drives reports in a browser: internal/viewer/test.
func TestViewer(t *testing.T) {
	const root = "../.."
	browser.Find(t, root) // else there is nothing to do
	dir := t.TempDir()
	write := func(name string, g *Grade) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(rendered(t, HTML, g)), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	failed := loggedGrade(t)
	for i := range failed.Sections {
		failed.Sections[i].Sets[0].Again = "cd bank\n" + failed.Sections[i].Sets[0].Again
	}
	write("failed.html", failed)
	const sample = "../../results/sample/"
	run, verdicts := judged(t, sample+record.HistoryFile, sample+"expected.csv")
	f, err := os.Open(sample + trace.File)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	next := 0
	if err := trace.Read(f, func(packed []byte, _ *trace.Trace) error { run.Sets[next].Trace = packed; next++; return nil }); err != nil {
		t.Fatal(err)
	}
	write("recorded.html", FromRun(run, verdicts))
	write("long.html", FromRun(long(t), []result.SetVerdict{{Set: 1, Verdict: result.Pass, Score: 1, MaxScore: 1}}))
	write("split.html", FromRun(split(t), []result.SetVerdict{{Set: 1, Verdict: result.Pass, Score: 1, MaxScore: 1}}))
	write("rich.html", rich(t))
	write("hostile.html", hostileGrade(t, `<img src=x onerror=globalThis.broken=1><script>globalThis.broken=2</script>`))

	browser.Run(t, root, "internal/viewer/test", "VIEWER_PAGES="+dir)
}

func fromRun(run *record.Run, verdicts []result.SetVerdict) *Grade { return FromRun(run, verdicts) }
