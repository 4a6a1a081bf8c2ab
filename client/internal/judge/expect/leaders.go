package expect

import (
	"slices"
	"strings"

	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/oracle"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// An expected file is written for certain leaders, but a bank may elect any node. A row then keeps its points if the bank
// did right under its own leaders, and a right execution under the assumed ones meets the row.

// assumedProspects returns what right banks can make of the set under the leaders that a file can be written for: the first
// live nodes of a new bank, and any nodes of one that is kept. REQUIRES: the set was predicted.
func (f *rowCheck) assumedProspects() (prospects []*Prospect) {
	elections := f.Set.Set.Elections(f.Index.Topology)
	if f.Set.StartBalances == nil {
		elections = elections[:1]
	}
	for _, leaders := range elections {
		set, opt := *f.Set, f.Options()
		set.Set.Commands = set.Set.Reelected(f.Index.Topology, set.Leaders, leaders)
		set.Leaders, opt.Leaders = leaders, leaders
		opt.FailedNodes, opt.Commits = nil, nil
		predicted, _ := oracle.Expect(&set.Set, f.Index.Topology, opt) // it has accepted the set before
		prospects = append(prospects, NewProspect(&set, predicted))
	}
	return prospects
}

// assumesOtherLeaders reports whether only the bank's choice of leaders keeps it from meeting a row.
func (f *rowCheck) assumesOtherLeaders(e *testset.Expectation) bool {
	unelected := slices.ContainsFunc(f.Set.Problems, func(p record.Problem) bool { return p.Kind == record.NoLeader })
	if f.Predicted == nil || unelected && !f.stoppedLeaders() {
		return false
	}
	if e.Check != testset.CheckViews {
		meets := func(p *Prospect) bool {
			return p.excuses(new(e.Under(p.set, p.top, p.record.Leaders))) == witness.Found
		}
		return f.leftOpen(e) && slices.ContainsFunc(f.assumed(), meets)
	}
	actual := f.prospect().possibleViews(e)
	actual.Lo -= int64(f.unreportedViews(e))
	return !f.Set.NoViews && f.assumed()[0].views(e) == "" && f.prospect().views(e) != "" && actual.Contains(int64(f.views(e.Target)))
}

// stoppedLeaders reports whether every LF has found a leader. A bank gains nothing by naming none.
func (f *rowCheck) stoppedLeaders() bool {
	return !slices.ContainsFunc(f.Set.Events, func(e record.Event) bool { return e.Kind == record.LeaderFailed && e.Nodes == nil })
}

// elected says which leaders the bank has had.
func (f *rowCheck) elected() string {
	text := strings.Join(f.Set.Leaders, " ") + " led at the start"
	for _, e := range f.Set.Events {
		text += sentence.Claimed(e.Kind == record.LeaderFailed, ", LF in line %d stopped %s", e.Line, strings.Join(e.Nodes, " "))
	}
	return text
}
