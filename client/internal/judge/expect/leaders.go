package expect

import (
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/oracle"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// An expected file is written for certain leaders, but a bank may elect any node. A row then keeps its points if the bank
// did right under its own leaders, and a right execution under the assumed ones meets the row.

// assumedProspect returns what right banks can make of the set if nothing is known of their elections but that the first
// live nodes lead at first. REQUIRES: the set was predicted.
func (f *rowCheck) assumedProspect() *Prospect {
	set, opt := *f.Set, f.Options()
	opt.FailedNodes, opt.Commits = nil, nil
	if !slices.ContainsFunc(set.Set.Commands, testset.Command.ByRole) { // roles already stand for the first leaders
		set.Leaders, opt.Leaders = nil, nil
	}
	predicted, _ := oracle.Expect(&set.Set, f.Top, opt) // it has accepted the set before
	return NewProspect(&set, predicted)
}

// assumesOtherLeaders reports whether only the bank's choice of leaders keeps it from meeting a row.
func (f *rowCheck) assumesOtherLeaders(e *testset.Expectation) bool {
	unelected := slices.ContainsFunc(f.Set.Problems, func(p record.Problem) bool { return p.Kind == record.NoLeader })
	if f.Predicted == nil || unelected && !f.stoppedLeaders() {
		return false
	}
	if e.Check != testset.CheckViews {
		return f.leftOpen(e) && f.assumed().meets(e) == witness.Found
	}
	actual := f.prospect().possibleViews(e)
	actual.Lo -= int64(f.unreportedViews(e))
	return !f.Set.NoViews && f.assumed().views(e) == "" && f.prospect().views(e) != "" && actual.Contains(int64(f.views(e.Target)))
}

// stoppedLeaders reports whether every LF has found a leader. A bank gains nothing by naming none.
func (f *rowCheck) stoppedLeaders() bool {
	return !slices.ContainsFunc(f.Set.Events, func(e record.Event) bool { return e.Kind == record.LeaderFailed && e.Nodes == nil })
}

// elected says which leaders the bank has had.
func (f *rowCheck) elected() string {
	text := strings.Join(f.Set.Leaders, " ") + " led at the start"
	for _, e := range f.Set.Events {
		text += finding.Claimed(e.Kind == record.LeaderFailed, ", LF in line %d stopped %s", e.Line, strings.Join(e.Nodes, " "))
	}
	return text
}
