package score

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/input/condition"
	"paxbank/client/judge/result"
)

// The reviews of a correct submission whose speed goals have no figures.
var (
	unmeasured    = Review{"its speed could not be measured", "Read its report, and try `paxbank bench --console` on it. Then " + supplyDescription + ", or set a score in `overrides`."}
	undecidedGoal = Review{"a speed goal could not be decided", "Read its report. Then change the goal or its test set and grade again, or set a score in `overrides`."}
	undelayed     = Review{"its messages could not be delayed", "Read its report. Then take `delay` out of the course and grade again, or set a score in `overrides`."}
)

// whyUnmeasured says why a run lacks a measure, and what staff can do about it.
func (r *SectionRun) whyUnmeasured(measure string, onNodes bool) (string, *Review) {
	m := r.Measured.Console
	switch {
	case lackedDelay(*r):
		return r.Measured.Undelayed, &undelayed
	case onNodes:
		return "not known, since a fault or a command that it needs did not happen, or a wait was cut short", &undecidedGoal
	case m == nil:
		return cmp.Or(r.Note, "the sets of the section did not all pass"), &unmeasured
	case HigherIsBetter(measure) || m.Throughput == nil:
		return cmp.Or(m.NoThroughput, "a console does not show which commands are healthy"), &unmeasured
	}
	return cmp.Or(m.NoLatency, "a console shows only the latency of transfers, and the first set had no commit of this kind"), &unmeasured
}

func lackedDelay(r SectionRun) bool { return r.Measured.Undelayed != "" }

// holdUnmeasured explains the thresholds that paxbank could not decide for a correct submission, and withdraws the
// score: the program may be fast enough. If a generated set failed, the points are lost.
func (s *Rules) holdUnmeasured(r *SectionResult) {
	withoutDelay := slices.IndexFunc(r.Runs, lackedDelay)
	if r.Verdict != result.Pass || r.Score == nil {
		return
	}
	failed := slices.IndexFunc(r.Runs, func(run SectionRun) bool { return run.Measured.Console != nil && run.Measured.Console.Failed() })
	var why string
	var review *Review
	for i, t := range s.Performance {
		if _, answer := t.decide(r.Runs, r.Factor); answer != condition.NotKnown {
			continue
		}
		run := &r.Runs[max(failed, withoutDelay, 0)]
		reason, advice := run.whyUnmeasured(t.Measure, r.Console == "")
		r.Thresholds[i].Note += ": " + reason
		if failed < 0 || run.Measured.Throughput > 0 {
			why, review = cmp.Or(why, r.Thresholds[i].Note), advice
		}
	}
	if why != "" {
		r.Note = fmt.Sprintf("%s; %s of %s points are certain", why, Text(r.Score), Format(r.Max))
		r.Score, r.Review = nil, review
	}
}
