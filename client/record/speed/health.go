package speed

import (
	"time"

	"paxbank/client/record"
)

// A command is healthy if its clusters had a leader and a majority from when it was due until its answer. The figures
// of healthy commands show the speed of a bank without the waits for faults.

// isHealthy reports whether the clusters of a call are known to have had a leader and a majority throughout the call.
// That needs a bank that reports its leaders.
func isHealthy(set *record.Set, call *record.Call) bool { return set.HealthKnown && !call.Hindered }

// wasHeldUp reports whether a call has waited for a fault or a timeout: it reached its deadline, got no answer, had its
// outcome looked up later, or lacked a leader or a majority. If the bank reports no leaders, a resent call counts too.
func wasHeldUp(set *record.Set, call *record.Call) bool {
	reachedDeadline := set.Deadline > 0 && call.Latency() >= set.Deadline
	timedOut := reachedDeadline || isUnanswered(call) || call.Resolved
	resendSuggestsFault := !set.HealthKnown && call.Attempts > 1
	return timedOut || call.Hindered || resendSuggestsFault
}

// Healthy returns the speed of the commands whose clusters had a leader and a majority throughout, for some sets
// together.
func Healthy(sets ...record.Set) *Speed {
	speed := tallyCalls(sets, isHealthy)
	for i := range sets {
		set := &sets[i]
		speed.Busy += timeInFlight(set.OwnCalls(), func(call *record.Call) bool { return isHealthy(set, call) })
	}
	return speed
}

// AllHealthy reports whether Healthy would count every command of some sets, and is much faster.
func AllHealthy(sets ...record.Set) bool {
	for i := range sets {
		calls := sets[i].OwnCalls()
		for k := range calls {
			if !isHealthy(&sets[i], &calls[k]) {
				return false
			}
		}
	}
	return true
}

// Failovers returns how long one cluster was without a working leader, each time that happened in some sets. For the
// cluster "", it covers all clusters. A failover that has not ended counts like a call without an answer.
func Failovers(cluster string, sets ...record.Set) *Tally {
	tally := newTally()
	for i := range sets {
		for _, failover := range sets[i].Failovers {
			if cluster == "" || cluster == failover.Cluster {
				tally.addLatency(failover.Length(), !failover.Unfinished)
			}
		}
	}
	return tally
}

// Busy returns for how long any of some calls was in flight, or was due and held back.
func Busy(calls []record.Call) time.Duration {
	return timeInFlight(calls, func(*record.Call) bool { return true })
}

// timeInFlight returns for how long any of the calls for which include is true was in flight or held back. Time in
// which several overlap counts once: calls from 0 to 3 ms and from 2 to 4 ms give 4 ms.
func timeInFlight(calls []record.Call, include func(*record.Call) bool) (total time.Duration) {
	starts, ends := make([]time.Duration, 0, len(calls)), make([]time.Duration, 0, len(calls))
	for i := range calls {
		if call := calls[i].AtFirstResult(); call.Attempts > 0 && call.End > call.Start-call.Held && include(call) {
			starts, ends = append(starts, call.Start-call.Held), append(ends, call.End)
		}
	}
	// Which end belongs to which start does not change the time that they cover, and plain numbers sort faster.
	sortTimes(starts)
	sortTimes(ends)

	var countedUntil time.Duration
	for i, end := range ends {
		total += max(0, end-max(starts[i], countedUntil))
		countedUntil = max(countedUntil, end)
	}
	return total
}
