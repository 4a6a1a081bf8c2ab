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
