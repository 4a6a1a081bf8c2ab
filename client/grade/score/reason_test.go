package score

import (
	"math/rand/v2"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
)

func openIn(name, actual string) []result.Check {
	row := result.Check{Source: result.SourceExpected, Check: "balance", Verdict: result.Unknown}
	return []result.Check{{Check: name, Actual: actual, Verdict: result.Unknown}, row}
}

func gradeOf(console string, sets ...SetRun) *Grade {
	rules := Rules{Points: 10, Passes: PassesAll}
	for i := range sets {
		sets[i].Set, sets[i].Max = i+1, 1
		rules.Sets = append(rules.Sets, Weight{i + 1, 1})
	}
	r := SectionResult{Status: Graded, Console: console, Runs: []SectionRun{{Sets: sets}}}
	rules.Apply(&r)
	return &Grade{Sections: []SectionResult{r}}
}

// In any company, an unknown set has its own reason, the note names that, and no limit of paxbank goes unnoticed.
func TestEveryUnknownSetHasItsReason(t *testing.T) {
	kinds := []struct {
		set   SetRun
		party Party
	}{
		{SetRun{Verdict: result.Pass, Score: 1}, ""},
		{SetRun{Verdict: result.Fail}, ""},
		{SetRun{Verdict: result.Unknown, Checks: openIn("rules", "")}, OfPaxbank},
		{SetRun{Verdict: result.Unknown, Checks: openIn("rules", ""), Outlasted: time.Second}, OfPaxbank},
		{SetRun{Verdict: result.Unknown, Checks: openIn("witness", "not settled")}, OfPaxbank},
		{SetRun{Verdict: result.Unknown, Midflight: true}, OfPaxbank},
		{SetRun{Verdict: result.Unknown, Checks: openIn("rules", ""), Doubt: "it fails its calibration"}, OfDescription},
		{SetRun{Verdict: result.Unknown, Checks: openIn("balance", "none")}, OfDescription},
		{SetRun{Verdict: result.Unknown, Doubt: "other programs had held up the bank"}, OfMachine},
		{SetRun{Verdict: result.Unknown, Checks: openIn("witness", "an LF that is shown")}, OfProgram},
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
			want := kinds[drawn[i]].party
			limited, unknown = limited || want == OfPaxbank, unknown || want != ""
			if set.Party != want || !strings.Contains(r.Note, set.Reason.Review().Cause) {
				t.Fatalf("kinds %v: set %d is %+v, with the note %q", drawn, set.Set, set, r.Note)
			}
		}
		if g.MeetsLimit() != limited || (r.Score == nil) != unknown {
			t.Fatalf("kinds %v: meets a limit: %t, score %q", drawn, g.MeetsLimit(), Text(r.Score))
		}
	}
}

func TestNodesLoseOnlyTheirOwnUnknownSets(t *testing.T) {
	for name, waits := range map[string]bool{"serialisable": true, "rules": true, "outcome": false, "reachable": false} {
		set := SetRun{Verdict: result.Unknown, Checks: openIn(name, "")}
		if gradeOf("", set).Sections[0].Score == nil {
			t.Errorf("%s: a result of an earlier release has lost its score", name)
		}
		set.Reason = set.reasonOnNodes()
		if r := gradeOf("", set).Sections[0]; (r.Score == nil) != waits {
			t.Errorf("%s: score %q, note %q", name, Text(r.Score), r.Note)
		}
	}
}

// Stored checks have only their words, so a judge with other words needs further rows.
func TestTheJudgeStillUsesTheWordsOfTheReasons(t *testing.T) {
	var source strings.Builder
	for _, pattern := range []string{"../../judge/*.go", "../../judge/*/*.go", "../../input/testset/*.go", "../../harness/*.go"} {
		files, _ := filepath.Glob(pattern)
		for _, file := range files {
			source.WriteString(testenv.ReadFile(t, file))
		}
	}
	words := []string{"other programs had held up", "raise `deadline`\""}
	for c := range reasonsOfChecks {
		words = append(words, strconv.Quote(c.name), strconv.Quote(c.text))
	}
	for _, word := range words {
		if !strings.Contains(source.String(), word) {
			t.Errorf("nothing says %s any more", word)
		}
	}
}

func TestSetsThatPaxbankLeftOutAreItsLimit(t *testing.T) {
	const released = "`next: None` starts the program for each set, so balances cannot be kept from set to set"
	for name, c := range map[string]struct {
		run          SectionRun
		limit, stays bool
	}{
		"it did not start":      {SectionRun{NodesFailed: true}, false, false},
		"it was not started":    {SectionRun{NodesFailed: true, Untested: true}, true, false},
		"by an earlier release": {SectionRun{NodesFailed: true, Note: released}, true, true},
		"no time was left":      {SectionRun{OutOfTime: true, Untested: true}, true, false},
		"as 0.8.0 stored that":  {SectionRun{OutOfTime: true}, false, false},
	} {
		r := SectionResult{Status: Graded, Console: "start: x", Runs: []SectionRun{c.run}}
		(&Rules{Points: 1, Passes: PassesAll, Sets: []Weight{{1, 1}}}).Apply(&r)
		g := Grade{Sections: []SectionResult{r}, Override: &Override{Certain: true, Line: AllWaiting}}
		if r.Score != nil || g.MeetsLimit() != c.limit || g.LostToLimit() != c.stays {
			t.Errorf("%s: meets a limit: %t, keeps its score: %t, %+v", name, g.MeetsLimit(), g.LostToLimit(), r)
		}
	}
}
