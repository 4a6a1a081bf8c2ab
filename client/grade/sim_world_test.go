package grade

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/client/grade/feedback"
	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/report"
	"paxbank/client/support/sandbox"
)

// world is the state of one history.
type world struct {
	*simulator
	dir string
	// pages: the workbook and the HTML pages are written. They take most of the time.
	pages bool

	suite    simSuite
	earlier  []simSuite // for undo
	handedIn map[string]handIn
	byHash   map[string]handIn
	written  gradetest.Files
	read     *suite.Suite // nil after an edit

	// stored has the grades after the last command, by shard and student. The class itself is shard 0.
	stored [3]map[string]*score.Grade
	// runKeys has the model's key for each of the grader's.
	runKeys map[string]string
	// finishedRuns counts the runs that nothing has given a reason to repeat.
	finishedRuns map[runAt]int
	// askedAgain has the students who have been named with --again.
	askedAgain        map[string]bool
	manifestWasNeeded bool
	violation         string // the first one
}

type runAt struct {
	shard int
	key   string
}

func (sim *simulator) newWorld(dir string) *world {
	w := &world{
		simulator: sim, dir: dir, handedIn: map[string]handIn{}, byHash: map[string]handIn{}, written: gradetest.Files{},
		runKeys: map[string]string{}, finishedRuns: map[runAt]int{}, askedAgain: map[string]bool{},
	}
	w.use(simSuite{
		sections: []simSection{
			{name: "One", file: "a", points: 10, repeats: 1, deadline: 20},
			{name: "Two", file: "b", points: 40, repeats: 2, deadline: 20, commandsHidden: true},
		},
		wrongExpected: map[string]bool{}, setScores: map[string]int{}, added: map[string]int{},
		descriptions: map[string]description{},
	})
	return w
}

func (w *world) fail(format string, args ...any) {
	if w.violation == "" {
		w.violation = fmt.Sprintf(format, args...)
	}
}

func (w *world) must(err error) {
	if err != nil {
		w.fail("%v", err)
	}
}

// put changes the files of the course. Any change can be a reason to run again.
func (w *world) put(dir string, files gradetest.Files) {
	clear(w.finishedRuns)
	for name, text := range files {
		path := filepath.Join(w.dir, dir, name)
		switch {
		case w.written[path] == text:
		case text == "":
			w.must(os.Remove(path))
		default:
			w.must(os.MkdirAll(filepath.Dir(path), 0o755))
			w.must(os.WriteFile(path, []byte(text), 0o644))
		}
		w.written[path] = text
	}
}

func (w *world) use(s simSuite) {
	w.suite, w.read = s, nil
	w.manifestWasNeeded = w.manifestWasNeeded || s.needsManifest
	w.put(".", s.files(w.provide, w.group))
}

func (w *world) edit(change func(*simSuite)) {
	next := w.suite.clone()
	change(&next)
	w.earlier = append(w.earlier, w.suite)
	w.use(next)
}

func (w *world) undo() {
	if last := len(w.earlier) - 1; last >= 0 {
		w.use(w.earlier[last])
		w.earlier = w.earlier[:last]
	}
}

func (w *world) receive(h handIn) {
	dir := filepath.Join("handed-in", h.who)
	w.put(dir, h.files())
	files, err := intake.Scan(filepath.Join(w.dir, dir), suite.Limits{Bytes: 1 << 20, Files: 9})
	w.must(err)
	w.handedIn[h.who], w.byHash[files.Hash] = h, h
}

// graded returns the version that a grade is about. One that is too large is not hashed.
func (w *world) graded(g *score.Grade) handIn {
	if g.Content == "" {
		return handIn{who: g.Submission, flaw: tooLarge}
	}
	return w.byHash[g.Content]
}

func (w *world) results(shard int) string {
	if shard == 0 {
		return filepath.Join(w.dir, "results")
	}
	return filepath.Join(w.dir, "results", "shards", fmt.Sprintf("%d-of-2", shard))
}

// write makes a change. Without pages, the student's page is a copy of the report in Markdown, and other files that
// only render the same results again are empty or left out.
func (w *world) write(path string, apply func() error) error {
	switch name := filepath.Base(path); {
	case w.pages:
	case slices.Contains([]string{gradebook.WorkbookFile, gradebook.ClassPageFile, feedback.StaffFile}, name):
		return nil
	case name == report.HTMLFile:
		_ = os.Remove(path) // it has the Markdown, which would look like an edit
	case name == report.MarkdownFile:
		w.must(apply())
		text, err := os.ReadFile(path)
		if err != nil {
			return nil // it was removed
		}
		return os.WriteFile(filepath.Join(filepath.Dir(path), report.HTMLFile), text, 0o644)
	}
	return apply()
}

// perform runs a command, and checks what must hold after it.
func (w *world) perform(c command) {
	c.Names = slices.DeleteFunc(slices.Clone(c.Names), func(who string) bool { return w.handedIn[who].version == 0 })
	if c.Shard > 0 && c.share() == nil || c.Merge && len(w.stored[1])+len(w.stored[2]) == 0 {
		return
	}
	if c.ForgetsEnv {
		w.checkForgottenEnv(c)
		return
	}
	w.noteReasons(c)
	exitCode := w.execute(w, c)
	before := w.stored[c.Shard]
	w.stored[c.Shard] = w.readGrades(c.Shard)
	w.checkNothingIsLost(c, before)
	if exitCode == endedEarly || c.Stop == oneBadWrite {
		clear(w.finishedRuns) // the last one may not have been stored
	}
	if exitCode == endedEarly && c.Stop == killed {
		w.checkFilesAfterKill(c.Shard)
	}
	if exitCode != endedEarly {
		w.checkScores(c, before)
		w.checkExitCode(c, exitCode)
		w.checkFiles(c.Shard)
	}
}

// share returns the students whom a command grades.
func (c command) share() (names []string) {
	for _, who := range c.Names {
		if c.Shard == 0 || (Shard{c.Shard, 2}).Has(who) {
			names = append(names, who)
		}
	}
	return names
}

// call does with the options what the command line does.
func (c command) call(ctx context.Context, dir string, o Options) (*gradebook.Class, error) {
	o.Dir, o.Jobs, o.Speed, o.Fetch, o.Again, o.Budget = filepath.Join(dir, "results"), 1, machine.Reference, true, c.Again, c.Budget
	if err := o.UseRoster(filepath.Join(dir, "export.csv"), "Login", ""); err != nil {
		return nil, err
	}
	if c.Merge {
		class, _, err := Merge(ctx, o, nil)
		return class, err
	}
	var paths []string
	for _, who := range c.Names {
		paths = append(paths, filepath.Join(dir, "handed-in", who))
	}
	if err := o.Collect(paths, "auto"); err != nil {
		return nil, err
	}
	if c.Shard > 0 {
		o.Take(Shard{c.Shard, 2})
	}
	return Run(ctx, o)
}

// readWithFlags reads the suite, with the variable that staff give by --env.
func readWithFlags(dir string) (*suite.Suite, error) {
	s, err := suite.Read(filepath.Join(dir, "suite.yaml"))
	if err != nil {
		return nil, err
	}
	return s, s.Add(nil, map[string]string{"TOKEN": simToken})
}

// simToken is the value of that variable, which no file of the class may have.
const simToken = "hush-hush"

// checkForgottenEnv: once anything was built, a grading without that flag is refused, and changes no grade.
func (w *world) checkForgottenEnv(c command) {
	before := w.stored[c.Shard]
	if c.share() == nil || !slices.ContainsFunc(inOrder(before), func(g *score.Grade) bool { return g.Build != nil }) {
		return
	}
	s, err := suite.Read(filepath.Join(w.dir, "suite.yaml"))
	w.must(err)
	_, err = c.call(context.Background(), w.dir, Options{Suite: s, Sandbox: sandbox.None, findShell: noShell})
	if _, refused := errors.AsType[*ForgottenError](err); !refused || !strings.Contains(err.Error(), "--env TOKEN") {
		w.fail("a grading without --env has ended with %v", err)
	}
	for who, g := range w.readGrades(c.Shard) {
		if !g.Equal(before[who]) {
			w.fail("a grading that was refused has changed the grade of %s", who)
		}
		if strings.Contains(w.text(w.results(c.Shard), "submissions", who, store.GradeFile), simToken) {
			w.fail("the grade of %s has the value of --env", who)
		}
	}
}

// endedEarly stands for the exit code of a command that was killed, or said that it could not write its files.
const endedEarly = -1

// withStandIns runs a command in this process.
func withStandIns(w *world, c command) (exitCode int) {
	time.Sleep(time.Minute)
	if w.read == nil {
		var err error
		if w.read, err = readWithFlags(w.dir); err != nil {
			w.must(err)
			return endedEarly
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	s := &standIns{w: w, command: c, suite: w.read, cancel: cancel}
	defer gradetest.Intercept(w.results(0), s.write)()
	class, err := c.call(ctx, w.dir, Options{
		Suite: w.read, Sandbox: sandbox.None, admit: context.Cause, admitLater: context.Cause,
		standInBuild: s.build, runWorker: s.run, readSpace: s.space, contention: s.contention,
		tools: func() string { return "the same" }, findShell: noShell,
	})
	if excused := s.stopped && (c.Stop != ctrlC || c.Merge); !excused {
		w.must(err)
	}
	if err != nil || s.stopped && c.Stop == killed {
		return endedEarly
	}
	w.checkClassPage(class)
	return class.ExitCode()
}
