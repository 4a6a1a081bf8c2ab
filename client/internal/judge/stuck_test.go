package judge

import (
	"testing"

	"paxbank/client/internal/judge/mistake"
	"paxbank/client/record"
)

// showing returns a verdict with one check, which a mistake explains.
func showing(verdict Verdict, m *mistake.Mistake) *SetVerdict {
	return &SetVerdict{Verdict: verdict, Checks: []Check{{Verdict: verdict}}, Causes: []Cause{{Name: m.Name, Checks: []int{0}}}}
}

func TestStayedStuck(t *testing.T) {
	for name, c := range map[string]struct {
		problem record.Problem
		verdict *SetVerdict
		want    bool
	}{
		"a lock stays":       {record.Problem{Kind: record.NotIdleAtEnd}, showing(Fail, mistake.Locked), true},
		"at rest in the end": {record.Problem{Kind: record.NotIdle}, showing(Fail, mistake.Locked), false},
		"late":               {record.Problem{Kind: record.NotIdleAtEnd}, showing(Unknown, mistake.Silent), false},
		"timeouts expire":    {record.Problem{Kind: record.NotIdleAtEnd}, showing(Fail, mistake.NoReason), false},
	} {
		if got := StayedStuck(&record.Set{Problems: []record.Problem{c.problem}}, c.verdict); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
