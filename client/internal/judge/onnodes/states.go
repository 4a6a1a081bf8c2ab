package onnodes

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/states"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// judgeStates adds the finding of nodes whose balances no execution gives, or notes that the rule cannot decide.
func judgeStates(j *finding.Sheet, f *Facts) {
	if unfounded := f.progressed().unfounded; len(unfounded) > 0 && f.Predicted == nil && f.faultsExecuted() {
		c := &unfounded[0].Command
		commit := finding.New(finding.KindWithoutMajority, finding.Fail, finding.Words(finding.OneExecution), finding.Words(finding.WithoutMajority),
			"line %d %s is committed, but one of its clusters had no majority", c.Line, c.Text)
		j.Findings = append(j.Findings, commit.OnCommand(c))
		return
	}
	nodes, undecided := f.observed()
	result := states.Explain(f.progressed().transfers, nodes)
	switch result.Verdict {
	case states.Impossible:
		j.Findings = append(j.Findings, f.impossibleState(result.Nodes))
	case states.TooMany:
		undecided = len(nodes)
	}
	j.Skip(finding.GapStates, undecided)
}

func (f *Facts) impossibleState(nodes []states.Node) finding.Finding {
	c := finding.Finding{Kind: finding.KindState, Verdict: finding.Fail, Wanted: finding.Words(finding.OneExecution), Seen: finding.Words("none")}
	var shown []string
	for _, n := range nodes {
		items := slices.Sorted(maps.Keys(n.Changes))
		balance := func(item int64) string {
			return fmt.Sprintf("item %s = %d", f.Top.ItemName(item), f.Balance(f.Node(n.ID), item))
		}
		shown = append(shown, n.ID+" has "+finding.FirstFew(items, finding.MaxNamed, balance))
		c.Nodes, c.Items = append(c.Nodes, n.ID), lists.Merged(c.Items, items)
	}
	c.Lines = f.callLines(f.CallsOn(c.Items, 0), finding.MaxListed)
	c.Items = c.Items[:min(len(c.Items), finding.MaxListed)]
	c.Message = finding.Say("%s; no execution with these answers and faults gives that", strings.Join(shown, "; "))
	return c.Titled("%s", strings.Join(c.Nodes, ","))
}

func (f *Facts) faultsExecuted() bool {
	return !slices.ContainsFunc(f.Set.Problems, func(p record.Problem) bool { return p.Kind == record.NotExecuted })
}

// observed returns what the nodes show, and the number of those that cannot be judged whole.
func (f *Facts) observed() (nodes []states.Node, undecided int) {
	for cluster, replicas := range f.Nodes {
		best := f.Best[cluster]
		for _, n := range lists.Filtered(replicas, indexed.Usable) {
			shown, whole := f.bounded(n)
			sameAsBest := shown.Current && n != best && maps.Equal(n.Balances, best.Balances)
			if len(shown.Changes) > 0 && !sameAsBest {
				nodes = append(nodes, shown)
			}
			if !whole && f.Predicted == nil { // a prediction follows these items one by one
				undecided++
			}
		}
	}
	return nodes, undecided
}

// bounded returns what a node shows, with the bounds that its faults give it.
func (f *Facts) bounded(n *record.Node) (shown states.Node, whole bool) {
	cluster, b := f.ClusterOf[n.ID], f.progressed().bounds[n.ID]
	shown, whole = f.unbounded(n)
	if f.faultsExecuted() {
		shown.Until = b.until
	}
	waitedFor := f.Excuse(cluster, n) == nil
	if waitedFor && n.Prepared == 0 { // otherwise the bank was not at rest, by its own word
		shown.Since = b.since
	}
	shown.Current = waitedFor && f.Quorum[cluster] && f.isLive(n)
	if shown.Current {
		shown.Until = len(f.progressed().transfers)
		mayBePrepared := shown.Undecided
		shown.Undecided = func(call int) bool { return n.Prepared > 0 || f.awaitsDecision(cluster, call) && mayBePrepared(call) }
		return shown, true // the check of money has the items that are left out
	}
	if b.inherited || !waitedFor && f.Set.StartBalances != nil {
		return states.Node{}, false
	}
	return shown, whole
}

// unbounded returns what a node shows, as one that may be anywhere in its cluster's log. whole is false if items are left
// out, because more than this set's transfers may have changed them.
func (f *Facts) unbounded(n *record.Node) (shown states.Node, whole bool) {
	mayBePrepared := lists.Lazy(func() bool { return n.Prepared > 0 || !showsNoPrepare(n) })
	shown = states.Node{
		ID: n.ID, Changes: map[int64]int64{}, Until: len(f.progressed().transfers),
		Undecided: func(int) bool { return mayBePrepared() },
		Repeated:  func(call int) bool { return n.Prepared > 0 || f.Set.Calls[call].Attempts > 1 },
	}
	for _, item := range f.items() {
		if home, ok := f.Cluster(item); ok && home == f.ClusterOf[n.ID] {
			shown.Changes[item] = f.Balance(n, item) - f.Set.StartBalance(item)
		}
	}
	all := len(shown.Changes)
	for _, item := range slices.Concat(f.Owners.Moved(), f.Set.Disputed, slices.Collect(maps.Keys(f.possibleStart()))) {
		delete(shown.Changes, item)
	}
	return shown, len(shown.Changes) == all
}

// awaitsDecision reports whether a cluster that works may be unable to finish its side of a cross-shard transfer.
func (f *Facts) awaitsDecision(cluster, call int) bool {
	c := &f.Set.Calls[call]
	coordinator, _ := f.ClusterAt(c.Command.From, call)
	participant, _ := f.ClusterAt(c.Command.To, call)
	blocked := func(a record.AuditRead) bool { return a.Outcome != outcome.Value && indexed.Names(&c.Command, a.Item) }
	switch {
	case f.Set.Set.SafetyOnly && slices.ContainsFunc(f.Set.Audit, blocked):
		return true
	case cluster == coordinator:
		return !c.Outcome.Definite() && !f.reaches(cluster, participant)
	}
	return c.Outcome != outcome.Unavailable && !f.reaches(cluster, coordinator)
}

// awaitsAnyDecision reports whether that holds for a transfer of an item, whose balance is then not final.
func (f *Facts) awaitsAnyDecision(cluster int, item int64) bool {
	awaits := func(call int) bool { return f.awaitsDecision(cluster, call) }
	return !f.reachesAll(cluster) && slices.ContainsFunc(f.CallsOn([]int64{item}, 0), awaits)
}

// onlyUndecided reports whether prepared transfers explain why balances are not those of the committed ones. A bank need
// not show them in its log, and may change a balance at the prepare or at the commit.
func (f *Facts) onlyUndecided(off []int64) bool {
	nodes, _ := f.observed()
	notCovered := func(item int64) bool {
		cluster, _ := f.Cluster(item)
		judged := slices.ContainsFunc(nodes, func(n states.Node) bool { _, has := n.Changes[item]; return has && n.Current })
		return !judged || f.reachesAll(cluster) && f.Best[cluster].Prepared > 0
	}
	return !slices.ContainsFunc(off, notCovered) && states.Explain(f.progressed().transfers, nodes).Verdict == states.Possible
}

// HasPastState reports whether a node's cluster can have had its balances at some time. It errs only towards yes.
func (f *Facts) HasPastState(n *record.Node) bool {
	if f.Set.StartBalances != nil || !indexed.Usable(n) {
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
