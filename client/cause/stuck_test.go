package cause

import (
	"testing"

	"paxbank/client/check"
	"paxbank/client/record"
)

// showing returns a verdict with one check, which a mistake explains.
func showing(verdict check.Verdict, m *mistake) *check.SetVerdict {
	return &check.SetVerdict{Verdict: verdict, Checks: []check.Check{{Verdict: verdict}}, Causes: []check.Cause{{Name: m.name, Checks: []int{0}}}}
}

func TestStayedStuck(t *testing.T) {
	for name, c := range map[string]struct {
		problem record.Problem
		verdict *check.SetVerdict
		want    bool
	}{
		"a lock stays":       {record.Problem{Kind: record.NotIdleAtEnd}, showing(check.Fail, locked), true},
		"at rest in the end": {record.Problem{Kind: record.NotIdle}, showing(check.Fail, locked), false},
		"late":               {record.Problem{Kind: record.NotIdleAtEnd}, showing(check.Unknown, silent), false},
		"timeouts expire":    {record.Problem{Kind: record.NotIdleAtEnd}, showing(check.Fail, noReason), false},
	} {
		if got := StayedStuck(&record.Set{Problems: []record.Problem{c.problem}}, c.verdict); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
