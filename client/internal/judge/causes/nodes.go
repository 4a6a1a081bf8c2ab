package causes

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// exits returns the diagnosis of processes that ended, or nil.
func (s *causeSearch) exits() *diagnosis {
	if len(s.Set.Crashed) == 0 {
		return nil
	}
	f := s.of(crashed)
	for _, id := range slices.Sorted(maps.Keys(s.Set.Crashed)) {
		f.addNode(id)
		how := s.Set.Crashed[id]
		if indexed.KilledAtLimit(how) { // the other nodes may only have failed without it
			f.title, f.rule = "a node exceeds a limit and is killed", limitRule
		}
		if strings.HasPrefix(how, "signal: ") || !strings.Contains(how, ": ") { // without its last words
			how += fmt.Sprintf("; its output is in nodes/%s.log", id)
		}
		f.tell("%s ended: %s", id, how)
	}
	return f
}

// silences explains live nodes that do not even answer Status at the end of the set.
func (s *causeSearch) silences() {
	if s.known(crashed) != nil {
		return
	}
	for i := range s.Set.Problems {
		p := &s.Set.Problems[i]
		if p.Reason != outcome.NoStatus {
			continue
		}
		for _, id := range p.Nodes {
			if n := s.Node(id); n == nil || !s.isLive(n) && p.Watched == 0 {
				continue
			}
			f := s.of(hangs)
			f.addNode(id)
			f.problems = append(f.problems, i)
			f.evidence = strings.Join(f.nodes, " ") + ": not even Status was answered at the end. Do calls wait for each other (deadlock)?"
		}
	}
}

// broke explains what nodes did against the contract, and processes that ended.
func (s *causeSearch) broke() {
	s.exits()
	s.silences()
	for i := range s.Set.Problems {
		if p := &s.Set.Problems[i]; p.LikelyKind() == record.Unimplemented {
			s.of(noCall).tell("%s", p.Text)
		}
	}
	for i := range s.Set.Violations {
		v := &s.Set.Violations[i]
		m := broken
		switch {
		case v.Call == "Balance, Database":
			m = twoSums
			s.doubtful[v.Node] = true
		case v.Call == "SetLive" || v.Call == "Read" && v.Rule == outcome.RuleDisconnected:
			m = ignored
		}
		f := s.of(m)
		f.addNode(v.Node)
		f.violations = append(f.violations, i)
		if call := s.CallOfViolation(v); call >= 0 {
			f.addCalls([]int{call})
		}
		if m == broken && f.rule == "" {
			f.rule, f.title = v.Rule, cmp.Or(brokenTitles[v.Rule], brokenTitles[v.Field])
		}
		if m == ignored {
			f.tell("%s: %s", v.Node, v.Got)
		}
	}
}

// requestID is the field of a violation by an answer with the id of another request.
const requestID = "client_id, timestamp"

// brokenTitles are sentences for answers that break the protocol, by rule or else by field.
var brokenTitles = map[string]string{
	"all sends of a request have the same final outcome": "a request gets two different final outcomes",

	"result":  "answers contain no valid result",
	requestID: "answers contain the id of another request",
	"message": "answers cannot be decoded",
}

// leftovers explains locks and records that remain on live nodes of clusters with a
// majority.
func (s *causeSearch) leftovers() {
	for _, id := range s.unclean() {
		n := s.Node(id)
		if n == nil || slices.ContainsFunc(s.Set.Problems, func(p record.Problem) bool { return s.strands(&p, id) }) {
			continue
		}
		if f := s.known(noAbort); f != nil && slices.Contains(f.left, id) {
			continue
		}
		m := leftBehind
		if n.Locks > 0 {
			m = locked
		}
		if s.interrupted() && !lists.All(s.failed(onnodes.KindCleanEnd), func(i int) bool { return s.findings[i].Leftover == onnodes.LeftLocks }) {
			m = blocked // a lock alone does not show that a transfer is still open
		}
		f := s.of(m)
		for _, other := range s.found {
			if other.mistake == keepsAbortedDebit && slices.Contains(other.nodes, n.ID) {
				f = other // the same transfer was never undone
			}
		}
		f.addNode(n.ID)
		f.left = append(f.left, n.ID)
		for _, l := range n.LockTable {
			f.addItems([]int64{l.Item})
		}
	}
}

// strands reports whether a problem is that a node's cluster stays without a leader. Only a leader can release what a
// transfer has left there, so that shows no further mistake.
func (s *causeSearch) strands(p *record.Problem, id string) bool {
	c := s.ClusterOfNode[id]
	led := slices.ContainsFunc(s.NodesOfCluster[c], func(n *record.Node) bool { return n.Live && n.Ready })
	return p.Kind == record.NoLeader && p.Watched > 0 && slices.Contains(p.Clusters, s.Topology.Clusters[c].ID) && !led
}

// unclean returns the nodes on which a check found locks or records that should be gone.
func (s *causeSearch) unclean() (nodes []string) {
	for _, i := range s.open {
		if c := &s.findings[i]; c.Kind == onnodes.KindCleanEnd {
			nodes = lists.Including(nodes, c.Node)
		}
	}
	return nodes
}

// lockedItem reports whether an item is still locked at the end, or may be: its node reports
// locks but does not list them, and a transfer to or from another cluster used the item.
func (s *causeSearch) lockedItem(item int64) bool {
	cluster, known := s.OwnerAtEnd(item)
	crosses := func(c record.Call) bool { return c.Kind == "cross" && indexed.NamesItem(&c.Command, item) }
	return known && slices.ContainsFunc(s.NodesOfCluster[cluster], func(n *record.Node) bool {
		if !s.isLive(n) || n.Locks == 0 {
			return false
		}
		return listsLock(n, item) || len(n.LockTable) == 0 && slices.ContainsFunc(s.Set.Calls, crosses)
	})
}

func listsLock(n *record.Node, item int64) bool {
	return slices.ContainsFunc(n.LockTable, func(l record.Lock) bool { return l.Item == item })
}

// problems explains what kept the set from running as written.
func (s *causeSearch) problems() {
	for i := range s.Set.Problems {
		p := &s.Set.Problems[i]
		if s.interrupted() && !indexed.ShowsStuck(p) { // any fault may let a wait time out
			continue
		}
		// missingAborts explains the first. The second is no mistake: a cluster without a majority need not notice that.
		if p.Reason == outcome.NoDecision || p.LikelyKind() == record.NoStepDown {
			continue
		}
		m := silent
		switch p.LikelyKind() {
		case record.Unimplemented:
			m = noCall
		case record.NoState:
			m = s.either(noState, silent)
		case record.NoLeader:
			// If no command failed because of it, the machine may have been slow.
			if m = s.either(lateLeader, noNewLeader, noLeader); m == lateLeader && p.Watched > 0 {
				m = noLeader
			}
		case record.NoAnswer:
			m = s.either(silent, unavailable, noReason, firstNode, locked)
		case record.NotCaughtUp:
			m = s.whyBehind(p)
		case record.NotIdle, record.NotIdleAtEnd:
			if m = s.either(leftOut, skipsCrossShard, noCatchUp, memoryLost, replicasPart); p.Reason == outcome.OpenTransactions {
				m = s.either(s.openTransfer(), locked, leftBehind, blocked, notPaidBack, keepsAbortedDebit, noAbort)
			}
		}
		m = s.either(m, ignored, nothing, noCall, crashed, hangs)
		f := s.of(m)
		f.problems = append(f.problems, i)
		f.left = append(f.left, lists.Filtered(s.unclean(), func(id string) bool { return s.strands(p, id) })...)
		if m == staysBehind {
			f.nodes = lists.Merged(f.nodes, p.Nodes)
		}
		if len(f.calls) == 0 {
			f.tell("%s", p.Text)
		}
	}
}

// openTransfer returns the mistake of a two-phase commit that stays open, if no node shows more of it at the end.
func (s *causeSearch) openTransfer() *mistake {
	if s.interrupted() {
		return blocked
	}
	return locked
}

// whyBehind returns the mistake of nodes that have not caught up. Those that were watched need not have failed before.
func (s *causeSearch) whyBehind(p *record.Problem) *mistake {
	if p.Watched == 0 && !p.Disturbed || len(p.Nodes) == 0 {
		return noCatchUp
	}
	for _, f := range s.found {
		if len(f.lag[p.Nodes[0]]) > 0 {
			return f.mistake
		}
	}
	return staysBehind
}

// either returns the last of some mistakes that was found, or the first of them.
func (s *causeSearch) either(list ...*mistake) *mistake {
	m := list[0]
	for _, other := range list[1:] {
		if s.known(other) != nil {
			m = other
		}
	}
	return m
}

// tell sets the evidence of a diagnosis unless it has some already.
func (f *diagnosis) tell(format string, args ...any) {
	if f.evidence == "" {
		f.evidence = fmt.Sprintf(format, args...)
	}
}
