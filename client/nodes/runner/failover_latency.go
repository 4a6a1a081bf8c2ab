package runner

import (
	"slices"
	"time"

	"paxbank/client/nodes/failover"
	"paxbank/client/record"
)

// failoverLatency adds the time for which a failover has held a command back to its latency. That makes the latency the
// same under the strict rules, by which a bank must elect a leader by itself, and under the lenient rules, by which it
// may wait for a request.
//
// Say that F(n1) fails the leader at 1 s, and the election ends at 3 s. Under the strict rules the next transfer is
// sent at 1 s and takes 2 s. Under the lenient rules the runner first waits for the leader, so the transfer is sent at
// 3 s and takes no time. But it was due at 1 s. So the record says that it was held for 2 s (Call.Held), and reports
// add that to its latency.
//
// A command is due when the fault command before it has begun, and the commands that it depends on have ended.
type failoverLatency struct {
	// maxOutstanding is the most commands in flight at a time.
	maxOutstanding int

	clock   runClock
	nodes   *nodeStates
	items   *itemLocations
	control *nodeControl
	timer   *failoverTimer

	// intendedSendTime is when the next command would have been sent if the runner had waited for nothing.
	intendedSendTime time.Duration
}

// startLatencyOfNextCommand notes that the next command is due now, so that its latency counts from here. It returns
// that time.
func (l *failoverLatency) startLatencyOfNextCommand() time.Duration {
	l.intendedSendTime = l.clock.now()
	return l.intendedSendTime
}

// bankIsHealthy reports whether no link is cut, and every cluster has had its leader since before the next command was
// due to be sent. If so, no failover can have delayed that command.
func (l *failoverLatency) bankIsHealthy() bool {
	var electedLate []int
	l.control.bank.WithFailoverLog(func(log *failover.Log) {
		electedLate = l.nodes.clustersWhere(func(cluster int) bool {
			electedAt := log.HasLeaderSince(cluster) // later than any time if there is no leader yet
			return electedAt > l.intendedSendTime
		})
	})
	return electedLate == nil && l.nodes.cuts.None()
}

// canBeServedNow reports whether the clusters of a call have their leaders, and no cut link is in its way.
func (l *failoverLatency) canBeServedNow(call *record.Call) bool {
	route := l.items.routeOf(&call.Command)

	inFailover := false
	l.control.bank.WithFailoverLog(func(log *failover.Log) {
		lacksLeader := func(cluster int) bool { return log.HasLeaderSince(cluster) == failover.Never }
		inFailover = slices.ContainsFunc(route.clusters, lacksLeader)
	})
	return !inFailover && !l.timer.takesDetour(route)
}

// recordForBatch sets Call.Held, the time for which a failover delayed the sending, for the calls of a batch that has
// ended. A call's delay counts from batchDue, or from when the calls that it waited for would have ended. dependents[i]
// are the calls that had to wait for call i.
func (l *failoverLatency) recordForBatch(calls []record.Call, dependents [][]int32, batchDue time.Duration) {
	due := slices.Repeat([]time.Duration{batchDue}, len(calls))

	// While maxOutstanding commands are held, no further one would have been sent. So the later ones are not held.
	heldCalls := 0
	for i := 0; i < len(calls) && heldCalls < l.maxOutstanding; i++ {
		call := &calls[i]
		couldBeSentAt := l.recordHeld(call, due[i])
		wouldHaveEnded := couldBeSentAt + call.Latency()
		l.noteAnswered(call)

		for _, dependent := range dependents[i] {
			due[dependent] = max(due[dependent], wouldHaveEnded)
		}
		if call.Held > 0 {
			heldCalls++
		}
	}
}

// recordForSingleCall sets Call.Held to the time for which failovers delayed the sending of a call, in a set whose
// commands run one after the other. It also works out when the next command is due.
func (l *failoverLatency) recordForSingleCall(call *record.Call) {
	couldBeSentAt := l.recordHeld(call, l.intendedSendTime)

	// A call that is still under way has no end yet, and so a negative latency. It holds up no other.
	l.intendedSendTime = couldBeSentAt + max(0, call.Latency())
}

// recordHeld sets Call.Held to the time for which failovers delayed the sending of a call, which should have been sent
// at due. It returns the time at which these failovers were over.
func (l *failoverLatency) recordHeld(call *record.Call, due time.Duration) (couldBeSentAt time.Duration) {
	clusters := l.items.routeOf(&call.Command).clusters

	l.control.bank.WithFailoverLog(func(log *failover.Log) {
		for _, cluster := range clusters {
			held, until := log.TimeHeldByFailover(cluster, due, call.Start)
			call.Held = max(call.Held, held)
			couldBeSentAt = max(couldBeSentAt, until)
		}
	})
	return couldBeSentAt
}

// noteAnswered tells the log of failovers about the answer to a call. If the call was executed, the failover of its
// clusters had ended by then, so it has not delayed later calls. A call that names an item or cluster which does not
// exist is ignored.
func (l *failoverLatency) noteAnswered(call *record.Call) {
	route := l.items.routeOf(&call.Command)
	if route.exists {
		request := l.timer.asRequest(call, route.first(), route.last())
		l.control.bank.WithFailoverLog(func(log *failover.Log) { log.NoteAnswer(request) })
	}
}
