package grade

import (
	"errors"
	"slices"
	"syscall"

	"paxbank/client/grade/build"
	"paxbank/client/grade/fingerprint"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/record"
	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
)

// attempt is the result of a section while a grading works on it. It reaches the grade only through gradeFile.offer.
type attempt struct {
	index   int // of the section in the suite
	section *suite.Section
	inputs  *fingerprint.Fingerprint // nil if the submission could not be read
	result  score.SectionResult
	// majority is the result of this grading's try, or nil.
	majority *record.Majority
}

// newAttempt returns the attempt of the i-th section, without runs.
func (g *grader) newAttempt(i int) *attempt {
	sec := &g.Suite.Sections[i]
	a := &attempt{index: i, section: sec, result: g.openSection(sec)}
	a.result.Conditions = &score.Conditions{}
	return a
}

// resume takes over the finished runs of an earlier attempt that was cut short.
func (a *attempt) resume(earlier *score.SectionResult) {
	if earlier.Replacement != nil {
		earlier = earlier.Replacement
	}
	same := earlier.Key == a.result.Key && earlier.Expected == a.result.Expected
	// Speeds are compared with thresholds by one factor, which each grading measures anew.
	if !same || earlier.Status.Final() || a.inputs.Timed {
		return
	}

	a.result.Runs = slices.Clone(finishedRuns(earlier))
	for _, disruption := range earlier.Disruptions {
		if len(a.result.Runs) > 0 && slices.Contains([]score.DisruptionKind{score.Mismatch, score.Doubt, score.Remark}, disruption.Kind) {
			a.result.Disruptions = append(a.result.Disruptions, disruption)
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

// lastRun returns the run that is being performed.
func (a *attempt) lastRun() *score.SectionRun { return &a.result.Runs[len(a.result.Runs)-1] }

// addDisruptions notes the disruptions that the attempt does not have yet.
func (a *attempt) addDisruptions(disruptions []score.Disruption) {
	for _, disruption := range disruptions {
		if !slices.Contains(a.result.Disruptions, disruption) {
			a.result.Disruptions = append(a.result.Disruptions, disruption)
		}
	}
}

// fail ends the attempt for an error that holds for the whole submission. tools returns the hash of the machine's tools.
func (a *attempt) fail(err error, o score.Outcome, tools func() string) {
	r := &a.result
	if !a.withhold(o) {
		r.Status, r.Note, r.Runs = score.Failed, escape.Text(err.Error()), nil
	}
	if rejected, is := errors.AsType[*score.RejectedError](err); is && rejected.Ended {
		r.Tools = tools()
	}
	if held, is := errors.AsType[*build.HeldError](err); is {
		r.Failure = held.Failure
	}
}

// withhold gives an attempt that cannot go on the status without a score that an outcome calls for. It returns false
// if there is none, so that the lost points are final.
func (a *attempt) withhold(o score.Outcome) bool {
	r := &a.result
	r.Disruptions = o.Disruptions
	switch ruling, disruption := score.Decide(o); ruling {
	case score.Void:
		r.Status, r.Note = score.Broken, disruption.String()
	case score.Retry, score.NeedsLook:
		r.Status, r.Note, r.Review = score.Open, withSymptom(disruption, o.Disruptions), &disruption.Review
	default:
		return false
	}
	return true
}

// withSymptom describes a disruption together with the failure that it has caused, such as an import of a missing module.
func withSymptom(cause score.Disruption, all []score.Disruption) string {
	at := slices.IndexFunc(all, func(d score.Disruption) bool {
		return d.Kind == score.Obstacle && d.Reason == cause.Reason && d != cause
	})
	if at < 0 {
		return cause.String()
	}
	return textfmt.Remarks(cause.String(), all[at].Detail)
}

func breakdown(err error) score.Disruption {
	if errors.Is(err, syscall.ENOSPC) {
		return score.NewDisruption(score.Breakdown, score.FullDisk, err.Error())
	}
	return score.NewDisruption(score.Breakdown, score.GraderFailed, err.Error())
}
