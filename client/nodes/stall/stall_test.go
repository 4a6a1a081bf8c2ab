package stall

import (
	"slices"
	"testing"
	"time"

	"paxbank/client/nodes/progress"
)

// dueAt returns the seconds at which a stall is due in a wait of 20 s, in which the bank makes progress at some seconds.
func dueAt(progressAt ...int) (due []int) {
	var w Watch
	var last time.Duration
	for second := 1; second <= 20; second++ {
		now := time.Duration(second) * time.Second
		if slices.Contains(progressAt, second) {
			last = now
		}
		if w.Step(Observation{Now: now, ProgressAt: last, IsOwed: true}).IsDue {
			due = append(due, second)
		}
	}
	return due
}

func TestAStallIsDueOnceAfterFiveSecondsWithoutProgress(t *testing.T) {
	for _, c := range []struct{ progressAt, want []int }{
		{nil, []int{5}},
		{[]int{4}, []int{9}},
		{[]int{8}, []int{5, 13}},
		{[]int{4, 8, 12, 16}, nil},
	} {
		if got := dueAt(c.progressAt...); !slices.Equal(got, c.want) {
			t.Errorf("progress at %v: due at %v, want %v", c.progressAt, got, c.want)
		}
	}
}

func TestNoStallBeginsWhileNothingIsOwed(t *testing.T) {
	var w Watch
	if found := w.Step(Observation{Now: time.Minute}); found != (Finding{}) {
		t.Errorf("%+v", found)
	}
}

func TestASilentNodeIsNamedOnlyIfThatCanFailTheSet(t *testing.T) {
	look := progress.Look{Elapsed: time.Second, Paused: time.Second, Nodes: []progress.Node{{ID: "n2", Overdue: true}}}
	for limit, want := range map[time.Duration]string{0: "", 5 * time.Second: "n2", time.Minute: ""} {
		var w Watch
		var found Finding
		for second := range time.Duration(10) {
			found = w.Step(Observation{Now: second * time.Second, IsOwed: true, Look: look, Limits: Limits{Silence: limit}})
		}
		if found.Silent != want {
			t.Errorf("with a limit of %s: %q, want %q", limit, found.Silent, want)
		}
	}
}
