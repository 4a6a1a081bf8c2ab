package grade

import (
	"strings"
	"testing"

	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
)

func TestOneTestEndsAtItsFirstFailure(t *testing.T) {
	t.Parallel()
	k := newClass(t, "  - {name: A, testset: basics.csv, one_test: true, points: 8}\n")
	k.add("ann", map[string]string{intake.ManifestFile: good})
	right := gradetest.Basics["basics.expected.csv"]
	gradetest.Write(t, k.dir, gradetest.Files{"basics.expected.csv": strings.Replace(right, ",13,", ",14,", 1)})
	g := k.grade(t.Context(), k.options()).Grades[0]
	if r := g.Sections[0]; gradetest.Points(g.Score) != 0 || r.Sets[1].Note != score.AfterFailure {
		t.Fatalf("%v points; sets: %+v", gradetest.Points(g.Score), r.Sets)
	}

	// Once staff have corrected the row, the set that never ran is neither lost nor earned.
	gradetest.Write(t, k.dir, gradetest.Basics)
	if g = k.grade(t.Context(), k.options()).Grades[0]; g.Score != nil {
		t.Errorf("%v points without set 2", *g.Score)
	}
	again := k.options()
	again.Again = true
	if g = k.grade(t.Context(), again).Grades[0]; gradetest.Points(g.Score) != 8 {
		t.Errorf("%v points after another run", gradetest.Points(g.Score))
	}
}
