package score

import (
	"testing"
	"time"

	"paxbank/client/judge/result"
	"paxbank/client/record"
)

func withSections(points ...*float64) *Grade {
	g := &Grade{Content: "first"}
	for _, p := range points {
		g.Sections = append(g.Sections, SectionResult{Status: Graded, Score: p, Max: 10})
	}
	return g
}

func TestTotal(t *testing.T) {
	twoThirds := Points(20.0 / 3)
	for name, c := range map[string]struct {
		grade    *Grade
		override *Override
		added    []float64
		want     string
	}{
		"rounded once":          {withSections(twoThirds, twoThirds, twoThirds), nil, nil, "20"},
		"taken":                 {withSections(Points(8)), nil, []float64{-1.5}, "6.5"},
		"above the maximum":     {withSections(Points(10)), nil, []float64{2}, "12"},
		"never below 0":         {withSections(Points(1)), nil, []float64{-3}, "0"},
		"in any order":          {withSections(Points(1)), nil, []float64{-3, 4}, "2"},
		"on top of a set score": {withSections(nil), &Override{Score: 5}, []float64{-1}, "4"},
		"no score of its own":   {withSections(nil), nil, []float64{2}, ""},
	} {
		c.grade.Override = c.override
		for _, points := range c.added {
			c.grade.Adjustments = append(c.grade.Adjustments, Adjustment{Points: points})
		}
		c.grade.Total()
		if got := Text(c.grade.Score); got != c.want || c.grade.Score != nil && *c.grade.Score != Round(*c.grade.Score) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestAScoreOfStaffBelongsToTheFilesThatTheySaw(t *testing.T) {
	var last *Grade
	for i, step := range []struct {
		content, reason string
		outlived        bool
	}{
		{"first", "read it", false},
		{"first", "read it", false},
		{"second", "read it", true},
		{"second", "read it", true},
		{"second", "read it again", false},
		{"second", "", false},
		{"third", "read the second", true},
		{"", "cannot be unpacked", true},
		{"", "still cannot", false},
		{"fourth", "still cannot", true},
	} {
		g := withSections(Points(1))
		g.Content = step.content
		if step.reason != "" {
			g.Override = &Override{Score: 6, Reason: step.reason}
		}
		g.BindOverride(last)
		if g.OverrideOutlived() != step.outlived {
			t.Errorf("step %d: marked with %q", i, g.Stale())
		}
		last = g
	}
}

func TestConsoleThatEndsNeedsADescriptionOnlyIfItNeverWorked(t *testing.T) {
	ended := SetRun{Set: 2, Verdict: result.Fail, Max: 1, Checks: []result.Check{{Check: "process", Verdict: result.Fail}}}
	for first, want := range map[result.Verdict]Reason{result.Pass: EndedEarly, result.Fail: NotStarted} {
		run := SectionRun{Sets: []SetRun{{Set: 1, Verdict: first, Max: 1}, ended}, NodesFailed: true}
		r := SectionResult{Status: Graded, Console: "start: x", Runs: []SectionRun{run}}
		rules := Rules{Points: 3, Passes: PassesAll, Sets: []Weight{{Number: 1, Max: 1}, {Number: 2, Max: 1}, {Number: 3, Max: 1}}}
		rules.Apply(&r)
		if r.Reason() != want || r.Score != nil || r.Reason().NeedsDescription() == (first == result.Pass) {
			t.Errorf("first set %v: want %q, got %q", first, want, r.Note)
		}
	}
}

func TestConsoleThatWasReadNeedsNoDescription(t *testing.T) {
	witness := result.Check{Reason: result.OpenEvidence, Verdict: result.Unknown}
	read := result.Check{Check: "balance", Verdict: result.Pass}
	unread := result.Check{Reason: result.BalancesMissing, Verdict: result.Unknown}
	for _, c := range []struct {
		first  result.Verdict
		second []result.Check
		want   Reason
	}{
		{result.Pass, []result.Check{witness, read}, OpenEvidence},
		{result.Pass, []result.Check{witness, unread}, BalancesMissing},
		{result.Pass, nil, DescriptionFails},
		{result.Fail, []result.Check{witness, read}, OpenEvidence},
	} {
		sets := []SetRun{{Set: 1, Verdict: c.first, Max: 1}, {Set: 2, Verdict: result.Unknown, Max: 1, Reason: reasonOfChecks(c.second)}}
		r := SectionResult{Status: Graded, Console: "start: x", Runs: []SectionRun{{Sets: sets}}}
		rules := Rules{Points: 2, Passes: PassesAll, Sets: []Weight{{Number: 1, Max: 1}, {Number: 2, Max: 1}}}
		rules.Apply(&r)
		if r.Reason() != c.want || r.Score != nil || r.Reason().NeedsDescription() != (c.want != OpenEvidence) {
			t.Errorf("%v, then %v: want %q, got %q", c.first, c.second, c.want, r.Note)
		}
	}
}

func TestWhyAConsoleHasNoScore(t *testing.T) {
	passed := SetRun{Set: 1, Verdict: result.Pass, Score: 1, Max: 1}
	unknown := func(c record.Console, midflight bool) SetRun {
		return SetRun{Set: 2, Verdict: result.Unknown, Reason: WhyUnknownOnConsole(&c, midflight, nil)}
	}
	for want, run := range map[Reason]SectionRun{
		MissedDeadline:  {Sets: []SetRun{passed, unknown(record.Console{Outlasted: time.Second}, false)}, NodesFailed: true},
		UnprovenPattern: {Sets: []SetRun{passed, unknown(record.Console{Unproven: []record.Printed{{}}}, false)}},
		NeedsNodes:      {Sets: []SetRun{passed, unknown(record.Console{}, true)}},
		TimeLimit:       {Sets: []SetRun{passed}, OutOfTime: true},
		NotStarted:      {Sets: []SetRun{passed}, NodesFailed: true},
	} {
		r := SectionResult{Status: Graded, Console: "start: x", Runs: []SectionRun{run}}
		rules := Rules{Points: 3, Passes: PassesAll, Sets: []Weight{{Number: 1, Max: 1}, {Number: 2, Max: 1}, {Number: 3, Max: 1}}}
		rules.Apply(&r)
		if r.Reason() != want || r.Score != nil || r.Sets[2].Verdict != result.Unknown {
			t.Errorf("want %q and no failed set, got %q and %+v", want, r.Note, r.Sets)
		}
	}
}

func TestConsoleThatDoesNotAnswer(t *testing.T) {
	passed := SetRun{Set: 1, Verdict: result.Pass, Score: 1, Max: 1}
	unread := SetRun{Set: 1, Verdict: result.Unknown, Max: 1}
	wrong := SetRun{Set: 1, Verdict: result.Fail, Max: 1, DescriptionWorks: true}
	hung := SetRun{Set: 2, Verdict: result.Unknown, Max: 1, Unanswered: "waited 20s for the prompt"}
	third := SetRun{Set: 3, Verdict: result.Pass, Score: 1, Max: 1}
	for name, c := range map[string]struct {
		sets []SetRun
		kept bool
		want string
	}{
		"it has worked":                       {[]SetRun{passed, hung, third}, false, "2"},
		"wrong balances were read":            {[]SetRun{wrong, hung, third}, false, "1"},
		"it has never worked":                 {[]SetRun{unread, hung}, true, ""},
		"later sets need its balances":        {[]SetRun{passed, hung}, true, "1"},
		"it could have been started for them": {[]SetRun{passed, hung}, false, ""},
	} {
		run := SectionRun{Sets: c.sets, NodesFailed: len(c.sets) < 3}
		run.CountUnanswered()
		r := SectionResult{Status: Graded, Console: "start: x", Runs: []SectionRun{run}}
		rules := Rules{Points: 3, Passes: PassesAll, Kept: c.kept, Sets: []Weight{{Number: 1, Max: 1}, {Number: 2, Max: 1}, {Number: 3, Max: 1}}}
		rules.Apply(&r)
		if got := Text(r.Score); got != c.want {
			t.Errorf("%s: %q points, want %q: %s", name, got, c.want, r.Note)
		}
		if c.want != "" && r.Sets[1].Note != "the program did not answer: waited 20s for the prompt" {
			t.Errorf("%s: the note is %q", name, r.Sets[1].Note)
		}
	}
}
