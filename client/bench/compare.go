package bench

import (
	"bytes"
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

	"paxbank/client/internal/measuring/workload"
	"paxbank/client/internal/reading/netdelay"
	"paxbank/client/internal/support/figure"
)

// comparison is a benchmark with an earlier one.
type comparison struct{ before, now *Result }

// Earlier reads the benchmarks of --compare.
func (c *Command) Earlier() ([]*Result, error) {
	if len(c.Compare) > 2 {
		return nil, errors.New("--compare takes one directory, to compare a new benchmark with it, or is given twice, to compare two stored benchmarks")
	}
	if len(c.Compare) > 0 && len(c.sweeps()) > 0 {
		return nil, errors.New("--compare and --sweep exclude each other: compare two values of finished sweeps, such as results/bench/latest/rate-1000")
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
		return nil, fmt.Errorf("--compare %s: there is no bench.json in it; name the directory of a benchmark, such as results/bench/latest, or of one value of a sweep", dir)
	} else if err != nil {
		return nil, fmt.Errorf("--compare %s: %w", dir, err)
	}
	if err := json.Unmarshal(data, r); err != nil {
		return nil, fmt.Errorf("--compare %s: bench.json: %w", dir, err)
	}
	if r.Schema != Schema || len(r.Runs) == 0 {
		return nil, fmt.Errorf("--compare %s: bench.json has the format %q and %d runs; expected the format %q and at least one run", dir, r.Schema, len(r.Runs), Schema)
	}
	for _, run := range r.Runs {
		run.record = newRecorder(0)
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
	for log := hdrhistogram.NewHistogramLogReader(bytes.NewReader(data)); ; {
		h, err := log.NextIntervalHistogram()
		if err != nil || h == nil {
			return err
		}
		for i, run := range r.Runs {
			for k, name := range workload.KindNames {
				if h.Tag() == histogramTag(i, name) {
					run.record.latency[k].Merge(h)
				}
			}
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

// values returns a quantity of all runs that have it.
func (r *Result) values(of func(*Run) *float64) []float64 {
	var values []float64
	for _, run := range r.Runs {
		if v := of(run); v != nil {
			values = append(values, *v)
		}
	}
	return values
}

// section returns the table of the differences, with what they are worth.
func (c *comparison) section() section {
	var rows [][]string
	few, beyond := false, 0
	add := func(q quantity) {
		before, now := c.before.values(q.of), c.now.values(q.of)
		if len(before) == 0 || len(now) == 0 {
			return
		}
		a, b := repetition(before), repetition(now)
		beforeOpen, nowOpen := c.before.isLowerBound(q), c.now.isLowerBound(q)
		noise := "no"
		switch {
		case a.Low == nil || b.Low == nil:
			few, noise = true, "not known"
		case beforeOpen || nowOpen:
			noise = "not known"
		case *a.Low > *b.High || *b.Low > *a.High:
			beyond++
			noise = "yes"
		}
		rows = append(rows, []string{
			q.title, when(beforeOpen, "at least ") + q.show(a.Median), when(nowOpen, "at least ") + q.show(b.Median),
			difference(a.Median, b.Median, beforeOpen, nowOpen), noise,
		})
	}
	for _, q := range repeated {
		add(q)
	}
	add(quantity{title: "baseline (--floor), transfers/s", show: figure.Rate, of: func(r *Run) *float64 {
		if r.Baseline == nil {
			return nil
		}
		return &r.Baseline.StreamTransfersPerS
	}})
	return section{Title: "Compared with " + c.before.name(), Header: []string{"Figure", ">Before", ">Now", ">Difference", "Beyond noise"}, Rows: rows,
		Remark: strings.Join(c.remarks(few, beyond, len(rows)), "\n")}
}

// isLowerBound reports whether the true value of a quantity may be higher than the measured one.
func (r *Result) isLowerBound(q quantity) bool {
	return q.name == throughputQuantity.name && r.peakRemark() != ""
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

// remarks say what the differences are worth.
func (c *comparison) remarks(few bool, beyond, rows int) []string {
	var all []string
	if c.before.Verdict != Pass || c.now.Verdict != Pass {
		all = append(all, fmt.Sprintf("A run that did not pass has no throughput. Verdicts: before %s, now %s.", c.before.Verdict, c.now.Verdict))
	}
	if rows == 0 {
		return append(all, "There is nothing to compare.")
	}
	if text := c.before.peakRemark(); text != "" {
		all = append(all, "Before: "+text)
	}
	if text := c.now.peakRemark(); text != "" {
		all = append(all, "Now: "+text)
	}
	if few {
		all = append(all, fmt.Sprintf("Even runs of the same bank differ (noise), and %s cannot show by how much.", runsOf(len(c.before.Runs), len(c.now.Runs))),
			fmt.Sprintf("To tell a real difference from noise, measure both with --repeat %d or more.", minRepetitions))
	} else {
		all = append(all, "A difference is beyond noise if the 95 % intervals of the two medians do not overlap.")
		if beyond < rows {
			all = append(all, `"no" does not prove that nothing changed: the runs may be too few to show it.`)
		}
	}
	if different := c.settings(); different != "" {
		all = append(all, "The settings differ (before → now): "+different+".")
	}
	return append(all, "The speed of the machine may have changed between the two benchmarks. "+
		"Before you rely on a difference, repeat the earlier benchmark.")
}

func runsOf(before, now int) string {
	if before == 1 && now == 1 {
		return "one run of each"
	}
	return fmt.Sprintf("%d and %d runs", before, now)
}

// settings lists the settings that differ.
func (c *comparison) settings() string {
	before, now := c.before.Settings, c.now.Settings
	if before.Program == "" { // older versions stored only the command of the nodes
		now.Program = ""
	}
	for _, s := range []*Settings{&before, &now} {
		if s.Delay == (netdelay.Delay{}).String() { // unlike none, it costs the time of the proxy
			s.Delay = "none, but messages pass through paxbank's proxy"
		}
	}
	return strings.Join(before.setting().Differences(now.setting()), "; ")
}
