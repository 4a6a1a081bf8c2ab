package grade

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
)

func TestFailedBuildsNeedALook(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	t.Parallel()
	k := newClass(t, "")
	gradetest.Write(t, k.dir, gradetest.Files{
		"suite.yaml": oneNode + "provide: {server: " + k.server + ", staff.sh: staff.sh}\noverrides: scores.yaml\nsections: [{testset: a.csv}]\n",
		"a.csv":      "1,\"(1, 2, 3)\",\n", "scores.yaml": "", "staff.sh": "if then\n",
	})
	builds := func(name, script string) {
		k.add(name, gradetest.Files{intake.ManifestFile: "build: sh b.sh\n" + good, "b.sh": script})
	}
	builds("ann", "seq 1000; echo no licence after 3s; exit 1")
	builds("bob", "echo no licence after 4s; exit 2")
	builds("cy", "echo no licence after 5s; exit 2")
	builds("other", "echo the moon is full; exit 1")
	builds("silent", "false")
	builds("provided", "sh staff.sh")
	builds("generated", "echo 'if then' >b.sh; exec sh b.sh")
	k.add("sources", gradetest.Files{intake.ManifestFile: "build: source env.sh && test $READY\n" + good, "env.sh": "READY=1"})
	k.add("sources in scripts", gradetest.Files{
		intake.ManifestFile: "build: sh b.sh\n" + good, "b.sh": "set -e; source env.sh; ./c.sh; sh c.sh; make", "c.sh": "#!/bin/sh -e\nlist=(a b)",
		"Makefile": "all:\n\tsource env.sh && true", "env.sh": "READY=1",
	})
	builds("unbalanced", "#!/bin/sh\necho a(\n")
	c := k.grade(t.Context(), k.options())
	expectGrade(t, c, "sources in scripts", 1, "")
	expectGrade(t, c, "unbalanced", 0, "yntax error")
	expectGrade(t, c, "ann", -1, "exit status 1; no licence after 3s")
	expectGrade(t, c, "silent", 0, "did not build")
	expectGrade(t, c, "provided", -1, "yntax error")
	expectGrade(t, c, "generated", -1, "yntax error")
	expectGrade(t, c, "sources", 1, "")
	group := find(t, c, "bob").BuildFailure().Group
	if page := testenv.ReadFile(t, c.Dir, gradebook.ClassPageFile); !strings.Contains(page, group+"</code> (3)") || !strings.Contains(page, group+": {score: 0, reason: WHY}") {
		t.Errorf("the page has no group of three:\n%s", page)
	}

	gradetest.Write(t, k.dir, gradetest.Files{"scores.yaml": group + ": {score: 0, reason: forbidden tool}\ncy: {score: 1, reason: allowed}\n"})
	stored := k.options()
	stored.Submissions = nil
	for _, o := range []Options{stored, k.options()} {
		c = k.grade(t.Context(), o)
		expectGrade(t, c, "ann", 0, "forbidden tool")
		expectGrade(t, c, "bob", 0, "forbidden tool")
		expectGrade(t, c, "cy", 1, "allowed")
		expectGrade(t, c, "other", -1, "the moon is full")
	}
	builds("bob", "true")
	k.submissions = k.submissions[1:2]
	expectGrade(t, k.grade(t.Context(), k.options()), "bob", 1, "")
}

// It has a class of its own, since on a busy machine other builds would miss so short a limit too.
func TestEndlessBuild(t *testing.T) {
	t.Parallel()
	k := newClass(t, "  - {testset: basics.csv}\n")
	k.add("ann", gradetest.Files{intake.ManifestFile: "build: sleep 1000\n" + good})
	o := k.options()
	o.Suite.Limits.Build = time.Second
	c := k.grade(t.Context(), o)
	expectGrade(t, c, "ann", 0, "it did not build: killed: not finished after")
	expectGrade(t, c, "ann", 0, "limits.build")
	if g := c.Grades[0]; g.Status != score.Failed || c.ExitCode() != result.ExitPass {
		t.Errorf("%s, exit code %d", g.Status, c.ExitCode())
	}
}

func TestFieldsAboutBuilds(t *testing.T) {
	for field, valid := range map[string]bool{
		"python_packages: [grpcio, 'numpy>=2']": true, "python_packages: ['-i https://example.com']": false,
		"python_packages: [./lib]": false, "python_packages: [{a: b}]": false,
		"downloads: [https://example.com/tools/]": true, "downloads: [example.com]": false,
		"downloads: ['https://example.com/a?b']": false, "downloads: [file:///etc]": false,
		"versions: {python: 3.10, java: 17}": true, "versions: {python: 3}": false, "versions: {cobol: 85}": false,
		"versions: {java: new}": false, "versions: [17]": false, "failed_builds: zero": true, "failed_builds: 0": false,
	} {
		dir := t.TempDir()
		gradetest.Write(t, dir, gradetest.Files{"suite.yaml": field + "\nsections: [{testset: a.csv}]", "a.csv": "1,\"(1, 2, 3)\",\n"})
		if _, err := suite.Read(dir + "/suite.yaml"); (err == nil) != valid {
			t.Errorf("%s: %v", field, err)
		}
	}
}

// The interpreter here is a script, which knows no syntax at all.
func TestSyntaxErrorsNeedASettledVersion(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	tools := t.TempDir()
	gradetest.Write(t, tools, gradetest.Files{"python3": `#!/bin/sh
test "$1" = --version && exec echo Python 3.10.4
printf '  File "node.py", line 1\nSyntaxError: invalid syntax\n'; exit 1`})
	testenv.Run(t, tools, "chmod", "a+rx", "python3", ".", "..")
	t.Setenv("PATH", tools+":"+os.Getenv("PATH"))
	for field, want := range map[string]float64{"": -1, "versions: {python: 3.1}": -1, "versions: {python: 3.10}": 0, "failed_builds: zero": 0} {
		k := newClass(t, "")
		gradetest.Write(t, k.dir, gradetest.Files{"suite.yaml": oneNode + field + "\nsections: [{testset: a.csv}]\n", "a.csv": "1,\"(1, 2, 3)\",\n"})
		k.add("build", gradetest.Files{intake.ManifestFile: "build: python3 -m py_compile node.py\n" + good, "node.py": "type X = int\n"})
		k.add("start", gradetest.Files{intake.ManifestFile: "node: python3 node.py {id} {listen} {data}\n", "node.py": "type X = int\n"})
		c := k.grade(t.Context(), k.options())
		note := ""
		if want < 0 {
			note = "Python 3.10.4"
		}
		expectGrade(t, c, "build", want, note)
		expectGrade(t, c, "start", want, note)
	}
}

func TestBuildsDownloadThroughTheProxy(t *testing.T) {
	needSandbox(t)
	testenv.Need(t, "curl")
	t.Parallel()
	k := newClass(t, "")
	var requests, newest atomic.Int64
	registry := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1); path.Base(r.URL.Path) == "absent" {
			http.NotFound(w, r)
			return
		}
		fmt.Fprint(w, newest.Load())
	}))
	defer registry.Close()
	gradetest.Write(t, k.dir, gradetest.Files{
		"suite.yaml": oneNode + provideServer(t) + "downloads: [" + registry.URL + "/files/]\nfailed_builds: zero\nsections: [{testset: a.csv}]\n",
		"a.csv":      "1,\"(1, 2, 3)\",\n",
	})
	// None says why it fails, and none works twice in one directory.
	builds := func(name, url, want string) {
		k.add(name, gradetest.Files{intake.ManifestFile: "build: sh b.sh\n" + good, "b.sh": "mkdir out && test x$(curl -fs " + registry.URL + url + ") = x" + want})
	}
	builds("ann", "/files/", "0")
	builds("elsewhere", "/private", "0")
	builds("unknown", "/files/absent", "0")
	k.add("careless", gradetest.Files{intake.ManifestFile: "build: curl -fs " + registry.URL + "/private; true\nnode: false {id} {listen} {data}\n"})
	builds("wrong", "/files/", "7")
	o := k.options()
	o.Dependencies, o.Fetch, o.FetchOnly = filepath.Join(k.dir, "store"), true, true
	k.grade(t.Context(), o)

	builds("late", "/files/", "1")
	newest.Store(1)
	requests.Store(0)
	offline := k.options()
	offline.Dependencies = o.Dependencies
	c := k.grade(t.Context(), offline)
	expectGrade(t, c, "ann", 1, "")
	expectGrade(t, c, "wrong", 0, "did not build")
	expectGrade(t, c, "late", -1, score.NotFetched.Cause())
	if requests.Load() > 0 {
		t.Errorf("%d requests without Fetch", requests.Load())
	}

	offline.Fetch, offline.Again = true, true
	c = k.grade(t.Context(), offline)
	expectGrade(t, c, "ann", 1, "")
	expectGrade(t, c, "late", 1, "")
	expectGrade(t, c, "elsewhere", -1, "/private: it belongs to no registry")
	expectGrade(t, c, "careless", -1, "/private: it belongs to no registry")
	expectGrade(t, c, "unknown", -1, "/files/absent: the registry does not have it")
}
