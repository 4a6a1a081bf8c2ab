package judge_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
	"paxbank/client/judge/statement"
)

var update = flag.Bool("update", false, "rewrite the explanations of the scenarios")

// explanationFollows divides a scenario: its run stands before this line, and the explanation of its last set after it.
const explanationFollows = "-- explanation --\n"

// Each file in diagnosis/testdata describes a run, with one step on each line. See scenario.step for the steps.
func TestDiagnosisScenarios(t *testing.T) {
	for _, path := range scenarioFiles(t) {
		t.Run(filepath.Base(path), func(t *testing.T) {
			steps, want := readScenario(t, path)
			sets := judgetest.PlayScenario(t, steps)
			verdicts := judge.Run(sets, nil)
			if !reflect.DeepEqual(sets, judgetest.PlayScenario(t, steps)) {
				t.Error("the diagnosis has changed the record")
			}

			got := explanationText(&verdicts[len(verdicts)-1])
			if *update {
				want = got
				if err := os.WriteFile(path, []byte(steps+explanationFollows+got), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// scenarioFiles returns the paths of all scenarios.
func scenarioFiles(t *testing.T) []string {
	paths, err := filepath.Glob("diagnosis/testdata/*.txt")
	if err != nil || len(paths) == 0 {
		t.Fatalf("%d scenarios: %v", len(paths), err)
	}
	return paths
}

// readScenario returns the two parts of a scenario's file.
func readScenario(t *testing.T, path string) (steps, explanation string) {
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	steps, explanation, _ = strings.Cut(string(data), explanationFollows)
	return steps, explanation
}

// explanationText returns the causes of a verdict and its first statement, as the screen has them.
func explanationText(v *result.SetVerdict) string {
	var text strings.Builder
	fmt.Fprintf(&text, "verdict: %s\n", v.Verdict)
	for _, c := range v.Causes {
		fmt.Fprintf(&text, "%s: %s\n  ", c.Name, c.Title)
		if c.Line > 0 {
			fmt.Fprintf(&text, "line %d %s: ", c.Line, c.Command)
		}
		fmt.Fprintln(&text, c.Evidence)
	}
	if judge.NeedsSetsBefore(v) {
		fmt.Fprintln(&text, "to repeat it, run the sets before too")
	}
	if v.Statements == nil {
		return text.String()
	}

	s := &v.Statements[0]
	fmt.Fprintf(&text, "\n%s\n", s.Title)
	for _, r := range statement.Fold(s.Rows) {
		sign, balance := " ", ""
		if r.Marked {
			sign = ">"
		} else if r.Wrong {
			sign = "!"
		}
		if r.Balance != nil {
			balance = strconv.FormatInt(*r.Balance, 10)
		}
		fmt.Fprintf(&text, "  %s %3s  %s\n", sign, balance, r.Text)
	}
	fmt.Fprintf(&text, "  %s\n", strings.Join(s.Notes, "\n  "))
	return text.String()
}
