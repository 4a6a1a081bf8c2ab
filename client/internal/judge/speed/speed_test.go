package speed

import (
	"testing"
	"time"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

func timedCall(o outcome.Outcome, startMillis, endMillis int) record.Call {
	return record.Call{Kind: "intra", Start: time.Duration(startMillis) * time.Millisecond, End: time.Duration(endMillis) * time.Millisecond, Reply: outcome.Reply{Outcome: o, Attempts: 1}}
}

func TestMostlyWaiting(t *testing.T) {
	quick, aborted, slow := timedCall(outcome.Committed, 0, 2), timedCall(outcome.Aborted, 0, 900), timedCall(outcome.Committed, 0, 900)
	fault := testset.Set{Commands: []testset.Command{{Kind: testset.Fail}}}
	for name, c := range map[string]struct {
		set  record.Set
		want bool
	}{
		"a refusal after a fault":   {record.Set{Set: fault, Calls: []record.Call{aborted}}, true},
		"a refusal without a fault": {record.Set{Calls: []record.Call{aborted}}, false},
		"an election":               {record.Set{Set: fault, Calls: []record.Call{quick, quick, slow}}, true},
		"a slow bank":               {record.Set{Set: fault, Calls: []record.Call{slow, slow, slow}}, false},
		"no answer":                 {record.Set{Calls: []record.Call{timedCall(outcome.Unknown, 0, 900)}}, true},
		"short waits side by side":  {record.Set{Set: fault, Calls: []record.Call{timedCall(outcome.Aborted, 0, 300), timedCall(outcome.Aborted, 100, 400)}}, false},
	} {
		c.set.Busy = time.Second
		if speed := Measure(c.set); speed.MostlyWaiting() != c.want {
			t.Errorf("%s: waited for %s of a second", name, speed.Waiting)
		}
	}
}

func TestLatencyAndHistogram(t *testing.T) {
	set := &record.Set{}
	for i := 1; i <= 100; i++ {
		set.Calls = append(set.Calls, record.Call{Kind: "intra", Reply: outcome.Reply{Outcome: outcome.Committed}, End: time.Duration(i) * time.Microsecond})
	}
	want := Latency{Count: 100, Mean: 50.5, P50: 50, P95: 95, P99: 99, Max: 100}
	if got := Latencies(set, "intra"); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	// Without an answer it is as slow as the slowest, however soon the client gave up.
	set.Calls = append(set.Calls, record.Call{Kind: "cross", Reply: outcome.Reply{Outcome: outcome.Unknown}, End: time.Microsecond})
	want = Latency{Count: 101, Mean: 5150.0 / 101, P50: 51, P95: 96, P99: 100, Max: 100, Unanswered: 1}
	if got := Latencies(set, ""); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if got := Latencies(set, "read"); got != (Latency{}) {
		t.Errorf("got %+v for no calls", got)
	}
	h := record.Histogram{Count: 4, SumMicros: 100, MaxMicros: 70, Upper: []uint64{9, 19, 99}, Counts: []uint64{2, 1, 1}}
	if got, want := HistogramLatency(&h), (Latency{Count: 4, Mean: 25, P50: 9, P95: 70, P99: 70, Max: 70}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
