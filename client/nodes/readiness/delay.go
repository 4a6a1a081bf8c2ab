package readiness

import (
	"fmt"
	"time"

	"paxbank/client/input/course"
	pb "paxbank/proto/paxbank/v1"
)

// The timeouts that the reference server has by default.
const (
	defaultElectionTimeout = 480 * time.Millisecond
	defaultPrepareTimeout  = 2 * time.Second
)

const (
	// delaysPerElectionTimeout is the election timeout as a multiple of the delay of one message. An election takes
	// three round trips, which are six delays.
	delaysPerElectionTimeout = 8
	// maxDelayWithinCluster is the longest delay at which a failover still ends within the time that a set waits.
	maxDelayWithinCluster = 300 * time.Millisecond
)

// ReferenceLimits returns the timeouts that the reference server needs under a network delay, or nil if its defaults
// are long enough. A delay of 100 ms everywhere gives 800 ms for an election, and 3 s for a vote in two-phase commit.
func ReferenceLimits(d course.Delay) *pb.Limits {
	election := max(defaultElectionTimeout, delaysPerElectionTimeout*d.Within)

	// A vote may have to wait for an election, which is given three election timeouts. And the coordinator may ask two
	// nodes that do not lead before the one that does, which makes three round trips between the clusters.
	prepare := max(defaultPrepareTimeout, 3*election+6*d.Between)

	if election == defaultElectionTimeout && prepare == defaultPrepareTimeout {
		return nil
	}
	return &pb.Limits{
		ElectionTimeoutMs: uint32(election.Milliseconds()),
		PrepareTimeoutMs:  uint32(prepare.Milliseconds()),
	}
}

// CheckReference returns an error if a network delay is too long for the reference server, whatever its timeouts are.
// deadline is the time that one command may take. crossShard says that transfers may involve two clusters.
func CheckReference(d course.Delay, deadline time.Duration, crossShard bool) error {
	if d.Within > maxDelayWithinCluster {
		return fmt.Errorf("the reference server elects its leaders in time with a delay of up to %s within a cluster, "+
			"not %s: shorten the delay", maxDelayWithinCluster, d.Within)
	}

	// A transfer takes one round trip within its cluster. Across clusters it takes two, and one between the clusters.
	// The wait for the last acknowledgement is left out, because the server limits it separately.
	fastestTransfer := 2 * d.Within
	if crossShard {
		fastestTransfer = 4*d.Within + 2*d.Between
	}
	if fastestTransfer >= deadline {
		return fmt.Errorf("with a delay of %s, a transfer of the reference server takes at least %s, "+
			"and the deadline is %s: raise --deadline, or shorten the delay", d, fastestTransfer, deadline)
	}
	return nil
}
