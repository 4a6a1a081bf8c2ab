package causes

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// held returns the balance of an item that a node reports, without transfers that still wait
// for a coordinator without a majority.
func (s *causeSearch) held(n *record.Node, item int64) int64 {
	return s.Balance(n, item) - s.waiting[n.ID][item]
}

// differences returns the items whose balance on a node is not the model's, with the
// difference.
func (s *causeSearch) differences(w *world, n *record.Node) map[int64]int64 {
	off := map[int64]int64{}
	sp := s.time.Span[n.ID]
	look := func(item int64) {
		if held := s.held(n, item); !w.hadDuring(item, held, sp) {
			off[item] = held - w.balanceAfter(item, sp.To)
		}
	}
	c := s.ClusterOfNode[n.ID]
	for _, item := range s.named[c] {
		look(item)
	}
	for item := range n.Balances {
		if at, ok := s.OwnerAtEnd(item); ok && at == c && !s.isNamed[item] {
			look(item)
		}
	}
	return off
}

// off returns the differences that the replicas of each cluster share. An item on which they disagree is not known,
// unless some of them may be right.
func (s *causeSearch) off(w *world) *puzzle {
	off, unclear, has := change{}, map[int64]bool{}, make([]bool, len(s.Topology.Clusters))
	for c := range s.Topology.Clusters {
		var diffs, right []change
		for _, n := range s.speakers(c) {
			z := s.puzzleOf(w, n)
			if diffs = append(diffs, z.off); s.harmless(z) {
				right = append(right, z.off)
			}
		}
		if has[c] = diffs != nil; right != nil {
			diffs = right
		}
		contradicted := func(item int64) bool { return s.contradicted(w, c, item) }
		ownMistake := len(diffs) == 1 && right == nil && slices.ContainsFunc(slices.Collect(maps.Keys(diffs[0])), contradicted)
		for _, diff := range diffs {
			for item, by := range diff {
				off[item] = by
				unclear[item] = slices.ContainsFunc(diffs, func(other change) bool { return other[item] != by }) || ownMistake
			}
		}
	}
	maps.DeleteFunc(off, func(item, _ int64) bool { return unclear[item] })
	return &puzzle{off: off, before: len(s.Set.Calls), known: func(item int64) bool {
		c, ok := s.OwnerAtEnd(item)
		return ok && has[c] && !unclear[item]
	}}
}

// contradicted reports whether a node that has failed after the last change of an item has it right.
func (s *causeSearch) contradicted(w *world, cluster int, item int64) bool {
	unprepared := func(i int) bool {
		o := s.Set.Calls[i].Outcome
		return o.WithoutEffect() && (o != outcome.Aborted || !s.time.Quorum[s.BatchOfCall(i)][cluster])
	}
	return slices.ContainsFunc(s.NodesOfCluster[cluster], func(n *record.Node) bool {
		sp := s.time.Span[n.ID]
		return n.Complete() && !sp.Unknown && s.held(n, item) == w.balance(item) && lists.All(s.TransfersOf([]int64{item}, sp.From), unprepared)
	})
}

func (s *causeSearch) puzzleOf(w *world, n *record.Node) *puzzle {
	return &puzzle{off: s.differences(w, n), before: s.time.Span[n.ID].To, known: func(item int64) bool {
		c, ok := s.OwnerAtEnd(item)
		return ok && c == s.ClusterOfNode[n.ID]
	}}
}

// speakers returns the nodes whose balances are those of their cluster: the last in a majority, if possible live ones.
func (s *causeSearch) speakers(c int) []*record.Node {
	list, latest := []*record.Node{}, 0
	for _, n := range s.NodesOfCluster[c] {
		undecided := s.interrupted() && n.Prepared > 0
		if n.Complete() && !s.time.Span[n.ID].Unknown && !s.doubtful[n.ID] && !s.settled[n.ID] && !undecided {
			list, latest = append(list, n), max(latest, s.time.Span[n.ID].From)
		}
	}
	list = slices.DeleteFunc(list, func(n *record.Node) bool { return s.time.Span[n.ID].From < latest })
	anyLive := slices.ContainsFunc(list, s.isLive)
	return slices.DeleteFunc(list, func(n *record.Node) bool { return anyLive && !s.isLive(n) })
}

// recoveries explains nodes that returned from a failure with a wrong state. All nodes of a
// cluster may have done so, so this comes before what its replicas share.
func (s *causeSearch) recoveries() {
	w := s.replay(nil)
	examined := func(n *record.Node) bool { return n.Complete() && !s.time.Span[n.ID].Unknown && !s.doubtful[n.ID] }
	var returned []*record.Node
	for _, n := range slices.Concat(s.NodesOfCluster...) {
		if !examined(n) || len(s.time.Absences[n.ID]) == 0 {
			continue
		}
		diff := s.differences(w, n)
		shared := slices.ContainsFunc(s.NodesOfCluster[s.ClusterOfNode[n.ID]], func(steady *record.Node) bool {
			return examined(steady) && len(s.time.Absences[steady.ID]) == 0 && s.isLive(steady) && maps.Equal(s.differences(w, steady), diff)
		})
		if len(diff) > 0 && !shared {
			returned = append(returned, n)
		}
	}
	for _, n := range returned {
		z := s.puzzleOf(w, n)
		m, calls := s.returnedWith(w, n, z)
		alike := lists.All(returned, func(other *record.Node) bool { return maps.Equal(s.differences(w, other), z.off) })
		coincidence := alike && s.oneTransferExplains(z) || m != noCatchUp && s.behind(n)
		if m != nil && !coincidence && (m != noCatchUp || !s.excused[n.ID]) {
			s.settled[n.ID] = true
			s.lags(m, n, z.off, calls)
		}
	}
}

func (s *causeSearch) oneTransferExplains(z *puzzle) bool {
	trials, _ := s.explanations(z, nodePatterns)
	return slices.ContainsFunc(trials, func(t trial) bool { return len(t.items) == len(z.off) && len(t.calls) == 1 })
}

// returnedWith names the mistake that explains the differences of a node by what happened
// when it recovered. Transfers may have another outcome on this node, since it has other
// balances.
func (s *causeSearch) returnedWith(w *world, n *record.Node, z *puzzle) (m *mistake, calls []int) {
	diff := z.off
	items := lists.Merged(slices.Sorted(maps.Keys(diff)), s.named[s.ClusterOfNode[n.ID]])
	gaps := s.time.Absences[n.ID]
	back := gaps[len(gaps)-1].To
	missed := false // the transfers concerned are those while it was down
	least := len(diff)
	for _, try := range []struct {
		*mistake
		// after returns the difference after a recovery: off is the one before, had and now
		// are the balances of the model at the failure and at the recovery.
		after func(off, start, had, now int64) int64
	}{
		{noCatchUp, func(off, _, had, now int64) int64 { return off - (now - had) }},
		{memoryLost, func(_, start, had, _ int64) int64 { return start - had }},
		{twiceReplayed, func(off, start, had, _ int64) int64 { return 2*off + had - start }},
	} {
		rest, explained := map[int64]int64{}, 0
		for _, item := range items {
			off := int64(0)
			for _, g := range gaps {
				off = try.after(off, w.Set.StartBalance(item), w.balanceAfter(item, g.From), w.balanceAfter(item, g.To))
			}
			if off != diff[item] {
				rest[item] = diff[item] - off
			} else if off != 0 {
				explained++
			}
		}
		// Later transfers may have been executed there and nowhere else, or everywhere else and not there.
		if explained == 0 || len(rest) > least || !s.oneExplains(&puzzle{off: rest, known: z.known}, back, doneAnyway, lost) {
			continue
		}
		if len(rest) == least { // another one fits as well
			m = nil
			continue
		}
		m, least, missed = try.mistake, len(rest), try.mistake == noCatchUp
	}
	if m == nil || s.oneExplains(z, back, lost) { // it may have come back rightly, and lack later transfers
		return nil, nil
	}
	if least > 0 { // later transfers differ too, and may make up any part of the difference
		return m, nil
	}
	for _, i := range s.TransfersOf(slices.Sorted(maps.Keys(diff)), 0) {
		down := slices.ContainsFunc(gaps, func(g indexed.Absence) bool { return g.From <= i && i < g.To })
		if s.Set.Calls[i].Outcome == outcome.Committed && i < back && down == missed {
			calls = append(calls, i)
		}
	}
	return m, calls
}

// lags records that a node has other balances than its cluster because of a mistake.
func (s *causeSearch) lags(m *mistake, n *record.Node, diff map[int64]int64, calls []int) *diagnosis {
	f := s.of(m)
	f.addNode(n.ID)
	f.addCalls(calls)
	f.addItems(slices.Sorted(maps.Keys(diff)))
	f.lag[n.ID], f.certain = diff, lists.Merged(f.certain, calls)
	return f
}

// replicas explains nodes whose balances still differ from the model.
func (s *causeSearch) replicas() {
	w := s.replay(nil)
	shared := s.off(w).off // what no pattern explains
	right := s.replay(func(*diagnosis) bool { return false })
	var blameless []*record.Node
	for c := range s.Topology.Clusters {
		speakers := s.speakers(c)
		for _, n := range s.NodesOfCluster[c] {
			// After mid-flight faults, replicas that agree may share a transfer that is still undecided.
			if !n.Complete() || s.settled[n.ID] || s.interrupted() && !s.disagree(c) {
				continue
			}
			if s.time.Span[n.ID].Unknown {
				s.downReplica(w, n)
				continue
			}
			diff, common := s.differences(w, n), map[int64]int64{}
			for item, by := range diff {
				if shared[item] == by && slices.Contains(speakers, n) {
					common[item] = by
					delete(diff, item)
				}
			}
			if len(common) > 0 {
				s.lags(wrongBalance, n, common, nil)
			}
			if len(diff) > 0 && (len(s.differences(right, n)) == 0 || !s.isLive(n) && s.wrongAlready(diff)) {
				blameless = append(blameless, n)
			} else if len(diff) > 0 {
				s.replica(w, n, diff)
			}
		}
	}
	// These have the balances of a right bank, or may have failed before an item went wrong. The model follows the
	// mistake of others, and does not know when that happened.
	at := slices.IndexFunc(s.found, func(f *diagnosis) bool { return len(f.lag)+len(s.wrongTransfers(f)) > 0 })
	for _, n := range blameless {
		if at >= 0 {
			s.found[at].lag[n.ID] = s.differences(w, n)
		} else { // two errors of its own have cancelled
			s.replica(w, n, s.differences(w, n))
		}
	}
}

// wrongAlready reports whether the model has a guessed balance for one of some items.
func (s *causeSearch) wrongAlready(off change) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(off)), func(item int64) bool { return s.errors[item] != nil })
}

// downReplica explains a node that has changed although it was down for the whole set. Only some of its
// balances from before are known.
func (s *causeSearch) downReplica(w *world, n *record.Node) {
	diff := map[int64]int64{}
	for item, had := range s.Set.Down[n.ID] {
		if held := s.held(n, item); held != had && held != w.Set.StartBalance(item) {
			diff[item] = held - had
		}
	}
	if len(diff) > 0 && len(s.time.Absences[n.ID]) == 0 {
		s.replica(w, n, diff)
	}
}

// disagree reports whether a check has found different replicas in a cluster.
func (s *causeSearch) disagree(cluster int) bool {
	return slices.ContainsFunc(s.failed(onnodes.KindAgreement), func(i int) bool { return s.ClusterOfNode[s.findings[i].Node] == cluster })
}

// replica explains the differences of one node.
func (s *causeSearch) replica(w *world, n *record.Node, diff map[int64]int64) {
	z, items := s.puzzleOf(w, n), slices.Sorted(maps.Keys(diff))
	z.off = diff
	current := !slices.ContainsFunc(items, func(item int64) bool { return s.held(n, item) != w.balance(item) })
	committedAlone := slices.ContainsFunc(s.TransfersOf(items, 0), func(i int) bool { return s.answeredApart(i) != "" })
	switch {
	case s.doubtful[n.ID]:
		s.lags(twoSums, n, diff, nil)
	case !s.LiveAndConnected(n.ID) && current && (s.cheated() || !s.oneTransferExplains(z)):
		s.lags(ignored, n, diff, s.TransfersOf(items, z.before))
	case s.harmless(z) || s.wrongAlready(diff) || committedAlone && s.disagree(s.ClusterOfNode[n.ID]): // it may be the others that are wrong
		s.of(replicasPart).lag[n.ID] = diff
	case s.excused[n.ID] || slices.Contains(s.CutOff, n.ID): // what it has missed, or got alone, may be the reason too
		s.lags(replicasPart, n, diff, nil)
	default:
		s.misapplied(n, z)
	}
}

// nodePatterns are the ways in which one replica applies transfers wrongly. It has only its side of a transfer between
// clusters, so several may be the same. Then the first counts.
var nodePatterns = []pattern{
	{mistake: leftOut, Sender: 1, Receiver: -1, Committed: true},
	{mistake: leftOut, Sender: 0, Receiver: -1, Committed: true},
	{mistake: leftOut, Sender: 1, Receiver: 0, Committed: true},
	{mistake: keepsAbortedDebit, Sender: -1, Receiver: 0, Committed: false},
	{mistake: creditedAnyway, Sender: 0, Receiver: 1, Committed: false},
	{mistake: executedAlone, Sender: -1, Receiver: 1, Committed: false},
	{mistake: twice, Sender: -1, Receiver: 1, Committed: true},
	{mistake: debitedTwice, Sender: -1, Receiver: 0, Committed: true},
	{mistake: creditedTwice, Sender: 0, Receiver: 1, Committed: true},
}

// afterRecovery has the forms of mistakes that need a recovery of the node.
var afterRecovery = map[*mistake]*mistake{leftOut: memoryLost, twice: twiceReplayed}

// misapplied finds the transfers that a node has not applied like its cluster.
func (s *causeSearch) misapplied(n *record.Node, z *puzzle) {
	c, behind, list := s.ClusterOfNode[n.ID], s.behind(n), nodePatterns
	untouched := !slices.ContainsFunc(s.named[c], func(item int64) bool { return s.held(n, item) != s.Set.StartBalance(item) })
	if untouched && len(z.off) > fewItems && s.time.Absences[n.ID] == nil && !s.interrupted() {
		s.lags(leftOut, n, z.off, nil).entitle("a replica lacks transfers, and has its initial balances")
		return
	}
	if behind {
		list = nodePatterns[:1]
	}
	found, reliable := s.explanations(z, list)
	var trials []trial
	for _, t := range found {
		if len(t.items) == len(z.off) && !slices.ContainsFunc(trials, func(o trial) bool { return slices.Equal(o.calls, t.calls) }) {
			trials = append(trials, t)
		}
	}
	suspects, certain := agreed(trials)
	m, wasDown := replicasPart, func(i int) bool {
		return slices.ContainsFunc(s.time.Absences[n.ID], func(g indexed.Absence) bool { return g.From <= i && i < g.To })
	}
	switch {
	case !reliable:
		suspects, certain = nil, nil
	case s.interrupted(): // an entry of a deposed leader looks like any of these mistakes
		suspects = nil
	case len(suspects) != 1:
	case suspects[0] != leftOut:
		m = suspects[0]
	case lists.All(trials, func(t trial) bool { return t.p.Whole() && lists.All(t.calls, wasDown) }):
		m = noCatchUp
	case len(trials) == 1 && !untouched && slices.Equal(certain, s.committedAcross(c)):
		m = skipsCrossShard
	default:
		m = leftOut
	}
	if gaps := s.time.Absences[n.ID]; afterRecovery[m] != nil && trials[0].p.Whole() && gaps != nil && slices.Max(trials[0].calls) < gaps[len(gaps)-1].To {
		suspects = []*mistake{afterRecovery[m], m}
	}
	if !behind && s.mayHaveRefused(n, z.off, certain) {
		m, suspects, certain = replicasPart, append(suspects, replicasPart), nil
	}
	f := s.lags(m, n, z.off, certain)
	if len(suspects) > 1 && len(f.nodes) == 1 {
		f.suspects = suspects
	}
	switch {
	case behind && m == replicasPart:
		f.entitle("a replica is behind its cluster, with fewer entries applied")
	case m == leftOut && lists.All(trials, func(t trial) bool { return t.p.Sender == 0 }):
		f.entitle("a replica has only the debit of transfers")
	case m == leftOut && lists.All(trials, func(t trial) bool { return t.p.Receiver == 0 }):
		f.entitle("a replica has only the credit of transfers")
	default:
		f.entitle("")
	}
}

// mayHaveRefused reports whether a node has too little left to pay for a later commit than the first that is blamed.
// It may have refused that, and the errors of other transfers then add up to the same difference.
func (s *causeSearch) mayHaveRefused(n *record.Node, off change, blamed []int) bool {
	return len(blamed) > 0 && slices.ContainsFunc(s.TransfersOf(s.named[s.ClusterOfNode[n.ID]], blamed[0]), func(i int) bool {
		c := &s.Set.Calls[i]
		unpayable := off[c.Command.From] < 0 && s.held(n, c.Command.From) < c.Command.Amount
		return c.Outcome == outcome.Committed && unpayable && !slices.Contains(blamed, i)
	})
}

// entitle gives a diagnosis the title of its last node, if all its nodes have the same.
func (f *diagnosis) entitle(title string) {
	if len(f.nodes) > 1 && f.title != title {
		title = ""
	}
	f.title = title
}

// behind reports whether a node has applied fewer entries than another, and has a state that its cluster can have had.
func (s *causeSearch) behind(n *record.Node) bool {
	best := s.facts().MostAdvanced[s.ClusterOfNode[n.ID]]
	return best != nil && s.isLive(n) && n.AppliedIndex < best.AppliedIndex && len(s.Set.Calls) <= manyRivals && s.facts().HasPastState(n)
}

// committedAcross returns the committed transfers between a cluster and another.
func (s *causeSearch) committedAcross(cluster int) []int {
	return slices.DeleteFunc(s.TransfersOf(s.named[cluster], 0), func(i int) bool {
		return s.Set.Calls[i].Kind != "cross" || s.Set.Calls[i].Outcome != outcome.Committed
	})
}

// keptWaiting reports whether a node has come back by the lenient rules, and has seen no commit since.
func (s *causeSearch) keptWaiting(id string) bool {
	gaps := s.time.Absences[id]
	n := s.Node(id)
	if gaps == nil || !s.Lenient() || n == nil {
		return false
	}
	caughtUp := n.AppliedIndex > 0 && lists.All(s.NodesOfCluster[s.ClusterOfNode[id]], func(other *record.Node) bool { return other.AppliedIndex <= n.AppliedIndex })
	return !caughtUp && lists.All(s.TransfersOf(s.named[s.ClusterOfNode[id]], gaps[len(gaps)-1].To), func(i int) bool {
		c := &s.Set.Calls[i]
		return !s.time.Live[s.BatchOfCall(i)][id] || c.Outcome.WithoutEffect() && c.Node != id // a leader must have caught up
	})
}

// isLive reports whether a node must have all that its cluster has committed.
func (s *causeSearch) isLive(n *record.Node) bool {
	return s.LiveAndConnected(n.ID) && !s.excused[n.ID]
}

// undecided returns the changes on a node by prepared transfers that may wait for a cluster out of reach.
func (s *causeSearch) undecided(n *record.Node) map[int64]int64 {
	out := map[int64]int64{}
	for _, r := range onnodes.PreparedEntries(n) {
		// A cluster without a majority cannot decide, so it may keep whatever it has prepared.
		cluster := s.ClusterOfNode[n.ID]
		if s.facts().HasQuorum[cluster] && !s.facts().MayStayPrepared(cluster, r) {
			continue
		}
		if r.Role == "coordinator" {
			out[r.From] -= r.Amount
		} else {
			out[r.To] += r.Amount
		}
	}
	return out
}
