package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"paxbank/client/internal/judge"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/runner"
)

// try is one execution of a set.
type try struct {
	set      record.Set
	verdict  judge.SetVerdict
	findings judge.Findings
	failed   error // of source.execute
	// overlapped: the nodes of other sets ran at the same time.
	overlapped bool
	sharing    sharing
	notices    []string // that were held back until its turn
}

// sets runs the sets in the order of the plan.
func (x *run) sets(ctx context.Context) error {
	for i := 0; i < len(x.plan.Sets); i++ { // the plan may grow
		if err := x.adoptNewSets(); err != nil {
			return err
		}
		set := &x.plan.Sets[i]
		if ctx.Err() != nil {
			return nil
		}
		if x.Before != nil {
			switch x.Before(ctx, set) {
			case Skip:
				x.skip(set)
				continue
			case Quit:
				if x.res.Quit = ctx.Err() == nil; x.res.Quit {
					x.skipRest(i)
				}
				return nil
			}
		}
		if !x.source.takes(set) {
			r := x.notRun(set)
			r.Skipped = false
			x.depart("set %d was not run", set.Number)
			x.add(x.judged(&try{set: *r}))
			if _, err := x.report(ctx); err != nil {
				return err
			}
			continue
		}
		quit, err := x.runSet(ctx, i)
		if err != nil {
			return err
		}
		if x.res.Stopped {
			if left := len(x.plan.Sets) - i - 1; left > 0 {
				x.notice(fmt.Sprintf("stopped after set %d; --keep-going also runs the other %d", set.Number, left))
			}
			return nil
		}
		if quit {
			x.res.Quit = true
			x.skipRest(i + 1)
			return nil
		}
	}
	return nil
}

// skip records a set that is not run. Its verdict is unknown, so a run that was ended
// early does not pass.
func (x *run) skip(set *plan.Set) {
	x.depart("set %d was skipped", set.Number)
	r := x.notRun(set)
	x.add(x.judged(&try{set: *r}))
}

// notRun returns the record of a set that was not run.
func (x *run) notRun(set *plan.Set) *record.Set {
	r := x.Restore(&record.Set{Set: set.Set, Topology: set.Topology, Semantics: x.Semantics, Skipped: true})
	x.source.label(&r)
	return &r
}

func (x *run) skipRest(from int) {
	for i := range x.plan.Sets[from:] {
		x.skip(&x.plan.Sets[from+i])
	}
}

// runSet runs, judges and stores the set at position i.
func (x *run) runSet(ctx context.Context, i int) (quit bool, err error) {
	t, err := x.firstTry(ctx, i)
	if err != nil {
		return false, err
	}
	t, retryErr := x.retry(ctx, i, t)
	if endsOverlap(t) {
		x.setAsideAhead(onFurtherNodes)
	}
	x.ahead.missesAlone = x.ahead.missesAlone || missedSituation(t) && !t.overlapped
	x.add(t)
	if x.asideErr != nil {
		x.unwritten = true
		retryErr = fmt.Errorf("writing results: %w", x.asideErr)
	}
	if quit, err = x.report(ctx); err != nil || retryErr != nil {
		return false, cmp.Or(err, retryErr)
	}
	if _, stop := errors.AsType[*runner.ObstacleError](t.failed); t.failed == nil || stop {
		x.failedSets = 0
		x.res.Stopped = stop && ctx.Err() == nil
		return quit, nil
	}
	x.failedSets++
	return quit, x.source.recover(i, t.failed, quit)
}

// firstTry executes a set, unless it has run ahead.
func (x *run) firstTry(ctx context.Context, i int) (*try, error) {
	if t := x.ahead.take(ctx, i); t != nil {
		for _, text := range t.notices {
			if _, told := x.told.Load(text); !told { // every group finds out the same about the bank
				x.notice(text)
			}
		}
		return t, nil
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if err := x.source.open(ctx, i); err != nil {
		return nil, err
	}
	return x.try(ctx, i)
}

// try executes a set once, in its turn, and judges it. REQUIRES: the source is open.
func (x *run) try(ctx context.Context, i int) (*try, error) {
	defer x.Progress("")
	t := x.tryOn(ctx, x.source, i)
	if !metLeftovers(t) || ctx.Err() != nil {
		return t, nil
	}
	if err := x.source.close(); err != nil {
		return nil, err
	}
	if err := x.source.open(ctx, i); err != nil {
		return nil, err
	}
	return x.tryOn(ctx, x.source, i), nil
}

// tryOn is try on any source. Several may run at a time.
func (x *run) tryOn(ctx context.Context, s source, i int) *try {
	set, failed := s.execute(ctx, i)
	if ctx.Err() != nil {
		set.Unfinished = record.Interrupted
		if x.LimitName != "" {
			set.EndAtLimit(x.LimitName)
		}
	}
	return x.tryOf(s, i, set, failed)
}

// tryOf completes and judges the record that a source has just made of the set at position i.
func (x *run) tryOf(s source, i int, set record.Set, failed error) *try {
	set.Semantics, set.Rules = x.Semantics, cmp.Or(set.Rules, x.plan.Rules)
	x.recordDelay(&set, s)
	set.Departure = cmp.Or(x.plan.Sets[i].Departure, x.departure)
	t := &try{set: *x.withConduct(new(x.Restore(&set))), failed: failed, sharing: s.shared()}
	defer x.ahead.machine.Work()()               // after the hook, which may wait for another set
	if x.abridges(i) && i < len(x.plan.Sets)-1 { // a run ends with all balances
		t.set = t.set.Abridged(x.known, x.plan.Expected)
	}
	if isLarge(&t.set) {
		x.Progress(fmt.Sprintf("set %d: checking %d results", set.Set.Number, len(set.Calls)))
	}
	x.judged(t)
	s.logTry(&set, &t.verdict)
	if x.ShortWaits && judge.StayedStuck(&t.set, &t.verdict) {
		x.stuck.Store(true)
	}
	if x.ShortWaits && t.verdict.Verdict == judge.Fail && !judge.Slowness(&t.verdict) {
		x.wrong.Store(true)
	}
	return t
}

// judged gives a try its verdict.
func (x *run) judged(t *try) *try {
	t.verdict, t.findings = judge.Examine(&t.set, x.plan.Expected)
	return t
}

// isLarge reports whether judging and writing a set take long enough to be shown.
func isLarge(set *record.Set) bool { return len(set.Calls) > report.SideFileThreshold }

// assess tells a source whether more time can change the verdict of what it has read so far.
func (x *run) assess(reading *record.Set) judge.Reading {
	return judge.Read(x.withConduct(reading), nil)
}

// verdict tells a source what the record of a set will be judged.
func (x *run) verdict(set *record.Set) judge.Reading {
	return judge.Read(x.withConduct(new(x.Restore(set))), x.plan.Expected)
}

// withConduct returns a record with what the console has shown in the sets that count so far.
func (x *run) withConduct(set *record.Set) *record.Set { return judge.With(x.conduct.Load(), set) }

// add appends the try that counts to the result.
func (x *run) add(t *try) {
	t.set.Overlapped = t.overlapped
	t.set.Earlier = x.aside[t.set.Set.Number]
	delete(x.aside, t.set.Set.Number)
	x.blameDelay(t)
	t.set.Enter(x.known)
	x.res.Run.Sets, x.res.Verdicts = append(x.res.Run.Sets, t.set), append(x.res.Verdicts, t.verdict)
	if t.verdict.Conduct != nil {
		x.conduct.Store(t.verdict.Conduct)
	}
	if judge.FoundStuck(&t.set) {
		x.leaderless.Store(true)
	}
	x.findings = append(x.findings, t.findings)
	judge.Weigh(x.res.Run.Sets, x.findings, x.res.Verdicts)
}

// report hands the last set to the caller and writes it.
func (x *run) report(ctx context.Context) (quit bool, err error) {
	last := len(x.res.Run.Sets) - 1
	if x.After != nil {
		nodes := x.source.inspector()
		answer, err := x.After(ctx, nodes, &x.res.Run.Sets[last], &x.res.Verdicts[last])
		if err != nil {
			return false, err
		}
		if nodes != nil && nodes.Continued() {
			x.depart("commands were typed after set %d", x.res.Run.Sets[last].Set.Number)
		}
		quit = answer == Quit && ctx.Err() == nil
	}
	if set := &x.res.Run.Sets[last]; isLarge(set) {
		x.Progress(fmt.Sprintf("set %d: writing %d results", set.Set.Number, len(set.Calls)))
		defer x.Progress("")
	}
	defer x.ahead.machine.Work()()
	if err := x.recorder.Write(&x.res.Run, x.res.Verdicts); err != nil {
		x.unwritten = true
		return false, fmt.Errorf("writing results: %w", err)
	}
	return quit, nil
}
