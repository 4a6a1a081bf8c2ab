package bench

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/client/support/textfmt"
)

// sweepSchema identifies the format of sweep.json, like Schema.
const sweepSchema = "paxbank.sweep/1"

const (
	sweepFile    = "sweep.json"
	sweepCSVFile = "sweep.csv"
)

// valueLabel returns a value of a flag as it is shown.
func valueLabel(flag string, value float64) string {
	return textfmt.Number(value) + sweepable[flag].unit + sweepable[flag].sign
}

// flags returns the one or two flags that the sweep varies.
func (s *sweep) flags() []string {
	if s.SecondFlag == "" {
		return []string{s.Flag}
	}
	return []string{s.Flag, s.SecondFlag}
}

func (s *sweep) varies(flag string) bool { return slices.Contains(s.flags(), flag) }

// flagNames returns "--read", or "--read and --delay".
func (s *sweep) flagNames() string { return "--" + strings.Join(s.flags(), " and --") }

// size returns the number of points that were asked for.
func (s *sweep) size() int { return len(s.Values) * max(len(s.SecondValues), 1) }

// each formats the value that each swept flag has at a point.
func (s *sweep) each(p sweepPoint, format func(flag string, value float64) string) []string {
	texts := []string{format(s.Flag, p.Value)}
	if p.SecondValue != nil {
		texts = append(texts, format(s.SecondFlag, *p.SecondValue))
	}
	return texts
}

// name returns a point as its flags, such as "--read 50 %, --delay 10ms".
func (s *sweep) name(p sweepPoint) string {
	return strings.Join(s.each(p, func(flag string, v float64) string { return "--" + flag + " " + valueLabel(flag, v) }), ", ")
}

// dirOf returns the subdirectory with the files of a point.
func (s *sweep) dirOf(p sweepPoint) string {
	return strings.Join(s.each(p, func(flag string, v float64) string { return flag + "-" + textfmt.Exact(v) + sweepable[flag].unit }), "_")
}

// sweep is the result of --sweep, and the content of sweep.json.
type sweep struct {
	Schema  string `json:"schema"`
	Flag    string `json:"flag"`
	Verdict string `json:"verdict"` // as on the screen and in the exit code
	// Stopped says what has ended the command early. It then does not pass.
	Stopped string `json:"stopped,omitempty"`
	// NotSaved reports that --save was refused, because the machine was busy. It then does not pass.
	NotSaved bool `json:"not_saved,omitempty"`
	// Values are all that were asked for. Points are fewer if the sweep was stopped early.
	Values []float64 `json:"values"`
	// With a second --sweep, there is a point for each pair of values.
	SecondFlag   string       `json:"second_flag,omitempty"`
	SecondValues []float64    `json:"second_values,omitempty"`
	Points       []sweepPoint `json:"points"`
}

type sweepPoint struct {
	Value       float64  `json:"value"`
	SecondValue *float64 `json:"second_value,omitempty"`
	Result      *Result  `json:"result"`

	before *Result // its baseline, or nil
}

// newSweep returns a sweep of some flags that has measured none of its points yet.
func newSweep(flags []string, points []*point) *sweep {
	valuesOf := func(flag int) (values []float64) {
		for _, p := range points {
			values = append(values, p.values[flag])
		}
		slices.Sort(values)
		return slices.Compact(values)
	}

	s := &sweep{Schema: sweepSchema, Flag: flags[0], Values: valuesOf(0)}
	if len(flags) > 1 {
		s.SecondFlag, s.SecondValues = flags[1], valuesOf(1)
	}
	return s
}

func (p *point) inSweep() sweepPoint {
	at := sweepPoint{Value: p.values[0], before: p.before}
	if len(p.values) > 1 {
		at.SecondValue = &p.values[1]
	}
	return at
}

// sweep measures the points, each on nodes of its own and with its files in a subdirectory.
func (c *Command) sweep(ctx context.Context, env Env, points []*point) (exitCode int, err error) {
	s := newSweep(c.sweptFlags(), points)
	began := time.Now()
	for i := 0; i < len(points) && exitCode == exitPass; i++ {
		p, pointBegan := points[i], time.Now()
		name := s.name(p.inSweep())
		progress := sweepProgress{points: len(points), done: i, planned: p.plannedTime(), spent: time.Since(began)}
		p.env.Progress = func(text string) {
			env.Progress(enclosed(name+" ("+progress.text(time.Since(pointBegan))+"): ", text, ""))
		}
		exitCode, err = s.measure(ctx, p)
	}
	if len(s.Points) == 0 {
		return exitCode, err
	}
	return s.ending().conclude(&env, c.JSON, exitCode, err)
}

// measure adds a point, and writes its files.
func (s *sweep) measure(ctx context.Context, p *point) (exitCode int, err error) {
	at := p.inSweep()
	if p.env.Dir != "" {
		p.env.Dir = filepath.Join(p.env.Dir, s.dirOf(at))
		if err := os.Mkdir(p.env.Dir, 0o755); err != nil {
			return exitInternal, err
		}
	}
	if at.Result, exitCode, err = p.measure(ctx); at.Result == nil {
		return exitCode, err
	}

	s.Points = append(s.Points, at)
	if writing := at.store(p.env.Dir); writing != nil {
		return exitInternal, errors.Join(err, writing)
	}
	at.Result.dropHistograms()
	return exitCode, err
}

// store writes the files of a point into its directory.
func (p *sweepPoint) store(dir string) error {
	p.Result.inSweep = true
	return writeFiles(dir, p.Result.files(p.before))
}

// dropHistograms frees what only the result's own files and thresholds need. That is some MiB for each run.
func (r *Result) dropHistograms() {
	for _, run := range r.Runs {
		run.record, run.light().record = nil, nil
	}
}

func (s *sweep) files() []file {
	return []file{
		{sweepCSVFile, s.csv}, {"sweep.txt", s.print}, {sweepPlotFile, s.plot}, {PageFile, s.page}, {sweepFile, s.json},
		{MarkdownFile, s.markdown}, {junitFile, s.junit},
	}
}

func (s *sweep) json(w io.Writer) error {
	s.Verdict = s.verdict()
	return writeJSON(w, s)
}

func (s *sweep) isUnfinished() bool { return s.Stopped != "" || len(s.Points) < s.size() }

func (s *sweep) verdict() string {
	worst := Pass
	if s.isUnfinished() || s.NotSaved {
		worst = Unknown
	}
	for _, p := range s.Points {
		worst = worse(worst, p.Result.verdict())
	}
	return worst
}
