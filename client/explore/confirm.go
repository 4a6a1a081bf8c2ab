package explore

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"

	"paxbank/client/explore/list"
	"paxbank/client/explore/shrink"
	"paxbank/client/input/plan"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// Failure is a generated set that has failed.
type Failure struct {
	Set     plan.Set
	Record  *record.Set
	Verdict *result.SetVerdict
	// Before are the sets that may have left the damage that it shows.
	Before []plan.Set
}

// Failures returns the failures of a run of generated sets.
func Failures(list *plan.Plan, records []record.Set, verdicts []result.SetVerdict) (failures []Failure) {
	passedSince := 0
	for i := range verdicts {
		if verdicts[i].Verdict == result.Fail {
			// What an earlier set has shown is its own mistake, and must not cost this one too.
			first := max(passedSince, i+1-batchSize)
			if list.KeepState { // the balances depend on all of them
				first = 0
			}
			failures = append(failures, Failure{list.Sets[i], &records[i], &verdicts[i], list.Sets[first:i:i]})
		}
		if verdicts[i].Verdict != result.Pass {
			passedSince = i + 1
		}
	}
	return failures
}

// Reduced is a smaller test set that fails in the same way.
type Reduced struct {
	Text string
	Run  string // the directory of a run in which it has failed
}

// Rerun runs a set that has failed again on new processes, alone and then after the sets before it, and reduces it.
// The verdict is that of judge.AfterReruns, whatever becomes of the reduction; it is valid also with an error. The
// reduced set is in o.Output. If there is none, the file does not exist.
func Rerun(ctx context.Context, all *plan.Plan, f Failure, o shrink.Options) (result.Verdict, Reduced, error) {
	again := *all
	again.Path = filepath.Join(filepath.Dir(o.Output), plan.TestSetInput)
	again.Sets = append(slices.Clip(f.Before), f.Set)
	o.LastFailed, o.Bank = true, list.Fresh(o.Bank)
	if o.Form != nil {
		o.Bank = o.Form.Flags()
	}
	o.Stdout, o.Stderr, o.Note = io.Discard, io.Discard, func(string, ...any) {}
	o.NotesLast = true
	res, err := shrink.Run(ctx, &again, o)
	err = cmp.Or(ctx.Err(), err)
	if err != nil { // the reruns may be incomplete
		res.Original = append(res.Original, result.Unknown)
	}
	verdict := judge.AfterReruns(f.Record, f.Verdict, res.Original)
	shown := res.ExitCode == result.ExitPass && (verdict == result.Fail || o.Form != nil)
	if err != nil || !shown {
		return verdict, Reduced{}, errors.Join(err, os.RemoveAll(o.Output))
	}
	text, err := os.ReadFile(o.Output)
	return verdict, Reduced{string(text), res.Shown}, err
}
