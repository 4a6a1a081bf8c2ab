package report

import (
	"errors"
	"io"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

func TestEveryReportSaysThatAFaultDidNotHappen(t *testing.T) {
	run, p := &record.Run{TestSet: "t.csv", Topology: topology.Default()}, &plan.Plan{}
	var verdicts []result.SetVerdict
	for i, gaps := range [][]gap.Gap{nil, {{Kind: "situation-not-reached", Count: 1}}, {{Kind: "fault-without-effect", Count: 1}}} {
		set := testset.Set{Number: i + 1}
		run.Sets = append(run.Sets, record.Set{Set: set, Topology: run.Topology})
		p.Sets = append(p.Sets, plan.Set{Set: set, Topology: run.Topology})
		verdicts = append(verdicts, result.SetVerdict{Set: i + 1, Verdict: result.Pass, Score: 1, MaxScore: 1, NotJudged: gaps})
	}
	run.Sets[2].Events = []record.Event{{Line: 7, Kind: record.Recovered, Text: "R(n1): no effect"}}
	screen := func(w io.Writer, _ *Grade) (err error) {
		s := NewScreen(w, p, Options{})
		for i := range verdicts {
			err = errors.Join(err, s.Set(&run.Sets[i], &verdicts[i]))
		}
		s.closing(run, new(judge.Combine(verdicts)))
		return err
	}
	const tally, remark = "3 of 3 sets passed, 2 without their fault", "line 7: R"
	for name, c := range map[string]struct {
		write  func(io.Writer, *Grade) error
		counts map[string]int
	}{
		"screen":   {screen, map[string]int{tally: 1, remark: 1, "1/1  without its fault": 2}},
		"page":     {HTML, map[string]int{tally: 1, remark: 1, withoutItsFault: 2}},
		"markdown": {Markdown, map[string]int{tally: 1, remark: 1}},
		"results":  {Gradescope, map[string]int{remark: 1}},
		"junit":    {JUnit, map[string]int{remark: 1, `<skipped message="passed without its fault`: 2, `skipped="1"`: 2}},
	} {
		var out strings.Builder
		if err := c.write(&out, FromRun(run, verdicts)); err != nil {
			t.Fatal(err)
		}
		for text, want := range c.counts {
			if got := strings.Count(out.String(), text); got != want {
				t.Errorf("%s has %q %d times, want %d", name, text, got, want)
			}
		}
	}
}

func TestEveryReportNamesTheLineOfASecondTry(t *testing.T) {
	transfer := testset.Command{Kind: testset.Transfer, From: 1, To: 2, Amount: 3, Line: 7, Text: "(1, 2, 3)"}
	set := testset.Set{Number: 1, Commands: []testset.Command{transfer}}
	top := topology.Default()
	p := &plan.Plan{Sets: []plan.Set{{Set: set, Topology: top}}}
	verdicts := []result.SetVerdict{{Set: 1, Verdict: result.Pass, Score: 1, MaxScore: 1}}

	for firstRefusal, want := range map[outcome.Outcome]int{outcome.Aborted: 1, "": 0} {
		call := record.Call{Command: transfer, Kind: "intra", FirstRefusal: firstRefusal}
		call.Outcome = outcome.Committed
		run := &record.Run{TestSet: "t.csv", Topology: top, Sets: []record.Set{{Set: set, Topology: top, Calls: []record.Call{call}}}}
		screen := func(w io.Writer, _ *Grade) error { return NewScreen(w, p, Options{}).Set(&run.Sets[0], &verdicts[0]) }

		reports := map[string]func(io.Writer, *Grade) error{"screen": screen, "page": HTML, "markdown": Markdown, "gradescope": Gradescope}
		for name, write := range reports {
			var out strings.Builder
			if err := write(&out, FromRun(run, verdicts)); err != nil {
				t.Fatal(err)
			}
			if got := strings.Count(out.String(), "needed a second try for line 7"); got != want {
				t.Errorf("%s names the second try %d times, want %d", name, got, want)
			}
		}
	}
}

func TestTheTableOfSetsCountsFinalOutcomes(t *testing.T) {
	atSecondTry := record.Call{Kind: "intra", FirstRefusal: outcome.Aborted, Reply: outcome.Reply{Outcome: outcome.Committed}}
	refused := record.Call{Kind: "intra", Reply: outcome.Reply{Outcome: outcome.Aborted}}
	set := record.Set{
		Set:   testset.Set{Number: 1, Commands: make([]testset.Command, 3)},
		Calls: []record.Call{atSecondTry, atSecondTry, refused},
	}
	verdict := judge.Combine([]result.SetVerdict{{Set: 1, Verdict: result.Pass}})

	var out strings.Builder
	if err := PrintRun(&out, &record.Run{Sets: []record.Set{set}}, &verdict, Options{}); err != nil {
		t.Fatal(err)
	}
	if row := "1 | 3 | 2 | 0 | 1 aborted |"; !strings.Contains(strings.Join(strings.Fields(out.String()), " "), row) {
		t.Errorf("want the row %q:\n%s", row, &out)
	}
}
