package grade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"paxbank/client/check"
	"paxbank/client/course"
	"paxbank/client/escape"
	"paxbank/client/launch"
	"paxbank/client/record"
)

// sections runs the sections that are not graded yet, in the order of the suite.
func (s *submission) sections(ctx context.Context, how commands) error {
	node, err := launch.Argv(how.Node)
	if err != nil {
		return &rejected{"node: " + err.Error()}
	}
	for i := range s.Suite.Sections {
		r := &s.grade.Sections[i]
		switch {
		case r.Status.final():
			continue
		case errors.Is(context.Cause(ctx), errSubmissionTime):
			if err := s.overloaded(); err != nil {
				return err
			}
			if how.Console != "" { // a description that does not fit waits for every deadline
				return &heldError{unreadOutput, errSubmissionTime.Error()}
			}
			s.fail(errSubmissionTime.Error())
			return nil
		case s.stopped(ctx):
			return nil
		}
		if r.Console = how.Console; r.Console != "" && s.Suite.Sections[i].generated != nil {
			r.hold(&heldError{noSchedules, "the messages of a program that runs by its console cannot be held"})
		} else if held := s.Suite.Sections[i].needsTestSet(r.Console); held != nil {
			r.hold(held)
		} else if err := s.section(ctx, i, r, how.Node, node); err != nil {
			return err
		}
		s.Suite.Sections[i].score(r)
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
	s.time.stop() // waiting for other submissions costs no time of this one
	defer s.machine.hold(s.Suite.use(sec, r.Console != ""))()
	s.time.start()
	for k := 1; k <= sec.Repeats; k++ {
		if s.stopped(ctx) && context.Cause(ctx) != errSubmissionTime {
			return nil
		}
		run, err := s.runOnce(ctx, i, k, r, name, node)
		var held *heldError
		switch {
		case errors.As(err, &held):
			r.hold(held)
			return nil
		case err != nil:
			r.Status, r.Note = Broken, "the grader failed: "+escape.Text(err.Error())
			return nil
		case run == nil:
			r.Runs = nil
			return nil
		}
		r.Runs[k-1] = *run
	}
	r.Status = Graded
	return nil
}

// measures reports whether the speed of a section counts.
func (s *Suite) measures(sec *Section) bool {
	return len(sec.Performance) > 0 || s.Leaderboard != nil && s.Leaderboard.Section == sec.Name
}

// use says how the runs of a section use the machine.
func (s *Suite) use(sec *Section, console bool) use {
	switch {
	case s.measures(sec):
		return exclusive
	case console:
		return tolerant
	}
	return timely
}

// job returns a job with the inputs of a section, whose results go to dir.
func (s *submission) job(sec *Section, dir, console, name string, node []string) *job {
	j := &job{
		TestSet: abs(sec.TestSet), Sets: sec.Sets, Inputs: sec.inputs + sec.expected, Command: node, Name: name, Work: s.work,
		Dir: dir, Order: sec.order(console != ""), Fault: sec.Fault, Semantics: sec.Semantics, Deadline: scaled(sec.Deadline, s.factor),
		Generated: sec.generated, Randomise: sec.Randomise, Policy: s.nodePolicy(), Memory: cmp.Or(s.memory, memoryFor(sec.plan)),
	}
	if !s.Suite.measures(sec) { // recording takes time
		j.TraceLimit = record.TraceLimit
	}
	if j.Course = sec.Course; course.IsFile(sec.Course) {
		j.Course = abs(sec.Course)
	}
	for _, t := range sec.Topology {
		j.Topology = append(j.Topology, abs(t))
	}
	if j.Console = console; name == s.Suite.Node {
		launch.ShowProgram(j.Policy, node)
	}
	return j
}

// runOnce runs a section once. It returns nil if the run was interrupted.
func (s *submission) runOnce(ctx context.Context, i, k int, r *SectionResult, name string, node []string) (*SectionRun, error) {
	sec := &s.Suite.Sections[i]
	dir := filepath.Join(sec.directory(i), fmt.Sprintf("run-%0*d", len(strconv.Itoa(sec.Repeats)), k))
	j := s.job(sec, abs(filepath.Join(s.resultDir(), dir)), r.Console, name, node)
	run := SectionRun{Dir: filepath.ToSlash(dir)}
	if sec.Randomise {
		j.Seed = seedOf(s.secret, s.grade.Submission, sec.Name, k)
		run.Seed = fmt.Sprintf("%016x", j.Seed)
	}
	if sec.measured && j.Console != "" {
		j.Timing = sec.timing(seedOf(s.secret, s.grade.Submission, sec.Name+"\x00timing", k), r.Runs[:k-1])
	}
	if err := errors.Join(os.RemoveAll(j.Dir), os.MkdirAll(j.Dir, 0o755)); err != nil {
		return nil, err
	}
	var err error
	if j.Scratch, err = os.MkdirTemp(s.scratch, "run-"); err != nil {
		return nil, err
	}
	defer removeAll(j.Scratch) // if this fails, the scratch directory is removed later
	if err := os.Chmod(j.Scratch, 0o711); err != nil {
		return nil, err
	}
	if j.Console != "" { // such programs write files beside their own
		j.Work = filepath.Join(j.Scratch, "work")
		if out, err := exec.Command("cp", "-a", s.work, j.Work).CombinedOutput(); err != nil {
			return nil, fmt.Errorf("copying the submission: %w: %s", err, out)
		}
		j.Policy.Work, j.Policy.WorkReadOnly = j.Work, false
	}
	if s.Suite.use(sec, j.Console != "") == tolerant {
		j.Asks, j.responder = true, &responder{turns: &s.machine, admit: s.admit, clocks: []*allowance{s.time}}
		if j.Overlap = s.Overlap; j.Overlap {
			j.Memory *= overlapMemory
		}
	}
	s.deps.Apply(j.Policy)
	r.Runs = append(r.Runs[:k-1], run)
	label := fmt.Sprintf("%s %d/%d", sec.Name, k, sec.Repeats)
	s.progress(s.grade.Submission, label)
	start := time.Now()
	var failed error
	confirming := false
	limit := scaled(sec.limit(r.Console != ""), s.factor)
	e, err := runWorker(ctx, s.Worker, j, limit, func(e *event) {
		switch {
		case e.Confirming != 0:
			if !confirming { // reducing must not use up the time of the later sections
				s.time.stop()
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
		e.Set.Note = oneLine(e.Set.Note)
		if at := slices.IndexFunc(run.Sets, func(set SetRun) bool { return set.Set == e.Set.Set }); at >= 0 {
			run.Sets[at] = *e.Set
		} else {
			run.Sets = append(run.Sets, *e.Set)
		}
		r.Runs[k-1] = run
		failed = errors.Join(failed, s.write())
	})
	run.Seconds = tidy(time.Since(start).Seconds())
	if confirming {
		s.time.start()
	}
	if sec.generated != nil {
		run.settle()
	}
	switch {
	case err != nil || failed != nil:
		return nil, errors.Join(err, failed)
	case e != nil:
		run.Measured, run.Order, run.Note, run.NodesFailed = e.Measured, e.Order, oneLine(e.Nodes), e.Nodes != ""
		s.grade.Containment, run.Reference = e.Containment, e.Reference
		if held := s.diagnoseRun(&run, r.Console != "", j.Dir); held != nil {
			return nil, held
		}
	case errors.Is(context.Cause(ctx), errSubmissionTime):
		run.Note = errSubmissionTime.Error()
	case ctx.Err() != nil:
		return nil, nil
	default:
		run.Note = fmt.Sprintf("not finished after %s", limit.Round(time.Second))
	}
	// A console that timed out gets no score in any case.
	if r.Console == "" && run.timedOut() && (e == nil || !e.Ended) {
		if err := s.overloaded(); err != nil {
			return nil, err
		}
	}
	return &run, nil
}

// timedOut reports whether the result of a run may be due to a timeout.
func (r *SectionRun) timedOut() bool {
	return r.Note != "" || slices.ContainsFunc(r.Sets, func(set SetRun) bool { return set.Verdict == check.Unknown })
}

var notInDirectories = regexp.MustCompile(`[^\p{L}\p{N}._-]+`)

// directory returns the name of the i-th section's directory.
func (s *Section) directory(i int) string {
	return fmt.Sprintf("%02d-%s", i+1, strings.Trim(notInDirectories.ReplaceAllString(s.Name, "-"), "-"))
}

// abs returns an absolute path for a process with another working directory. If there is
// no working directory, later steps report the error.
func abs(path string) string {
	if a, err := filepath.Abs(path); err == nil {
		return a
	}
	return path
}

// maxNote is the maximum length of a note in runes.
const maxNote = 600

// oneLine makes untrusted text safe to print on one line.
func oneLine(text string) string {
	text = escape.Text(strings.Join(strings.Fields(text), " "))
	if r := []rune(text); len(r) > maxNote {
		return string(r[:maxNote]) + "…"
	}
	return text
}
