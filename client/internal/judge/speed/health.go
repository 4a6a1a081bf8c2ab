package speed

import (
	"cmp"
	"slices"
	"time"

	"paxbank/client/record"
)

func healthy(set *record.Set, c *record.Call) bool { return set.HealthKnown && !c.Hindered }

// heldUp reports whether a call has waited for a fault or a timeout. Without a record of the faults, a resend shows that.
func heldUp(set *record.Set, c *record.Call) bool {
	timedOut := unanswered(c) || c.Resolved || set.Deadline > 0 && c.Latency() >= set.Deadline
	return timedOut || c.Hindered || !set.HealthKnown && c.Attempts > 1
}

// Healthy is Measure for the commands whose clusters had a leader and a majority throughout.
func Healthy(sets ...record.Set) *Speed {
	s := measure(sets, healthy)
	for i := range sets {
		s.Busy += busy(sets[i].OwnCalls(), func(c *record.Call) bool { return healthy(&sets[i], c) })
	}
	return s
}

// Failovers summarises those of one cluster, or of all for "". One that has not ended counts like a call without an answer.
func Failovers(cluster string, sets ...record.Set) *Tally {
	all := newTally()
	for i := range sets {
		for _, f := range sets[i].Failovers {
			if cmp.Or(cluster, f.Cluster) == f.Cluster {
				all.addTime(time.Duration(f.End-f.Start-f.Idle), !f.Unfinished)
			}
		}
	}
	return all
}

// Busy returns the time in which any of some calls was held or in flight.
func Busy(calls []record.Call) time.Duration {
	return busy(calls, func(*record.Call) bool { return true })
}

func busy(calls []record.Call, counts func(*record.Call) bool) (total time.Duration) {
	type span struct{ start, end time.Duration }
	var spans []span
	for i := range calls {
		if c := &calls[i]; c.Attempts > 0 && counts(c) {
			spans = append(spans, span{c.Start - c.Held, c.End})
		}
	}
	slices.SortFunc(spans, func(a, b span) int { return cmp.Compare(a.start, b.start) })
	var counted time.Duration // up to this time
	for _, s := range spans {
		total += max(0, s.end-max(s.start, counted))
		counted = max(counted, s.end)
	}
	return total
}
