package causes

import (
	"cmp"
	"maps"
	"regexp"
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// replies explains every answer that a correct bank would not give in the state of the model.
func (s *causeSearch) replies() {
	if s.interrupted() {
		s.interruptedReplies()
		return
	}
	w := s.replay(nil)
	if m := s.idle(w); m != nil {
		f := s.of(m)
		for i := range s.Set.Calls {
			if w.answers[i] != w.properAt(i) {
				s.blame(f, i)
			}
		}
		s.audits(w)
		return
	}
	var stuck []int
	for _, i := range w.odd {
		if s.blamed[i] != nil || unsent(&s.Set.Calls[i]) {
			continue
		}
		if f := s.responsible(w, i); f != nil {
			s.blame(f, i)
			continue
		}
		if m := s.misjudged(w, i); m != nil {
			s.blame(s.of(m), i)
			continue
		}
		stuck = append(stuck, i)
	}
	s.stuck(w, stuck)
	s.audits(w)
	// What commits without a majority answers reads, too.
	s.merge(noMajority, readAlone)
	s.merge(noLeader, noNewLeader)
	s.generalise(staleRead, staleLeader, w.readsChanges)
	s.generalise(refusesFunded, refusesAll, w.commitsLess)
	s.merge(missesOwn, wentBackwards)
}

// idle returns the mistake of a bank that executed nothing at all, although it should have
// from the start; nil if it did.
func (s *causeSearch) idle(w *world) *mistake {
	early := false
	for i := range s.Set.Calls {
		switch c := &s.Set.Calls[i]; cmp.Or(s.facts().InferredOutcomes[c], c.Outcome) {
		case outcome.Committed, outcome.Value, outcome.InsufficientFunds:
			return nil
		}
		proper := w.properAt(i).outcome
		early = early || s.BatchOfCall(i) == 1 && proper.Succeeded()
	}
	switch {
	case !early || s.known(broken) != nil || s.known(crashed) != nil:
		return nil
	case s.known(noCall) != nil:
		return noCall
	case s.refuted[nothing]:
		return nil
	}
	return nothing
}

// merge makes the diagnosis of one mistake part of that of another, if there are both.
func (s *causeSearch) merge(into, from *mistake) {
	f, part := s.known(into), s.known(from)
	if f == nil || part == nil {
		return
	}
	for i, by := range s.blamed {
		if by == part {
			s.blamed[i] = f
		}
	}
	f.addCalls(part.calls)
	maps.Copy(f.headless, part.headless)
	f.audits = append(f.audits, part.audits...)
	s.found = slices.DeleteFunc(s.found, func(g *diagnosis) bool { return g == part })
}

// blame makes a diagnosis responsible for the answer of a call.
func (s *causeSearch) blame(f *diagnosis, i int) {
	s.blamed[i] = f
	f.addCalls([]int{i})
}

// responsible returns an earlier diagnosis that explains the answer of a call as well: an
// effect of the same transfer, or a node that answered from its own wrong state.
func (s *causeSearch) responsible(w *world, i int) *diagnosis {
	if list := s.effects[i]; len(list) > 0 && list[0].of.mistake != wrongBalance {
		return list[0].of
	}
	c := &s.Set.Calls[i]
	byBalance := c.Outcome == outcome.Value || c.Outcome == outcome.InsufficientFunds || c.Outcome == outcome.Committed && !w.funded(i)
	// The record does not show since when a balance is wrong.
	item := c.Command.Items()[0]
	changedBefore := len(w.past[item]) > 0 && w.past[item][0].after <= i
	if f := s.errors[item]; f != nil && byBalance && (changedBefore || c.Outcome != outcome.Committed) {
		return f
	}
	for _, f := range s.found {
		// Later errors may have cancelled the one that the node had in this item.
		lag, from := f.lag[c.Node], c.Command.From
		refused, fundedThere := c.Outcome.GivenUp(), w.balanceAfter(from, i)+lag[from] >= c.Command.Amount
		if len(lag) > 0 && byBalance || lag[from] != 0 && refused && w.funded(i) != fundedThere {
			return f
		}
	}
	return nil
}

// funded reports whether the sender had the amount before a call.
func (w *world) funded(i int) bool {
	c := &w.Set.Calls[i].Command
	return w.balanceAfter(c.From, i) >= c.Amount
}

// spendsAll reports whether a call transfers the whole balance of its sender.
func (w *world) spendsAll(i int) bool {
	c := &w.Set.Calls[i].Command
	return c.Kind == testset.Transfer && w.balanceAfter(c.From, i) == c.Amount
}

// misjudged names the mistake behind an answer that should have been another one; nil if
// the command should have been executed and was not.
func (s *causeSearch) misjudged(w *world, i int) *mistake {
	c, p, proper := &s.Set.Calls[i], s.parties(i), w.properAt(i)
	if c.Kind == "move" && proper.outcome == outcome.Committed {
		return s.immobile(i)
	}
	if c.Command.Level == testset.Eventual && c.Outcome != outcome.Value && c.Outcome != outcome.Invalid && !p.own {
		return eventualAlone
	}
	switch c.Outcome {
	case outcome.Value:
		switch {
		case s.cheated():
			return ignored
		case c.Command.Level.Local():
			return s.misreadLocal(w, i, s.misread(w, c.Command.Item, c.Value, i, c.Node))
		case !p.own:
			return readAlone
		}
		return s.misread(w, c.Command.Item, c.Value, i, c.Node)
	case outcome.Committed:
		switch {
		case !p.valid:
			return invalidDone
		case !p.own || !p.other:
			if s.cheated() {
				return ignored
			}
			return noMajority
		}
		return overdraft
	case outcome.InsufficientFunds:
		switch {
		case !p.own || !p.valid:
			return wrongWord
		case w.spendsAll(i):
			return refusesAll
		}
		return refusesFunded
	case outcome.Invalid:
		return validRefused
	case outcome.Unknown, "":
		return nil
	}
	if c.Outcome == outcome.Unavailable && p.own {
		return nil // the cluster does not work at all
	}
	if !s.TimedOut(&s.Set.Calls[i]) && !proper.outcome.Succeeded() {
		return wrongWord
	}
	return nil
}

// cheated reports whether a failed node was seen working.
func (s *causeSearch) cheated() bool { return s.known(ignored) != nil }

// misread names the mistake behind a wrong value of a read that was sent after a number of
// commands.
func (s *causeSearch) misread(w *world, item, value int64, after int, node string) *mistake {
	if s.doubtful[node] || s.errors[item] != nil {
		return twoSums
	}
	// Each takes a pass over the set, so in a large one the first few stand for all.
	if len(s.Set.Calls) > ManyCalls && len(s.misreads) >= finding.MaxListed {
		return s.misreads[0]
	}
	m := s.diagnoseRead(w, item, value, after, node)
	s.misreads = append(s.misreads, m)
	return m
}

func (s *causeSearch) diagnoseRead(w *world, item, value int64, after int, node string) *mistake {
	past := w.past[item]
	old := value == w.Set.StartBalance(item) && len(past) > 0
	for _, p := range past {
		old = old || p.after < after && p.balance == value
	}
	m := staleOrDirty(old, len(s.visible(item, value-w.balanceAfter(item, after), after)) > 0)
	predecessor := func(id string) bool { return id != node && s.ClusterOfNode[id] == s.ClusterOfNode[node] }
	switch {
	case old && s.time.CutOff[s.batchAfter(after)][node]:
		return readAlone
	case m == staleRead && slices.ContainsFunc(s.leadersBefore(after), predecessor):
		return staleLeader
	}
	return m
}

// staleOrDirty names a wrong read by whether missed transfers explain it, and whether failed ones do.
func staleOrDirty(stale, dirty bool) *mistake {
	switch {
	case stale == dirty:
		return wrongRead
	case dirty:
		return dirtyRead
	}
	return staleRead
}

// batchAfter returns the batch of the call at a position, the last one at the end of the set.
func (s *causeSearch) batchAfter(calls int) int {
	if calls < len(s.CommandOfCall) {
		return s.BatchOfCall(calls)
	}
	return len(s.time.CutOff) - 1
}

// leadersBefore returns the nodes that have led before a position, by their own word or their answers.
func (s *causeSearch) leadersBefore(call int) []string {
	ids := slices.Clone(s.Set.Leaders)
	for i := range s.Set.Calls[:call] {
		if c := &s.Set.Calls[i]; byLeader(c) && !slices.Contains(ids, c.Node) {
			ids = append(ids, c.Node)
		}
	}
	return slices.DeleteFunc(ids, func(id string) bool { return id == "" })
}

// byLeader reports whether a call has an answer that only a leader gives.
func byLeader(c *record.Call) bool {
	return c.Node != "" && (c.Outcome == outcome.Committed || c.Outcome == outcome.Value && !c.Command.Level.Local())
}

// unsent reports whether the runner had given up before a command. Such a command shows nothing of the bank.
func unsent(c *record.Call) bool {
	return c.Outcome == outcome.Unknown && c.Attempts == 0 && c.Start > 0 && c.End == c.Start
}

// stuck explains commands that should have been executed and were not.
func (s *causeSearch) stuck(w *world, calls []int) {
	obstacles, clusters := make([]*mistake, len(calls)), make([]int, len(calls))
	whole := !s.refuted[refusesAll] // only transfers of a whole balance failed, without a reason
	for k, i := range calls {
		obstacles[k], clusters[k] = s.obstacle(i, calls)
		c := &s.Set.Calls[i]
		noWord := c.Outcome == outcome.Failed || c.Outcome == outcome.Aborted && s.Set.Semantics == oracle.Course
		whole = whole && noWord && !s.TimedOut(c) && w.spendsAll(i) &&
			slices.Contains([]*mistake{noLeader, noNewLeader, firstNode, noReason, unavailable}, obstacles[k])
	}
	askedFirst := s.reachedParticipant(calls)
	whole = whole && !askedFirst
	for k, i := range calls {
		m := obstacles[k]
		if m == firstNode && len(s.Set.Trace) > 0 && !askedFirst {
			m = noReason
		}
		var suspects []*mistake
		if whole { // without a reason, that may be chance
			m, suspects = noReason, []*mistake{refusesAll, m}
		}
		f := s.of(m)
		f.suspects = suspects
		s.blame(f, i)
		if clusters[k] >= 0 {
			f.headless[i] = clusters[k]
		}
	}
}

// obstacle names what kept a command from being executed, and the cluster without a leader if
// that is it, else -1.
func (s *causeSearch) obstacle(i int, calls []int) (m *mistake, cluster int) {
	c := &s.Set.Calls[i]
	clusters := s.clustersAt(i)
	for _, m := range []*mistake{noCall, nothing, broken} {
		if f := s.known(m); f != nil && (m == noCall || !c.Outcome.Definite()) {
			return m, -1
		}
	}
	needed := func(id string) bool { return slices.Contains(clusters, s.ClusterOfNode[id]) }
	for _, m := range []*mistake{crashed, hangs} {
		if f := s.known(m); f != nil && slices.ContainsFunc(f.nodes, needed) {
			return m, -1
		}
	}
	if slices.ContainsFunc(c.Command.Items(), s.lockedItem) || saysLocked(c.Message) || s.facts().MayHaveMetLock(c) {
		return s.either(locked, noAbort), -1
	}
	if c.Errored {
		return silent, -1
	}
	batch := s.BatchOfCall(i)
	for _, at := range slices.DeleteFunc(clusters, s.seenLed) {
		if timedOut, watched := s.awaitedLeader(at, i); !watched && !s.headless(at, batch, calls) {
			if timedOut {
				return lateLeader, at
			}
			continue
		}
		if s.leaderFailed(at, i) {
			return noNewLeader, at
		}
		return noLeader, at
	}
	switch {
	case c.Disturbed:
		return lateLeader, -1
	case c.Kind == "cross" && s.asksFirst(i, calls):
		return firstNode, -1
	case s.TimedOut(&s.Set.Calls[i]):
		return silent, -1
	case c.Outcome == outcome.Aborted || c.Outcome == outcome.Failed && c.Kind != "read":
		return noReason, -1
	}
	return unavailable, -1
}

// clustersAt returns the clusters of a call's items, the sender's first.
func (s *causeSearch) clustersAt(call int) (clusters []int) {
	for _, item := range s.Set.Calls[call].Command.Items() {
		if at, ok := s.OwnerAtCall(item, call); ok {
			clusters = append(clusters, at)
		}
	}
	return slices.Compact(clusters)
}

// seenLed reports whether a cluster had a leader while it was watched not to execute a request.
func (s *causeSearch) seenLed(cluster int) bool {
	return slices.ContainsFunc(s.Set.Problems, func(p record.Problem) bool {
		return p.Kind == record.NoAnswer && slices.Contains(p.Clusters, s.Topology.Clusters[cluster].ID)
	})
}

// awaitedLeader reports whether a wait for a cluster's leader has timed out that can concern a call, and whether a
// watch has too.
func (s *causeSearch) awaitedLeader(cluster, call int) (timedOut, watched bool) {
	hadLeader := slices.ContainsFunc(s.Set.Leaders, func(id string) bool { return s.ClusterOfNode[id] == cluster })
	for _, p := range s.Set.Problems {
		ofCluster := p.Kind == record.NoLeader && slices.Contains(p.Clusters, s.Topology.Clusters[cluster].ID)
		if ofCluster && (!hadLeader || s.leaderFailed(cluster, call)) {
			timedOut, watched = true, watched || p.Watched > 0
		}
	}
	return timedOut, watched
}

// leaderFailed reports whether a node that had led a cluster was down or cut off before a call.
func (s *causeSearch) leaderFailed(cluster, call int) bool {
	return slices.ContainsFunc(s.leadersBefore(call), func(id string) bool {
		return s.ClusterOfNode[id] == cluster && s.time.FailedBefore(id, s.BatchOfCall(call))
	})
}

// lockWord finds locks in the text of an answer. Locks of Status are optional, and many banks
// tell of them only there.
var lockWord = regexp.MustCompile(`(?i)\block(s|ed)?\b`)

func saysLocked(message string) bool { return lockWord.MatchString(message) }

// headless reports whether no leader has answered in a cluster during a batch, although it got one of some calls.
func (s *causeSearch) headless(cluster, batch int, calls []int) bool {
	key := [2]int{cluster, batch}
	if _, answered := s.idleIn[key]; answered { // the calls are always the same
		return s.idleIn[key]
	}
	sentThere := func(i int) bool { return s.BatchOfCall(i) == batch && slices.Index(s.clustersAt(i), cluster) == 0 }
	idle := slices.ContainsFunc(calls, func(i int) bool {
		c := &s.Set.Calls[i]
		atLeader := slices.ContainsFunc(s.NodesOfCluster[cluster], func(n *record.Node) bool { return n.ID == c.Asked && s.isLive(n) && n.Ready })
		return sentThere(i) && !atLeader && (c.Outcome != outcome.Failed || s.TimedOut(c)) // a prompt "failed" may be a leader's
	})
	for i := range s.Set.Calls {
		switch s.Set.Calls[i].Outcome {
		case outcome.Committed, outcome.Value, outcome.InsufficientFunds, outcome.Aborted:
			idle = idle && !sentThere(i)
		}
	}
	s.idleIn[key] = idle
	return idle
}

// asksFirst reports whether transfers into the cluster of a call's receiver fail exactly since its first node is
// not its leader any more.
func (s *causeSearch) asksFirst(call int, calls []int) bool {
	cluster, _ := s.OwnerAtCall(s.Set.Calls[call].Command.To, call)
	for i := range s.Set.Calls {
		c := &s.Set.Calls[i]
		at, ok := s.OwnerAtCall(c.Command.To, i)
		if c.Kind != "cross" || !ok {
			continue
		}
		first, batch := s.Topology.Clusters[at].Nodes[0].ID, s.BatchOfCall(i)
		if c.Outcome == outcome.Committed && !s.time.Live[batch][first] {
			return false // in whichever cluster: the coordinators found another node
		}
		if at == cluster && slices.Contains(calls, i) && !s.time.FailedBefore(first, batch) {
			return false
		}
	}
	return !s.refuted[firstNode]
}

// unresponsive are the mistakes that leave reads without an answer.
var unresponsive = []*mistake{noCall, broken, crashed, hangs, noAbort, locked, noNewLeader, noLeader, silent}

// audits explains reads at the end of the set that differ from the balances of the nodes.
func (s *causeSearch) audits(w *world) {
	for k := range s.Set.Audit {
		a := &s.Set.Audit[k]
		c, ok := s.OwnerAtEnd(a.Item)
		if !ok {
			continue
		}
		if a.Outcome != outcome.Value {
			i := slices.IndexFunc(unresponsive, func(m *mistake) bool { return s.known(m) != nil })
			switch {
			case s.facts().MayStayLocked(a.Item):
			case i >= 0:
				f := s.known(unresponsive[i])
				f.audits = append(f.audits, k)
			case saysLocked(a.Message):
				f := s.of(locked)
				f.addItems([]int64{a.Item})
				f.audits = append(f.audits, k)
			}
			continue
		}
		if a.Value == w.balance(a.Item) || !slices.ContainsFunc(s.NodesOfCluster[c], func(n *record.Node) bool { return s.isLive(n) && n.Complete() && s.held(n, a.Item) != a.Value }) {
			continue
		}
		if at := slices.IndexFunc(s.found, func(f *diagnosis) bool { return f.lag[a.Node][a.Item] != 0 }); at >= 0 {
			s.found[at].audits = append(s.found[at].audits, k)
			continue
		}
		f := s.of(s.misread(w, a.Item, a.Value, len(s.Set.Calls), a.Node))
		f.addItems([]int64{a.Item})
		if f.mistake == dirtyRead {
			f.addCalls(slices.DeleteFunc(s.TransfersOf([]int64{a.Item}, 0), func(i int) bool { return s.Set.Calls[i].Outcome == outcome.Committed }))
		}
		f.audits = append(f.audits, k)
	}
}
