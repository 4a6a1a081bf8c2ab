package judgetest

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// modelBug is what a model bank does wrong, once.
type modelBug struct {
	// names are the causes that are true of it.
	Names []string
	// sender and receiver are the errors of both sides, as multiples of the amount.
	sender, receiver int64
	hits             outcome.Outcome // the answer of the request that it hits
	oneNode          bool
	stops, locks     bool // the node applies nothing from then on; the sender stays locked
}

var ModelBugs = []modelBug{
	{Names: []string{"not-paid-back"}, sender: -1, hits: outcome.Aborted},
	{Names: []string{"credited-although-failed"}, receiver: 1, hits: outcome.Aborted},
	{Names: []string{"executed-although-failed"}, sender: -1, receiver: 1, hits: outcome.Aborted},
	{Names: []string{"applied-twice"}, sender: -1, receiver: 1, hits: outcome.Committed},
	{Names: []string{"acknowledged-and-lost"}, sender: 1, receiver: -1, hits: outcome.Committed},
	{Names: []string{"swapped"}, sender: 2, receiver: -2, hits: outcome.Committed},
	{Names: []string{"not-credited", "decisions-differ"}, receiver: -1, hits: outcome.Committed},
	{Names: []string{"not-debited"}, sender: 1, hits: outcome.Committed},
	{Names: []string{"debited-twice"}, sender: -1, hits: outcome.Committed},
	{Names: []string{"credited-twice"}, receiver: 1, hits: outcome.Committed},
	{Names: []string{"replica-left-out", "replica-skips-cross-shard"}, sender: 1, receiver: -1, hits: outcome.Committed, oneNode: true},
	{Names: []string{"replica-left-out", "replica-skips-cross-shard"}, receiver: -1, hits: outcome.Committed, oneNode: true},
	{Names: []string{"replica-left-out", "replica-skips-cross-shard"}, hits: outcome.Committed, oneNode: true, stops: true},
	{Names: []string{"applied-twice"}, sender: -1, receiver: 1, hits: outcome.Committed, oneNode: true},
	{Names: []string{"replica-keeps-aborted-debit"}, sender: -1, hits: outcome.Aborted, oneNode: true},
	{Names: []string{"lock-not-released"}, hits: outcome.Aborted, locks: true},
	{Names: []string{"lock-not-released"}, hits: outcome.Committed, locks: true},
	{Names: []string{"stale-read", "wrong-read"}, hits: outcome.Value},
	{Names: []string{"read-of-uncommitted", "wrong-read"}, hits: outcome.Value},
}

// modelEntry is an entry of a cluster's log.
type modelEntry struct {
	line   int
	change Change
	// wrong is what the nodes with the bug add.
	wrong Change
}

type modelNode struct {
	id       string
	cluster  int
	balances Change
	applied  int
	down     bool
	held     bool // its leader's messages do not arrive
}

// model draws a set, and executes it on a bank with at most one bug. Nodes fail, lag and come back, and leaders
// change, all of which is harmless.
type model struct {
	*rand.Rand
	Set       *record.Set
	rows      []string
	items     []int64
	nodes     []*modelNode
	logs      [3][]modelEntry
	leaders   [3]*modelNode
	changed   [3]bool // the leader
	midflight bool
	disturbed bool
	locks     []record.Lock

	Bug *modelBug // nil: none
	// The truth: the lines that the bug has hit, the nodes that have it, and the causes that may be named.
	Lines   []int
	Culprit []string
	names   []string
}

func NewModel(t *testing.T, seed uint64, bug *modelBug) *model {
	top, err := topology.Uniform(3, 3, 30, 10)
	if err != nil {
		t.Fatal(err)
	}
	m := &model{Rand: rand.New(rand.NewPCG(seed, 76)), Bug: bug}
	m.Set = &record.Set{Topology: top, Order: setting.Conflict, Fault: setting.Pause, Deadline: time.Second, IdleReported: true}
	m.Set.Semantics = []string{setting.Strict, setting.Lenient}[m.IntN(2)]
	for c, cluster := range top.Clusters {
		for _, n := range cluster.Nodes {
			m.nodes = append(m.nodes, &modelNode{id: n.ID, cluster: c, balances: Change{}})
			m.Set.Live = append(m.Set.Live, n.ID)
		}
		m.leaders[c] = m.nodes[3*c]
		for i := range 3 + m.Int64N(3) {
			m.items = append(m.items, int64(10*c)+1+i)
		}
	}
	if m.midflight = m.IntN(2) == 0; m.midflight {
		m.Set.Midflight = &record.Midflight{}
	}
	requests := 4 + m.IntN(14)
	first := m.IntN(requests * 2 / 3)
	for i := range requests {
		if m.IntN(4) == 0 || m.midflight && i == 0 {
			m.disturb()
		}
		m.request(bug != nil && m.Lines == nil && i >= first)
	}
	m.finish(t)
	return m
}

func (m *model) now() time.Duration { return time.Duration(len(m.rows)) * 10 * time.Millisecond }

func (m *model) members(cluster int) []*modelNode { return m.nodes[3*cluster : 3*cluster+3] }

func modelCluster(item int64) int { return int(item-1) / 10 }

func (m *model) event(kind testset.Kind, text string, nodes ...string) {
	m.rows = append(m.rows, text)
	m.Set.Events = append(m.Set.Events, record.Event{At: m.now(), Line: len(m.rows), Kind: record.EventOf(kind), Nodes: nodes})
}

// disturb fails, recovers or holds a node. Every cluster keeps a majority, except now and then in an ordinary set.
func (m *model) disturb() {
	n := m.nodes[m.IntN(len(m.nodes))]
	if m.IntN(2) == 0 && m.leaders[n.cluster] != nil {
		n = m.leaders[n.cluster]
	}
	members := m.members(n.cluster)
	away := slices.IndexFunc(members, func(o *modelNode) bool { return o.down || o.held })
	switch {
	case m.midflight && away >= 0 && members[away].held:
		m.endFaults()
	case m.midflight && away >= 0:
		members[away].down, m.disturbed = false, true
		m.event(testset.Restart, "Restart("+members[away].id+")", members[away].id)
	case m.midflight && n != m.leaders[n.cluster]:
		n.held, m.disturbed = true, true
		m.event(testset.Hold, "Hold("+m.leaders[n.cluster].id+" > "+n.id+")", m.leaders[n.cluster].id)
		hold := record.Hold{From: m.leaders[n.cluster].id, To: n.id, Start: record.Duration(m.now()), End: record.Duration(time.Hour)}
		m.Set.Midflight.Holds = append(m.Set.Midflight.Holds, hold)
	case m.midflight:
		n.down, m.disturbed = true, true
		m.event(testset.Kill, "Kill("+n.id+")", n.id)
	case away >= 0 && (n.down || m.IntN(4) > 0):
		members[away].down = false
		m.event(testset.Recover, "R("+members[away].id+")", members[away].id)
	default:
		n.down = true
		m.event(testset.Fail, "F("+n.id+")", n.id)
	}
	m.elect(n.cluster)
}

func (m *model) endFaults() {
	m.event(testset.Wait, "Wait(idle)")
	for i := range m.Set.Midflight.Holds {
		h := &m.Set.Midflight.Holds[i]
		h.End = min(h.End, record.Duration(m.now()))
	}
	for _, n := range m.nodes {
		n.held = false
	}
	m.disturbed = false
	for c := range m.leaders {
		m.elect(c)
	}
}

// elect gives a cluster with a majority a leader. Under the lenient rules a node that came back waits for the next entry.
func (m *model) elect(cluster int) {
	live := slices.DeleteFunc(slices.Clone(m.members(cluster)), func(n *modelNode) bool { return n.down })
	before := m.leaders[cluster]
	switch {
	case len(live) < 2:
		m.leaders[cluster] = nil
		return
	case before == nil || before.down:
		m.leaders[cluster], m.changed[cluster] = live[m.IntN(len(live))], true
	}
	if m.Set.Semantics == setting.Strict || m.leaders[cluster] != before {
		m.spread(cluster)
	}
}

// spread lets the nodes that their leader reaches apply its log.
func (m *model) spread(cluster int) {
	for _, n := range m.members(cluster) {
		for ; !n.down && !n.held && n.applied < len(m.logs[cluster]); n.applied++ {
			e, buggy := m.logs[cluster][n.applied], slices.Contains(m.Culprit, n.id)
			if buggy && m.Bug.stops && e.line >= m.Lines[0] {
				for _, missed := range m.logs[cluster][n.applied:] {
					m.Lines = lists.Merged(m.Lines, []int{missed.line})
				}
				break
			}
			for item, by := range e.change {
				if n.balances[item] += by; buggy {
					n.balances[item] += e.wrong[item]
				}
			}
		}
	}
}

func (m *model) request(mayHit bool) {
	from, to := m.items[m.IntN(len(m.items))], m.items[m.IntN(len(m.items))]
	isLocked := slices.ContainsFunc(m.locks, func(l record.Lock) bool { return l.Item == from || l.Item == to })
	switch {
	case from == to || isLocked:
		m.request(mayHit)
	case m.IntN(4) == 0:
		m.read(from, mayHit && m.Bug.hits == outcome.Value)
	default:
		m.transfer(from, to, 1+m.Int64N(7), mayHit)
	}
}

func (m *model) call(kind record.CallKind, text string, cluster int) *record.Call {
	m.rows = append(m.rows, text)
	c := record.Call{Kind: kind, Start: m.now(), End: m.now() + time.Millisecond, ClientID: 1, Timestamp: uint64(len(m.rows))}
	c.Batch, c.Attempts, c.Outcome, c.Command.Line = 1+len(m.Set.Events), 1, outcome.Unavailable, len(m.rows)
	if m.leaders[cluster] != nil {
		c.Node = m.leaders[cluster].id
	}
	m.Set.Calls = append(m.Set.Calls, c)
	return &m.Set.Calls[len(m.Set.Calls)-1]
}

func (m *model) read(item int64, hit bool) {
	cluster := modelCluster(item)
	c := m.call("read", fmt.Sprintf("(%d)", item), cluster)
	if m.leaders[cluster] == nil {
		return
	}
	c.Outcome, c.Value = outcome.Value, 10+m.leaders[cluster].balances[item]
	stale := hit && m.Bug.Names[0] == "stale-read"
	for _, t := range slices.Backward(m.Set.Calls) {
		by := changeOf(&t, -1, 1)[item]
		switch {
		case !hit || by == 0:
			continue
		case stale && t.Outcome == outcome.Committed:
			c.Value -= by
		case !stale && t.Outcome == outcome.Aborted:
			c.Value += by
		default:
			return
		}
		m.Lines, m.Culprit, m.names = []int{c.Command.Line}, []string{c.Node}, m.Bug.Names
		if stale && m.changed[cluster] {
			m.names = append(slices.Clip(m.names), "stale-read-after-leader-change")
		}
		return
	}
}

func (m *model) transfer(from, to, amount int64, mayHit bool) {
	own, other := modelCluster(from), modelCluster(to)
	c := m.call(map[bool]record.CallKind{true: record.IntraCall, false: record.CrossCall}[own == other], fmt.Sprintf("(%d, %d, %d)", from, to, amount), own)
	c.Command.From, c.Command.To, c.Command.Amount = from, to, amount
	switch {
	case m.leaders[own] == nil:
		return
	case 10+m.leaders[own].balances[from] < amount:
		c.Outcome = outcome.InsufficientFunds
		return
	case m.leaders[other] == nil || m.disturbed && own != other && m.IntN(4) == 0:
		c.Outcome = outcome.Aborted
	default:
		c.Outcome = outcome.Committed
	}
	sides, wrong := Change{from: 0, to: 0}, Change{}
	if c.Outcome == outcome.Committed {
		sides = changeOf(c, -1, 1)
	}
	hit := mayHit && m.Bug.hits == c.Outcome
	if hit {
		wrong = changeOf(c, m.Bug.sender, m.Bug.receiver)
		m.plant(c)
	}
	for _, cluster := range lists.Merged([]int{own}, []int{other}) {
		e := modelEntry{c.Command.Line, maps.Clone(sides), wrong}
		maps.DeleteFunc(e.change, func(item, _ int64) bool { return modelCluster(item) != cluster })
		if m.leaders[cluster] != nil {
			m.logs[cluster] = append(m.logs[cluster], e)
			m.spread(cluster)
		}
	}
	if m.disturbed && !hit && m.IntN(6) == 0 {
		c.Outcome = outcome.Unknown
	}
}

// plant lets the bug hit a transfer.
func (m *model) plant(c *record.Call) {
	own, other := modelCluster(c.Command.From), modelCluster(c.Command.To)
	if m.Bug.receiver != 0 && m.leaders[other] == nil {
		return // the receiver's cluster can change nothing
	}
	m.Lines, m.names = []int{c.Command.Line}, slices.Clip(m.Bug.Names)
	if m.Bug.locks {
		m.locks = []record.Lock{{Item: c.Command.From}}
		if m.IntN(2) == 0 {
			m.locks[0].ClientID, m.locks[0].Timestamp = c.ClientID, c.Timestamp
		}
	}
	if !m.Bug.oneNode {
		for _, n := range slices.Concat(m.members(own), m.members(other)) {
			m.Culprit = append(m.Culprit, n.id)
		}
		if m.names[0] == "acknowledged-and-lost" && slices.ContainsFunc(m.members(own), func(n *modelNode) bool { return n.held }) {
			m.names = append(m.names, "lost-by-new-leader") // a node that lacked it may come to lead
		}
		return
	}
	if m.Bug.sender == 0 {
		own = other
	}
	n := m.members(own)[m.IntN(3)]
	m.Culprit, m.names = []string{n.id}, append(m.names, "replicas-differ")
	if n.down && m.names[0] == "replica-left-out" {
		m.names = append(m.names, "no-catch-up")
	}
}

// finish ends the faults, and records what the nodes have.
func (m *model) finish(t *testing.T) {
	set := m.Set
	if m.midflight {
		m.endFaults()
		for c := range m.leaders { // no replica may lag after this
			m.transfer(int64(10*c+9), int64(10*c+10), 1, false)
		}
	}
	file, err := testset.Parse("model.csv", []byte(`1,"`+strings.Join(m.rows, "\"\n,\"")+"\"\n"))
	if err != nil {
		t.Fatal(err)
	}
	set.Set, set.Ended, set.Busy = file.Sets[0], m.now()+time.Second, m.now()
	for i := range set.Calls {
		set.Calls[i].Command = set.Set.Commands[set.Calls[i].Command.Line-1]
	}
	for c, leader := range m.leaders {
		if leader != nil {
			set.QuorumAtEnd = append(set.QuorumAtEnd, set.Topology.Clusters[c].ID)
		}
	}
	for _, n := range m.nodes {
		mayLag := set.Semantics == setting.Lenient && slices.Contains(m.rows, "R("+n.id+")")
		if (m.midflight && n.down || mayLag) && m.Bug != nil && m.Bug.oneNode && slices.Contains(m.Culprit, n.id) {
			m.blameAnswersOf(n.id)
		}
		index := uint64(n.applied)
		state := record.Node{ID: n.id, Cluster: set.Topology.Clusters[n.cluster].ID, Live: !n.down, Reachable: !n.down || !m.midflight,
			Ready: n == m.leaders[n.cluster], LastIndex: index, CommitIndex: index, AppliedIndex: index, Balances: Change{}}
		for _, call := range set.Calls {
			for _, item := range call.Command.Items() {
				if modelCluster(item) == n.cluster && state.Reachable {
					state.Balances[item] = 10 + n.balances[item]
				}
				if state.Balances[item] < 0 { // a leader has decided by wrong balances
					m.names = append(slices.Clip(m.names), "overdraft")
				}
			}
		}
		if state.Ready && m.locks != nil && modelCluster(m.locks[0].Item) == n.cluster {
			state.Locks, state.LockTable = 1, m.locks
		}
		if set.Nodes = append(set.Nodes, state); !n.down {
			set.LiveAtEnd = append(set.LiveAtEnd, n.id)
		}
	}
}

// blameAnswersOf is for a node with the bug that was killed, or may lag. Only its answers show its wrong balances.
func (m *model) blameAnswersOf(id string) {
	m.names = append(slices.Clip(m.names), "stale-read", "read-of-uncommitted", "wrong-read")
	for _, c := range m.Set.Calls {
		if c.Node == id && c.Command.Line > m.Lines[0] {
			m.Lines = append(m.Lines, c.Command.Line)
		}
	}
}

// Change is an amount by item.
type Change = map[int64]int64

// changeOf returns multiples of a transfer's amount for its sender and receiver.
func changeOf(c *record.Call, sender, receiver int64) Change {
	d := Change{c.Command.From: sender * c.Command.Amount}
	d[c.Command.To] += receiver * c.Command.Amount
	maps.DeleteFunc(d, func(_, by int64) bool { return by == 0 })
	return d
}
