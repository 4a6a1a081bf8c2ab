package harness

import (
	"fmt"
	"time"

	"paxbank/client/internal/judge"
	"paxbank/client/internal/reporting/mergedlog"
	"paxbank/client/internal/support/stamp"
	"paxbank/client/record"
)

// logSet adds a set that has just ended to the merged log. Its record has the items as the nodes got them.
func (x *run) logSet(output *mergedlog.Follower, set *record.Set, v *judge.SetVerdict) {
	began := x.res.Run.Started.Add(set.Started)
	budget := x.log.Budget(v.Verdict == judge.Pass)
	blamed := mergedlog.Blamed(v)
	lines := output.Take(began, budget, mergedlog.Moments(set, blamed))
	if budget > 0 {
		lines = append(mergedlog.Marks(set, blamed), lines...)
	}
	title := fmt.Sprintf("set %d begins, %s UTC", set.Set.Number, began.UTC().Format("15:04:05.000"))
	x.log.Append(set.Started, title, lines)
}

// logRest adds what processes have printed outside of any set, and stops following them.
func (x *run) logRest(output *mergedlog.Follower) {
	now := stamp.Now()
	if lines := output.Take(now, x.log.Budget(true), []time.Duration{0}); lines != nil {
		x.log.Append(now.Sub(x.res.Run.Started), "the nodes have stopped", lines)
	}
	output.Close()
}
