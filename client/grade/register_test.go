package grade

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/internal/testenv"
)

// scoresOf returns the stored class as NAME=SCORE, sorted.
func scoresOf(dir string) string {
	var all []string
	for _, g := range store.All(dir) {
		all = append(all, g.Submission+"="+score.Text(g.Score))
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}

// In each story, the files are graded in the order of the steps. Their text is their score.
func TestWhichSubmissionAFileIs(t *testing.T) {
	t.Parallel()
	project := func(score string) string { return testenv.Zip(t, gradetest.Files{"main.go": score}) }
	download := func(files gradetest.Files) string { return testenv.Zip(t, files) }
	for name, c := range map[string]struct {
		files gradetest.Files
		steps []string
		want  string
	}{
		"equal names": {
			gradetest.Files{"mon/Sam.zip": project("1"), "tue/Sam.zip": project("2"), "wed/Sam.zip": project("2"), "thu/Sam/main.go": "4"},
			[]string{"tue/*", "mon/*", "wed/*", "thu/*", "*/*", "mon/*"}, "Sam (2)=1, Sam (3)=2, Sam (4)=4, Sam=2",
		},
		"a file out of the download": {
			gradetest.Files{"all.zip": download(gradetest.Files{"ann.zip": project("1"), "bob.zip": project("2")}), "out/bob.zip": project("2")},
			[]string{"all.zip", "out/*"}, "ann=1, bob=2",
		},
		"a later copy of the class": {
			gradetest.Files{"a/ann/main.go": "1", "a/bob/main.go": "2", "a/cy/main.go": "3", "b/ann/main.go": "1", "b/bob/main.go": "2", "b/cy/main.go": "4"},
			[]string{"a/*", "b/*"}, "ann=1, bob=2, cy=4",
		},
		"an archive that looks like a class when it is alone": {
			gradetest.Files{"in/ann.zip": download(gradetest.Files{"main.go": "1", "x.zip": "", "y.zip": "", "z.zip": ""}), "in/bob.zip": project("2")},
			[]string{"in/*", "in/ann.zip"}, "ann=1, bob=2",
		},
		"a late upload stays": {
			gradetest.Files{"all.zip": download(gradetest.Files{"leeann_11_101_a.zip": project("1"), "wubo_12_102_a.zip": project("2")}), "late/leeann_LATE_11_109_a-1.zip": project("3")},
			[]string{"all.zip", "late/*", "all.zip"}, "leeann_11=3, wubo_12=2",
		},
		"two downloads at once": {
			gradetest.Files{
				"1.zip": download(gradetest.Files{"leeann_11_101_a.zip": project("1"), "wubo_12_102_a.zip": project("2")}),
				"2.zip": download(gradetest.Files{"leeann_11_109_a-1.zip": project("3"), "wubo_12_102_a.zip": project("2")}),
			},
			[]string{"*.zip"}, "leeann_11=3, wubo_12=2",
		},
		"a corrected copy": {
			gradetest.Files{"all.zip": download(gradetest.Files{"leeann_11_101_a.zip": project("1"), "wubo_12_102_a.zip": project("2")}), "copies/wubo_12/main.go": "5"},
			[]string{"all.zip", "copies/*"}, "leeann_11=1, wubo_12=5",
		},
		"names that only look like Canvas's": {
			gradetest.Files{"a/bank_2026_110045123_marsh.zip": project("1"), "b/bank_2026_110045987_brandt.zip": project("2")},
			[]string{"a/*", "b/*", "*/*"}, "bank_2026=1, bank_2026_110045987_brandt=2",
		},
		"an unpacked download": {
			gradetest.Files{"un/Ann_1_assignsubmission_file/main.go": "1", "un/Ann_1_assignsubmission_onlinetext/t.html": "", "un/Bo_2_assignsubmission_file/main.go": "2"},
			[]string{"un", "un/*text"}, "Ann_1_assignsubmission_file=1, Bo_2_assignsubmission_file=2",
		},
	} {
		dir := t.TempDir()
		gradetest.Write(t, dir, c.files)
		o := Options{Suite: bareSuite(), Dir: t.TempDir()}
		for _, step := range c.steps {
			paths, _ := filepath.Glob(filepath.Join(dir, step))
			storeScores(t, o, paths...)
		}
		if got := scoresOf(o.Dir); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

// Release 0.3.0 stored neither identities nor sources, and cut Blackboard's accounts at an underscore.
func TestClassWithoutIdentities(t *testing.T) {
	t.Parallel()
	dir, o := t.TempDir(), Options{Suite: bareSuite(), Dir: t.TempDir()}
	project := func(score string) string { return testenv.Zip(t, gradetest.Files{"main.go": score}) }
	const attempt = "Lab 3_r_okafor_attempt_2026-03-02-21-10-05"
	gradetest.Write(t, dir, gradetest.Files{
		"mon/Sam.zip": project("1"), "tue/Sam.zip": project("2"), "bob/main.go": "3",
		"all.zip": testenv.Zip(t, gradetest.Files{attempt + "_a.zip": project("4"), attempt + ".txt": "Name: Rita Okafor (r_okafor)"}),
	})
	paths := []string{"mon/Sam.zip", "tue/Sam.zip", "bob", "all.zip"}
	for _, path := range paths {
		storeScores(t, o, filepath.Join(dir, path))
	}
	grades, old := store.All(o.Dir), t.TempDir()
	for _, g := range grades {
		g.Identity, g.Sources, g.Submission = nil, nil, strings.TrimPrefix(g.Submission, "r_")
		to := filepath.Join(old, "submissions", g.Submission)
		if err := os.MkdirAll(to, 0o755); err != nil || store.Write(g, to) != nil {
			t.Fatal(err)
		}
	}
	gradetest.Write(t, dir, gradetest.Files{"bob/main.go": "5"})
	o.Dir = old
	for _, path := range slices.Backward(paths) {
		storeScores(t, o, filepath.Join(dir, path))
	}
	if got := scoresOf(old); got != "Sam (2)=2, Sam=1, bob=5, okafor_2026-03-02-21-10-05=4" {
		t.Error(got)
	}
	if g := store.All(old)[3]; g.Who().Account != "r_okafor" {
		t.Errorf("%s is of %+v", g.Submission, g.Who())
	}
}

func TestRosterFollowsTheClass(t *testing.T) {
	t.Parallel()
	k := newClass(t, "")
	gradetest.Write(t, k.dir, gradetest.Files{
		"suite.yaml": oneNode + "overrides: scores.yaml\nsections: [{testset: a.csv, points: 10}]\n", "a.csv": "1,\"(1, 2, 3)\",\n", "scores.yaml": "",
		"export.csv": "Login,Lab\nann,\nokafor,\n", "handed in/ann/README": "", "handed in/r_okafor/README": "",
	})
	o := k.options()
	if err := o.UseRoster(filepath.Join(k.dir, "export.csv"), "Login", "Lab"); err != nil {
		t.Fatal(err)
	}
	paths, _ := filepath.Glob(filepath.Join(k.dir, "handed in", "*"))
	if err := o.Collect(paths, "auto"); err != nil {
		t.Fatal(err)
	}
	expect := func(c *gradebook.Class, roster, printed string) {
		t.Helper()
		var out strings.Builder
		if got := testenv.ReadFile(t, c.Dir, gradebook.UploadFile); got != roster || c.PrintRoster(&out) != nil || !strings.Contains(out.String(), printed) {
			t.Errorf("%q, want %q; want %q in%s", got, roster, printed, &out)
		}
	}
	expect(k.grade(t.Context(), o), "Login,Lab\nann,0\n", "to confirm: r_okafor for okafor")

	confirmed := strings.Replace(testenv.ReadFile(t, o.Dir, gradebook.ConfirmedFile), `# "r_okafor"`, `"r_okafor"`, 1)
	gradetest.Write(t, o.Dir, gradetest.Files{gradebook.ConfirmedFile: confirmed, gradebook.MatchesFile: "edited"})
	gradetest.Write(t, k.dir, gradetest.Files{"scores.yaml": "r_okafor: {score: 7, reason: shown}"})
	var notes []string
	again := k.options()
	again.Note = func(format string, args ...any) { notes = append(notes, fmt.Sprintf(format, args...)) }
	expect(k.grade(t.Context(), again), "Login,Lab\nann,0\nokafor,7\n", "Roster with 2 of 2")
	if said := strings.Join(notes, "\n"); !strings.Contains(said, "kept as roster-matches.1.csv") {
		t.Errorf("it said %q", said)
	}
	expect(k.collect(), "Login,Lab\nann,0\nokafor,7\n", "Roster with 2 of 2")
	if testenv.ReadFile(t, o.Dir, gradebook.ConfirmedFile) != confirmed || testenv.ReadFile(t, o.Dir, "roster-matches.1.csv") != "edited" {
		t.Error("what staff wrote was changed")
	}

	gradetest.Write(t, o.Dir, gradetest.Files{gradebook.ConfirmedFile: "ann:\n"})
	if _, err := Run(t.Context(), k.options()); err == nil || !strings.Contains(err.Error(), gradebook.ConfirmedFile+":1: ann needs a student") {
		t.Errorf("error %v", err)
	}
}

func TestMergeKeepsNamesakesApart(t *testing.T) {
	t.Parallel()
	k := newClass(t, "  - {testset: basics.csv}\n")
	var dirs []string
	for _, day := range []string{"mon", "tue"} {
		gradetest.Write(t, k.dir, gradetest.Files{day + "/Sam/README": day})
		o := k.options()
		o.Dir, o.Submissions = filepath.Join(k.dir, "class of "+day), []string{filepath.Join(k.dir, day, "Sam")}
		dirs = append(dirs, k.grade(t.Context(), o).Dir)
	}
	for range 2 {
		if c, _, err := Merge(t.Context(), k.options(), dirs); err != nil || scoresOf(c.Dir) != "Sam (2)=0, Sam=0" {
			t.Fatal(scoresOf(k.options().Dir), err)
		}
	}
}

func TestNamesAndReasonsStayTextInMarkdown(t *testing.T) {
	testenv.NeedLinux(t) // for the name
	t.Parallel()
	k := newClass(t, "  - {testset: basics.csv}\noverrides: scores.yaml\n")
	const name = "<img src=x> [a](b)"
	k.add(name, gradetest.Files{"README": ""})
	gradetest.Write(t, k.dir, gradetest.Files{"scores.yaml": fmt.Sprintf("%q: {score: 1, reason: '``` <b>bold</b>'}", name)})
	report := testenv.ReadFile(t, k.grade(t.Context(), k.options()).Dir, "submissions/"+name+"/report.md")
	outside := strings.Split(report, "\n````")
	if len(outside) != 3 || !strings.Contains(outside[1], "<b>bold</b>") || strings.ContainsAny(outside[0]+outside[2], "<>") || strings.Contains(outside[0], "[a](b)") {
		t.Error(report)
	}
}
