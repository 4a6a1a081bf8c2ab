package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/cause"
	"paxbank/client/check"
	"paxbank/client/launch"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/report"
)

// retry runs the set at position i again while it does not pass and a busy machine, or the sets
// beside it, can be the reason. It returns the try that counts, also with an error.
func (x *run) retry(ctx context.Context, i int, t *try) (*try, error) {
	for held := 0; ctx.Err() == nil && x.mayNotCount(t); {
		busy := x.contention()
		disturbed := x.disturbed(t)
		if t.sharing == heldUp {
			held++
		} else if busy < launch.BusyMachine && !disturbed {
			break
		}
		if x.ahead.clear(); ctx.Err() != nil {
			break
		}
		tried := t.set
		tried.Earlier = nil
		earlier := append(slices.Clip(t.set.Earlier), cause.TryOf(&tried, &t.verdict, busy))
		earlier[len(earlier)-1].Overlapped = t.overlapped || t.sharing == heldUp
		x.notice(fmt.Sprintf("set %d %s", tried.Set.Number, report.Tried(&earlier[len(earlier)-1], "runs again")))
		if err := x.recorder.Try(&x.res.Run, len(earlier), &tried, &t.verdict); err != nil {
			x.unwritten = true
			return x.void(i, earlier, err), fmt.Errorf("writing results: %w", err)
		}
		again, err := x.again(ctx, i, held)
		if err != nil {
			if _, bank := errors.AsType[*NodesError](err); bank && i == len(x.plan.Sets)-1 { // no other set needs the bank
				return x.void(i, earlier, err), nil
			}
			return x.void(i, earlier, err), err
		}
		t = again
		t.set.Earlier = earlier
		if disturbed && t.verdict.Verdict == check.Pass { // this bank needs the machine to itself
			x.ahead.ended = true
		}
	}
	return t, nil
}

// maxHeldUp is the number of tries that others may hold up before a set runs alone. That idles the machine for
// long, and the load has mostly passed by the second try.
const maxHeldUp = 2

// again runs a set once more on a new bank. held is the number of its tries that others have held up.
func (x *run) again(ctx context.Context, i, held int) (*try, error) {
	if err := x.source.discard(); err != nil {
		return nil, err
	}
	if held > 0 {
		defer x.source.repeat(ctx, held >= maxHeldUp)()
	}
	if err := x.rewind(ctx, i); err != nil {
		return nil, err
	}
	return x.try(ctx, i), nil
}

// mayNotCount reports whether the machine's load could be a reason to repeat a try. Load of our own making
// excuses any mistake, since the bank need not have shown it alone.
func (x *run) mayNotCount(t *try) bool {
	if t.sharing == unshared {
		return x.repeatable(t) && !cause.Counts(&t.verdict, t.set.Earlier)
	}
	return t.sharing == heldUp && t.verdict.Verdict != check.Pass && !x.Once && x.Before == nil
}

// void returns the result of a set whose last try does not count, and which cannot be tried again.
func (x *run) void(i int, earlier []record.Try, err error) *try {
	r := x.notRun(&x.plan.Sets[i])
	reason, _, _ := strings.Cut(err.Error(), "\n")
	r.Skipped, r.Earlier, r.Unfinished = false, earlier, "its last try does not count, and it could not be run again: "+reason
	return &try{set: *r, verdict: cause.Judge(r, x.plan.Expected)}
}

// disturbed reports whether the sets beside a try may be why it did not pass: the bank is not known
// to do the same by itself.
func (x *run) disturbed(t *try) bool {
	known := cause.Known(&t.verdict, x.res.Verdicts) || x.stuck.Load() && cause.EndedRestless(&t.set)
	return t.overlapped && !known
}

// repeatable reports whether a try can be made again from the same state. Commands that a user
// typed between sets cannot be replayed, and nodes that bypass their links would do so again.
func (x *run) repeatable(t *try) bool {
	interactive := x.Before != nil && x.plan.KeepState
	late := slices.ContainsFunc(t.set.Problems, func(p record.Problem) bool { return p.Kind == record.NoPrompt })
	bypassed := slices.ContainsFunc(t.set.Problems, func(p record.Problem) bool { return p.Reason == outcome.LinksBypassed })
	return !x.Once && !interactive && !(bypassed && t.verdict.Verdict == check.Unknown) && (t.failed == nil || late)
}

// rewind brings a new bank to the start of the set at position i. Kept balances are rebuilt by
// replaying the earlier sets of that bank, whose verdicts stand. REQUIRES: the old bank was discarded.
func (x *run) rewind(ctx context.Context, i int) error {
	sets, first := x.plan.Sets, i
	for x.plan.KeepState && first > 0 && sets[first-1].Topology == sets[i].Topology {
		first--
	}
	for k := first; k < i; k++ {
		if x.Console != nil && sets[k].Midflight() { // it was not run
			continue
		}
		if err := x.source.open(ctx, k); err != nil {
			return err
		}
		if _, err := x.source.execute(ctx, k); err != nil {
			return &NodesError{fmt.Errorf("replaying set %d to run set %d again: %w", sets[k].Number, sets[i].Number, err)}
		}
	}
	return x.source.open(ctx, i)
}
