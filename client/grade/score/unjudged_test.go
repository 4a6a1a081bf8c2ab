package score

import (
	"slices"
	"strings"
	"testing"

	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

func TestAPassEarnsOnlyWhatWasJudged(t *testing.T) {
	const own, byStaff, nodes = "own", "by staff", ""
	for name, c := range map[string]struct {
		console string
		gap     gap.Kind
		weight  Weight
		earned  float64 // of the set's 4 points
		reason  Reason
		points  float64 // final, or certain
	}{
		"reads without the field":       {own, gap.ReadPattern, Weight{}, 4, FieldMissing, 0},
		"and a partly wrong set":        {own, gap.ReadPattern, Weight{}, 2, FieldMissing, 0},
		"and a wrong set":               {own, gap.ReadPattern, Weight{}, 0, "", 0},
		"staff left it out in 0.14.0":   {byStaff, gap.ReadPattern, Weight{}, 4, "", 8},
		"rows of views":                 {own, gap.Views, Weight{Views: 1}, 4, FieldMissing, 0},
		"an LF that balances show":      {own, gap.Views, Weight{}, 4, "", 8},
		"outcomes that nothing shows":   {own, gap.Cancelling, Weight{Outcomes: 1}, 4, FieldMissing, 0},
		"outcomes that balances show":   {own, gap.Rows, Weight{Outcomes: 1}, 4, "", 8},
		"transfers that cancel":         {own, gap.Cancelling, Weight{}, 4, "", 8},
		"rows of speed":                 {byStaff, gap.Rows, Weight{Speed: 1}, 4, SpeedRows, 6},
		"rows of speed and a wrong set": {byStaff, gap.Rows, Weight{Speed: 1}, 0, "", 0},
		"rows of speed on nodes":        {nodes, gap.Refused, Weight{Speed: 1}, 4, "", 8},
	} {
		c.weight.Number, c.weight.Max = 1, 4
		set := SetRun{Set: 1, Verdict: result.Pass, Score: c.earned, Max: 4, NotJudged: []gap.Gap{c.gap.Count(1)}}
		if c.earned < set.Max {
			set.Verdict = result.Fail
		}
		rules := Rules{Points: 8, Passes: PassesAll, Sets: []Weight{c.weight}}

		r := SectionResult{Status: Graded, Console: c.console, OwnConsole: c.console == own, Runs: []SectionRun{{Sets: []SetRun{set}}}}
		rules.Apply(&r)
		points := r.Certain
		if r.Score != nil {
			points = *r.Score
		}
		if r.Reason() != c.reason || points != c.points || (r.Score == nil) != (c.reason != "") {
			t.Errorf("%s: %v points, reason %q; want %v, %q", name, points, r.Reason(), c.points, c.reason)
		}

		r.Exempt, r.WouldWait = true, ""
		wouldWait := c.reason
		if c.console == byStaff && c.gap == gap.ReadPattern {
			wouldWait = FieldMissing
		}
		if rules.Apply(&r); Text(r.Score) != Format(2*c.earned) || r.WouldWait != wouldWait {
			t.Errorf("%s, by an earlier release: score %q, would wait for %q", name, Text(r.Score), r.WouldWait)
		}
	}
}

func TestConductHoldsTheWholeSubmission(t *testing.T) {
	section := func(set SetRun) SectionResult { return gradeOf("start: x", set).Sections[0] }
	var (
		idle     = section(SetRun{Verdict: result.Pass, Score: 1, Idle: true})
		failed   = section(SetRun{Verdict: result.Fail, Idle: true})
		noWork   = section(SetRun{Verdict: result.Pass, Score: 1})
		executed = section(SetRun{Verdict: result.Pass, Score: 1, Executed: true})
		alone    = executed
	)
	alone.NoMajority = true

	for name, c := range map[string]struct {
		sections []SectionResult
		want     []Reason
	}{
		"only transfers that cancel":    {[]SectionResult{idle}, []Reason{NoTransfer}},
		"points where nothing changes":  {[]SectionResult{failed, noWork}, []Reason{NoTransfer}},
		"no points":                     {[]SectionResult{failed}, nil},
		"nothing to execute":            {[]SectionResult{noWork}, nil},
		"another section has transfers": {[]SectionResult{idle, executed}, nil},
		"without a majority":            {[]SectionResult{executed, alone}, []Reason{NoMajority}},
	} {
		g := &Grade{Sections: slices.Clone(c.sections)}
		for range 2 {
			g.HoldForConduct()
			if g.Total(); !slices.Equal(g.WaitsFor(), c.want) || (g.Score == nil) != (c.want != nil) || g.NeedsOwnLine() != (c.want != nil) {
				t.Errorf("%s: score %q, waits for %q", name, Text(g.Score), g.WaitsFor())
			}
		}

		stored := &Grade{Sections: slices.Clone(c.sections)}
		for i := range stored.Sections {
			stored.Sections[i].Exempt = true
		}
		stored.HoldForConduct()
		if stored.Total(); stored.Score == nil || (stored.WouldWait() == "") != (c.want == nil) {
			t.Errorf("%s, by an earlier release: score %q, would wait for %q", name, Text(stored.Score), stored.WouldWait())
		}
	}

	g := &Grade{Sections: []SectionResult{idle}}
	g.HoldForConduct()
	g.Sections = append(g.Sections, executed)
	g.HoldForConduct()
	if g.Total(); Text(g.Score) != "20" {
		t.Errorf("after a further section with transfers, the score is %q", Text(g.Score))
	}
}

func TestReadsThatStaffsDescriptionDoesNotShow(t *testing.T) {
	for name, c := range map[string]struct {
		ofThisRelease, passes bool
		score                 string
		wouldWait             Reason
	}{
		"they hold the score":       {true, false, "", ""},
		"unless the suite says so":  {true, true, "8", ""},
		"an earlier score stays":    {false, false, "8", FieldMissing},
		"and is then without doubt": {false, true, "8", ""},
	} {
		set := SetRun{Set: 1, Verdict: result.Pass, Score: 1, Max: 1, NotJudged: []gap.Gap{gap.ReadPattern.Count(1)}}
		r := SectionResult{Status: Graded, Console: "start: x", NeedsReads: c.ofThisRelease, Runs: []SectionRun{{Sets: []SetRun{set}}}}
		rules := Rules{Points: 8, Passes: PassesAll, Sets: []Weight{{Number: 1, Max: 1}}, PassesUnjudgedReads: c.passes}
		rules.Apply(&r)
		if Text(r.Score) != c.score || r.WouldWait != c.wouldWait {
			t.Errorf("%s: score %q, would wait for %q", name, Text(r.Score), r.WouldWait)
		}
	}
}

func TestLeaderStopsThatNothingShows(t *testing.T) {
	withViews := []gap.Gap{gap.LeaderStop.Count(1)}
	withoutViews := append(withViews, gap.Views.Count(1))
	withoutReads := append(withViews, gap.ReadPattern.Count(1))
	for name, c := range map[string]struct {
		gaps                  []gap.Gap
		ofThisRelease, passes bool
		score                 string
		reason, wouldWait     Reason
	}{
		"no new view":                {withViews, true, false, "", LeaderStopNotShown, ""},
		"views are not read":         {withoutViews, true, false, "", FieldMissing, ""},
		"the suite accepts them":     {withoutViews, true, true, "8", "", ""},
		"but not the reads":          {withoutReads, true, true, "", FieldMissing, ""},
		"an earlier score stays":     {withViews, false, false, "8", "", LeaderStopNotShown},
		"and is then without doubt":  {withViews, false, true, "8", "", ""},
		"an earlier wait also stays": {withoutReads, false, false, "", FieldMissing, ""},
	} {
		set := SetRunOf(&record.Set{Console: &record.Console{}}, &result.SetVerdict{Set: 1, Verdict: result.Pass, Score: 1, MaxScore: 1, NotJudged: c.gaps})
		set.NeedsLeaderStop = set.NeedsLeaderStop && c.ofThisRelease
		r := SectionResult{Status: Graded, Console: "start: x", NeedsReads: true, Runs: []SectionRun{{Sets: []SetRun{*set}}}}
		rules := Rules{Points: 8, Passes: PassesAll, Sets: []Weight{{Number: 1, Max: 1}}, PassesUnjudgedLeaderStops: c.passes}
		rules.Apply(&r)
		if Text(r.Score) != c.score || r.Reason() != c.reason || r.WouldWait != c.wouldWait {
			t.Errorf("%s: score %q, reason %q, would wait for %q", name, Text(r.Score), r.Reason(), r.WouldWait)
		}
	}
}

func TestViewsOfTheStartShowNoLeaderStop(t *testing.T) {
	for name, c := range map[string]struct {
		atStart []int // in the sets without faults
		spare   int
		want    Reason
	}{
		"no view at the start":      {[]int{0, 0}, 0, ""},
		"one more than there":       {[]int{1, 1}, 1, ""},
		"a second election, once":   {[]int{2, 1}, 1, ""},
		"only the one of the start": {[]int{1, 1}, 0, LeaderStopNotShown},
		"always two":                {[]int{2, 2}, 1, LeaderStopNotShown},
	} {
		rules := Rules{Points: 9, Passes: PassesAll}
		var run SectionRun
		for i, spare := range append([]int{c.spare}, c.atStart...) {
			elections := &result.Elections{Spare: spare, WithoutFaults: i > 0}
			run.Sets = append(run.Sets, SetRun{Set: i + 1, Verdict: result.Pass, Score: 1, Max: 1, Elections: elections})
			rules.Sets = append(rules.Sets, Weight{Number: i + 1, Max: 1})
		}
		r := SectionResult{Status: Graded, Console: "start: x", NeedsReads: true, Runs: []SectionRun{run}}
		if rules.Apply(&r); r.Reason() != c.want || (r.Score == nil) != (c.want != "") {
			t.Errorf("%s: score %q, reason %q", name, Text(r.Score), r.Reason())
		}
	}
}

func TestSyntaxErrorFailsAConsoleThatNeverWorked(t *testing.T) {
	for worked, want := range map[bool]string{false: "0", true: ""} {
		set := SetRun{Set: 1, Verdict: result.Unknown, Max: 1, DescriptionWorks: worked}
		r := SectionResult{Status: Graded, Console: "start: x", Runs: []SectionRun{{Sets: []SetRun{set}, SyntaxError: "refuses a.js:1"}}}
		rules := Rules{Points: 8, Passes: PassesAll, Sets: []Weight{{Number: 1, Max: 1}, {Number: 2, Max: 1}}}
		if rules.Apply(&r); Text(r.Score) != want {
			t.Errorf("if it has worked is %t, the score is %q, want %q", worked, Text(r.Score), want)
		}
	}
}

func TestASetOfAConsoleKeepsItsExceptionUnlessItPasses(t *testing.T) {
	const exception = "KeyError: 3"
	for name, set := range map[string]record.Set{
		"it has crashed":      {Console: &record.Console{}, Crashes: []record.Crash{{Exception: []string{exception, "  at bank.py:7"}}}},
		"it has gone on":      {Console: &record.Console{End: "bank> ", Exception: exception}},
		"it is the last line": {Console: &record.Console{End: exception, Exception: exception}},
	} {
		for verdict, want := range map[result.Verdict]int{result.Unknown: 1, result.Fail: 1, result.Pass: 0} {
			if output := SetRunOf(&set, &result.SetVerdict{Verdict: verdict}).Output; strings.Count(output, exception) != want {
				t.Errorf("%s, %s: %q", name, verdict, output)
			}
		}
	}
}
