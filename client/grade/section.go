package grade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/fingerprint"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/client/input/course"
	"paxbank/client/nodes/launch"
	"paxbank/client/support/shell"
)

// sections runs the sections that have an attempt, in the order of the suite.
func (s *submission) sections(ctx context.Context, how intake.Commands) error {
	node, err := shell.Argv(how.Node)
	if err != nil {
		return &score.HeldError{Reason: score.BadCommand, Detail: err.Error()}
	}
	try := s.startMajorityTry(ctx, how)
	defer try.stop()

	for _, i := range s.open() {
		if outOfTime(ctx) {
			return s.timeError()
		}
		if s.stopped(ctx) {
			return nil
		}
		attempt, sec := s.attempts[i], &s.Suite.Sections[i]
		if how.Console != "" && suite.Midflight(sec.Generated) {
			attempt.Hold(&score.HeldError{Reason: score.GeneratedTestsNotRun, Detail: "the messages of a program that runs by its console cannot be held"})
		} else if held := sec.NeedsTestSet(how.Console); held != nil {
			attempt.Hold(held)
		} else if ended, err := s.section(ctx, i, s.fingerprint(sec, how), node); !ended {
			return err
		}

		if !s.awaitMajorityTry(ctx, try, attempt) {
			attempt.Status = score.Open // the next grading keeps its runs, and makes the try
			return nil
		}
		s.end(i)
		if err := s.checkpoint(); err != nil {
			return err
		}
	}
	return nil
}

// timeError returns the error for the sections that a submission has no time left for. They wait for staff.
func (s *submission) timeError() error {
	if err := s.delayed(); err != nil {
		return err
	}
	return &score.HeldError{Reason: score.NoTimeLeft, Detail: machine.ErrSubmissionTime.Error()}
}

// section runs one section as often as the suite specifies, and reports whether its attempt has got a status. If it
// is interrupted, a later grading goes on with the run that was cut short.
func (s *submission) section(ctx context.Context, i int, f *fingerprint.Fingerprint, node []string) (ended bool, err error) {
	attempt := s.attempts[i]
	s.progress(s.grade.Submission, s.Suite.Sections[i].Name+", waiting for its turn")
	s.time.Stop() // waiting for other submissions costs no time of this one
	defer s.machine.Hold(use(f))()
	s.time.Start()
	dir := store.DirOf(attempt)
	if dir == "" {
		if dir, err = s.folder.Place(s.Suite.Sections[i].Directory(i)); err != nil {
			return false, err
		}
	}
	for k := len(attempt.Runs) + 1; k <= f.Repeats; k++ {
		if s.stopped(ctx) && !outOfTime(ctx) {
			return false, nil
		}
		empty := score.SectionRun{Dir: fmt.Sprintf("%s/run-%0*d", dir, len(strconv.Itoa(f.Repeats)), k)}
		attempt.Runs = append(attempt.Runs, empty)
		run := &attempt.Runs[k-1]
		outcome, err := s.runFairly(ctx, i, f, node)
		if !counts(outcome) {
			*run = score.SectionRun{Dir: run.Dir, Others: run.Others} // its logs stay
			return !errors.Is(err, errInterrupted) && withhold(attempt, outcome), nil
		}
		run.Complete = !score.MayGoAway(outcome.Faults)
		for _, fault := range outcome.Faults {
			if !slices.Contains(attempt.Faults, fault) {
				attempt.Faults = append(attempt.Faults, fault)
			}
		}
		if k < f.Repeats {
			s.offer(i)
			_ = s.checkpoint() // the end of the section reports an error that lasts
		}
	}
	attempt.Status = score.Graded
	return true, nil
}

// counts reports whether a run shows what a submission can do, even if its lost points are not final.
func counts(o score.Outcome) bool {
	ruling, fault := score.Decide(o)
	ranBesideFault := ruling == score.Retry && o.Ran
	return ruling.IsFinal() || ranBesideFault || fault.Kind == score.Mismatch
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
func (s *submission) job(sec *suite.Section, dir, console, name string, node []string) *worker.Job {
	f := s.fingerprint(sec, intake.Commands{Build: s.copy.Commands.Build, Node: name, Console: console})
	j := &worker.Job{
		Fingerprint: *f, TestSet: disk.Abs(sec.TestSet), Sets: sec.Sets, Course: sec.Course, Expected: sec.Expected,
		Work: s.copy.Work, Built: s.copy.Work, Without: s.without, Dir: dir, Factor: s.factor,
		Policy: s.nodePolicy(), Memory: cmp.Or(s.memory, worker.MemoryFor(sec.Plan)),
	}
	if course.IsFile(sec.Course) {
		j.Course = disk.Abs(sec.Course)
	}
	for _, t := range sec.Topology {
		j.Topology = append(j.Topology, disk.Abs(t))
	}
	if name == s.Suite.Node {
		launch.ShowProgram(j.Policy, node)
	}
	j.Command, j.Setup = s.copy.WithBeside(node), s.copy.BesideSetup()
	return j
}

// makeRoom creates the directories of a job, and gives it its share of the machine.
func (s *submission) makeRoom(j *worker.Job) (err error) {
	if err := errors.Join(disk.RemoveAll(j.Dir), disk.MakePrivateDir(j.Dir)); err != nil {
		return err
	}
	if j.Scratch, err = disk.MakeScratch(s.temp, "run-"); err != nil {
		return err
	}
	if j.Commands.Console != "" { // such programs write files beside their own
		j.Work = filepath.Join(j.Scratch, "work")
		if out, err := exec.Command("cp", "-a", s.copy.Work, j.Work).CombinedOutput(); err != nil {
			return fmt.Errorf("copying the submission: %w: %s", err, out)
		}
		j.Policy.Work, j.Policy.WorkReadOnly = j.Work, false
	}
	if use(&j.Fingerprint) == machine.Tolerant {
		j.Asks, j.Overlap = true, s.Overlap
		j.Responder = &worker.Responder{Turns: &s.machine, Admit: s.admit, Clocks: []*machine.Allowance{s.time}}
	}
	if j.Overlap {
		j.Memory *= worker.OverlapMemory
	}
	s.copy.Apply(j.Policy)
	return nil
}
