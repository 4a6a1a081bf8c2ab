package grade

import (
	"slices"
	"strings"
	"testing"

	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record/speed"
)

// twoSets returns a section with two sets of 3 points and 1 point.
func twoSets(passes string, thresholds ...score.Threshold) *suite.Section {
	return &suite.Section{
		Name: "A", Points: 8, Passes: passes, Performance: thresholds,
		Plan: &plan.Plan{
			Sets:     []plan.Set{{Set: testset.Set{Number: 1}}, {Set: testset.Set{Number: 2}}},
			Expected: []testset.Expectation{{Set: 1, Points: 3}},
		},
	}
}

// ran returns a run that got the given points of 3 and of 1.
func ran(one, two float64, measured score.Measured) score.SectionRun {
	verdict := func(got, max float64) result.Verdict {
		if got == max {
			return result.Pass
		}
		return result.Fail
	}
	return score.SectionRun{Measured: measured, Sets: []score.SetRun{
		{Set: 1, Verdict: verdict(one, 3), Score: one, Max: 3, Note: "one"}, {Set: 2, Verdict: verdict(two, 1), Score: two, Max: 1, Note: "two"},
	}}
}

func TestScore(t *testing.T) {
	speed := func(tps, p99 float64) score.Measured {
		return score.Measured{Throughput: tps, Latency: map[string]speed.Latency{"": {Count: 1, P99: p99}}}
	}
	fast := []score.Threshold{{Measure: "throughput", Want: 100, Points: 2}, {Measure: "p99", Want: 5000, Points: 1}}
	for _, c := range []struct {
		name       string
		passes     string
		thresholds []score.Threshold
		factor     float64
		runs       []score.SectionRun
		want       float64
		verdict    result.Verdict
	}{
		{"everything", score.PassesAll, nil, 1, []score.SectionRun{ran(3, 1, score.Measured{})}, 8, result.Pass},
		{"in proportion", score.PassesAll, nil, 1, []score.SectionRun{ran(1.5, 1, score.Measured{})}, 5, result.Fail},
		{"a set that was not run", score.PassesAll, nil, 1, []score.SectionRun{{Sets: ran(3, 1, score.Measured{}).Sets[:1]}}, 6, result.Unknown},
		{"all: the worst of each set", score.PassesAll, nil, 1, []score.SectionRun{ran(3, 0, score.Measured{}), ran(0, 1, score.Measured{}), ran(3, 1, score.Measured{})}, 0, result.Fail},
		{"any: the best of each set", score.PassesAny, nil, 1, []score.SectionRun{ran(3, 0, score.Measured{}), ran(0, 1, score.Measured{}), ran(0, 0, score.Measured{})}, 8, result.Pass},
		{"majority: two of three", score.PassesMajority, nil, 1, []score.SectionRun{ran(3, 0, score.Measured{}), ran(0, 1, score.Measured{}), ran(3, 0, score.Measured{})}, 6, result.Fail},
		{"majority: half is none", score.PassesMajority, nil, 1, []score.SectionRun{ran(3, 1, score.Measured{}), ran(0, 1, score.Measured{})}, 2, result.Fail},
		{"fast", score.PassesAll, fast, 1, []score.SectionRun{ran(3, 1, speed(100, 5000))}, 11, result.Pass},
		{"too slow by both", score.PassesAll, fast, 1, []score.SectionRun{ran(3, 1, speed(99, 5001))}, 8, result.Pass},
		{"fast and wrong", score.PassesAll, fast, 1, []score.SectionRun{ran(0, 1, speed(1000, 1))}, 2, result.Fail},
		{"a slow machine", score.PassesAll, fast, 2, []score.SectionRun{ran(3, 1, speed(50, 10_000))}, 11, result.Pass},
		{"the median", score.PassesAll, fast, 1, []score.SectionRun{ran(3, 1, speed(10, 90_000)), ran(3, 1, speed(200, 100)), ran(3, 1, speed(150, 100))}, 11, result.Pass},
		{"nothing measured", score.PassesAll, fast, 1, []score.SectionRun{ran(3, 1, score.Measured{})}, -1, result.Pass},
	} {
		s := twoSets(c.passes, c.thresholds...)
		r := score.SectionResult{Name: "A", Status: score.Graded, Factor: c.factor, Runs: c.runs}
		s.Score(&r)
		if gradetest.Points(r.Score) != c.want || r.Verdict != c.verdict || r.Max != s.Max() {
			t.Errorf("%s: %v of %v, %s; want %v, %s", c.name, gradetest.Points(r.Score), r.Max, r.Verdict, c.want, c.verdict)
		}
		for status, want := range map[score.Status]float64{score.Failed: 0, score.Open: -1, score.Broken: -1} {
			r.Status = status
			if s.Score(&r); gradetest.Points(r.Score) != want || r.Max != s.Max() || r.Verdict != "" {
				t.Errorf("%s, %s: %v of %v, %s", c.name, status, gradetest.Points(r.Score), r.Max, r.Verdict)
			}
		}
	}
}

// The note of a flaky set has its pass rate.
func TestScoreNote(t *testing.T) {
	r := score.SectionResult{Status: score.Graded, Factor: 1, Runs: []score.SectionRun{ran(3, 1, score.Measured{}), ran(0, 1, score.Measured{}), ran(3, 1, score.Measured{})}}
	for passes, want := range map[string]string{score.PassesAll: "passed in 2 of 3 runs; one", score.PassesAny: "passed in 2 of 3 runs; one"} {
		twoSets(passes).Score(&r)
		if got := r.Sets[0].Note; got != want {
			t.Errorf("%s: %q, want %q", passes, got, want)
		}
	}
}

// grades returns submissions that passed every section, with the given throughput of
// their runs.
func grades(throughputs ...[]float64) []*score.Grade {
	var all []*score.Grade
	for i, values := range throughputs {
		r := score.SectionResult{Name: "A", Status: score.Graded, Verdict: result.Pass}
		for _, v := range values {
			r.Runs = append(r.Runs, score.SectionRun{Measured: score.Measured{Throughput: v, Latency: map[string]speed.Latency{"": {Count: 1, P50: v}}}})
		}
		all = append(all, &score.Grade{Status: score.Graded, Pseudonym: string(rune('a' + i)), Sections: []score.SectionResult{r}})
	}
	return all
}

func TestBoard(t *testing.T) {
	s := &suite.Suite{Leaderboard: &score.Leaderboard{Section: "A", Measure: "throughput"}}
	all := grades([]float64{100, 102, 98}, []float64{500, 505, 495}, []float64{101, 99, 103}, []float64{900, 910, 905}, []float64{1, 2})
	all[3].Sections[0].Verdict = result.Fail // the fastest is wrong
	b := s.Leaderboard.Rank(all)
	show := func(b *score.Board) string {
		var list []string
		for _, r := range b.Rows {
			list = append(list, string(rune('0'+r.Rank))+r.Pseudonym)
		}
		return strings.Join(list, " ")
	}
	// c is better than a, but not significantly; e has too few runs.
	if got, want := show(b), "1b 2c 2a"; got != want || b.Incorrect != 2 {
		t.Errorf("the board is %s, %d are not on it; want %s, 2", got, b.Incorrect, want)
	}
	for _, r := range b.Rows {
		if !(r.Low < r.Mean && r.Mean < r.High) {
			t.Errorf("%s: %v is not between %v and %v", r.Pseudonym, r.Mean, r.Low, r.High)
		}
	}
	// Ranks compare only what ran on equal machines.
	all[1].Sections[0].Machine, all[2].Sections[0].Machine = "fast", "fast"
	if b = s.Leaderboard.Rank(all); show(b) != "1a 1b 2c" || !slices.Equal(b.Machines, []string{"", "fast"}) {
		t.Errorf("on two kinds of machines %v the board is %s", b.Machines, show(b))
	}
	all[1].Sections[0].Machine, all[2].Sections[0].Machine = "", ""
	s.Leaderboard.Measure = "p50"
	if got, want := show(s.Leaderboard.Rank(all[:3])), "1a 1c 3b"; got != want {
		t.Errorf("by latency the board is %s, want %s", got, want)
	}
	if (&suite.Suite{}).Leaderboard.Rank(all) != nil {
		t.Error("the suite has no leaderboard")
	}
}
