package grade

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"paxbank/client/internal/grading/build"
	"paxbank/client/internal/grading/fixture"
	"paxbank/internal/testenv"
)

func TestFailedBuildsNeedALook(t *testing.T) {
	testenv.NeedLinux(t)
	t.Parallel()
	k := newClass(t, "")
	fixture.Write(t, k.dir, fixture.Files{
		"suite.yaml": oneNode + "provide: {server: " + k.server + ", staff.sh: staff.sh}\noverrides: scores.yaml\nsections: [{testset: a.csv}]\n",
		"a.csv":      "1,\"(1, 2, 3)\",\n", "scores.yaml": "", "staff.sh": "if then\n",
	})
	builds := func(name, script string) {
		k.add(name, fixture.Files{ManifestFile: "build: sh b.sh\n" + good, "b.sh": script})
	}
	builds("ann", "seq 1000; echo no licence after 3s; exit 1")
	builds("bob", "echo no licence after 4s; exit 2")
	builds("cy", "echo no licence after 5s; exit 2")
	builds("other", "echo the moon is full; exit 1")
	builds("silent", "false")
	builds("provided", "sh staff.sh")
	builds("generated", "echo 'if then' >b.sh; exec sh b.sh")
	k.add("sources", fixture.Files{ManifestFile: "build: source env.sh && test $READY\n" + good, "env.sh": "READY=1"})
	k.add("sources in scripts", fixture.Files{
		ManifestFile: "build: sh b.sh\n" + good, "b.sh": "set -e; source env.sh; ./c.sh; sh c.sh; make", "c.sh": "#!/bin/sh -e\nlist=(a b)",
		"Makefile": "all:\n\tsource env.sh && true", "env.sh": "READY=1",
	})
	builds("unbalanced", "#!/bin/sh\necho a(\n")
	c := k.grade(t.Context(), k.options())
	expectGrade(t, c, "sources in scripts", 1, "")
	expectGrade(t, c, "unbalanced", 0, "yntax error")
	expectGrade(t, c, "ann", -1, "1000 no licence after 3s")
	expectGrade(t, c, "silent", 0, "did not build")
	expectGrade(t, c, "provided", -1, "yntax error")
	expectGrade(t, c, "generated", -1, "yntax error")
	expectGrade(t, c, "sources", 1, "")
	group := find(t, c, "bob").BuildFailure().Group
	if page := testenv.ReadFile(t, c.Dir, ClassPageFile); !strings.Contains(page, "no licence after N (3)") || !strings.Contains(page, group+": {score: 0, reason: WHY}") {
		t.Errorf("the page has no group of three:\n%s", page)
	}

	fixture.Write(t, k.dir, fixture.Files{"scores.yaml": group + ": {score: 0, reason: forbidden tool}\ncy: {score: 1, reason: allowed}\n"})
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

func TestPythonPackagesOfASuite(t *testing.T) {
	for list, valid := range map[string]bool{"[grpcio, 'numpy>=2']": true, "['-i https://example.com']": false, "[./lib]": false, "[{a: b}]": false} {
		dir := t.TempDir()
		fixture.Write(t, dir, fixture.Basics)
		fixture.Write(t, dir, fixture.Files{"suite.yaml": "python_packages: " + list + "\nsections: [{testset: basics.csv}]"})
		if s, err := ReadSuite(dir + "/suite.yaml"); (err == nil) != valid || valid && len(s.PythonPackages) != 2 {
			t.Errorf("%s: %v", list, err)
		}
	}
}

// A build that names what it misses gets that and is built again, a bounded number of times.
func TestBuildsNameWhatTheyMiss(t *testing.T) {
	testenv.NeedLinux(t)
	k := newClass(t, "")
	var requests atomic.Int64
	registry := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1); strings.Contains(r.URL.Path, "absent") {
			http.NotFound(w, r)
			return
		}
		io.WriteString(w, "<project/>")
	}))
	defer registry.Close()
	home, tools := t.TempDir(), t.TempDir()
	fixture.Write(t, home, fixture.Files{".m2/settings.xml": "<settings><mirrors><mirror><mirrorOf>*</mirrorOf><url>" + registry.URL + "</url></mirror></mirrors></settings>"})
	// As Gradle does, it stops at the first file that it lacks. It does not work twice in one directory.
	fixture.Write(t, tools, fixture.Files{"gradle": `#!/bin/sh
mkdir build || exit
for name in $(cat build.gradle); do
	test -f "${PAXBANK_REPOSITORY#file://}/x/$name/1/$name-1.jar" || { echo "> Could not find x:$name:1."; exit 1; }
done`})
	testenv.Run(t, tools, "chmod", "a+rx", "gradle", ".", "..")
	t.Setenv("HOME", home)
	t.Setenv("PATH", tools+":"+os.Getenv("PATH"))
	fixture.Write(t, k.dir, fixture.Files{"suite.yaml": oneNode + "provide: {server: " + k.server + "}\nsections: [{testset: a.csv}]\n", "a.csv": "1,\"(1, 2, 3)\",\n"})
	for name, needs := range (fixture.Files{"ann": "a b", "endless": "c d e f g h i j k l m", "unknown": "absent"}) {
		k.add(name, fixture.Files{ManifestFile: "build: ./gradlew build\n" + good, "gradlew": "exit 1", "build.gradle": needs})
	}
	o := k.options()
	o.Dependencies, o.Fetch, o.FetchOnly = filepath.Join(k.dir, "store"), true, true
	k.grade(t.Context(), o)
	if want := int64(2*(2+build.MaxBuilds-1) + 1); requests.Swap(0) != want {
		t.Errorf("want %d requests: a POM and a jar for each name", want)
	}
	o.Fetch, o.FetchOnly = false, false
	c := k.grade(t.Context(), o)
	expectGrade(t, c, "ann", 1, "the installed gradle stands in for gradlew")
	expectGrade(t, c, "endless", -1, "Could not find x:j:1")
	expectGrade(t, c, "unknown", -1, "the registry does not have x:absent:1")
	if requests.Load() > 0 {
		t.Errorf("%d requests without Fetch", requests.Load())
	}
}
