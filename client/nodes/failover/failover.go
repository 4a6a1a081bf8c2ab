// Package failover works out when the clusters of a bank were without a working leader. Test sets and benchmarks take
// their failover times from it, and learn which of their commands were healthy, that is, met no such time. It only
// computes: the caller supplies all times, as offsets from a start of its choice.
//
// While the bank runs, a [Log] follows the faults and what the nodes claim in their status (log.go). But a node may
// claim to lead before it can execute requests, or execute them before a poll has seen its claim. So afterwards
// [Log.TakeService] corrects the claims by what became of the requests (service.go).
//
// For example, the leader n1 is killed at 1.0 s. A poll at 1.5 s finds that n2 claims to lead. A transfer that was
// sent at 1.2 s commits at 1.7 s. The failover then took 0.7 s.
//
// Clusters are named by their index in the topology.
package failover

import (
	"math"
	"time"
)

// Never is the time of something that has not happened. It is later than every other time.
const Never time.Duration = math.MaxInt64

// Unprovoked is the cause of a failover that no fault has begun.
const Unprovoked = -1

// Resolution is the longest pause between two polls of a cluster during a failover.
const Resolution = 50 * time.Millisecond

// Span is a time in which a cluster did not serve requests.
type Span struct {
	Cluster int
	// Cause is the number that was given to Log.Change, such as the line of a fault command, or Unprovoked.
	Cause int
	// OldLeader is the node that led before, or "".
	OldLeader  string
	Start, End time.Duration
	// Idle is the part of the span in which a node claimed to lead, and paxbank gave it no request.
	Idle time.Duration
	// Unfinished says that the cluster was not seen to serve again, so Took is only a lower bound.
	Unfinished bool
}

// Took returns how long the failover took, without the time in which the bank waited for paxbank.
func (s Span) Took() time.Duration { return s.End - s.Start - s.Idle }

// State is the condition in which the faults so far leave a cluster.
type State struct {
	// PossibleLeaders are the nodes that can reach a majority, and so could lead.
	PossibleLeaders []string
	// BehindOneWayCut are the possible leaders that need links which are cut in one direction. Some banks keep such a
	// leader, and others replace it.
	BehindOneWayCut []string
	// Suspended says that nodes are frozen or messages are held. A leader may survive that.
	Suspended bool
}

// Request is a transfer or a read that has ended.
type Request struct {
	// From and To are its clusters. They are equal if it involves only one.
	From, To  int
	Sent, End time.Duration
	// Executed says that the bank has decided the request by its balances: it committed, lacked funds, or was read.
	Executed bool
	// Node is the node that answered, or "" if that is not known.
	Node string
	// Unfunded says that the sender lacked the money. The sender's cluster can tell that without the receiver's.
	Unfunded bool
	// Excused says that the request's duration tells nothing about a leader, because it needs none or something else
	// has kept it waiting.
	Excused bool
}

// needs reports whether a request cannot be answered without some cluster.
func (q *Request) needs(cluster int) bool {
	needsAsReceiver := q.To == cluster && !q.Unfunded
	return q.From == cluster || needsAsReceiver
}

// interval is the time between two moments.
type interval struct{ from, to time.Duration }

// overlap returns how much time two intervals have in common.
func (i interval) overlap(other interval) time.Duration {
	return max(0, min(i.to, other.to)-max(i.from, other.from))
}
