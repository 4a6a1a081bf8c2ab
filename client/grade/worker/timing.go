package worker

import (
	"context"
	"fmt"
	"path/filepath"

	"paxbank/client/bench/pace"
	"paxbank/client/bench/stopwatch"
	"paxbank/client/console/operator"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/harness"
	"paxbank/client/support/textfmt"
)

// timing says how a console is measured in one run of a section.
type timing struct {
	Seed   uint64
	Pairs  int
	Trials []pace.Run
}

// NextTiming returns that of the next run. The runs of a section share their search for the sizes. If there are enough
// for a median, each has one pair of sets.
func NextTiming(s *suite.Section, seed uint64, earlier []score.SectionRun) *timing {
	t := &timing{Seed: seed}
	if s.Repeats >= score.MinRepeats {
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
func (w *worker) measureConsole(ctx context.Context) (score.Measured, error) {
	o := stopwatch.Options{
		Session: operator.OptionsFor(w.plan, w.console), Plan: w.plan, Semantics: w.Semantics, Shares: stopwatch.SharesOf(w.plan),
		Seed: w.Timing.Seed, Pairs: w.Timing.Pairs, Trials: w.Timing.Trials, OnlyLostLogs: true,
	}
	o.Session.Dir, _ = harness.BankDirs(w.Scratch)
	o.Session.Sandbox, o.Session.Logs = w.Policy, filepath.Join(w.Dir, suite.TimingDir)
	o.Session.Progress = func(text string) { w.send(Event{Progress: "measuring: " + text}) }
	r, err := stopwatch.Measure(ctx, o)
	if err != nil {
		return score.Measured{}, fmt.Errorf("measuring: %w", err)
	}
	for i := range r.Runs {
		r.Runs[i].Note = textfmt.OneLine(r.Runs[i].Note)
	}
	r.NoThroughput, r.SelfReported = textfmt.OneLine(r.NoThroughput), textfmt.OneLine(r.SelfReported)
	m := score.Measured{Latency: r.Latency, Console: r}
	if r.Throughput != nil {
		m.Throughput = score.Tenth(r.Throughput.PerSecond)
	}
	return m, nil
}
