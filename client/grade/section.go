package grade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"paxbank/client/course"
	"paxbank/client/escape"
	"paxbank/client/internal/grading/disk"
	"paxbank/client/internal/grading/fingerprint"
	"paxbank/client/internal/grading/machine"
	"paxbank/client/internal/grading/score"
	"paxbank/client/internal/grading/source"
	"paxbank/client/internal/grading/store"
	"paxbank/client/internal/grading/wording"
	"paxbank/client/internal/grading/worker"
	"paxbank/client/launch"
)

// sections runs the sections that are not graded yet, in the order of the suite.
func (s *submission) sections(ctx context.Context, how source.Commands) error {
	node, err := launch.Argv(how.Node)
	if err != nil {
		return &score.RejectedError{Why: "node: " + err.Error()}
	}
	for i := range s.Suite.Sections {
		r := &s.grade.Sections[i]
		switch {
		case r.Status.Final():
			continue
		case errors.Is(context.Cause(ctx), machine.ErrSubmissionTime):
			if err := s.overloaded(); err != nil {
				return err
			}
			if how.Console != "" { // a description that does not fit waits for every deadline
				return &score.HeldError{Review: score.SlowRun, Detail: machine.ErrSubmissionTime.Error()}
			}
			s.fail(machine.ErrSubmissionTime.Error())
			return nil
		case s.stopped(ctx):
			return nil
		}
		if r.Console != "" && s.Suite.Sections[i].Generated != nil {
			r.Hold(&score.HeldError{Review: score.NoSchedules, Detail: "the messages of a program that runs by its console cannot be held"})
		} else if held := s.Suite.Sections[i].NeedsTestSet(r.Console); held != nil {
			r.Hold(held)
		} else if err := s.section(ctx, i, s.fingerprint(&s.Suite.Sections[i], how), node); err != nil {
			return err
		}
		s.Suite.Sections[i].Score(r)
		if err := s.write(); err != nil {
			return err
		}
	}
	return nil
}

// section runs one section as often as the suite specifies. If it is interrupted, its
// runs are discarded and it is repeated later.
func (s *submission) section(ctx context.Context, i int, f *fingerprint.Fingerprint, node []string) error {
	r := &s.grade.Sections[i]
	s.time.Stop() // waiting for other submissions costs no time of this one
	defer s.machine.Hold(use(f))()
	s.time.Start()
	for k := 1; k <= f.Repeats; k++ {
		if s.stopped(ctx) && context.Cause(ctx) != machine.ErrSubmissionTime {
			return nil
		}
		run, err := s.runOnce(ctx, i, k, f, node)
		var held *score.HeldError
		switch {
		case errors.As(err, &held):
			r.Hold(held)
			return nil
		case err != nil:
			r.Status, r.Note = score.Broken, "the grader failed: "+escape.Text(err.Error())
			return nil
		case run == nil:
			r.Runs = nil
			return nil
		}
	}
	r.Status = score.Graded
	return nil
}

// use says how the runs of a section use the machine.
func use(f *fingerprint.Fingerprint) machine.Use {
	switch {
	case f.Timed:
		return machine.Exclusive
	case f.Commands.Console != "":
		return machine.Tolerant
	}
	return machine.Timely
}

// job returns a job with the inputs of a section, whose results go to dir.
func (s *submission) job(sec *Section, dir, console, name string, node []string) *worker.Job {
	f := s.fingerprint(sec, source.Commands{Build: s.copy.Commands.Build, Node: name, Console: console})
	j := &worker.Job{
		Fingerprint: *f, TestSet: disk.Abs(sec.TestSet), Sets: sec.Sets, Course: sec.Course, Expected: sec.Expected,
		Command: node, Work: s.copy.Work, Dir: dir, Factor: s.factor,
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
	return j
}

// runOnce runs the i-th section for the k-th time. It returns nil if the run was interrupted.
func (s *submission) runOnce(ctx context.Context, i, k int, f *fingerprint.Fingerprint, node []string) (*SectionRun, error) {
	sec, r := &s.Suite.Sections[i], &s.grade.Sections[i]
	dir := filepath.Join(sec.Directory(i), fmt.Sprintf("run-%0*d", len(strconv.Itoa(f.Repeats)), k))
	j := s.job(sec, disk.Abs(filepath.Join(s.resultDir(), dir)), f.Commands.Console, f.Commands.Node, node)
	r.Runs = append(r.Runs[:k-1], SectionRun{Dir: filepath.ToSlash(dir)})
	run := &r.Runs[k-1]
	if f.Randomise {
		j.Seed = store.SeedOf(s.secret, s.grade.Submission, sec.Name, k)
		run.Seed = fmt.Sprintf("%016x", j.Seed)
	}
	if f.Timed && f.Commands.Console != "" {
		j.Timing = worker.NextTiming(sec, store.SeedOf(s.secret, s.grade.Submission, sec.Name+"\x00timing", k), r.Runs[:k-1])
	}
	err := s.makeRoom(j)
	defer disk.RemoveAll(j.Scratch) // if this fails, the scratch directory is removed later
	if err != nil {
		return nil, err
	}
	events := &runEvents{s: s, run: run, label: sec.Name, sets: len(sec.Plan.Sets)}
	if f.Repeats > 1 {
		events.label = fmt.Sprintf("%s, run %d of %d", sec.Name, k, f.Repeats)
	}
	events.show("")
	start, limit := time.Now(), machine.Scaled(f.Limit, s.factor)
	end, err := worker.Run(ctx, s.Worker, j, limit, events.receive)
	run.Seconds = score.Tidy(time.Since(start).Seconds())
	if events.confirming {
		s.time.Start()
	}
	if f.Generated != nil {
		run.Settle()
	}
	switch {
	case err != nil || events.failed != nil:
		return nil, errors.Join(err, events.failed)
	case end != nil:
		run.Measured, run.Order, run.Reference = end.Measured, end.Order, end.Reference
		run.Note, run.NodesFailed = wording.OneLine(end.Nodes), end.Nodes != ""
		s.grade.Containment = end.Containment
		return run, s.whyNoResult(run, j, end.Ended)
	case errors.Is(context.Cause(ctx), machine.ErrSubmissionTime):
		run.Note = machine.ErrSubmissionTime.Error()
	case ctx.Err() != nil:
		return nil, nil
	default:
		run.Note = fmt.Sprintf("not finished after %s", limit.Round(time.Second))
	}
	run.OutOfTime = true
	if f.Commands.Console != "" { // which gets no score in any case
		return run, nil
	}
	return run, s.overloaded()
}

// makeRoom creates the directories of a job, and gives it its share of the machine.
func (s *submission) makeRoom(j *worker.Job) (err error) {
	if err := errors.Join(os.RemoveAll(j.Dir), os.MkdirAll(j.Dir, 0o755)); err != nil {
		return err
	}
	if j.Scratch, err = os.MkdirTemp(s.scratch, "run-"); err != nil {
		return err
	}
	if err := os.Chmod(j.Scratch, 0o711); err != nil {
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

// whyNoResult returns an error if a finished run says nothing about the submission. exited: its nodes ended by
// themselves, so they did not time out.
func (s *submission) whyNoResult(run *SectionRun, j *worker.Job, exited bool) error {
	console := j.Commands.Console != ""
	if held := s.copy.DiagnoseRun(run, console, j.Dir); held != nil {
		return held
	}
	if !console && run.TimedOut() && !exited {
		return s.overloaded()
	}
	return nil
}

// runEvents keeps a run up to date with what its worker reports.
type runEvents struct {
	s          *submission
	run        *SectionRun
	label      string
	sets       int // of the section
	confirming bool
	failed     error // of storing the grade
}

func (r *runEvents) receive(e *worker.Event) {
	switch {
	case e.Confirming != 0:
		if !r.confirming { // reducing must not use up the time of the later sections
			r.s.time.Stop()
		}
		r.confirming = true
		r.show(fmt.Sprintf("confirming set %d", e.Confirming))
	case e.Confirmation != nil:
		r.run.Confirm(*e.Confirmation)
	case e.Set == nil:
		r.show(escape.Text(e.Progress))
	default:
		r.add(e.Set)
	}
}

func (r *runEvents) add(set *SetRun) {
	set.Note = wording.OneLine(set.Note)
	if known := r.run.Set(set.Set); known != nil {
		*known = *set
	} else {
		r.run.Sets = append(r.run.Sets, *set)
	}
	r.show("")
	r.failed = errors.Join(r.failed, r.s.write())
}

// show says how far the run is, and what it is doing.
func (r *runEvents) show(step string) {
	text := fmt.Sprintf("%s, %d of %d sets done", r.label, len(r.run.Sets), r.sets)
	if step != "" {
		text += ", " + step
	}
	r.s.progress(r.s.grade.Submission, text)
}
