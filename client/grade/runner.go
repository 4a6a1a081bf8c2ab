package grade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/fingerprint"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/client/input/course"
	"paxbank/client/nodes/launch"
	"paxbank/client/support/sandbox"
)

// runner is the third stage: it runs sections on a built copy, and fills in their attempts.
type runner struct {
	class  *grader
	name   string        // of the submission
	folder *store.Folder // gets the runs
	work   *workspace
	built  built
	node   []string           // the command that starts a node or the console
	clock  *machine.Allowance // the submission's own time
	// store is called with an attempt that has got further, so that a kill loses little.
	store func(*attempt) error

	conditions score.Conditions
	without    []string // the files with saved state that its runs do not get
}

func (r *runner) isConsole() bool { return r.work.copy.Commands.Console != "" }

// checkpoint stores an attempt that goes on. The end of its section reports an error that lasts.
func (r *runner) checkpoint(a *attempt) {
	a.result.Conditions = new(r.conditions)
	_ = r.store(a)
}

// timeError returns the error for the sections that a submission has no time left for. They wait for staff.
func (r *runner) timeError() error {
	if err := r.work.delayed(); err != nil {
		return err
	}
	return &score.HeldError{Reason: score.NoTimeLeft, Detail: machine.ErrSubmissionTime.Error()}
}

// section runs one section as often as the suite specifies, and reports whether its attempt has got a status. If it
// is interrupted, a later grading goes on with the run that was cut short.
func (r *runner) section(ctx context.Context, a *attempt) (ended bool, err error) {
	if held := cannotRun(a.section, a.inputs.Commands.Console); held != nil {
		a.result.Hold(held)
		return true, nil
	}

	r.class.progress(r.name, a.section.Name+", waiting for its turn")
	r.clock.Stop() // waiting for other submissions costs no time of this one
	defer r.class.machine.Hold(use(a.inputs))()
	r.clock.Start()
	dir := store.DirOf(&a.result)
	if dir == "" {
		if dir, err = r.folder.Place(a.section.Directory(a.index)); err != nil {
			return false, err
		}
	}

	repeats := a.inputs.Repeats
	for k := len(a.result.Runs) + 1; k <= repeats; k++ {
		if r.class.stopped(ctx) && !outOfTime(ctx) {
			return false, nil
		}
		empty := score.SectionRun{Dir: fmt.Sprintf("%s/run-%0*d", dir, len(strconv.Itoa(repeats)), k)}
		a.result.Runs = append(a.result.Runs, empty)
		run := a.lastRun()
		outcome, err := r.runFairly(ctx, a)
		if !counts(outcome) {
			*run = score.SectionRun{Dir: run.Dir, Others: run.Others} // its logs stay
			return !errors.Is(err, errInterrupted) && a.withhold(outcome), nil
		}
		run.Complete = !score.MayGoAway(outcome.Disruptions)
		a.addDisruptions(outcome.Disruptions)
		if k < repeats {
			r.checkpoint(a)
		}
	}
	a.result.Status = score.Graded
	return true, nil
}

// cannotRun returns why a section cannot be given to a submission, or nil. console is its description, or "".
func cannotRun(sec *suite.Section, console string) *score.HeldError {
	if console != "" && suite.Midflight(sec.Generated) {
		return &score.HeldError{Reason: score.GeneratedTestsNotRun, Detail: "the messages of a program that runs by its console cannot be held"}
	}
	return sec.NeedsTestSet(console)
}

// counts reports whether a run shows what a submission can do, even if its lost points are not final.
func counts(o score.Outcome) bool {
	ruling, disruption := score.Decide(o)
	ranBesideDisruption := ruling == score.Retry && o.Ran
	return ruling.IsFinal() || ranBesideDisruption || disruption.Kind == score.Mismatch
}

// use says how the runs of a section use the machine.
func use(f *fingerprint.Fingerprint) machine.Use {
	switch {
	case f.Timed, f.Alone:
		return machine.Exclusive
	case f.Commands.Console != "":
		return machine.Tolerant
	}
	return machine.Timely
}

// job returns a job with the inputs of a section, whose results go to dir.
func (r *runner) job(sec *suite.Section, dir string, without []string) *worker.Job {
	how := r.work.copy.Commands
	j := &worker.Job{
		Fingerprint: r.class.rules.Of(sec, r.work.copy.Files.Hash, how),
		TestSet:     disk.Abs(sec.TestSet), Sets: sec.Sets, Course: sec.Course, Expected: sec.Expected,
		Work: r.work.copy.Work, Built: r.work.copy.Work, Without: without, Dir: dir, Factor: r.class.factor,
		Policy: r.work.nodePolicy(), Memory: cmp.Or(r.class.memory, worker.MemoryFor(sec.Plan)),
	}
	if course.IsFile(sec.Course) {
		j.Course = disk.Abs(sec.Course)
	}
	for _, t := range sec.Topology {
		j.Topology = append(j.Topology, disk.Abs(t))
	}
	if how.Node == r.class.Suite.Node {
		launch.ShowProgram(j.Policy, r.node)
	}
	j.Command, j.Setup = r.work.copy.WithBeside(r.node), r.work.copy.BesideSetup()
	return j
}

// makeRoom creates the directories of a job, and gives it its share of the machine.
func (r *runner) makeRoom(j *worker.Job) (err error) {
	if err := errors.Join(disk.RemoveAll(j.Dir), disk.MakePrivateDir(j.Dir)); err != nil {
		return err
	}
	if j.Scratch, err = sandbox.MakeScratch(r.work.temp, "run-"); err != nil {
		return err
	}
	if j.Commands.Console != "" { // such programs write files beside their own
		j.Work = filepath.Join(j.Scratch, "work")
		if out, err := exec.Command("cp", "-a", r.work.copy.Work, j.Work).CombinedOutput(); err != nil {
			return fmt.Errorf("copying the submission: %w: %s", err, out)
		}
		j.Policy.Work, j.Policy.WorkReadOnly = j.Work, false
	}
	if use(&j.Fingerprint) == machine.Tolerant {
		j.Asks, j.Overlap = true, r.class.Overlap
		j.Responder = &worker.Responder{Turns: &r.class.machine, Admit: r.class.admit, Clocks: []*machine.Allowance{r.clock}}
	}
	if j.Overlap {
		j.Memory *= worker.OverlapMemory
	}
	r.work.copy.Apply(j.Policy)
	return nil
}
