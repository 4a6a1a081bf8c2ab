package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/support/textfmt"
)

// sweepSchema identifies the format of sweep.json, like Schema.
const sweepSchema = "paxbank.sweep/1"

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
	at := sweepPoint{Value: p.values[0]}
	if len(p.values) > 1 {
		at.SecondValue = &p.values[1]
	}
	return at
}

// sweep measures the points, each on nodes of its own and with its files in a subdirectory.
func (c *Command) sweep(ctx context.Context, env Env, points []*point) (exitCode int, err error) {
	s := newSweep(c.sweptFlags(), points)
	for i := 0; i < len(points) && exitCode == exitPass; i++ {
		p, at := points[i], points[i].inSweep()
		p.env.Progress = func(text string) {
			if text != "" {
				text = fmt.Sprintf("%s (%d of %d): %s", s.name(at), i+1, len(points), text)
			}
			env.Progress(text)
		}
		if env.Dir != "" {
			p.env.Dir = filepath.Join(env.Dir, s.dirOf(at))
			if err = os.Mkdir(p.env.Dir, 0o755); err != nil {
				exitCode = exitInternal
				break
			}
		}
		if at.Result, exitCode, err = p.measure(ctx); at.Result != nil {
			s.Points = append(s.Points, at)
		}
	}
	if len(s.Points) == 0 {
		return exitCode, err
	}
	s.Verdict = s.verdict()
	show := s.print
	if c.JSON {
		show = s.json
	}
	var writing error
	if env.Dir != "" {
		writing = writeFiles(env.Dir, []file{
			{"sweep.csv", s.csv}, {"sweep.json", s.json}, {"sweep.txt", s.print}, {sweepPlotFile, s.plot}, {PageFile, s.page},
			{MarkdownFile, s.markdown}, {junitFile, s.junit},
		})
	}
	if writing = errors.Join(writing, show(env.Stdout)); writing != nil {
		return exitInternal, errors.Join(err, writing)
	}
	return cmp.Or(exitCode, exitCodes[s.verdict()]), err
}

func (s *sweep) json(w io.Writer) error { return writeJSON(w, s) }

func (s *sweep) verdict() string {
	worst := Pass
	if len(s.Points) < s.size() { // it was stopped
		worst = Unknown
	}
	for _, p := range s.Points {
		worst = worse(worst, p.Result.verdict())
	}
	return worst
}
