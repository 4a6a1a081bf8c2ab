package bench

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/bench/workload"
	"paxbank/client/support/escape"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
	"paxbank/internal/topology"
)

// A comparison measures what its baseline has measured, apart from the flags that the user gives.

// Inherit takes the workload, the sweep and the bank from env.Before, if there is one.
func (c *Command) Inherit(env *Env) error {
	if env.Before == nil || c.Serve || c.Preset == costPreset { // these two refuse a baseline
		return nil
	}

	given := slices.Clone(env.Flags)
	for _, flag := range c.sweptFlags() {
		given = append(given, "--"+flag)
	}
	lacks := func(flags ...string) bool {
		return !slices.ContainsFunc(flags, func(flag string) bool { return slices.Contains(given, flag) })
	}

	s := &env.Before.results()[0].Settings
	if c.Preset == "" || c.Preset == s.Preset { // another preset is a whole workload
		if err := c.inheritOperations(s, lacks); err != nil {
			return err
		}
	}
	c.inheritRuns(s, lacks)
	if lacks("--delay", "--course", "--attach") {
		c.Delay = s.Delay
	}
	if earlier := env.Before.sweep; earlier != nil && len(c.Sweep) == 0 {
		c.inheritSweep(earlier, lacks)
	}
	if !lacks("--topology", "--course", "--attach") {
		return nil
	}
	return c.inheritBank(env, s)
}

// InheritServer is for a command that names no program, and so measures the reference server. It returns whether the
// server of the baseline had --early-release, and refuses the baseline of another program. A stored command is not run:
// it lacks its directory, and the result may be somebody else's.
func (c *Command) InheritServer(before *Stored) (earlyRelease bool, err error) {
	if before == nil || c.Serve || c.Preset == costPreset {
		return false, nil
	}

	const orServer = "To compare the reference server with it, add --server"
	switch s := &before.results()[0].Settings; {
	case s.NodeCommand != "":
		return false, fmt.Errorf("the baseline has measured another program than the reference server: add %s, or go to the directory of its paxbank.yaml. %s",
			escape.CommandLine([]string{"--node-cmd", s.NodeCommand}), orServer)
	case s.Attached:
		return false, errors.New("the baseline has measured running nodes: add --attach and their --topology. " + orServer)
	default:
		return s.EarlyRelease, nil
	}
}

// lacksFlags reports whether the user has given none of some flags.
type lacksFlags func(flags ...string) bool

// inheritOperations takes the preset, and what overrides it.
func (c *Command) inheritOperations(s *Settings, lacks lacksFlags) error {
	chosen, err := findPreset(s.Preset)
	if err != nil {
		return err
	}
	c.Preset = s.Preset

	// A value that the preset has anyway stays unset, since some flags exclude each other.
	if lacks("--read", "--groups") && s.ReadPercent != round(100*chosen.mix.Reads) {
		c.Read = &s.ReadPercent
	}
	if lacks("--cross", "--groups") && s.CrossPercent != round(100*chosen.mix.Cross) {
		c.Cross = &s.CrossPercent
	}
	if lacks("--skew", "--hot", "--groups") {
		c.Hot = s.Hot
		if s.Skew != chosen.mix.Theta || s.Hot != "" {
			c.Skew = &s.Skew
		}
	}
	if lacks("--groups", "--read", "--cross", "--skew", "--hot") && (s.Groups > 0 || s.ReshardSeconds > 0) {
		c.Groups = &s.Groups
	}
	if lacks("--reshard") {
		c.Reshard = duration(s.ReshardSeconds)
	}
	if hasReads := c.Read == nil || *c.Read > 0; hasReads && lacks("--read-level") {
		c.ReadLevel = cmp.Or(s.ReadLevel, c.ReadLevel)
	}

	switch {
	case !lacks("--transactions", "--duration"):
	case s.Transactions > 0:
		c.Transactions = &s.Transactions
	default:
		c.Duration = new(duration(s.DurationSeconds))
	}
	return nil
}

// inheritRuns takes how operations are sent, how often they are measured, and the faults.
func (c *Command) inheritRuns(s *Settings, lacks lacksFlags) {
	if lacks("--rate") {
		c.Rate = s.TargetPerS
	}
	if lacks("--arrivals") && s.Loop == constantLoop {
		c.Arrivals = "constant"
	}
	if lacks("--unary") {
		c.Unary = s.Submission == unarySubmission
	}
	if lacks("--warmup") {
		c.Warmup = new(duration(s.WarmupSeconds))
	}
	if lacks("--deadline") {
		c.Deadline = cmp.Or(duration(s.DeadlineSeconds), c.Deadline)
	}
	if lacks("--seed") {
		c.Seed = s.Seed
	}
	if lacks("--repeat") {
		c.Repeat = max(s.Repeat, 1)
	}
	if lacks("--fault") {
		c.Fault = cmp.Or(s.FaultsBy, c.Fault)
	}
	if lacks("--fail", "--recover") {
		events := map[string][]string{}
		for _, fault := range s.Faults {
			flag, event, _ := strings.Cut(fault, " ")
			events[flag] = append(events[flag], event)
		}
		c.Fail, c.Recover = events["--fail"], events["--recover"]
	}
}

// inheritSweep varies the same flags, unless the user gives one of them a single value.
func (c *Command) inheritSweep(s *sweep, lacks lacksFlags) {
	values := [][]float64{s.Values, s.SecondValues}
	for i, flag := range s.flags() {
		if lacks("--" + flag) {
			texts := lists.Map(values[i], func(v float64) string { return textfmt.Exact(v) + sweepable[flag].unit })
			c.Sweep = append(c.Sweep, flag+"="+strings.Join(texts, ","))
		}
	}
}

// inheritBank gives the bank those sizes of the baseline that no flag sets.
func (c *Command) inheritBank(env *Env, s *Settings) error {
	chosen, err := findPreset(c.Preset)
	if err != nil {
		return err
	}
	t, err := env.bank(chosen)
	if err != nil {
		return err
	}

	changed := false
	size := func(flag string, own, earlier int64) int64 {
		if slices.Contains(env.Flags, flag) || own == earlier {
			return own
		}
		changed = true
		return earlier
	}
	clusters := size("--clusters", int64(len(t.Clusters)), int64(s.Clusters))
	nodes := size("--nodes-per-cluster", int64(len(t.Nodes())/len(t.Clusters)), int64(s.nodesPerCluster()))
	items := size("--items", workload.NewLayout(t).Total, s.Items)
	balance := size("--initial-balance", t.InitialBalance, s.InitialBalance)
	if !changed { // the bank keeps the names of its course
		return nil
	}

	env.ShapedByCourse = false
	env.Topology, err = topology.Uniform(int(clusters), int(nodes), items, balance)
	return err
}

// withLoadOf returns the command with the operations in flight of an earlier benchmark. A load that paxbank has chosen
// is taken only for a limit on a change: a new search could end at another load, under which no latency can be compared.
func (c Command) withLoadOf(before *Result) Command {
	s := &before.Settings
	wasChosen := before.fullLoad().chosen || before.LightLoad != nil
	isNeeded := c.choosesLoad() && slices.ContainsFunc(c.Threshold, limitsChange)
	sameLoop := (c.Rate > 0) == (s.TargetPerS > 0)
	if sameLoop && (!wasChosen || isNeeded) {
		c.Clients, c.Inflight = cmp.Or(c.Clients, &s.Clients), cmp.Or(c.Inflight, &s.Inflight)
	}
	return c
}

func (s *Settings) nodesPerCluster() int { return s.Nodes / max(s.Clusters, 1) }

func duration(seconds float64) time.Duration {
	return time.Duration(seconds * float64(time.Second)).Round(time.Microsecond)
}
