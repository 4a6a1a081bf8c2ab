package worker

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"paxbank/client/explore"
	"paxbank/client/explore/form"
	"paxbank/client/explore/shrink"
	"paxbank/client/grade/disk"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/report/mergedlog"
	"paxbank/internal/trace"
)

// confirmAttempts is how often a set may pass before its failure counts as not repeated.
const confirmAttempts = 3

// confirm runs each generated test that failed again and reduces it, and tells the grader what came of it.
func (w *worker) confirm(ctx context.Context, sets []record.Set, verdicts []result.SetVerdict, bank plan.Options) error {
	failures := explore.Failures(w.plan, sets, verdicts)
	var like *form.Form
	if w.Generated.Like { // their verdicts are final, as those of any set
		var err error
		if like, err = suite.ReadForm(w.TestSet, bank); err != nil {
			return err
		}
		failures = failures[:min(len(failures), suite.MaxReduced)]
	} else {
		for _, f := range failures { // this stands if the time ends before the reruns do
			unrepeated := judge.AfterReruns(f.Record, f.Verdict, nil)
			w.send(Event{Confirmation: &score.Confirmation{Set: f.Set.Number, Verdict: unrepeated}})
		}
	}
	for _, f := range failures {
		err := w.rerun(ctx, f, bank, like)
		_, ofNodes := errors.AsType[*harness.NodesError](err)
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil && (!ofNodes || disk.IsMachineError(err)):
			return err
		}
	}
	return nil
}

func (w *worker) rerun(ctx context.Context, f explore.Failure, bank plan.Options, like *form.Form) error {
	w.send(Event{Confirming: f.Set.Number})
	name := suite.ReducedName(f.Set.Number)
	o := w.options()
	// Each of the many runs needs its own data directory, and only their result is kept.
	o.Dir, o.Scratch, o.Restore, o.Hooks, o.TraceLimit = filepath.Join(w.Scratch, name), "", nil, harness.Hooks{}, 0
	o.Progress = func(string) {}
	if err := os.Mkdir(o.Dir, 0o711); err != nil {
		return err
	}
	reruns := 0
	verdict, reduced, err := explore.Rerun(ctx, w.plan, f, shrink.Options{
		Harness: o, Bank: bank, Form: like, Attempts: confirmAttempts, Budget: w.Generated.ShrinkBudget,
		Output: filepath.Join(w.Dir, name+".csv"),
		RanOriginal: func(res *harness.Result) error {
			reruns++
			return w.keepRerun(fmt.Sprintf("%s-rerun-%d", name, reruns), res)
		},
		Command: func(path string, bank *plan.Options) []string {
			return append([]string{suite.StudentsProgram, "run", filepath.Base(path)}, bank.Args()...)
		},
	})
	if like != nil {
		verdict = result.Fail
	} else if reduced.Run != "" {
		for _, file := range []string{record.HistoryFile, trace.File, mergedlog.File} { // for the report
			err = errors.Join(err, disk.Duplicate(filepath.Join(reduced.Run, file), filepath.Join(w.Dir, name, file)))
		}
	}
	w.send(Event{Confirmation: &score.Confirmation{Set: f.Set.Number, Verdict: verdict, Reduced: reduced.Text}})
	return err
}
