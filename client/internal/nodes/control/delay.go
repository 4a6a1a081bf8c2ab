package control

import (
	"fmt"
	"time"

	"paxbank/client/internal/reading/netdelay"
	pb "paxbank/proto/paxbank/v1"
)

const (
	// The reference server's own timeouts.
	electionTimeout, prepareTimeout = 480 * time.Millisecond, 2 * time.Second
	// electionDelays is the election timeout in delays. An election takes three round trips.
	electionDelays = 8
	// longestWithin is the delay with which such a failover still ends within the waits of a set.
	longestWithin = 300 * time.Millisecond
)

// ReferenceLimits returns timeouts with which the reference server works under a delay, or nil if its own do.
func ReferenceLimits(d netdelay.Delay) *pb.Limits {
	election := max(electionTimeout, electionDelays*d.Within)
	// A vote may wait for an election, and the coordinator may first ask two nodes that do not lead.
	prepare := max(prepareTimeout, 3*election+6*d.Between)
	if election == electionTimeout && prepare == prepareTimeout {
		return nil
	}
	return &pb.Limits{ElectionTimeoutMs: uint32(election.Milliseconds()), PrepareTimeoutMs: uint32(prepare.Milliseconds())}
}

// CheckReference returns an error if no timeouts let the reference server work under a delay.
func CheckReference(d netdelay.Delay, deadline time.Duration, crossShard bool) error {
	if d.Within > longestWithin {
		return fmt.Errorf("the reference server elects its leaders in time with a delay of up to %s within a cluster, not %s: "+
			"shorten the delay", longestWithin, d.Within)
	}
	transfer := 2 * d.Within
	if crossShard { // the wait for the acknowledgement has a limit of its own
		transfer = 4*d.Within + 2*d.Between
	}
	if transfer >= deadline {
		return fmt.Errorf("with a delay of %s, a transfer of the reference server takes at least %s, and the deadline is %s: "+
			"raise --deadline, or shorten the delay", d, transfer, deadline)
	}
	return nil
}
