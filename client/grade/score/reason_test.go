package score

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

var update = flag.Bool("update", false, "rewrite the page of reasons")

const pageIntroduction = `# Why a score waits

A submission that waits has no score until you [set one](grading.md#setting-a-score), or remove the cause. ` +
	"`grade.json` has the code as `reason`. The class page says what to do. This page is generated from the source." + `

` + "The word in brackets says who may be at fault: the student's program, its console description, " +
	"the machine, staff or paxbank. An override for `all-waiting` does not apply to the reasons with a `*`.\n"

var headings = map[Effect]string{
	LostOnNodes:   "An undecided set earns 0 for a gRPC bank, and a console goes to staff",
	Waits:         "The score waits",
	WaitsIfEarned: "The score waits unless it is 0",
	WaitsIfLost:   "The score waits if points are lost",
	Final:         "The score stands, and the class page names the reason",
}

// pageOfReasons lists the reasons under their effects, in the order of the table.
func pageOfReasons() string {
	var effects []string
	lines := map[string]string{}
	for _, m := range Reasons {
		effect := headings[m.Effect]
		if !slices.Contains(effects, effect) {
			effects = append(effects, effect)
		}
		mark := map[bool]string{true: "*"}[m.OwnLine]
		lines[effect] += fmt.Sprintf("- `%s`%s (%s): %s\n", m.Reason, mark, m.Party, m.Cause)
	}

	page := pageIntroduction
	for _, effect := range effects {
		page += "\n## " + effect + "\n\n" + lines[effect]
	}
	return page
}

func TestPageOfReasons(t *testing.T) {
	const path = "../../../docs/reference/reasons.md"
	want := pageOfReasons()
	if *update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if testenv.ReadFile(t, path) != want {
		t.Errorf("%s is out of date, run go test ./client/grade/score -run TestPageOfReasons -update", path)
	}
}

func TestEveryCodeHasOneRow(t *testing.T) {
	codes := regexp.MustCompile(`(?m)^\t\w+ .*= `).FindAllString(testenv.ReadFile(t, "codes.go"), -1)
	seen := map[string]bool{}
	for _, m := range Reasons {
		if seen[string(m.Reason)] || seen[m.Cause] || m.Next == "" || m.Reason.Whose() == "" {
			t.Errorf("the row is incomplete, or not the first of its kind: %+v", m)
		}
		seen[string(m.Reason)], seen[m.Cause] = true, true

		for _, line := range regexp.MustCompile("`(all-[a-z-]+):").FindAllStringSubmatch(m.Next, -1) {
			if line[1] != m.Reason.Line() && (line[1] != AllWaiting || m.OwnLine) {
				t.Errorf("%s advises the line %s, which does not decide it", m.Reason, line[1])
			}
		}
	}
	if len(codes) != len(Reasons) {
		t.Errorf("%d codes, and %d rows", len(codes), len(Reasons))
	}
}

// unknownSet returns a set whose first check is unknown for a reason, and whose expected row rests on that check.
func unknownSet(console *record.Console, reason result.Reason) SetRun {
	row := result.Check{Source: result.SourceExpected, Verdict: result.Unknown, Reason: result.BalancesMissing}
	checks := []result.Check{{Verdict: result.Unknown, Reason: reason}, row}
	return *SetRunOf(&record.Set{Console: console}, &result.SetVerdict{Verdict: result.Unknown, Checks: checks})
}

func gradeOf(console string, sets ...SetRun) *Grade {
	rules := Rules{Points: 10, Passes: PassesAll}
	for i := range sets {
		sets[i].Set, sets[i].Max = i+1, 1
		rules.Sets = append(rules.Sets, Weight{Number: i + 1, Max: 1})
	}
	r := SectionResult{Status: Graded, Console: console, Runs: []SectionRun{{Sets: sets}}}
	rules.Apply(&r)
	return &Grade{Sections: []SectionResult{r}}
}

// In any company, an unknown set has its own reason, the note names that, and no limit of paxbank goes unnoticed.
func TestEveryUnknownSetHasItsReason(t *testing.T) {
	kinds := []struct {
		set    SetRun
		reason Reason
	}{
		{SetRun{Verdict: result.Pass, Score: 1}, ""},
		{SetRun{Verdict: result.Fail}, ""},
		{unknownSet(&record.Console{}, result.LocalExecution), LocalExecution},
		{unknownSet(&record.Console{Outlasted: time.Second}, result.LocalExecution), LocalExecution},
		{unknownSet(&record.Console{Outlasted: time.Second}, result.BalancesMissing), MissedDeadline},
		{unknownSet(&record.Console{}, result.SearchLimit), SearchLimit},
		{unknownSet(&record.Console{Doubt: "raise `deadline`"}, result.LocalExecution), DescriptionFails},
		{unknownSet(&record.Console{Doubt: "early", DoubtKind: record.TooEarly}, ""), MissedDeadline},
		{unknownSet(&record.Console{Doubt: "busy", DoubtKind: record.HeldUp}, ""), HeldUp},
		{unknownSet(&record.Console{Doubt: "untyped", Untested: true}, ""), NotTested},
		{unknownSet(&record.Console{}, result.BalancesMissing), BalancesMissing},
		{unknownSet(&record.Console{}, result.LeaderStopNotShown), LeaderStopNotShown},
	}
	random := rand.New(rand.NewPCG(1, 1))
	for range 200 {
		var sets []SetRun
		drawn := random.Perm(len(kinds))[:1+random.IntN(4)]
		for _, k := range drawn {
			sets = append(sets, kinds[k].set)
		}
		g := gradeOf("start: x", sets...)
		r, limited, unknown := g.Sections[0], false, false
		for i, set := range r.Sets {
			want := kinds[drawn[i]].reason
			limited = limited || slices.Contains([]Reason{LocalExecution, SearchLimit, NotTested}, want)
			unknown = unknown || want != ""
			if set.Reason != want || !strings.Contains(r.Note, want.Cause()) {
				t.Fatalf("kinds %v: set %d is %+v, with the note %q", drawn, set.Set, set, r.Note)
			}
		}
		if g.NeedsOwnLine() != limited || (r.Score == nil) != unknown {
			t.Fatalf("kinds %v: needs its own line: %t, score %q", drawn, g.NeedsOwnLine(), Text(r.Score))
		}
	}
}

func TestNodesLoseOnlyTheirOwnUnknownSets(t *testing.T) {
	for reason, waits := range map[result.Reason]bool{
		result.SearchLimit: true, result.LocalExecution: true, result.AnswersMissing: false, "": false,
	} {
		if r := gradeOf("", unknownSet(nil, reason)).Sections[0]; (r.Score == nil) != waits {
			t.Errorf("%q: score %q, note %q", reason, Text(r.Score), r.Note)
		}
	}

	unmeasured := result.Check{Source: result.SourceExpected, Verdict: result.Unknown, Reason: result.SpeedRows}
	set := SetRunOf(&record.Set{}, &result.SetVerdict{Verdict: result.Unknown, Checks: []result.Check{unmeasured}})
	if r := gradeOf("", *set).Sections[0]; r.Reason() != SpeedRows {
		t.Errorf("a row without a figure: score %q, note %q", Text(r.Score), r.Note)
	}
	if gradeOf("", SetRun{Verdict: result.Unknown}).Sections[0].Score == nil {
		t.Error("a result of release 0.7.0, which has no reason, has lost its score")
	}
}

func TestSetsThatPaxbankLeftOutAreItsLimit(t *testing.T) {
	for name, c := range map[string]struct {
		run  SectionRun
		want Reason
	}{
		"it did not start":     {SectionRun{NodesFailed: true}, NotStarted},
		"it was not started":   {SectionRun{NodesFailed: true, Untested: true}, NotTested},
		"no time was left":     {SectionRun{OutOfTime: true, Untested: true}, NoTimeLeft},
		"as 0.8.0 stored that": {SectionRun{OutOfTime: true}, TimeLimit},
	} {
		r := SectionResult{Status: Graded, Console: "start: x", Runs: []SectionRun{c.run}}
		(&Rules{Points: 1, Passes: PassesAll, Sets: []Weight{{Number: 1, Max: 1}}}).Apply(&r)
		if r.Score != nil || r.Reason() != c.want {
			t.Errorf("%s: %+v", name, r)
		}
	}
}
