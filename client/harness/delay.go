package harness

import (
	"cmp"
	"fmt"

	"paxbank/client/internal/judge"
	"paxbank/client/internal/judge/speed"
	"paxbank/client/internal/reading/netdelay"
	"paxbank/client/links"
	"paxbank/client/record"
)

// networkDelay returns the delay between nodes that the user or the course asks for, if any.
func (x *run) networkDelay() (d netdelay.Delay, asked bool) {
	d, _ = netdelay.Parse(cmp.Or(x.NetworkDelay, x.plan.Rules.Delay)) // both were checked when they were read
	return d, d != netdelay.Delay{}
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
	if delayed && t.verdict.Verdict != judge.Pass && t.set.Unfinished != record.Interrupted && judge.Slowness(&t.verdict) {
		x.notice(fmt.Sprintf("Set %d did not pass. %s", t.set.Set.Number, netdelay.LikelyCause(t.set.Delay)))
	}
}
