package score

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/internal/judge"
)

var unmeasured = Review{"its speed could not be measured", "Read its report, and try `paxbank bench --console` on it. Then " + supplyDescription + ", or set a score in `overrides`."}

// whyUnmeasured says why a run by a console lacks a measure.
func (r *SectionRun) whyUnmeasured(measure string) string {
	m := r.Measured.Console
	switch {
	case m == nil:
		return cmp.Or(r.Note, "the sets of the section did not all pass")
	case HigherIsBetter(measure) || m.Throughput == nil:
		return m.NoThroughput
	}
	return cmp.Or(m.NoLatency, "a console shows only the latency of transfers, and the first set had no commit of this kind")
}

// holdUnmeasured explains the thresholds for which a correct console has no value, and withdraws the score: the
// program may be fast enough. If a generated set failed, the points are lost.
func (s *Rules) holdUnmeasured(r *SectionResult) {
	if r.Console == "" || r.Verdict != judge.Pass || r.Score == nil {
		return
	}
	failed := slices.IndexFunc(r.Runs, func(run SectionRun) bool { return run.Measured.Console != nil && run.Measured.Console.Failed() })
	why := ""
	for i, t := range s.Performance {
		if len(Values(r.Runs, t.Measure, t.Kind)) > 0 {
			continue
		}
		run := &r.Runs[max(failed, 0)]
		r.Thresholds[i].Note += ": " + run.whyUnmeasured(t.Measure)
		if failed < 0 || run.Measured.Throughput > 0 {
			why = cmp.Or(why, r.Thresholds[i].Note)
		}
	}
	if why != "" {
		r.Note = fmt.Sprintf("%s; %s of %s points are certain", why, Text(r.Score), Format(r.Max))
		r.Score, r.Review = nil, &unmeasured
	}
}
