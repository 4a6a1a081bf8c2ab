package grade

import (
	"fmt"
	"strings"
	"testing"

	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/score"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// votingClass has banks that need that many of their three nodes for a transfer.
func votingClass(t *testing.T, rules string, votes map[string]int) *class {
	testenv.Long(t)
	testenv.NeedLinux(t)
	t.Parallel()
	k := newClass(t, "")
	gradetest.Write(t, k.dir, gradetest.Files{
		"suite.yaml": "course: {bank: {clusters: 1, items: 9}" + rules + "}\nconsole: c.yaml\nsections: [{testset: a.csv}]\n",
		"a.csv":      "1,\"(5, 6, 2)\",\"[n1, n2, n3]\"\n",
		"c.yaml":     "servers: sh votes.sh node {number}\nstart: sh client.sh {testset}\nprompt: 'bank> '\nnext: go\nask: ['show {item}']\nsettle: 200ms\n",
	})
	for name, n := range votes {
		k.add(name, gradetest.Files{"votes.sh": testenv.ReadFile(t, "../e2e/consoles/testdata", "votes.sh"), "client.sh": fmt.Sprintf("exec sh votes.sh client \"$1\" %d\n", n)})
	}
	return k
}

func TestMajorityOnTheClassPage(t *testing.T) {
	k := votingClass(t, "", map[string]int{"replicated": 2, "script": 0})
	for _, grading := range []string{"first", "stored"} {
		c := k.collect()
		expectGrade(t, c, "replicated", 1, "")
		expectGrade(t, c, "script", -1, score.NoMajority.Cause())
		for name, want := range map[string]string{"replicated": record.MajorityShown, "script": record.MajorityNotNeeded} {
			if m := find(t, c, name).Majority; m == nil || m.Result != want {
				t.Errorf("%s grading of %s: got %+v, want %s", grading, name, m, want)
			}
		}
		top, table, _ := strings.Cut(testenv.ReadFile(t, c.Dir, gradebook.ClassPageFile), `<section id="sets">`)
		pointedOut := strings.Contains(top, ">script</a>") && strings.Contains(top, "item 1: n1: 7, n2: 7, n3: 7")
		if !pointedOut || strings.Contains(top, ">replicated</a>") || !strings.Contains(table, "stops when most servers are down") {
			t.Errorf("%s grading: the page is\n%s%s", grading, top, table)
		}
		if c.ExitCode() != result.ExitUnknown {
			t.Errorf("%s grading: exit code %d", grading, c.ExitCode())
		}
	}
}

func TestMajorityIsNotTriedWithLocalExecution(t *testing.T) {
	c := votingClass(t, ", execution: local", map[string]int{"script": 0}).collect()
	if m := find(t, c, "script").Majority; m == nil || m.Result != record.MajorityNotShown || !strings.Contains(m.Reason, "`execution: local`") {
		t.Errorf("got %+v", m)
	}
}

func TestBrokenMajorityAttemptCostsNothing(t *testing.T) {
	k := votingClass(t, "", map[string]int{"script": 0})
	// The worker fails from its second start on, which is the attempt.
	o := k.options()
	o.Worker = append([]string{"sh", "-c", `mkdir "$0" && exec "$@"`, t.TempDir() + "/once"}, o.Worker...)
	c := k.grade(t.Context(), o)
	expectGrade(t, c, "script", 1, "")
	if m := find(t, c, "script").Majority; m == nil || m.Result != record.MajorityNotShown || !strings.Contains(m.Reason, "the attempt failed") || c.ExitCode() != result.ExitPass {
		t.Errorf("got %+v and exit code %d", m, c.ExitCode())
	}
}
