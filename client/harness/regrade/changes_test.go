package regrade

import (
	"testing"

	"paxbank/client/judge/result"
)

func TestOnlyTheEditedOneOfSeveralLimitsChanges(t *testing.T) {
	row := func(limit string, verdict result.Verdict) result.Check {
		return result.Check{Source: result.SourceExpected, Check: "throughput", Expected: limit, Verdict: verdict}
	}
	before := []result.Check{row(">=1000", result.Fail), row(">=2000", result.Fail), row(">=1", result.Pass)}
	now := []result.Check{row(">=3000", result.Fail), row(">=1000", result.Fail), row(">=2000", result.Fail)}

	got := changes(before, now)
	const want = "  pass → fail: the throughput per second should be >=3000"
	if len(got) != 1 || got[0].line() != want {
		t.Errorf("got %+v, want only %q", got, want)
	}
}
