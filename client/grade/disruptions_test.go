package grade

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"paxbank/client/grade/fingerprint"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/internal/testenv"
)

// With the real download proxy, lost points wait for a download that a program has missed, and for no other.
func TestLostPointsWaitForADownload(t *testing.T) {
	testenv.Long(t)
	needSandbox(t)
	testenv.Need(t, "curl")
	t.Parallel()
	var healthy atomic.Bool
	registry := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case strings.HasSuffix(r.URL.Path, "absent"):
			http.NotFound(w, r)
		case !healthy.Load():
			http.Error(w, "busy", http.StatusServiceUnavailable)
		default:
			_, _ = w.Write([]byte("data"))
		}
	}))
	defer registry.Close()
	k := newClass(t, "  - {testset: basics.csv, points: 8}\ndownloads: ["+registry.URL+"/files/]\n")
	wrong := strings.Replace(gradetest.Basics["basics.expected.csv"], "13,3", "14,3", 1)
	gradetest.Write(t, k.dir, gradetest.Files{"basics.expected.csv": wrong})
	for name, path := range map[string]string{"unneeded": "/files/a", "probes": "/files/absent", "strays": "/private"} {
		k.add(name, gradetest.Files{intake.ManifestFile: "build: curl -fs " + registry.URL + path + "; true\n" + good})
	}
	k.add("waits", gradetest.Files{
		intake.ManifestFile: "build: curl -fsO " + registry.URL + "/files/a; true\nnode: sh node.sh {id} {listen} {data}\n",
		"node.sh":           `cat a; exec ./server --id "$1" --listen "$2" --data "$3"`,
	})
	o := k.options()
	o.Dependencies, o.Fetch = t.TempDir(), true
	c := k.grade(t.Context(), o)
	expectGrade(t, c, "waits", -1, "2 of 8 points so far")
	expectGrade(t, c, "probes", 2, "")
	expectGrade(t, c, "unneeded", 2, "")
	expectGrade(t, c, "strays", 2, "")
	for _, row := range c.Overview().Submissions {
		if (row.Doubts != nil) != (row.Name == "strays" || row.Name == "unneeded") {
			t.Errorf("%s stands out with %v", row.Name, row.Doubts)
		}
	}
	healthy.Store(true)
	expectGrade(t, k.grade(t.Context(), o), "waits", 2, "")
}

func TestNotesNameTheCause(t *testing.T) {
	testenv.Long(t)
	needSandbox(t)
	t.Parallel()
	k := newClass(t, "  - {testset: basics.csv}\nnode: sh -c 'if then' {id} {listen} {data}\n")
	prints := func(text string) gradetest.Files {
		return gradetest.Files{intake.ManifestFile: "node: sh n.sh {id} {listen} {data}\n", "n.sh": "echo '" + text + "'; exit 1"}
	}
	k.add("ring", prints("io_uring_setup: Function not implemented"))
	k.add("crash", prints("index out of range"))
	k.add("cmake", gradetest.Files{
		intake.ManifestFile: "build: sh b.sh\n" + good,
		"b.sh":              `printf '  Could not find compiler set in environment variable CXX:\n\n  /usr/bin/c++-99.\n'; exit 2`,
	})
	k.add("gradle", gradetest.Files{
		intake.ManifestFile: "build: sh b.sh\n" + good,
		"b.sh": `echo '> Could not resolve all dependencies.'
			echo '> Cannot find a Java installation on your machine (Linux) matching: {languageVersion=21, vendor=any}'; exit 1`,
	})
	for _, name := range []string{"ann", "bob", "cy"} {
		k.add(name, gradetest.Files{"main.py": ""})
	}
	c := k.grade(t.Context(), k.options())
	expectGrade(t, c, "ring", -1, score.DeniedCall.Cause()+": io_uring")
	expectGrade(t, c, "crash", 0, "index out of range")
	expectGrade(t, c, "cmake", -1, score.MissingTool.Cause())
	expectGrade(t, c, "cmake", -1, "c++-99")
	expectGrade(t, c, "gradle", -1, score.MissingTool.Cause())
	expectGrade(t, c, "gradle", -1, "languageVersion=21")
	expectGrade(t, c, "ann", -1, score.BadCommand.Cause())
	var printed strings.Builder
	if err := c.Print(&printed); err != nil {
		t.Fatal(err)
	}
	if text := printed.String(); !strings.Contains(text, " 3 submissions ") || strings.Count(text, "'if") != 1 {
		t.Errorf("the common note is not printed once:\n%s", text)
	}
}

// A row about speed in the expected file gives the runs the machine, as `performance` does.
func TestExpectedSpeedRunsAlone(t *testing.T) {
	for row, want := range map[string]machine.Use{"": machine.Timely, "1,throughput,,>= 5,1\n": machine.Exclusive} {
		k := newClass(t, "  - {testset: basics.csv}\n")
		gradetest.Write(t, k.dir, gradetest.Files{"basics.expected.csv": gradetest.Basics["basics.expected.csv"] + row})
		s := k.options().Suite
		rules, err := fingerprint.Read(s)
		if err != nil {
			t.Fatal(err)
		}
		if got := use(new(rules.Of(&s.Sections[0], "", intake.Commands{}))); got != want {
			t.Errorf("with the row %q: %v, want %v", row, got, want)
		}
	}
}
