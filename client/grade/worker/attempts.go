package worker

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"reflect"
	"slices"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/score"
	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/internal/trace"
)

// sendAhead reports the attempts of the sets that have not had their turn. The run has stored them.
func (w *worker) sendAhead(ahead map[int][]record.Attempt) {
	for _, number := range slices.Sorted(maps.Keys(ahead)) {
		for i, attempt := range ahead[number] {
			name := path.Join(report.AttemptsDir, fmt.Sprint(i+1))
			set := score.SetRun{Set: number, Verdict: result.Verdict(attempt.Verdict)}
			w.send(Event{Inner: new(score.NewOtherAttempt(name, attempt.Reason, []score.SetRun{set}))})
		}
	}
}

// keepRerun copies the record of a generated test's rerun to the run directory, and reports its verdicts.
func (w *worker) keepRerun(name string, res *harness.Result) (err error) {
	if len(res.Verdicts) == 0 {
		return nil
	}
	var sets []score.SetRun
	for i := range res.Verdicts {
		sets = append(sets, *score.SetRunOf(&res.Run.Sets[i], &res.Verdicts[i]))
	}
	w.send(Event{Inner: new(score.NewOtherAttempt(name, "to confirm a failure", sets))})
	for _, file := range []string{plan.TestSetInput, plan.CourseInput, record.HistoryFile, trace.File, report.AttemptsDir} {
		err = errors.Join(err, disk.Duplicate(filepath.Join(res.Dir, file), filepath.Join(w.Dir, name, file)))
	}
	return err
}

// isRevised reports whether a later set has refuted the causes that were sent of a verdict, or has cast doubt on it.
func isRevised(v *result.SetVerdict, sent []result.Cause) bool {
	return !reflect.DeepEqual(sent, v.Causes) || slices.ContainsFunc(v.NotJudged, gap.Gap.IsReplay)
}
