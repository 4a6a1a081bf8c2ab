package grade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/grade/disk"
	"paxbank/client/grade/feedback"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/judge/result"
	"paxbank/client/support/textfmt"
)

// The disturbances of a run, besides worker.ErrCutShort.
var (
	errKilled     = errors.New("one of its processes was ended by a signal")
	errStoodStill = errors.New("paxbank was stopped meanwhile, or the machine slept, so this is no result: grade it again")
)

// runFairly performs the last run of an attempt. A console that loses points and has shown wrong balances at its start
// runs again without the saved state that it was handed in with. Nodes have none, since they cannot write to the
// project.
func (r *runner) runFairly(ctx context.Context, a *attempt) (score.Outcome, error) {
	run := a.lastRun()
	outcome, saved, err := r.runUndisturbed(ctx, a)
	if err != nil || saved == nil {
		return outcome, err
	}
	before := run.Passed()
	r.without = saved
	r.setAside(run, "with the saved state that was handed in")
	if outcome, _, err = r.runUndisturbed(ctx, a); err != nil {
		return outcome, err
	}
	var note string
	switch {
	case run.Passed() < before:
		r.without = nil
		r.setAside(run, "without files that the program needs")
		outcome, _, err = r.runUndisturbed(ctx, a)
		return outcome, err
	case run.Passed() == before: // the program may have its state from elsewhere
		note = "run again, with no better result, after removing what may be saved state: "
	case a.index > 0 || len(a.result.Runs) > 1:
		note = "graded in its later runs without the saved state that was handed in: "
	default:
		note = "graded without the saved state that was handed in: "
	}
	r.conditions.Repairs = append(r.conditions.Repairs, textfmt.OneLine(note+operator.Listed(r.without)))
	return outcome, nil
}

// runUndisturbed is runOnce, with one more attempt after each kind of disturbance. A program may send itself a signal,
// so the second one counts. What was lost before a disturbance stays lost. saved are the files with saved state that
// the run has found.
func (r *runner) runUndisturbed(ctx context.Context, a *attempt) (_ score.Outcome, saved []string, _ error) {
	run, f := a.lastRun(), a.inputs
	var earlier []score.SetRun
	var killed []int
	for seen := map[error]bool{}; ; r.setAside(run, "which a signal or a pause has disturbed") {
		events := &runEvents{runner: r, attempt: a, run: run, began: time.Now()}
		outcome, err := r.runOnce(ctx, events)
		why := events.disturbance(err)
		switch harmless := outcome.FullPoints && !f.Timed; {
		case why == nil, harmless, why == errKilled && seen[why]:
			carryLosses(run, earlier)
			if err == nil && !suite.Midflight(f.Generated) {
				err = r.confirm(ctx, *events, killed)
			}
			if err != nil {
				return r.built.outcomeOf(err), nil, err
			}
			return outcome, events.saved, nil
		case seen[why] || ctx.Err() != nil:
			err = cmp.Or(err, why)
			return r.built.outcomeOf(err), nil, err
		}
		seen[why] = true
		for _, set := range run.Sets {
			if set.Killed {
				killed = append(killed, set.Set)
			}
		}
		ended := run.Sets[:events.undisturbed]
		if slices.ContainsFunc(ended, isFailed) && !suite.Midflight(f.Generated) { // only reruns prove a generated test wrong
			earlier = append(earlier, ended...)
		}
	}
}

// confirmations is how often a set has to pass once more after a signal has ended its first attempt. Nothing says who
// has sent a signal, and a bank may kill itself when it notices a bug. If that shows in 30 % of the runs, the bank
// gets through with a chance of 2 %.
const confirmations = 10

// confirm repeats the sets that were killed in an earlier attempt of a run, until they are confirmed or do not pass.
func (r *runner) confirm(ctx context.Context, events runEvents, sets []int) error {
	run := events.run
	for _, events.only = range sets {
		for range confirmations {
			if set := run.Set(events.only); set == nil || set.Verdict != result.Pass {
				break
			}
			events.run, events.began = &score.SectionRun{Dir: nextAttemptDir(run)}, time.Now()
			_, err := r.runOnce(ctx, &events)
			r.clock.Refund(feedback.Seconds(events.run.Seconds))
			if err != nil {
				return err
			}
			run.AddOther(path.Base(events.run.Dir), "to confirm a pass after a signal", events.run)
			weighRepeat(run, events.only, events.run, r.class.pulse.StoodStillSince(events.began))
		}
	}
	return nil
}

// weighRepeat gives a set that has passed in a run the result of its repeat. Only a pass confirms it. A failure proves
// nothing if paxbank stood still meanwhile.
func weighRepeat(run *score.SectionRun, number int, repeat *score.SectionRun, stoodStill bool) {
	again := *cmp.Or(repeat.Set(number), &score.SetRun{Verdict: result.Unknown})
	switch {
	case isFailed(again) && !stoodStill:
		carryLosses(run, []score.SetRun{again})
	case again.Verdict != result.Pass:
		run.Set(number).Unconfirm()
	}
}

// setAside empties a run for another attempt, and gives its time back. What was judged stays, with its files.
func (r *runner) setAside(run *score.SectionRun, why string) {
	r.clock.Refund(feedback.Seconds(run.Seconds))
	if len(run.Sets) > 0 {
		dir := nextAttemptDir(run)
		_ = disk.Duplicate(r.folder.Path(run.Dir), r.folder.Path(dir)) // the verdicts quote their evidence
		run.AddOther(path.Base(dir), why, run)
	}
	*run = score.SectionRun{Dir: run.Dir, Others: run.Others}
}

func nextAttemptDir(run *score.SectionRun) string {
	return fmt.Sprintf("%s-other-%d", run.Dir, len(run.Others)+1)
}

func isFailed(set score.SetRun) bool { return set.Verdict == result.Fail }

// carryLosses gives a run the sets of its other attempts that failed, where it has done better itself.
func carryLosses(run *score.SectionRun, earlier []score.SetRun) {
	for _, lost := range earlier {
		if now := run.Set(lost.Set); now != nil && isFailed(lost) && (!isFailed(*now) || now.Score > lost.Score) {
			replaced := now.Verdict
			*now = lost
			now.FromOtherAttempt, now.Note = true, fmt.Sprintf("%s; in another attempt of a run that was disturbed (in this one: %s)", lost.Note, replaced)
		}
	}
}
