package explore

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"

	"paxbank/client/check"
	"paxbank/client/internal/judge"
	"paxbank/client/internal/reduce"
	"paxbank/client/plan"
	"paxbank/client/record"
)

// Failure is a schedule of a List that has failed.
type Failure struct {
	Set     plan.Set
	Record  *record.Set
	Verdict *check.SetVerdict
}

// Reduced is a smaller test set that fails in the same way.
type Reduced struct {
	Text string
	Run  string // the directory of a run in which it has failed
}

// Rerun runs a schedule that has failed again on new processes, and reduces it. The verdict is that of
// judge.AfterReruns, whatever becomes of the reduction; it is valid also with an error. The reduced set is in
// o.Output. If there is none, the file does not exist.
func Rerun(ctx context.Context, list *plan.Plan, f Failure, o reduce.Options) (check.Verdict, Reduced, error) {
	alone := *list
	alone.Path, alone.Sets = o.Output, []plan.Set{f.Set}
	if o.Form == nil {
		alone.Sets[0].Number = 1 // a course may give other banks to other numbers
		o.Bank = fresh(o.Bank)
	} else {
		alone.Sets, o.LastFailed = list.Sets[:f.Set.Number], true
		o.Bank = o.Form.Flags()
	}
	o.Stdout, o.Stderr, o.Note = io.Discard, io.Discard, func(string, ...any) {}
	o.NotesLast = true
	res, err := reduce.Run(ctx, &alone, o)
	err = cmp.Or(ctx.Err(), err)
	if err != nil { // the reruns may be incomplete
		res.Original = append(res.Original, check.Unknown)
	}
	verdict := judge.AfterReruns(f.Record, f.Verdict, res.Original)
	if err != nil || res.ExitCode != check.ExitPass {
		return verdict, Reduced{}, errors.Join(err, os.RemoveAll(o.Output))
	}
	text, err := os.ReadFile(o.Output)
	return verdict, Reduced{string(text), res.Shown}, err
}
