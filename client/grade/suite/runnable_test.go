package suite

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

func TestSuitesThatOpenButDoNotRun(t *testing.T) {
	const recipe = "Traffic Sets,Seed,Restarts\n1,%d,no\n"
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{
		"shipped.csv": fmt.Sprintf(recipe, 1), "own.csv": fmt.Sprintf(recipe, 918273), "t.csv": "1,(1)\n", "none.csv": "1,(1),[]\n",
		"lab.csv": "1,(1)\n", "lab_expected.csv": "1,balance,1,10,1\n",
	})
	for sections, want := range map[string]string{
		"{explore: {schedules: 1}}":                                 "<nil>",
		"{explore: {schedules: 1}, commands: hidden}":               "such as `seed: ",
		"{explore: {schedules: 1, seed: 1}, visibility: hidden}":    "such as `seed: ",
		"{explore: {schedules: 1, seed: 918273}, commands: hidden}": "<nil>",
		"{testset: shipped.csv}":                                    "<nil>",
		"{testset: shipped.csv, visibility: after_due_date}":        "a copy of shipped.csv",
		"{testset: own.csv, commands: hidden}":                      "<nil>",
		"{testset: t.csv, commands: hidden}":                        "<nil>",
		"{testset: lab.csv}":                                        "lab_expected.csv",
		"{testset: none.csv}":                                       "could mean no node or all",

		"{name: A, testset: own.csv}, {name: B, testset: own.csv, commands: hidden}": "section B is hidden",
	} {
		testenv.WriteFiles(t, dir, map[string]string{"suite.yaml": "sections: [" + sections + "]"})
		s, err := Read(filepath.Join(dir, "suite.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(s.CheckRunnable()); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %q", sections, got, want)
		}
	}
}

func TestPointsForASpeedThatCannotBeMeasuredAreRefused(t *testing.T) {
	const console = "console: c.yaml\n"
	for _, c := range []struct{ suite, row, want string }{
		{"", "1,p50,,<=1s,1", "<nil>"},
		{"", "1,p50,read,<=1s,1", "the set has no read"},
		{console, "1,p50,,<=1s,1", "a console does not show"},
		{console, "1,p50,,<=1s,0", "<nil>"},
		{console, "1,outcome,*,committed,1", "<nil>"},
	} {
		dir := t.TempDir()
		testenv.WriteFiles(t, dir, map[string]string{
			"suite.yaml": c.suite + "sections: [{testset: t.csv}]", "c.yaml": "start: x\nask: [db]\n",
			"t.csv": "1,\"(1, 2, 3)\"\n", "t.expected.csv": c.row + "\n",
		})
		s, err := Read(filepath.Join(dir, "suite.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(s.CheckRunnable()); !strings.Contains(got, c.want) {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestCheckWarnsIfNoSetChangesABalance(t *testing.T) {
	const cancelling = "1,\"(1, 2, 3)\"\n,\"(2, 1, 3)\"\n"
	for sets, warns := range map[string]bool{cancelling: true, cancelling + "2,\"(1, 2, 3)\"\n": false} {
		dir := t.TempDir()
		testenv.WriteFiles(t, dir, map[string]string{"suite.yaml": "sections: [{testset: t.csv}]", "t.csv": sets})
		s, err := Read(filepath.Join(dir, "suite.yaml"))
		if err != nil || slices.Contains(Advice(s), noChange) != warns {
			t.Errorf("%q: %q, %v", sets, Advice(s), err)
		}
	}
}
