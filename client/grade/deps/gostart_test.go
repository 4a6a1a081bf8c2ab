package deps

import (
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

func TestGoRunCompilesNoDependency(t *testing.T) {
	testenv.Long(t)
	c := newClass(t)
	work, start := filepath.Join(t.TempDir(), "work"), []string{"go", "run", "-v", "main.go"}
	testenv.WriteFiles(t, work, files{"main.go": c.goProxy()["main.go"]})
	r := c.Request
	r.Fetch, r.Build, r.Start, r.Log = true, "go mod init bank; go mod tidy", strings.Join(start, " "), work+".log"
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	s, err := Open(t.Context(), r)
	must(err)
	must(s.Prepare(t.Context(), work))
	_, err = s.Run(t.Context(), sandbox.Step{Args: []string{"sh", "-ec", r.Build + "; chmod -R u+w ."}, Log: r.Log})
	must(err)
	must(s.Complete(t.Context()))
	must(s.Close())
	for _, isNode := range []bool{true, false} {
		policy, log := c.Policy, filepath.Join(t.TempDir(), "log")
		policy.Work, policy.WorkReadOnly = work, isNode
		s.Environment.Apply(&policy)
		_, err := sandbox.Execute(t.Context(), sandbox.Step{Policy: &policy, Args: start, Log: log, OwnNetwork: true})
		must(err)
		if got := testenv.ReadFile(t, log); got != "command-line-arguments\nanswer 43\n" {
			t.Errorf("as a node: %t. It has compiled and printed:\n%s%s", isNode, got, testenv.ReadFile(t, r.Log))
		}
	}
}

func TestNeedsOfAStart(t *testing.T) {
	work := t.TempDir()
	testenv.WriteFiles(t, work, files{"lab3/pom.xml": "", "client/a.py": "", "run.sh": "mvn -q exec:java -Dexec.args=$1"})
	for start, want := range (files{
		"start: python3 client/a.py\nnext: go": "python",
		"cd lab3 && sh ../run.sh 7":            "lab3/\nmvn exec:java",
		"java -cp lab3/target/classes Main":    "",
		"go run -race . 1; go run . 2":         "-race\ngo run",
	}) {
		if got, err := DemandsOf(work, "", start); strings.Join(got.Needs, "\n") != want {
			t.Errorf("%q needs %q, %v; want %q", start, got, err, want)
		}
	}
}
