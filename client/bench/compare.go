package bench

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/HdrHistogram/hdrhistogram-go"
	"github.com/gocarina/gocsv"

	"paxbank/client/bench/workload"
	"paxbank/client/input/course"
	"paxbank/client/input/setting"
	"paxbank/client/report"
	"paxbank/client/support/textfmt"
)

// comparison is a benchmark with an earlier one.
type comparison struct{ before, now *Result }

// Earlier reads the benchmarks of --compare.
func (c *Command) Earlier() ([]*Result, error) {
	if len(c.Compare) > 2 {
		return nil, errors.New("--compare takes one directory, to compare a new benchmark with it, or is given twice, to compare two stored benchmarks")
	}
	if len(c.Compare) > 0 && len(c.Sweep) > 0 {
		return nil, errors.New("--compare and --sweep exclude each other: a sweep stores each value in a directory of its own, so give --compare two of these")
	}
	needsBank := c.Serve || slices.ContainsFunc(c.Threshold, func(text string) bool { return !limitsChange(text) })
	if len(c.Compare) == 2 && needsBank {
		return nil, errors.New("--compare with two directories starts no bank: leave --serve out, and each --threshold that limits no change")
	}
	var all []*Result
	for _, dir := range c.Compare {
		r, err := readResult(dir)
		if err != nil {
			return nil, err
		}
		all = append(all, r)
	}
	return all, nil
}

// Compare prints the differences between two benchmarks, and writes a page with both and
// junit.xml to dir. The exit code is that of some thresholds on the change.
func Compare(stdout io.Writer, dir string, before, now *Result, thresholds ...string) (exitCode int, err error) {
	c := &comparison{before, now}
	judged, err := c.checkStored(thresholds)
	if err != nil {
		return exitUsage, err
	}
	junit := func(w io.Writer) error { return report.JUnitOf(w, "bench", thresholdTests("bench", judged)) }
	shown := *now
	shown.Thresholds = judged // not those under which it was measured
	page := func(w io.Writer) error { return shown.page(w, before) }
	if err := writeFiles(dir, []file{{junitFile, junit}, {seriesFile, now.seriesCSV}, {PageFile, page}}); err != nil {
		return exitInternal, fmt.Errorf("%s: %w", dir, err)
	}

	p := &printer{w: stdout}
	p.section(c.section())
	p.table("Thresholds", thresholdHeader, thresholdRows(judged))
	if busy, percent := now.busyRuns(); busy > 0 {
		p.line("%s", busyRemark(now.inRuns(busy), percent))
	}
	verdict := Pass
	for _, t := range judged {
		verdict = worse(verdict, t.Verdict)
	}
	return exitCodes[verdict], p.err
}

// readResult reads the files that write has written to dir.
func readResult(dir string) (*Result, error) {
	if Unmeasured(dir) {
		return nil, fmt.Errorf("--compare %s: this benchmark has measured nothing, and its %s says why", dir, junitFile)
	}
	r := &Result{}
	data, err := os.ReadFile(filepath.Join(dir, "bench.json"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("--compare %s: there is no bench.json in it; name the directory of a benchmark. A sweep has one for each of its values", dir)
	} else if err != nil {
		return nil, fmt.Errorf("--compare %s: %w", dir, err)
	}
	if err := json.Unmarshal(data, r); err != nil {
		return nil, fmt.Errorf("--compare %s: bench.json: %w", dir, err)
	}
	if r.Schema != Schema || len(r.Runs) == 0 {
		return nil, fmt.Errorf("--compare %s: bench.json has the format %q and %d runs; expected the format %q and at least one run", dir, r.Schema, len(r.Runs), Schema)
	}
	if err := r.readSeries(dir); err != nil {
		return nil, fmt.Errorf("--compare %s: %w", dir, err)
	}
	if err := r.readHistograms(dir); err != nil {
		return nil, fmt.Errorf("--compare %s: latency.hlog: %w", dir, err)
	}
	r.summarise()
	return r, nil
}

// readSeries reads series.csv. Older benchmarks have none.
func (r *Result) readSeries(dir string) error {
	data, err := os.ReadFile(filepath.Join(dir, seriesFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	var samples []Sample
	if err := gocsv.UnmarshalBytes(data, &samples); err != nil {
		return fmt.Errorf("%s: %w", seriesFile, err)
	}
	for i, s := range samples {
		if s.Run < 1 || s.Run > len(r.Runs) {
			return fmt.Errorf("%s: line %d: there is no run %d", seriesFile, i+2, s.Run)
		}
		run := r.Runs[s.Run-1]
		run.series = append(run.series, s)
	}
	return nil
}

func (r *Result) readHistograms(dir string) error {
	data, err := os.ReadFile(filepath.Join(dir, "latency.hlog"))
	if err != nil {
		return err
	}
	byTag := map[string]*hdrhistogram.Histogram{}
	for i, run := range r.Runs {
		run.record = newRecorder(0)
		for k, name := range workload.KindNames {
			byTag[histogramTag(i, name)] = run.record.latency[k]
		}
	}

	for log := hdrhistogram.NewHistogramLogReader(bytes.NewReader(data)); ; {
		h, err := log.NextIntervalHistogram()
		if err != nil || h == nil {
			return err
		}
		if into := byTag[h.Tag()]; into != nil {
			into.Merge(h)
		}
	}
}

// name is how a benchmark is called in a comparison.
func (r *Result) name() string {
	name := r.Started.Format("2006-01-02 15:04:05 UTC")
	if r.Settings.Commit != "" {
		name += ", commit " + r.Settings.Commit
	}
	return name
}

// section returns the table of the differences, with what they are worth.
func (c *comparison) section() section {
	s := section{Title: "Compared with " + c.before.name(), Header: []string{"Figure", ">Before", ">Now", ">Difference", "Beyond noise"}}
	for _, q := range compared {
		before, now := c.before.values(q), c.now.values(q)
		if len(before) > 0 && len(now) > 0 && q.under(c.before).comparable(q.under(c.now)) {
			s.Rows = append(s.Rows, c.row(q))
		}
	}

	s.Remark = paragraphs(
		when(c.before.Verdict != Pass || c.now.Verdict != Pass,
			fmt.Sprintf("A run that did not pass has no throughput. Verdicts: before %s, now %s.",
				inWords(c.before.Verdict), inWords(c.now.Verdict))),
		c.loadRemark(),
		cmp.Or(when(s.Rows == nil, "There is nothing to compare."), c.worthRemark()))
	return s
}

// change is a figure of two benchmarks. An open one is a lower bound.
type change struct {
	before, now         Repetition
	beforeOpen, nowOpen bool
}

const notKnown = "not known"

// changeOf returns the medians of a figure. REQUIRES: each benchmark has a run with it.
func (c *comparison) changeOf(q quantity) change {
	// Beside a benchmark that was given the same load, a peak is simply the throughput under that load.
	sameLoad := c.before.fullLoad().text == c.now.fullLoad().text
	exact := sameLoad && c.before.Settings.Searched != c.now.Settings.Searched
	return change{
		before: repetition(c.before.values(q)), now: repetition(c.now.values(q)),
		beforeOpen: !exact && c.before.isLowerBound(q), nowOpen: !exact && c.now.isLowerBound(q),
	}
}

func (c change) percent() float64 { return 100 * (c.now.Median - c.before.Median) / c.before.Median }

// beyondNoise returns "yes", "no" or notKnown.
func (c change) beyondNoise() string {
	switch {
	case c.before.Low == nil, c.now.Low == nil, c.beforeOpen, c.nowOpen:
		return notKnown
	case *c.before.Low > *c.now.High, *c.now.Low > *c.before.High:
		return "yes"
	}
	return "no"
}

// text returns the change in percent.
func (c change) text() string {
	switch {
	case c.before.Median <= 0:
		return noValue
	case c.beforeOpen && c.nowOpen:
		return notKnown
	}
	return when(c.nowOpen, "at least ") + when(c.beforeOpen, "at most ") + fmt.Sprintf("%+.1f %%", c.percent())
}

// row compares the medians of a figure.
func (c *comparison) row(q quantity) []string {
	v := c.changeOf(q)
	return []string{
		q.title, when(v.beforeOpen, "at least ") + q.show(v.before.Median), when(v.nowOpen, "at least ") + q.show(v.now.Median),
		v.text(), v.beyondNoise(),
	}
}

// isLowerBound reports whether the true value of a quantity may be higher than the measured one.
func (r *Result) isLowerBound(q quantity) bool {
	return q.name == throughputFigure.name && r.peakRemark() != ""
}

// loadRemark says which figures are left out because paxbank chose another load, and how to get them.
func (c *comparison) loadRemark() string {
	before, now, earlier := c.before.fullLoad(), c.now.fullLoad(), &c.before.Settings
	flags := fmt.Sprintf("--clients %d --inflight %d", earlier.Clients, earlier.Inflight)
	flags = cmp.Or(when(earlier.TargetPerS > 0, "--rate "+textfmt.Exact(earlier.TargetPerS)), flags)
	return when(!before.comparable(now), fmt.Sprintf("Figures that depend on the load are left out, because paxbank chose the load: "+
		"%s before, %s now. To compare them, measure again with %s.", before.text, now.text, flags))
}

// worthRemark says what the differences are worth.
func (c *comparison) worthRemark() string {
	noise := "A difference is beyond noise if the 95 % intervals of the two medians do not overlap.\n" +
		`"no" does not prove that nothing changed: the runs may be too few to show it.`
	if before, now := len(c.before.Runs), len(c.now.Runs); min(before, now) < minRepetitions {
		runs := cmp.Or(when(before+now == 2, "one run of each"), fmt.Sprintf("%d and %d runs", before, now))
		noise = fmt.Sprintf("Even runs of the same bank differ (noise), and %s cannot show by how much.\n"+
			"To tell a real difference from noise, measure both with --repeat %d or more.", runs, minRepetitions)
	}

	return paragraphs(
		enclosed("Before: ", c.before.peakRemark(), ""),
		enclosed("Now: ", c.now.peakRemark(), ""),
		noise,
		enclosed("The settings differ (before → now): ", c.settings(), "."),
		"The speed of the machine may have changed between the two benchmarks. "+
			"Before you rely on a difference, repeat the earlier benchmark.")
}

// settings lists the settings that differ.
func (c *comparison) settings() string {
	before, now := c.before.Settings, c.now.Settings
	if before.Program == "" { // older versions stored only the command of the nodes
		now.Program = ""
	}
	for _, s := range []*Settings{&before, &now} {
		if s.Delay == (course.Delay{}).String() { // unlike none, it costs the time of the proxy
			s.Delay = "none, but messages pass through paxbank's proxy"
		}
	}

	was, is := before.measured(), now.measured()
	// How many operations are in flight is no setting if paxbank chose it both times.
	if c.before.fullLoad().chosen && c.now.fullLoad().chosen {
		was.Others.Load, is.Others.Load = before.operations(), now.operations()
		is.Others.Details["clients"] = was.Others.Details["clients"]
	}
	return strings.Join(setting.Differences(was, is), "; ")
}
