package grade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"paxbank/client/course"
	"paxbank/client/escape"
	"paxbank/client/internal/grading/disk"
	"paxbank/client/internal/grading/machine"
	"paxbank/client/internal/grading/score"
	"paxbank/client/internal/grading/source"
	"paxbank/client/internal/grading/store"
	"paxbank/client/internal/grading/wording"
	"paxbank/client/internal/grading/worker"
	"paxbank/client/launch"
	"paxbank/client/record"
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
				return &score.HeldError{Review: score.UnreadOutput, Detail: machine.ErrSubmissionTime.Error()}
			}
			s.fail(machine.ErrSubmissionTime.Error())
			return nil
		case s.stopped(ctx):
			return nil
		}
		if r.Console = how.Console; r.Console != "" && s.Suite.Sections[i].Generated != nil {
			r.Hold(&score.HeldError{Review: score.NoSchedules, Detail: "the messages of a program that runs by its console cannot be held"})
		} else if held := s.Suite.Sections[i].NeedsTestSet(r.Console); held != nil {
			r.Hold(held)
		} else if err := s.section(ctx, i, r, how.Node, node); err != nil {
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
func (s *submission) section(ctx context.Context, i int, r *SectionResult, name string, node []string) error {
	sec := &s.Suite.Sections[i]
	s.time.Stop() // waiting for other submissions costs no time of this one
	defer s.machine.Hold(use(s.Suite, sec, r.Console != ""))()
	s.time.Start()
	for k := 1; k <= sec.Repeats; k++ {
		if s.stopped(ctx) && context.Cause(ctx) != machine.ErrSubmissionTime {
			return nil
		}
		run, err := s.runOnce(ctx, i, k, r, name, node)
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
		r.Runs[k-1] = *run
	}
	r.Status = score.Graded
	return nil
}

// use says how the runs of a section use the machine.
func use(s *Suite, sec *Section, console bool) machine.Use {
	switch {
	case s.Measures(sec):
		return machine.Exclusive
	case console:
		return machine.Tolerant
	}
	return machine.Timely
}

// job returns a job with the inputs of a section, whose results go to dir.
func (s *submission) job(sec *Section, dir, console, name string, node []string) *worker.Job {
	j := &worker.Job{
		TestSet: disk.Abs(sec.TestSet), Sets: sec.Sets, Inputs: sec.Inputs + sec.Expected, Command: node, Name: name, Work: s.copy.Work,
		Dir: dir, Order: sec.OrderFor(console != ""), Fault: sec.Fault, Semantics: sec.Semantics, Deadline: machine.Scaled(sec.Deadline, s.factor),
		Generated: sec.Generated, Randomise: sec.Randomise, Policy: s.nodePolicy(), Memory: cmp.Or(s.memory, worker.MemoryFor(sec.Plan)),
	}
	if !s.Suite.Measures(sec) { // recording takes time
		j.TraceLimit = record.TraceLimit
	}
	if j.Course = sec.Course; course.IsFile(sec.Course) {
		j.Course = disk.Abs(sec.Course)
	}
	for _, t := range sec.Topology {
		j.Topology = append(j.Topology, disk.Abs(t))
	}
	if j.Console = console; name == s.Suite.Node {
		launch.ShowProgram(j.Policy, node)
	}
	return j
}

// runOnce runs a section once. It returns nil if the run was interrupted.
func (s *submission) runOnce(ctx context.Context, i, k int, r *SectionResult, name string, node []string) (*SectionRun, error) {
	sec := &s.Suite.Sections[i]
	dir := filepath.Join(sec.Directory(i), fmt.Sprintf("run-%0*d", len(strconv.Itoa(sec.Repeats)), k))
	j := s.job(sec, disk.Abs(filepath.Join(s.resultDir(), dir)), r.Console, name, node)
	run := SectionRun{Dir: filepath.ToSlash(dir)}
	if sec.Randomise {
		j.Seed = store.SeedOf(s.secret, s.grade.Submission, sec.Name, k)
		run.Seed = fmt.Sprintf("%016x", j.Seed)
	}
	if sec.Timed && j.Console != "" {
		j.Timing = worker.NextTiming(sec, store.SeedOf(s.secret, s.grade.Submission, sec.Name+"\x00timing", k), r.Runs[:k-1])
	}
	if err := errors.Join(os.RemoveAll(j.Dir), os.MkdirAll(j.Dir, 0o755)); err != nil {
		return nil, err
	}
	var err error
	if j.Scratch, err = os.MkdirTemp(s.scratch, "run-"); err != nil {
		return nil, err
	}
	defer disk.RemoveAll(j.Scratch) // if this fails, the scratch directory is removed later
	if err := os.Chmod(j.Scratch, 0o711); err != nil {
		return nil, err
	}
	if j.Console != "" { // such programs write files beside their own
		j.Work = filepath.Join(j.Scratch, "work")
		if out, err := exec.Command("cp", "-a", s.copy.Work, j.Work).CombinedOutput(); err != nil {
			return nil, fmt.Errorf("copying the submission: %w: %s", err, out)
		}
		j.Policy.Work, j.Policy.WorkReadOnly = j.Work, false
	}
	if use(s.Suite, sec, j.Console != "") == machine.Tolerant {
		j.Asks, j.Responder = true, &worker.Responder{Turns: &s.machine, Admit: s.admit, Clocks: []*machine.Allowance{s.time}}
		if j.Overlap = s.Overlap; j.Overlap {
			j.Memory *= worker.OverlapMemory
		}
	}
	s.copy.Apply(j.Policy)
	r.Runs = append(r.Runs[:k-1], run)
	label := fmt.Sprintf("%s %d/%d", sec.Name, k, sec.Repeats)
	s.progress(s.grade.Submission, label)
	start := time.Now()
	var failed error
	confirming := false
	limit := machine.Scaled(sec.LimitFor(r.Console != ""), s.factor)
	e, err := worker.Run(ctx, s.Worker, j, limit, func(e *worker.Event) {
		switch {
		case e.Confirming != 0:
			if !confirming { // reducing must not use up the time of the later sections
				s.time.Stop()
			}
			confirming = true
			s.progress(s.grade.Submission, fmt.Sprintf("%s confirming set %d", label, e.Confirming))
			return
		case e.Confirmation != nil:
			run.Confirmations = append(run.Confirmations, *e.Confirmation)
			return
		case e.Set == nil:
			s.progress(s.grade.Submission, strings.TrimSpace(label+" "+escape.Text(e.Progress)))
			return
		}
		e.Set.Note = wording.OneLine(e.Set.Note)
		if at := slices.IndexFunc(run.Sets, func(set SetRun) bool { return set.Set == e.Set.Set }); at >= 0 {
			run.Sets[at] = *e.Set
		} else {
			run.Sets = append(run.Sets, *e.Set)
		}
		r.Runs[k-1] = run
		failed = errors.Join(failed, s.write())
	})
	run.Seconds = score.Tidy(time.Since(start).Seconds())
	if confirming {
		s.time.Start()
	}
	if sec.Generated != nil {
		run.Settle()
	}
	switch {
	case err != nil || failed != nil:
		return nil, errors.Join(err, failed)
	case e != nil:
		run.Measured, run.Order, run.Note, run.NodesFailed = e.Measured, e.Order, wording.OneLine(e.Nodes), e.Nodes != ""
		s.grade.Containment, run.Reference = e.Containment, e.Reference
		if held := s.copy.DiagnoseRun(&run, r.Console != "", j.Dir); held != nil {
			return nil, held
		}
	case errors.Is(context.Cause(ctx), machine.ErrSubmissionTime):
		run.Note = machine.ErrSubmissionTime.Error()
	case ctx.Err() != nil:
		return nil, nil
	default:
		run.Note = fmt.Sprintf("not finished after %s", limit.Round(time.Second))
	}
	// A console that timed out gets no score in any case.
	if r.Console == "" && run.TimedOut() && (e == nil || !e.Ended) {
		if err := s.overloaded(); err != nil {
			return nil, err
		}
	}
	return &run, nil
}
