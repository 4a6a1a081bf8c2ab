package bench

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/bench/workload"
	"paxbank/client/input/course"
	"paxbank/client/nodes/readiness"
	"paxbank/internal/links"
	"paxbank/internal/topology"
)

// A delay needs the proxy of package links. Without one, the nodes of a benchmark call each other directly.

// checkDelay reads --delay, and checks that the nodes can have a proxy.
func (c *Command) checkDelay(env *Env, p *plan) (err error) {
	p.delay, err = course.ParseDelay(c.Delay)
	p.proxied = c.Delay != "" || c.Preset == costPreset
	switch {
	case err != nil && strings.Count(c.Delay, ",") > 1:
		return fmt.Errorf("--delay takes one time, or two. To measure each of several delays, write --sweep delay=%s", c.Delay)
	case err != nil:
		return fmt.Errorf("--delay: %w", err)
	case !p.proxied:
	case env.Attach:
		return errors.New("paxbank can delay only the messages of nodes that it starts: leave --attach out, or the delay")
	case len(p.topology.Nodes()) > links.MaxNodes:
		return fmt.Errorf("paxbank can delay the messages of at most %d nodes", links.MaxNodes)
	default:
		p.settings.Delay = p.delay.String()
	}
	if env.Name != "" {
		return nil
	}
	longest, crossShard := p.delay, p.load.mix.Has(workload.KindNames[workload.Cross])
	if c.Preset == costPreset { // it goes up to twice the delay
		longest = course.Delay{Within: 2 * p.delay.Within, Between: 2 * p.delay.Between}
		crossShard = len(p.topology.Clusters) > 1
	}
	p.timeouts = readiness.ReferenceLimits(longest)
	return readiness.CheckReference(longest, p.load.deadline, crossShard)
}

// startProxy puts the proxy between the nodes, from their next reset on.
func (s *setup) startProxy() error {
	s.bank.control.Limits = s.plan.timeouts
	counts := s.plan.settings.Preset == costPreset
	err := s.nodes.StartProxy(links.Options{Messages: counts, Opaque: counts}, s.plan.delay)
	s.bank.proxy = s.nodes.Proxy
	return err
}

// told returns the topology as a node is to be told it.
func (b *bank) told(id string) *topology.Topology {
	if b.proxy == nil {
		return b.topology
	}
	return b.proxy.Topology(id)
}

// missesPorts reports whether the nodes have a further port that the proxy does not forward.
// No node has failed behind this proxy, so their processes need not be asked.
func (b *bank) missesPorts() bool {
	return b.proxy != nil && b.proxy.MissesPorts(func() []int { return nil })
}

// undelayed returns an error if the nodes have committed operations by talking past the proxy.
func (s *setup) undelayed(all *recorder) error {
	if s.bank.proxy == nil {
		return nil
	}
	if why := s.nodes.Bypassed(slices.Max(all.commits) > 0, all.counts[workload.Cross][committed] > 0); why != "" {
		return fmt.Errorf("the delay cannot be applied, since the nodes bypass paxbank's proxy: %s", why)
	}
	return nil
}

// blameDelay adds the delay, if there is one, to the error of an election.
func (p *plan) blameDelay(err error) error {
	if _, timedOut := errors.AsType[electionError](err); !timedOut || p.delay == (course.Delay{}) {
		return err
	}
	return fmt.Errorf("%w. The bank's election timeout may be too short for the delay of %s between the nodes", err, p.delay)
}

// strainedByDelay reports whether the delay is the likely cause of a run's lost operations. It is not if a fault was
// injected, if the bank has served a like operation, or if it refused them before a message could arrive.
func (r *Result) strainedByDelay() bool {
	delay, _ := course.ParseDelay(r.Settings.Delay) // none, then
	if delay == (course.Delay{}) || r.Verdict == Pass || len(r.Faults) > 0 {
		return false
	}

	for k, name := range workload.KindNames {
		c := r.CountsByKind[name]
		longestRefusal := time.Duration(r.record.failed[k].answers.Max()) * time.Microsecond
		timedOut := c.Unavailable+c.Unknown > 0 || c.Aborted > 0 && longestRefusal >= max(delay.Within, delay.Between)
		if timedOut && !r.record.served[k] {
			return true
		}
	}
	return false
}
