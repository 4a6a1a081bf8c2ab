package bench

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/reading/netdelay"
	"paxbank/client/internal/reading/setting"
)

// section is a table of the result, with a title and a remark below it, which may be empty.
type section struct {
	Title  string
	Header []string // ">" marks a column that is aligned to the right
	Rows   [][]string
	Remark string
}

// print writes the settings and the result as tables.
func (r *Result) print(w io.Writer) error {
	p := &printer{w: w}
	p.table("", settingsHeader, r.Settings.rows())
	r.printResult(p, nil)
	return p.err
}

// printBrief writes the result without the settings, which are in the files, and compares it
// with an earlier one, if there is one.
func (r *Result) printBrief(w io.Writer, before *Result) error {
	p := &printer{w: w}
	p.line("%s", r.Settings.setting())
	r.printResult(p, before)
	return p.err
}

func (r *Result) printResult(p *printer, before *Result) {
	for _, s := range r.sections() {
		p.section(s)
	}
	if before != nil {
		p.section((&comparison{before, r}).section())
	}
	p.line("")
	for _, text := range r.remarks() {
		p.line("%s", text)
	}
	p.line("\n%s", r.closing())
}

var settingsHeader = []string{"Setting", "Value"}

// sections returns the tables that are not empty.
func (r *Result) sections() []section {
	var all []section
	add := func(title string, header []string, rows [][]string, remark string) {
		if len(rows) > 0 {
			all = append(all, section{title, header, rows, remark})
		}
	}
	var runs [][]string
	for i, run := range r.Runs {
		runs = append(runs, run.row(i+1))
	}
	header := []string{">Run", "Verdict", ">Committed/s", ">Outcomes/s", ">Aborted/s", ">Committed", ">Aborted", ">No money", ">Unavailable", ">Invalid", ">Unknown",
		">Not started", ">Fsyncs/s", ">CPU/commit", ">Client"}
	header, runs = withoutZeros(header, runs)
	add("Runs", header, runs, "")

	var rows [][]string
	for _, q := range repeated {
		if v, ok := r.Repeated[q.name]; ok {
			rows = append(rows, []string{q.title, q.show(v.Median), optional(v.Low, q.show), optional(v.High, q.show)})
		}
	}
	remark := ""
	if len(r.Runs) < minRepetitions {
		remark = fmt.Sprintf("A median of fewer than %d runs has no 95 %% interval.", minRepetitions)
	}
	add("Over all runs", []string{"Quantity", ">Median", ">95 % from", ">to"}, rows, remark)

	title := "Latency of committed operations"
	if len(r.Runs) > 1 {
		title += fmt.Sprintf(", run %d", r.shown()+1)
	}
	if r.Settings.TargetPerS > 0 {
		title += ", from the intended start"
	}
	rows = nil
	row := func(kind string, l *Percentiles) {
		if l != nil {
			rows = append(rows, l.row(kind))
		}
	}
	row("all", r.LatencyMicros)
	for _, kind := range kindNames {
		row(kind, r.LatencyMicrosByKind[kind])
	}
	faults := slices.Concat(r.Faults, r.LostLeaders)
	if len(faults) > 0 {
		row("healthy", r.HealthyLatencyMicros)
	}
	row("lock hold", r.LockHoldMicros)
	add(title, []string{"Kind", ">Count", ">p50", ">p90", ">p95", ">p99", ">p99.9", ">Max"}, rows, "")

	rows = nil
	for _, t := range r.OverTime {
		if l := t.LatencyMicros; l != nil {
			rows = append(rows, []string{fmt.Sprintf("%g s", t.FromSeconds), rate(t.CommittedPerS), optional(l.P50, duration), optional(l.P99, duration), optional(l.P99_9, duration), duration(l.Max)})
		} else {
			rows = append(rows, []string{fmt.Sprintf("%g s", t.FromSeconds), rate(0), "", "", "", ""})
		}
	}
	add("Over time", []string{">From", ">Committed/s", ">p50", ">p99", ">p99.9", ">Max"}, rows, "")

	rows, remark = nil, ""
	for _, f := range faults {
		if f.FailoverUnfinished {
			remark = "> At least this long: a failover was cut short."
		}
		first := "-"
		if f.FirstCommitMillis != nil {
			first = duration(*f.FirstCommitMillis * 1000)
		}
		rows = append(rows, []string{f.What, f.Node, fmt.Sprintf("%.2f s", f.AtSeconds), f.failoverText(), first})
	}
	add("Faults", []string{"Fault", "Node", ">At", ">Failover", ">First commit after"}, rows, remark)

	if m := r.Resharding; m != nil {
		phase := func(name string, from, to float64, p Phase) []string {
			return []string{name, fmt.Sprintf("%.1f s", from), fmt.Sprintf("%.1f s", to), rate(p.CommittedPerS), tenths(p.CrossPercent) + " %"}
		}
		rows = [][]string{phase("before", 0, m.AtSeconds, m.Before), phase("while items move", m.AtSeconds, m.UntilSeconds, m.During),
			phase("after", m.UntilSeconds, r.Seconds, m.After)}
		note := ""
		if m.Planned > 0 {
			note = fmt.Sprintf("%s of %s planned items have moved. The plan: %s.", count(int64(m.Moved)), count(int64(m.Planned)), m.Message)
		}
		add("Resharding", []string{"Part", ">From", ">To", ">Committed/s", ">Cross-shard"}, rows, note)
	}

	if f := r.Baseline; f != nil {
		add("Baseline: the best that this machine can do, measured before the run", []string{"Part", ">Rate", ">Share reached"}, f.rows(r.Settings.Submission),
			fmt.Sprintf("One fsync of 4 KiB takes %s at the median.", optional(f.FsyncMicros.P50, duration)))
	}

	add("Thresholds", thresholdHeader, thresholdRows(r.Thresholds), "")
	return all
}

// remarks returns what the checks found, and what limits the result.
func (r *Result) remarks() []string {
	all := []string{fmt.Sprintf("Checks: money %s, replicas %s, balances %s, commits applied %s", check(r.MoneyOK), check(r.ReplicasEqual), check(r.BalancesOK), check(r.CommitsOK))}
	var won []string
	for _, run := range r.Runs {
		if run.Elections != nil {
			won = append(won, fmt.Sprint(*run.Elections))
		}
	}
	if len(won) > 0 {
		all = append(all, "Elections during the measurement: "+strings.Join(won, ", "))
	}
	if n := r.SettledCommitted + r.SettledAborted + r.Unsettled; n > 0 {
		all = append(all, fmt.Sprintf("Unknown outcomes, resolved afterwards: %d committed, %d not committed, %d still unknown", r.SettledCommitted, r.SettledAborted, r.Unsettled))
	}
	if r.NotStarted > 0 {
		all = append(all, count(r.NotStarted)+" scheduled operations had not started at the end of the window: the bank is slower than the schedule")
	}
	for i, run := range r.Runs {
		for _, flag := range run.MissedFaults {
			all = append(all, fmt.Sprintf("run %d: %s did not happen before the run ended", i+1, flag))
		}
		for _, text := range run.Problems {
			if inClosing := run == r.Run && run.Verdict == Void; !inClosing {
				all = append(all, fmt.Sprintf("run %d: %s", i+1, text))
			}
		}
	}
	if r.strainedByDelay() {
		all = append(all, netdelay.LikelyCause(r.Settings.Delay))
	}
	if r.behindRuns() > 0 {
		all = append(all, fmt.Sprintf("The bank did not keep up with %s operations/s%s: the latencies are those of a growing queue. Lower --rate.",
			number(r.Settings.TargetPerS), r.inRuns(r.behindRuns())))
	}
	if runs, most := r.busyRuns(); runs > 0 {
		all = append(all, busyRemark(r.inRuns(runs), most))
	}
	return all
}

func busyRemark(when string, percent float64) string {
	return fmt.Sprintf("The machine was busy%s: other programs used up to %g %% of its processors. Measure again when it is idle.", when, percent)
}

// behindRuns counts the runs in which the bank did not keep up.
func (r *Result) behindRuns() (runs int) {
	for _, run := range r.Runs {
		if run.Behind {
			runs++
		}
	}
	return runs
}

// busyRuns counts the runs on a busy machine, and returns the largest share of other programs.
func (r *Result) busyRuns() (runs int, percent float64) {
	for _, run := range r.Runs {
		if run.Busy {
			runs, percent = runs+1, max(percent, *run.OtherCPUPercent)
		}
	}
	return runs, percent
}

func (r *Result) inRuns(n int) string {
	if len(r.Runs) == 1 {
		return ""
	}
	return fmt.Sprintf(" in %d of %d runs", n, len(r.Runs))
}

// cautions returns in a few words each what a reader of the figures has to know.
func (r *Result) cautions() (all []string) {
	if len(r.Runs) < r.Settings.Repeat {
		all = append(all, fmt.Sprintf("stopped after %d of %d runs", len(r.Runs), r.Settings.Repeat))
	}
	if slices.ContainsFunc(r.Thresholds, func(t threshold) bool { return t.Verdict == Fail }) {
		all = append(all, "threshold missed")
	}
	if r.withoutFault() {
		all = append(all, "without its fault")
	}
	if slices.ContainsFunc(r.Runs, (*Run).refused) {
		all = append(all, "the bank refused most transfers")
	}
	if s := &r.Settings; s.LoweredFrom > 0 {
		all = append(all, "load lowered to "+count(int64(s.Clients*s.Inflight))+" in flight")
	}
	if r.behindRuns() > 0 {
		all = append(all, "did not keep up")
	}
	if runs, _ := r.busyRuns(); runs > 0 {
		all = append(all, "machine busy")
	}
	return all
}

// figures returns the main figures, or why there are none.
func (r *Result) figures() string {
	switch r.Verdict {
	case Fail:
		return "no rate, since a check failed"
	case Unknown:
		return "no rate, since not everything could be checked"
	case Void:
		return "no rate, since " + strings.TrimPrefix(strings.Join(r.Problems, " "), voidPrefix)
	}
	text := rate(*r.CommittedPerS) + " committed/s"
	p50, p99 := r.p50(), r.p99()
	if v, ok := r.Repeated["committed_per_s"]; ok {
		text = rate(v.Median) + " committed/s at the median"
	}
	if p50 != nil && p99 != nil {
		text += fmt.Sprintf(", latency %s (p50), %s (p99)", duration(*p50), duration(*p99))
	}
	return text
}

// closing returns the verdict and the main figures in one line.
func (r *Result) closing() string {
	verdict := r.verdict()
	if cautions := r.cautions(); len(cautions) > 0 {
		verdict += " (" + strings.Join(cautions, ", ") + ")"
	}
	return verdict + ": " + r.figures()
}

// withoutZeros removes the columns that contain nothing but zeros, and the rate of outcomes if it is
// that of commits, so that the usual table fits on a terminal.
func withoutZeros(header []string, rows [][]string) ([]string, [][]string) {
	drop := make([]bool, len(header))
	for i := range header {
		drop[i] = !slices.ContainsFunc(rows, func(row []string) bool {
			return strings.Trim(row[i], "0.") != "" && (header[i] != ">Outcomes/s" || row[i] != row[i-1])
		})
	}
	keep := func(cells []string) (kept []string) {
		for i, c := range cells {
			if !drop[i] {
				kept = append(kept, c)
			}
		}
		return kept
	}
	out := make([][]string, len(rows))
	for i, row := range rows {
		out[i] = keep(row)
	}
	return keep(header), out
}

// shown returns the position of the run at the top level.
func (r *Result) shown() int { return max(slices.Index(r.Runs, r.Run), 0) }

// printer writes to w and keeps the first error.
type printer struct {
	w   io.Writer
	err error
}

func (p *printer) line(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if s, ok := p.w.(interface{ Wrap(string) string }); ok {
		text = s.Wrap(text)
	}
	if p.err == nil {
		_, p.err = fmt.Fprintln(p.w, text)
	}
}

func (p *printer) section(s section) {
	p.table(s.Title, s.Header, s.Rows)
	if s.Remark != "" {
		p.line("%s", s.Remark)
	}
}

func (p *printer) table(title string, header []string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	if title != "" {
		p.line("\n%s", title)
	}
	if p.err == nil {
		p.err = table(p.w, header, rows)
	}
}

func (s *Settings) rows() [][]string {
	rows := append(s.setting().Rows(), []string{"commit", orUnknown(s.Commit)})
	for _, line := range s.Mapping {
		rows = append(rows, []string{"mix", line})
	}
	return rows
}

// load returns the workload in one line.
func (s *Settings) load() string {
	text := s.Mix
	if s.Preset != "" {
		text = s.Preset + ": " + text
	}
	if s.CrossPercent > 0 {
		text += fmt.Sprintf(", %g %% of the transfers cross-shard", s.CrossPercent)
	}
	text += setting.Skew(s.Skew, s.Hot)
	if s.TargetPerS > 0 {
		return text + fmt.Sprintf(", %s operations/s", number(s.TargetPerS))
	}
	if s.Clients*s.Inflight == 1 {
		return text + ", 1 operation in flight"
	}
	return text + fmt.Sprintf(", %s operations in flight", count(int64(s.Clients*s.Inflight)))
}

func skew(theta float64) string {
	if theta == 0 {
		return "uniform"
	}
	return fmt.Sprintf("zipf %g", theta)
}

func orUnknown(s string) string { return cmp.Or(s, "not known") }

func (r *Run) row(number int) []string {
	c := &r.Counts
	return []string{
		strconv.Itoa(number), r.Verdict, optional(r.CommittedPerS, rate), optional(r.ThroughputPerS, rate), optional(r.AbortedPerS, rate),
		count(c.Committed), count(c.Aborted), count(c.InsufficientFunds), count(c.Unavailable), count(c.Invalid), count(c.Unknown),
		count(r.NotStarted), optional(r.FsyncsPerS, rate), optional(r.CPUMicrosPerCommit, duration), optional(r.DriverCPUMicrosPerCommit, duration),
	}
}

func (p *Percentiles) row(name string) []string {
	cells := []string{name, count(p.Count)}
	for _, f := range p.fields() {
		cells = append(cells, optional(*f.value, duration))
	}
	return append(cells, duration(p.Max))
}

func (f *Baseline) rows(submission string) [][]string {
	share := func(of string) string {
		if of != "" && strings.HasPrefix(submission, of) {
			return optional(f.Share, percent)
		}
		return ""
	}
	return [][]string{
		{"fsync, one file", rate(f.FsyncsPerS) + "/s", ""},
		{fmt.Sprintf("fsync, %d files", f.Files), rate(f.FilesFsyncsPerS) + "/s", optional(f.FsyncShare, percent)},
		{"unary calls", rate(f.UnaryPerS) + "/s", share("unary")},
		{"stream messages", rate(f.StreamMessagesPerS) + "/s", ""},
		{"streamed transfers", rate(f.StreamTransfersPerS) + "/s", share("stream")},
	}
}

// optional formats a value; "" if it is missing.
func optional(v *float64, show func(float64) string) string {
	if v == nil {
		return ""
	}
	return show(*v)
}

func check(v *bool) string {
	switch {
	case v == nil:
		return "unknown"
	case *v:
		return "ok"
	}
	return "WRONG"
}

func tenths(v float64) string  { return strconv.FormatFloat(v, 'f', 1, 64) }
func percent(v float64) string { return fmt.Sprintf("%.1f %%", 100*v) }

// rate formats a rate, with a decimal below ten.
func rate(v float64) string {
	if v < 10 {
		return tenths(v)
	}
	return count(int64(v + 0.5))
}

// number formats a setting exactly.
func number(v float64) string {
	if v == math.Trunc(v) {
		return count(int64(v))
	}
	return exact(v)
}

func exact(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) }

// count formats a number with groups of thousands.
func count(n int64) string {
	s := strconv.FormatInt(n, 10)
	for i := len(s) - 3; i > 0 && s[i-1] != '-'; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}

// duration formats microseconds with a suitable unit.
func duration(us float64) string {
	switch {
	case us < 100 && us != math.Trunc(us):
		return fmt.Sprintf("%.1f µs", us)
	case us < 1000:
		return fmt.Sprintf("%.0f µs", us)
	case us < 1_000_000:
		return fmt.Sprintf("%.2f ms", us/1000)
	}
	return fmt.Sprintf("%.2f s", us/1_000_000)
}
