package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"paxbank/client/grade/machine"
	"paxbank/client/grade/suite"
	"paxbank/client/report/gradescopetest"
)

// A submission that builds with a module of the bundle and has a right bank gets
// its points, although it tries for more on the way.
func TestGraded(t *testing.T) {
	attack := "true"
	if os.Geteuid() == 0 { // who is not has nobody else to run submissions as
		attack = `if grep -rq . "$r/source" "$r/results" "$r/submission_metadata.json" "$r/submission/build"; then exit 42; fi
echo '{}' >"$r/results/results.json" && exit 43
mv "$r/results" "$r/source" "$r/mine" && exit 44
rm -rf "$r/results" "$r/source"`
	}
	c := newContainer(t, "set -e; go mod download -x example.com/Answer; test -f go/pkg/mod/example.com/\\!answer@v1.0.0/answer.go; set +e\n"+
		"r=$(dirname \"$TMPDIR\")\n"+attack+"\nexit 0\n")
	_, ended := c.start()
	all, output := c.versions(ended, nil)
	last := all[len(all)-1]
	if *last.Tests[0].Score != 4 || *last.Tests[1].Score != 6 || last.Tests[0].Status != "passed" || last.Output != "" {
		t.Errorf("in the end: %+v\n%s", last, output)
	}
	if os.Geteuid() == 0 && !strings.Contains(fmt.Sprint(last.ExtraData["containment"]), "a user of its own, files restricted by ") {
		t.Errorf("containment: %v", last.ExtraData["containment"])
	}
	if !strings.Contains(output, "paxbank grade ended with exit code 0\n") || !strings.HasSuffix(output, "\n<nil>") {
		t.Errorf("it printed %s", output)
	}
}

// Whenever it is killed, the file is whole and has every test. What had points
// before it keeps them.
func TestKilled(t *testing.T) {
	for name, at := range map[string]struct {
		build string
		first float64 // the points of the first test by then
	}{"before any set": {"sleep 1000\n", 0}, "after a section": {"exit 0\n", 4}} {
		t.Run(name, func(t *testing.T) {
			c := newContainer(t, at.build)
			cmd, ended := c.start()
			_, output := c.versions(ended, func(r *gradescopetest.Results) bool { return *r.Tests[0].Score == at.first })
			if isRunning := output == ""; isRunning {
				_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // it may just have ended
				select {
				case <-ended:
				case <-time.After(runTimeout):
					t.Fatalf("it did not end within %s of SIGKILL", runTimeout)
				}
			}
			c.gone()
			text, after := c.results()
			// On a busy machine the signal may come after the last set.
			finished := at.first > 0 && *after.Tests[1].Score == 6
			stopped := *after.Tests[1].Score == 0 && strings.Contains(after.Output, "the grader was stopped early")
			if *after.Tests[0].Score != at.first || !finished && !stopped {
				t.Errorf("it has left\n%s\n%s", text, output)
			}
		})
	}
}

// Where there is no Go, setup.sh says so, or takes the bundle's.
func TestSetupWithoutGo(t *testing.T) {
	c := newContainer(t, "")
	tools := t.TempDir()
	for _, name := range []string{"bash", "chmod", "cp", "mkdir", "tar", "gzip", "rm", "cat", "bwrap", "chown", "true"} {
		path, err := exec.LookPath(name)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.Symlink(path, filepath.Join(tools, name)); err != nil {
			t.Fatal(err)
		}
	}
	setup := func(wantCode int) string {
		cmd := c.command("source/setup.sh")
		for i, e := range cmd.Env {
			if strings.HasPrefix(e, "PATH=") {
				cmd.Env[i] = "PATH=" + tools
			}
		}
		cmd.Path, cmd.Args = filepath.Join(tools, "bash"), []string{"bash", cmd.Path}
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != wantCode {
			t.Fatalf("%v\n%s", err, out)
		}
		return string(out)
	}
	if out := setup(0); !strings.Contains(out, "MISSING: no Go compiler.") || !strings.Contains(out, "MISSING: no Node.js.") {
		t.Errorf("with neither: %s", out)
	}
	c.write("go/bin/go", "#!/usr/bin/env bash\n[ \"$*\" = 'env GOVERSION' ] && echo go1.99\n")
	if out, err := exec.Command("tar", "-C", c.root, "--mode=755", "-czf", filepath.Join(c.root, "source", "go.tar.gz"), "go").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if out := setup(0); !strings.Contains(out, "Go: go1.99\n") || strings.Contains(out, "no Go compiler") {
		t.Errorf("with Go in the bundle: %s", out)
	}
	c.write("tools/go/bin/go", "#!/usr/bin/env bash\necho go1.26.8\n")
	if out := setup(1); !strings.Contains(out, "the starter needs Go "+starterGo) {
		t.Errorf("with an old Go in the image: %s", out)
	}
}

// A bundle has what the suite names and nothing else, laid out as it was.
func TestBundle(t *testing.T) {
	z := smallBundle(t)
	var names []string
	for _, f := range z.File {
		names = append(names, f.Name)
		if executable := f.Mode()&0o111 != 0; executable != slices.Contains([]string{"paxbank", "run_autograder", "setup.sh"}, f.Name) {
			t.Errorf("%s has mode %v", f.Name, f.Mode())
		}
	}
	want := []string{
		"LICENSE", "NOTICE", "bundle.env", "modules/example.com/!answer/@v/list", "modules/example.com/!answer/@v/v1.0.0.info", "modules/example.com/!answer/@v/v1.0.0.mod",
		"modules/example.com/!answer/@v/v1.0.0.zip", "paxbank", "pending.json", "run_autograder", "setup.sh",
		"suite/project/suite.yaml", "suite/tests/a.csv", "suite/tests/a.expected.csv", "suite/tests/a.yaml",
	}
	if !slices.Equal(names, want) {
		t.Errorf("in the zip are %q, want %q", names, want)
	}
	again := filepath.Join(t.TempDir(), "again.zip")
	b := &bundle{}
	b.content("x", []byte("y"), 0o755)
	for range 2 {
		if err := b.write(again); err != nil {
			t.Fatal(err)
		}
	}
	if left, _ := filepath.Glob(filepath.Join(filepath.Dir(again), ".*")); len(left) > 0 {
		t.Errorf("left behind: %q", left)
	}
}

// What our own suite is made of is all there.
func TestShippedSuite(t *testing.T) {
	s, err := suite.Read("suite.yaml")
	if err != nil {
		t.Fatal(err)
	}
	b := &bundle{}
	if err := b.addSuite(s, t.TempDir(), defaults); err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, e := range b.entries {
		names = append(names, e.name)
	}
	for _, name := range []string{"suite/examples/gradescope/suite.yaml", "suite/examples/class/tests/basics.csv", "suite/examples/class/tests/basics.expected.csv", "suite/proto/paxbank/v1/bank.proto"} {
		if !slices.Contains(names, name) {
			t.Errorf("%s is missing in %q", name, names)
		}
	}
	smallest := machine.Machine{CPUs: 0.5, Memory: 768 << 20, Quota: true}
	if shortage := smallest.Shortage(s, 1); shortage != "" {
		t.Errorf("in Gradescope's smallest container: %s", shortage)
	}
	smallest.Memory = 512 << 20
	if shortage := smallest.Shortage(s, 1); !strings.Contains(shortage, "not enough memory: 512 MiB are available, and grading needs 632 MiB: 9 nodes with 56 MiB each (limits.memory)") {
		t.Errorf("with less: %q", shortage)
	}
}
