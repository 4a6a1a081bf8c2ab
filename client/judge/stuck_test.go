package judge

import (
	"testing"

	"paxbank/client/record"
)

// showing returns a verdict with one check, which a mistake explains.
func showing(verdict Verdict, mistake string) *SetVerdict {
	return &SetVerdict{Verdict: verdict, Checks: []Check{{Verdict: verdict}}, Causes: []Cause{{Name: mistake, Checks: []int{0}}}}
}

// delayed returns a verdict with one check, which a delay explains.
func delayed(verdict Verdict) *SetVerdict {
	return &SetVerdict{Verdict: verdict, Checks: []Check{{Verdict: verdict}}, DelayExplains: true}
}

func TestStayedStuck(t *testing.T) {
	for name, c := range map[string]struct {
		problem record.Problem
		verdict *SetVerdict
		want    bool
	}{
		"a lock stays":       {record.Problem{Kind: record.NotIdleAtEnd}, showing(Fail, "lock-not-released"), true},
		"at rest in the end": {record.Problem{Kind: record.NotIdle}, showing(Fail, "lock-not-released"), false},
		"late":               {record.Problem{Kind: record.NotIdleAtEnd}, delayed(Unknown), false},
		"timeouts expire":    {record.Problem{Kind: record.NotIdleAtEnd}, delayed(Fail), false},
	} {
		if got := StayedStuck(&record.Set{Problems: []record.Problem{c.problem}}, c.verdict); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
