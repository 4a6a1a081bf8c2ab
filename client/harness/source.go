package harness

import (
	"cmp"
	"context"

	"paxbank/client/internal/judge"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/runner"
)

// source executes the sets of a plan, given by position, and returns their records. It does not judge.
type source interface {
	// takes reports whether it can execute a set at all. If not, the judge gives the reason.
	takes(set *plan.Set) bool
	// label marks the record of a set that was not run with what this source could have shown of it.
	label(blank *record.Set)
	// open starts what the set needs, unless that is running.
	open(ctx context.Context, i int) error
	// execute runs the set once. The error says why the bank cannot take the next set as it is.
	execute(ctx context.Context, i int) (record.Set, error)
	// logTry adds the set that it has just executed to the merged log.
	logTry(set *record.Set, v *judge.SetVerdict)
	// undelayed returns why the messages of the set that it has just executed may not have had the delay, or "".
	undelayed(set *record.Set) string
	// shared says what other sets and runs have done to the last set that was executed, where that is measured.
	shared() sharing
	// repeat is called before a set runs again that was held up, and done after it.
	repeat(ctx context.Context, alone bool) (done func())
	// discard forgets all executed sets, so that the next one runs on a new bank.
	discard() error
	// recover prepares for the next set after execute has failed, or says why the run must end. quit: it
	// ends anyway.
	recover(i int, failed error, quit bool) error
	// inspector gives hooks access to the nodes. It is nil if they do not serve the contract.
	inspector() *runner.Runner
	close() error
}

// newSource returns the source of a run's records. It settles the order and the kind of fault, unless the user
// has named them. Nothing else in a run asks which source it has.
func newSource(x *run, nodes *nodeSource) source {
	if x.Console != nil {
		return newConsoleSource(x)
	}
	x.Order = cmp.Or(x.Order, record.OrderConflict)
	x.Fault = cmp.Or(x.Fault, x.plan.Fault, record.FaultPause)
	return nodes
}
