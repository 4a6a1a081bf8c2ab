package harness

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/internal/judge"
	"paxbank/client/internal/judge/speed"
	"paxbank/client/internal/nodes/control"
	"paxbank/client/internal/reading/netdelay"
	"paxbank/client/links"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/runner"
	"paxbank/client/testset"
)

// networkDelay returns the delay between nodes that the user or the course asks for, if any.
func (x *run) networkDelay() (d netdelay.Delay, asked bool) {
	d, _ = netdelay.Parse(cmp.Or(x.NetworkDelay, x.plan.Rules.Delay)) // both were checked when they were read
	return d, d != netdelay.Delay{}
}

// CheckDelay returns an error if the bank is the reference server, and cannot work under the delay of a plan.
func (o *Options) CheckDelay(p *plan.Plan) error {
	if o.Name != "" || o.Attach || o.Console != nil {
		return nil
	}
	d, _ := (&run{Options: *o, plan: p}).networkDelay()
	return control.CheckReference(d, cmp.Or(o.Deadline, runner.DefaultDeadline), len(p.Sets[0].Topology.Clusters) > 1)
}

// undelayable returns why the nodes cannot be given a delay, or "".
func (b *bank) undelayable() string {
	if b.processes == nil {
		return "paxbank has not started the nodes"
	}
	if err := links.Possible(b.topology); err != nil {
		return err.Error()
	}
	return ""
}

func (x *nodeSource) undelayed(set *record.Set) string {
	b := x.bank
	if why := b.undelayable(); why != "" {
		return why
	}
	measured := speed.Measure(*set)
	unused := b.links.Bypassed(measured.All.Committed > 0, measured.Of("cross").Committed > 0)
	return cmp.Or(unused, b.processes.DirectConnection())
}

func (*consoleRun) undelayed(*record.Set) string { return "a console connects its own nodes" }

// recordDelay adds to the record of a set which delay it should have had, and whether it had it.
func (x *run) recordDelay(set *record.Set, s source) {
	if d, asked := x.networkDelay(); asked {
		set.Delay, set.Undelayed = d.String(), s.undelayed(set)
	}
}

// blameDelay tells the user if the delay can explain why a set has not passed.
func (x *run) blameDelay(t *try) {
	delayed := t.set.Delay != "" && t.set.Undelayed == ""
	if delayed && t.verdict.Verdict != judge.Pass && !t.set.CutShort() && judge.Slowness(&t.verdict) && timedOut(t) {
		x.notice(fmt.Sprintf("Set %d did not pass. %s", t.set.Set.Number, netdelay.LikelyCause(t.set.Delay)))
	}
}

// timedOut reports whether a wait or a command has timed out, or the bank has refused one for which no fault accounts.
func timedOut(t *try) bool {
	beyondSpeed := slices.ContainsFunc(t.verdict.Checks, func(c judge.Check) bool { return c.Verdict != judge.Pass && !testset.Measured(c.Check) })
	waitedOut := beyondSpeed && len(t.set.Problems) > 0 && t.set.Problems[0].Kind != record.Stopped
	return waitedOut || slices.ContainsFunc(t.set.Calls, func(c record.Call) bool {
		lost := c.Outcome.Refused() || !c.Outcome.Definite() || c.Resolved
		return lost && (beyondSpeed || !c.Hindered)
	})
}
