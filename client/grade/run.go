package grade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/client/support/procgroup"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/textfmt"
)

// errInterrupted says that staff have stopped the grading during a run.
var errInterrupted = errors.New("the grading was interrupted")

// runOnce performs the last run of a section's attempt. Its error is also among the disruptions of the outcome.
func (r *runner) runOnce(ctx context.Context, events *runEvents) (score.Outcome, error) {
	a := events.attempt
	sec, f, runs := a.section, a.inputs, a.result.Runs
	k, run := len(runs), events.run
	j := r.job(sec, disk.Abs(r.folder.Path(run.Dir)), r.without)
	if f.Randomise {
		j.Seed = store.SeedOf(r.class.secret, r.name, sec.Name, k)
		run.Seed = fmt.Sprintf("%016x", j.Seed)
	}
	console := f.Commands.Console != ""
	if j.Only = events.only; f.Timed && console && j.Only == 0 {
		j.Timing = worker.NextTiming(sec, store.SeedOf(r.class.secret, r.name, sec.Name+"\x00timing", k), runs[:k-1])
	}
	events.label, events.sets = sec.Name, len(sec.Plan.Sets)
	if f.Repeats > 1 {
		events.label = fmt.Sprintf("%s, run %d of %d", sec.Name, k, f.Repeats)
	}
	err := r.makeRoom(j)
	defer disk.RemoveAll(j.Scratch) // if this fails, the scratch directory is removed later
	if err != nil {
		return r.built.outcomeOf(err), err
	}
	stop, oomKills := r.work.watch(), r.class.oomKills()
	end, err := r.execute(ctx, j, events)
	disruptions := append(stop(), r.built.disruptions...)
	if events.wasKilled() && r.class.oomKills() > oomKills {
		disruptions = append(disruptions, score.NewDisruption(score.Mismatch, score.OutOfMemory, "it had not used up the memory that it may use"))
	}
	disk.ShareDirs(j.Dir)
	if slices.ContainsFunc(disruptions, func(f score.Disruption) bool { return f.Reason == score.FilledDisk }) {
		// Its build may have filled the disk, which the run then finds full.
		disruptions = slices.DeleteFunc(disruptions, func(f score.Disruption) bool { return f.Reason == score.FullDisk })
		if end != nil && end.NoSpace {
			run.Note, err = score.FilledDisk.Cause(), nil
		}
	}
	if err != nil {
		return r.built.outcomeOf(err), err
	}
	return r.outcomeOfRun(run, j, end, disruptions, events.sets), nil
}

// outcomeOfRun returns what is known of a run of so many sets that has ended. disruptions were seen from outside.
func (r *runner) outcomeOfRun(run *score.SectionRun, j *worker.Job, end *worker.End, disruptions []score.Disruption, sets int) score.Outcome {
	console := j.Commands.Console != ""
	passed := run.Passed()
	ran := !run.NodesFailed || passed > 0 || run.Reference
	if ranToTheEnd := ran && end.Ending == ""; ranToTheEnd && !r.work.copy.MayHaveLackedDownload(j.Dir) {
		disruptions = withUnneededDownloads(disruptions)
	}
	lacked, syntaxError := r.work.copy.DiagnoseRun(run, console, j.Dir)
	disruptions = append(lacked, disruptions...)
	if console {
		run.SyntaxError = textfmt.OneLine(syntaxError)
	}
	disruptions = append(disruptions, r.disruptionsOfExcess(end.Excess, j.Policy.Limits)...)
	if end.Ending != "" {
		disruptions, run.Tools = append(disruptions, r.work.copy.EndingDisruptions(end.Ending)...), r.class.tools()
	}
	if slices.ContainsFunc(disruptions, func(f score.Disruption) bool { return f.Reason == score.OtherVersion }) {
		run.Tools = r.class.tools() // another compiler then runs it again
	}
	disruptions = append(disruptions, end.Disruptions...)
	if end.Incident != "" {
		disruptions = append(disruptions, breakdown(errors.New(end.Incident)))
	}
	// A set of a console that was held up has had its further attempts.
	if timedOut := run.OutOfTime || !console && run.TimedOut() && !end.Ended; timedOut {
		if busy := r.class.overloaded(); busy != nil {
			disruptions = append(disruptions, breakdown(busy))
		}
	}
	if !ran && len(run.Sets) == 0 && end.Ending != "" { // its build may have failed without saying so
		r.work.copy.Forget()
	}
	return score.Outcome{FullPoints: passed == sets, Ran: ran, Disruptions: disruptions}
}

// withUnneededDownloads returns the disruptions of a run whose build and programs have done without the downloads that failed.
func withUnneededDownloads(disruptions []score.Disruption) []score.Disruption {
	disruptions = slices.Clone(disruptions)
	for i, f := range disruptions {
		if ofDownload := f.Reason == score.DownloadFailed || f.Reason == score.NotFetched; ofDownload && f.Kind == score.Temporary {
			disruptions[i].Kind = score.Doubt
		}
	}
	return disruptions
}

// disruptionsOfExcess returns the disruption of a program that was killed at a limit which the suite does not name.
func (r *runner) disruptionsOfExcess(excess sandbox.Result, limits procgroup.Limits) []score.Disruption {
	overMemory := excess == sandbox.OverMemory(limits)
	reason := score.SandboxLimit
	switch {
	case excess == "", overMemory && r.class.Suite.Limits.Memory > 0:
		return nil
	case overMemory:
		reason = score.DefaultMemory
	}
	return []score.Disruption{score.NewDisruption(score.Mismatch, reason, string(excess))}
}

// execute gives a job to a worker, and notes in its run how that has ended.
func (r *runner) execute(ctx context.Context, j *worker.Job, events *runEvents) (*worker.End, error) {
	events.show("")
	run, start := events.run, time.Now()
	sec, console := events.attempt.section, j.Commands.Console != ""
	limit := machine.Scaled(sec.TimeFor(console), r.class.factor)
	j.EachSet, j.LimitName = suite.LimitsEachSet(sec), r.nearestLimit(limit, console)
	end, err := r.class.runWorker(ctx, r.class.Worker, j, limit, events.receive)
	events.saved = cmp.Or(end, &worker.End{}).Saved
	run.Seconds = score.Tidy(time.Since(start).Seconds())
	if events.confirming {
		r.clock.Start()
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
		r.conditions.Containment = end.Containment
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
			ownLimit = len(r.class.Suite.Sections) == 1
		}
		run.Untested = console || !ownLimit
	}
	return end, nil
}

// nearestLimit names the limit that would end a run which begins now. ofRun is that of its section.
func (r *runner) nearestLimit(ofRun time.Duration, console bool) string {
	if r.clock.Left() < ofRun {
		return fmt.Sprintf("the submission's time limit of %s", r.class.allowed(console).Round(time.Second))
	}
	return fmt.Sprintf("the section's time limit of %s", ofRun.Round(time.Second))
}

// outOfTime reports whether a submission has used up its own time.
func outOfTime(ctx context.Context) bool {
	return errors.Is(context.Cause(ctx), machine.ErrSubmissionTime)
}
