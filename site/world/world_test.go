package world

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/topology"
	"paxbank/internal/trace"
)

// read returns a test set of the repository, its topology and its expected rows.
func read(t testing.TB, name string) (*testset.File, *topology.Topology, []testset.Expectation) {
	t.Helper()
	stem := filepath.Join("..", "..", "testsets", name)
	data, err := os.ReadFile(stem + ".csv")
	if err != nil {
		t.Fatal(err)
	}
	file, err := testset.Parse(name+".csv", data)
	if err != nil {
		t.Fatal(err)
	}
	top := topology.Default()
	if data, err := os.ReadFile(stem + ".yaml"); err == nil {
		if top, err = topology.ParseYAML(name+".yaml", data); err != nil {
			t.Fatal(err)
		}
	}
	for i := range file.Sets {
		for _, e := range file.Check(&file.Sets[i], top) {
			if !e.Warning {
				t.Fatal(e)
			}
		}
	}
	var expected []testset.Expectation
	if data, err := os.ReadFile(stem + ".expected.csv"); err == nil {
		if expected, err = testset.ParseExpected(name+".expected.csv", data); err != nil {
			t.Fatal(err)
		}
	}
	return file, top, expected
}

// Every check that a run on real processes has to pass is passed, among them every row of the
// expected files.
func TestExpectedResults(t *testing.T) {
	for _, name := range []string{"walkthrough", "course", "partitions", "resharding", "levels", "shape-1x1", "shape-4x5"} {
		file, top, expected := read(t, name)
		if len(expected) == 0 {
			t.Fatalf("%s has no expected rows", name)
		}
		for i := range file.Sets {
			set := &file.Sets[i]
			run, err := Play(set, top, Options{})
			if err != nil {
				t.Fatalf("%s, set %d: %v", name, set.Number, err)
			}
			v := judge.Set(run.Set, expected)
			for _, c := range v.Checks {
				if c.Verdict != result.Pass {
					t.Errorf("%s, set %d: %s %s: want %s, got %s: %s (%s)", name, set.Number, c.Check, c.Target, c.Expected, c.Actual, c.Verdict, c.Message)
				}
			}
			for _, p := range run.Set.Problems {
				t.Errorf("%s, set %d: %s", name, set.Number, p.Text)
			}
			if len(run.Trace.Commands) != len(set.Commands) || len(run.Trace.Recorded) != len(top.Nodes()) || run.Trace.Dropped > 0 {
				t.Errorf("%s, set %d: the trace is not complete", name, set.Number)
			}
		}
	}
}

func first(t testing.TB) (*testset.Set, *topology.Topology) {
	file, top, _ := read(t, "walkthrough")
	return &file.Sets[0], top
}

func play(t testing.TB, set *testset.Set, top *topology.Topology, faults ...Fault) Run {
	t.Helper()
	run, err := Play(set, top, Options{Faults: faults})
	if err != nil {
		t.Fatal(err)
	}
	return run
}

// before returns the events up to a time, as far as they do not depend on what comes later.
func before(tr *trace.Trace, at int64) (list []string) {
	for _, e := range tr.Events {
		if e.Time >= at {
			continue
		}
		if e.Arrived >= at {
			e.Arrived = 0
		}
		e.Lost = false
		text, _ := json.Marshal(e)
		list = append(list, string(text))
	}
	return list
}

// A node fails at any moment of a transfer across clusters. Everything before stays as it
// was, the transfer happens completely or not at all, and the client learns which.
func TestFailAtAnyMoment(t *testing.T) {
	set, top := first(t)
	whole := play(t, set, top)
	if again := play(t, set, top); !reflect.DeepEqual(whole.Trace, again.Trace) {
		t.Fatal("the same set runs differently the second time")
	}
	end := whole.Trace.Commands[0].End
	outcomes := map[outcome.Outcome]int{}
	for _, node := range []string{"n1", "n2", "n4", "n6"} {
		for at := int64(0); at <= end; at += 400 {
			run := play(t, set, top, Fault{At: time.Duration(at) * time.Microsecond, Node: node})
			if !slices.Equal(before(whole.Trace, at), before(run.Trace, at)) {
				t.Fatalf("%s fails at %d µs: something before that has changed:\n%s", node, at, cmp.Diff(before(whole.Trace, at), before(run.Trace, at)))
			}
			i := slices.IndexFunc(run.Trace.Events, func(e trace.Event) bool { return e.Kind == trace.Live })
			if i < 0 || run.Trace.Events[i].Time != at || run.Trace.Events[i].Node != node || run.Trace.Events[i].On {
				t.Fatalf("%s fails at %d µs, and the trace does not have it", node, at)
			}
			got := run.Set.Calls[0].Outcome
			outcomes[got]++
			want := map[outcome.Outcome][2]int64{outcome.Committed: {90, 60}, outcome.Aborted: {100, 50}}[got]
			for _, n := range run.Set.Nodes {
				for k, item := range []int64{1001, 3001} {
					if balance, ok := n.Balances[item]; ok && n.Live && balance != want[k] {
						t.Errorf("%s fails at %d µs, the transfer is %s, and %s has %d on item %d, want %d", node, at, got, n.ID, balance, item, want[k])
					}
				}
			}
		}
	}
	if outcomes[outcome.Committed] == 0 || len(outcomes) > 2 {
		t.Errorf("the outcomes were %v", outcomes)
	}
}

// Two-phase commit blocks: the participant stays prepared while the coordinator's cluster has
// no majority, and finishes when it is back.
func TestBlockedAndReleased(t *testing.T) {
	set, top := first(t)
	prepared := int64(0)
	for _, e := range play(t, set, top).Trace.Events {
		if e.Kind == trace.Apply && e.Node == "n4" && e.Phase == "P" {
			prepared = e.Time
		}
	}
	at := time.Duration(prepared+10) * time.Microsecond
	cut := []Fault{{At: at, Node: "n1"}, {At: at, Node: "n2"}}
	blocked := play(t, set, top, cut...)
	if n := blocked.Set.Nodes[3]; n.ID != "n4" || n.Prepared != 1 || n.Locks != 1 || blocked.Set.Calls[0].Outcome != outcome.Unknown {
		t.Errorf("n4 has %d prepared and %d locks, the client has %s; want 1, 1 and unknown", n.Prepared, n.Locks, blocked.Set.Calls[0].Outcome)
	}
	released := play(t, set, top, append(cut, Fault{At: 8 * time.Second, Node: "n2", Live: true})...)
	if n := released.Set.Nodes[3]; n.Prepared != 0 || n.Locks != 0 || released.Set.Calls[0].Outcome == outcome.Unknown {
		t.Errorf("after the recovery n4 has %d prepared and %d locks, the client has %s", n.Prepared, n.Locks, released.Set.Calls[0].Outcome)
	}
}

func TestRefuses(t *testing.T) {
	set, top := first(t)
	if _, err := Play(set, top, Options{Faults: []Fault{{Node: "n99"}}}); err == nil || !strings.Contains(err.Error(), "n99") {
		t.Errorf("a fault of an unknown node: %v", err)
	}
}

func BenchmarkPlay(b *testing.B) {
	file, top, _ := read(b, "course")
	for b.Loop() {
		play(b, &file.Sets[1], top)
	}
}

// The judge knows a Fault as a mid-flight command. It excuses what two-phase commit has to keep, and nothing else.
func TestAFaultExcusesOnlyWhatIsBlocked(t *testing.T) {
	for _, command := range []string{"(10, 3001, 1)", "M(10, c2)"} {
		file, err := testset.Parse("t.csv", fmt.Appendf(nil, "1,%q,\n", command))
		if err != nil {
			t.Fatal(err)
		}
		const prepared = 4 * time.Millisecond
		set, top := &file.Sets[0], topology.Default()
		cut := []Fault{{At: prepared, Node: "n1"}, {At: prepared, Node: "n2"}}
		blocked := play(t, set, top, cut...).Set
		released := play(t, set, top, append(cut, Fault{At: time.Second, Node: "n2", Live: true})...).Set
		if n4 := blocked.Nodes[3]; n4.Prepared != 1 {
			t.Fatalf("%s: n4 has %d prepared, want 1", command, n4.Prepared)
		}

		neverFinishes := *released
		neverFinishes.Nodes = slices.Concat(released.Nodes[:3], blocked.Nodes[3:])
		for name, c := range map[string]struct {
			set  *record.Set
			want result.Verdict
		}{"blocked": {blocked, result.Pass}, "released": {released, result.Pass}, "c2 never finishes": {&neverFinishes, result.Fail}} {
			if v := judge.Judge(c.set, nil); v.Verdict != c.want {
				t.Errorf("%s, %s: %s, want %s: %+v", command, name, v.Verdict, c.want, v.Causes)
			}
		}
	}
}

// A transfer that has ended before a fault had to be executed. One that the fault has met may be refused.
func TestOnlyUnhinderedCallsAreDue(t *testing.T) {
	file, err := testset.Parse("t.csv", []byte("1,\"(1, 2, 1)\",\n,\"(1, 3001, 1)\",\n,F(n9),\n,(1),\n"))
	if err != nil {
		t.Fatal(err)
	}
	set := play(t, &file.Sets[0], topology.Default(), Fault{At: 9 * time.Millisecond, Node: "n5"}).Set
	var played []string
	for _, c := range set.Set.Commands {
		played = append(played, c.Text)
	}
	if want := []string{"(1, 2, 1)", "(1, 3001, 1)", "Kill(n5)", "F(n9)", "(1)"}; !slices.Equal(played, want) || len(set.Executed()) != 2 {
		t.Errorf("the record has %q with the events %+v, want %q", played, set.Events, want)
	}
	if want := []int{0, 2}; !slices.Equal(set.Midflight.Due, want) {
		t.Errorf("the calls %v are due, want %v", set.Midflight.Due, want)
	}
}
