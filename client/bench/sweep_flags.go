package bench

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"paxbank/client/internal/measuring/workload"
	"paxbank/client/internal/reading/netdelay"
	"paxbank/internal/topology"
)

// The flags that can be swept: shares and rates, counts, and the size of the bank.
var (
	sweptNumbers = []string{"rate", "cross", "read", "skew", "delay"}
	sweptCounts  = []string{"clients", "inflight"}
	sweptSizes   = []string{"clusters", "nodes-per-cluster", "items"}
)

// maxSweeps is what a table and a plot can show.
const maxSweeps = 2

// sweeps returns the values of --sweep, such as rate=1000,2000.
func (c *Command) sweeps() []string {
	if c.Sweep == "" {
		return c.Swept
	}
	return append([]string{c.Sweep}, c.Swept...)
}

// sweptFlags returns the flags that the sweeps vary.
func (c *Command) sweptFlags() (flags []string) {
	for _, sweep := range c.sweeps() {
		flag, _, _ := strings.Cut(sweep, "=")
		flags = append(flags, flag)
	}
	return flags
}

// points returns the checked benchmarks of a command: one for each combination of the swept values.
func (c *Command) points(env Env) (all []*point, err error) {
	switch flags := c.sweptFlags(); {
	case len(flags) > maxSweeps:
		return nil, errors.New("--sweep can vary one flag or two: run one sweep for each value of the third flag")
	case len(flags) == maxSweeps && flags[0] == flags[1]:
		return nil, fmt.Errorf("--sweep names %s twice: give all its values in one list", flags[0])
	}

	all = []*point{{command: *c, env: env}}
	for _, sweep := range c.sweeps() {
		if err := c.checkSweep(sweep, &env); err != nil {
			return nil, err
		}
		if all, err = varied(all, sweep); err != nil {
			return nil, err
		}
	}

	for _, p := range all {
		if p.plan, err = p.command.plan(&p.env); err != nil {
			return nil, fmt.Errorf("%s%w", p.origin, err)
		}
	}
	return all, c.addThresholds(all)
}

// checkSweep checks a value of --sweep against the other flags.
func (c *Command) checkSweep(sweep string, env *Env) error {
	flag, list, _ := strings.Cut(sweep, "=")
	known := slices.Concat(sweptNumbers, sweptCounts, sweptSizes)
	switch {
	case !c.Sweeps(flag) || list == "":
		return fmt.Errorf("--sweep %s: write a flag and its values, as in rate=1000,2000,4000; the flags are %s", sweep, strings.Join(known, ", "))
	case slices.Contains(env.Flags, "--"+flag):
		return fmt.Errorf("--sweep sets --%s: leave --%[1]s out", flag)
	case slices.Contains(sweptSizes, flag) && (env.Attach || env.hasTopologyFile()):
		return fmt.Errorf("--sweep %s changes the bank: leave --topology and --attach out", flag)
	case c.Profile != "":
		return errors.New("--profile is for one run: leave --sweep out")
	}
	return nil
}

// varied returns a copy of some points for each value of a sweep, in the order of these values.
func varied(points []*point, sweep string) (all []*point, err error) {
	flag, list, _ := strings.Cut(sweep, "=")
	for text := range strings.SplitSeq(list, ",") {
		for _, original := range points {
			p := *original
			p.origin += fmt.Sprintf("--sweep %s=%s: ", flag, text)
			if err := p.set(flag, strings.TrimSpace(text)); err != nil {
				return nil, fmt.Errorf("--sweep %s=%s: %w", flag, text, err)
			}
			if slices.ContainsFunc(all, func(earlier *point) bool { return slices.Equal(earlier.values, p.values) }) {
				return nil, fmt.Errorf("--sweep has %s twice: use --repeat for several runs of each value", text)
			}
			all = append(all, &p)
		}
	}

	last := len(points[0].values)
	slices.SortStableFunc(all, func(a, b *point) int { return cmp.Compare(a.values[last], b.values[last]) })
	return all, nil
}

// set gives a flag its value at this point.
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
	p.values = append(slices.Clone(p.values), v)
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
		p.env.Topology, err = p.resized(flag, n)
	}
	return err
}

// setDelay is set for the delay, whose value is in milliseconds.
func (p *point) setDelay(text string) error {
	if text == "" {
		return errors.New("a value is missing")
	}
	delay, err := netdelay.Parse(text)
	p.command.Delay = text
	p.values = append(slices.Clone(p.values), float64(delay.Within)/float64(time.Millisecond))
	return err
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
