package harness

import (
	"cmp"
	"slices"

	"paxbank/client/internal/judge"
	"paxbank/client/internal/nodes/control"
	"paxbank/client/internal/reading/netdelay"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// requestedDelay returns the delay that the user or the course wants for messages between nodes, and whether there is
// one.
func requestedDelay(p *plan.Plan, o *Options) (delay netdelay.Delay, requested bool) {
	delay, _ = netdelay.Parse(cmp.Or(o.NetworkDelay, p.Rules.Delay)) // both were checked when they were read
	return delay, delay != netdelay.Delay{}
}

// CheckDelay returns an error if the bank is the reference server, and the network delay of the options or the plan is
// too long for it.
func (o *Options) CheckDelay(p *plan.Plan) error {
	if !o.isReferenceServer() || o.Console != nil {
		return nil
	}

	delay, _ := requestedDelay(p, o)
	hasSeveralClusters := len(p.Sets[0].Topology.Clusters) > 1
	return control.CheckReference(delay, o.commandDeadline(), hasSeveralClusters)
}

// delayMayBeTheCause reports whether a set that ran with an added network delay did not pass, and the delay can explain
// it: slowness fits the verdict, and a wait or a command has timed out. It is false if the set was cut short.
func delayMayBeTheCause(a *attempt) bool {
	wasDelayed := a.record.Delay != "" && a.record.Undelayed == ""
	if !wasDelayed || a.passed() || a.record.CutShort() {
		return false
	}
	return judge.SlownessExplains(&a.verdict) && showsTimeouts(a)
}

// showsTimeouts reports whether an attempt has signs of expired timeouts: a wait of the runner that ran out, or a
// command that the bank refused or did not answer in time. If only a check of speed has failed, waits do not count, and
// neither do commands that met a fault of the test set.
func showsTimeouts(a *attempt) bool {
	// A check of throughput or latency can fail without any timeout. The other checks are about correctness.
	failedCorrectnessCheck := slices.ContainsFunc(a.verdict.Checks, func(c judge.Check) bool {
		return c.Verdict != judge.Pass && !testset.Measured(c.Check)
	})

	problems := a.record.Problems
	waitRanOut := len(problems) > 0 && problems[0].Kind != record.Stopped
	if failedCorrectnessCheck && waitRanOut {
		return true
	}

	return slices.ContainsFunc(a.record.Calls, func(call record.Call) bool {
		answeredLate := call.Resolved // paxbank learned the outcome only by asking afterwards
		unserved := call.Outcome.Refused() || !call.Outcome.Definite() || answeredLate

		// If only a measurement has failed, commands that met a fault of the test set say nothing about the delay.
		metFault := call.Hindered
		excusedByFault := metFault && !failedCorrectnessCheck
		return unserved && !excusedByFault
	})
}
