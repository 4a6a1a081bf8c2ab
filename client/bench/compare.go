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
	"strings"

	"github.com/HdrHistogram/hdrhistogram-go"
	"github.com/gocarina/gocsv"

	"paxbank/client/bench/workload"
	"paxbank/client/input/course"
	"paxbank/client/input/setting"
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
	if len(c.Compare) == 2 && (c.Serve || len(c.Threshold) > 0) {
		return nil, errors.New("--compare with two directories starts no bank: leave --threshold and --serve out")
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

// Compare prints the differences between two benchmarks, and writes the page of the second
// one, which has the files in dir, with both.
func Compare(stdout io.Writer, dir string, before, now *Result) error {
	if err := writeFiles(dir, []file{{PageFile, func(w io.Writer) error { return now.page(w, before) }}}); err != nil {
		return fmt.Errorf("%s: %w", dir, err)
	}
	p := &printer{w: stdout}
	p.section((&comparison{before, now}).section())
	return p.err
}

// readResult reads the files that write has written to dir.
func readResult(dir string) (*Result, error) {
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
			s.Rows = append(s.Rows, c.row(q, repetition(before), repetition(now)))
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

// row compares the medians of a figure.
func (c *comparison) row(q quantity, before, now Repetition) []string {
	beforeOpen, nowOpen := c.before.isLowerBound(q), c.now.isLowerBound(q)
	beyondNoise := "no"
	switch {
	case before.Low == nil, now.Low == nil, beforeOpen, nowOpen:
		beyondNoise = "not known"
	case *before.Low > *now.High, *now.Low > *before.High:
		beyondNoise = "yes"
	}
	return []string{
		q.title, when(beforeOpen, "at least ") + q.show(before.Median), when(nowOpen, "at least ") + q.show(now.Median),
		difference(before.Median, now.Median, beforeOpen, nowOpen), beyondNoise,
	}
}

// isLowerBound reports whether the true value of a quantity may be higher than the measured one.
func (r *Result) isLowerBound(q quantity) bool {
	return q.name == throughputFigure.name && r.peakRemark() != ""
}

// difference returns the change between two figures in percent. An open figure is a lower bound.
func difference(before, now float64, beforeOpen, nowOpen bool) string {
	switch {
	case before <= 0:
		return noValue
	case beforeOpen && nowOpen:
		return "not known"
	}
	return when(nowOpen, "at least ") + when(beforeOpen, "at most ") + fmt.Sprintf("%+.1f %%", 100*(now/before-1))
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
