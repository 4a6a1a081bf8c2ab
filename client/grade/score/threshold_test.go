package score

import (
	"encoding/json"
	"math"
	"slices"
	"testing"
	"time"

	"paxbank/client/input/condition"
	"paxbank/client/input/outcome"
	"paxbank/client/record"
)

func TestThresholdWords(t *testing.T) {
	slow := Threshold{Measure: "p99", Kind: "cross", Want: 20_000}
	if got, want := slow.missed(condition.Exactly(31_500), 1.5), "p99 cross <= 20ms (30ms on this machine): got 31.5ms"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	few := Threshold{Measure: "throughput", Want: 500}
	if got, want := few.missed(condition.Exactly(499.5), 1), "throughput >= 500/s: got 499.5/s"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMeanInterval(t *testing.T) {
	// Calculated by hand: the logarithms to base 2 are 1, 2, 3, with mean 2 and standard
	// deviation 1; t(2) = 4.303, so the interval is 2 ± 4.303/√3.
	m, low, high := meanInterval([]float64{2, 4, 8})
	if math.Abs(m-4) > 1e-9 || math.Abs(math.Log2(low)-(2-2.4843)) > 1e-3 || math.Abs(math.Log2(high)-(2+2.4843)) > 1e-3 {
		t.Errorf("%v, %v to %v", m, low, high)
	}
	// t(99) = 1.984217, from a table.
	many := slices.Repeat([]float64{1, math.Exp(2)}, 50)
	if _, low, high = meanInterval(many); math.Abs(math.Log(high/low)-2*1.984217*math.Sqrt(100.0/99/100)) > 1e-6 {
		t.Errorf("%v to %v", low, high)
	}
}

// A goal has the figures of the tables, also after it was stored, and one that is not known waits for staff.
func TestGoalsAreMetMissedOrNotKnown(t *testing.T) {
	call := func(took time.Duration, o outcome.Outcome, hindered bool) record.Call {
		return record.Call{Kind: "intra", End: took, Hindered: hindered, Reply: outcome.Reply{Outcome: o, Attempts: 1}}
	}
	quick, warmUp := call(time.Millisecond, outcome.Committed, false), call(time.Millisecond, outcome.Committed, true)
	warmUp.Command.WarmUp = true
	warmed := record.Set{Busy: time.Second, Midflight: &record.Midflight{}, Calls: []record.Call{warmUp, warmUp, quick}}
	easier := warmed
	easier.Midflight = &record.Midflight{Missed: "nothing was sent"}
	failing := record.Set{HealthKnown: true, Calls: []record.Call{quick, call(time.Second, outcome.Unknown, true)}}
	failing.AddFailover("c1", 1, 0, time.Second, false)
	const met, missed, notKnown = "1", "0", "none"
	for _, c := range []struct {
		set  record.Set
		goal Threshold
		want string
	}{
		{warmed, Threshold{Measure: "throughput", Want: 1}, met},
		{warmed, Threshold{Measure: "throughput", Want: 2}, missed},
		{warmed, Threshold{Measure: "p99.9", Want: 1e3}, met},
		{warmed, Threshold{Measure: "failed"}, met},
		{warmed, Threshold{Measure: "failover", Want: 9e6}, notKnown},
		{easier, Threshold{Measure: "max", Want: 9e6}, notKnown},
		{easier, Threshold{Measure: "max", Want: 999}, missed},
		{failing, Threshold{Measure: "max", Want: 9e6}, notKnown},
		{failing, Threshold{Measure: "max", Want: 9e5}, missed},
		{failing, Threshold{Measure: "healthy", Want: 1e3}, met},
		{failing, Threshold{Measure: "throughput", Kind: "healthy", Want: 1e3}, met},
		{failing, Threshold{Measure: "failover", Want: 1e6}, met},
		{failing, Threshold{Measure: "failover", Want: 9e5}, missed},
		{failing, Threshold{Measure: "failed", Want: 49}, missed},
	} {
		r := SectionResult{Status: Graded, Factor: 1, Runs: make([]SectionRun, 1)}
		stored, _ := json.Marshal(MeasureRun([]record.Set{c.set}))
		if err := json.Unmarshal(stored, &r.Runs[0].Measured); err != nil {
			t.Fatal(err)
		}
		c.goal.Points = 1
		(&Rules{Performance: []Threshold{c.goal}}).Apply(&r)
		got := notKnown
		if r.Score != nil {
			got = Format(*r.Score)
		}
		if got != c.want {
			t.Errorf("%s: score %s (%+v), want %s", &c.goal, got, r.Thresholds, c.want)
		}
	}
}
