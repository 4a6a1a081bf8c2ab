package failover

import (
	"cmp"
	"slices"
	"time"
)

// An outage is a time in which a cluster had no leader. It is a failover if the cluster could have elected a new one.
// Polls show only when a node claims to lead (claimedAt). This file corrects these times by what became of the
// requests.

// Service says when the clusters of a bank did not serve requests.
type Service struct {
	// Failovers are in the order in which they began.
	Failovers []Span
	// outages has all times without service, by cluster. It includes first elections and times without a majority.
	outages map[int][]interval
}

// Downtime returns for how long a cluster did not serve between two times.
func (s *Service) Downtime(cluster int, from, to time.Duration) (total time.Duration) {
	for _, outage := range s.outages[cluster] {
		total += outage.overlap(interval{from, to})
	}
	return total
}

// Healthy reports whether the clusters of a request served all the time from its sending to its answer.
func (s *Service) Healthy(q *Request) bool {
	end := max(q.End, q.Sent+1) // a coarse clock may not have advanced
	return s.Downtime(q.From, q.Sent, end) == 0 && s.Downtime(q.To, q.Sent, end) == 0
}

// TakeService returns the outages since its last call, corrected by what became of the requests, and removes them from
// the log. requests must include every request that may have met an outage.
func (l *Log) TakeService(requests []Request) *Service {
	service := &Service{outages: map[int][]interval{}}
	servesSince := map[int]time.Duration{} // by cluster

	for _, o := range l.outages {
		cluster := o.span.Cluster

		// Several nodes may claim to lead and give up again within one failover. No fault has provoked such an outage.
		isPartOfPrevious := o.span.Cause == Unprovoked && o.span.Start < servesSince[cluster]
		// If the next poll already found a new leader and no request noticed, the lead was simply handed over.
		isHandover := o.seenOnlyByPoll && o.claimedAt-o.span.Start <= Resolution
		if isPartOfPrevious || isHandover {
			continue
		}

		span, servesAgain := l.correctByRequests(o, requests)
		servesSince[cluster] = servesAgain
		service.outages[cluster] = append(service.outages[cluster], interval{o.span.Start, servesAgain})

		// If paxbank had to order a node to claim the lead, the bank elects only on a request. If it then got none, its
		// failover has not even begun.
		neverGotRequest := o.claimWasOrdered && span.Unfinished && span.End <= o.claimedAt
		if o.isFailover && l.anyNodeClaimed && !neverGotRequest {
			service.Failovers = append(service.Failovers, span)
		}
	}

	l.forgetOutages()
	return service
}

// forgetOutages removes all outages. A cluster that still has no leader begins a new outage, which is no failover.
func (l *Log) forgetOutages() {
	l.outages = nil
	for index := range len(l.clusters) {
		c := l.cluster(index)
		c.latestOutage = new(outage)
		c.clearSuspicions()
		if c.leader == "" {
			const isFailover = false
			l.beginOutage(Span{Cluster: index}, isFailover)
		}
	}
}

// correctByRequests returns an outage as clients have felt it. Polls show only when a node claims to lead, so the
// requests correct the end. It also moves the start of o past any request that the old leader still executed.
//
// Say that the leader fails at 1.0 s, and a poll sees a new leader at 1.5 s:
//
//	the first request afterwards            span.End   servesAgain
//	is executed at 1.4 s                    1.4 s      1.4 s
//	waits, and is executed at 2.3 s         2.3 s      2.3 s
//	waits, and is refused at 2.3 s          2.3 s      never; the span is unfinished
//	there is none                           1.5 s      1.5 s
//
// span.End is reported as the end of the failover. Requests before servesAgain count as hindered by it.
func (l *Log) correctByRequests(o *outage, requests []Request) (span Span, servesAgain time.Duration) {
	if !o.isFailover && !o.claimWasOrdered {
		return o.span, min(o.claimedAt, o.supersededAt)
	}

	o.startAfterOldLeadersLastAnswer(requests)
	span = o.span
	firstExecution := o.firstExecution(requests)
	servesAgain = min(firstExecution, o.supersededAt)

	// The cluster served before a poll saw its new leader.
	if firstExecution < o.claimedAt {
		span.End = firstExecution
		return span, servesAgain
	}

	o.extendByWaits(&span, l.waitsFor(o, requests, servesAgain))

	// If no request has waited past the claim, the span still ends there. The claim then counts as a finished failover,
	// unless paxbank had ordered it, or it came from the old leader, which has survived the fault.
	noRequestWaited := span.End == o.claimedAt
	if noRequestWaited {
		span.Unfinished = o.claimWasOrdered || o.leaderSurvived
		return span, o.claimedAt
	}

	span.Unfinished = firstExecution == Never || o.leaderSurvived
	return span, servesAgain
}

// waitsFor returns the intervals, between the start of an outage and end, in which requests have waited for its
// cluster. They are sorted by their beginning.
func (l *Log) waitsFor(o *outage, requests []Request, end time.Duration) (waits []interval) {
	for i := range requests {
		q := &requests[i]
		if q.Excused || !q.needs(o.span.Cluster) { // an excused request needs no leader, or was held back by the set
			continue
		}

		wait := interval{max(q.Sent, o.span.Start), min(q.End, end)}
		if wait.from < wait.to && !l.waitedForOtherCluster(q, o) {
			waits = append(waits, wait)
		}
	}

	slices.SortFunc(waits, func(a, b interval) int { return cmp.Compare(a.from, b.from) })
	return waits
}

// waitedForOtherCluster reports whether a cross-shard request still lacked a leader in its other cluster when the
// cluster of an outage had one again. Its wait then says nothing about that outage.
func (l *Log) waitedForOtherCluster(q *Request, o *outage) bool {
	waitAfterClaim := interval{max(q.Sent, o.claimedAt), q.End}

	return slices.ContainsFunc(l.outages, func(other *outage) bool {
		isOtherCluster := other.span.Cluster != o.span.Cluster && q.needs(other.span.Cluster)
		withoutLeader := interval{other.span.Start, min(other.claimedAt, other.supersededAt)}
		return isOtherCluster && withoutLeader.overlap(waitAfterClaim) > 0
	})
}
