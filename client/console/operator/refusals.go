package operator

import (
	"time"

	"paxbank/client/console/settle"
	"paxbank/client/console/transcript"
)

// refusals decides when a typed transfer has ended that moves no balance and prints no outcome, such as (1, 2, 50) from
// an item with 10. That can only be presumed from the time that other transfers take, and until then the transfer may
// hold locks. It is pure.
type refusals struct {
	// defaultTime is how long such a transfer is given until one of its kind has committed.
	defaultTime time.Duration
	// slowest is the longest wait for a commit: at true of a cross-shard transfer, at false of one within a cluster.
	slowest map[bool]time.Duration
	// hastiest is the shortest wait after which an end was presumed, or 0.
	hastiest time.Duration
}

// newRefusals begins with a time that covers the usual retries of a bank. A raised `deadline` says that the bank is
// slow, and it then gets as long as the transfers of a calibration.
func newRefusals(c *transcript.Console, settleTime time.Duration) *refusals {
	r := &refusals{defaultTime: settle.LastingSettles * settleTime, slowest: map[bool]time.Duration{}}
	if slowBank := c.Deadline > transcript.DefaultDeadline; slowBank {
		r.defaultTime = max(r.defaultTime, CommitLimit(c))
	}
	return r
}

// timeFor returns how long such a transfer is given: twice the slowest commit of its kind, as a margin for a slower one.
func (r *refusals) timeFor(cross bool) time.Duration {
	if slowest, known := r.slowest[cross]; known {
		return 2 * slowest
	}
	return r.defaultTime
}

func (r *refusals) committed(cross bool, waited time.Duration) {
	r.slowest[cross] = max(r.slowest[cross], waited)
}

// presumed notes that a transfer was taken to have ended after a wait.
func (r *refusals) presumed(waited time.Duration) {
	if r.hastiest == 0 || waited < r.hastiest {
		r.hastiest = waited
	}
}

// lookingError is how much later than a commit paxbank may see it, since it has to ask for the balances.
const lookingError = 3 * time.Second

// tooHasty reports whether a commit has taken longer than some transfer was given. That one may then have kept its
// locks while the next was typed.
func (r *refusals) tooHasty() bool {
	return r.hastiest > 0 && r.hastiest+lookingError < max(r.slowest[false], r.slowest[true])
}
