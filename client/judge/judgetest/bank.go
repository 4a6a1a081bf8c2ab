package judgetest

import (
	"maps"
	"slices"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// Bank executes sets without any network and records what nodes would have answered. Its
// mistakes have the names of the causes that have to be found.
type Bank struct {
	T        *testing.T
	Top      *topology.Topology
	Mistakes []string
	Fault    string // pause or kill

	nodes  map[string]*fakeNode
	logs   [][]entry // by cluster
	leader []string  // by cluster; "" without a majority
	live   map[string]bool
	locked map[int64]bool
	count  int // of committed transfers
	reads  int // of session and eventual reads
	// aborted: the transfer that is aborted without reason was.
	aborted bool
	// undone are amounts that a reader sees although they did not commit.
	undone map[int64]int64
	// old has the balances that leaders had when they took over.
	old map[string]map[int64]int64
	// places are the clusters of the items that have moved.
	places map[int64]int
}

type entry struct{ item, by int64 }

type fakeNode struct {
	balances map[int64]int64
	applied  int
}

func (b *Bank) has(mistake string) bool { return slices.Contains(b.Mistakes, mistake) }

func (b *Bank) cluster(item int64) int {
	if c, moved := b.places[item]; moved {
		return c
	}
	c, ok := b.Top.Items.Cluster(item)
	if !ok {
		b.T.Fatalf("no cluster has item %d", item)
	}
	return c
}

func (b *Bank) balance(node string, item int64) int64 {
	if v, ok := b.nodes[node].balances[item]; ok {
		return v
	}
	if b.has("wrong-initial-balance") {
		return 100
	}
	return b.Top.Balance(item)
}

func (b *Bank) quorum(c int) bool {
	n := 0
	for _, node := range b.Top.Clusters[c].Nodes {
		if b.live[node.ID] {
			n++
		}
	}
	return n > len(b.Top.Clusters[c].Nodes)/2
}

// change commits a change of one item in its cluster.
func (b *Bank) change(item, by int64) {
	c := b.cluster(item)
	b.logs[c] = append(b.logs[c], entry{item, by})
	b.catchUp(c)
}

func (b *Bank) catchUp(c int) {
	if !b.quorum(c) && !b.has("commit-without-majority") {
		return
	}
	for _, node := range b.Top.Clusters[c].Nodes {
		n := b.nodes[node.ID]
		for ; b.live[node.ID] && n.applied < len(b.logs[c]); n.applied++ {
			if e := b.logs[c][n.applied]; !b.has("replica-left-out") || node.ID != "n3" {
				n.balances[e.item] = b.balance(node.ID, e.item) + e.by
			}
		}
	}
}

// elect gives every cluster with a majority a leader: the old one, or the next live node.
func (b *Bank) elect() {
	for c, cl := range b.Top.Clusters {
		if !b.quorum(c) {
			if !b.has("commit-without-majority") || !b.live[b.leader[c]] {
				b.leader[c] = ""
			}
			continue
		}
		if b.live[b.leader[c]] {
			continue
		}
		before := b.leader[c]
		if b.has("no-new-leader") && before != "" {
			continue
		}
		for _, n := range cl.Nodes {
			if b.live[n.ID] {
				b.leader[c] = n.ID
				break
			}
		}
		if before != "" {
			b.old[b.leader[c]] = maps.Clone(b.nodes[b.leader[c]].balances)
		}
	}
}

func (b *Bank) fail(id string) {
	b.live[id] = false
}

func (b *Bank) recover(id string) {
	n := b.nodes[id]
	c := 0
	for i, cl := range b.Top.Clusters {
		if slices.ContainsFunc(cl.Nodes, func(n topology.Node) bool { return n.ID == id }) {
			c = i
		}
	}
	b.live[id] = true
	switch {
	case b.has("no-catch-up"):
		n.applied = len(b.logs[c])
	case b.has("state-lost"):
		n.balances = map[int64]int64{}
	case b.has("applied-twice-after-recovery"):
		for item, balance := range n.balances {
			n.balances[item] = 2*balance - b.Top.Balance(item)
		}
	}
}

// move moves an item with its balance.
func (b *Bank) move(c *testset.Command) outcome.Outcome {
	from := b.cluster(c.Item)
	if b.has("item-not-moved") {
		return outcome.Aborted
	}
	by := b.balance(b.leader[from], c.Item) - b.Top.Balance(c.Item)
	for _, n := range b.Top.Clusters[from].Nodes {
		if !b.has("item-in-two-clusters") {
			delete(b.nodes[n.ID].balances, c.Item)
		}
	}
	b.places[c.Item] = slices.IndexFunc(b.Top.Clusters, func(cl topology.Cluster) bool { return cl.ID == c.Cluster })
	if !b.has("balance-lost-by-move") {
		b.change(c.Item, by)
	}
	return outcome.Committed
}

// submit executes a transfer.
func (b *Bank) submit(c *testset.Command) (o outcome.Outcome, late bool) {
	for _, o := range outcome.All {
		if b.has("all-" + string(o)) {
			return o, o == outcome.Unknown
		}
	}
	own, other := b.cluster(c.From), b.cluster(c.To)
	if b.locked[c.From] || b.locked[c.To] {
		return outcome.Aborted, true
	}
	lead := b.leader[own]
	if lead == "" || !b.live[lead] {
		if b.has("credited-although-failed") && b.quorum(other) {
			b.change(c.To, c.Amount)
		}
		return outcome.Unavailable, lead != ""
	}
	balance := b.balance(lead, c.From)
	if balance < c.Amount && !b.has("overdraft") || balance == c.Amount && b.has("refuses-whole-balance") {
		return outcome.InsufficientFunds, false
	}
	if own != other {
		blocked := b.leader[other] == "" || !b.live[b.leader[other]]
		if b.has("first-node-asked") && b.leader[other] != b.Top.Clusters[other].Nodes[0].ID {
			blocked = true
		}
		if blocked {
			switch {
			case b.has("not-paid-back"):
				b.change(c.From, -c.Amount)
			case b.has("lock-not-released"):
				b.locked[c.From] = true
			case b.has("read-of-uncommitted"):
				b.undone[c.From] -= c.Amount
			}
			return outcome.Aborted, false
		}
	}
	if b.has("aborted-without-reason") && !b.aborted {
		b.aborted = true
		return outcome.Aborted, false
	}
	b.count++
	from, to := c.From, c.To
	switch {
	case b.has("swapped"):
		from, to = to, from
	case b.has("acknowledged-and-lost"):
		if b.count%3 == 0 {
			return outcome.Committed, false
		}
	case b.has("applied-twice"):
		if b.count%2 == 0 {
			b.change(from, -c.Amount)
			b.change(to, c.Amount)
		}
	}
	if !b.has("not-debited") || own == other {
		b.change(from, -c.Amount)
	}
	if !b.has("not-credited") || own == other {
		b.change(to, c.Amount)
	}
	if b.has("executed-although-failed") && b.count%2 == 0 {
		return outcome.Aborted, false
	}
	return outcome.Committed, false
}

// replica returns the node that answers a session or eventual read: the last live one.
func (b *Bank) replica(c *testset.Command) (id string) {
	for _, n := range b.Top.Clusters[b.cluster(c.Item)].Nodes {
		if b.live[n.ID] {
			id = n.ID
		}
	}
	return id
}

func (b *Bank) read(c *testset.Command) (o outcome.Outcome, value int64, late bool) {
	lead := b.leader[b.cluster(c.Item)]
	if c.Level.Local() {
		node := b.replica(c)
		switch {
		case b.has("eventual-read-refused") && lead == "":
			return outcome.Unavailable, 0, false
		case b.has("session-misses-own-transfer") && c.Level == testset.Session, b.has("outdated-replica") && c.Level == testset.Eventual,
			b.has("read-went-backwards") && c.Level == testset.Session && b.reads > 1:
			return outcome.Value, b.Top.Balance(c.Item), false
		}
		b.reads++
		return outcome.Value, b.balance(node, c.Item) + b.undone[c.Item], false
	}
	switch {
	case b.locked[c.Item]:
		return outcome.Unavailable, 0, true
	case lead == "" || !b.live[lead]:
		return outcome.Unavailable, 0, lead != ""
	case b.has("stale-read-after-leader-change") && b.old[lead] != nil:
		if v, ok := b.old[lead][c.Item]; ok {
			return outcome.Value, v, false
		}
		return outcome.Value, b.Top.Balance(c.Item), false
	}
	return outcome.Value, b.balance(lead, c.Item) + b.undone[c.Item], false
}

// run executes a set on a new bank.
func (b *Bank) Run(set *testset.Set, earlier map[int64]int64) *record.Set {
	b.nodes, b.live, b.locked, b.undone = map[string]*fakeNode{}, map[string]bool{}, map[int64]bool{}, map[int64]int64{}
	b.logs, b.leader, b.old, b.count = make([][]entry, len(b.Top.Clusters)), make([]string, len(b.Top.Clusters)), map[string]map[int64]int64{}, 0
	b.places = map[int64]int{}
	r := &record.Set{Set: *set, Topology: b.Top, Order: setting.Conflict, Fault: b.Fault, Deadline: 5 * time.Second, IdleReported: true, Live: set.Live}
	for c, cl := range b.Top.Clusters {
		for _, n := range cl.Nodes {
			b.nodes[n.ID] = &fakeNode{balances: map[int64]int64{}}
			for item, v := range earlier {
				if b.cluster(item) == c {
					b.nodes[n.ID].balances[item] = v
				}
			}
			if set.Live == nil {
				r.Live = append(r.Live, n.ID)
			}
		}
	}
	for _, id := range r.Live {
		b.live[id] = true
	}
	b.elect()
	r.Leaders = slices.Clone(b.leader)
	clock, batch := time.Second, 1
	named := map[int64]bool{}
	for i := range set.Commands {
		c := &set.Commands[i]
		clock += time.Millisecond
		if c.Marker() {
			batch++
			r.Events = append(r.Events, b.faultCommand(c, clock))
			b.elect()
			for k := range b.Top.Clusters {
				b.catchUp(k)
			}
			continue
		}
		call := record.Call{Command: *c, Batch: batch, Kind: "read", Start: clock, ClientID: 1, Timestamp: uint64(i + 1)}
		late := false
		if c.Kind == testset.Move {
			named[c.Item] = true
			call.Kind, call.Node = record.MoveCall, b.leader[b.cluster(c.Item)]
			call.Outcome = b.move(c)
		} else if c.Kind == testset.Read {
			named[c.Item] = true
			call.Outcome, call.Value, late = b.read(c)
			if call.Node = b.leader[b.cluster(c.Item)]; c.Level.Local() {
				call.Node = b.replica(c)
			}
		} else {
			named[c.From], named[c.To] = true, true
			call.Kind = record.IntraCall
			if b.cluster(c.From) != b.cluster(c.To) {
				call.Kind = record.CrossCall
			}
			call.Outcome, late = b.submit(c)
			call.Node = b.leader[b.cluster(c.From)]
		}
		call.Attempts = 1
		if clock += time.Millisecond; late {
			clock += r.Deadline
		}
		call.End = clock
		r.Calls = append(r.Calls, call)
	}
	r.Ended, r.Busy = clock, clock
	for c, cl := range b.Top.Clusters {
		if b.quorum(c) {
			r.QuorumAtEnd = append(r.QuorumAtEnd, cl.ID)
		}
		for _, n := range cl.Nodes {
			state := record.Node{ID: n.ID, Cluster: cl.ID, Live: b.live[n.ID], Reachable: true, AppliedIndex: uint64(b.nodes[n.ID].applied), Balances: maps.Clone(b.nodes[n.ID].balances)}
			for item := range named {
				if b.cluster(item) != c {
					continue
				}
				state.Balances[item] = b.balance(n.ID, item)
				if b.locked[item] {
					state.Locks++
				}
			}
			if b.live[n.ID] {
				r.LiveAtEnd = append(r.LiveAtEnd, n.ID)
			}
			r.Nodes = append(r.Nodes, state)
		}
	}
	for _, item := range slices.Sorted(maps.Keys(named)) {
		if c := b.cluster(item); b.quorum(c) {
			read := testset.Command{Kind: testset.Read, Item: item}
			a := record.AuditRead{Item: item}
			a.Outcome, a.Value, _ = b.read(&read)
			a.Node = b.leader[c]
			r.Audit = append(r.Audit, a)
		}
	}
	return r
}

func (b *Bank) faultCommand(c *testset.Command, at time.Duration) record.Event {
	e := record.Event{At: at, Line: c.Line, Kind: record.EventOf(c.Kind), Text: c.Text}
	switch c.Kind {
	case testset.Recover:
		if !b.live[c.Node] {
			e.Nodes = []string{c.Node}
			b.recover(c.Node)
		}
	case testset.Fail:
		if b.live[c.Node] {
			e.Nodes = []string{c.Node}
			b.fail(c.Node)
		}
	case testset.LeaderFail:
		for k, cl := range b.Top.Clusters {
			if id := b.leader[k]; (c.Cluster == "" || c.Cluster == cl.ID) && b.live[id] && b.quorum(k) {
				e.Nodes = append(e.Nodes, id)
				b.fail(id)
			}
		}
	}
	return e
}
