package score

import (
	"strings"
	"testing"

	"paxbank/client/internal/judge"
	"paxbank/client/record"
)

func TestHungSetKeepsItsExceptionAndItsLastLines(t *testing.T) {
	const exception = "n2 printed an uncaught exception: KeyError: 7 (at bank.py:12)"
	set := &record.Set{Console: &record.Console{Unanswered: "waited 1m0s for the prompt", Exception: exception, Worked: true}}
	late := judge.Check{Verdict: judge.Unknown, Message: "no prompt\n    1. next\n    2. show\x1b[2J"}

	run := SectionRun{Sets: []SetRun{*SetRunOf(set, &judge.SetVerdict{Verdict: judge.Unknown, Checks: []judge.Check{late}})}}
	run.CountUnanswered()

	got := run.Sets[0]
	if got.Verdict != judge.Fail || strings.Count(got.Note, exception) != 1 {
		t.Errorf("the set is %s, with the note %q", got.Verdict, got.Note)
	}
	if message := got.Checks[0].Message; !strings.HasPrefix(message, "no prompt\n    1. next\n    2. show") || strings.Contains(message, "\x1b") {
		t.Errorf("the message is %q", message)
	}
}
