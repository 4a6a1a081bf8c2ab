package grade

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"paxbank/client/check"
	"paxbank/client/harness"
	"paxbank/client/internal/pace"
	"paxbank/client/internal/stopwatch"
)

const (
	// timingLimit is what measuring a console adds to the default limit of a run: a dozen starts of the program.
	timingLimit = 10 * time.Minute
	// timingDir has the generated sets that did not pass, with their output, in the run directory.
	timingDir = "speed"
)

var unmeasured = Review{"its speed could not be measured", "Read its report, and try `paxbank bench --console` on it. Then " + supplyDescription + ", or set a score in `overrides`."}

// timing says how a console is measured in one run of a section.
type timing struct {
	Seed   uint64
	Pairs  int
	Trials []pace.Run
}

// timing returns that of the next run. The runs of a section share their search for the sizes. If there are enough
// for a median, each has one pair of sets.
func (s *Section) timing(seed uint64, earlier []SectionRun) *timing {
	t := &timing{Seed: seed}
	if s.Repeats >= minRepeats {
		t.Pairs = 1
	}
	for i := range earlier {
		if m := earlier[i].Measured.Console; m != nil && m.Throughput != nil {
			t.Trials = append(t.Trials, m.Trials()...)
		}
	}
	return t
}

// measureConsole times generated sets that have the format of the section's test set, and its shares of reads and
// cross-shard transfers.
func (w *worker) measureConsole(ctx context.Context) (Measured, error) {
	o := stopwatch.Options{
		Session: harness.ConsoleOptions(w.plan, w.console, w.Scratch), Plan: w.plan, Semantics: w.Semantics, Shares: stopwatch.SharesOf(w.plan),
		Seed: w.Timing.Seed, Pairs: w.Timing.Pairs, Trials: w.Timing.Trials, OnlyLostLogs: true,
	}
	o.Session.Sandbox, o.Session.Logs = w.Policy, filepath.Join(w.Dir, timingDir)
	o.Session.Progress = func(text string) { w.send(event{Progress: "measuring: " + text}) }
	r, err := stopwatch.Measure(ctx, o)
	if err != nil {
		return Measured{}, fmt.Errorf("measuring: %w", err)
	}
	for i := range r.Runs {
		r.Runs[i].Note = oneLine(r.Runs[i].Note)
	}
	r.NoThroughput, r.SelfReported = oneLine(r.NoThroughput), oneLine(r.SelfReported)
	m := Measured{Latency: r.Latency, Console: r}
	if r.Throughput != nil {
		m.Throughput = tenth(r.Throughput.PerSecond)
	}
	return m, nil
}

// whyUnmeasured says why a run by a console lacks a measure.
func (r *SectionRun) whyUnmeasured(measure string) string {
	m := r.Measured.Console
	switch {
	case m == nil:
		return cmp.Or(r.Note, "the sets of the section did not all pass")
	case higherIsBetter(measure) || m.Throughput == nil:
		return m.NoThroughput
	}
	return cmp.Or(m.NoLatency, "a console shows only the latency of transfers, and the first set had no commit of this kind")
}

// holdUnmeasured explains the thresholds for which a correct console has no value, and withdraws the score: the
// program may be fast enough. If a generated set failed, the points are lost.
func (s *Section) holdUnmeasured(r *SectionResult) {
	if r.Console == "" || r.Verdict != check.Pass || r.Score == nil {
		return
	}
	failed := slices.IndexFunc(r.Runs, func(run SectionRun) bool { return run.Measured.Console != nil && run.Measured.Console.Failed() })
	why := ""
	for i, t := range s.Performance {
		if len(measured(r.Runs, t.Measure, t.Kind)) > 0 {
			continue
		}
		run := &r.Runs[max(failed, 0)]
		r.Thresholds[i].Note += ": " + run.whyUnmeasured(t.Measure)
		if failed < 0 || run.Measured.Throughput > 0 {
			why = cmp.Or(why, r.Thresholds[i].Note)
		}
	}
	if why != "" {
		r.Note = fmt.Sprintf("%s; %s of %s points are certain", why, scoreText(r.Score), number(r.Max))
		r.Score, r.Review = nil, &unmeasured
	}
}
