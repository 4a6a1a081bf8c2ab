package bench

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"paxbank/client/bench/workload"
	"paxbank/client/input/course"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/support/textfmt"
	"paxbank/internal/topology"
	"paxbank/internal/version"
	pb "paxbank/proto/paxbank/v1"
)

// Defaults and limits of the flags.
const (
	defaultDuration      = 10 * time.Second
	defaultWarmup        = 2 * time.Second // with a duration; none with a number of transactions
	defaultClients       = 16
	defaultInflight      = 256
	defaultUnaryInflight = 8
	defaultGroups        = 300 // with --reshard
	// defaultOpen is the number of operations in flight in an open loop.
	defaultOpen = 16_384
	// maxSlots limits clients times inflight to what the three leaders of the default bank
	// accept at once.
	maxSlots = 3 * 65_536
)

// Values of Settings that stand for a flag.
const (
	streamSubmission = "stream"
	unarySubmission  = "unary"
	constantLoop     = "open (constant)"
)

// plan contains the checked settings of a benchmark.
type plan struct {
	load     load
	topology *topology.Topology
	events   []event
	settings Settings
	// thresholds are those about operations that the load has.
	thresholds   []testset.Expectation
	changeLimits []changeLimit
	limits       []costLimit // those of the preset cost
	// proxied: the nodes talk through a proxy, which gives their messages the delay.
	proxied bool
	delay   course.Delay
	// timeouts fit the reference server to the delay.
	timeouts *pb.Limits
}

// plan checks the flags against each other and against the topology.
func (c *Command) plan(env *Env) (*plan, error) {
	chosen, err := findPreset(c.Preset)
	if err != nil {
		return nil, err
	}
	p := new(plan)
	if p.topology, err = env.bank(chosen); err != nil {
		return nil, err
	}
	if p.load, err = c.load(chosen); err != nil {
		return nil, err
	}
	items := workload.NewLayout(p.topology)
	if err := p.load.mix.Check(items); err != nil {
		return nil, err
	}
	if p.events, err = parseEvents(c.Fail, c.Recover, p.topology); err != nil {
		return nil, err
	}
	if env.Attach {
		if c.Fault == faultKill && len(p.events) > 0 && len(env.FaultCommand) == 0 {
			return nil, errors.New("--fault kill needs to know how running nodes are stopped and started: add --fault-cmd 'ssh {host} systemctl {action} paxbank', or use --fault pause")
		}
		for _, n := range p.topology.Nodes() {
			if n.Address == "" {
				return nil, fmt.Errorf("--attach: node %s has no address; use a --topology file with addresses", n.ID)
			}
		}
	}
	if last := len(p.events) - 1; last >= 0 && p.load.duration > 0 && p.events[last].at >= p.load.duration {
		return nil, fmt.Errorf("%s is after the end of the run, which takes %s", p.events[last].flag(), p.load.duration)
	}
	if err := c.checkProfile(env, p); err != nil {
		return nil, err
	}
	p.settings = c.settings(env, p, chosen, items)
	return p, c.checkDelay(env, p)
}

// bank returns the topology of the flags, or else of the preset, of the course, or the default.
func (env *Env) bank(chosen *preset) (*topology.Topology, error) {
	ownShape := chosen.clusters > 0 && env.ShapedByCourse
	if env.Topology == nil || ownShape {
		return chosen.topology()
	}
	return env.Topology, nil
}

// checkProfile checks that the other flags allow --profile.
func (c *Command) checkProfile(env *Env, p *plan) error {
	switch {
	case c.Profile == "":
	case env.Attach || env.Name != "":
		return errors.New("--profile works with the reference server only: leave --node-cmd and --attach out")
	case c.CPUProfile != "":
		return errors.New("--profile and --cpuprofile exclude each other: --profile includes the CPU profile of the client")
	case c.Repeat > 1:
		return errors.New("--profile is for one run: leave --repeat out")
	case c.Fault == faultKill && len(p.events) > 0:
		return errors.New("--profile needs nodes that are not killed: use --fault pause")
	case p.load.duration < time.Second:
		return errors.New("--profile needs a run with a --duration of 1s or more")
	}
	return nil
}

func (c *Command) settings(env *Env, p *plan, chosen *preset, items *workload.Layout) Settings {
	l := &p.load
	s := Settings{
		Preset: c.Preset, Mix: l.mix.Describe(), Mapping: chosen.mapping,
		ReadPercent: round(100 * l.mix.Reads), CrossPercent: round(100 * l.mix.Cross), Skew: l.mix.Theta, Hot: c.Hot, Seed: l.seed,
		Clients: l.clients, Inflight: l.inflight, Loop: "closed", TargetPerS: l.rate, Submission: streamSubmission,
		Transactions: l.transactions, DurationSeconds: l.duration.Seconds(), WarmupSeconds: l.warmup.Seconds(), DeadlineSeconds: l.deadline.Seconds(),
		Clusters: len(p.topology.Clusters), Nodes: len(p.topology.Nodes()), Items: items.Total, InitialBalance: p.topology.InitialBalance,
		Version: version.Number,
		Repeat:  c.Repeat, Commit: env.Commit, Host: env.Host, NodeCommand: env.Name, Profiled: c.Profile != "", Fsync: "not reported by the nodes",
		Groups: l.mix.Groups, SharedMachine: !env.Attach, Attached: env.Attach,
		Program: env.Program, Course: env.Course,
		EarlyRelease: slices.Contains(env.Command, setting.EarlyRelease),
		Faults:       flagsOf(p.events), ReshardSeconds: l.reshard.Seconds(), TLS: env.Access != nil && env.Access.TLS != nil,
	}
	for _, cluster := range p.topology.Clusters {
		s.ClusterIDs = append(s.ClusterIDs, cluster.ID)
	}
	if l.rate > 0 {
		s.Loop = "open (" + c.Arrivals + ")"
	}
	if l.unary {
		s.Submission = unarySubmission
	}
	if l.mix.HasReads() {
		s.Reads = s.Submission
		if l.level != 0 {
			s.ReadLevel = c.ReadLevel
		}
	}
	if len(p.events) > 0 {
		s.FaultsBy = c.Fault
	}
	return s
}

// setting returns what was measured. Results of older versions have only the command of the nodes.
func (s *Settings) setting() setting.Description {
	unlessZero := func(v float64, unit string) string {
		if v == 0 {
			return ""
		}
		return textfmt.Number(v) + unit
	}
	return setting.Description{
		Program: setting.DescribeProgram(cmp.Or(s.Program, s.NodeCommand), s.EarlyRelease),
		Bank:    setting.DescribeBank(s.Clusters, s.Nodes, s.Items, s.InitialBalance),
		Course:  s.Course,
		Delay:   s.Delay,
		Load:    s.load(),
		Details: setting.Details(map[string]string{
			"seed":         fmt.Sprint(s.Seed),
			"clients":      fmt.Sprintf("%d, each with %d operations in flight", s.Clients, s.Inflight),
			"loop":         s.Loop,
			"submission":   s.Submission,
			"reads":        s.Reads,
			"read level":   s.ReadLevel,
			"transactions": unlessZero(float64(s.Transactions), ""),
			"duration":     unlessZero(s.DurationSeconds, " s"),
			"warm-up":      unlessZero(s.WarmupSeconds, " s"),
			"deadline":     unlessZero(s.DeadlineSeconds, " s"),
			"reshard":      unlessZero(s.ReshardSeconds, " s"),
			"nodes":        s.NodeCommand,
			"faults":       strings.Join(s.Faults, " "),
			"faults by":    s.FaultsBy,
			"tls":          setting.Yes(s.TLS),
			"profiled":     setting.Yes(s.Profiled),
			"host":         s.Host,
			"fsync":        s.Fsync,
		}),
	}
}

// measured returns what a comparison looks at. What is a part of every setting is left out of the words.
func (s *Settings) measured() setting.Measured {
	parts := setting.Setting{
		Bank:  setting.Numbers(s.Clusters, s.Nodes, s.Items, s.InitialBalance),
		Rules: setting.Rules{Fault: s.FaultsBy, Delay: s.Delay, Deadline: time.Duration(s.DeadlineSeconds * float64(time.Second))},
	}
	others := s.setting()
	others.Delay = ""
	delete(others.Details, "deadline")
	delete(others.Details, "faults by")
	return setting.Measured{Settings: []setting.Setting{parts}, Others: others}
}

// round removes the rounding error of binary fractions from a percentage.
func round(percent float64) float64 {
	v, _ := strconv.ParseFloat(strconv.FormatFloat(percent, 'g', 10, 64), 64) // a formatted number is valid
	return v
}
