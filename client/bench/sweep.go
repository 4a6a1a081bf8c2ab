package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"paxbank/client/internal/measuring/workload"
	"paxbank/client/internal/support/figure"
	"paxbank/internal/topology"
)

// sweepSchema identifies the format of sweep.json, like Schema.
const sweepSchema = "paxbank.sweep/1"

// The flags that can be swept: shares and rates, counts, and the size of the bank.
var (
	sweptNumbers = []string{"rate", "cross", "read", "skew", "delay"}
	sweptCounts  = []string{"clients", "inflight"}
	sweptSizes   = []string{"clusters", "nodes-per-cluster", "items"}
)

// points returns the checked benchmarks of a command.
func (c *Command) points(env Env) ([]*point, error) {
	if c.Sweep == "" {
		plan, err := c.plan(&env)
		if err != nil {
			return nil, err
		}
		only := []*point{{command: *c, env: env, plan: plan}}
		return only, c.addThresholds(only)
	}
	flag, list, _ := strings.Cut(c.Sweep, "=")
	known := slices.Concat(sweptNumbers, sweptCounts, sweptSizes)
	laterFlags := env.Flags[slices.Index(env.Flags, "--sweep")+1:]
	switch {
	case slices.Contains(laterFlags, "--sweep"):
		return nil, errors.New("--sweep is given twice, but a sweep varies only one flag: run one sweep for each value of the other flag")
	case !c.Sweeps(flag) || list == "":
		return nil, fmt.Errorf("--sweep %s: write a flag and its values, as in rate=1000,2000,4000; the flags are %s", c.Sweep, strings.Join(known, ", "))
	case slices.Contains(env.Flags, "--"+flag):
		return nil, fmt.Errorf("--sweep sets --%s: leave --%[1]s out", flag)
	case slices.Contains(sweptSizes, flag) && (env.Attach || slices.Contains(env.Flags, "--topology")):
		return nil, fmt.Errorf("--sweep %s changes the bank: leave --topology and --attach out", flag)
	case c.Profile != "":
		return nil, errors.New("--profile is for one run: leave --sweep out")
	}
	var all []*point
	for text := range strings.SplitSeq(list, ",") {
		p := &point{command: *c, env: env}
		if err := p.set(flag, strings.TrimSpace(text)); err != nil {
			return nil, fmt.Errorf("--sweep %s=%s: %w", flag, text, err)
		}
		if slices.ContainsFunc(all, func(earlier *point) bool { return earlier.value == p.value }) {
			return nil, fmt.Errorf("--sweep has %s twice: use --repeat for several runs of each value", text)
		}
		all = append(all, p)
	}
	slices.SortFunc(all, func(a, b *point) int { return cmp.Compare(a.value, b.value) })
	return all, c.addThresholds(all)
}

// set gives a flag its value at this point, and checks the benchmark.
func (p *point) set(flag, text string) (err error) {
	if flag == "delay" {
		return p.setDelay(text)
	}
	v, err := strconv.ParseFloat(text, 64)
	n := int(v)
	switch {
	case err != nil || math.IsNaN(v):
		return errors.New("that is not a number; write numbers without a unit, as in cross=0,50,100")
	case len(text) > 1 && text[0] == '0' && text[1] != '.':
		return errors.New("commas separate the values: write 1000 for 1,000")
	case !slices.Contains(sweptNumbers, flag) && v != float64(n):
		return errors.New("that is not a whole number")
	case flag == "rate" && v == 0:
		return errors.New("a rate must be above 0")
	}
	p.value = v
	switch c := &p.command; flag {
	case "rate":
		c.Rate = v
	case "cross":
		c.Cross = &v
	case "read":
		c.Read = &v
	case "skew":
		c.Skew = &v
	case "clients":
		c.Clients = &n
	case "inflight":
		c.Inflight = &n
	default:
		if p.env.Topology, err = p.resized(flag, n); err != nil {
			return err
		}
	}
	p.plan, err = p.command.plan(&p.env)
	return err
}

// setDelay is set for the delay, whose value is in milliseconds.
func (p *point) setDelay(text string) (err error) {
	if text == "" {
		return errors.New("a value is missing")
	}
	p.command.Delay = text
	if p.plan, err = p.command.plan(&p.env); err == nil {
		p.value = float64(p.plan.delay.Within) / float64(time.Millisecond)
	}
	return err
}

// sweptUnits has the unit of a flag's values, if they have one.
var sweptUnits = map[string]string{"delay": "ms"}

// label returns a value as it is shown.
func (s *sweep) label(value float64) string {
	return figure.Number(value) + sweptUnits[s.Flag] + when(s.Flag == "cross" || s.Flag == "read", " %")
}

// dirOf returns the subdirectory with the files of a value.
func (s *sweep) dirOf(value float64) string {
	return s.Flag + "-" + figure.Exact(value) + sweptUnits[s.Flag]
}

// Sweeps reports whether --sweep can vary a flag, which is named without its dashes.
func (*Command) Sweeps(flag string) bool {
	return slices.Contains(slices.Concat(sweptNumbers, sweptCounts, sweptSizes), flag)
}

// resized returns the bank of the command line with one of its sizes changed.
func (p *point) resized(flag string, n int) (*topology.Topology, error) {
	chosen, err := findPreset(p.command.Preset)
	if err != nil {
		return nil, err
	}
	t, err := p.env.bank(chosen)
	if err != nil {
		return nil, err
	}
	size := map[string]int{"clusters": len(t.Clusters), "nodes-per-cluster": len(t.Clusters[0].Nodes), "items": int(workload.NewLayout(t).Total)}
	size[flag] = n
	p.env.ShapedByCourse = false
	return topology.Uniform(size["clusters"], size["nodes-per-cluster"], int64(size["items"]), t.InitialBalance)
}

// sweep is the result of --sweep, and the content of sweep.json.
type sweep struct {
	Schema  string `json:"schema"`
	Flag    string `json:"flag"`
	Verdict string `json:"verdict"` // as on the screen and in the exit code
	// Values are all that were asked for. Points are fewer if the sweep was stopped early.
	Values []float64    `json:"values"`
	Points []sweepPoint `json:"points"`
}

type sweepPoint struct {
	Value  float64 `json:"value"`
	Result *Result `json:"result"`
}

// sweep measures the points, each on nodes of its own and with its files in a subdirectory.
func (c *Command) sweep(ctx context.Context, env Env, points []*point) (exitCode int, err error) {
	s := &sweep{Schema: sweepSchema}
	s.Flag, _, _ = strings.Cut(c.Sweep, "=")
	for _, p := range points {
		s.Values = append(s.Values, p.value)
	}
	for i := 0; i < len(points) && exitCode == exitPass; i++ {
		p := points[i]
		p.env.Progress = func(text string) {
			if text != "" {
				text = fmt.Sprintf("%s %s (%d of %d): %s", s.Flag, s.label(p.value), i+1, len(points), text)
			}
			env.Progress(text)
		}
		if env.Dir != "" {
			p.env.Dir = filepath.Join(env.Dir, s.dirOf(p.value))
			if err = os.Mkdir(p.env.Dir, 0o755); err != nil {
				exitCode = exitInternal
				break
			}
		}
		var result *Result
		if result, exitCode, err = p.measure(ctx); result != nil {
			s.Points = append(s.Points, sweepPoint{p.value, result})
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
			{"sweep.csv", s.csv}, {"sweep.json", s.json}, {"sweep.txt", s.print}, {"sweep.svg", s.plot}, {PageFile, s.page},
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
	if len(s.Points) < len(s.Values) { // it was stopped
		worst = Unknown
	}
	for _, p := range s.Points {
		worst = worse(worst, p.Result.verdict())
	}
	return worst
}
