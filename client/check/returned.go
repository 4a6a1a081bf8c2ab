package check

import (
	"slices"

	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// options returns those of the oracle for the set as it ran.
func (f *facts) options() oracle.Options {
	opt := oracle.Options{
		Order: f.set.Order, Semantics: f.set.Semantics, Start: f.set.StartBalances, Owners: f.owners, Ran: true, May: f.possibleStart(), Kept: f.set.StartBalances != nil,
		DiskLags: f.set.Fault == record.FaultKill && !f.set.IdleReported, FailedNodes: failedLeaders(f.set), Open: map[int]bool{}, Down: f.set.Down,
	}
	if f.course() {
		opt.Outdated, opt.Commits = f.set.Outdated, f.commits
	}
	return opt
}

// cameBack returns the live nodes that need not have caught up yet, and sets commits. What has to
// commit counts as well as what was answered so: a bank that refuses everything has no excuse.
func (f *facts) cameBack() []string {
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
	for i, at := range f.position[:min(len(f.position), len(f.set.Calls))] {
		came[at] = f.set.Calls[i].Outcome
	}
	f.commits = oracle.CommitsOf(&f.set.Set, f.top, f.owners, func(i int) (may, must bool) {
		expected, _ := e.Commands[i].Must()
		must = came[i] == outcome.Committed || expected == outcome.Committed
		return must || !came[i].Definite(), must
	})
	opt.Commits = f.commits
	return oracle.LateNodes(&f.set.Set, f.top, opt)
}

// printedCommits returns the batches in which clusters committed something, as far as a console shows
// it: the prediction leaves open which of several transfers of an item were executed, but another
// balance than at the start proves that one was. nil: it shows no more than is predicted.
func printedCommits(set *record.Set, e *oracle.Expectation) oracle.Commits {
	if !slices.ContainsFunc(set.Topology.Nodes(), func(n topology.Node) bool { return e.Late(n.ID) }) ||
		slices.ContainsFunc(set.Set.Commands, testset.Command.Marker) {
		return nil
	}
	commits, more := e.Commits(), false
	for i := range set.Console.Balances {
		p := &set.Console.Balances[i]
		live, _ := e.Live(p.Node)
		at, known := e.Cluster(p.Item)
		if !live || !known || e.Late(p.Node) || slices.Contains(set.Console.Open, p.Item) || commits[at][1] {
			continue
		}
		start, changed := set.StartBalances[p.Item]
		if !changed {
			start = set.Topology.Balance(p.Item)
		}
		if p.Balance != start {
			commits[at][1], more = true, true
		}
	}
	if !more {
		return nil
	}
	return commits
}
