package runner

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/input/testset"
)

// What a user does after a set changes neither its record nor the next set.
func TestContinue(t *testing.T) {
	_, r := bank(t, Options{})
	first := testset.Set{Number: 1, Commands: []testset.Command{transfer(1, 1, 2, 3)}}
	set := run(t, r, first)
	was := set
	was.Calls, was.Events, was.LiveAtEnd = slices.Clone(set.Calls), slices.Clone(set.Events), slices.Clone(set.LiveAtEnd)

	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	now := r.Continue(ctx, &set, []testset.Command{failed(0, "n5"), failed(0, "n6"), transfer(0, 1, 51, 2), transfer(0, 1, 2, 1), read(0, 1)})
	if len(now.Problems) > 0 {
		t.Errorf("problems: %v", now.Problems)
	}
	want := []string{"1 (1, 2, 3) intra committed", "2 (1, 51, 2) cross aborted", "2 (1, 2, 1) intra committed", "2 (1) read value 6"}
	if d := cmp.Diff(want, summary(now)); d != "" {
		t.Errorf("calls (-want +got):\n%s", d)
	}
	if d := cmp.Diff([]string{"n1", "n2", "n3", "n4"}, now.LiveAtEnd); d != "" {
		t.Errorf("live now (-want +got):\n%s", d)
	}
	if got := now.Nodes[0].Balances[1]; got != 6 {
		t.Errorf("item 1 is %d now, want 6", got)
	}
	now = r.Continue(ctx, &now, []testset.Command{recovered(0, "n5"), transfer(0, 1, 51, 2)})
	if got := summary(now); got[len(got)-1] != "3 (1, 51, 2) cross committed" {
		t.Errorf("after R(n5): %q", got)
	}

	if d := cmp.Diff(summary(was), summary(set)); d != "" {
		t.Errorf("the calls of the set changed (-want +got):\n%s", d)
	}
	if d := cmp.Diff(was.LiveAtEnd, set.LiveAtEnd); d != "" || len(set.Events) != len(was.Events) || set.Nodes[0].Balances[1] != 7 {
		t.Errorf("the set changed: live %v, %d events, item 1 is %d", set.LiveAtEnd, len(set.Events), set.Nodes[0].Balances[1])
	}
	next := run(t, r, testset.Set{Number: 2, Commands: []testset.Command{transfer(1, 1, 51, 3), read(2, 1)}})
	if d := cmp.Diff([]string{"1 (1, 51, 3) cross committed", "1 (1) read value 7"}, summary(next)); d != "" {
		t.Errorf("next set (-want +got):\n%s", d)
	}
	if len(next.Problems) > 0 || len(next.Violations) > 0 || len(next.Live) != 6 {
		t.Errorf("next set: problems %v, violations %v, live %v", next.Problems, next.Violations, next.Live)
	}
}

// A set that keeps the state continues with what the user left.
func TestContinueWithKeptState(t *testing.T) {
	_, r := bank(t, Options{KeepState: true})
	set := run(t, r, testset.Set{Number: 1, Commands: []testset.Command{transfer(1, 1, 2, 3)}})
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	r.Continue(ctx, &set, []testset.Command{transfer(0, 1, 2, 1)})
	next := run(t, r, testset.Set{Number: 2, Commands: []testset.Command{read(1, 1)}})
	if got := summary(next); got[0] != "1 (1) read value 6" || next.StartBalances[1] != 6 {
		t.Errorf("got %q, start balance %d", got, next.StartBalances[1])
	}
}
