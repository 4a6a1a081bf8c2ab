package statement

import (
	"cmp"
	"slices"

	"paxbank/client/internal/judge/blocking"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// readNodes fills the ledger from a set that ran on nodes.
func (l *ledger) readNodes(f *onnodes.Evidence) {
	l.Index, l.timeline = f.Index, f.Index.Timeline()
	l.guessed = len(f.UnknownTransfers) > 1
	for i := range l.Set.Carried {
		l.enter(-1, &record.Call{Command: l.Set.Carried[i].Command})
	}
	for position, c := range l.CallOfCommand {
		if c != nil {
			l.enter(position, c)
		}
	}
	for _, i := range cmp.Or(l.Set.Midflight, &record.Midflight{}).Resent {
		if 0 <= i && i < len(l.requests) {
			l.requests[i].resent = true
		}
	}
	l.ruleOutCommits(f)
	l.seeCurrentNodes(f)
	l.seeFailedNodes()
	l.seeLosses()
	l.seeReads()
	l.findLocks(f)
}

// ruleOutCommits closes the open transfers of wrong items that never had a majority. Otherwise they would excuse the
// very balances that they have made wrong.
func (l *ledger) ruleOutCommits(f *onnodes.Evidence) {
	predicted := lists.Lazy(func() *oracle.Expectation { return onnodes.Predict(f.Set) })
	for _, wrong := range l.wrongBalances() {
		for _, e := range l.account(wrong.Item).entries {
			if e.open && e.position >= 0 && !predicted().MayCommit(e.position) {
				e.open, e.inferred = false, cannotCommit
			}
		}
	}
}

// seeCurrentNodes adds the balances of the nodes that must have all transfers.
func (l *ledger) seeCurrentNodes(f *onnodes.Evidence) {
	for i := range l.Set.Nodes {
		for item := range l.Set.Nodes[i].Balances {
			l.account(item)
		}
	}
	judged := l.hasFailed(onnodes.KindCommittedBalance, onnodes.KindAgreement, onnodes.KindState, onboth.KindPredictedBalance)
	current := make([][]*record.Node, len(l.NodesOfCluster))
	for cluster := range current {
		current[cluster] = slices.DeleteFunc(f.CurrentNodes(cluster), func(n *record.Node) bool { return l.mayLag(n.ID) && f.HasPastState(n) })
	}
	for _, a := range l.accounts {
		cluster, exists := l.OwnerAtEnd(a.item)
		_, disputed := slices.BinarySearch(l.Set.Disputed, a.item)
		if !exists || disputed || !f.HasQuorum[cluster] {
			continue
		}
		prepared := false
		for _, n := range current[cluster] {
			a.seeState(n.ID, sighting{value: l.Balance(n, a.item), from: atEnd, until: atEnd, judged: judged})
			_, outdated := l.Set.Outdated[n.ID]
			a.unsure = a.unsure || outdated
			prepared = prepared || n.Prepared > 0
		}
		for i, e := range a.entries {
			a.entries[i].waiting = prepared && mayKeep(f, a.item, e.request).Prepared
		}
	}
}

// mayLag reports whether a node has come back under lenient rules, and its cluster has committed nothing since. The
// checks also count what should have committed, but then the transfers that the node has missed are not to blame.
func (l *ledger) mayLag(node string) bool {
	gaps := l.timeline.Absences[node]
	if gaps == nil || !l.Lenient() {
		return false
	}
	since := l.requests[min(gaps[len(gaps)-1].To, len(l.requests)):]
	return !slices.ContainsFunc(since, func(r *request) bool { return r.times > 0 && slices.Contains(l.clustersOf(r), l.ClusterOfNode[node]) })
}

// mayKeep returns what the cluster of an item may keep of one of the item's transfers at the end of the set.
func mayKeep(f *onnodes.Evidence, item int64, r *request) blocking.Allowance {
	cluster, _ := f.Index.OwnerAtEnd(item)
	return f.MayKeep(cluster, r.call)
}

// seeFailedNodes adds the wrong balances of nodes that should have stopped at some point of the set.
func (l *ledger) seeFailedNodes() {
	for _, f := range l.failed {
		for _, b := range f.Balances {
			span, a := l.timeline.Span[b.Node], l.account(f.Item)
			if current := a.final(b.Node); span.Unknown || current != nil && slices.Contains(current.nodes, b.Node) {
				continue
			}
			if gaps := l.timeline.Absences[b.Node]; gaps != nil && l.Lenient() { // it need not have caught up
				span.From = min(span.From, gaps[0].From)
			}
			a.seeState(b.Node, l.during(span, b.Got))
		}
	}
}

// seeLosses adds the balances that lack a commit, although faults let each node lag.
func (l *ledger) seeLosses() {
	for _, f := range l.failed {
		if f.Kind != onnodes.KindLostCommit || f.Items == nil {
			continue
		}
		a := l.account(f.Items[0])
		if slices.ContainsFunc(a.sightings, func(s *sighting) bool { return s.judged }) {
			continue
		}
		a.unsure = true // it may rightly lack other transfers
		value := l.Balance(l.Node(f.Nodes[0]), a.item)
		for _, id := range f.Nodes {
			if l.Balance(l.Node(id), a.item) == value {
				a.seeState(id, sighting{value: value, from: atEnd, until: atEnd, judged: true})
			}
		}
	}
}

// during returns the sighting of a node that has executed a span of the requests.
func (l *ledger) during(span indexed.Span, value int64) sighting {
	s := sighting{value: value, from: atEnd, until: atEnd, judged: true}
	for i, r := range l.requests {
		if i >= span.From {
			s.from = min(s.from, r.start-1)
		}
		if i >= span.To {
			s.until = min(s.until, r.start-1)
		}
	}
	return s
}

// seeReads adds the reads of the set, and those with which the runner has ended it.
func (l *ledger) seeReads() {
	unordered := l.hasFailed(onnodes.KindSerialisable)
	for _, r := range l.requests {
		// A read of a weaker level may be old. Only its own check knows by how much.
		if r.call.Outcome == outcome.Value && (r.Level == testset.Linearizable || l.blames(r)) {
			l.seeRead(r, unordered || l.blames(r))
		}
	}
	differs := l.hasFailed(onnodes.KindAuditRead)
	for _, audit := range l.Set.Audit {
		read := testset.Command{Kind: testset.Read, Item: audit.Item}
		r := l.enter(-1, &record.Call{Command: read, Reply: audit.Reply, Start: atEnd, End: atEnd})
		if audit.Outcome == outcome.Value {
			l.seeRead(r, differs)
		}
	}
}

func (l *ledger) seeRead(r *request, judged bool) {
	s := &sighting{value: r.call.Value, from: r.start, until: r.end, read: r, judged: judged}
	if r.call.Node != "" {
		s.nodes = []string{r.call.Node}
	}
	a := l.account(r.Item)
	a.sightings = append(a.sightings, s)
}
