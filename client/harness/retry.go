package harness

import (
	"context"
	"fmt"
	"slices"

	"paxbank/client/cause"
	"paxbank/client/launch"
	"paxbank/client/record"
	"paxbank/client/report"
)

// retry runs the set at position i again while it does not pass and a busy machine can be the
// reason. It returns the try that counts, also with an error.
func (x *run) retry(ctx context.Context, i int, t *try) (*try, error) {
	for ctx.Err() == nil && x.repeatable(t) && !cause.Counts(&t.verdict, t.set.Earlier) {
		busy := x.contention()
		if busy < launch.BusyMachine {
			break
		}
		tried := t.set
		tried.Earlier = nil
		earlier := append(slices.Clip(t.set.Earlier), cause.TryOf(&tried, &t.verdict, busy))
		x.notice(fmt.Sprintf("set %d %s", tried.Set.Number, report.Tried(&earlier[len(earlier)-1], "runs again")))
		if err := x.rewind(ctx, i); err != nil {
			return t, err
		}
		if err := x.recorder.Try(&x.res.Run, len(earlier), &tried, &t.verdict); err != nil {
			x.unwritten = true
			return t, fmt.Errorf("writing results: %w", err)
		}
		t = x.try(ctx, i)
		t.set.Earlier = earlier
	}
	return t, nil
}

// repeatable reports whether a try can be made again from the same state. Commands that a user
// typed between sets cannot be replayed.
func (x *run) repeatable(t *try) bool {
	interactive := x.Before != nil && x.plan.KeepState
	late := slices.ContainsFunc(t.set.Problems, func(p record.Problem) bool { return p.Kind == record.NoPrompt })
	return !x.Once && !interactive && (t.failed == nil || late)
}

// rewind brings a new bank to the start of the set at position i. Kept balances are rebuilt by
// replaying the earlier sets of that bank, whose verdicts stand.
func (x *run) rewind(ctx context.Context, i int) error {
	if err := x.source.discard(); err != nil {
		return err
	}
	sets, first := x.plan.Sets, i
	for x.plan.KeepState && first > 0 && sets[first-1].Topology == sets[i].Topology {
		first--
	}
	for k := first; k < i; k++ {
		if err := x.source.open(ctx, k); err != nil {
			return err
		}
		if _, err := x.source.execute(ctx, k); err != nil {
			return &NodesError{fmt.Errorf("replaying set %d to run set %d again: %w", sets[k].Number, sets[i].Number, err)}
		}
	}
	return x.source.open(ctx, i)
}
