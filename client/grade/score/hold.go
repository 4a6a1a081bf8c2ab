package score

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/condition"
	"paxbank/client/judge/result"
	"paxbank/client/support/textfmt"
)

// This file has the rules that hold the score of a section that has run. In each, earned are the points of its runs.

// hold takes the score away until staff decide. certain are the points that they can accept.
func (r *SectionResult) hold(review Review, certain float64, note string) {
	r.Score, r.Certain, r.Review, r.Note = nil, Tidy(certain), &review, note
}

// withCertain ends a note with the points that are certain.
func (r *SectionResult) withCertain(why string, certain float64) string {
	return fmt.Sprintf("%s; %s of %s points are certain", why, Text(Points(certain)), Format(r.Max))
}

// isHeldBy reports whether the reason of a set holds the score of this section.
func (r *SectionResult) isHeldBy(reason Reason) bool {
	effect := reason.Meaning().Effect
	if effect == LostOnNodes {
		return r.Console != ""
	}
	return effect != Final
}

// holdForSets gives each unknown set its reason, and holds the score if the table says so for any of them.
func (r *SectionResult) holdForSets(earned float64) {
	var before Reason
	var holding []Reason
	numbers := map[Reason][]string{}
	for i := range r.Sets {
		set := &r.Sets[i]
		if set.Verdict == result.Unknown && set.Reason == "" {
			set.Reason = r.whyUnknownInRun(&r.Runs[set.Run], set.Set, before)
		}
		set.Party, before = set.Reason.Party(), set.Reason
		if !r.isHeldBy(set.Reason) {
			continue
		}

		if numbers[set.Reason] == nil {
			holding = append(holding, set.Reason)
		}
		numbers[set.Reason] = append(numbers[set.Reason], strconv.Itoa(set.Set))
	}
	if holding == nil {
		return
	}

	var causes []string
	for _, reason := range holding {
		causes = append(causes, reason.Cause()+" in set "+strings.Join(numbers[reason], ", "))
	}
	first := holding[0]
	if slices.Contains(holding, WaitLimit) { // it has ended the run, so staff must decide that first
		first = WaitLimit
	}
	r.hold(first.Review(), earned, r.withCertain(strings.Join(causes, "; "), earned))
}

// holdForSpeed holds a correct section if paxbank could not decide one of its thresholds: the program may be fast
// enough. But if a console has failed a set that was generated to measure it, the threshold's points are lost.
func (s *Rules) holdForSpeed(r *SectionResult, earned float64) {
	if r.Verdict != result.Pass {
		return
	}

	withoutDelay := slices.IndexFunc(r.Runs, func(run SectionRun) bool { return run.Measured.Undelayed != "" })
	failed := slices.IndexFunc(r.Runs, func(run SectionRun) bool { return run.Measured.Console != nil && run.Measured.Console.Failed() })
	run := &r.Runs[max(failed, withoutDelay, 0)]
	lostByFailure := failed >= 0 && run.Measured.Throughput == 0

	var firstNote string
	for i, t := range s.Performance {
		if _, answer := t.decide(r.Runs, r.Factor); answer != condition.NotKnown {
			continue
		}
		reason, why := r.whyUnmeasured(run, t.Measure)
		r.Thresholds[i].Note += ": " + why
		if !lostByFailure {
			firstNote = cmp.Or(firstNote, r.Thresholds[i].Note)
			r.hold(reason.Review(), earned, r.withCertain(firstNote, earned))
		}
	}
}

// whyUnmeasured says why a run lacks a measure.
func (r *SectionResult) whyUnmeasured(run *SectionRun, measure string) (Reason, string) {
	timing := run.Measured.Console
	switch {
	case run.Measured.Undelayed != "":
		return Undelayed, run.Measured.Undelayed
	case r.Console == "":
		return UndecidedGoal, "not known, since a fault or a command that it needs did not happen, or a wait was cut short"
	case timing == nil:
		return SpeedNotMeasured, cmp.Or(run.Note, "the sets of the section did not all pass")
	case HigherIsBetter(measure) || timing.Throughput == nil:
		return SpeedNotMeasured, cmp.Or(timing.NoThroughput, "a console does not show which commands are healthy")
	}
	return SpeedNotMeasured, cmp.Or(timing.NoLatency, "a console shows only the latency of transfers, and the first set had no commit of this kind")
}

// holdForGeneratedTests holds a section of generated tests if one has no verdict, or if none has tested anything.
func (r *SectionResult) holdForGeneratedTests(earned float64) {
	run := &r.Runs[0]
	if neverStarted := run.NodesFailed && len(run.Sets) == 0; neverStarted {
		return // that fails every test
	}

	var undecided []string
	tested := false
	for i := range r.Sets {
		score := &r.Sets[i]
		set := run.Set(score.Set)
		switch {
		case set == nil || score.Verdict == result.Unknown:
			undecided = append(undecided, strconv.Itoa(score.Set))
		case score.Verdict == result.Fail || set.Reached:
			tested = true
		default:
			score.Note = set.WhyNoProof()
		}
	}

	switch {
	case !tested:
		const certain = 0 // its sets have passed without a test
		r.hold(GeneratedTestsNotRun.Review(), certain, GeneratedTestsNotRun.Cause()+": no schedule reached its situation with a verdict")
		r.Verdict = result.Unknown
	case len(undecided) > 0:
		why := GeneratedTestUndecided.Cause() + ": set " + textfmt.OneLine(strings.Join(undecided, ", "))
		r.hold(GeneratedTestUndecided.Review(), earned, r.withCertain(why, earned))
	}
}

// holdForDisruptions holds a section whose lost points a disruption may explain.
func (r *SectionResult) holdForDisruptions(earned float64) {
	ruling, disruption := RulingOn(r)
	if ruling.IsFinal() {
		return
	}

	why := disruption.String()
	if disruption.Kind == Breakdown { // students see the note, and this detail may name the files of the suite
		why = disruption.Cause
	}
	r.hold(disruption.Review, earned, fmt.Sprintf("%s of %s points so far; %s", Format(earned), Format(r.Max), why))
}
