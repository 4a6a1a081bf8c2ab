package report

import (
	"bytes"
	"strings"
	"testing"

	"paxbank/client/check"
	"paxbank/client/record"
)

// Remarks of checks that passed are printed, separately from the checks that did not pass.
func TestRemarks(t *testing.T) {
	v := &check.SetVerdict{Set: 4, Verdict: check.Pass, Score: 1, MaxScore: 1, Checks: []check.Check{
		{Source: check.SourceInvariant, Check: "claims", Target: "performance committed", Expected: "<=2", Actual: "2000", Verdict: check.Pass,
			Message: "the nodes together count 2000\x1b[31m", Remark: true},
		{Source: check.SourceInvariant, Check: "money", Target: "c1", Verdict: check.Pass, Message: "no remark"},
	}}
	var b bytes.Buffer
	if err := PrintChecks(&b, &record.Set{}, v, Options{}); err != nil {
		t.Fatal(err)
	}
	got := b.String()
	for _, want := range []string{"Remarks\n", "claims performance committed: expected <=2, got 2000; this does not affect the verdict\n", `count 2000\x1b[31m`, "1 of 1 points, 2 of 2 checks passed"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q does not contain %q", got, want)
		}
	}
	if strings.Contains(got, "no remark") || strings.Contains(got, "did not pass") {
		t.Errorf("too much is printed: %q", got)
	}
}
