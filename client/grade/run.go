package grade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/fingerprint"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/client/support/escape"
	"paxbank/client/support/procgroup"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/textfmt"
)

// errInterrupted says that staff have stopped the grading during a run.
var errInterrupted = errors.New("the grading was interrupted")

// runOnce performs the last run of a section's attempt. Its error is also among the faults of the outcome.
func (s *submission) runOnce(ctx context.Context, events *runEvents, f *fingerprint.Fingerprint, node []string) (score.Outcome, error) {
	sec, runs := &s.Suite.Sections[events.section], s.attempts[events.section].Runs
	k, run := len(runs), events.run
	j := s.job(sec, disk.Abs(s.folder.Path(run.Dir)), f.Commands.Console, f.Commands.Node, node)
	if f.Randomise {
		j.Seed = store.SeedOf(s.secret, s.grade.Submission, sec.Name, k)
		run.Seed = fmt.Sprintf("%016x", j.Seed)
	}
	console := f.Commands.Console != ""
	if j.Only = events.only; f.Timed && console && j.Only == 0 {
		j.Timing = worker.NextTiming(sec, store.SeedOf(s.secret, s.grade.Submission, sec.Name+"\x00timing", k), runs[:k-1])
	}
	events.label, events.sets = sec.Name, len(sec.Plan.Sets)
	if f.Repeats > 1 {
		events.label = fmt.Sprintf("%s, run %d of %d", sec.Name, k, f.Repeats)
	}
	err := s.makeRoom(j)
	defer disk.RemoveAll(j.Scratch) // if this fails, the scratch directory is removed later
	if err != nil {
		return s.outcomeOf(err), err
	}
	stop, oomKills := s.watch(), s.oomKills()
	end, err := s.execute(ctx, j, events)
	faults := append(stop(), s.faults...)
	if events.wasKilled() && s.oomKills() > oomKills {
		faults = append(faults, score.NewFault(score.Mismatch, score.OutOfMemory, "it had not used up the memory that it may use"))
	}
	disk.ShareDirs(j.Dir)
	if slices.ContainsFunc(faults, func(f score.Fault) bool { return f.Reason == score.FilledDisk }) {
		// Its build may have filled the disk, which the run then finds full.
		faults = slices.DeleteFunc(faults, func(f score.Fault) bool { return f.Reason == score.FullDisk })
		if end != nil && end.NoSpace {
			run.Note, err = score.FilledDisk.Cause(), nil
		}
	}
	if err != nil {
		return s.outcomeOf(err), err
	}
	return s.outcomeOfRun(run, j, end, faults, events.sets), nil
}

// outcomeOfRun returns what is known of a run of so many sets that has ended. faults were seen from outside.
func (s *submission) outcomeOfRun(run *score.SectionRun, j *worker.Job, end *worker.End, faults []score.Fault, sets int) score.Outcome {
	console := j.Commands.Console != ""
	passed := run.Passed()
	faults = append(s.copy.DiagnoseRun(run, console, j.Dir), faults...)
	faults = append(faults, s.faultsOfExcess(end.Excess, j.Policy.Limits)...)
	if end.Ending != "" {
		faults, run.Tools = append(faults, s.copy.EndingFaults(end.Ending)...), s.tools()
	}
	faults = append(faults, end.Faults...)
	if end.Incident != "" {
		faults = append(faults, breakdown(errors.New(end.Incident)))
	}
	// A set of a console that was held up has had its further tries.
	if timedOut := run.OutOfTime || !console && run.TimedOut() && !end.Ended; timedOut {
		if busy := s.overloaded(); busy != nil {
			faults = append(faults, breakdown(busy))
		}
	}
	ran := !run.NodesFailed || passed > 0 || run.Reference
	if !ran && len(run.Sets) == 0 && end.Ending != "" { // its build may have failed without saying so
		s.copy.Forget()
	}
	return score.Outcome{FullPoints: passed == sets, Ran: ran, Faults: faults}
}

// faultsOfExcess returns the fault of a program that was killed at a limit which the suite does not name.
func (s *submission) faultsOfExcess(excess sandbox.Result, limits procgroup.Limits) []score.Fault {
	overMemory := excess == sandbox.OverMemory(limits)
	reason := score.SandboxLimit
	switch {
	case excess == "", overMemory && s.Suite.Limits.Memory > 0:
		return nil
	case overMemory:
		reason = score.DefaultMemory
	}
	return []score.Fault{score.NewFault(score.Mismatch, reason, string(excess))}
}

// execute gives a job to a worker, and notes in its run how that has ended.
func (s *submission) execute(ctx context.Context, j *worker.Job, events *runEvents) (*worker.End, error) {
	events.show("")
	run, start := events.run, time.Now()
	sec, console := &s.Suite.Sections[events.section], j.Commands.Console != ""
	limit := machine.Scaled(sec.TimeFor(console), s.factor)
	j.EachSet, j.LimitName = suite.LimitsEachSet(sec), s.nearestLimit(limit, console)
	end, err := s.runWorker(ctx, s.Worker, j, limit, events.receive)
	if j.Only == 0 {
		s.saved = cmp.Or(end, &worker.End{}).Saved
	}
	run.Seconds = score.Tidy(time.Since(start).Seconds())
	if events.confirming {
		s.time.Start()
	}
	run.CountUnanswered()
	if suite.Midflight(j.Generated) {
		run.Settle()
	}
	switch {
	case err != nil:
		return end, err
	case !end.Stopped:
		run.Measured, run.Order, run.Reference = end.Measured, end.Order, end.Reference
		run.Note, run.NodesFailed = textfmt.OneLine(end.Nodes), end.Nodes != ""
		events.killedAtStart = end.Killed
		run.NotSearched, run.Untested = end.NotSearched, end.Untested
		run.Setting = textfmt.OneLine(end.Setting)
		s.conditions.Containment = end.Containment
	case outOfTime(ctx):
		run.Note, run.OutOfTime = machine.ErrSubmissionTime.Error(), true
	case ctx.Err() != nil:
		return end, errInterrupted
	default:
		run.Note, run.OutOfTime = fmt.Sprintf("not finished after %s", limit.Round(time.Second)), true
	}
	if run.OutOfTime {
		// A limit is evidence against a bank only if staff have written it, and no other section has shared it. Most of a
		// console's time goes into paxbank's own waits.
		ownLimit := !j.EachSet
		if outOfTime(ctx) {
			ownLimit = len(s.Suite.Sections) == 1
		}
		run.Untested = console || !ownLimit
	}
	return end, nil
}

// nearestLimit names the limit that would end a run which begins now. ofRun is that of its section.
func (s *submission) nearestLimit(ofRun time.Duration, console bool) string {
	if s.time.Left() < ofRun {
		return fmt.Sprintf("the submission's time limit of %s", s.allowed(console).Round(time.Second))
	}
	return fmt.Sprintf("the section's time limit of %s", ofRun.Round(time.Second))
}

// allowed returns the time for the build and all sections.
func (s *submission) allowed(console bool) time.Duration {
	return machine.Scaled(suite.SubmissionTime(s.Suite, console), s.factor)
}

// outOfTime reports whether a submission has used up its own time.
func outOfTime(ctx context.Context) bool {
	return errors.Is(context.Cause(ctx), machine.ErrSubmissionTime)
}

// runEvents keeps a run up to date with what its worker reports.
type runEvents struct {
	s           *submission
	section     int
	run         *score.SectionRun
	label       string
	sets        int // of the section
	only        int // the one set that is repeated, or 0
	confirming  bool
	began       time.Time
	undisturbed int // the number of sets that ended before any disturbance
	// killedAtStart: a signal has ended a process that was being started, so the run has ended.
	killedAtStart bool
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
	case e.Inner != nil:
		r.run.AddInner(*e.Inner)
	case e.Set == nil:
		r.show(escape.Text(e.Progress))
	default:
		r.add(e.Set)
	}
}

func (r *runEvents) add(set *score.SetRun) {
	set.Note = textfmt.OneLine(set.Note)
	if known := r.run.Set(set.Set); known != nil {
		*known = *set
	} else {
		r.run.Sets = append(r.run.Sets, *set)
	}
	if r.disturbance(nil) == nil {
		r.undisturbed = len(r.run.Sets)
	}
	r.show("")
	r.s.offer(r.section)
	_ = r.s.checkpoint() // the end of the run reports an error that lasts
}

// show says how far the run is, and what it is doing.
func (r *runEvents) show(step string) {
	text := fmt.Sprintf("%s, %d of %d sets done", r.label, len(r.run.Sets), r.sets)
	if step != "" {
		text += ", " + step
	}
	r.s.progress(r.s.grade.Submission, text)
}
