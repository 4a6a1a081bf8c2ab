package grade

import (
	"strings"
	"testing"

	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
	"paxbank/client/judge/result"
)

// A worker that exceeds its memory limit exits and reports the reason.
func TestWorkerMemory(t *testing.T) {
	t.Parallel()
	k := newClass(t, "  - {testset: basics.csv}\n")
	k.add("good", map[string]string{intake.ManifestFile: good})
	o := k.options()
	o.memory = 1 << 20 // less than any process uses
	c := k.grade(t.Context(), o)
	const want = "the grader's own process exceeded its limit of 1 MiB"
	if g := c.Grades[0]; g.Status != score.Broken || c.ExitCode() != result.ExitInternal || !strings.Contains(gradebook.Note(g), want) {
		t.Errorf("%s, %q, exit code %d; want %q", g.Status, gradebook.Note(g), c.ExitCode(), want)
	}
	if c = k.grade(t.Context(), k.options()); c.Grades[0].Status != score.Graded || gradetest.Points(c.Grades[0].Score) != 1 {
		t.Errorf("afterwards: %s, %q, %v points", c.Grades[0].Status, gradebook.Note(c.Grades[0]), gradetest.Points(c.Grades[0].Score))
	}
}
