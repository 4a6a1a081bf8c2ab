package grade

import (
	"cmp"
	"errors"
	"slices"
	"syscall"

	"paxbank/client/grade/build"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/judge/result"
	"paxbank/client/support/escape"
)

// An attempt is the result of a section while this grading works on it. It reaches the grade only through offer.

// compare arranges the stored results for the files that have been read.
func (s *submission) compare(how intake.Commands) {
	s.arrange(s.grade, func(r *score.SectionResult, sec *suite.Section) []string {
		return s.rules.Differences(r, sec, s.fingerprint(sec, how))
	})
	for i := range s.Suite.Sections {
		r, sec := &s.grade.Sections[i], &s.Suite.Sections[i]
		if build.FailedUnfairly(r) {
			r.Status, r.Score = score.Open, nil
		}
		if r.Status.Final() {
			s.rules.Restamp(r, sec, s.fingerprint(sec, how), s.supplied)
		}
		if isCurrent(r) && r.OwnConsole != how.OwnConsole { // staff have adopted the student's description, or ceased to
			r.OwnConsole = how.OwnConsole
			sec.Score(r)
		}
	}
}

// plan begins an attempt for each section that has to run. Where only the expected file has changed, it judges the
// stored runs again.
func (s *submission) plan(how intake.Commands) error {
	s.compare(how)
	for i := range s.grade.Sections {
		r := &s.grade.Sections[i]
		r.Again = r.Again || r.Status.Final() && (s.Again || s.besideChanged || s.mayHaveLackedATool(r))
		if slices.Equal(r.Outdated, []string{expectedPart}) {
			s.progress(s.grade.Submission, "checking stored runs")
			s.before = s.last.Score
			if err := s.recheck(i); err != nil {
				return err
			}
		}
		if s.due(r) {
			s.begin(i, how)
		} else {
			r.Replacement = nil
		}
	}
	return nil
}

// mayHaveLackedATool reports whether a program of a result has ended by itself, and the machine's tools have changed since.
func (s *submission) mayHaveLackedATool(r *score.SectionResult) bool {
	return r.EndedWith() != "" && r.Verdict != result.Pass && r.EndedWith() != s.tools()
}

// due reports whether a section has to run. docs/reference/grading.md lists the same reasons.
func (s *submission) due(r *score.SectionResult) bool {
	ruling, _ := score.RulingOn(r)
	unfetched := slices.ContainsFunc(r.Faults, func(f score.Fault) bool { return f.Reason == score.NotFetched })
	fetchMayHelp := s.Fetch && unfetched && ruling != score.Stands
	return !isCurrent(r) || r.Again || score.AwaitsRetry(r) || fetchMayHelp
}

func isCurrent(r *score.SectionResult) bool { return r.Status.Final() && r.Outdated == nil }

// begin starts the attempt of the i-th section, with the finished runs of an earlier one that was cut short.
func (s *submission) begin(i int, how intake.Commands) {
	sec := &s.Suite.Sections[i]
	f := s.fingerprint(sec, how)
	attempt := new(s.openSection(sec))
	attempt.Console, attempt.OwnConsole = how.Console, how.OwnConsole
	s.rules.Stamp(attempt, f, s.supplied)
	s.attempts[i] = attempt

	earlier := &s.grade.Sections[i]
	if earlier.Replacement != nil {
		earlier = earlier.Replacement
	}
	same := earlier.Key == attempt.Key && earlier.Expected == attempt.Expected
	// Speeds are compared with thresholds by one factor, which each grading measures anew.
	if same && !earlier.Status.Final() && !s.Again && !f.Timed {
		attempt.Runs = slices.Clone(finishedRuns(earlier))
	}
	for _, fault := range earlier.Faults {
		if len(attempt.Runs) > 0 && slices.Contains([]score.FaultKind{score.Mismatch, score.Doubt, score.Remark}, fault.Kind) {
			attempt.Faults = append(attempt.Faults, fault)
		}
	}
}

// finishedRuns returns the runs with which an attempt can go on.
func finishedRuns(r *score.SectionResult) []score.SectionRun {
	if at := slices.IndexFunc(r.Runs, func(run score.SectionRun) bool { return !run.Complete }); at >= 0 {
		return r.Runs[:at]
	}
	return r.Runs
}

// postpone ends the attempts of sections that have run, as long as the fault that they wait for stays. Another run
// would be no more final, and a bank that fails by chance could try its luck at every grading.
func (s *submission) postpone() {
	if !score.MayGoAway(s.faults) || s.Again {
		return
	}
	for _, i := range s.open() {
		switch r := &s.grade.Sections[i]; {
		case !isCurrent(r), score.AwaitsRetry(r) && !s.stillHas(r):
		case score.AwaitsRetry(r):
			r.Replacement, s.attempts[i] = nil, nil
		default:
			withhold(s.attempts[i], score.Outcome{Ran: true, Faults: s.faults})
			s.end(i)
		}
	}
}

// stillHas reports whether the build has shown the fault again that a result waits for.
func (s *submission) stillHas(r *score.SectionResult) bool {
	_, awaited := score.RulingOn(r)
	return slices.ContainsFunc(s.faults, func(f score.Fault) bool { return f.Kind == awaited.Kind && f.Reason == awaited.Reason })
}

// open returns the positions of the sections that have an attempt.
func (s *submission) open() (sections []int) {
	for i, attempt := range s.attempts {
		if attempt != nil {
			sections = append(sections, i)
		}
	}
	return sections
}

// offer puts the present state of an attempt into the grade.
func (s *submission) offer(i int) {
	attempt, outdated := s.attempts[i], s.grade.Sections[i].Outdated != nil
	attempt.Conditions = new(s.conditions)
	s.Suite.Sections[i].Score(attempt)
	if score.Offer(s.grade, i, *attempt) && outdated {
		s.grade.Majority = nil
	}
	s.grade.Majority = cmp.Or(s.majorityResult, s.grade.Majority)
}

// end offers an attempt for the last time.
func (s *submission) end(i int) {
	s.offer(i)
	s.attempts[i] = nil
}

// endAll ends all attempts for a reason that holds for the whole submission.
func (s *submission) endAll(err error) {
	for _, i := range s.open() {
		attempt := s.attempts[i]
		if !withhold(attempt, s.outcomeOf(err)) {
			attempt.Status, attempt.Note, attempt.Runs = score.Failed, escape.Text(err.Error()), nil
		}
		if rejected, is := errors.AsType[*score.RejectedError](err); is && rejected.Ended {
			attempt.Tools = s.tools()
		}
		if held, is := errors.AsType[*build.HeldError](err); is {
			attempt.Failure = held.Failure
		}
		s.grade.Note = attempt.Note
		s.end(i)
	}
}

// outcomeOf returns what is known of a submission after a stage has ended with an error.
func (s *submission) outcomeOf(err error) score.Outcome {
	if rejected, is := errors.AsType[*score.RejectedError](err); is {
		return score.Outcome{Ran: s.built, OwnFault: rejected.Certain, Faults: s.faults}
	}
	fault := breakdown(err)
	if held, is := errors.AsType[*score.HeldError](err); is {
		fault = score.NewFault(score.Obstacle, held.Reason, held.Detail)
		// The error describes a missed download better than the gate does: it also has what the build printed.
		sameCause := func(f score.Fault) bool { return f.Kind == score.Temporary && f.Reason == held.Reason }
		if slices.ContainsFunc(s.faults, sameCause) {
			fault.Kind = score.Temporary
		}
	}
	return score.Outcome{Faults: append([]score.Fault{fault}, s.faults...)}
}

func breakdown(err error) score.Fault {
	if errors.Is(err, syscall.ENOSPC) {
		return score.NewFault(score.Breakdown, score.FullDisk, err.Error())
	}
	return score.NewFault(score.Breakdown, score.GraderFailed, err.Error())
}

// withhold gives an attempt that cannot go on the status without a score that an outcome calls for. It returns false
// if there is none, so that the lost points are final.
func withhold(attempt *score.SectionResult, o score.Outcome) bool {
	attempt.Faults = o.Faults
	switch ruling, fault := score.Decide(o); ruling {
	case score.Void:
		attempt.Status, attempt.Note = score.Broken, fault.String()
	case score.Retry, score.NeedsLook:
		attempt.Status, attempt.Note, attempt.Review = score.Open, fault.String(), &fault.Review
	default:
		return false
	}
	return true
}
