package score

import (
	"slices"

	"paxbank/client/input/condition"
	"paxbank/client/judge/result"
)

// Rules is what a section of the suite says about points.
type Rules struct {
	Points      float64
	Passes      string
	Performance []Threshold
	Sets        []Weight
	Generated   bool // the sets are generated schedules
	Kept        bool // each set begins with the balances of the one before
	OneTest     bool // all sets together earn Points, or nothing
	// PassesUnjudgedReads: a set earns its points although a console's description does not show its reads.
	PassesUnjudgedReads bool
	// PassesUnjudgedLeaderStops: a set earns its points although a console does not show that LF has stopped a leader.
	PassesUnjudgedLeaderStops bool
	// passesAllUnjudged: a set earns its points whatever a console does not show.
	passesAllUnjudged bool
	// Visibility and Commands are only stored with the result.
	Visibility, Commands string
}

// The values of Rules.Passes. They select, for each set, one of the shares that the runs achieved.
const (
	PassesAll      = "all"      // the lowest share
	PassesAny      = "any"      // the highest share
	PassesMajority = "majority" // the median, or the lower of the two middle ones
)

// Weight is what a set counts within its section, in the points of the expected file.
type Weight struct {
	Number int
	Max    float64
	// Speed, Views and Outcomes are the parts of Max that rows of these kinds give.
	Speed, Views, Outcomes float64
}

// OnlyIfCorrect is the note of a threshold in a section with mistakes.
const OnlyIfCorrect = "performance counts only when the section is correct"

// Max returns the maximum score of the section.
func (s *Rules) Max() float64 {
	total := s.Points
	for i := range s.Performance {
		total += s.Performance[i].Points
	}
	return Tidy(total)
}

// Apply calculates the score of a section from its runs. If the score is not final, it is nil, and Review says why.
func (s *Rules) Apply(r *SectionResult) {
	if r.isOfEarlierRelease() {
		s.applyAsReleased(r)
		return
	}
	s.apply(r)
}

// apply is Apply with today's rules.
func (s *Rules) apply(r *SectionResult) {
	r.WouldWait = ""
	earned, hasRun := s.earn(r)
	switch {
	case !hasRun:
	case s.isLostAsAWhole(r):
		r.holdForDisruptions(0)
	default:
		s.holdIfUncertain(r, earned)
	}
}

// earn gives a section the score of its runs, and returns these points.
func (s *Rules) earn(r *SectionResult) (earned float64, hasRun bool) {
	r.Max, r.Visibility, r.Commands, r.Passes = s.Max(), s.Visibility, s.Commands, s.Passes
	r.Sets, r.Thresholds, r.Score, r.Certain, r.Verdict = nil, nil, nil, 0, ""
	if r.Status == Failed {
		r.Score = Points(0)
	}
	if r.Status != Graded {
		return 0, false
	}

	// The points of the section are divided in proportion to the weights of the sets.
	r.Sets = s.setScores(r)
	r.Verdict = worstOf(r.Sets)
	earned = s.Points * r.share()

	// Speed adds points only if every set has passed.
	for i := range s.Performance {
		threshold := s.threshold(&s.Performance[i], r)
		earned += threshold.Score
		r.Thresholds = append(r.Thresholds, threshold)
	}
	r.Score, r.Review, r.Note = Points(earned), nil, ""
	return earned, true
}

// isLostAsAWhole reports whether a section with `one_test` has failed a set. It then earns nothing, whatever the
// verdicts of its other sets.
func (s *Rules) isLostAsAWhole(r *SectionResult) bool { return s.OneTest && r.Verdict == result.Fail }

// holdIfUncertain applies each rule that can hold a score. If several do, the last one gives the reason that staff see.
func (s *Rules) holdIfUncertain(r *SectionResult, earned float64) {
	r.holdForSets(earned)
	s.holdForSpeed(r, earned)
	if s.Generated {
		r.holdForGeneratedTests(earned)
	}
	r.holdForDisruptions(earned)
}

// share returns the part of the sets' points that the section has earned, from 0 to 1.
func (r *SectionResult) share() float64 {
	var earned, possible float64
	for _, set := range r.Sets {
		earned += set.Score
		possible += set.Max
	}
	return shareOf(earned, possible, r.Verdict)
}

// shareOf divides points. If all rows have 0 points, only the verdict counts.
func shareOf(earned, possible float64, verdict result.Verdict) float64 {
	switch {
	case possible > 0:
		return earned / possible
	case verdict == result.Pass:
		return 1
	}
	return 0
}

// threshold compares the median of a section's runs with a threshold.
func (s *Rules) threshold(t *Threshold, r *SectionResult) ThresholdResult {
	median, answer := t.decide(r.Runs, r.Factor)
	got := ThresholdResult{Threshold: t.String(), Value: Tidy(median.Value), Max: t.Points}
	switch {
	case r.Verdict != result.Pass:
		got.Note = OnlyIfCorrect
	case answer != condition.Met:
		got.Note = t.missed(median, r.Factor)
	default:
		got.Met, got.Score = true, t.Points
	}
	return got
}

// Values returns the values of a measure in all runs that have one, best first.
func Values(runs []SectionRun, measure, kind string) []float64 {
	var values []float64
	for i := range runs {
		if f := runs[i].Measured.of(measure, kind); f.Value > 0 {
			values = append(values, f.Value)
		}
	}
	slices.SortFunc(values, func(a, b float64) int { return compareMeasure(measure, a, b) })
	return values
}
