package page

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/internal/topology"
	"paxbank/internal/trace"
	"paxbank/internal/viewer"
	"paxbank/site/world"
)

func text(t testing.TB, name string) string {
	t.Helper()
	data, err := os.ReadFile("../../testsets/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// blamed reports whether a set fails or has a mistake named. Clicked faults may leave it unknown.
func blamed(r *Reply) bool {
	return r.Played.Verdict == string(result.Fail) || slices.ContainsFunc(r.Played.Causes, func(c viewer.Cause) bool { return c.Name != "" })
}

// What could not be checked after a click is no pass, and names no mistake.
func TestUnknownIsNoPass(t *testing.T) {
	file, err := testset.Parse("t.csv", []byte("1,\"(1, 3001, 1)\",\n"))
	if err != nil {
		t.Fatal(err)
	}
	run, err := world.Play(&file.Sets[0], topology.Default(), world.Options{Faults: []world.Fault{{At: time.Millisecond, Node: "n2"}}})
	if err != nil {
		t.Fatal(err)
	}
	run.Set.Nodes = run.Set.Nodes[:8] // the state of n9 is missing
	r := &Reply{Played: &viewer.Set{}}
	judgePlayed(run.Set, r.Played)
	if r.Played.Verdict != string(result.Unknown) || r.Played.Failed == 0 || blamed(r) {
		t.Errorf("%+v", r.Played)
	}
}

// Commands that are sent at once wait for each other's locks.
func TestTogether(t *testing.T) {
	course, waited := text(t, "course.csv"), false
	for i := range Answer(&Request{TestSet: course}).Sets {
		q := Request{TestSet: course, Set: i + 1, Together: true}
		whole := Answer(&q)
		if whole.Played.Verdict != string(result.Pass) {
			t.Errorf("set %d: %s %+v", i+1, whole.Played.Verdict, whole.Played.Causes)
		}
		waited = waited || slices.ContainsFunc(whole.Trace.Events, func(e trace.Event) bool { return e.Text == "waiting" })
		for _, at := range []int64{1500, 4000} {
			q.Faults = []Fault{{Time: at, Node: "n1"}, {Time: at + 900_000, Node: "n1", On: true}}
			if r := Answer(&q); blamed(r) {
				t.Errorf("set %d with %+v: %+v", i+1, q.Faults, r.Played.Causes)
			}
		}
	}
	if !waited {
		t.Error("no transfer has waited for a lock")
	}
}

// While the sender's cluster has no majority, the outcome is open. Later commands may come first.
func TestLateOutcomeIsNoMistake(t *testing.T) {
	q := Request{Topology: text(t, "walkthrough.yaml"), Set: 1,
		TestSet: "Set Number,Transactions,Live Nodes\n1,\"(1001, 3001, 10)\",\n,\"(3001, 1001, 55)\",\n,(1001),\n,(3001),\n"}
	for at := int64(600); at < 9000; at += 300 {
		q.Faults = []Fault{{Time: at, Node: "n2"}, {Time: at + 300, Node: "n1"}, {Time: at + 1_500_000, Node: "n2", On: true}, {Time: at + 1_500_300, Node: "n1", On: true}}
		if r := Answer(&q); blamed(r) {
			t.Errorf("from %d µs on: %+v", at, r.Played.Causes)
		}
	}
}

func TestErrorsSayWhere(t *testing.T) {
	head := "Set Number,Transactions,Live Nodes\n"
	for _, c := range []struct {
		testset, topology string
		want              Problem
	}{
		{head + "1,\"(1, 2, 3)\",\"[n1]\"\n,F(n77),\n", "", Problem{Line: 3, Column: 4, Text: "n77"}},
		{head + "1,\"(1, x y, 3)\",\n", "", Problem{Line: 2, Column: 8}},
		{head, "", Problem{Text: "no set"}},
		{"", "", Problem{}},
		{head + "1,(5),\n", "clusters: 7\n", Problem{Topology: true, Text: "clusters"}},
	} {
		r := Answer(&Request{TestSet: c.testset, Topology: c.topology, Set: 1})
		if len(r.Errors) == 0 || r.Trace != nil {
			t.Errorf("%q: no error", c.testset)
			continue
		}
		got := r.Errors[0]
		if !strings.Contains(got.Text, c.want.Text) || got.Topology != c.want.Topology || c.want.Line != 0 && (got.Line != c.want.Line || got.Column != c.want.Column) {
			t.Errorf("%q, %q: %+v, want %+v", c.testset, c.topology, got, c.want)
		}
	}
}
