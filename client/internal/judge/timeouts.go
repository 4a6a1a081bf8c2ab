package judge

import (
	"slices"

	"paxbank/client/record"
	"paxbank/client/testset"
)

// slowHint is what the user can do about a command that timed out.
const slowHint = "; if the machine was busy, try again with a longer --deadline, otherwise see nodes/ID.log of the nodes that were asked"

// slowNote is appended to the message of a row that failed only because of a timeout.
const slowNote = "; but a command reached its deadline or a wait timed out, so this may be the consequence of a slow machine"

// excuse returns the problem of the run that may be the reason for a wrong balance of a
// replica, or nil. What was not finished in time before a fault command shows only in
// replicas that could not catch up afterwards.
func (f *facts) excuse(cluster int, s *record.Node) *record.Problem {
	current := f.isLive(s) && f.quorum[cluster]
	for i := range f.set.Problems {
		p := &f.set.Problems[i]
		concerned := len(p.Clusters)+len(p.Nodes) == 0 || slices.Contains(p.Clusters, f.top.Clusters[cluster].ID) || slices.Contains(p.Nodes, s.ID)
		switch p.Kind {
		case record.NoStepDown, record.Unimplemented:
			continue
		case record.NoLeader, record.NoAnswer, record.NotIdle, record.NotCaughtUp:
			if current && !(p.Inconclusive && f.appliedFewer(s)) || !concerned {
				continue
			}
		case record.NotIdleAtEnd, record.NoState:
			openTransactions := p.Kind == record.NotIdleAtEnd && len(p.Clusters) == 0 // they may concern all
			if !concerned && !openTransactions {
				continue
			}
		}
		return p
	}
	return nil
}

// tooSlow reports whether a row of outcomes, values, balances or views failed only
// because of a timeout: a correct bank could produce the result if it is slow, but not
// if every command ended in time. Such a row is unknown and earns no points.
func (f *facts) tooSlow(e *testset.Expectation) bool {
	if f.predicted == nil {
		return false
	}
	switch e.Check {
	case testset.CheckOutcome, testset.CheckValue:
		for _, at := range f.callsOf(e) {
			if at >= len(f.command) {
				return false // a call without a command
			}
			i, call := f.command[at], &f.set.Calls[at]
			// The rules may also allow what it came to, as an abort at a lock, and the row what it would have come to in time.
			delayed := len(f.open) > 0 && mayCome(e, &f.strict.Commands[i])
			slow := f.open[i] || f.predicted.allows(i) && (delayed || !f.allowsCall(f.strict, i, call))
			if verdict, _, _ := f.checkCall(e, at); verdict == Fail && !slow {
				return false
			}
		}
		return true
	case testset.CheckViews:
		// Whatever delays a command until its deadline, such as a suspended machine,
		// also makes nodes elect leaders: there may be more views, never fewer.
		for n := range f.views(e.Target) {
			if e.Holds(float64(n)) {
				return len(f.open) > 0
			}
		}
		return false
	case testset.CheckBalance:
		cluster, _ := f.cluster(e.Item)
		for _, s := range f.replicasOf(e, cluster) {
			got := f.balance(s, e.Item)
			if !usable(s) || e.Holds(float64(got)) {
				continue
			}
			timely, known := f.strict.Balance(s.ID, e.Item)
			allowed, _ := f.predicted.e.Balance(s.ID, e.Item)
			if !known || timely.Contains(got) || f.excuse(cluster, s) == nil && !allowed.Contains(got) {
				return false
			}
		}
		return true
	}
	return false
}
