package judge_test

import (
	"compress/gzip"
	"encoding/csv"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"paxbank/client/judge"
	"paxbank/client/judge/diagnosis"
	"paxbank/client/judge/examine"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// testdata/planted has a history for each planted bug of examples/node-bank, and for those of the server that
// make outside builds: of its failed sets, one for each cause. causes.csv lists what is true of each bug.
func planted(t *testing.T, visit func(bug string, truths []string, sets []record.Set)) {
	t.Helper()
	data, err := os.ReadFile("testdata/planted/causes.csv")
	if err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(strings.NewReader(string(data))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows[1:] {
		f, err := os.Open("testdata/planted/" + row[0] + ".jsonl.gz")
		if err != nil {
			t.Fatal(err)
		}
		z, err := gzip.NewReader(f)
		if err != nil {
			t.Fatal(err)
		}
		run, err := record.Read(z)
		if f.Close(); err != nil {
			t.Fatal(err)
		}
		visit(row[0], strings.Fields(row[1]), run.Sets)
	}
}

// A vague cause is tolerable, and a false one is not. Suspects must include a true one.
func TestFirstCauseIsTrueOfPlantedBugs(t *testing.T) {
	testenv.Long(t)
	var bugs []string
	planted(t, func(bug string, truths []string, sets []record.Set) {
		bugs = append(bugs, bug)
		control := *judgetest.RightRun(t, "(1, 2, 3)") // stands for the sets that have passed
		for _, v := range judge.Run(append(sets, control), nil)[:len(sets)] {
			if len(v.Causes) == 0 {
				t.Errorf("%s, set %d: %s without a cause", bug, v.Set, v.Verdict)
				continue
			}
			if bug == "node-bank.moves-without-balance" && judgetest.FalselyCertain(&v, nil) != 0 {
				t.Errorf("%s: a transfer is blamed for what a move has done", bug)
			}
			isTrue := func(name string) bool { return slices.Contains(truths, name) }
			c := v.Causes[0]
			if !isTrue(c.Name) && !slices.Contains(judgetest.Vague, c.Name) || c.Suspects != nil && !slices.ContainsFunc(c.Suspects, isTrue) {
				t.Errorf("%s, set %d: %s %v is not one of %v: %s", bug, v.Set, c.Name, c.Suspects, truths, c.Evidence)
			}
		}
	})
	for prefix, list := range map[string]struct{ file, names string }{
		"node-bank.": {"../../examples/node-bank/variants.csv", `(?m)^bug,([\w-]+),`},
		"server.":    {"../../server/sim/mutants/textbook.go", "(?s)textbook = strings.Fields\\(`(.*?)`"},
	} {
		data, err := os.ReadFile(list.file)
		matches := regexp.MustCompile(list.names).FindAllStringSubmatch(string(data), -1)
		if err != nil || matches == nil {
			t.Fatalf("no bugs in %s: %v", list.file, err)
		}
		for _, m := range matches {
			for name := range strings.FieldsSeq(m[1]) {
				if !slices.Contains(bugs, prefix+name) {
					t.Errorf("testdata/planted lacks %s%s", prefix, name)
				}
			}
		}
	}
}

func TestWordingChangesNoDiagnosis(t *testing.T) {
	testenv.Long(t)
	planted(t, func(bug string, _ []string, sets []record.Set) {
		j := examine.Set(&sets[0], nil, examine.HistorySteps)
		want := diagnosis.Of(j, nil).Causes
		for i := range j.Findings {
			f := &j.Findings[i]
			f.Wording, f.Wanted.Words, f.Seen.Words = finding.Wording{Message: finding.Say("reworded")}, nil, nil
		}
		if diff := cmp.Diff(want, diagnosis.Of(j, nil).Causes, cmpopts.IgnoreFields(result.Cause{}, "Evidence", "Rule")); diff != "" {
			t.Errorf("%s (-before +after):\n%s", bug, diff)
		}
	})
}
