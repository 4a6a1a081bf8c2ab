package suite

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

func TestSuitesThatOpenButDoNotRun(t *testing.T) {
	const recipe = "Traffic Sets,Seed,Restarts\n1,%d,no\n"
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{
		"shipped.csv": fmt.Sprintf(recipe, 1), "own.csv": fmt.Sprintf(recipe, 918273), "t.csv": "1,(1)\n", "none.csv": "1,(1),[]\n",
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
