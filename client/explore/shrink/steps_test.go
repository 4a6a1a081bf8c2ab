package shrink

import (
	"path/filepath"
	"testing"

	"paxbank/client/explore/form"
	"paxbank/client/input/plan"
	"paxbank/internal/testenv"
)

// A bank that has passed a step is told to explore with sets like those of the step.
func TestTheStepsCanBeCopied(t *testing.T) {
	testenv.Long(t)
	const shipped = "../../../testsets/"
	paths, _ := filepath.Glob(shipped + "steps/*.csv")
	for _, path := range append(paths, shipped+"course.csv") {
		p, err := new(plan.Options).Read(path)
		if err != nil {
			t.Fatal(err)
		}
		f, err := form.OfPlan(p, plan.Options{})
		if err != nil {
			t.Fatal(err)
		}

		sets, err := f.Draw(1, 1, 100)
		if err == nil {
			_, err = f.Write(filepath.Join(t.TempDir(), "like.csv"), sets)
		}
		if err != nil {
			t.Error(err)
		}
	}
}
