package judge

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/internal/judge/states"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file applies the rule of package states to a record. The checks of money, agreement and single balances are its
// plainest cases, and come first because they can name an item and a line.

const stateRule = "every node shows a state that it could have reached in one execution of the set"

// judgeStates adds the finding of nodes whose balances no execution gives, or notes that the rule cannot decide.
func (j *judgement) judgeStates(f *facts) {
	if unfounded := f.progressed().unfounded; len(unfounded) > 0 && f.predicted == nil && f.faultsExecuted() {
		c := &unfounded[0].Command
		commit := found(kindWithoutMajority, Fail, words(oneExecution), words(WithoutMajority),
			"line %d %s is committed, but one of its clusters had no majority", c.Line, c.Text)
		j.findings = append(j.findings, commit.onCommand(c))
		return
	}
	nodes, undecided := f.observed()
	result := states.Explain(f.progressed().transfers, nodes)
	switch result.Verdict {
	case states.Impossible:
		j.findings = append(j.findings, f.impossibleState(result.Nodes))
	case states.TooMany:
		undecided = len(nodes)
	}
	j.skip(gapStates, undecided)
}

func (f *facts) impossibleState(nodes []states.Node) finding {
	c := finding{kind: kindState, verdict: Fail, wanted: words(oneExecution), seen: words("none")}
	var shown []string
	for _, n := range nodes {
		items := slices.Sorted(maps.Keys(n.Changes))
		balance := func(item int64) string {
			return fmt.Sprintf("item %s = %d", f.top.ItemName(item), f.balance(f.node(n.ID), item))
		}
		shown = append(shown, n.ID+" has "+firstFew(items, maxNamed, balance))
		c.nodes, c.items = append(c.nodes, n.ID), merged(c.items, items)
	}
	c.lines = f.callLines(f.callsOn(c.items, 0), maxListed)
	c.items = c.items[:min(len(c.items), maxListed)]
	c.message = say("%s; no execution with these answers and faults gives that", strings.Join(shown, "; "))
	return c.titled("%s", strings.Join(c.nodes, ","))
}

func (f *facts) faultsExecuted() bool {
	return !slices.ContainsFunc(f.set.Problems, func(p record.Problem) bool { return p.Kind == record.NotExecuted })
}

// observed returns what the nodes show, and the number of those that cannot be judged whole.
func (f *facts) observed() (nodes []states.Node, undecided int) {
	for cluster, replicas := range f.nodes {
		best := f.best[cluster]
		for _, n := range filtered(replicas, usable) {
			shown, whole := f.bounded(n)
			sameAsBest := shown.Current && n != best && maps.Equal(n.Balances, best.Balances)
			if len(shown.Changes) > 0 && !sameAsBest {
				nodes = append(nodes, shown)
			}
			if !whole && f.predicted == nil { // a prediction follows these items one by one
				undecided++
			}
		}
	}
	return nodes, undecided
}

// bounded returns what a node shows, with the bounds that its faults give it.
func (f *facts) bounded(n *record.Node) (shown states.Node, whole bool) {
	cluster, b := f.clusterOf[n.ID], f.progressed().bounds[n.ID]
	shown, whole = f.unbounded(n)
	if f.faultsExecuted() {
		shown.Until = b.until
	}
	waitedFor := f.excuse(cluster, n) == nil
	if waitedFor && n.Prepared == 0 { // otherwise the bank was not at rest, by its own word
		shown.Since = b.since
	}
	shown.Current = waitedFor && f.quorum[cluster] && f.isLive(n)
	if shown.Current {
		shown.Until = len(f.progressed().transfers)
		mayBePrepared := shown.Undecided
		shown.Undecided = func(call int) bool { return n.Prepared > 0 || f.awaitsDecision(cluster, call) && mayBePrepared(call) }
		return shown, true // the check of money has the items that are left out
	}
	if b.inherited || !waitedFor && f.set.StartBalances != nil {
		return states.Node{}, false
	}
	return shown, whole
}

// unbounded returns what a node shows, as one that may be anywhere in its cluster's log. whole is false if items are left
// out, because more than this set's transfers may have changed them.
func (f *facts) unbounded(n *record.Node) (shown states.Node, whole bool) {
	mayBePrepared := lazy(func() bool { return n.Prepared > 0 || !showsNoPrepare(n) })
	shown = states.Node{
		ID: n.ID, Changes: map[int64]int64{}, Until: len(f.progressed().transfers),
		Undecided: func(int) bool { return mayBePrepared() },
		Repeated:  func(call int) bool { return n.Prepared > 0 || f.set.Calls[call].Attempts > 1 },
	}
	for _, item := range f.items() {
		if home, ok := f.cluster(item); ok && home == f.clusterOf[n.ID] {
			shown.Changes[item] = f.balance(n, item) - f.set.StartBalance(item)
		}
	}
	all := len(shown.Changes)
	for _, item := range slices.Concat(f.owners.Moved(), f.set.Disputed, slices.Collect(maps.Keys(f.possibleStart()))) {
		delete(shown.Changes, item)
	}
	return shown, len(shown.Changes) == all
}

// awaitsDecision reports whether a cluster that works may be unable to finish its side of a cross-shard transfer.
func (f *facts) awaitsDecision(cluster, call int) bool {
	c := &f.set.Calls[call]
	coordinator, _ := f.clusterAt(c.Command.From, call)
	participant, _ := f.clusterAt(c.Command.To, call)
	blocked := func(a record.AuditRead) bool { return a.Outcome != outcome.Value && names(&c.Command, a.Item) }
	switch {
	case f.set.Set.SafetyOnly && slices.ContainsFunc(f.set.Audit, blocked):
		return true
	case cluster == coordinator:
		return !c.Outcome.Definite() && !f.reaches(cluster, participant)
	}
	return c.Outcome != outcome.Unavailable && !f.reaches(cluster, coordinator)
}

// awaitsAnyDecision reports whether that holds for a transfer of an item, whose balance is then not final.
func (f *facts) awaitsAnyDecision(cluster int, item int64) bool {
	awaits := func(call int) bool { return f.awaitsDecision(cluster, call) }
	return !f.reachesAll(cluster) && slices.ContainsFunc(f.callsOn([]int64{item}, 0), awaits)
}

// onlyUndecided reports whether prepared transfers explain why balances are not those of the committed ones. A bank need
// not show them in its log, and may change a balance at the prepare or at the commit.
func (f *facts) onlyUndecided(off []int64) bool {
	nodes, _ := f.observed()
	notCovered := func(item int64) bool {
		cluster, _ := f.cluster(item)
		judged := slices.ContainsFunc(nodes, func(n states.Node) bool { _, has := n.Changes[item]; return has && n.Current })
		return !judged || f.reachesAll(cluster) && f.best[cluster].Prepared > 0
	}
	return !slices.ContainsFunc(off, notCovered) && states.Explain(f.progressed().transfers, nodes).Verdict == states.Possible
}

// hasPastState reports whether a node's cluster can have had its balances at some time. It errs only towards yes.
func (f *facts) hasPastState(n *record.Node) bool {
	if f.set.StartBalances != nil || !usable(n) {
		return true
	}
	shown, _ := f.unbounded(n)
	return states.Explain(f.progressed().transfers, []states.Node{shown}).Verdict != states.Impossible
}

// showsNoPrepare reports whether the log of a node proves that no undecided transfer is in its balances.
func showsNoPrepare(n *record.Node) bool {
	logsPhases := slices.ContainsFunc(n.Log, func(r record.LogRow) bool { return r.Phase == "P" && r.Status == "E" })
	movedOn := slices.ContainsFunc(n.Log, func(r record.LogRow) bool { return r.Status == "E" && r.Index > n.AppliedIndex })
	return logsPhases && !movedOn && n.LogErr == "" && len(Prepared(n)) == 0
}
