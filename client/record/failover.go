package record

import "time"

// failover is the time from the loss of a cluster's leader, or the return of its majority, until it could serve again.
type failover struct {
	Cluster string `json:"cluster"`
	// Line is that of the fault command, or of the set whose live nodes were the cause. It is 0 if no fault was.
	Line  int      `json:"line,omitzero"`
	Start Duration `json:"start_us"`
	End   Duration `json:"end_us"`
	// Unfinished: it was cut short at End, and would have taken at least so long.
	Unfinished bool `json:"unfinished,omitzero"`
	// Idle is the part in which a node claimed to lead, and paxbank gave it no request. It does not count.
	Idle Duration `json:"idle_us,omitzero"`
}

// Length is for how long the failover counts.
func (f failover) Length() time.Duration { return time.Duration(f.End - f.Start - f.Idle) }

// AddFailover appends to Failovers.
func (s *Set) AddFailover(cluster string, line int, start, end time.Duration, unfinished bool) {
	s.Failovers = append(s.Failovers, failover{Cluster: cluster, Line: line, Start: Duration(start), End: Duration(end), Unfinished: unfinished})
}
