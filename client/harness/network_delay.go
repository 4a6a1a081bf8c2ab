package harness

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/input/course"
	"paxbank/client/input/outcome"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/readiness"
	"paxbank/client/record"
)

// requestedDelay returns the delay that the user or the course wants for messages between nodes, and whether there is
// one.
func requestedDelay(p *plan.Plan, o *Options) (delay course.Delay, requested bool) {
	delay, _ = course.ParseDelay(cmp.Or(o.Delay, p.Rules.Delay)) // both were checked when they were read
	return delay, delay != course.Delay{}
}

// CheckDelay returns an error if the bank is the reference server, and the network delay of the options or the plan is
// too long for it.
func (o *Options) CheckDelay(p *plan.Plan) error {
	if !o.isReferenceServer() || o.Console != nil {
		return nil
	}

	rules := o.Decide(p)
	delay, _ := course.ParseDelay(rules.Delay) // it was checked when it was read
	hasSeveralClusters := len(p.Sets[0].Topology.Clusters) > 1
	return readiness.CheckReference(delay, rules.Deadline, hasSeveralClusters)
}

// delayMayBeTheCause reports whether a set that ran with an added network delay did not pass, and the delay can explain
// it: slowness fits the verdict, and a wait or a command has timed out. It is false if the set was cut short.
func delayMayBeTheCause(a *attempt) bool {
	wasDelayed := a.record.Delay != "" && a.record.Undelayed == ""
	if !wasDelayed || a.passed() || a.record.CutShort() {
		return false
	}
	return a.verdict.DelayExplains && showsTimeouts(a)
}

// showsTimeouts reports whether an attempt has signs of timeouts that are too short for the delay: a command that the
// bank refused or did not answer in time, while it served none like it. If it served all commands, a wait of the runner
// that ran out is a sign. If only a check of speed has failed, waits do not count, and neither do commands that met a
// fault of the test set.
func showsTimeouts(a *attempt) bool {
	// A check of throughput or latency can fail without any timeout. The other checks are about correctness.
	failedCorrectnessCheck := slices.ContainsFunc(a.verdict.Checks, func(c result.Check) bool {
		return c.Verdict != result.Pass && !testset.Measured(c.Check)
	})

	served, unserved := map[callClass]bool{}, map[callClass]bool{}
	for i := range a.record.Calls {
		call := &a.record.Calls[i]
		answeredLate := call.Resolved // paxbank learned the outcome only by asking afterwards
		excusedByFault := call.Hindered && !failedCorrectnessCheck

		switch class := classOf(call); {
		case call.Outcome == outcome.InsufficientFunds && !answeredLate: // that needs no message to another cluster
		case call.Outcome.Definite() && !call.Outcome.Refused() && !answeredLate:
			served[class] = true
		case !excusedByFault:
			unserved[class] = true
		}
	}

	if len(unserved) == 0 {
		problems := a.record.Problems
		waitRanOut := len(problems) > 0 && problems[0].Kind != record.Stopped
		return failedCorrectnessCheck && waitRanOut
	}

	maps.DeleteFunc(unserved, func(class callClass, _ bool) bool { return served[class] })
	return len(unserved) > 0
}

// callClass is equal for calls that a delay slows down alike. All clusters and links have the same delays.
type callClass struct {
	kind     record.CallKind
	level    testset.Level
	metFault bool // it may have had to wait for an election, which takes further messages
}

func classOf(call *record.Call) callClass {
	return callClass{kind: call.Kind, level: call.Command.Level, metFault: call.Hindered}
}
