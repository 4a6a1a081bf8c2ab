package runner

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/trace"
	pb "paxbank/proto/paxbank/v1"
)

// traceOf unpacks the trace of a set.
func traceOf(t *testing.T, res record.Set) *trace.Trace {
	t.Helper()
	tr, err := trace.Unpack(res.Trace)
	if err != nil {
		t.Fatal(err)
	}
	return tr
}

// What nodes record is read at the end of the set, and before a node is killed.
func TestTrace(t *testing.T) {
	for fault, want := range map[string]map[string][]bool{
		setting.Pause: {"n1": {true, false}, "n2": {true, false}},
		setting.Kill:  {"n1": {true, false}, "n2": {true, false, true, false}},
	} {
		t.Run(fault, func(t *testing.T) {
			b, r := bank(t, Options{Fault: fault, TraceLimit: 10})
			var mu sync.Mutex
			calls := map[string][]bool{}
			b.Trace = func(node string, record bool) []*pb.TraceEvent {
				mu.Lock()
				defer mu.Unlock()
				calls[node] = append(calls[node], record)
				if record {
					return nil
				}
				return []*pb.TraceEvent{{TimeUs: time.Now().UnixMicro(), Kind: "lock", Item: int64(len(calls[node]))}}
			}
			res := run(t, r, testset.Set{Number: 1, Commands: []testset.Command{transfer(1, 1, 51, 2), failed(2, "n2"), read(3, 1)}})
			tr := traceOf(t, res)
			if diff := cmp.Diff([]string{"n1", "n2", "n3", "n4", "n5", "n6"}, tr.Recorded); diff != "" {
				t.Errorf("recorded (-want +got):\n%s", diff)
			}
			var kinds []string
			for _, c := range tr.Commands {
				kinds = append(kinds, c.Kind+" "+c.Outcome)
			}
			if diff := cmp.Diff([]string{"transfer committed", "fail ", "read value"}, kinds); diff != "" {
				t.Errorf("commands (-want +got):\n%s", diff)
			}
			for node, order := range want {
				if diff := cmp.Diff(order, calls[node]); diff != "" {
					t.Errorf("calls of %s (-want +got):\n%s", node, diff)
				}
				n := 0
				for _, e := range tr.Events {
					if e.Node == node {
						n++
					}
					if e.Time < 0 || e.Time > tr.End {
						t.Errorf("%+v is not during the set, which ended at %d", e, tr.End)
					}
				}
				if n != len(order)/2 {
					t.Errorf("%d events of %s, want %d", n, node, len(order)/2)
				}
			}
		})
	}
}

// Without Inspect.Trace there is a trace of what the driver knows, and no node is asked twice.
func TestTraceWithoutRecordings(t *testing.T) {
	_, r := bank(t, Options{TraceLimit: 2})
	for number := 1; number <= 2; number++ {
		res := run(t, r, testset.Set{Number: number, Commands: []testset.Command{transfer(1, 1, 51, 2), read(2, 1)}})
		tr := traceOf(t, res)
		if tr.Recorded != nil || tr.Events != nil || len(tr.Commands) != 2 || tr.Set != number || !slices.Equal(tr.Leaders, []string{"n1", "n4"}) {
			t.Errorf("%+v", tr)
		}
		if tr.Initial[1] != 10 || tr.Final["n1"][1] != 8 || len(tr.Logs) == 0 {
			t.Errorf("balances %v to %v, logs %v", tr.Initial, tr.Final, tr.Logs)
		}
		if len(r.traits.lacksTrace) != 6 || len(res.Problems) > 0 {
			t.Errorf("%d nodes are known not to record, problems %v", len(r.traits.lacksTrace), res.Problems)
		}
	}
	if res := run(t, r, testset.Set{Number: 3, Commands: []testset.Command{read(1, 1), read(2, 1), read(3, 1)}}); res.Trace != nil {
		t.Error("a set above the limit has a trace")
	}
}

// A node that returns far too many events changes no verdict.
func TestTraceIsBounded(t *testing.T) {
	b, r := bank(t, Options{TraceLimit: 10})
	flood := slices.Repeat([]*pb.TraceEvent{{Kind: "lock"}}, maxTraceEvents+1000)
	b.Trace = func(node string, record bool) []*pb.TraceEvent {
		if node == "n1" && !record {
			return flood
		}
		return nil
	}
	res := run(t, r, testset.Set{Number: 1, Commands: []testset.Command{read(1, 1)}})
	tr := traceOf(t, res)
	if len(tr.Events) != maxTraceEvents || tr.Dropped != 1000 || len(res.Problems) > 0 {
		t.Errorf("%d events, %d dropped, problems %v", len(tr.Events), tr.Dropped, res.Problems)
	}
}

// A process ended after the last that was seen of it.
func TestTraceOfProcessesThatEnd(t *testing.T) {
	tr := &trace.Trace{
		Commands: []trace.Command{{Node: "n1", End: 20, Outcome: "committed"}, {Node: "n1", End: 90, Outcome: "unknown"}, {Node: "n2", End: 95, Outcome: "committed"}},
		Events:   []trace.Event{{Time: 30, Kind: trace.Send, Node: "n1", To: "n2"}, {Time: 40, Kind: trace.Send, Node: "n2", To: "n1", Lost: true}},
	}
	addCrashes(tr, &record.Set{Crashed: map[string]string{"n1": "exit status 1", "n3": "exit status 2"}})
	want := trace.Event{Time: 30, Kind: trace.Live, Node: "n1", Text: "exit status 1"}
	if len(tr.Events) != 3 || !cmp.Equal(tr.Events[1], want) {
		t.Errorf("got %+v, want %+v in the middle, and nothing about n3, which was never seen", tr.Events, want)
	}
}
