package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"paxbank/client/grade"
	"paxbank/client/grade/feedback"
	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/client/harness"
	"paxbank/client/judge/result"
	"paxbank/client/support/escape"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/textfmt"
)

// gradeCommand is `client grade`.
type gradeCommand struct {
	Submissions   []string          `arg:"" optional:"" name:"submission" placeholder:"DIR" help:"Submissions: directories, zip or tar archives, or the bulk download of a course site. Without any, the stored runs of the class are checked and scored by the current suite, and nothing is run. After the word merge: directories of shards whose grades are put together."`
	Suite         string            `required:"" placeholder:"SUITE.yaml" help:"Suite file (docs/reference/suites.md)."`
	Check         bool              `help:"Only check the suite, and whether this machine has the right compilers, enough memory and enough speed."`
	Bulk          string            `enum:"auto,yes,no" default:"auto" help:"Whether an archive holds a whole class: yes, no, or auto (decide by its content)."`
	Fetch         bool              `help:"Let builds download from this machine's package registries. Nodes and consoles stay offline (docs/reference/dependencies.md)."`
	FetchOnly     bool              `help:"Build for the sake of the downloads and grade nothing, for machines that grade without a network."`
	Dependencies  string            `placeholder:"DIR" help:"Directory of the downloaded dependencies (default: .dependencies in the results)."`
	Jobs          *int              `placeholder:"N" help:"Number of submissions to grade in parallel. Default: one for every four CPUs, at least one, and more while submissions with a console leave the processors free."`
	NoOverlap     bool              `help:"Run the sets of a console one after the other, and start no more submissions than --jobs (docs/reference/consoles.md)."`
	Budget        time.Duration     `placeholder:"2h" help:"Start no further runs after this time. The remaining submissions are not graded."`
	Shard         string            `placeholder:"3/16" help:"Grade only the third of 16 shares of the class, for a job array: auto/16 takes the number from the job's environment (Slurm, Kubernetes, GitLab), auto also how many there are. See grade merge."`
	Again         bool              `help:"Grade everything again, also what was graded before. Without submissions: check all stored runs again."`
	Sandbox       string            `enum:"auto,none,permissions,required" default:"auto" help:"Run submissions in a sandbox: auto (bubblewrap or, as root in a container without namespaces, separate users and Landlock), permissions (the same, but also without Landlock), required (bubblewrap only), none (they run with all your permissions)."`
	SlowMachineOK bool              `name:"slow-machine-ok" help:"Grade even if this machine is too slow for fair deadlines."`
	Provide       map[string]string `mapsep:"none" placeholder:"NAME=PATH" help:"Copy this file or directory into every submission, in addition to the suite's own. May be repeated."`
	Env           map[string]string `mapsep:"none" placeholder:"NAME=VALUE" help:"Environment variable for builds and nodes, in addition to the suite's; {work} is replaced by the directory of the submission's copy. May be repeated."`
	Forget        bool              `help:"Grade without an --env or --provide that the class was graded with."`
	Gradescope    string            `placeholder:"FILE" help:"Write results.json for Gradescope to this file, at the start and after every set. For a single submission."`
	Results       string            `default:"results" env:"PAXBANK_RESULTS" placeholder:"DIR" help:"Directory for the results, in DIR/class/SUITE (default: results)."`
	rosterFlags
}

// mergeWord in front of directories makes them shards instead of submissions.
const mergeWord = "merge"

func (c *gradeCommand) run(d *cli) (int, error) {
	if len(c.Submissions) > 0 && c.Submissions[0] == mergeWord {
		return c.merge(d, c.Submissions[1:])
	}
	o := grade.Options{
		Budget: c.Budget, Again: c.Again, Forget: c.Forget, Sandbox: sandbox.Mode(c.Sandbox), Gradescope: c.Gradescope,
		Dir: filepath.Join(c.Results, "class", harness.Stem(c.Suite)), Progress: longProgress(d), Note: d.note,
		Fetch: c.Fetch || c.FetchOnly, FetchOnly: c.FetchOnly, Dependencies: cmp.Or(c.Dependencies, filepath.Join(c.Results, ".dependencies")),
	}
	// Mistakes in the suite and among the submissions are reported together.
	suiteErr := c.readSuite(&o)
	if err := errors.Join(o.Collect(c.Submissions, c.Bulk), suiteErr); err != nil {
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	submissions, suite := o.Submissions, o.Suite
	noteRecordedBanks(d, suite)
	jobs, why := c.jobs()
	if err := c.checkFlags(jobs, len(submissions), o.Fetch); err != nil {
		return result.ExitUsage, err
	}
	if runs := len(submissions) > 0 || c.Check; runs {
		if err := suite.CheckRunnable(); err != nil {
			return result.ExitUsage, &exitError{result.ExitUsage, err}
		}
	}
	if err := d.keep(c.Gradescope); err != nil {
		return result.ExitUsage, err
	}
	// Write this file before any step that takes long or can fail, so that Gradescope
	// finds it in every case.
	if err := c.pending(suite, ""); err != nil {
		return result.ExitInternal, err
	}
	self, err := os.Executable()
	if err != nil {
		return result.ExitInternal, fmt.Errorf("finding the path of this program: %w", err)
	}
	ctx, stop := d.interruptible()
	defer stop()
	o.Jobs, o.Worker, o.Machine = jobs, []string{self, worker.Command}, machine.Read()
	o.Overlap, o.MoreJobs = !c.NoOverlap, !c.NoOverlap && c.Jobs == nil
	if len(submissions) == 0 && !c.Check {
		return c.update(ctx, d, o)
	}
	if err := c.share(d, &o); err != nil {
		return result.ExitUsage, err
	}
	if len(o.Submissions) == 0 && !c.Check {
		d.note("this share of the class is empty: there is nothing to grade")
		return result.ExitPass, nil
	}
	if c.FetchOnly && !c.Check {
		o.Speed = machine.Reference // nothing is timed
		if _, err := grade.Run(ctx, o); ctx.Err() != nil {
			return result.ExitInterrupted, nil
		} else if err != nil {
			return result.ExitUsage, startError(err)
		}
		return result.ExitPass, nil
	}
	noteCautions(d, suite)
	checked := result.ExitPass
	if c.Check {
		noteAdvice(d, suite)
		checked = noteWrongRows(d, suite)
	}
	if err := c.checkMachine(ctx, d, &o); err != nil {
		return codeOf(err), err
	}
	if c.Check {
		if err := checkCompilers(d, o); err != nil {
			return codeOf(err), err
		}
	}
	if len(o.Submissions) == 0 { // with --check: estimate one submission
		o.Submissions = []string{"submission"}
	}
	estimate, err := o.Estimate()
	if err != nil {
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	if len(submissions) == 0 {
		d.note("each submission takes about %s", textfmt.Duration(estimate.Likely))
	} else {
		d.note("%s", estimate)
	}
	if c.Check {
		return checked, nil
	}
	if len(o.Submissions) > 1 {
		d.note("%d in parallel, %s", jobs, why)
	}
	if o.AddsJobs() && len(o.Submissions) > 1 {
		d.note("more projects run at once when the processors are idle")
	}
	began := time.Now()
	class, err := grade.Run(ctx, o)
	if class == nil {
		return result.ExitUsage, errors.Join(startError(err), c.pending(suite, notGraded+"the grader cannot start"))
	}
	if err == nil && c.Gradescope == "" {
		err = prepareClass(ctx, d, o, class, began)
	}
	code, err := c.print(d, class, err)
	if grade.ToPrepare(class) != nil && c.Gradescope == "" && c.Shard == "" {
		d.note("Describe the projects that wait with:")
		fmt.Fprintln(d.stderr, escape.CommandLine(commandForClass("describe", c.Suite, c.Results, c.Fetch)))
	}
	if ctx.Err() != nil {
		code = result.ExitInterrupted
	}
	return code, err
}

// noteRecordedBanks names the banks that sections take from their expected files.
func noteRecordedBanks(d *cli, s *suite.Suite) {
	for i := range s.Sections {
		if sec := &s.Sections[i]; !sec.Plan.RecordedBank().IsBuiltInBank() {
			d.note("Section %s: %s", sec.Name, escape.Text(sec.Plan.Bank))
		}
	}
}

// checkFlags refuses flags that do not fit each other, or the number of submissions.
func (c *gradeCommand) checkFlags(jobs, submissions int, fetches bool) error {
	switch {
	case jobs < 1:
		return usage("--jobs %d: must be at least 1", jobs)
	case c.Shard != "" && submissions == 0:
		return usage("--shard %s is a share of the class: name the directories of all submissions", c.Shard)
	case fetches && submissions == 0 && !c.Check:
		return usage("name the submissions whose dependencies are to be fetched")
	case c.Budget < 0:
		return usage("--budget %s must not be negative", c.Budget)
	case submissions != 1 && c.Gradescope != "" && !c.Check:
		return usage("--gradescope %s works with one submission only, got %d", c.Gradescope, submissions)
	}
	return nil
}

func noteCautions(d *cli, s *suite.Suite) { d.noteEach(suite.Cautions(s)...) }

func noteAdvice(d *cli, s *suite.Suite) { d.noteEach(suite.Advice(s)...) }

// noteWrongRows names the expected rows that no right bank can meet, and returns the exit code of --check.
func noteWrongRows(d *cli, s *suite.Suite) int {
	paragraphs := suite.WrongRows(s)
	if paragraphs == nil {
		return result.ExitPass
	}
	d.noteEach(paragraphs...)
	return result.ExitUnknown
}

// share limits the options to the shard that was asked for.
func (c *gradeCommand) share(d *cli, o *grade.Options) error {
	if c.Shard == "" {
		// The class may be divided in another way, so this is only a hint.
		if s, from, err := grade.ParseShard("auto", os.Getenv); err == nil && s.Of > 1 && len(o.Submissions) > 1 && !c.Check {
			d.note("%s is set, and every job grades all %d submissions: with --shard auto each takes a share", from, len(o.Submissions))
		}
		return nil
	}
	s, from, err := grade.ParseShard(c.Shard, os.Getenv)
	switch {
	case err != nil:
		return usage("--shard %w", err)
	case c.Gradescope != "":
		return usage("--shard and --gradescope exclude each other: Gradescope grades one submission at a time")
	}
	all := len(o.Submissions)
	o.Take(s)
	if from != "" {
		from = " (" + from + ")"
	}
	d.note("shard %s%s: %d of %d submissions", s, from, len(o.Submissions), all)
	return nil
}

// merge is `client grade merge`.
func (c *gradeCommand) merge(d *cli, dirs []string) (int, error) {
	if c.Shard != "" || c.Check || c.Again || c.Gradescope != "" {
		return result.ExitUsage, usage("grade merge takes only --suite, --results and --roster")
	}
	o := grade.Options{Dir: filepath.Join(c.Results, "class", harness.Stem(c.Suite)), Progress: progressTo(d.stderr), Note: d.note}
	if err := c.readSuite(&o); err != nil {
		return result.ExitUsage, err
	}
	ctx, stop := d.interruptible()
	defer stop()
	class, missing, err := grade.Merge(ctx, o, dirs)
	if class == nil {
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	code, err := c.print(d, class, err)
	for _, m := range missing {
		d.note("%s", m)
	}
	return code, err
}

// update grades the class by the current suite from its stored runs.
func (c *gradeCommand) update(ctx context.Context, d *cli, o grade.Options) (int, error) {
	if _, err := os.Stat(o.Dir); err != nil {
		return result.ExitUsage, nothingGraded(o.Dir)
	}
	o.Speed = machine.Reference // nothing is run
	class, err := grade.Run(ctx, o)
	switch {
	case class == nil:
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	case len(class.All()) == 0 && err == nil:
		return result.ExitUsage, nothingGraded(o.Dir)
	}
	return c.print(d, class, err)
}

func nothingGraded(dir string) error {
	return usage("no submission given, and %s has no earlier grades: name the directories of the submissions, or use --check", harness.Shown(dir))
}

// print prints the class. err is the error of grading it.
func (c *gradeCommand) print(d *cli, class *gradebook.Class, err error) (int, error) {
	d.noteEach(class.Kept...)
	// A shard and Gradescope see only a part of the class.
	if names := class.UnknownNames(); len(names) > 0 && c.Shard == "" && c.Gradescope == "" && err == nil && !class.Interrupted {
		unknown := usage("%s: %q is not the name of exactly one submission or student: use the names of the gradebook, or all- and a reason that docs/reference/reasons.md lists. There is no file to upload until then", class.Suite.OverridesPath, names)
		return result.ExitUsage, errors.Join(class.Print(d.stdout), unknown)
	}
	err = errors.Join(err, class.Print(d.stdout), class.PrintRoster(d.stdout), class.PrintReports(d.stdout))
	if class.Spent {
		d.note("the budget of %s is used up: run the same command again to continue", c.Budget)
	}
	d.note("gradebook of %s: %s", textfmt.Count(len(class.All()), "submission"), harness.Shown(filepath.Join(class.Dir, gradebook.GradebookFile)))
	d.note("class page: %s", harness.Shown(filepath.Join(class.Dir, gradebook.ClassPageFile)))
	return class.ExitCode(), err
}

// readSuite reads the suite and adds the files and variables of the command line. It also reads the roster.
func (c *gradeCommand) readSuite(o *grade.Options) error {
	suite, err := suite.Read(c.Suite)
	if err != nil {
		return &exitError{result.ExitUsage, err}
	}
	if err := suite.Add(c.Provide, c.Env); err != nil {
		return &exitError{result.ExitUsage, err}
	}
	o.Suite = suite
	return c.useRoster(o)
}

// notGraded introduces the reason that Gradescope shows if nothing was graded.
const notGraded = "The submission was not graded, for a reason that is not its fault: "

// pending writes the file for Gradescope in its state before any run. Students see why.
func (c *gradeCommand) pending(suite *suite.Suite, why string) error {
	if c.Gradescope == "" {
		return nil
	}
	return feedback.Pending(c.Gradescope, suite, why)
}

// checkMachine checks whether this machine has enough memory for the suite and is fast
// enough.
func (c *gradeCommand) checkMachine(ctx context.Context, d *cli, o *grade.Options) error {
	refused := func(err error) error {
		return errors.Join(err, c.pending(o.Suite, notGraded+err.Error()))
	}
	if err := (&sandbox.Policy{Mode: o.Sandbox}).Check(true); err != nil {
		return refused(&exitError{result.ExitNodes, err})
	}
	if shortage := o.Machine.Shortage(o.Suite, o.Jobs); shortage != "" {
		return refused(&exitError{result.ExitNodes, errors.New(shortage)})
	}
	var err error
	if o.Speed, err = machine.MeasureSpeed(ctx, os.TempDir()); err != nil {
		return refused(fmt.Errorf("measuring this machine: %w", err))
	}
	if o.Machine.Quota {
		d.note("available here: %s", o.Machine)
	}
	if err := c.checkSpeed(d, o.Speed); err != nil {
		return refused(err)
	}
	return nil
}

// startError returns the error of a grading that could not start.
func startError(err error) error {
	var busy *store.BusyError
	var foreign *store.ForeignError
	var confirmation *gradebook.ConfirmationError
	var forgotten *grade.ForgottenError
	if errors.As(err, &forgotten) || errors.As(err, &busy) || errors.As(err, &foreign) || errors.As(err, &confirmation) {
		return &exitError{result.ExitUsage, err}
	}
	return &exitError{result.ExitNodes, err}
}

// cpusPerJob is the number of CPUs for a submission. Nine nodes and the client keep two
// CPUs busy; the rest is reserve.
const cpusPerJob = 4

// jobs returns how many submissions are graded in parallel, and the reason.
func (c *gradeCommand) jobs() (n int, why string) {
	if c.Jobs != nil {
		return *c.Jobs, "as set by --jobs"
	}
	n = max(1, runtime.NumCPU()/cpusPerJob)
	return n, fmt.Sprintf("because each starts many processes and this machine has %d CPUs (change it with --jobs)", runtime.NumCPU())
}

// checkSpeed reports how fast this machine is. It returns an error if correct
// submissions could miss their deadlines here.
func (c *gradeCommand) checkSpeed(d *cli, speed machine.Speed) error {
	factor := speed.Factor()
	const worthTelling = 1.05
	if factor >= worthTelling {
		d.note("this machine is %.2f times slower than usual, so deadlines are that much longer", factor)
	}
	switch {
	case factor <= machine.SlowestFactor:
		return nil
	case c.SlowMachineOK:
		d.note("it is too slow for fair grades, but --slow-machine-ok is set")
		return nil
	}
	remedy := "stop other programs, use another machine"
	withoutDisk := speed
	withoutDisk.Sync = 0
	if withoutDisk.Factor() <= machine.SlowestFactor { // as on a Mac, where a full sync is very slow
		remedy = "its disk is slow to sync, so set TMPDIR to a directory in memory"
	}
	return &exitError{result.ExitNodes, fmt.Errorf("this machine is too slow to grade on (%.2f times slower than usual, the limit is %d): correct submissions may fail here; %s, or set --slow-machine-ok",
		factor, machine.SlowestFactor, remedy)}
}
