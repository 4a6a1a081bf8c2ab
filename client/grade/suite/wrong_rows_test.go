package suite

import (
	"path/filepath"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

func TestWrongRowsAreNamedUnderTheRulesOfTheSuite(t *testing.T) {
	for semantics, want := range map[string][]string{"course": {":2:", ":3:"}, "strict": {":1:", ":2:", ":3:"}} {
		dir := t.TempDir()
		testenv.WriteFiles(t, dir, map[string]string{
			"suite.yaml":       "semantics: " + semantics + "\nsections: [{testset: lab.csv}]\n",
			"lab.csv":          "1,(1),[n1]\n2,\"(1, 2, 3)\"\n",
			"lab.expected.csv": "1,value,(1),10\n2,balance,1,8\n*,balance,2,10\n2,balance,2,13\n",
		})
		s, err := Read(filepath.Join(dir, "suite.yaml"))
		if err != nil {
			t.Fatal(err)
		}

		got := strings.Join(WrongRows(s), "\n")
		for _, line := range want {
			if !strings.Contains(got, "lab.expected.csv"+line) || strings.Count(got, "lab.expected.csv") != len(want) {
				t.Errorf("%s: want the lines %v in\n%s", semantics, want, got)
			}
		}
		if keepsLenientRows := strings.HasSuffix(got, "--update --semantics course"); keepsLenientRows != (semantics == "course") {
			t.Errorf("%s: the command has other rules:\n%s", semantics, got)
		}
	}
}

func TestTheCommandForStaleRowsHasTheRulesOfTheSuite(t *testing.T) {
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{
		"suite.yaml": "sections: [{testset: lab.csv}]\n", "lab.csv": "1,(1)\n", "lab.expected.csv": "1,value,(2),10\n",
	})
	if _, err := Read(filepath.Join(dir, "suite.yaml")); err == nil || !strings.Contains(err.Error(), "--update --semantics course") {
		t.Errorf("got %v", err)
	}
}

func TestRowsThatTheSectionsMakeWrong(t *testing.T) {
	for sections, want := range map[string]string{
		"{testset: lab.csv, sets: 2, course: {sets: kept}}":                              "leaves out earlier sets",
		"{testset: lab.csv, sets: 1, course: {sets: kept}}":                              "",
		"{testset: lab.csv, sets: 3, course: {sets: kept}}":                              "", // no earlier set touches its item
		"{name: A, testset: lab.csv, course: {sets: kept}}, {name: B, testset: lab.csv}": "B and A have different banks, but share lab.expected.csv",
	} {
		dir := t.TempDir()
		testenv.WriteFiles(t, dir, map[string]string{
			"suite.yaml":       "sections: [" + sections + "]\n",
			"lab.csv":          "1,\"(1, 2, 3)\"\n2,(1)\n3,(5)\n",
			"lab.expected.csv": "1,balance,1,7\n2,value,(1),7\n3,value,(5),10\n",
		})
		s, err := Read(filepath.Join(dir, "suite.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(WrongRows(s), "\n"); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", sections, got, want)
		}
	}
}
