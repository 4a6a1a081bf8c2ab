package grade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"paxbank/client/grade/build"
	"paxbank/client/grade/deps"
	"paxbank/client/grade/disk"
	"paxbank/client/grade/fingerprint"
	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/client/nodes/launch"
	"paxbank/client/support/escape"
	"paxbank/client/support/load"
	"paxbank/client/support/procgroup"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/textfmt"
	"paxbank/client/support/toolchain"
	"paxbank/client/support/userfile"
)

// Options configure the grading of a class.
type Options struct {
	Suite *suite.Suite
	// Submissions are directories. The last element of each path is the name of the
	// submission. If there are none, nothing is built or run: the stored runs of the class
	// are checked and scored by the current suite. Collect also accepts archives.
	Submissions []string
	// collected has what Collect has found, by its entry in Submissions.
	collected map[string]intake.Submission
	// Dependencies is the directory of downloaded dependencies, or "". Fetch lets builds
	// add to it. With FetchOnly, submissions are only built, and no grade changes.
	Dependencies     string
	Fetch, FetchOnly bool
	// Dir is the directory of the class. It is created if necessary. Final grades that
	// it contains are kept.
	Dir string
	// Jobs is the number of submissions that are graded in parallel.
	Jobs int
	// MoreJobs: while submissions that run by a console leave the processors free, further ones begin. That needs
	// a sandbox in which each has its own network.
	MoreJobs bool
	// Overlap: fresh sets of a console may run side by side, unless their speed is measured.
	Overlap bool
	// Budget is the time after which nothing new is started; 0 means no limit.
	Budget time.Duration
	// Again grades everything again, also what has a final grade. Without submissions it
	// checks all stored runs again, such as with a newer version of this program.
	Again bool
	// Forget grades without the variables and files that flags added to an earlier grading of the class.
	Forget bool
	// Sandbox is the sandbox mode of the submissions.
	Sandbox sandbox.Mode
	// Programs are the limits of each program of a submission. Zero values are defaults.
	Programs procgroup.Limits
	// Worker is the command that calls the function Worker.
	Worker []string
	// Speed is the speed of this machine; see MeasureSpeed. Machine has its resources,
	// or the zero value if they are unknown.
	Speed   machine.Speed
	Machine machine.Machine
	// Gradescope is a file to which results.json of the only submission is written after
	// every set. Optional; see also Pending.
	Gradescope string
	// classDir is the directory of the class, and shard the share; see Take.
	classDir string
	shard    *shardRecord
	roster   *gradebook.Roster // see UseRoster
	// memory is the limit of a worker, for tests. 0 means that it depends on the
	// section.
	memory int64
	// contention replaces launch.Contention, for tests.
	contention func() float64
	// admit and admitLater replace those of a load.Gate, for tests.
	admit, admitLater func(context.Context) error
	// The simulator replaces the build command, worker.Run and machine.ReadSpace.
	standInBuild func(context.Context, *build.Copy) (deps.Outcome, string, error)
	runWorker    func(context.Context, []string, *worker.Job, time.Duration, func(*worker.Event)) (*worker.End, error)
	readSpace    func(dir string) machine.Space
	// oomKills replaces machine.OOMKills, for tests.
	oomKills func() int
	// findShell and askVersion replace toolchain.Find and toolchain.AskInSandbox, for tests.
	findShell  func(ctx context.Context, dir string) *toolchain.Shell
	askVersion func(l *toolchain.Language, policy *sandbox.Policy, scratch string) string
	// tools replaces build.Tools, for tests.
	tools func() string
	// Progress is called with short progress messages, Note with messages worth a line.
	// Both are optional.
	Progress func(string)
	Note     func(format string, args ...any)
}

// grader is the state of grading one class.
type grader struct {
	Options
	hidesCount bool // of graded submissions, in the progress of one that is only opened
	factor     float64
	secret     []byte
	scratch    string
	hidden     []string
	// withheld are the reference server, its source, and the submissions that were not named.
	withheld []string
	// compilers finds them when a sandbox first needs them.
	compilers func() compilers
	// rules make the fingerprints of sections.
	rules fingerprint.Suite
	// snapshot is the suite with the files that rules have hashed, or nil if nothing is graded.
	snapshot *suite.Suite
	started  time.Time
	machine  machine.Turns
	pulse    machine.Pulse
	// suspendClass is Suspend of the class, for scores that change before anything runs.
	suspendClass func() error

	mu    sync.Mutex
	spent bool
	state map[string]string // progress by submission
	done  int
	// handled counts the submissions that this grading is through with, ran those of them that it ran.
	handled, ran int
}

// Run grades a class. A submission that fails is not an error; an error means that
// grading could not continue. The grades so far are written in every case.
func Run(ctx context.Context, o Options) (_ *gradebook.Class, err error) {
	g := newGrader(o)
	lockFile, err := g.open()
	if err != nil {
		return nil, err
	}
	defer store.Unlock(lockFile)
	defer o.release()
	if !o.FetchOnly {
		if err := g.checkAdded(); err != nil {
			return nil, err
		}
	}
	if o.shard != nil {
		if err := o.shard.write(o.Dir); err != nil {
			return nil, err
		}
	}
	if len(o.Submissions) == 0 {
		return g.class(ctx)
	}
	if g.scratch, err = store.NewScratch(lockFile); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, disk.RemoveAll(g.scratch)) }()
	if g.snapshot, err = build.Snapshot(g.Suite, g.scratch); err != nil {
		return nil, err
	}
	if open := deps.CloseStore(g.Dependencies); open != nil {
		g.Note("warning: other users can read the downloads, and only their owner can close them: %s", escape.CommandLine(append([]string{"chmod", "o="}, open...)))
	}
	if g.rules, err = fingerprint.Read(g.snapshot); err != nil {
		return nil, err
	}
	defer g.pulse.Start()()
	if g.hidden, err = g.hiddenPaths(); err != nil {
		return nil, err
	}
	policy := g.policy()
	if err := policy.Check(true); err != nil {
		return nil, err
	}
	if err := cmp.Or(g.withhold(), policy.LetEnter(g.scratch)); err != nil {
		return nil, err
	}
	if g.Sandbox == sandbox.None {
		g.Note("without a sandbox: submissions run with all your permissions, and can read and change all your files")
	}
	if policy.Alone() {
		reserved, err := policy.Reserve()
		if err != nil {
			return nil, err
		}
		defer reserved.Close()
		g.Note("%s", policy.Fallback())
		if g.Jobs > 1 {
			g.Jobs = 1
			g.Note("grading one submission at a time: without namespaces, submissions could reach each other's nodes")
		}
	}
	if g.FetchOnly {
		return &gradebook.Class{Suite: g.Suite, Dir: g.Dir}, g.fetchAll(ctx)
	}
	return g.class(ctx)
}

func newGrader(o Options) *grader {
	userfile.WriteForStaff()
	g := &grader{Options: o, factor: o.Speed.Factor(), started: time.Now(), state: map[string]string{}}
	g.classDir = cmp.Or(o.classDir, o.Dir)
	g.suspendClass = sync.OnceValue(g.suspend)
	if g.Progress == nil {
		g.Progress = func(string) {}
	}
	if g.contention == nil {
		g.contention = launch.Contention
	}
	if g.admit == nil {
		gate := load.NewGate()
		g.admit, g.admitLater = gate.Admit, gate.AdmitLater
	}
	if g.runWorker == nil {
		g.runWorker = worker.Run
	}
	if g.readSpace == nil {
		g.readSpace = machine.ReadSpace
	}
	if g.oomKills == nil {
		g.oomKills = machine.OOMKills
	}
	if g.findShell == nil {
		g.findShell = toolchain.Find
	}
	if g.askVersion == nil {
		g.askVersion = toolchain.AskInSandbox
	}
	g.compilers = sync.OnceValue(g.findCompilers)
	if g.tools == nil {
		g.tools = sync.OnceValue(func() string { return build.Tools(g.policy(), g.Suite) })
	}
	if g.Note == nil {
		g.Note = func(string, ...any) {}
	}
	return g
}

func (g *grader) suspend() error {
	class := &gradebook.Class{Dir: g.Dir}
	err := class.Suspend()
	for _, note := range class.Kept {
		g.Note("%s", note)
	}
	return err
}

// open creates the directory if necessary, locks it, and reads the secret of the class.
func (g *grader) open() (lockFile *os.File, err error) {
	if err := disk.MakeDir(filepath.Join(g.Dir, "submissions")); err != nil {
		return nil, fmt.Errorf("the class directory %s cannot be created: %w", g.Dir, disk.Reason(err))
	}
	if err := g.closeClass(); err != nil {
		return nil, err
	}
	if g.rules, err = fingerprint.Read(g.Suite); err != nil {
		return nil, err
	}
	if lockFile, err = store.Lock(g.Dir); err != nil {
		return nil, err
	}
	if err = store.Claim(g.Dir, g.Suite.Path); err == nil {
		g.secret, err = store.Secret(g.classDir)
	}
	if err != nil {
		store.Unlock(lockFile)
		return nil, err
	}
	return lockFile, nil
}

// closeClass makes the class no more open than its suite and test sets, of which it gets copies, and closes it to the
// users outside its group.
func (g *grader) closeClass() error {
	sources := g.Suite.Files()
	if cmp.Or(userfile.RestrictTo(g.classDir, sources...), userfile.RestrictTo(g.Dir, sources...)) != nil {
		const format = "%s is open to users who cannot read the suite or a test set, and only its owner can close it: " +
			"let its group read these files, or choose other --results"
		return fmt.Errorf(format, disk.Shown(g.classDir))
	}
	if cmp.Or(disk.CloseToOthers(g.classDir), disk.CloseToOthers(g.Dir)) != nil {
		g.Note("warning: other users can read this class, and only its owner can close it: chmod o= %s", disk.Shown(g.classDir))
	}
	return nil
}

// class grades all submissions. It keeps the files of the class up to date meanwhile.
func (g *grader) class(ctx context.Context) (*gradebook.Class, error) {
	c := &gradebook.Class{Suite: g.Suite, Dir: g.Dir, Grades: make([]*score.Grade, len(g.Submissions))}
	if g.shard != nil {
		c.Elsewhere = g.shard.Identities
	}
	err := c.OpenRoster(g.roster)
	if err != nil {
		return nil, err
	}
	if err := c.Withdraw(); err != nil {
		return nil, err
	}
	g.resolveOverrides(c)
	named := make([]*submission, len(g.Submissions))
	for i, dir := range g.Submissions {
		file, err := g.load(dir)
		if err == nil {
			err = file.enrol()
		}
		if err != nil {
			return nil, err
		}
		named[i], c.Grades[i] = &submission{class: g, entry: dir, file: file}, score.Clone(file.current())
	}
	if c.Others, err = g.others(ctx); err != nil {
		return nil, err
	}
	if err := c.Write(); err != nil {
		return nil, err
	}
	var wg sync.WaitGroup
	var mu sync.Mutex // guards failure
	var failure error
	files := gradebook.NewRefresher(c)
	g.machine.Jobs = g.Jobs
	most := g.mostJobs()
	for i, s := range named {
		named[i] = nil // its earlier grade need not outlive it
		s.file.announce = func(grade *score.Grade, save func() error) error { return files.Announce(i, grade, save) }
		g.machine.Begin(ctx, most, g.admit)
		wg.Go(func() {
			defer g.machine.End()
			h, err := s.grade(ctx)
			mu.Lock()
			g.finished(h)
			failure = errors.Join(failure, err)
			mu.Unlock()
			files.Finish(i, h.grade)
		})
	}
	wg.Wait()
	files.Close()
	g.Progress("")
	c.Interrupted, c.Spent = ctx.Err() != nil, g.spent
	return c, errors.Join(failure, c.Finish())
}

// consolesPerCPU bounds the submissions that run at a time. A console uses about a tenth of a processor.
const consolesPerCPU = 8

// mostJobs returns how many submissions may be graded at a time if the processors stay free.
func (o *Options) mostJobs() int {
	most, consoles := max(o.Jobs, 1), o.Suite.TakesConsoles()
	if !o.MoreJobs || !consoles || !load.Measurable() || !(&sandbox.Policy{Mode: o.Sandbox}).HasOwnFiles() {
		return most
	}
	for float64(most) < consolesPerCPU*o.Machine.CPUs && o.Machine.Shortage(o.Suite, most+1) == "" {
		most++
	}
	return most
}

// AddsJobs reports whether MoreJobs takes effect, for a suite that is made for consoles.
func (o *Options) AddsJobs() bool {
	return (o.Suite.Console != "" || o.Suite.Consoles != "") && o.mostJobs() > o.Jobs
}

// overloaded returns an error if other programs use so much of this machine that a timeout
// says nothing about a submission.
func (g *grader) overloaded() error {
	if times := g.contention(); times > machine.MaxContention {
		return fmt.Errorf("it timed out while other programs used the processors of this machine (a computation took %.0f times as long as alone), so this is no result: stop them, and grade it again", times)
	}
	return nil
}

// resultDir returns the directory of a submission's results.
func (g *grader) resultDir(dir string) string {
	return filepath.Join(g.Dir, "submissions", filepath.Base(dir))
}

// stopped reports whether nothing new may be started, because of an interrupt or the
// budget.
func (g *grader) stopped(ctx context.Context) bool {
	if ctx.Err() != nil {
		return true
	}
	if g.Budget == 0 || time.Since(g.started) < g.Budget {
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.spent = true
	return true
}

// progress reports the progress of one submission, together with that of the others.
func (g *grader) progress(name, text string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if text == "" {
		delete(g.state, name)
	} else {
		g.state[name] = text
	}
	var all []string
	for _, n := range textfmt.SortedKeys(g.state) {
		all = append(all, escape.Text(n)+": "+g.state[n])
	}
	if !g.hidesCount {
		all = slices.Insert(all, 0, fmt.Sprintf("%d of %d graded", g.done, len(g.Submissions)))
	}
	g.Progress(strings.Join(all, "; "))
}

func (g *grader) finished(s handled) {
	g.progress(s.grade.Submission, "")
	g.mu.Lock()
	if s.grade.Status.Final() {
		g.done++
	}
	if g.handled++; !s.kept {
		g.ran++
	}
	done, left := g.handled, g.timeLeft()
	g.mu.Unlock()
	g.Progress("")
	text := fmt.Sprintf("%d of %d: %s: %s", done, len(g.Submissions), escape.Text(s.grade.Submission), s.grade.Status)
	if s.grade.Score != nil {
		text += fmt.Sprintf(", %s of %s points", score.Format(*s.grade.Score), score.Format(s.grade.Max))
	}
	if s.grade.OverrideOutlived() {
		text += "; " + s.grade.Stale()
	}
	switch {
	case gradebook.Unreplaced(s.grade) != nil:
		text += " (the earlier result stays)"
	case s.kept && s.before != nil:
		text += fmt.Sprintf(" (stored runs were checked again; before: %s)", score.Format(*s.before))
	case s.kept:
		text += " (unchanged)"
	case left > time.Minute:
		text += "; about " + textfmt.Duration(left) + " left"
	}
	g.Note("%s", text)
}

// hiddenPaths returns the paths that submissions must not read: the class, all
// submissions, the suite and the files of its sections.
func (g *grader) hiddenPaths() ([]string, error) {
	paths := []string{g.classDir, g.Dir, g.scratch}
	for _, dir := range g.Submissions {
		for _, part := range g.handedIn(dir).Parts {
			paths = append(paths, part.Path)
		}
	}
	paths = slices.Compact(paths)
	copies, err := sandbox.Copies(g.Suite.Files()...)
	if err != nil {
		return nil, err
	}
	paths = slices.Concat(paths, g.Suite.Files(), copies)
	if g.Gradescope != "" {
		paths = append(paths, g.Gradescope)
	}
	for i, p := range paths {
		abs, err := filepath.Abs(p)
		if err != nil {
			return nil, err
		}
		paths[i] = abs
	}
	return paths, nil
}

// policy returns the sandbox of the submission's programs.
func (g *grader) policy() *sandbox.Policy { return g.policyWith(g.compilers().access) }

func (g *grader) policyWith(compilers toolchain.Access) *sandbox.Policy {
	p := &sandbox.Policy{
		Mode: g.Sandbox, Hidden: g.hidden, Withheld: g.withheld, Visible: g.Suite.Tools,
		Env: append(g.Machine.Env(g.Suite), g.Suite.Env...), Limits: g.Programs,
	}
	compilers.Show(p)
	return p
}

// allowed returns the time for the build of a submission and all its sections.
func (g *grader) allowed(console bool) time.Duration {
	return machine.Scaled(suite.SubmissionTime(g.Suite, console), g.factor)
}
