package grade

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"paxbank/client/grade/gradetest"
	"paxbank/client/record"
	"paxbank/client/support/load"
	"paxbank/internal/testenv"
)

func TestConsolesAreGradedSideBySide(t *testing.T) {
	needSandbox(t)
	k := votingClass(t, "", map[string]int{"right": 2, "other": 2})
	gradetest.Write(t, k.dir, gradetest.Files{"a.csv": "1,\"(5, 6, 2)\",\"[n1, n2, n3]\"\n2,\"(7, 8, 3)\",\"[n1, n2, n3]\"\n"})
	o := k.options()
	if !load.Measurable() {
		testenv.Unsupported(t, "submissions cannot run side by side here")
	}
	var together atomic.Bool
	o.Jobs, o.MoreJobs, o.Overlap, o.Machine.CPUs = 1, true, true, 1
	o.admit, o.admitLater = context.Cause, context.Cause
	o.Progress = func(text string) {
		if strings.Contains(text, "right: ") && strings.Contains(text, "other: ") {
			together.Store(true)
		}
	}
	c := k.grade(t.Context(), o)
	for _, name := range []string{"right", "other"} {
		if expectGrade(t, c, name, 1, ""); find(t, c, name).Majority.Result != record.MajorityShown {
			t.Errorf("%s: %+v", name, find(t, c, name).Majority)
		}
	}
	if !together.Load() {
		t.Error("one was graded after the other")
	}
}
