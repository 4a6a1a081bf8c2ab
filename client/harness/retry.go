package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/judge"
	"paxbank/client/launch"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// retry runs the set at position i again while judge.Void says that its try does not count. It returns
// the try that counts, also with an error.
func (x *run) retry(ctx context.Context, i int, t *try) (*try, error) {
	held := 0
	for ctx.Err() == nil && x.repeatable(t) && judge.Void(&t.set, &t.verdict, judge.OwnLoad) {
		busy := x.contention() // measured only now, since that takes time
		disturbed := x.disturbed(t)
		if !judge.Void(&t.set, &t.verdict, hindrance(t.sharing, disturbed, busy)) {
			break
		}
		if t.sharing == heldUp {
			held++
		}
		x.ahead.clear()
		if ctx.Err() != nil {
			break
		}
		// Only the tries that load has voided limit the further ones. The record gets all when it is added.
		earlier := append(slices.Clip(t.set.Earlier), x.setAside(t, underLoad, busy))
		if x.asideErr != nil {
			return x.void(i, x.asideErr), nil // the caller ends the run
		}
		var err error
		t, err = x.again(ctx, i, held)
		if _, ofBank := errors.AsType[*NodesError](err); ofBank && i == len(x.plan.Sets)-1 {
			return x.void(i, err), nil // no other set needs the bank
		}
		if err != nil {
			return x.void(i, err), err
		}
		t.set.Earlier = earlier
		if disturbed && t.verdict.Verdict == judge.Pass { // this bank needs the machine to itself
			x.ahead.ended = true
		}
	}
	return t, nil
}

// hindrance says what has held up a try. busy is the contention right after it.
func hindrance(s sharing, disturbed bool, busy float64) judge.Hindrance {
	switch {
	case s == heldUp || disturbed:
		return judge.OwnLoad
	case s == unshared && busy >= launch.BusyMachine:
		return judge.BusyMachine
	}
	return judge.Unhindered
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
	return x.try(ctx, i)
}

// void returns the result of a set whose last try does not count, and which cannot be tried again.
func (x *run) void(i int, err error) *try {
	r := x.notRun(&x.plan.Sets[i])
	reason, _, _ := strings.Cut(err.Error(), "\n")
	r.Skipped, r.Unfinished = false, "its last attempt does not count, and it could not be run again: "+reason
	return x.judged(&try{set: *r})
}

// disturbed reports whether the sets beside a try may be why it did not pass: the bank is not known
// to do the same by itself.
func (x *run) disturbed(t *try) bool {
	known := judge.Known(&t.verdict, x.res.Verdicts) || x.stuck.Load() && judge.EndedRestless(&t.set)
	return t.overlapped && !known
}

// repeatable reports whether a try can be made again from the same state. Commands that a user
// typed between sets cannot be replayed, and nodes that bypass their links would do so again.
func (x *run) repeatable(t *try) bool {
	interactive := x.Before != nil && x.plan.KeepState
	late := slices.ContainsFunc(t.set.Problems, func(p record.Problem) bool { return p.Kind == record.NoPrompt })
	bypassed := slices.ContainsFunc(t.set.Problems, func(p record.Problem) bool { return p.Reason == outcome.LinksBypassed })
	ran := t.failed == nil || late || t.sharing == heldUp
	return ran && !x.Once && !interactive && !(bypassed && t.verdict.Verdict == judge.Unknown)
}

// rewind brings a new bank to the start of the set at position i. Kept balances are rebuilt by
// replaying the earlier sets of that bank, whose verdicts stand. REQUIRES: the old bank was discarded.
func (x *run) rewind(ctx context.Context, i int) error {
	sets, first := x.plan.Sets, i
	for x.plan.KeepState && first > 0 && sets[first-1].Topology == sets[i].Topology {
		first--
	}
	for k := first; k < i; k++ {
		if !x.source.takes(&sets[k]) {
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
