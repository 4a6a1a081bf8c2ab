package score

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/check"
	"paxbank/client/internal/grading/wording"
)

var (
	NoSchedules       = Review{"the generated tests cannot run on it", "Read its report. Then test its faults by hand, and set a score in `overrides`."}
	UndecidedSchedule = Review{"a generated test has no verdict", "Read its report. Then grade it with --again, or set a score in `overrides`."}
)

// Settle lets only confirmed failures of generated tests stand. All schedules weigh the same, so
// none earns a part of its points.
func (r *SectionRun) Settle() {
	for i := range r.Sets {
		set := &r.Sets[i]
		if set.Verdict != check.Fail {
			continue
		}
		switch c := r.Confirmation(set.Set); {
		case c == nil:
			set.Verdict, set.Score, set.Note = check.Unknown, 0, "it failed, and could not be repeated to confirm that: "+set.Note
		case c.Reduced == "":
			*set = SetRun{Set: set.Set, Verdict: check.Pass, Score: set.Max, Max: set.Max, Reached: set.Reached, Note: "it failed once and not again, which costs nothing",
				NotJudged: []check.Gap{{Kind: "failure-not-confirmed", Count: 1, What: "1 failure", Remedy: "it did not happen again; `explore` searches for longer"}}}
		default:
			set.Score = 0
		}
	}
}

// holdUndecided withdraws the score of generated tests that would rest on a guess.
func (r *SectionResult) holdUndecided() {
	r.Review, r.Note = nil, ""
	run := &r.Runs[0]
	var undecided []string
	tested := run.NodesFailed && len(run.Sets) == 0 // nodes that do not start fail every test
	for i := range r.Sets {
		score := &r.Sets[i]
		at := slices.IndexFunc(run.Sets, func(set SetRun) bool { return set.Set == score.Set })
		switch {
		case at < 0 && tested && len(run.Sets) == 0:
		case at < 0 || score.Verdict == check.Unknown:
			undecided = append(undecided, strconv.Itoa(score.Set))
		case score.Verdict == check.Fail || run.Sets[at].Reached:
			tested = true
		default:
			score.Note = "its situation was not reached, which costs nothing"
		}
	}
	switch {
	case !tested:
		r.Note = NoSchedules.Cause + ": no schedule reached its situation with a verdict"
		r.Score, r.Review, r.Verdict = nil, &NoSchedules, check.Unknown
	case len(undecided) > 0:
		r.Note = fmt.Sprintf("%s: set %s; %s of %s points are certain", UndecidedSchedule.Cause, wording.OneLine(strings.Join(undecided, ", ")), Text(r.Score), Format(r.Max))
		r.Score, r.Review = nil, &UndecidedSchedule
	}
}
