package record

import "time"

// failover is the time from the loss of a cluster's leader, or the return of its majority, until it could serve again.
type failover struct {
	Cluster string `json:"cluster"`
	// Line is that of the fault command, or of the set whose live nodes were the cause.
	Line  int      `json:"line,omitzero"`
	Start Duration `json:"start_us"`
	End   Duration `json:"end_us"`
	// Unfinished: the cluster still had no leader at End, and was not observed any longer.
	Unfinished bool `json:"unfinished,omitzero"`
}

// AddFailover appends to Failovers.
func (s *Set) AddFailover(cluster string, line int, start, end time.Duration, unfinished bool) {
	s.Failovers = append(s.Failovers, failover{cluster, line, Duration(start), Duration(end), unfinished})
}
