package score

import (
	"cmp"
	"fmt"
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
	// Visibility and Commands are only stored with the result.
	Visibility, Commands string
}

// Weight has the weight of a set within its section.
type Weight struct {
	Number int
	Max    float64
}

// Max returns the maximum score of the section.
func (s *Rules) Max() float64 {
	max := s.Points
	for i := range s.Performance {
		max += s.Performance[i].Points
	}
	return Tidy(max)
}

// Apply calculates the score of a section from its runs. The rule in Passes selects the
// share of each set. The points of the section are divided in proportion to the points
// of the sets. Thresholds count only if all sets passed. A set that is missing in a run
// has no points there: only runs that the submission itself has cut short get here.
func (s *Rules) Apply(r *SectionResult) {
	r.Max, r.Visibility, r.Commands, r.Passes = s.Max(), s.Visibility, s.Commands, s.Passes
	r.Sets, r.Thresholds, r.Score, r.Certain, r.Verdict = nil, nil, nil, 0, ""
	switch r.Status {
	case Graded:
	case Failed:
		r.Score = Points(0)
		return
	default:
		return
	}
	var earned, possible float64
	r.Sets = s.setScores(r)
	r.Verdict = worstOf(r.Sets)
	for _, set := range r.Sets {
		earned, possible = earned+set.Score, possible+set.Max
	}
	share := 0.0
	if possible > 0 {
		share = earned / possible
	} else if r.Verdict == result.Pass { // all rows have 0 points
		share = 1
	}
	score := s.Points * share
	correct := r.Verdict == result.Pass
	for i := range s.Performance {
		t := s.threshold(&s.Performance[i], r.Runs, correct, r.Factor)
		score += t.Score
		r.Thresholds = append(r.Thresholds, t)
	}
	r.Score, r.Review, r.Note = Points(score), nil, ""
	if s.OneTest && r.Verdict == result.Fail { // no other set can change that
		return
	}
	r.holdUnknown(score)
	s.holdUnmeasured(r)
	if s.Generated {
		r.holdUndecided(score)
	}
	r.holdExcused(score)
	if r.Score == nil && *r.Review != NoSchedules { // those pass without a test
		r.Certain = Tidy(score)
	}
}

// The notes of a set that a run lacks, and of a threshold in a section with mistakes.
const (
	NotRun        = "it was not run"
	OnlyIfCorrect = "performance counts only when the section is correct"
)

// attempt is the result of one set in one run.
type attempt struct {
	share   float64
	verdict result.Verdict
	note    string
	run     int // position
}

func (s *Rules) setScore(r *SectionResult, number int, max float64) SetScore {
	runs := r.Runs
	var all []attempt
	for i := range runs {
		o := attempt{0, result.Unknown, NotRun, i}
		if runs[i].Note != "" {
			o.note = runs[i].Note
		}
		// If a console cannot go on for another reason, its description may be why.
		lostItsBalances := s.Kept && !runs[i].Untested && hasWorked(&runs[i]) && hasEnded(&runs[i])
		if runs[i].NodesFailed && (r.Console == "" || lostItsBalances) {
			o.verdict = result.Fail
		}
		if set := runs[i].Set(number); set != nil {
			o = attempt{0, set.Verdict, set.Note, i}
			switch {
			case set.Max > 0:
				o.share = set.Score / set.Max
			case set.Verdict == result.Pass: // its rows have 0 points
				o.share = 1
			}
		}
		all = append(all, o)
	}
	// Best first; of equal shares, the better verdict first.
	slices.SortStableFunc(all, func(a, b attempt) int {
		return cmp.Or(cmp.Compare(b.share, a.share), severity(a.verdict)-severity(b.verdict))
	})
	o := all[s.counting(len(all))]
	score := SetScore{Set: number, Verdict: o.verdict, Share: Tidy(o.share), Score: Tidy(max * o.share), Max: max, Note: o.note, Run: o.run}
	for _, a := range all {
		if a.verdict == result.Pass {
			score.Passed++
		}
	}
	if score.Passed == len(all) || len(all) == 1 {
		return score
	}
	if o.verdict == result.Pass { // describe a run that did not
		o = all[slices.IndexFunc(all, func(a attempt) bool { return a.verdict != result.Pass })]
		score.Run = o.run
	}
	score.Note = fmt.Sprintf("passed in %d of %d runs; %s", score.Passed, len(all), o.note)
	return score
}

// counting returns which of so many runs counts, if the best comes first.
func (s *Rules) counting(runs int) int {
	return map[string]int{PassesAny: 0, PassesMajority: runs / 2, PassesAll: runs - 1}[s.Passes]
}

// threshold compares the median of the runs with the threshold.
func (s *Rules) threshold(t *Threshold, runs []SectionRun, correct bool, factor float64) ThresholdResult {
	median, answer := t.decide(runs, factor)
	r := ThresholdResult{Threshold: t.String(), Value: Tidy(median.Value), Max: t.Points}
	switch {
	case !correct:
		r.Note = OnlyIfCorrect
	case answer != condition.Met:
		r.Note = t.missed(median, factor)
	default:
		r.Met, r.Score = true, t.Points
	}
	return r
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

// severity orders verdicts, pass first.
func severity(v result.Verdict) int {
	switch v {
	case result.Pass:
		return 0
	case result.Unknown:
		return 1
	}
	return 2
}

// Total adds up the sections and sets the status of the grade. Without a score of every
// section there is no total.
func (g *Grade) Total() {
	total, complete := 0.0, true
	g.Max = 0
	status := Graded
	failed := len(g.Sections) > 0
	for i := range g.Sections {
		r := &g.Sections[i]
		g.Max += r.Max
		if r.Score != nil {
			total += *r.Score
		} else {
			complete = false
		}
		failed = failed && r.Status == Failed
		switch {
		case r.Status == Broken:
			status = Broken
		case r.Score == nil && status != Broken:
			status = Open
		}
	}
	if failed {
		status = Failed
	}
	g.Score, g.Max, g.Status = nil, Tidy(g.Max), status
	if g.Override != nil {
		total, complete, g.Status = g.Override.Score, true, Graded
	}
	if !complete {
		return
	}
	for _, a := range g.Adjustments {
		total += a.Points
	}
	g.Score = new(Round(Tidy(max(total, 0))))
}

// The rules to combine several runs of a section. They select, for each set, one of the
// shares that the runs achieved.
const (
	PassesAll      = "all"      // the lowest share
	PassesAny      = "any"      // the highest share
	PassesMajority = "majority" // the median, or the lower of the two middle ones
)
