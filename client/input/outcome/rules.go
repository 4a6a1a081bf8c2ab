package outcome

// Rules are what a course allows beside, or instead of, the usual course semantics. With strict semantics only
// LeaderStopsShown, CoordinatorMayBlock, Delay and StuckAfterSeconds have an effect.
type Rules struct {
	// NoLockAborts: the bank has one log and no locks, so a conflict is no reason to give up a transfer.
	NoLockAborts bool `json:"no_lock_aborts,omitzero"`
	// LateCommits: with kept balances, a transfer that lacked a majority may commit, once, in a later set.
	LateCommits bool `json:"late_commits,omitzero"`
	// LocalExecution: a covered transfer executes on the sender's server alone, and the others learn of it
	// at the next consensus.
	LocalExecution bool `json:"local_execution,omitzero"`
	// MinCommitted is the percentage that must commit of a set's transfers that have money and a majority,
	// however many of them meet a lock.
	MinCommitted int `json:"min_committed,omitzero"`
	// StuckAfterSeconds is how long a bank that does not go on is watched before its set fails; 0 is the default.
	StuckAfterSeconds int `json:"stuck_after_s,omitzero"`
	// LeaderStopsShown: a console's set is unknown if nothing shows that one of its LFs has stopped a leader.
	LeaderStopsShown bool `json:"leader_stops_shown,omitzero"`
	// CoordinatorMayBlock: a coordinator need not abort a transfer whose receiver's cluster is out of reach.
	CoordinatorMayBlock bool `json:"coordinator_may_block,omitzero"`
	// Delay is that of messages between nodes, as --delay takes it.
	Delay string `json:"delay,omitzero"`
}
