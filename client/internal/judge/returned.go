package judge

import (
	"slices"

	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// options returns those of the oracle for the set as it ran.
func (f *facts) options() oracle.Options {
	opt := oracle.Options{
		Order: f.set.Order, Semantics: f.set.Semantics, Start: f.set.StartBalances, Owners: f.owners, Ran: true, May: f.possibleStart(), Kept: f.set.StartBalances != nil,
		DiskLags: f.set.Fault == record.FaultKill && !f.set.IdleReported, FailedNodes: failedLeaders(f.set), Open: map[int]bool{}, Down: f.set.Down,
		NoLockAborts: f.set.Rules.NoLockAborts, Leaders: f.set.Leaders,
	}
	if f.course() {
		opt.Outdated, opt.Commits, opt.Replaying = f.set.Outdated, f.commits, f.replaying()
	}
	return opt
}

// cameBack returns the live nodes that need not have caught up yet, and sets commits. What has to
// commit counts as well as what was answered so: a bank that refuses everything has no excuse.
func (f *facts) cameBack() []string {
	if f.set.Set.Midflight() {
		return f.lagging()
	}
	returns := func(c testset.Command) bool { return c.Kind == testset.Recover || c.Kind == testset.Heal }
	if !f.course() || len(f.set.Outdated) == 0 && !slices.ContainsFunc(f.set.Set.Commands, returns) {
		return nil
	}
	opt := f.options()
	e, err := oracle.Expect(&f.set.Set, f.top, opt)
	if err != nil {
		return nil
	}
	came := make([]outcome.Outcome, len(f.set.Set.Commands))
	for i, at := range f.command[:min(len(f.command), len(f.set.Calls))] {
		came[at] = f.set.Calls[i].Outcome
	}
	f.commits = oracle.CommitsOf(&f.set.Set, f.top, f.owners, func(i int) (may, must bool) {
		expected, _ := e.Commands[i].Must()
		must = came[i] == outcome.Committed || expected == outcome.Committed
		return must || !came[i].Definite(), must
	})
	opt.Commits = f.commits
	return slices.DeleteFunc(oracle.LateNodes(&f.set.Set, f.top, opt), f.caughtUpWrongly)
}

// caughtUpWrongly reports whether a node has applied all entries, and has balances that its cluster never had together.
func (f *facts) caughtUpWrongly(id string) bool {
	n := f.node(id)
	return n != nil && n.AppliedIndex > 0 && !f.appliedFewer(n) && !f.hasPastState(n)
}

// replaying returns the nodes that say that they have applied nothing. After a recovery, that is the state of a node that
// waits for a leader to tell it which entries of its log are committed.
func (f *facts) replaying() (ids []string) {
	return f.nodesWhere(func(n *record.Node) bool { return n.AppliedIndex == 0 })
}
