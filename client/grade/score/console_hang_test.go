package score

import (
	"strings"
	"testing"

	"paxbank/client/judge/result"
	"paxbank/client/record"
)

func TestHungSetKeepsItsExceptionAndItsLastLines(t *testing.T) {
	const exception = "n2 printed an uncaught exception: KeyError: 7 (at bank.py:12)"
	set := &record.Set{Console: &record.Console{Unanswered: "waited 1m0s for the prompt", Exception: exception, Worked: true}}
	late := result.Check{Verdict: result.Unknown, Message: "no prompt\n    1. next\n    2. show\x1b[2J"}

	run := SectionRun{Sets: []SetRun{*SetRunOf(set, &result.SetVerdict{Verdict: result.Unknown, Checks: []result.Check{late}})}}
	run.CountUnanswered()

	got := run.Sets[0]
	if got.Verdict != result.Fail || strings.Count(got.Note, exception) != 1 {
		t.Errorf("the set is %s, with the note %q", got.Verdict, got.Note)
	}
	if message := got.Checks[0].Message; !strings.HasPrefix(message, "no prompt\n    1. next\n    2. show") || strings.Contains(message, "\x1b") {
		t.Errorf("the message is %q", message)
	}
}

func TestLimitOfKeptBalancesCostsNoPointsByItself(t *testing.T) {
	unknown := result.SetVerdict{Set: 2, Verdict: result.Unknown, MaxScore: 1}
	graded := func(second record.Console) *Grade {
		run := SectionRun{NodesFailed: true, Sets: []SetRun{
			{Set: 1, Verdict: result.Pass, Score: 1, Max: 1}, *SetRunOf(&record.Set{Console: &second}, &unknown),
		}}
		run.CountUnanswered()

		r := SectionResult{Status: Graded, Console: "start: x", Runs: []SectionRun{run}}
		rules := Rules{Points: 30, Passes: PassesAll, Kept: true, Sets: []Weight{{Number: 1, Max: 1}, {Number: 2, Max: 1}, {Number: 3, Max: 1}}}
		rules.Apply(&r)
		return &Grade{Sections: []SectionResult{r}}
	}

	waiting := graded(record.Console{AtLimit: true, Worked: true})
	r := waiting.Sections[0]
	if r.Score != nil || r.Reason() != WaitLimit || !strings.HasPrefix(r.Note, "it hangs or is very slow in set 2, 3;") {
		t.Errorf("the score is %q, with the note %q", Text(r.Score), r.Note)
	}
	if certain, ran, ok := waiting.CertainPoints(); certain != 10 || !ran || !ok || waiting.NeedsOwnLine() {
		t.Errorf("%s would not give it 10 points: %v are certain", AllWaiting, certain)
	}

	hung := graded(record.Console{AtLimit: true, Worked: true, Unanswered: "waited 4m0s for the prompt"})
	if score := Text(hung.Sections[0].Score); score != "10" {
		t.Errorf("after an uncaught exception, the score is %q", score)
	}
}
