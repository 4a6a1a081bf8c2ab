package judgetest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

// Course returns the sets of testsets/course.csv.
func Course(t *testing.T) (*testset.File, *topology.Topology) {
	t.Helper()
	path := filepath.Join(testenv.ModuleRoot(t), "testsets", "course.csv")
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	file, err := testset.Parse(path, data)
	if err != nil {
		t.Fatal(err)
	}
	top := topology.Default()
	for i := range file.Sets {
		if errs := file.Check(&file.Sets[i], top); len(errs) > 0 {
			t.Fatal(errs)
		}
	}
	return file, top
}

func Shown(v *result.SetVerdict) string {
	var out strings.Builder
	for _, c := range v.Causes {
		fmt.Fprintf(&out, "\n  %s: line %d %s %s (%d checks)", c.Name, c.Line, c.Command, c.Evidence, len(c.Checks))
		if c.Name == "other" {
			for _, i := range c.Checks {
				fmt.Fprintf(&out, "\n      %s %s %s: %s", v.Checks[i].Source, v.Checks[i].Check, v.Checks[i].Target, v.Checks[i].Message)
			}
		}
	}
	return out.String()
}
