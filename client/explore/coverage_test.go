package explore

import (
	"strings"
	"testing"

	"paxbank/client/explore/schedule"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

func TestVerdict(t *testing.T) {
	one := map[string]schedule.Schedule{"a situation": {}}
	for _, c := range []struct {
		coverage
		verdict string
		code    int
	}{
		{coverage{covered: one, missed: 3}, "no failure found", result.ExitPass},
		{coverage{}, "unknown: no set has run to its end", result.ExitUnknown},
		{coverage{missed: 3}, "unknown: no schedule reached its situation", result.ExitUnknown},
		{coverage{covered: one, unknown: 1}, "unknown: schedules.csv has the reasons", result.ExitUnknown},
		{coverage{covered: one, findings: 1}, "unknown: 1 failure did not happen again", result.ExitUnknown},
		{coverage{covered: one, findings: 2, confirmed: true}, "fail", result.ExitFail},
		{coverage{covered: one, interrupted: true}, "interrupted", result.ExitInterrupted},
		{coverage{covered: one, findings: 1, interrupted: true}, "interrupted after 1 failure", result.ExitInterrupted},
	} {
		if verdict, code := c.coverage.verdict(), c.exitCode(); verdict != c.verdict || code != c.code {
			t.Errorf("%q with exit code %d, want %q with %d", verdict, code, c.verdict, c.code)
		}
	}
}

func TestVoidAttemptIsReportedAndFailsNothing(t *testing.T) {
	c, pass := newCoverage(nil), &result.SetVerdict{Verdict: result.Pass}
	void := record.Attempt{Verdict: "fail", Contention: 4, Found: []record.Found{{Title: "a lock stays"}}}
	c.add(schedule.Schedule{}, &record.Set{}, pass)
	c.add(schedule.Schedule{}, &record.Set{Earlier: []record.Attempt{void}}, pass)
	if c.retried != 1 || c.rows[0].Note != "" || !strings.Contains(c.rows[1].Note, "a lock stays") {
		t.Errorf("%d retried, with the rows %+v", c.retried, c.rows)
	}
	if code := c.exitCode(); code != result.ExitPass {
		t.Errorf("exit code %d", code)
	}
}

func TestSecondRunOfAnUnknownSetCounts(t *testing.T) {
	for second, want := range map[result.Verdict]int{result.Pass: result.ExitPass, result.Unknown: result.ExitUnknown} {
		c, s := newCoverage(nil), schedule.Schedule{Situation: "history 1", Kind: schedule.HistoryKind}
		for _, verdict := range []result.Verdict{result.Unknown, second} {
			c.add(s, &record.Set{}, &result.SetVerdict{Verdict: verdict, Checks: []result.Check{{Verdict: verdict}}})
			s.Again = true
		}
		if c.exitCode() != want || c.tried() != "1 random set" || c.retried+c.unknown != 1 {
			t.Errorf("then %s: exit code %d after %s: %+v", second, c.exitCode(), c.tried(), c.rows)
		}
	}
}
