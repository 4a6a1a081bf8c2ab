package cli

import (
	"strings"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/report"
)

func TestAFileThatWasNotRunKeepsTheStepFromPassing(t *testing.T) {
	passed := &report.Grade{Verdict: result.Pass, Sections: []report.Section{{Verdict: result.Pass}}}
	for want, grades := range map[string][]*report.Grade{"verdict=unknown": {passed}, "verdict=pass": {passed, passed}} {
		r := &runOfFiles{plans: []*plan.Plan{{Path: "a.csv"}, {Path: "b.csv"}}, grades: grades}
		var outputs strings.Builder
		if err := report.StepOutputs(&outputs, r.gradeOfAll()); err != nil || !strings.Contains(outputs.String(), want) {
			t.Errorf("want %s (%v):\n%s", want, err, &outputs)
		}
	}
}
