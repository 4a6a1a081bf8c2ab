package judge

import (
	"testing"

	"paxbank/client/record"
)

// showing returns a verdict with one check, which a mistake explains.
func showing(verdict Verdict, m *mistake) *SetVerdict {
	return &SetVerdict{Verdict: verdict, Checks: []Check{{Verdict: verdict}}, Causes: []Cause{{Name: m.name, Checks: []int{0}}}}
}

func TestStayedStuck(t *testing.T) {
	for name, c := range map[string]struct {
		problem record.Problem
		verdict *SetVerdict
		want    bool
	}{
		"a lock stays":       {record.Problem{Kind: record.NotIdleAtEnd}, showing(Fail, locked), true},
		"at rest in the end": {record.Problem{Kind: record.NotIdle}, showing(Fail, locked), false},
		"late":               {record.Problem{Kind: record.NotIdleAtEnd}, showing(Unknown, silent), false},
		"timeouts expire":    {record.Problem{Kind: record.NotIdleAtEnd}, showing(Fail, noReason), false},
	} {
		if got := StayedStuck(&record.Set{Problems: []record.Problem{c.problem}}, c.verdict); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
