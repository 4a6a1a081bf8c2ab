package grade

import (
	"strings"
	"testing"

	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/score"
	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
)

func TestOnlyAPassConfirms(t *testing.T) {
	for _, c := range []struct {
		repeat     []score.SetRun
		stoodStill bool
		want       result.Verdict
	}{
		{[]score.SetRun{{Set: 1, Verdict: result.Pass}}, false, result.Pass},
		{[]score.SetRun{{Set: 1, Verdict: result.Fail}}, false, result.Fail},
		{[]score.SetRun{{Set: 1, Verdict: result.Fail}}, true, result.Unknown},
		{[]score.SetRun{{Set: 1, Verdict: result.Unknown}}, false, result.Unknown},
		{nil, false, result.Unknown},
	} {
		run := &score.SectionRun{Sets: []score.SetRun{{Set: 1, Verdict: result.Pass, Score: 1}}}
		weighRepeat(run, 1, &score.SectionRun{Sets: c.repeat}, c.stoodStill)
		if set := run.Sets[0]; set.Verdict != c.want || (set.Score > 0) != (c.want == result.Pass) {
			t.Errorf("%+v: got %+v", c, set)
		}
	}
}

// pickyBank runs the first set of tests.csv at once. It ends if a line of that file matches PATTERN.
const pickyBank = `! grep -Eq 'PATTERN' tests.csv || { echo 'error: bad row'; exit 1; }
while printf 'bank> ' && read -r word item; do
	awk -F '[(), "]+' -v item="$item" '$1 == 2 { exit } { b += $4 * (($3 == item) - ($2 == item)) } END { print "n1: " 10 + b }' tests.csv
done`

func TestTheFileOfStaffCostsNoPoints(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	t.Parallel()
	k := newClass(t, "")
	gradetest.Write(t, k.dir, gradetest.Files{
		"suite.yaml": oneNode + "console: c.yaml\nsections: [{testset: a.csv}]\n",
		"a.csv":      "# Lab 3\n1,\"(1, 2, 3)\",[n1]\n,\"(3, 4, 1)\",\n,\"(5, 6, 2)\"\n",
		"c.yaml":     "start: sh bank.sh\ntestset: tests.csv\nfirst_set: runs\nprompt: 'bank> '\nask: ['show {item}']\nsettle: 100ms\n",
	})
	refusing := func(pattern string) string { return strings.Replace(pickyBank, "PATTERN", pattern, 1) }
	k.add("strict", gradetest.Files{"bank.sh": refusing(`^#|^$|"$`)})
	k.add("refuses", gradetest.Files{"bank.sh": refusing("5, 6"), "tests.csv": "1,\"(1, 2, 3)\",[S1]\n"})
	c := k.collect()
	expectGrade(t, c, "strict", 1, "")
	expectGrade(t, c, "refuses", -1, score.OddTestSet.Cause())
	expectGrade(t, c, "refuses", -1, "only its own has nodes such as S1")
	if page := testenv.ReadFile(t, c.Dir, gradebook.ClassPageFile); strings.Contains(page, score.NotSearched.Cause()) {
		t.Errorf("the page says that %s", score.NotSearched.Cause())
	}
}
