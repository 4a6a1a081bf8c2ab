package failover

import "time"

// outage is a time in which a cluster had no leader, according to the faults and the polls. Its moments usually come in
// this order:
//
//	1.0 s  span.Start     a fault hits the leader, or the leader refuses a request
//	1.0 s  lostForSureAt  the old leader certainly no longer leads; later if that was only suspected at first
//	1.5 s  claimedAt      a poll finds a node that claims to lead; span.End is the same
//	1.6 s  executedAt     a request is executed, which proves the claim
//	9.0 s  supersededAt   the next fault begins another outage
type outage struct {
	// span ends at the first claim to lead, or at the last poll that found no leader.
	span Span
	// isFailover says that the bank could have elected a new leader, so the duration is reported. It is false for the
	// first election, and for a time without a majority.
	isFailover bool

	// lostForSureAt is the time from which the old leader certainly did not lead. It is after span.Start if the loss
	// was only suspected at first.
	lostForSureAt time.Duration
	// claimedAt is when a node claimed to lead, or Never.
	claimedAt time.Duration
	// executedAt is when a request showed that the cluster serves, or Never. That may be before claimedAt.
	executedAt time.Duration
	// supersededAt is when the next fault began another outage of the cluster, or Never.
	supersededAt time.Duration

	// claimWasOrdered says that paxbank has told a node to claim the lead. That claim proves nothing, so only a request
	// can end the outage.
	claimWasOrdered bool
	// bySuspension says that the outage began when nodes were frozen or messages held. leaderSurvived says that the old
	// leader still led afterwards, so no failover was completed.
	bySuspension, leaderSurvived bool
	// seenOnlyByPoll says that no fault and no refused request has pointed to this outage.
	seenOnlyByPoll bool
	// detour is the time that the first request has wasted at the old leader, before it went to another node.
	detour interval
}

// startAfterOldLeadersLastAnswer moves the start of the outage past the requests that the old leader still executed. A
// leader whose links are cut in one direction may go on for a while.
func (o *outage) startAfterOldLeadersLastAnswer(requests []Request) {
	for i := range requests {
		q := &requests[i]
		if q.Executed && q.Node == o.span.OldLeader && q.End <= o.lostForSureAt {
			o.span.Start = max(o.span.Start, q.End)
		}
	}
}

// firstExecution returns when the first of the requests ended that shows the cluster to serve again, or Never.
func (o *outage) firstExecution(requests []Request) time.Duration {
	first := Never
	for i := range requests {
		if q := &requests[i]; o.isEndedBy(q) {
			first = min(first, q.End)
		}
	}
	return first
}

// isEndedBy reports whether a request shows that the cluster served again after this outage. The request must have been
// executed, and not by the old leader: another node of the cluster answered it, or it ended after a new leader had
// appeared, or after the old leader was certainly gone.
func (o *outage) isEndedBy(q *Request) bool {
	if !q.Executed || !q.needs(o.span.Cluster) || q.End > o.supersededAt {
		return false
	}

	// A transfer is sent to the cluster of the account that it takes money from. So q.Node is then a node of this
	// cluster.
	wasSentToCluster := q.From == o.span.Cluster
	answeredByOldLeader := q.Node != "" && q.Node == o.span.OldLeader
	answeredByOtherNode := q.Node != "" && q.Node != o.span.OldLeader

	// 1. Another node of the cluster has answered it.
	if wasSentToCluster && answeredByOtherNode && q.End > o.span.Start {
		return true
	}

	// 2. It ended after a node had claimed to lead, so the old leader had been replaced. A claim that paxbank has asked
	// for counts only for requests that were sent to that cluster.
	claimCounts := wasSentToCluster || !o.claimWasOrdered
	if claimCounts && q.End >= o.claimedAt {
		return true
	}

	// 3. It ended when the old leader was certainly gone. If a fault caused the outage, more is needed, because the old
	// leader may have executed a request from before the fault, and may answer later ones from the state that it has.
	begunAfterFault := q.Sent >= o.span.Start && !answeredByOldLeader
	withoutFault := o.span.Cause == Unprovoked
	notByOldLeader := begunAfterFault || withoutFault
	return q.End > o.lostForSureAt && notByOldLeader
}

// extendByWaits lengthens span, a corrected copy of o.span, to the end of the last request that has waited for the
// cluster. Gaps in which a node claimed to lead and no request was waiting are added to span.Idle. waits must be sorted
// by their beginning.
//
// For example, a node claims to lead at 1.5 s, and the only request is sent at 2.0 s and answered at 2.3 s. The span
// then ends at 2.3 s, and 0.5 s of it are idle. If the request first wasted 0.2 s at the old leader (o.detour), 0.7 s
// are idle.
func (o *outage) extendByWaits(span *Span, waits []interval) {
	for _, wait := range waits {
		// While a request is at the old leader, the new one has nothing to do.
		reachedCluster := wait.from
		if wait.overlap(o.detour) > 0 {
			reachedCluster = min(o.detour.to, wait.to)
		}

		idleSince := max(span.End, o.claimedAt)
		span.Idle += max(0, reachedCluster-idleSince)
		span.End = max(span.End, wait.to)
	}
}
