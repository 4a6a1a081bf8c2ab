package oracle

import (
	"fmt"
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// quorum says whether a cluster has a quorum during a batch.
type quorum uint8

const (
	noQuorum quorum = iota + 1
	hasQuorum
	maybeQuorum // depends on which nodes LF failed, or on how the nodes cope with cut links
)

// replicaState describes what a node has applied: any prefix of the log between the
// state after batch lo and that after batch hi. State 0 is the start of the set.
type replicaState struct {
	lo, hi int
	any    bool // or the unknown state that an earlier set left
	// late: the node was away and has not caught up for certain.
	late bool
	// returned is the batch since which a late node is back, with a quorum.
	returned int
	// waited: the node had everything when its cluster lost the quorum, and has been live since. It has
	// missed nothing when the quorum is back.
	waited bool
}

// nodeState is a possible state of a node of a cluster, by its position; -1: of any node.
type nodeState struct {
	node int
	replicaState
}

// scenario is one possible state of a cluster after the fault commands so far.
type scenario struct {
	live   []bool
	leader int // position of the leader, noLeader or anyLeader
	state  []replicaState
	since  []int // line at which a node failed; 0: not live from the start
	// quorums is the sequence of quorums so far, as an index of liveness.paths.
	quorums int
	// used: a command has used the cluster, so it has, or had, a leader.
	used bool
	// imprecise: there were too many scenarios, and this one stands for all of them.
	imprecise bool
}

// What is known of a cluster's leader beside its position.
const (
	noLeader  = -1 // no quorum
	anyLeader = -2 // any live node that reaches a majority
)

// liveness tracks the possible scenarios of one cluster through the fault commands of a
// set.
type liveness struct {
	opt          *Options
	maxScenarios int
	cluster      topology.Cluster
	names        []string // of its nodes
	scenarios    []*scenario
	cuts         faults.Partition
	cutAt        int // line of the last P that cut links of the cluster; 0: nothing is cut
	// paths are sequences of quorums, each an extension of an earlier one; path 0 is
	// empty.
	paths []path
	next  map[path]int
	// liveStates has, by path, the possible states of live nodes in the path's last
	// batch.
	liveStates [][]nodeState
	// downByBatch has, by batch from 1, the nodes that are not live.
	downByBatch []downNodes
	// commits has the batches in which the cluster committed something, as in Commits; nil: not
	// known yet. changed is the last one so far. returned: a node came back, so they matter.
	commits  map[int]bool
	changed  int
	returned bool
	// variants are the different sequences of quorums; set after the last batch.
	variants []variant
}

// variant is one possible sequence of quorums of a cluster, with the scenarios that lead
// to it.
type variant struct {
	quorums    []quorum      // by batch from 1
	leaders    [][]int       // by batch from 1: the nodes that may lead, while links are cut
	liveStates [][]nodeState // by batch from 1: the possible states of its live nodes
	deserted   []bool        // by batch from 1: no node may be live
	scenarios  []*scenario
}

type path struct {
	before  int
	quorum  quorum
	leaders string // while links are cut: a byte with 1 for each node that may lead, else 0
	// deserted: no node is live, or it is not known whether one is.
	deserted bool
}

// downNodes are the nodes of a cluster that are not live during a batch. countOnly: only
// their number is certain.
type downNodes struct {
	nodes     []int
	since     []int
	countOnly bool
	// cutAt is the line since which links are cut, or 0. broken: nodes reach different others.
	cutAt  int
	broken bool
}

func newLiveness(set *testset.Set, t *topology.Topology, at int, opt *Options, most int) *liveness {
	l := &liveness{opt: opt, maxScenarios: most, cluster: t.Clusters[at], paths: []path{{}}, next: map[path]int{}, liveStates: [][]nodeState{nil}, downByBatch: []downNodes{{}}}
	n := len(l.cluster.Nodes)
	first := &scenario{live: make([]bool, n), state: make([]replicaState, n), since: make([]int, n), leader: noLeader}
	for i, node := range l.cluster.Nodes {
		first.live[i] = set.StartsLive(node.ID)
		l.names = append(l.names, node.ID)
	}
	if l.quorum(first) == hasQuorum {
		first.leader = anyLeader
		elected := slices.IndexFunc(l.names, func(id string) bool { return slices.Contains(opt.Leaders, id) })
		if (!opt.Kept || elected >= 0) && !(opt.Unsupervised && opt.Semantics == setting.Lenient) {
			first.leader = max(elected, slices.Index(first.live, true))
		}
	}
	if opt.Commits != nil {
		l.commits = opt.Commits[at]
	}
	for i := range first.state {
		s := &first.state[i]
		balances, outdated := opt.Outdated[l.names[i]]
		unknown := outdated && (balances == nil || slices.Contains(opt.Former, l.names[i]))
		s.any = opt.Kept && (!first.live[i] || l.quorum(first) != hasQuorum || unknown)
		s.late = opt.Kept && opt.Semantics == setting.Lenient && (outdated || !first.live[i] && opt.Outdated == nil)
	}
	l.scenarios = []*scenario{first}
	return l
}

// look returns what the cut links leave of the cluster.
func (l *liveness) look(w *scenario) faults.View {
	v, _ := l.lookFor(w)
	return v
}

// lookFor is look, and also reports whether the hubs have to find a leader. Strict semantics demands that of nodes with
// links both ways. Without these, a node with links in one direction may still lead, as in the reference server.
func (l *liveness) lookFor(w *scenario) (v faults.View, demanded bool) {
	live := func(i int) bool { return w.live[i] }
	if v = l.cuts.Look(l.names, live); len(v.Hubs) > 0 && l.opt.Semantics != setting.Lenient {
		return v, true
	}
	v = l.cuts.Lenient().Look(l.names, live)
	return v, v.Whole
}

// quorum reports whether the cluster has a quorum. Nodes that reach only some of the others
// may find no leader, although one of them could lead: Strict requires that they do.
func (l *liveness) quorum(w *scenario) quorum {
	v, demanded := l.lookFor(w)
	switch {
	case w.imprecise, len(v.Hubs) > 0 && !demanded:
		return maybeQuorum
	case len(v.Hubs) > 0:
		return hasQuorum
	}
	return noQuorum
}

// leaders returns the nodes that may lead.
func (l *liveness) leaders(w *scenario) string {
	if l.cuts.None() {
		return ""
	}
	may := make([]byte, len(w.live))
	// Under any rules, a leader may not notice a cut in one direction.
	for _, hub := range l.cuts.Lenient().Look(l.names, func(i int) bool { return w.live[i] }).Hubs {
		if w.leader == hub || w.leader == anyLeader {
			may[hub] = 1
		}
	}
	if w.imprecise {
		for i := range may {
			may[i] = 1
		}
	}
	return string(may)
}

// batch records the quorums of the k-th batch and the states of live nodes in it. used:
// a command of the batch uses the cluster.
func (l *liveness) batch(k int, used bool) {
	l.downByBatch = append(l.downByBatch, l.downNow())
	for _, w := range l.scenarios {
		w.used = w.used || used
		q, view := l.quorum(w), l.look(w)
		w.quorums = l.extend(path{w.quorums, q, l.leaders(w), w.imprecise || !slices.Contains(w.live, true)})
		for i := range w.state {
			switch {
			case w.imprecise:
				w.state[i].hi = k
			case !w.live[i]:
				continue
			case view.Roles[i] == faults.Apart:
				w.state[i].wait(k, q == noQuorum && l.cuts.None())
			case q == hasQuorum && view.Roles[i] == faults.Member:
				before := w.state[i]
				w.state[i] = replicaState{lo: k, hi: k}
				if l.opt.Semantics == setting.Lenient && (before.late || before.lo < k-1 && !before.waited) {
					l.comeBack(w, i, k, before)
				}
			default:
				w.state[i].hi, w.state[i].returned, w.state[i].waited = k, 0, false
			}
			if reach, s := &l.liveStates[w.quorums], (nodeState{i, w.state[i]}); !slices.Contains(*reach, s) {
				*reach = append(*reach, s)
			}
		}
	}
	if _, may := l.commits[k]; may {
		l.changed = k
	}
}

// wait notes a batch in which a live node has no majority. idle: no other node of its cluster has one either.
func (s *replicaState) wait(k int, idle bool) {
	s.waited = idle && (s.waited || s.lo == k-1 && !s.late && !s.any)
}

// comeBack handles a node that has a quorum again in the k-th batch, and had the state before.
func (l *liveness) comeBack(w *scenario, node, k int, before replicaState) {
	l.returned = true
	behind := replicaState{lo: before.lo, hi: k, any: before.any, late: true, returned: k}
	if before.returned > 0 && before.hi == k-1 {
		behind.returned = before.returned
	}
	if before.late || before.hi < k-1 { // during the batch
		l.liveStates[w.quorums] = append(l.liveStates[w.quorums], nodeState{node, behind})
	}
	if l.commits != nil && !l.commits[k] && (before.late || before.lo < l.changed) {
		w.state[node] = behind
	}
}

// extend returns the position of a path.
func (l *liveness) extend(step path) int {
	at, known := l.next[step]
	if !known {
		at = len(l.paths)
		l.next[step] = at
		l.paths, l.liveStates = append(l.paths, step), append(l.liveStates, nil)
	}
	return at
}

func (l *liveness) downNow() downNodes {
	w := l.scenarios[0]
	d := downNodes{countOnly: w.imprecise, cutAt: l.cutAt, broken: !l.look(w).Whole}
	for i, live := range w.live {
		if !live {
			d.nodes, d.since = append(d.nodes, i), append(d.since, w.since[i])
		}
	}
	for _, other := range l.scenarios[1:] {
		d.countOnly = d.countOnly || !slices.Equal(other.live, w.live)
	}
	return d
}

// faultCommand applies a fault command. at is its position among the set's commands.
func (l *liveness) faultCommand(at int, c *testset.Command) {
	l.cuts = faults.CutsAfter(l.cuts, c)
	if slices.ContainsFunc(faults.Links(c), l.owns) {
		l.cutAt = c.Line
	} else if l.cuts.None() {
		l.cutAt = 0
	}
	var after []*scenario
	seen := map[string]bool{}
	for _, w := range l.scenarios {
		for _, next := range l.outcomes(w, at, c) {
			key := fmt.Sprint(next.live, next.leader, next.state, next.since, next.quorums, next.used)
			if !seen[key] {
				seen[key] = true
				after = append(after, next)
			}
		}
	}
	if len(after) > l.maxScenarios {
		lost := after[0]
		lost.imprecise = true
		for i := range lost.state {
			lost.state[i].lo = 0
			lost.state[i].any = l.opt.Kept
		}
		// The earlier quorums become unknown as well.
		lost.quorums = 0
		for k := 1; k < len(l.downByBatch); k++ {
			lost.quorums = l.extend(path{before: lost.quorums, quorum: maybeQuorum, deserted: true})
			l.liveStates[lost.quorums] = []nodeState{{-1, replicaState{lo: 0, hi: k, any: l.opt.Kept}}}
		}
		after = []*scenario{lost}
	}
	l.scenarios = after
}

// owns reports whether a link ends at a node of the cluster.
func (l *liveness) owns(k faults.Link) bool {
	return slices.Contains(l.names, k.From) || slices.Contains(l.names, k.To)
}

// outcomes returns the scenarios that may follow w after a fault command.
func (l *liveness) outcomes(w *scenario, at int, c *testset.Command) []*scenario {
	if w.imprecise {
		return []*scenario{w}
	}
	node := slices.Index(l.names, c.Node)
	switch {
	case faults.Does(c.Kind, faults.Stops) && node >= 0 && w.live[node]:
		return []*scenario{l.fail(w, node, c.Line)}
	case faults.Does(c.Kind, faults.Starts) && node >= 0 && !w.live[node]:
		return []*scenario{l.recover(w, node)}
	case faults.Does(c.Kind, faults.Cuts|faults.Heals):
		w = w.clone()
		l.elect(w)
		if faults.Does(c.Kind, faults.Heals) {
			l.learn(w)
		}
		if l.opt.Semantics == setting.Lenient && w.leader != noLeader {
			w.leader = anyLeader // a node that was cut off may depose the leader when it returns
		}
		return []*scenario{w}
	case !faults.Does(c.Kind, faults.AtLeader) || !c.Concerns(l.cluster.ID) || l.quorum(w) == noQuorum:
		return []*scenario{w}
	}
	return l.failLeader(w, at, c)
}

// failLeader returns the scenarios that may follow w after an LF.
func (l *liveness) failLeader(w *scenario, at int, c *testset.Command) []*scenario {
	if failed, known := l.opt.FailedNodes[at]; known {
		for i, n := range l.cluster.Nodes {
			if w.live[i] && slices.Contains(failed, n.ID) {
				return []*scenario{l.fail(w, i, c.Line)}
			}
		}
		return []*scenario{w}
	}
	var out []*scenario
	for _, i := range l.look(w).Hubs {
		if w.leader == i || w.leader == anyLeader {
			out = append(out, l.fail(w, i, c.Line))
		}
	}
	if l.opt.Semantics == setting.Lenient && !w.used || l.quorum(w) == maybeQuorum {
		out = append(out, w)
	}
	return out
}

func (w *scenario) clone() *scenario {
	c := *w
	c.live, c.state, c.since = slices.Clone(w.live), slices.Clone(w.state), slices.Clone(w.since)
	return &c
}

func (l *liveness) fail(w *scenario, node, line int) *scenario {
	w = w.clone()
	w.live[node], w.since[node], w.state[node].returned, w.state[node].waited = false, line, 0, false
	if l.opt.DiskLags || l.opt.Unsupervised && l.opt.Semantics == setting.Lenient && slices.Contains(w.live, true) {
		w.state[node].lo, w.state[node].any = 0, w.state[node].any || l.opt.Kept
	}
	l.elect(w)
	return w
}

func (l *liveness) recover(w *scenario, node int) *scenario {
	w = w.clone()
	w.live[node] = true
	if slices.Contains(l.opt.Replaying, l.names[node]) {
		w.state[node].lo, w.state[node].any = 0, l.opt.Kept
	}
	l.elect(w)
	l.learn(w)
	return w
}

// elect updates what is known of the leader after a change of the nodes that are live, or of
// their links.
func (l *liveness) elect(w *scenario) {
	hubs := l.look(w).Hubs
	switch {
	case len(hubs) == 0:
		w.leader = noLeader
	case !slices.Contains(hubs, w.leader):
		w.leader = anyLeader
	}
}

// learn updates a scenario in which nodes can reach others that they could not reach before.
// With a quorum they catch up by the end of the next batch, which batch records. Nodes without
// one may or may not receive entries from each other.
func (l *liveness) learn(w *scenario) {
	roles, most := l.look(w).Roles, replicaState{}
	apart := func(i int) bool { return w.live[i] && roles[i] == faults.Apart }
	for i, h := range w.state {
		if apart(i) {
			most.hi, most.any = max(most.hi, h.hi), most.any || h.any
		}
	}
	for i := range w.state {
		if apart(i) {
			w.state[i].hi, w.state[i].any, w.state[i].returned = most.hi, most.any, 0
		}
	}
}

// end groups the scenarios by their sequence of quorums.
func (l *liveness) end() {
	at := map[int]int{}
	for _, w := range l.scenarios {
		i, known := at[w.quorums]
		if !known {
			i = len(l.variants)
			at[w.quorums] = i
			batches := len(l.downByBatch)
			c := variant{quorums: make([]quorum, batches), leaders: make([][]int, batches), liveStates: make([][]nodeState, batches), deserted: make([]bool, batches)}
			for p, k := w.quorums, batches-1; k > 0; k-- {
				step := l.paths[p]
				for i, may := range []byte(step.leaders) {
					if may == 1 {
						c.leaders[k] = append(c.leaders[k], i)
					}
				}
				c.quorums[k], c.liveStates[k], c.deserted[k], p = step.quorum, l.liveStates[p], step.deserted, step.before
			}
			l.variants = append(l.variants, c)
		}
		l.variants[i].scenarios = append(l.variants[i].scenarios, w)
	}
}

// mergedVariant combines all variants into one. Where they differ, there may be a quorum
// or not.
func (l *liveness) mergedVariant() variant {
	first := l.variants[0]
	out := variant{quorums: slices.Clone(first.quorums), leaders: slices.Clone(first.leaders), liveStates: slices.Clone(first.liveStates),
		deserted: slices.Clone(first.deserted), scenarios: l.scenarios}
	for _, c := range l.variants[1:] {
		for k := range out.quorums {
			if c.quorums[k] != out.quorums[k] {
				out.quorums[k] = maybeQuorum
			}
			out.deserted[k] = out.deserted[k] || c.deserted[k]
			out.leaders[k] = append(slices.Clip(out.leaders[k]), c.leaders[k]...)
			out.liveStates[k] = append(slices.Clip(out.liveStates[k]), c.liveStates[k]...)
		}
	}
	return out
}
