package bench

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/bench/workload"
	"paxbank/client/support/textfmt"
)

// section is a table of the result, with a title and a remark below it, which may be empty.
type section struct {
	Title  string
	Header []string // ">" marks a column that is aligned to the right
	Rows   [][]string
	Remark string
	// Advice follows the remark, except in a project report.
	Advice string
	// narrow: on the screen, the headings take several lines.
	narrow bool
}

// add puts some remarks below the table.
func (s *section) add(remarks ...remark) {
	for _, r := range remarks {
		s.Remark, s.Advice = paragraphs(s.Remark, r.fact), paragraphs(s.Advice, r.advice)
	}
}

// Below returns the remark with its advice.
func (s section) Below() string { return paragraphs(s.Remark, s.Advice) }

// withoutEmptyColumns leaves out the columns that have no figure in any row.
func (s section) withoutEmptyColumns() section {
	for column := range slices.Backward(s.Header) {
		if slices.ContainsFunc(s.Rows, func(row []string) bool { return row[column] != noValue }) {
			continue
		}
		s.Header = slices.Delete(s.Header, column, column+1)
		for i, row := range s.Rows {
			s.Rows[i] = slices.Delete(row, column, column+1)
		}
	}
	return s
}

// noValue stands in a cell without a figure. The remark below its table says why.
const noValue = "-"

// kindLabels name the kinds of operations for people.
var kindLabels = map[string]string{"intra": "within a cluster", "cross": "across clusters", "read": "reads"}

// sections returns the tables that are not empty. Latency tables get a column for each statistic.
func (r *Result) sections(columns []statistic) []section {
	all := []section{
		r.runsSection(), r.mediansSection(), r.latencySection(columns), r.lightSection(columns),
		r.overTimeSection(), r.faultsSection(), r.reshardingSection(), r.baselineSection(),
		r.thresholdSection(),
	}
	all = slices.DeleteFunc(all, func(s section) bool { return len(s.Rows) == 0 })
	for i, s := range all {
		all[i] = s.withoutEmptyColumns()
	}
	return all
}

// cell formats a figure that may be missing.
func cell(v *float64, show func(float64) string) string { return cmp.Or(optional(v, show), noValue) }

// paragraphs joins the texts that are not empty, each on a line of its own.
func paragraphs(texts ...string) string { return strings.Join(nonEmpty(texts), "\n") }

func nonEmpty(texts []string) []string {
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

// enclosed returns a text between two others, or "" if it is empty.
func enclosed(before, text, after string) string {
	return textfmt.If(text != "", "%s", before+text+after)
}

// outcomeColumns are the counts of the table of runs. A column is shown only if some run has such operations.
var outcomeColumns = []struct {
	name, meaning string
	of            func(*Run) int64
}{
	{"Committed", "", func(r *Run) int64 { return r.Counts.Committed }},
	{"Aborted", "", func(r *Run) int64 { return r.Counts.Aborted }},
	{"No money", "the sender's balance was too low", func(r *Run) int64 { return r.Counts.InsufficientFunds }},
	{"Unavailable", "not served in time, and had no effect", func(r *Run) int64 { return r.Counts.Unavailable }},
	{"Invalid", "the bank refused the request as malformed", func(r *Run) int64 { return r.Counts.Invalid }},
	{"Unknown", "no answer in time, and may have taken effect", func(r *Run) int64 { return r.Counts.Unknown }},
	{"Not started", "still waiting to be sent when the run ended", func(r *Run) int64 { return r.NotStarted }},
}

const readsRemark = "A read that returned a balance counts as committed."

const countsRemark = "Committed/s counts the commits that came in the measured time. Committed counts those that were sent in it, however late they came."

// countsDiffer reports whether a reader would notice that the throughput is not the commits divided by the time.
func (r *Run) countsDiffer() bool {
	const noticeable = 0.02
	committed := float64(r.Counts.Committed)
	return r.CommittedPerS != nil && math.Abs(*r.CommittedPerS*r.Seconds-committed) > noticeable*committed
}

func (r *Result) runsSection() section {
	title := "Operations" + textfmt.If(r.Settings.Reads != "", " (transfers and reads)") + " by outcome"
	s := section{Title: title, Header: []string{">Run", "Balances", ">Committed/s"}}
	for i, run := range r.Runs {
		balances := cmp.Or(textfmt.If(run.Crashed != nil, "not checked"), inWords(run.Verdict))
		s.Rows = append(s.Rows, []string{strconv.Itoa(i + 1), balances, cell(run.CommittedPerS, textfmt.Rate)})
	}

	notes := []string{
		textfmt.If(r.Settings.Reads != "", "%s", readsRemark),
		textfmt.If(hasEmptyCell(s.Rows), "A run that did not pass has no throughput."),
		textfmt.If(slices.ContainsFunc(r.Runs, (*Run).countsDiffer), "%s", countsRemark),
	}
	for _, column := range outcomeColumns {
		if !slices.ContainsFunc(r.Runs, func(run *Run) bool { return column.of(run) > 0 }) {
			continue
		}
		s.Header = append(s.Header, ">"+column.name)
		for i, run := range r.Runs {
			s.Rows[i] = append(s.Rows[i], textfmt.Thousands(column.of(run)))
		}
		notes = append(notes, textfmt.If(column.meaning != "", "%s", column.name+": "+column.meaning+"."))
	}
	s.Remark = paragraphs(notes...)
	return s
}

func hasEmptyCell(rows [][]string) bool { return slices.Contains(slices.Concat(rows...), noValue) }

func (r *Result) mediansSection() section {
	s := section{Title: "Over all runs", Header: []string{"Figure", ">Median", ">95 % interval: from", ">to"}}
	for _, q := range repeated {
		if v, ok := r.Repeated[q.name]; ok {
			s.Rows = append(s.Rows, []string{q.title, q.show(v.Median), cell(v.Low, q.show), cell(v.High, q.show)})
		}
	}
	s.Advice = textfmt.If(len(r.Runs) < minRepetitions, "%s",
		fmt.Sprintf("The 95 %% confidence interval of a median needs --repeat %d or more.", minRepetitions))

	return s
}

// latencyRow is a row of a latency table. latency is nil if no such operation committed.
type latencyRow struct {
	name    string
	latency *Percentiles
}

// kindRows returns a row for each kind of operation, after one for all of them if there are several kinds.
func kindRows(all *Percentiles, byKind map[string]*Percentiles) (rows []latencyRow) {
	if len(byKind) != 1 {
		rows = append(rows, latencyRow{"all", all})
	}
	for _, kind := range workload.KindNames {
		rows = append(rows, latencyRow{kindLabels[kind], byKind[kind]})
	}
	return rows
}

func latencyTable(title string, rows []latencyRow, columns []statistic) section {
	s := section{Title: title, Header: withHeadings([]string{"Kind", ">Committed"}, columns)}
	for _, row := range rows {
		if row.latency != nil {
			s.Rows = append(s.Rows, withLatencies([]string{row.name, textfmt.Thousands(row.latency.Count)}, row.latency, columns))
		}
	}
	s.Remark = s.tooFewRemark()
	return s
}

// withHeadings appends the names of some statistics to a header.
func withHeadings(header []string, columns []statistic) []string {
	for _, s := range columns {
		header = append(header, s.heading())
	}
	return header
}

// withLatencies appends some statistics of latencies to a row.
func withLatencies(row []string, latency *Percentiles, columns []statistic) []string {
	for _, s := range columns {
		row = append(row, cell(s.of(latency), textfmt.Latency))
	}
	return row
}

// tooFewRemark says how many operations are needed for the percentiles that have an empty cell.
func (s *section) tooFewRemark() string {
	var lacking []statistic
	for _, p := range allPercentiles {
		column := slices.Index(s.Header, p.heading())
		if column >= 0 && slices.ContainsFunc(s.Rows, func(row []string) bool { return row[column] == noValue }) {
			lacking = append(lacking, p)
		}
	}
	return tooFewFor(lacking)
}

// tooFewFor says how many operations some percentiles need, which are missing.
func tooFewFor(lacking []statistic) string {
	var needs []string
	for _, p := range lacking {
		samples := math.Round(100 * minSamplesBeyond / (100 - p.percentile))
		needs = append(needs, p.name+" needs "+textfmt.Number(samples))
	}
	return textfmt.If(needs != nil, "%s", "A percentile is left out if too few operations committed: "+strings.Join(needs, ", ")+".")
}

// ofShownRun names the run that a table is about, if there are several.
func (r *Result) ofShownRun() string {
	return textfmt.If(len(r.Runs) > 1, "%s", fmt.Sprintf(", run %d", r.shown()+1))
}

func (r *Result) latencySection(columns []statistic) section {
	hadOutage := len(r.Faults)+len(r.LostLeaders) > 0 && r.HealthyLatencyMicros != nil
	rows := kindRows(r.LatencyMicros, r.LatencyMicrosByKind)
	if hadOutage {
		rows = append(rows, latencyRow{"healthy", r.HealthyLatencyMicros})
	}

	s := latencyTable("Latency with "+r.Settings.pressure()+r.Settings.perClient()+r.ofShownRun(), rows, columns)
	queueing := r.queueRemark()
	s.Advice = queueing.advice
	s.Remark = paragraphs(queueing.fact,
		textfmt.If(r.Settings.TargetPerS > 0, "Latency counts from the time at which an operation was due."),
		textfmt.If(hadOutage, "healthy: the operations whose clusters had a leader and a majority all the time."),
		s.Remark, textfmt.If(hasEmptyCell(s.Rows), "%s", r.judgedPercentiles()))
	return s
}

func (r *Result) lightSection(columns []statistic) section {
	light := r.light()
	operations := cmp.Or(textfmt.If(light.Clients > 1, "%s", fmt.Sprintf("%d operations", light.Clients)), "one operation")
	title := fmt.Sprintf("Latency under a light load (%s at a time, for %g s)", operations, light.Seconds)
	s := latencyTable(title+r.ofShownRun(), kindRows(light.LatencyMicros, light.LatencyMicrosByKind), columns)
	s.Advice = textfmt.If(hasEmptyCell(s.Rows), "%s", longerLightAdvice(r))
	return s
}

func (r *Result) overTimeSection() section {
	s := section{
		Title:  "Throughput and latency over time" + r.ofShownRun(),
		Header: withHeadings([]string{">From", ">Committed/s"}, periodStatistics),
	}
	for _, period := range r.OverTime {
		row := []string{fmt.Sprintf("%g s", period.FromSeconds), textfmt.Rate(period.CommittedPerS)}
		s.Rows = append(s.Rows, withLatencies(row, period.LatencyMicros, periodStatistics))
	}
	s.Remark = s.tooFewRemark()
	return s
}

const lateFaultNote = "A fault after the end of the measured time lowers no throughput, but delays the operations that were still in flight."

func (r *Result) faultsSection() section {
	s := section{Title: "Faults" + r.ofShownRun(), Header: []string{"Fault", "Node", ">At", ">Failover"}}
	injected := len(r.Faults) > 0 // the next commit is timed only after these
	if injected {
		s.Header = append(s.Header, ">Next commit after")
	}

	notes := map[string]bool{"Failover is the time without a working leader.": true}
	for i, f := range slices.Concat(r.Faults, r.LostLeaders) {
		next := cell(f.FirstCommitMillis, showMillis)
		if i >= len(r.Faults) {
			next = "not timed"
		}
		row := []string{f.What, f.Node, fmt.Sprintf("%.2f s", f.AtSeconds), f.failoverText(), next}
		s.Rows = append(s.Rows, row[:len(s.Header)])

		notes[textfmt.If(f.AtSeconds > r.Seconds, "%s", lateFaultNote)] = true
		notes[textfmt.If(f.FailoverUnfinished, "%s", `Failover with ">": at least this long, since no new leader worked in time.`)] = true
		notes[textfmt.If(f.FailoverMillis == nil, "A fault has no failover if it did not start one.")] = true
		notes[textfmt.If(next == noValue, "A fault has no next commit if none of its cluster was timed after it.")] = true
	}
	s.Remark = paragraphs(slices.Sorted(maps.Keys(notes))...)
	return s
}

func (r *Result) reshardingSection() section {
	m := r.Resharding
	if m == nil {
		return section{}
	}

	phase := func(name string, from, to float64, p Phase) []string {
		return []string{name, fmt.Sprintf("%.1f s", from), fmt.Sprintf("%.1f s", to), textfmt.Rate(p.CommittedPerS), tenths(p.CrossPercent) + " %"}
	}
	return section{
		Title:  "Resharding" + r.ofShownRun(),
		Header: []string{"Part", ">From", ">To", ">Committed/s", ">Across clusters"},
		Rows: [][]string{
			phase("before", 0, m.AtSeconds, m.Before),
			phase("while items move", m.AtSeconds, m.UntilSeconds, m.During),
			phase("after", m.UntilSeconds, r.Seconds, m.After),
		},
		Remark: textfmt.If(m.Planned > 0, "%s", fmt.Sprintf("The bank planned to move %s items, and moved %s. It says of its plan: %s.",
			textfmt.Thousands(int64(m.Planned)), textfmt.Thousands(int64(m.Moved)), m.Message)),
	}
}

func (r *Result) baselineSection() section {
	b := r.Baseline
	if b == nil {
		return section{}
	}

	shareIf := func(submission string) string {
		return cmp.Or(textfmt.If(strings.HasPrefix(r.Settings.Submission, submission), "%s", optional(b.Share, percent)), noValue)
	}
	return section{
		Title:  "Baseline: the best that this machine can do, measured before the run",
		Header: []string{"Work without a bank", ">Rate", ">The bank reached"},
		Rows: [][]string{
			{"disk syncs, one file", textfmt.Rate(b.FsyncsPerS) + "/s", noValue},
			{fmt.Sprintf("disk syncs, %d files", b.Files), textfmt.Rate(b.FilesFsyncsPerS) + "/s", cell(b.FsyncShare, percent)},
			{"single gRPC calls", textfmt.Rate(b.UnaryPerS) + "/s", shareIf("unary")},
			{"messages on a gRPC stream", textfmt.Rate(b.StreamMessagesPerS) + "/s", noValue},
			{"transfers in those messages", textfmt.Rate(b.StreamTransfersPerS) + "/s", shareIf("stream")},
		},
		Remark: paragraphs(`"-" means that the run has no figure to compare with that row.`,
			optional(b.FsyncMicros.P50, func(us float64) string {
				return "One disk sync (fsync) of 4 KiB takes " + textfmt.Latency(us) + " at the median."
			})),
	}
}
