package harness

import (
	"strings"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/report"
)

func TestTablesShowTheirPointOfTheSet(t *testing.T) {
	res, _ := busyRun(t, "1,(1,2,3)\n,PrintBalance(1)\n,(1,2,4)\n,PrintBalance(1)\n", 0, func(*plan.Plan, *Options) {})
	var out strings.Builder
	if err := report.PrintSet(&out, &history(t, res.Dir).Sets[0], &res.Verdicts[0], report.Options{}); err != nil {
		t.Fatal(err)
	}
	const want = "line 2: PrintBalance(1)\nn1 : 7, n2 : 7, n3 : 7\n\nline 4: PrintBalance(1)\nn1 : 3, n2 : 3, n3 : 3\n"
	if res.Verdicts[0].Verdict != result.Pass || !strings.Contains(out.String(), want) {
		t.Error(out.String())
	}
}
