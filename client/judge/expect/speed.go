package expect

import (
	"fmt"
	"time"

	"paxbank/client/input/condition"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
	"paxbank/client/record/speed"
)

// This file checks the rows of the expected file that set a limit on a speed, such as "the latency is below 50 ms".
//
// A measured figure may be only a bound. If a command had no answer within 2 s, the highest latency is ">2s". That
// misses a limit of 50 ms, but cannot decide a limit of 5 s, which is then unknown.

// compareSpeed checks a row about throughput, latency, the share of failed commands, or the time of a failover.
func compareSpeed(figures speed.Figures, row *testset.Expectation) finding.Finding {
	f := newFinding(row)
	figure, words := figures.Of(row.Check, row.Target), wordsForMeasure(row.Check)

	if !figure.Measured {
		f.MakeUnknown("%s: %s", f.About, words.whyAbsent)
		f.Permanent = !figures.WithoutFault // if the set has missed its fault, another attempt may reach it
		return f.Because(result.SpeedRows)
	}

	shown := row.Show(figure, words.format)
	f = f.Got("%s", shown)

	answer := row.Decide(figure)
	switch {
	case answer == condition.Met:
		return f
	case figures.WithoutFault: // the fault that the set was to measure did not come about
		miss(&f, "%s; the set ran without its fault", shown)
	case figure.Mark() != "":
		miss(&f, "%s; %s", shown, words.whyOnlyBound)
	default:
		miss(&f, "%s", shown)
	}

	if answer == condition.NotKnown {
		f.Verdict = result.Unknown
	}
	return f
}

// measureWords are the texts for the findings about one measure, such as throughput.
type measureWords struct {
	whyAbsent    string // why the set has no such figure
	whyOnlyBound string // why the figure is not exact
	format       func(figure float64) string
}

// wordsForMeasure returns the texts for one of condition.Measures.
func wordsForMeasure(measure string) measureWords {
	const (
		noCommand  = "the set has no such command, so there is nothing to measure"
		noAnswer   = "some commands had no answer within the --deadline"
		noFailover = "no failover was timed: that needs nodes that report their leaders, " +
			"and a fault that stops the leader of the row's cluster, such as LF"
	)

	switch measure {
	case condition.Throughput:
		return measureWords{
			whyAbsent: "the set sent no command, so there is no throughput", whyOnlyBound: noAnswer, format: formatRate,
		}
	case condition.Failed:
		return measureWords{whyAbsent: noCommand, whyOnlyBound: noAnswer, format: formatPercent}
	case condition.Failover:
		return measureWords{whyAbsent: noFailover, whyOnlyBound: "a failover was cut short", format: formatTime}
	}
	return measureWords{whyAbsent: noCommand, whyOnlyBound: noAnswer, format: formatTime} // a latency
}

func formatRate(perSecond float64) string { return fmt.Sprintf("%.0f", perSecond) }

func formatPercent(percent float64) string { return fmt.Sprintf("%.3g %%", percent) }

func formatTime(microseconds float64) string {
	return (time.Duration(microseconds) * time.Microsecond).String()
}
