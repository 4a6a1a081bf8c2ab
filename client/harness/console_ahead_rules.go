package harness

import (
	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/console/trust"
	"paxbank/client/input/plan"
	"paxbank/client/support/load"
	"paxbank/client/support/sandbox"
)

// This file decides whether several copies of a student's project may run sets at the same time, and which sets must
// run alone.

// isolationOfCopies says how copies of a student's project that run sets at the same time are kept apart:
//   - Sandboxed: each copy has a sandbox with its own files.
//   - TryingSeparate: each copy gets its own network and files, unless the project turns out to fail with them.
//   - InTurn: not at all, so only one copy may run at a time.
func isolationOfCopies(p *plan.Plan, o *Options) trust.Copies {
	wanted := o.Overlap && len(p.Sets) > 1 && !o.asksBeforeEachSet()
	setsAreIndependent := o.Console.RestartEachSet && o.Console.TakesTestSet() && !p.KeepState

	// Copies compete for the processors. A set that fails for that reason must be noticed, and run again.
	canRepeatSlowedSets := !o.Once && load.Measurable()
	if !wanted || !setsAreIndependent || !canRepeatSlowedSets {
		return trust.InTurn
	}

	sandboxed := o.Sandbox != nil && o.Sandbox.Mode != sandbox.None
	switch {
	case sandboxed && o.Sandbox.HasOwnFiles():
		return trust.Sandboxed
	case !sandboxed && operator.CanSeparate() == nil: // no error: the system has the namespaces for it
		return trust.TryingSeparate
	default:
		return trust.InTurn
	}
}

// consoleMeasuresSpeed reports whether the speed of the set at a position is checked or shown. Such a set runs alone.
func consoleMeasuresSpeed(p *plan.Plan, description *transcript.Console, position int) bool {
	speedIsShown := description.ShowsSpeed() && len(p.Sets[position].Commands) > smallSetCommands
	return speedIsShown || hasExpectedSpeed(p, position)
}
