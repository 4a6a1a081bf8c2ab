package score

import (
	"strings"
	"testing"

	"paxbank/client/judge/result"
)

// A run has a letter for each set that it got to: passed, failed, searched without a result, or hung.
func runOfLetters(letters string) SectionRun {
	run := SectionRun{Untested: len(letters) < 3}
	for i, letter := range letters {
		set := map[rune]SetRun{
			'p': {Verdict: result.Pass, Score: 1}, 'f': {Verdict: result.Fail, Score: 0.5},
			's': {Verdict: result.Unknown, Reason: SearchLimit}, 'h': {Verdict: result.Unknown, Reason: TimeLimit},
		}[letter]
		set.Set, set.Max = i+1, 1
		run.Sets = append(run.Sets, set)
	}
	return run
}

const waitsForStaff = -1

func pointsOf(oneTest bool, passes string, runs ...SectionRun) (points, certain float64) {
	r := &SectionResult{Status: Graded, Runs: runs}
	(&Rules{Points: 12, Passes: passes, OneTest: oneTest, Sets: []Weight{{Number: 1, Max: 1}, {Number: 2, Max: 1}, {Number: 3, Max: 1}}}).Apply(r)
	if r.Score == nil {
		return waitsForStaff, r.Certain
	}
	return *r.Score, r.Certain
}

func TestOneTestEarnsAllOrNothing(t *testing.T) {
	for _, c := range []struct {
		passes, runs string
		want         float64
	}{
		{PassesAll, "ppp", 12},
		{PassesAll, "f", 0},
		{PassesAll, "ppf", 0},
		{PassesAll, "php", 0},
		{PassesAll, "sf", 0},
		{PassesAll, "psp", waitsForStaff},
		{PassesAll, "pp", waitsForStaff}, // a corrected expected file has withdrawn the failure
		{PassesAll, "ppp pf", 0},
		{PassesAny, "f ppp", 12},
		{PassesAny, "fpp pfp", 0},
		{PassesMajority, "ppp f ppp", 12},
		{PassesMajority, "fpp ppf ppp", 0},
	} {
		var runs []SectionRun
		for letters := range strings.FieldsSeq(c.runs) {
			runs = append(runs, runOfLetters(letters))
		}
		if got, certain := pointsOf(true, c.passes, runs...); got != c.want || certain != 0 {
			t.Errorf("%s of %s: %v points, %v certain, want %v", c.passes, c.runs, got, certain, c.want)
		}
	}
}

func TestWhatALimitCosts(t *testing.T) {
	for name, c := range map[string]struct {
		letters         string
		ofRun, isShared bool
		want            float64
	}{
		"that of a set":                 {"php", false, false, 8},
		"that of the section":           {"ph", true, false, 4},
		"a shared one":                  {"ph", true, true, waitsForStaff},
		"a shared one, in the last set": {"pph", true, true, waitsForStaff},
	} {
		run := runOfLetters(c.letters)
		run.OutOfTime, run.Untested = c.ofRun, c.isShared
		if got, _ := pointsOf(false, PassesAll, run); got != c.want {
			t.Errorf("%s: %v points, want %v", name, got, c.want)
		}
	}
}

func TestADisruptionOfOthersHoldsAFailedTest(t *testing.T) {
	rules := Rules{Points: 1, Passes: PassesAll, OneTest: true, Sets: []Weight{{Number: 1, Max: 1}}}
	r := SectionResult{
		Status: Graded, Disruptions: []Disruption{NewDisruption(Mismatch, OtherVersion, "")},
		Runs: []SectionRun{{Sets: []SetRun{{Set: 1, Verdict: result.Fail, Max: 1}}}},
	}
	if rules.Apply(&r); r.Score != nil || r.Reason() != OtherVersion {
		t.Errorf("score %q, reason %q", Text(r.Score), r.Reason())
	}
	r.Exempt = true
	if rules.Apply(&r); Text(r.Score) != "0" || r.WouldWait != OtherVersion {
		t.Errorf("by an earlier release: score %q, would wait for %q", Text(r.Score), r.WouldWait)
	}
}
