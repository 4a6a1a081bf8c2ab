package harness

import (
	"sync/atomic"

	"paxbank/client/judge"
)

// knownDefects is what earlier sets have shown to be wrong with the bank. The runner shortens its waits for a bank
// that is known to be wrong, since longer waits would not help it. Several sets may use it concurrently.
type knownDefects struct {
	// failedRegardlessOfSpeed says that a set has failed in a way that no delay explains, such as by creating money.
	failedRegardlessOfSpeed atomic.Bool
	// madeNoProgress says that in the execution that gave a set its verdict, the runner has confirmed that the bank was
	// stuck.
	madeNoProgress atomic.Bool
}

// noteFailure remembers if an execution of a set has failed in a way that no slowness explains.
// Later sets then wait less.
func (d *knownDefects) noteFailure(a *attempt) {
	if judge.StayedWrong(&a.verdict) {
		d.failedRegardlessOfSpeed.Store(true)
	}
}
