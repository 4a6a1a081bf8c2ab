package grade

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/score"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/toolchain"
	"paxbank/internal/testenv"
)

const oneSection = "- {name: Basics, testset: basics.csv, points: 10}\n"

// A build finds the real program behind a shim in the home directory, and nothing around its installation.
func TestBuildSeesOnlyTheInstallationOfTheHome(t *testing.T) {
	needSandbox(t)
	k, home := newClass(t, oneSection), t.TempDir()
	prefix := filepath.Join(home, ".nvm/v26")
	gradetest.Write(t, home, gradetest.Files{
		".nvm/shims/node": "#!/bin/sh\necho " + prefix + "; echo v26.1.0\n", ".nvm/v26/bin/node": "#!/bin/sh\necho v26.1.0\n",
		".nvm/v26/lib/node_modules/npm/npmrc": "_auth=hush", ".nvm/v26/etc/npmrc": "hush", ".nvm/alias": "hush", ".netrc": "hush",
	})
	testenv.Run(t, home, "chmod", "-R", "a+rx", ".")
	k.add("ann", gradetest.Files{"bank.js": "", "paxbank.yaml": good + "build: sh build.sh\n", "build.sh": "node; grep -rs hush " + home + "; true\n"})
	o := k.options()
	o.findShell = nil
	t.Setenv("HOME", home)
	t.Setenv("PATH", filepath.Join(home, ".nvm/shims")+":/usr/bin:/bin")

	g := k.grade(t.Context(), o).Grades[0]
	if log := testenv.ReadFile(t, o.Dir, "submissions/ann/build.log"); !strings.Contains(log, "v26.1.0") || strings.Contains(log, "hush") {
		t.Errorf("the build has printed %q", log)
	}
	if g.Versions["node"] != "26.1.0" {
		t.Errorf("the grade has the versions %v", g.Versions)
	}
}

func TestAnotherVersionThanTheShellsCostsNoPoint(t *testing.T) {
	t.Parallel()
	k := newClass(t, oneSection)
	const broken = "node: sh -c false {id} {listen} {data}\n"
	k.add("right", gradetest.Files{"paxbank.yaml": good, "a.go": ""})
	k.add("wrong", gradetest.Files{"paxbank.yaml": broken, "a.go": ""})
	o := k.options()
	o.findShell = toolchain.Find
	o.askVersion = func(*toolchain.Language, *sandbox.Policy, string) string { return "1.2.3" }
	c := k.grade(t.Context(), o)
	if g := find(t, c, "right"); gradetest.Points(g.Score) != 10 {
		t.Errorf("the right bank has %v points", gradetest.Points(g.Score))
	}
	if g := find(t, c, "wrong"); g.Score != nil || g.Review().Reason() != score.OtherVersion {
		t.Errorf("the wrong bank has %v points", gradetest.Points(g.Score))
	}

	o.askVersion, o.tools = nil, func() string { return "others" }
	if g := find(t, k.grade(t.Context(), o), "wrong"); gradetest.Points(g.Score) != 0 {
		t.Errorf("with the right compiler, the wrong bank has %v points", gradetest.Points(g.Score))
	}
}

func TestLostPointsRunAgainWithAnotherRelease(t *testing.T) {
	t.Parallel()
	k := newClass(t, oneSection)
	k.add("wrong", gradetest.Files{"paxbank.yaml": "node: sh bank {id} {listen} {data}\n", "bank": "#!/usr/bin/env python3\nexit 1\n"})
	o := k.options()
	for _, step := range []struct{ installed, stored string }{{"3.11.1", "3.11.1"}, {"3.11.2", "3.11.1"}, {"3.15.0", "3.15.0"}} {
		o.askVersion = func(*toolchain.Language, *sandbox.Policy, string) string { return step.installed }
		o.tools = func() string { return "the same" }
		if g := k.grade(t.Context(), o).Grades[0]; g.Versions["python"] != step.stored {
			t.Errorf("with Python %s, the grade has %v", step.installed, g.Versions)
		}
	}
}

func TestVersionManagersDoNotRunInASubmission(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err := errors.Join(err, os.MkdirAll(filepath.Join(dir, "ann/tests"), 0o755)); err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]string{"suite.yaml": dir, "ann/suite.yaml": "/", "ann/tests/suite.yaml": "/"} {
		s := bareSuite()
		s.Path = filepath.Join(dir, path)
		if got := newGrader(Options{Suite: s, Submissions: []string{filepath.Join(dir, "ann")}}).neutralDir(); got != want {
			t.Errorf("with %s they run in %s, want %s", path, got, want)
		}
	}
}

func TestAnotherVersionThanTheSuitesCostsNoPoint(t *testing.T) {
	testenv.System(t)
	for _, c := range []struct {
		start, attempt string
		want           float64
	}{
		{"python3", "ppp", 3}, {"python3", "ppf", -1}, {"python3.15", "ppf", 2}, {"~/bin/python3", "ppf", -1},
	} {
		k := newPlayed(t)
		k.addToSuite("versions: {python: 3.15}")
		start := strings.Replace(c.start, "~", k.dir, 1)
		gradetest.Write(t, k.submissions[0], gradetest.Files{"paxbank.yaml": "node: " + start + " bank.py {id} {listen} {data}\n"})
		for name, version := range map[string]string{"python3": "3.11.2", "python3.15": "3.15.1"} {
			gradetest.Write(t, k.dir, gradetest.Files{"bin/" + name: "#!/bin/sh\necho Python " + version + "\n"})
		}
		testenv.Run(t, k.dir, "chmod", "-R", "+x", "bin")
		t.Setenv("PATH", filepath.Join(k.dir, "bin")+":/usr/bin:/bin")

		g := k.play(c.attempt).Grades[0]
		if gradetest.Points(g.Score) != c.want || c.want < 0 && g.Review().Reason() != score.OtherVersion {
			t.Errorf("%s with %s: %v points, want %v", c.start, c.attempt, gradetest.Points(g.Score), c.want)
		}
	}
}

// The environment of staff has their solution. Each submission's build says whether it could import its module.
func TestPackagesOfStaffCountOnlyIfTheSuiteShowsThem(t *testing.T) {
	testenv.Long(t)
	needSandbox(t)
	testenv.Need(t, "python3")
	k, env := newClass(t, oneSection), filepath.Join(t.TempDir(), "env")
	testenv.Run(t, ".", "python3", "-m", "venv", "--without-pip", "--system-site-packages", env)
	site, _ := filepath.Glob(filepath.Join(env, "lib/python*/site-packages"))
	gradetest.Write(t, site[0], gradetest.Files{"solution.py": "", "solution-1.dist-info/METADATA": "Metadata-Version: 2.1\nName: solution\nVersion: 1\n"})
	t.Setenv("PATH", filepath.Join(env, "bin")+":"+os.Getenv("PATH"))
	// The expected file is wrong in one set, so all lose points.
	gradetest.Write(t, k.dir, gradetest.Files{"basics.expected.csv": strings.Replace(gradetest.Basics["basics.expected.csv"], "13,3", "14,3", 1)})
	imports := func(module string) string { return "build: python3 -c 'import " + module + "'\n" + good }
	k.add("imports", gradetest.Files{"a.py": "", "paxbank.yaml": imports("solution")})
	k.add("declares", gradetest.Files{"a.py": "", "paxbank.yaml": imports("os"), "requirements.txt": "solution\n"})
	k.add("plain", gradetest.Files{"a.py": "", "paxbank.yaml": imports("ssl, sqlite3, pip"), "requirements.txt": "other; os_name == 'none'\n"})

	o := k.options()
	o.findShell = toolchain.Find
	c := k.grade(t.Context(), o)
	expectGrade(t, c, "imports", -1, "No module named 'solution'")
	expectGrade(t, c, "declares", -1, score.NotFetched.Cause())
	expectGrade(t, c, "plain", 2.5, "")

	o.Suite.Tools = append(o.Suite.Tools, env)
	c = k.grade(t.Context(), o)
	expectGrade(t, c, "imports", 2.5, "")
	expectGrade(t, c, "declares", 2.5, "")
}

func TestAProjectGetsThePythonThatItAsksFor(t *testing.T) {
	needSandbox(t)
	home := t.TempDir()
	prefix := filepath.Join(home, "old")
	gradetest.Write(t, home, gradetest.Files{"old/bin/python3.2": "#!/bin/sh\necho False; echo " + prefix + "; echo 3.2.7\n"})
	testenv.Run(t, home, "chmod", "-R", "a+rx", ".")
	t.Setenv("PATH", os.Getenv("PATH")+":"+filepath.Join(prefix, "bin"))

	k := newClass(t, oneSection)
	const manifest = "build: python3 --version\nnode: sh -c false {id} {listen} {data}\n"
	k.add("installed", gradetest.Files{"bank.py": "", ".python-version": "# for grpcio\r\n3.2.1\r\n", "paxbank.yaml": manifest})
	k.add("absent", gradetest.Files{"bank.py": "", ".python-version": "3.1\n", "paxbank.yaml": manifest})
	o := k.options()
	o.findShell = nil
	c := k.grade(t.Context(), o)

	g := find(t, c, "installed")
	if log := testenv.ReadFile(t, o.Dir, "submissions/installed/build.log"); !strings.Contains(log, "3.2.7") || g.Versions["python"] != "3.2.7" || g.Score == nil {
		t.Errorf("the build has printed %q, and the grade has %v and %v points", log, g.Versions, g.Score)
	}
	if g := find(t, c, "absent"); g.Score != nil || !strings.Contains(gradebook.Note(g), "3.1 of its .python-version") {
		t.Errorf("without its Python, a project has %v points: %s", g.Score, gradebook.Note(g))
	}
}
