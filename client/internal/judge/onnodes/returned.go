package onnodes

import (
	"maps"
	"slices"

	"paxbank/client/internal/reading/faults"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// Options returns those of the oracle for the set as it ran.
func (f *Evidence) Options() oracle.Options {
	opt := oracle.Options{
		Order: f.Set.Order, Semantics: f.Set.Semantics, Start: f.Set.StartBalances, Owners: f.Index.Owners, Ran: true, May: f.possibleStart(), Kept: f.Set.StartBalances != nil,
		DiskLags: f.Set.Fault == record.FaultKill && !f.Set.IdleReported, FailedNodes: failedLeaders(f.Set), Open: map[int]bool{}, Down: f.Set.Down,
		NoLockAborts: f.Set.Rules.NoLockAborts, Leaders: f.Set.Leaders,
	}
	if f.Index.Lenient() {
		opt.Outdated, opt.Commits, opt.Replaying = f.Set.Outdated, f.commits, f.replaying()
	}
	opt.Former = slices.Collect(maps.Keys(f.Set.Former))
	return opt
}

// cameBack returns the live nodes that need not have caught up yet, and sets commits. What has to
// commit counts as well as what was answered so: a bank that refuses everything has no excuse.
func (f *Evidence) cameBack() []string {
	if f.Set.Set.Midflight() {
		return f.lagging()
	}
	const returns = faults.Starts | faults.Cuts // a cut may end without H
	if !f.Index.Lenient() || len(f.Set.Outdated) == 0 && !returns.In(&f.Set.Set) {
		return nil
	}
	opt := f.Options()
	e, err := oracle.Expect(&f.Set.Set, f.Index.Topology, opt)
	if err != nil {
		return nil
	}
	came := make([]outcome.Outcome, len(f.Set.Set.Commands))
	for i, at := range f.Index.CommandOfCall[:min(len(f.Index.CommandOfCall), len(f.Set.Calls))] {
		came[at] = f.Set.Calls[i].Outcome
	}
	f.commits = oracle.CommitsOf(&f.Set.Set, f.Index.Topology, f.Index.Owners, func(i int) (may, must bool) {
		expected, _ := e.Commands[i].Must()
		must = came[i] == outcome.Committed || expected == outcome.Committed
		return must || !came[i].Definite(), must
	})
	opt.Commits = f.commits
	return slices.DeleteFunc(oracle.LateNodes(&f.Set.Set, f.Index.Topology, opt), f.caughtUpWrongly)
}

// caughtUpWrongly reports whether a node has applied all entries, and has balances that its cluster never had together.
func (f *Evidence) caughtUpWrongly(id string) bool {
	n := f.Index.Node(id)
	return n != nil && n.AppliedIndex > 0 && !f.appliedFewer(n) && !f.HasPastState(n)
}

// replaying returns the nodes that say that they have applied nothing. After a recovery, that is the state of a node that
// waits for a leader to tell it which entries of its log are committed.
func (f *Evidence) replaying() (ids []string) {
	return f.Index.NodesWhere(func(n *record.Node) bool { return n.AppliedIndex == 0 })
}
