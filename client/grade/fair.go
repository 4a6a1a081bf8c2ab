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
	"paxbank/client/grade/fingerprint"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/client/judge/result"
	"paxbank/client/support/textfmt"
)

// The disturbances of a run, besides worker.ErrCutShort.
var (
	errKilled     = errors.New("one of its processes was ended by a signal")
	errStoodStill = errors.New("paxbank was stopped meanwhile, or the machine slept, so this is no result: grade it again")
)

// runFairly performs the last run of the i-th section's attempt. A console that loses points runs again without the
// saved state that it was handed in with. Nodes have none, since they cannot write to the project.
func (s *submission) runFairly(ctx context.Context, i int, f *fingerprint.Fingerprint, node []string) (score.Outcome, error) {
	run := &s.attempts[i].Runs[len(s.attempts[i].Runs)-1]
	outcome, err := s.runUndisturbed(ctx, i, run, f, node)
	if err != nil || s.saved == nil {
		return outcome, err
	}
	before := run.Passed()
	s.without = s.saved
	s.setAside(run, "with the saved state that was handed in")
	if outcome, err = s.runUndisturbed(ctx, i, run, f, node); err != nil {
		return outcome, err
	}
	var note string
	switch {
	case run.Passed() < before:
		s.without = nil
		s.setAside(run, "without files that the program needs")
		return s.runUndisturbed(ctx, i, run, f, node)
	case run.Passed() == before: // the program may have its state from elsewhere
		note = "run again, with no better result, after removing what may be saved state: "
	case i > 0 || len(s.attempts[i].Runs) > 1:
		note = "graded in its later runs without the saved state that was handed in: "
	default:
		note = "graded without the saved state that was handed in: "
	}
	s.conditions.Repairs = append(s.conditions.Repairs, textfmt.OneLine(note+operator.Listed(s.without)))
	return outcome, nil
}

// runUndisturbed is runOnce, with one more attempt after each kind of disturbance. A program may send itself a signal,
// so the second one counts. What was lost before a disturbance stays lost.
func (s *submission) runUndisturbed(ctx context.Context, i int, run *score.SectionRun, f *fingerprint.Fingerprint, node []string) (score.Outcome, error) {
	var earlier []score.SetRun
	var killed []int
	for seen := map[error]bool{}; ; s.setAside(run, "which a signal or a pause has disturbed") {
		events := &runEvents{s: s, section: i, run: run, began: time.Now()}
		outcome, err := s.runOnce(ctx, events, f, node)
		why := events.disturbance(err)
		switch harmless := outcome.FullPoints && !f.Timed; {
		case why == nil, harmless, why == errKilled && seen[why]:
			carryLosses(run, earlier)
			if err == nil && !suite.Midflight(f.Generated) {
				err = s.confirm(ctx, *events, killed, f, node)
			}
			if err != nil {
				return s.outcomeOf(err), err
			}
			return outcome, nil
		case seen[why] || ctx.Err() != nil:
			err = cmp.Or(err, why)
			return s.outcomeOf(err), err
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
func (s *submission) confirm(ctx context.Context, events runEvents, sets []int, f *fingerprint.Fingerprint, node []string) error {
	run := events.run
	for _, events.only = range sets {
		for range confirmations {
			if set := run.Set(events.only); set == nil || set.Verdict != result.Pass {
				break
			}
			events.run, events.began = &score.SectionRun{Dir: nextAttemptDir(run)}, time.Now()
			_, err := s.runOnce(ctx, &events, f, node)
			s.time.Refund(feedback.Seconds(events.run.Seconds))
			if err != nil {
				return err
			}
			run.AddOther(path.Base(events.run.Dir), "to confirm a pass after a signal", events.run)
			weighRepeat(run, events.only, events.run, s.pulse.StoodStillSince(events.began))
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
func (s *submission) setAside(run *score.SectionRun, why string) {
	s.time.Refund(feedback.Seconds(run.Seconds))
	if len(run.Sets) > 0 {
		dir := nextAttemptDir(run)
		_ = disk.Duplicate(s.folder.Path(run.Dir), s.folder.Path(dir)) // the verdicts quote their evidence
		run.AddOther(path.Base(dir), why, run)
	}
	*run = score.SectionRun{Dir: run.Dir, Others: run.Others}
}

func nextAttemptDir(run *score.SectionRun) string {
	return fmt.Sprintf("%s-other-%d", run.Dir, len(run.Others)+1)
}

// disturbance returns what has interfered with a run so far, or nil. err is what the run has ended with.
func (r *runEvents) disturbance(err error) error {
	switch {
	case errors.Is(err, worker.ErrCutShort):
		return worker.ErrCutShort
	case r.s.pulse.StoodStillSince(r.began):
		return errStoodStill
	case r.wasKilled():
		return errKilled
	}
	return nil
}

// wasKilled reports whether a signal has ended a process of the run, at its start or in a set.
func (r *runEvents) wasKilled() bool {
	return r.killedAtStart || slices.ContainsFunc(r.run.Sets, func(set score.SetRun) bool { return set.Killed })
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

// delayed returns an error if it says nothing about the submission that its build or its own time has run out.
func (s *submission) delayed() error {
	if s.pulse.StoodStillSince(s.grade.Started) {
		return errStoodStill
	}
	return s.overloaded()
}
