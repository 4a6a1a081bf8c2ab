package worker

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"paxbank/client/check"
	"paxbank/client/harness"
	"paxbank/client/internal/explore"
	"paxbank/client/internal/grading/disk"
	"paxbank/client/internal/grading/score"
	"paxbank/client/internal/grading/suite"
	"paxbank/client/internal/reduce"
	"paxbank/client/plan"
)

// confirmAttempts is how often a set may pass before its failure counts as not repeated.
const confirmAttempts = 3

// confirm repeats and reduces each generated test that failed, and tells the grader what came of it.
func (w *worker) confirm(ctx context.Context, verdicts []check.SetVerdict, bank plan.Options) error {
	for i := range verdicts {
		if verdicts[i].Verdict != check.Fail {
			continue
		}
		set := w.plan.Sets[i]
		w.send(Event{Confirming: set.Number})
		name := fmt.Sprintf("explore-%d", set.Number)
		o := w.options()
		// Each of the many runs needs its own data directory, and only their result is kept.
		o.Dir, o.Scratch, o.Restore, o.Hooks, o.TraceLimit = filepath.Join(w.Scratch, name), "", nil, harness.Hooks{}, 0
		o.Progress = func(string) {}
		if err := os.Mkdir(o.Dir, 0o711); err != nil {
			return err
		}
		reduced, err := explore.Confirm(ctx, w.plan, set, reduce.Options{
			Harness: o, Bank: bank, Attempts: confirmAttempts, Budget: w.Generated.ShrinkBudget, Output: filepath.Join(w.Dir, name+".csv"),
			Command: func(path string, bank *plan.Options) []string {
				return append([]string{suite.StudentsProgram, "run", filepath.Base(path)}, bank.Args()...)
			},
		})
		_, ofNodes := errors.AsType[*harness.NodesError](err)
		switch {
		case ctx.Err() != nil:
			return nil
		case err == nil:
			w.send(Event{Confirmation: &score.Confirmation{Set: set.Number, Reduced: string(reduced)}})
		case !ofNodes || disk.MachineFault(err): // otherwise the set stays without a verdict
			return err
		}
	}
	return nil
}
