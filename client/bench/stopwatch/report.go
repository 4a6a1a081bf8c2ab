package stopwatch

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"paxbank/client/bench"
	"paxbank/client/bench/pace"
	"paxbank/client/judge/result"
	"paxbank/client/support/textfmt"
)

// ExitCode returns that of a measurement which has come to its end.
func ExitCode(r *pace.Result) int {
	isUsable := r.Estimate != nil && !r.Estimate.AtLeast && r.Estimate.Mistakes == 0
	switch {
	case r.Failed():
		return result.ExitFail
	case r.Throughput == nil && !isUsable:
		return result.ExitUnknown
	}
	return result.ExitPass
}

// Report returns the content of report.md and junit.xml, for a command that ends with an exit code on a machine.
func Report(r *pace.Result, exitCode int, machine string) *bench.Summary {
	s := &bench.Summary{
		Verdict: bench.VerdictOf(exitCode),
		Method: []string{fmt.Sprintf("The bank had %s, and was started by %s. It ran on one machine (%s). The load had %s. "+
			"paxbank timed small and large sets until their balances were right, and divided the additional commits by the additional time.",
			r.Setting.Bank, r.Setting.Program, machine, r.Setting.Load)},
		Header: []string{">Run", "Set", ">Transfers", ">Committed", ">Time", "Verdict", "Remarks"},
	}
	// An indented line of the summary continues the one above it.
	for figure := range strings.Lines(strings.ReplaceAll(Summary(r), "\n  ", "; ")) {
		s.Figures = append(s.Figures, strings.TrimSpace(figure)+".")
	}

	for i, run := range r.Runs {
		wasTimed := run.Took > 0
		s.Rows = append(s.Rows, []string{
			strconv.Itoa(i + 1), string(run.Step), strconv.Itoa(run.Size), textfmt.If(wasTimed, "%d", run.Committed),
			textfmt.If(wasTimed, "%.2f s", run.Took.Seconds()), string(run.Verdict), run.Note,
		})
		if run.Verdict == result.Fail {
			s.Problems = append(s.Problems, fmt.Sprintf("run %d: %s", i+1, run.Note))
		}
	}
	if s.Verdict == bench.Unknown {
		s.Reason = whyUnknown(r)
		s.Problems = append(s.Problems, cmp.Or(r.NoThroughput, r.Stopped, unfinished))
	}
	return s
}

const unfinished = "the measurement has not come to its end"

func whyUnknown(r *pace.Result) string {
	switch {
	case ExitCode(r) != result.ExitUnknown:
		return unfinished
	case r.Estimate == nil:
		return "the runs give no throughput"
	case r.Estimate.Mistakes > 0:
		return "some runs did not pass"
	}
	return "the runs give only a lower bound of the throughput"
}
