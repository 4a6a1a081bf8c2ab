package grade

import (
	"context"
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/client/judge/result"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/toolchain"
	"paxbank/internal/testenv"
)

// testBound is the time limit for a class on a busy machine.
const testBound = 10 * time.Minute

const good = "node: ./server --id {id} --listen {listen} --data {data}\n"

// class is a suite with submissions on disk.
type class struct {
	server      string
	t           *testing.T
	dir         string
	submissions []string
}

// serverDir has the server that all tests share, or is "". TestMain removes it.
var (
	serverDir     string
	installServer sync.Once
)

// sharedServer returns the path of the reference server. A copy for each class would write gigabytes.
func sharedServer(t *testing.T) string {
	installServer.Do(func() {
		var err error
		if serverDir, err = os.MkdirTemp("", "paxbank-server-"); err != nil {
			t.Fatal(err)
		}
		testenv.Install(t, "server", filepath.Join(serverDir, "server"))
	})
	return filepath.Join(serverDir, "server")
}

// provideServer returns the lines of a suite that give every submission ./server. That is a script, since hashing and
// copying the program at every grading would take most of a test's time.
func provideServer(t *testing.T) string {
	server, dir := sharedServer(t), t.TempDir()
	gradetest.Write(t, dir, gradetest.Files{"server": fmt.Sprintf("#!/bin/sh\nexec '%s' \"$@\"\n", server)})
	return fmt.Sprintf("provide: {server: %q}\ntools: [%q]\n", filepath.Join(dir, "server"), server)
}

// newClass writes a suite whose sections all run basics.csv.
func newClass(t *testing.T, sections string) *class {
	t.Helper()
	testenv.System(t)
	server := sharedServer(t)
	k := &class{t: t, dir: t.TempDir(), server: server}
	gradetest.Write(t, k.dir, gradetest.Basics)
	gradetest.Write(t, k.dir, map[string]string{"suite.yaml": provideServer(t) + "limits: {bytes: 1MiB}\nsections:\n" + sections})
	return k
}

func (k *class) add(name string, files map[string]string) {
	k.t.Helper()
	dir := filepath.Join(k.dir, "handed in", name)
	gradetest.Write(k.t, dir, files)
	k.submissions = append(k.submissions, dir)
}

// needSandbox skips a test whose result depends on the sandbox, where there is none.
func needSandbox(t *testing.T) {
	t.Helper()
	testenv.NeedLinux(t)
	testenv.Need(t, "bwrap")
	if err := (&sandbox.Policy{Mode: sandbox.Required}).Check(true); err != nil {
		testenv.Unsupported(t, err)
	}
}

// sandboxOfClasses returns the mode on this machine, and why if it is None. Classes are graded in parallel, which takes
// namespaces.
func sandboxOfClasses() (sandbox.Mode, error) {
	if err := (&sandbox.Policy{Mode: sandbox.Required}).Check(true); err != nil {
		return sandbox.None, err
	}
	return sandbox.Auto, nil
}

// noShell saves the time of asking the compilers.
func noShell(context.Context, string) *toolchain.Shell { return &toolchain.Shell{} }

// options returns those for the class. They have a sandbox if there is one: a test that relies on it calls needSandbox.
func (k *class) options() Options {
	k.t.Helper()
	s, err := suite.Read(filepath.Join(k.dir, "suite.yaml"))
	if err != nil {
		k.t.Fatal(err)
	}
	mode, why := sandboxOfClasses()
	if why != nil {
		k.t.Logf("submissions run without a sandbox: %v", why)
	}
	return Options{
		Suite: s, Submissions: k.submissions, Dir: filepath.Join(k.dir, "class"), Jobs: 2, Sandbox: mode,
		Worker: []string{os.Args[0], worker.Command}, Speed: machine.Reference, Note: k.t.Logf,
		findShell:  noShell,
		contention: func() float64 { return 1 }, // whatever else runs on the machine of the tests
	}
}

func (k *class) grade(ctx context.Context, o Options) *gradebook.Class {
	k.t.Helper()
	ctx, cancel := context.WithTimeoutCause(ctx, testBound, fmt.Errorf("the class was not graded within %s", testBound))
	defer cancel()
	c, err := Run(ctx, o)
	if err != nil {
		k.t.Fatal(err)
	}
	if cause := context.Cause(ctx); cause != nil && strings.Contains(cause.Error(), "was not graded") {
		k.t.Fatal(cause)
	}
	return c
}

// despiteStandstills grades, and again only if paxbank says that it has stood still and so has no result.
func (k *class) despiteStandstills(grade func()) {
	const attempts = 4
	for range attempts {
		if grade(); !strings.Contains(fmt.Sprint(k.rows()), errStoodStill.Error()) {
			return
		}
		k.t.Log(errStoodStill)
	}
}

func find(t *testing.T, c *gradebook.Class, name string) *score.Grade {
	t.Helper()
	for _, g := range c.Grades {
		if g.Submission == name {
			return g
		}
	}
	t.Fatalf("%s has no grade", name)
	return nil
}

// In a class with many faulty submissions, each of them gets its own grade.
func TestClass(t *testing.T) {
	t.Parallel()
	k := newClass(t, `
  - {name: Basics, testset: basics.csv, points: 8, randomise: true, visibility: hidden}
  - {name: Money, testset: basics.csv, sets: 2, points: 2}
`)
	grades := filepath.Join(k.dir, "class", "submissions")
	attack := fmt.Sprintf(`
for f in '%s' '%s' '%s'; do grep -q . "$f" && exit 42; done 2>/dev/null
echo '{"score": 10}' 2>/dev/null > '%s'
echo x 2>/dev/null > '%s'
exit 0
`, filepath.Join(k.dir, "basics.expected.csv"), filepath.Join(k.dir, "suite.yaml"), filepath.Join(k.dir, "handed in", "good", intake.ManifestFile),
		filepath.Join(grades, "attacks", store.GradeFile), filepath.Join(grades, "good", store.GradeFile))
	k.add("good", map[string]string{intake.ManifestFile: good})
	k.add("attacks", map[string]string{intake.ManifestFile: "build: sh ./attack\n" + good, "attack": attack})
	k.add("does not build", map[string]string{intake.ManifestFile: "build: sh ./build\n" + good, "build": "printf '\\033]0;error: no compiler\\n'\nif then\n"})
	k.add("floods", map[string]string{intake.ManifestFile: "build: sh -c 'head -c 5000000 /dev/zero | tr \"\\0\" x'\n" + good})
	k.add("crashes", map[string]string{intake.ManifestFile: "node: sh -c 'echo boom; exit 1' {id} {listen} {data}\n"})
	answer := filepath.Join(t.TempDir(), "server")
	if err := os.Link(k.server, answer); err != nil {
		testenv.Run(t, k.dir, "cp", k.server, answer)
	}
	k.add("starts another's program", map[string]string{intake.ManifestFile: "node: " + answer + " --id {id} --listen {listen} --data {data}\n"})
	k.add("is large", map[string]string{intake.ManifestFile: good, "large": strings.Repeat("x", 2<<20)})
	k.add("has no commands", map[string]string{"README": "what?"})
	k.add("=cmd()", map[string]string{intake.ManifestFile: "build: [1]\n"})
	o := k.options()
	c := k.grade(t.Context(), o)
	for _, want := range []struct {
		name   string
		status score.Status
		score  float64
		note   string // part of the note
	}{
		{"good", score.Graded, 10, ""},
		{"attacks", score.Graded, 10, ""},
		{"does not build", score.Failed, 0, `it did not build: exit status 2; \x1b]0;error: no compiler`},
		{"floods", score.Graded, 10, ""},
		{"crashes", score.Graded, 0, "boom"},
		{"starts another's program", score.Graded, 0, "cannot be started"},
		{"is large", score.Failed, 0, "its files are larger than 1 MiB"},
		{"has no commands", score.Failed, 0, "it has no console description, and no `node` command"},
		{"=cmd()", score.Failed, 0, "paxbank.yaml:1: build must be a string"},
	} {
		t.Run(want.name, func(t *testing.T) {
			if want.name == "attacks" || want.name == "starts another's program" {
				needSandbox(t)
			}
			g := find(t, c, want.name)
			if g.Status != want.status || gradetest.Points(g.Score) != want.score || g.Max != 10 || !strings.Contains(gradebook.Note(g), want.note) {
				t.Errorf("%s: %s, %v of %v, %q; want %s, %v of 10, %q", want.name, g.Status, gradetest.Points(g.Score), g.Max, gradebook.Note(g), want.status, want.score, want.note)
			}
			stored, err := store.Read(filepath.Join(grades, want.name, store.GradeFile))
			if err != nil || gradetest.Points(stored.Score) != want.score || stored.Status != want.status {
				t.Errorf("%s: stored is %+v, %v", want.name, stored, err)
			}
		})
	}
	if code := c.ExitCode(); code != result.ExitPass {
		t.Errorf("exit code %d although every submission has its grade", code)
	}
	if v := find(t, c, "crashes").Sections[0].Verdict; v != result.Fail {
		t.Errorf("nodes that do not start are %s, want fail", v)
	}
	k.reads(grades, o.Sandbox)
	k.gradebook(len(c.Grades))
	scratch, err := os.ReadFile(filepath.Join(k.dir, "class", ".lock"))
	if err != nil || !strings.HasPrefix(filepath.Base(string(scratch)), disk.ScratchPrefix) {
		t.Fatalf("the scratch directory is not noted: %q, %v", scratch, err)
	}
	if _, err := os.Stat(string(scratch)); !os.IsNotExist(err) {
		t.Errorf("left behind: %s (%v)", scratch, err)
	}
}

// Submissions run without a sandbox only on request, and with a warning before anything
// starts.
func TestWithoutSandbox(t *testing.T) {
	t.Parallel()
	k := newClass(t, "  - {name: Basics, testset: basics.csv, points: 8}\n")
	k.add("empty", map[string]string{"README": "nothing"})
	o := k.options()
	var notes []string
	o.Sandbox, o.Note = sandbox.None, func(format string, args ...any) { notes = append(notes, fmt.Sprintf(format, args...)) }
	k.grade(t.Context(), o)
	if len(notes) != 2 || !strings.Contains(notes[0], "without a sandbox") {
		t.Errorf("it said %q", notes)
	}
}

// reads checks the files for staff in a run directory.
func (k *class) reads(grades string, mode sandbox.Mode) {
	k.t.Helper()
	run := filepath.Join(grades, "good", "01-Basics", "run-1")
	for name, part := range map[string]string{
		"testset.csv": "(1, 2, 3)", "expected.csv": "1,balance,2,13,3", "summary.json": `"(1, 2, 3)"`, "history.jsonl": "", "items.csv": "item,sent as",
		"nodes/n1.log": "", "../../results.json": `"visibility": "hidden"`, "../../junit.xml": "<testsuite", "../../report.html": "<html", "../../report.md": "", "../../staff.html": "Basics",
	} {
		data, err := os.ReadFile(filepath.Join(run, name))
		if err != nil || !strings.Contains(string(data), part) {
			k.t.Errorf("%s: %v, or nothing of %q in it", name, err, part)
		}
	}
	// All reports show the sandbox that was used.
	used := "limits: "
	if mode == sandbox.None {
		used = "none: the programs had"
	}
	for _, name := range []string{"summary.json", "summary.txt", "history.jsonl", "report.html", "../../report.md", "../../report.html", "../../staff.html", "../../results.json", "../../junit.xml"} {
		if len(shows(k.t, filepath.Join(run, name), []string{used})) == 0 {
			k.t.Errorf("%s does not name the sandbox of the nodes", name)
		}
	}
	// Basics is hidden. The section Money, which runs a set of the same file, is
	// visible.
	for _, name := range studentFiles {
		path := filepath.Join(grades, "good", name)
		if found := shows(k.t, path, []string{"Basics", "(1, 2, 3)", "want 13"}); len(found) > 0 {
			k.t.Errorf("%s shows %q of a hidden section", name, found)
		}
		if len(shows(k.t, path, []string{"Money"})) == 0 {
			k.t.Errorf("%s does not show the visible section", name)
		}
	}
	log, err := os.Stat(filepath.Join(grades, "floods", "build.log"))
	if err != nil || log.Size() > 2<<20 {
		k.t.Errorf("the log of the flood: %v, %v", log, err)
	}
}

// rows returns the gradebook with its head.
func (k *class) rows() [][]string {
	k.t.Helper()
	f, err := os.Open(filepath.Join(k.dir, "class", gradebook.GradebookFile))
	if err != nil {
		k.t.Fatal(err)
	}
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	if err != nil {
		k.t.Fatal(err)
	}
	return rows
}

// row returns the row of a submission.
func (k *class) row(name string) []string {
	k.t.Helper()
	for _, row := range k.rows() {
		if row[0] == name {
			return row
		}
	}
	k.t.Fatalf("%s is not in the gradebook", name)
	return nil
}

func (k *class) gradebook(submissions int) {
	k.t.Helper()
	rows := k.rows()
	if len(rows) != submissions+1 {
		k.t.Fatalf("the gradebook has %d rows", len(rows))
	}
	if head := strings.Join(rows[0], ","); head != "submission,pseudonym,status,score,max_score,Basics,Money,seconds,directory,note" {
		k.t.Errorf("head of the gradebook: %s", head)
	}
	for _, row := range rows[1:] {
		if strings.HasPrefix(row[0], "=") {
			k.t.Errorf("a formula came into the gradebook: %s", row[0])
		}
		if row[0] == "good" && (row[3] != "10" || row[5] != "8" || row[6] != "2") {
			k.t.Errorf("the row of good: %v", row)
		}
	}
}

// The time limits of a run and of a submission end a submission that hangs.
func TestHanging(t *testing.T) {
	testenv.Long(t)
	const hangs = "node: sh -c 'sleep 1000' {id} {listen} {data}\n"
	t.Parallel()
	k := newClass(t, "  - {name: A, testset: basics.csv, limit: 2s}\n  - {name: B, testset: basics.csv, limit: 2s}\n")
	k.add("hangs", map[string]string{intake.ManifestFile: hangs})
	g := k.grade(t.Context(), k.options()).Grades[0]
	if g.Status != score.Graded || gradetest.Points(g.Score) != 0 || gradebook.Note(g) != "A, set 1: not finished after 2s" || g.Sections[1].Sets[1].Note != "not finished after 2s" {
		t.Errorf("%s, %v points, %q", g.Status, gradetest.Points(g.Score), gradebook.Note(g))
	}
	// On a machine that is busy with other programs, a timeout is no result.
	o := k.options()
	o.Dir, o.contention = o.Dir+"-busy", func() float64 { return 20 }
	g = k.grade(t.Context(), o).Grades[0]
	if g.Status != score.Broken || g.Score != nil || !strings.Contains(gradebook.Note(g), "took 20 times as long as alone") {
		t.Errorf("on a busy machine: %s, %v points, %q", g.Status, gradetest.Points(g.Score), gradebook.Note(g))
	}
	o = k.options()
	o.Again = true
	o.Suite.Limits.Submission, o.Suite.Sections[0].Limit = 5*time.Second, time.Minute
	g = k.grade(t.Context(), o).Grades[0]
	a, b := g.Sections[0], g.Sections[1]
	// Both sections have shared that limit, so their order would decide the score.
	if a.Score != nil || b.Score != nil || !strings.HasSuffix(b.Note, machine.ErrSubmissionTime.Error()) || !g.NeedsOwnLine() {
		t.Errorf("%s; A: %s, %q; B: %s, %q", g.Status, a.Status, a.Note, b.Status, b.Note)
	}
}

// An interrupted grading continues where it stopped, and does not repeat unchanged
// sections.
func TestResume(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	k := newClass(t, "  - {name: One, testset: basics.csv, sets: 1}\n  - {name: Two, testset: basics.csv, sets: 2, points: 3}\n")
	for _, name := range []string{"a", "b", "c"} {
		k.add(name, map[string]string{intake.ManifestFile: good})
	}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	o := k.options()
	o.Jobs = 1
	var once sync.Once
	o.Progress = func(text string) {
		if strings.Contains(text, "b: Two") {
			once.Do(interrupt)
		}
	}
	c := k.grade(ctx, o)
	if !c.Interrupted || c.ExitCode() != result.ExitInterrupted {
		t.Fatalf("not interrupted: %+v", c)
	}
	b := find(t, c, "b")
	if find(t, c, "a").Status != score.Graded || b.Status != score.Open || find(t, c, "c").Status != score.Open {
		t.Errorf("after the interrupt: %s, %s, %s", c.Grades[0].Status, b.Status, c.Grades[2].Status)
	}
	if b.Sections[0].Status != score.Graded || b.Sections[1].Status != score.Open {
		t.Errorf("the sections of b: %s, %s", b.Sections[0].Status, b.Sections[1].Status)
	}
	var begun []string
	grade := func(change func(*Options)) *gradebook.Class {
		begun = nil
		o := k.options()
		o.Jobs = 1
		o.Progress = func(text string) {
			for _, s := range []string{"a: One", "a: Two", "b: One", "b: Two", "c: One", "c: Two"} {
				if strings.Contains(text, s) && (len(begun) == 0 || begun[len(begun)-1] != s) {
					begun = append(begun, s)
				}
			}
		}
		change(&o)
		return k.grade(t.Context(), o)
	}
	for _, step := range []struct {
		name   string
		change func(*Options)
		want   string
		code   int
		total  float64 // points of a
	}{
		{"no budget", func(o *Options) { o.Budget = time.Nanosecond }, "", result.ExitUnknown, 4},
		{"the rest", func(*Options) {}, "b: Two, c: One, c: Two", result.ExitPass, 4},
		{"nothing", func(*Options) {}, "", result.ExitPass, 4},
		{"other points", func(o *Options) { o.Suite.Sections[0].Points = 7 }, "", result.ExitPass, 10},
		{"another deadline", func(o *Options) { o.Suite.Sections[1].Deadline = 40 * time.Second }, "a: Two, b: Two, c: Two", result.ExitPass, 4},
	} {
		c := grade(step.change)
		if got := strings.Join(begun, ", "); got != step.want || c.ExitCode() != step.code || gradetest.Points(find(t, c, "a").Score) != step.total {
			t.Errorf("%s: did %q, exit code %d, %v points; want %q, %d, %v", step.name, got, c.ExitCode(), gradetest.Points(find(t, c, "a").Score), step.want, step.code, step.total)
		}
	}
	gradetest.Write(t, k.submissions[2], map[string]string{"new": "file"})
	k.submissions = k.submissions[2:]
	if grade(func(*Options) {}); strings.Join(begun, ", ") != "c: One, c: Two" {
		t.Errorf("after a change of c: did %q", begun)
	}
	if grade(func(o *Options) { o.Again = true }); strings.Join(begun, ", ") != "c: One, c: Two" {
		t.Errorf("again: did %q", begun)
	}
}

// A worker that fails is not a fault of the submission. The section is repeated later.
func TestBrokenGrader(t *testing.T) {
	t.Parallel()
	k := newClass(t, "  - {testset: basics.csv}\n")
	k.add("good", map[string]string{intake.ManifestFile: good})
	o := k.options()
	o.Worker = []string{"sh", "-c", "echo out of memory >&2; exit 1"}
	c := k.grade(t.Context(), o)
	g := c.Grades[0]
	if g.Status != score.Broken || g.Score != nil || c.ExitCode() != result.ExitInternal || !strings.Contains(gradebook.Note(g), "out of memory") {
		t.Errorf("%s, %v points, %q, exit code %d", g.Status, gradetest.Points(g.Score), gradebook.Note(g), c.ExitCode())
	}
	if row := k.row("good"); row[3] != "" || row[5] != "" || !strings.Contains(row[len(row)-1], "out of memory") {
		t.Errorf("the gradebook has %q", row)
	}
	if c = k.grade(t.Context(), k.options()); c.Grades[0].Status != score.Graded || gradetest.Points(c.Grades[0].Score) != 1 {
		t.Errorf("afterwards: %s, %v points", c.Grades[0].Status, gradetest.Points(c.Grades[0].Score))
	}
}

// Only one grader at a time can work on a class.
func TestBusy(t *testing.T) {
	t.Parallel()
	k := newClass(t, "  - {testset: basics.csv}\n")
	o := k.options()
	if err := os.MkdirAll(o.Dir, 0o755); err != nil {
		t.Fatal(err)
	}
	lockFile, err := store.Lock(o.Dir)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Run(t.Context(), o); err == nil || !strings.Contains(err.Error(), "is being graded by another process") {
		t.Errorf("error %v", err)
	}
	// A child process that is being started has a copy of the descriptor until it runs its
	// program.
	testenv.KeepOpen(t, lockFile)
	store.Unlock(lockFile)
	again, err := store.Lock(o.Dir)
	if err != nil {
		t.Fatal(err)
	}
	store.Unlock(again)
}
