package repeat

import (
	"fmt"
	"slices"

	"paxbank/client/harness"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// example is one execution of a set.
type example struct {
	run     int // from 1
	record  record.Set
	verdict result.SetVerdict
}

// exampleWith returns the position of the example with a verdict, or -1.
func (s *repeatedSet) exampleWith(v result.Verdict) int {
	return slices.IndexFunc(s.examples, func(e example) bool { return e.verdict.Verdict == v })
}

// Result returns the series in the form of a single run, or nil if no run has begun. Each set has its verdict under the
// budget, with the tables and checks of a run that shows this verdict.
func (k *Campaign) Result() *harness.Result {
	if k.first == nil {
		return nil
	}
	res := *k.first // which knows the points of all planned sets
	res.Dir, res.Notes = k.dir, map[int]string{}
	res.Run.Sets, res.Verdicts = nil, nil
	res.Run.Interrupted, res.Run.NodesFailed = k.Interrupted, k.NodesFailed

	for i := range k.Sets {
		s := &k.Sets[i]
		if s.Runs() == 0 {
			continue
		}
		shown := s.examples[s.exampleWith(s.Tally.Verdict(k.budget))]
		note := fmt.Sprintf("passed in %d of %d runs; this is run %d", s.Pass, s.Runs(), shown.run)
		if shown.verdict.Verdict != s.Verdict { // it has passed so far, in a series that ended early
			shown.verdict.Verdict, shown.verdict.Score = s.Verdict, 0
			note = fmt.Sprintf("no verdict, since the series of %d runs ended early; until then it %s", k.Requested, note)
		}
		res.Run.Sets, res.Verdicts = append(res.Run.Sets, shown.record), append(res.Verdicts, shown.verdict)
		res.Notes[s.Set] = note
	}

	// The sets run in order, so those that lack a result are the last ones. One of them may have been interrupted.
	var notRun []record.NotRun
	for _, v := range k.first.Verdicts[min(len(res.Verdicts), len(k.first.Verdicts)):] {
		notRun = append(notRun, record.NotRun{Set: v.Set, MaxScore: v.MaxScore})
	}
	res.Run.NotRun = append(notRun, k.first.Run.NotRun...)
	return &res
}
