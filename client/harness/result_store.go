package harness

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"paxbank/client/input/plan"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/support/load"
)

// discardReason says why an execution of a set does not count. Its text is stored, and shown to the user.
type discardReason = string

const (
	discardedUnderLoad         discardReason = "" // reports describe the load from the other fields of record.Try
	discardedBeforeCalibration discardReason = "while the description of the console was still being tested"
	discardedForMissedFault    discardReason = "without its fault while other sets ran"
	discardedForItsSpeed       discardReason = "beside other sets, although its speed is measured"
	discardedForSlowStall      discardReason = "after a stall that the load on the machine kept from being judged"
	discardedWithItsNodes      discardReason = "ahead of its turn, on nodes that were given up"
	discardedAtEarlyEnd        discardReason = "ahead of its turn, in a run that ended early"
)

// resultStore collects the results of a run, and writes them to the run directory. A discarded attempt is stored as a
// record.Try. Only the goroutine that reports the sets in their order may use the store.
type resultStore struct {
	output   *userOutput
	cpuTurns *load.Machine
	recorder *report.Recorder // writes the files

	// result has the attempts that count, and findings has the evidence for each of their verdicts.
	result   *Result
	findings []judge.Findings
	// discarded has the discarded attempts of sets for which no attempt counts yet, by the number of the set.
	discarded map[int][]record.Attempt

	// discardErr is the first error from writing a discarded attempt.
	discardErr error
	// writeErrReturned says that the run already ends with an error from writing, so finish adds no second one.
	writeErrReturned bool
}

func newResultStore(dir string, header record.Run, output *userOutput, cpuTurns *load.Machine) *resultStore {
	return &resultStore{
		output:    output,
		cpuTurns:  cpuTurns,
		recorder:  report.NewRecorder(dir),
		result:    &Result{Run: header, Dir: dir},
		discarded: map[int][]record.Attempt{},
	}
}

// registerNewSets lists the sets of a plan that the store does not know yet as not run, and writes a grade of zero
// points for them. So no file says that the run has passed if paxbank is killed before they have ended. It also copies
// the plan's input files to the run directory, so that the run can be repeated from there.
func (s *resultStore) registerNewSets(p *plan.Plan, maxScore func(*plan.Set) float64) error {
	newSets := p.Sets[len(s.result.planned):]
	if len(newSets) == 0 {
		return nil
	}

	for _, input := range p.Inputs {
		if err := os.WriteFile(filepath.Join(s.result.Dir, input.Name), input.Data, 0o644); err != nil {
			return fmt.Errorf("writing results: %w", err)
		}
	}

	for _, set := range newSets {
		planned := report.Planned{Set: set.Number, Line: set.Line, Max: maxScore(&set)}
		s.result.planned = append(s.result.planned, planned)
		s.result.Run.NotRun = append(s.result.Run.NotRun, record.NotRun{Set: planned.Set, MaxScore: planned.Max})
	}
	if err := s.recorder.Begin(&s.result.Run, s.result.planned); err != nil {
		return fmt.Errorf("writing results: %w", err)
	}
	return nil
}

// add appends the record and the verdict of the next set to the run's result, with summaries of the set's earlier,
// discarded executions. It updates the explanations of counted and of earlier sets. It writes no file.
func (s *resultStore) add(counted *attempt) {
	set := counted.record
	set.Overlapped = counted.overlapped
	set.Earlier = s.takeDiscarded(counted.setNumber())

	s.result.Run.Sets = append(s.result.Run.Sets, set)
	s.result.Run.MarkAsRun(counted.setNumber())
	s.result.Verdicts = append(s.result.Verdicts, counted.verdict)
	s.findings = append(s.findings, counted.findings)

	// One set can explain why another has failed, for example by the balances that a missing reset has left. Verdicts
	// and points do not change.
	judge.ReviseExplanations(s.result.Run.Sets, s.findings, s.result.Verdicts)
	_, revised := s.lastSet()
	counted.verdict = *revised
}

// lastSet returns the record and the verdict of the set that was added last.
func (s *resultStore) lastSet() (*record.Set, *result.SetVerdict) {
	last := len(s.result.Run.Sets) - 1
	return &s.result.Run.Sets[last], &s.result.Verdicts[last]
}

// write brings the files of the run directory up to date with the sets that were added.
func (s *resultStore) write() error {
	if set, _ := s.lastSet(); isLarge(set) {
		s.output.progress(fmt.Sprintf("set %d: writing %d results", set.Set.Number, len(set.Calls)))
		defer s.output.clearProgress()
	}

	// Writing is heavy work, so it waits while commands of other sets are being timed.
	endTurn := s.cpuTurns.BeginHeavyWork()
	defer endTurn()

	return s.asRunError(s.recorder.Write(&s.result.Run, s.result.Verdicts))
}

// discard writes an execution of a set that does not count to the run directory, and returns its summary. If it did not
// pass and the set will run again, the user is told. contention is the machine's slowdown after the execution, or 0 if
// it was not measured. An error from writing is kept in discardErr.
func (s *resultStore) discard(a *attempt, reason discardReason, contention float64) record.Attempt {
	number := a.setNumber()
	set := a.record
	set.Earlier = nil // each attempt is stored by itself

	summary := judge.AttemptOf(&set, &a.verdict, contention)
	summary.Reason = reason
	summary.Overlapped = a.overlapped || a.interference == wasHeldUp
	s.discarded[number] = append(s.discarded[number], summary)

	willRunAgain := reason != discardedAtEarlyEnd
	if willRunAgain && !a.passed() {
		s.output.notice(fmt.Sprintf("set %d %s", number, report.Tried(&summary, "runs again")))
	}

	// Attempt n goes to the directory tries/n, which needs tries/n-1. So nothing more is written after an error.
	if s.discardErr == nil {
		attemptNumber := len(s.discarded[number])
		s.discardErr = s.recorder.WriteAttempt(&s.result.Run, attemptNumber, &set, &a.verdict)
	}
	return summary
}

// errorFromWritingDiscarded returns an error that ends the run if an execution of a set that does not count could not
// be written to the run directory. Otherwise it returns nil.
func (s *resultStore) errorFromWritingDiscarded() error { return s.asRunError(s.discardErr) }

// asRunError wraps an error from writing as the error with which the run ends. It returns nil for nil.
func (s *resultStore) asRunError(writeErr error) error {
	if writeErr == nil {
		return nil
	}

	s.writeErrReturned = true
	return fmt.Errorf("writing results: %w", writeErr)
}

// takeDiscarded removes and returns the summaries of the executions that did not count, for the set with some number.
func (s *resultStore) takeDiscarded(number int) []record.Attempt {
	attempts := s.discarded[number]
	delete(s.discarded, number)
	return attempts
}

// finish writes the final reports. It returns any error from that, from writing discarded executions, or from writing
// the merged log (logErr). It returns nil if an error from writing has already been returned earlier.
func (s *resultStore) finish(logErr error) error {
	s.output.progress("writing the reports")
	defer s.output.clearProgress()

	s.recordAttemptsAhead()
	finishErr := s.recorder.Finish(&s.result.Run, s.result.Verdicts)

	err := errors.Join(s.discardErr, logErr, finishErr)
	if err == nil || s.writeErrReturned {
		return nil
	}
	return fmt.Errorf("the results cannot be written: %w", err)
}

// recordAttemptsAhead adds to the result the attempts that sets which the run has not reached have had before their
// turn, on another copy of the bank. They do not count.
func (s *resultStore) recordAttemptsAhead() {
	run := &s.result.Run

	// If the caller has ended the run early, the remaining sets were added as skipped before their attempts were
	// discarded.
	for i := range run.Sets {
		set := &run.Sets[i]
		set.Earlier = append(set.Earlier, s.takeDiscarded(set.Set.Number)...)
	}

	if len(s.discarded) > 0 {
		run.Ahead = s.discarded // only results of sets that were not reached are left
	}
}
