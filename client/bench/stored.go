package bench

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/HdrHistogram/hdrhistogram-go"
	"github.com/gocarina/gocsv"

	"paxbank/client/bench/workload"
	"paxbank/client/support/userfile"
)

// Stored is a benchmark or a sweep that was read from its directory.
type Stored struct {
	single *Result
	sweep  *sweep // nil for a single benchmark
}

// Open reads the result in a directory.
func Open(dir string) (*Stored, error) {
	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		return nil, errors.New("it is a file; name the directory of a benchmark")
	}

	r, err := readResult(dir)
	if !errors.Is(err, fs.ErrNotExist) {
		return &Stored{single: r}, err
	}

	s, err := readSweep(dir)
	if !errors.Is(err, fs.ErrNotExist) {
		return &Stored{sweep: s}, err
	}

	if _, err := os.Stat(filepath.Join(dir, junitFile)); err == nil {
		return nil, fmt.Errorf("it has measured nothing that can be compared, and its %s says more", junitFile)
	}
	return nil, fmt.Errorf("there is no %s or %s in it; name the directory of a benchmark", resultFile, sweepFile)
}

// isResultFile reports whether a path has the name of the file with the figures of a benchmark or a sweep.
func isResultFile(path string) bool {
	return slices.Contains([]string{resultFile, sweepFile}, filepath.Base(path))
}

// Passed reports whether the benchmark has come to its end, passed its checks and met its thresholds.
func (s *Stored) Passed() bool {
	if s.sweep != nil {
		return s.sweep.verdict() == Pass
	}
	return s.single.verdict() == Pass
}

// results returns the benchmark, or those of all points.
func (s *Stored) results() []*Result {
	if s.sweep != nil {
		return s.sweep.results()
	}
	return []*Result{s.single}
}

// counterpart returns what a benchmark is compared with. Of a sweep, that is the point with the same values.
func (s *Stored) counterpart(now *Settings) (*Result, error) {
	if s.sweep == nil {
		return s.single, nil
	}

	wanted := sweepPoint{Value: sweepable[s.sweep.Flag].of(now)}
	if flag := s.sweep.SecondFlag; flag != "" {
		wanted.SecondValue = new(sweepable[flag].of(now))
	}
	for _, p := range s.sweep.Points {
		if s.sweep.dirOf(p) == s.sweep.dirOf(wanted) {
			return p.Result, nil
		}
	}
	return nil, fmt.Errorf("--compare: the baseline is a sweep that has not measured %s", s.sweep.name(wanted))
}

// pointsBesides names the points of a sweep that are not among some of its results.
func (s *Stored) pointsBesides(results []*Result) (names []string) {
	if s.sweep == nil {
		return nil
	}
	for _, p := range s.sweep.Points {
		if !slices.Contains(results, p.Result) {
			names = append(names, s.sweep.name(p))
		}
	}
	return names
}

func readJSON(dir, name string, into any) error {
	data, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		return err
	}
	userfile.NoteInput(filepath.Join(dir, name))
	if err := json.Unmarshal(data, into); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// readResult reads the files of a single benchmark.
func readResult(dir string) (*Result, error) {
	r := &Result{}
	if err := readJSON(dir, resultFile, r); err != nil {
		return nil, err
	}
	return r, r.restore(dir)
}

func readSweep(dir string) (*sweep, error) {
	s := &sweep{}
	if err := readJSON(dir, sweepFile, s); err != nil {
		return nil, err
	}

	isUnknown := func(flag string) bool { return sweepable[flag].of == nil }
	isDamaged := func(p sweepPoint) bool { return p.Result == nil || (p.SecondValue == nil) != (s.SecondFlag == "") }
	if s.Schema != sweepSchema || len(s.Points) == 0 || slices.ContainsFunc(s.flags(), isUnknown) || slices.ContainsFunc(s.Points, isDamaged) {
		return nil, fmt.Errorf("%s is no complete sweep of the format %q", sweepFile, sweepSchema)
	}
	for _, p := range s.Points {
		if err := p.Result.restore(filepath.Join(dir, s.dirOf(p))); err != nil {
			return nil, fmt.Errorf("%s: %w", s.name(p), err)
		}
	}
	return s, nil
}

// restore checks a result that was decoded, and adds the data of its charts from a directory.
func (r *Result) restore(dir string) error {
	if r.Schema != Schema || len(r.Runs) == 0 {
		return fmt.Errorf("%s has the format %q and %d runs; expected the format %q and at least one run", resultFile, r.Schema, len(r.Runs), Schema)
	}
	for i, run := range r.Runs {
		if run == nil || run.Verdict == Pass && run.CommittedPerS == nil || run.Busy && run.OtherCPUPercent == nil {
			return fmt.Errorf("%s: run %d lacks figures", resultFile, i+1)
		}
		run.record = newRecorder(0)
	}

	for name, read := range map[string]func([]byte) error{seriesFile: r.readSeries, histogramFile: r.readHistograms} {
		data, err := os.ReadFile(filepath.Join(dir, name))
		if errors.Is(err, fs.ErrNotExist) { // no verdict depends on it
			continue
		}
		if err == nil {
			err = read(data)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	r.Settings.derive()
	r.wasRead = true
	r.summarise()
	return nil
}

func (r *Result) readSeries(data []byte) error {
	var samples []Sample
	if err := gocsv.UnmarshalBytes(data, &samples); err != nil {
		return err
	}
	for i, s := range samples {
		if s.Run < 1 || s.Run > len(r.Runs) {
			return fmt.Errorf("line %d: there is no run %d", i+2, s.Run)
		}
		run := r.Runs[s.Run-1]
		run.series = append(run.series, s)
	}
	return nil
}

func (r *Result) readHistograms(data []byte) error {
	byTag := map[string]*hdrhistogram.Histogram{}
	for i, run := range r.Runs {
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
