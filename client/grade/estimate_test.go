package grade

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
)

// The estimate uses the durations of submissions that are already graded.
func TestEstimate(t *testing.T) {
	s, err := suite.Read(filepath.Join("..", "..", "examples", "class", "suite.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	o := Options{Suite: s, Dir: dir, Jobs: 1, Speed: machine.Reference, Submissions: []string{"a", "b", "c", "d", "e"}}
	fresh, err := o.Estimate()
	if err != nil || fresh.Left != 5 || fresh.Measured || fresh.Likely <= 0 || fresh.Most <= fresh.Likely {
		t.Errorf("%+v, %v", fresh, err)
	}
	for i, name := range []string{"a", "b", "c"} {
		resultDir := filepath.Join(dir, "submissions", name)
		if err := os.MkdirAll(resultDir, 0o755); err != nil {
			t.Fatal(err)
		}
		if err := store.Write((&score.Grade{Schema: score.Schema, Status: score.Graded, Seconds: float64(10 * (i + 1))}), resultDir); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		change func()
		want   string
	}{
		{func() {}, "5 submissions, 3 of them already graded: about 40 s (estimated from the others)"},
		{func() { o.Jobs = 2 }, "5 submissions, 3 of them already graded: about 20 s (estimated from the others)"},
		{func() { o.Again = true }, "5 submissions: about "},
		{func() { o.Again, o.Submissions = false, o.Submissions[:3] }, "3 submissions, 3 of them already graded"},
	} {
		c.change()
		if e, err := o.Estimate(); err != nil || !strings.HasPrefix(e.String(), c.want) {
			t.Errorf("%s, %v; want %s…", e, err, c.want)
		}
	}
}

func TestASlowMachineDoesNotProlongTheWaitsOfABank(t *testing.T) {
	s, err := suite.Read(filepath.Join("..", "..", "examples", "class", "suite.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	quick, quickBound := estimate(s, false, 1)
	slow, slowBound := estimate(s, false, 5)
	if (slow-5*buildEstimate != 2*(quick-buildEstimate)) || slowBound != 5*quickBound {
		t.Errorf("%s of at most %s become %s of %s", quick, quickBound, slow, slowBound)
	}
}

func TestABoundIsShownIfItHelpsToPlan(t *testing.T) {
	for most, want := range map[time.Duration]bool{2 * time.Hour: true, 200 * time.Hour: false} {
		text := Estimate{Submissions: 7, Left: 7, Likely: time.Hour, Most: most}.String()
		if strings.Contains(text, "at most") != want {
			t.Errorf("with a bound of %s: %s", most, text)
		}
	}
}

func TestFactorFollowsAnAssignedReference(t *testing.T) {
	usual := machine.Reference
	defer func() { machine.Reference = usual }()
	machine.Reference = machine.Speed{CPU: usual.CPU / 2, Sync: usual.Sync / 2, Call: usual.Call / 2}
	if got := usual.Factor(); got != 2 {
		t.Errorf("beside a reference that is twice as fast, the factor is %v", got)
	}
}
