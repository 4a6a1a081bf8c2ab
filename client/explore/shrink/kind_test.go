package shrink

import (
	"testing"

	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/internal/topology"
)

func failing(names ...string) *result.SetVerdict {
	v := &result.SetVerdict{}
	for _, name := range names {
		v.Checks = append(v.Checks, result.Check{Source: result.SourceInvariant, Check: name, Verdict: result.Fail})
	}
	return v
}

func TestTheKindOfTheStatementIsKept(t *testing.T) {
	faulty, plain := withRows(t, "Start(1, 2, 1); Kill(n1)"), withRows(t, "Start(1, 2, 1)")
	for kind, lock := range map[string]bool{"lock": true, "balance": false} {
		first := failing(result.CheckCleanEnd, "balance")
		first.Statements = []result.Statement{{Kind: kind, Rows: []result.Row{{Kind: "leader"}}}}
		s := shrinking{plan: &plan.Plan{}, set: plan.Set{Set: faulty}}
		s.failure, s.seen, _ = s.choose(first)
		for name, want := range map[string]bool{result.CheckCleanEnd: lock, "agreement": !lock} {
			if _, got := s.shows(plain, failing(name)); got != want {
				t.Errorf("%s shows a wrong %s: %v", name, kind, got)
			}
		}
		_, byFault := s.shows(faulty, first)
		_, byLoad := s.shows(plain, first)
		if !byFault || byLoad {
			t.Errorf("%s: a new leader counts with a fault: %v, without: %v", kind, byFault, byLoad)
		}
	}
}

func TestAStreamIsCutFromItsStatement(t *testing.T) {
	set := withRows(t, "Start(1, 2, 1)", "Start(2, 3, 1)", "Start(7, 8, 1)", "Kill(c1.leader)")
	v := &result.SetVerdict{
		Causes:     []result.Cause{{Line: 1, Items: []int64{2}}},
		Statements: []result.Statement{{Item: 8, Marks: []result.Mark{{Line: 3}}}},
	}
	if first := focusedStreams(set, v, topology.Default())[0]; textOf(first) != "Start(7, 8, 1);Kill(c1.leader);" {
		t.Error(textOf(first))
	}
}
