package explore

import (
	"testing"

	"paxbank/client/check"
	"paxbank/client/internal/schedule"
)

func TestVerdict(t *testing.T) {
	one := map[string]schedule.Schedule{"a situation": {}}
	for _, c := range []struct {
		coverage
		verdict string
		code    int
	}{
		{coverage{covered: one, missed: 3}, "no failure found", check.ExitPass},
		{coverage{missed: 3}, "unknown: no schedule reached its situation", check.ExitUnknown},
		{coverage{covered: one, unknown: 1}, "unknown: schedules.csv has the reasons", check.ExitUnknown},
		{coverage{covered: one, findings: 1}, "unknown: 1 failure did not happen again", check.ExitUnknown},
		{coverage{covered: one, findings: 2, confirmed: true}, "fail", check.ExitFail},
		{coverage{covered: one, interrupted: true}, "interrupted", check.ExitInterrupted},
		{coverage{covered: one, findings: 1, interrupted: true}, "interrupted after 1 failure", check.ExitInterrupted},
	} {
		if verdict, code := c.coverage.verdict(), c.exitCode(); verdict != c.verdict || code != c.code {
			t.Errorf("%q with exit code %d, want %q with %d", verdict, code, c.verdict, c.code)
		}
	}
}
