package stopwatch

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"paxbank/client/bench/pace"
	"paxbank/client/judge/result"
	"paxbank/client/record/speed"
	"paxbank/client/support/escape"
)

// Header is the line above those of Row.
const Header = "Run  Set    Transfers  Committed     Time  Verdict"

// Row returns a run as a line of a table. The reason why it does not count follows on another line.
func Row(number int, r pace.Run) string {
	if r.Verdict != result.Pass && r.Took > 0 {
		return fmt.Sprintf("%3d  %-5s  %9d  %9d  %6.2fs  %s\n     %s", number, r.Step, r.Size, r.Committed, r.Took.Seconds(), r.Verdict, escape.Text(r.Note))
	}
	if r.Verdict != result.Pass {
		return fmt.Sprintf("%3d  %-5s  %9d  %9s  %7s  %s, not counted\n     %s", number, r.Step, r.Size, "", "", r.Verdict, escape.Text(r.Note))
	}
	return fmt.Sprintf("%3d  %-5s  %9d  %9d  %6.2fs  %s", number, r.Step, r.Size, r.Committed, r.Took.Seconds(), r.Verdict)
}

// Summary returns the figures in sentences, one on each line.
func Summary(r *pace.Result) string {
	var b strings.Builder
	if t := r.Throughput; r.Estimate != nil {
		b.WriteString(roughly(r))
	} else if t == nil {
		fmt.Fprintf(&b, "Throughput: not measured: %s\n", escape.Text(r.NoThroughput))
	} else {
		fmt.Fprintf(&b, "Throughput: %s committed transfers/s", rate(t.PerSecond))
		if t.High > 0 {
			fmt.Fprintf(&b, " (95 %% interval: %s to %s)", rate(t.Low), rate(t.High))
		}
		fmt.Fprintf(&b, "\n  from sets of %d and %d transfers; %s that every set takes is not counted\n", t.Small, t.Large, t.Fixed.Round(10*time.Millisecond))
		if r.Typed {
			b.WriteString("  paxbank typed each transfer after the program's prompt\n")
		}
	}
	if r.Throughput != nil && r.Stopped != "" {
		fmt.Fprintf(&b, "  %s has ended the measurement\n", r.Stopped)
	}
	if r.Busy() {
		b.WriteString("  the machine was busy: other programs held up the bank\n")
	}
	if l, measured := r.Latency[""]; !measured {
		fmt.Fprintf(&b, "Latency: not measured: %s\n", cmp.Or(r.NoLatency, "no commit of the first set was printed"))
	} else if r.Typed {
		fmt.Fprintf(&b, "Latency: %s\n  from typing a transfer to its outcome, for %d transfers\n", summary(l), l.Count)
	} else {
		fmt.Fprintf(&b, "Latency: %s\n  from the start of a set of %d transfers to their outcomes, with any sleeps\n", summary(l), r.Runs[0].Size)
	}
	if l := r.Announced; l != nil {
		fmt.Fprintf(&b, "Latency under load: %s\n  from the line that announces a transfer to its outcome, for %d transfers\n", summary(*l), l.Count)
	}
	if r.SelfReported != "" {
		fmt.Fprintf(&b, "Self-reported, not measured: %s\n", escape.Text(r.SelfReported))
	}
	return b.String()
}

// roughly returns the lines about an estimate.
func roughly(r *pace.Result) string {
	e := r.Estimate
	text := fmt.Sprintf("Throughput: %s committed transfers/s", rate(e.PerSecond))
	switch {
	case e.AtLeast:
		text = fmt.Sprintf("Throughput: at least %s committed transfers/s", rate(e.PerSecond))
	case e.High > 0:
		text += fmt.Sprintf(" (95 %% interval: %s to %s)", rate(e.Low), rate(e.High))
	default:
		text += fmt.Sprintf(" (at least %s; the runs give no upper limit)", rate(e.Low))
	}
	if e.Mistakes > 0 {
		return text + fmt.Sprintf("\n  WITH MISTAKES: %d of %d runs did not pass, so this figure earns no points\n", e.Mistakes, e.Runs)
	}
	return text + fmt.Sprintf("\n  an estimate from %d runs: %s\n", e.Runs, escape.Text(r.NoThroughput))
}

// rate has three digits or more.
func rate(v float64) string {
	decimals := 0
	for limit := 99.95; v < limit && decimals < 3; limit /= 10 {
		decimals++
	}
	return strconv.FormatFloat(v, 'f', decimals, 64)
}

func summary(l speed.Latency) string {
	text := func(us float64) time.Duration { return pace.Round(time.Duration(us * float64(time.Microsecond))) }
	return fmt.Sprintf("mean %s, median %s, max %s", text(l.Mean), text(l.P50), text(l.Max))
}
