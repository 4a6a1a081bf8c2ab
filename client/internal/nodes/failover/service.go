package failover

import (
	"cmp"
	"slices"
	"time"
)

// Resolution is the longest pause between two polls.
const Resolution = 50 * time.Millisecond

// Request is a transfer or a read.
type Request struct {
	// From and To are its clusters, and equal if it has one.
	From, To  int
	Sent, End time.Duration
	// Executed: the bank has decided it by its balances. Node is the one that said so, if that is known.
	Executed bool
	Node     string
	// Unfunded: the sender lacked the money, which its cluster can tell without the other.
	Unfunded bool
	// Excused: its time says nothing about a leader, since it needs none or something else has kept it waiting.
	Excused bool
}

// Service says when the clusters of a bank did not serve.
type Service struct {
	// Failovers are in the order in which they began.
	Failovers []Span
	outages   map[int][]interval // by cluster
}

// Out returns for how long a cluster did not serve between two times.
func (s *Service) Out(cluster int, from, to time.Duration) (total time.Duration) {
	for _, o := range s.outages[cluster] {
		total += o.overlap(interval{from, to})
	}
	return total
}

// Healthy reports whether the clusters of a request served from when it was sent until its answer.
func (s *Service) Healthy(q *Request) bool {
	end := max(q.End, q.Sent+1) // a coarse clock may not have advanced
	return s.Out(q.From, q.Sent, end)+s.Out(q.To, q.Sent, end) == 0
}

// Take returns the service since its last call. requests must include all that may have met an outage.
func (l *Log) Take(requests []Request) *Service {
	s := &Service{outages: map[int][]interval{}}
	serves := map[int]time.Duration{} // by cluster, since when
	for _, o := range l.outages {
		// Several nodes may claim to lead and give up again within one failover.
		continued := o.Cause == Unprovoked && o.Start < serves[o.Cluster]
		handedOver := o.unfelt && o.claimed-o.Start <= Resolution
		if continued || handedOver {
			continue
		}
		span, end := l.settle(o, requests)
		serves[o.Cluster] = end
		s.outages[o.Cluster] = append(s.outages[o.Cluster], interval{o.Start, end})
		neverAsked := o.standIn && span.End <= o.claimed && span.Unfinished
		if l.led && o.timed && !neverAsked {
			s.Failovers = append(s.Failovers, span)
		}
	}
	l.outages = nil
	for position := range len(l.clusters) {
		c := l.at(position)
		c.latest, c.doubted, c.refused = new(outage), nil, nil
		if c.leader == "" {
			l.begin(Span{Cluster: position}, false)
		}
	}
	return s
}

// settle corrects an outage by the requests. serves is the time from which the outage hinders no request.
func (l *Log) settle(o *outage, requests []Request) (span Span, serves time.Duration) {
	if !o.timed && !o.standIn {
		return o.Span, min(o.claimed, o.until)
	}
	o.skipService(requests)
	executed := o.firstExecuted(requests)
	span, serves = o.Span, min(executed, o.until)
	if executed < o.claimed { // the next poll would have told it
		span.End = executed
		return span, serves
	}
	waits := l.waits(o, requests, serves)
	for _, wait := range waits {
		reached := wait.from
		if wait.overlap(o.detour) > 0 {
			reached = min(o.detour.to, wait.to)
		}
		span.Idle += max(0, reached-max(span.End, o.claimed))
		span.End = max(span.End, wait.to)
	}
	// A claim stands if no request has put it to the test.
	if untested := span.End == o.claimed; untested {
		span.Unfinished = o.standIn || o.resumed
		return span, o.claimed
	}
	span.Unfinished = executed == Never || o.resumed
	return span, serves
}

func (o *outage) concerns(q *Request) bool {
	return q.From == o.Cluster || q.To == o.Cluster && !q.Unfunded
}

// skipService moves the start behind what the lost leader still executed, as one may whose links are cut in one direction.
func (o *outage) skipService(requests []Request) {
	for i := range requests {
		if q := &requests[i]; q.Executed && q.Node == o.Lost && q.End <= o.certain {
			o.Start = max(o.Start, q.End)
		}
	}
}

// firstExecuted returns when the cluster first executed a request after the outage began, or Never.
func (o *outage) firstExecuted(requests []Request) time.Duration {
	first := Never
	for i := range requests {
		q := &requests[i]
		// A request from before a fault may have been executed by the lost leader, which may also answer later ones
		// from what it has.
		byLost := q.Node != "" && q.Node == o.Lost
		afterLoss := q.End > o.certain && (q.Sent >= o.Start && !byLost || o.Cause == Unprovoked)
		bySuccessor := q.End > o.Start && q.From == o.Cluster && cmp.Or(q.Node, o.Lost) != o.Lost
		afterElection := q.End >= o.claimed && (q.From == o.Cluster || !o.standIn)
		fresh := afterLoss || bySuccessor || afterElection
		if o.concerns(q) && q.Executed && fresh && q.End <= o.until {
			first = min(first, q.End)
		}
	}
	return first
}

// waits returns the times before end in which requests have waited for the cluster of an outage, by their beginning.
func (l *Log) waits(o *outage, requests []Request, end time.Duration) (all []interval) {
	for i := range requests {
		q := &requests[i]
		wait := interval{max(q.Sent, o.Start), min(q.End, end)}
		if o.concerns(q) && wait.from < wait.to && !q.Excused && !l.waitsElsewhere(q, o) {
			all = append(all, wait)
		}
	}
	slices.SortFunc(all, func(a, b interval) int { return cmp.Compare(a.from, b.from) })
	return all
}

// waitsElsewhere reports whether the other cluster of a request has lacked a leader for longer than that of an outage.
func (l *Log) waitsElsewhere(q *Request, o *outage) bool {
	afterClaim := interval{max(q.Sent, o.claimed), q.End}
	return slices.ContainsFunc(l.outages, func(other *outage) bool {
		unled := interval{other.Start, min(other.claimed, other.until)}
		return other.Cluster != o.Cluster && other.concerns(q) && unled.overlap(afterClaim) > 0
	})
}
