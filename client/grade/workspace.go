package grade

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"paxbank/client/grade/build"
	"paxbank/client/grade/disk"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/support/escape"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/textfmt"
)

// workspace has the copy of a source, in which it is built and from which its programs run.
type workspace struct {
	class *grader
	copy  *build.Copy
	temp  string // has all that its programs write, in the scratch directory
	began time.Time
}

// built is the result of the second stage. Its zero value stands for a build that was not reached.
type built struct {
	ok          bool
	result      *score.Build       // nil if it was interrupted, or could not be tried
	disruptions []score.Disruption // what others have not supplied to it
	repairs     []string
}

// newWorkspace returns the workspace of a source. Nothing is copied yet. again builds anew what has been built before.
// The caller must remove it.
func (g *grader) newWorkspace(src *source, again bool) (*workspace, error) {
	temp, err := sandbox.MakeScratch(g.scratch, "s")
	if err != nil {
		return nil, err
	}
	w := &workspace{class: g, temp: temp, began: time.Now()}
	own := g.compilersFor(src)
	w.copy = &build.Copy{
		Name: src.name, Root: src.root, Files: src.files, Beside: src.beside, Commands: src.commands, Suite: cmp.Or(g.snapshot, g.Suite),
		Dependencies: g.Dependencies, Fetch: g.Fetch, FetchOnly: g.FetchOnly, Again: again,
		Scratch: temp, Logs: g.resultDir(src.name), Machine: g.Machine, Factor: g.factor, Turns: &g.machine,
		ClassScratch: g.scratch, Compilers: own.versions, Python: own.python, Overloaded: w.delayed, StandIn: g.standInBuild,
		Policy:   func() *sandbox.Policy { return g.policyWith(own.access) },
		Note:     func(text string) { g.Note("%s: %s", escape.Text(src.name), textfmt.OneLine(text)) },
		Progress: func(text string) { g.progress(src.name, text) },
	}
	return w, nil
}

// remove deletes the copy. If that fails, the scratch directory is removed later, and errors are reported then.
func (w *workspace) remove() {
	_ = disk.RemoveAll(w.copy.Work)
	_ = disk.RemoveAll(w.temp)
}

// build builds the copy, which has been prepared.
func (w *workspace) build(ctx context.Context, clock *machine.Allowance) (built, error) {
	stop := w.watch()
	result, err := w.copy.Build(ctx, clock)
	b := built{ok: result != nil && err == nil, result: result}
	b.disruptions = append(stop(), w.copy.Disruptions()...)
	if result != nil {
		b.repairs = w.copy.Repairs
	}
	return b, err
}

// buildAside is build for a grading. If the folder has the logs of a build, only a result replaces them.
func (w *workspace) buildAside(ctx context.Context, clock *machine.Allowance, folder *store.Folder, hasLogs bool) (built, error) {
	w.copy.Logs = folder.Path(folder.Aside())
	if err := errors.Join(disk.RemoveAll(w.copy.Logs), disk.MakePrivateDir(w.copy.Logs)); err != nil {
		return built{}, err
	}
	b, err := w.build(ctx, clock)
	if b.result == nil && hasLogs {
		return b, err
	}
	if err := folder.TakeLogs(w.copy.Logs, build.LogFiles...); err != nil {
		return built{disruptions: b.disruptions}, err
	}
	return b, err
}

// watch looks for disruptions of this machine while programs of the submission run. stop returns them.
func (w *workspace) watch() (stop func() []score.Disruption) {
	sandboxes := sandbox.WatchIncidents(w.temp)
	space := machine.WatchDisk(w.class.readSpace, w.temp, w.class.Programs.OrDefaults().Disk)
	return func() []score.Disruption {
		disruptions := space()
		if err := sandboxes(); err != nil {
			disruptions = append(disruptions, breakdown(err))
		}
		return disruptions
	}
}

// delayed returns an error if it says nothing about the submission that its build or its own time has run out.
func (w *workspace) delayed() error {
	if w.class.pulse.StoodStillSince(w.began) {
		return errStoodStill
	}
	return w.class.overloaded()
}

// nodePolicy returns the sandbox of the programs of the built copy.
func (w *workspace) nodePolicy() *sandbox.Policy {
	tests, p := w.class.Suite, w.copy.Policy()
	p.Work, p.WorkReadOnly = w.copy.Work, true
	p.Env = append(p.Env, machine.NodeEnv(tests)...)
	p.Limits.Memory = cmp.Or(tests.Limits.Memory, p.Limits.Memory)
	return p
}

// outcomeOf returns what is known of a submission after the build or a later stage has ended with an error.
func (b built) outcomeOf(err error) score.Outcome {
	if rejected, is := errors.AsType[*score.RejectedError](err); is {
		return score.Outcome{Ran: b.ok, FailsByItself: rejected.Certain, Disruptions: b.disruptions}
	}
	disruption := breakdown(err)
	if held, is := errors.AsType[*score.HeldError](err); is {
		disruption = score.NewDisruption(score.Obstacle, held.Reason, held.Detail)
		// The error describes a missed download better than the download proxy does: it also has what the build printed.
		sameCause := func(f score.Disruption) bool { return f.Kind == score.Temporary && f.Reason == held.Reason }
		if slices.ContainsFunc(b.disruptions, sameCause) {
			disruption.Kind = score.Temporary
		}
	}
	return score.Outcome{Disruptions: append([]score.Disruption{disruption}, b.disruptions...)}
}
