package onnodes

import (
	"slices"

	"paxbank/client/record"
)

// slowHint is what the user can do about a command that timed out.
const slowHint = "; if the machine was busy, try again with a longer --deadline, otherwise see nodes/ID.log of the nodes that were asked"

// Excuse returns the problem of the run that may be the reason for a wrong balance of a
// replica, or nil. What was not finished in time before a fault command shows only in
// replicas that could not catch up afterwards.
func (f *Evidence) Excuse(cluster int, s *record.Node) *record.Problem {
	current := f.isLive(s) && f.HasQuorum[cluster]
	for i := range f.Set.Problems {
		p := &f.Set.Problems[i]
		concerned := len(p.Clusters)+len(p.Nodes) == 0 || slices.Contains(p.Clusters, f.Index.Topology.Clusters[cluster].ID) || slices.Contains(p.Nodes, s.ID)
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
