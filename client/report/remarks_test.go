package report

import (
	"bytes"
	"strings"
	"testing"

	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// Remarks of checks that passed are printed, separately from the checks that did not pass.
func TestRemarks(t *testing.T) {
	v := &result.SetVerdict{Set: 4, Verdict: result.Pass, Score: 1, MaxScore: 1, Checks: []result.Check{
		{Source: result.SourceInvariant, Check: "claims", Target: "performance committed", Expected: "<=2", Actual: "2000", Verdict: result.Pass,
			Message: "the nodes together count 2000\x1b[31m", Remark: true},
		{Source: result.SourceInvariant, Check: "money", Target: "c1", Verdict: result.Pass, Message: "no remark"},
	}}
	var b bytes.Buffer
	if err := PrintChecks(&b, &record.Set{}, v, Options{}); err != nil {
		t.Fatal(err)
	}
	got := b.String()
	for _, want := range []string{"Remarks, which do not affect the verdict\n", "figures should match the client's (committed)\n", `count 2000\x1b[31m`, "1 of 1 points, 2 of 2 checks passed"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q does not contain %q", got, want)
		}
	}
	if strings.Contains(got, "no remark") || strings.Contains(got, "did not pass") {
		t.Errorf("too much is printed: %q", got)
	}
}
