package judge_test

import (
	"strings"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
	"paxbank/internal/topology"
)

// A bank that serves the levels wrongly, and what is said of it.
func TestLevels(t *testing.T) {
	const csv = "1,\"(1, 2, 4)\"\n,\"(1, session)\"\n,F(n5)\n,F(n6)\n,\"(1, eventual)\"\n,\"(2, 3001, 3)\"\n,\"(2, eventual)\"\n,\"(1, session)\"\n,F(n2)\n,F(n3)\n,\"(1, eventual)\"\n"
	file, err := testset.Parse("t.csv", []byte(csv))
	if err != nil {
		t.Fatal(err)
	}
	top := topology.Default()
	if errs := file.Check(&file.Sets[0], top); len(errs) > 0 {
		t.Fatal(errs)
	}
	for mistake, evidence := range map[string]string{
		"":                            "",
		"session-misses-own-transfer": "n3 returned 10, but line 1 (1, 2, 4) left 6",
		"read-went-backwards":         "n3 returned 10, but line 1 (1, 2, 4) left 6",
		"outdated-replica":            "n3 returned 10, but line 1 (1, 2, 4) left 6",
		"read-of-uncommitted":         "n3 returned 11, but line 1 (1, 2, 4) left 14",
		"eventual-read-refused":       "unavailable, but n1 of c1 is live",
	} {
		b := &judgetest.Bank{T: t, Top: top, Mistakes: []string{mistake}, Fault: "pause"}
		r := b.Run(&file.Sets[0], nil)
		for _, semantics := range []string{"strict", "course"} {
			r.Semantics = semantics
			v := judge.Judge(r, nil)
			if mistake == "" {
				if v.Verdict != result.Pass {
					t.Errorf("%+v", v.Checks)
				}
				continue
			}
			if len(v.Causes) != 1 || v.Causes[0].Name != mistake || !strings.Contains(v.Causes[0].Evidence, evidence) {
				t.Errorf("%s, %s:%s", mistake, semantics, judgetest.Shown(&v))
			}
		}
	}
}
