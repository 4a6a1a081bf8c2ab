package operator

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

const laptop = "/Users/paxbank test"

// startReading starts a program that shows its prompt if it finds the test set at a path.
func startReading(t *testing.T, path string, mode sandbox.Mode) error {
	o := inProject(t, fmt.Sprintf("{start: sh p.sh, prompt: found, testset: '%s'}", path), map[string]string{
		"p.sh": fmt.Sprintf("grep -q '(1, 2, 3)' '%s' && echo found && read line", path),
	})
	o.TestSet, o.Sandbox.Mode = []byte(transcriptSets), mode
	if mode != sandbox.None && o.Sandbox.Check(true) != nil {
		testenv.Unsupported(t, "it needs a sandbox with its own files")
	}

	s, err := Start(t.Context(), o)
	if _, outside := os.Stat(laptop); !errors.Is(outside, fs.ErrNotExist) {
		t.Errorf("%s exists outside the sandbox", laptop)
	}
	if s != nil {
		err = errors.Join(err, s.Close())
	}
	return err
}

func TestAbsolutePathOfTheTestSetExistsInTheSandbox(t *testing.T) {
	t.Parallel()
	for _, path := range []string{laptop + "/Lab 3/t.csv", "/tmp/lab/t.csv"} {
		if err := startReading(t, path, sandbox.Required); err != nil {
			t.Errorf("%s: %v", path, err)
		}
	}
	for _, path := range []string{"/usr/bin/t.csv", sandbox.WorkDir + "/t.csv", "/etc/t.csv", "/tmp", "/"} {
		err := startReading(t, path, sandbox.Required)
		_, blamesMachine := errors.AsType[*sandbox.Error](err)
		_, blamesField := errors.AsType[*fieldError](err)
		if blamesMachine || !blamesField || !strings.Contains(fmt.Sprint(err), "the sandbox itself uses") {
			t.Errorf("%s: got %v", path, err)
		}
	}
}

func TestAbsolutePathOfTheTestSetNeedsASandbox(t *testing.T) {
	t.Parallel()
	if err := startReading(t, laptop+"/t.csv", sandbox.None); !strings.Contains(fmt.Sprint(err), "needs a sandbox") {
		t.Errorf("got %v", err)
	}
}

func TestOnlyTheProgramsOwnWritesAreNewFiles(t *testing.T) {
	project, copied := t.TempDir(), t.TempDir()
	w := workspace{options: &Options{Project: project}, policy: &sandbox.Policy{Work: copied}, copyParent: copied}
	save := func(dir string, second int64) {
		path := filepath.Join(dir, "console.yaml.draft")
		if err := errors.Join(os.WriteFile(path, nil, 0o644), os.Chtimes(path, time.Time{}, time.Unix(second, 0))); err != nil {
			t.Fatal(err)
		}
	}
	save(copied, 100)
	if save(project, 200); w.hasNewFiles() {
		t.Error("a file that was saved in the original counts")
	}
	if save(copied, 300); !w.hasNewFiles() {
		t.Error("a file that was saved in the copy does not count")
	}
}
