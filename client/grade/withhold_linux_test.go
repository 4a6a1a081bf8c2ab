package grade

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/reference"
	"paxbank/client/grade/score"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

// courseInPath returns a class whose directory has a bin in PATH, with the reference server in it.
func courseInPath(t *testing.T) *class {
	needSandbox(t)
	k := newClass(t, "")
	k.dir, _ = filepath.EvalSymlinks(k.dir)
	gradetest.Write(t, k.dir, gradetest.Files{
		"suite.yaml": oneNode + "provide: {server: bin/renamed}\ntools: [tools]\nsections: [{testset: a.csv}]\n", "a.csv": "1,\"(1, 2, 3)\",\n",
		"lib/granted": "library\n", "tools/granted": "tool\n", "bin/README": "",
	})
	testenv.Install(t, "server", filepath.Join(k.dir, "bin/renamed"))
	t.Setenv("PATH", filepath.Join(k.dir, "bin")+":"+os.Getenv("PATH"))
	return k
}

func TestSolutionsAreOutOfReach(t *testing.T) {
	k := courseInPath(t)
	secrets := gradetest.Files{"handed in/ann/main.go": "secret", "tools/late/bob/main.go": "secret", "notes.txt": "secret"}
	for _, name := range reference.ServerPackages {
		secrets["tools/src/bank"+name+"a.go"] = "secret"
	}
	gradetest.Write(t, k.dir, secrets)
	script := fmt.Sprintf("cd '%s'; cat lib/granted tools/granted; head -c 4 bin/renamed\n", k.dir)
	for name := range secrets {
		script += "cat '" + name + "'\n"
	}
	k.add("reads", gradetest.Files{intake.ManifestFile: "build: sh read.sh\n" + good, "read.sh": script + "true"})
	k.add("installed", gradetest.Files{intake.ManifestFile: strings.Replace(good, "./server", "renamed", 1)})
	k.add("behind a script", gradetest.Files{intake.ManifestFile: strings.Replace(good, "server", "start", 1), "start": "#!/bin/sh\nexec ./server \"$@\"\n"})
	k.add("own", gradetest.Files{intake.ManifestFile: strings.Replace(good, "./server", "false", 1)})
	k.add("../tools/late/cy", gradetest.Files{"README": ""})
	c := k.grade(t.Context(), k.options())
	log := testenv.ReadFile(t, c.Dir, "submissions/reads/build.log")
	if !strings.HasPrefix(log, "library\ntool\n") || strings.Contains(log, "secret") || strings.Contains(log, "ELF") {
		t.Errorf("the build read:\n%s", log)
	}
	expectGrade(t, c, "reads", 1, "")
	expectGrade(t, c, "installed", 0, "cannot be started")
	for name, want := range map[string]bool{"reads": true, "installed": true, "behind a script": true, "own": false} {
		if got := gradebook.Attention(find(t, c, name)); (got.Reason == score.ReferenceNode) != want {
			t.Errorf("%s: %q", name, got.Cause)
		}
	}
}

func TestSubmissionsAmongToolsAreRefused(t *testing.T) {
	k := courseInPath(t)
	k.add("../tools/ann", gradetest.Files{"README": ""})
	o := k.options()
	if c, err := Run(t.Context(), o); c != nil || err == nil || !strings.Contains(err.Error(), "programs need "+k.dir+"/tools") {
		t.Errorf("error %v", err)
	}
	var notes string
	o.Sandbox, o.Note = sandbox.Permissions, func(format string, args ...any) { notes += fmt.Sprintf(format, args...) }
	if k.grade(t.Context(), o); !strings.Contains(notes, "warning: submissions could read") {
		t.Errorf("it said %q", notes)
	}
}
