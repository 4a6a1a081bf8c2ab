package laws

import (
	"cmp"
	"context"
	"fmt"
	"hash/crc32"
	"maps"
	"net"
	"path"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"

	"paxbank/client/nodes/running/runningtest"
	"paxbank/internal/links"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// pace says how slowly a model bank works.
type pace struct {
	election time.Duration // after the first one
	catchUp  time.Duration // for each entry that a follower has missed
	vote     time.Duration // until a coordinator gives up on the other cluster
	finish   time.Duration // until it forgets a decided transfer
	status   time.Duration // of one node, for a while after the first transfer. It applies nothing meanwhile
	stall    time.Duration // in which the second cluster commits nothing after its first transfer
	queue    time.Duration // for each request, in the order of arrival, even if its client has given up or a reset has come
	unlock   time.Duration // in which item 5 cannot send after the first transfer of its cluster. Status shows no lock
	lateLock time.Duration // a mistake: so long after its first transfer, a cluster takes a lock for good
	// staggered: calls that are sent at the same instant arrive in a fixed order, which chance decides otherwise.
	staggered bool
}

// habits are those of right banks that the reference server does not have.
type habits struct {
	replays    bool // a node that was killed has index 0, and applies its log again when a leader reaches it
	hidesIndex bool // a node that is not live reports index 0
	logsReads  bool // and resends
	// These are drawn only with the lenient rules.
	lazy   bool // a node catches up only with the next transfer
	oneWay bool // a leader needs only its own calls, since their answers arrive
	// streams: two nodes talk over one stream, which the one with the lower number opens, as in the reference server.
	streams bool
	// adapter: the nodes ask for the live list, as those behind an adapter do.
	adapter bool
	// resolves and plans: the nodes offer the optional calls Resolve and Plan.
	resolves, plans bool
	// losesPort: a node that is restarted finds its port taken, and listens at another address.
	losesPort bool
	// silentUntil is a mistake: for so long after the first transfer of c1, n2 answers no call of Status.
	silentUntil time.Duration
	// databaseHangs is a mistake: n2 never ends its answer to Database.
	databaseHangs bool
	// locking is nil for a bank in which a transfer is one step.
	locking *locking
}

// modelBank is a right bank in memory, for virtual time. It elects any node, and offers only the required calls and Move.
type modelBank struct {
	pace
	habits
	lockState
	network  runningtest.Network
	mu       sync.Mutex
	seed     uint64
	top      *topology.Topology
	links    *links.Links // nothing passes them; they only know what is cut
	cuts     []links.Fault
	nodes    map[string]*modelNode
	clusters []*modelCluster
	epoch    uint64
	log      *transcript // nil if no transcript is written
	// drops is a mistake: the change of these items by a transfer of droppedAmount is acknowledged and left out.
	drops   map[int64]bool
	results map[[2]uint64]pb.Result // by client and timestamp
	// requests has the names of the transfers that a bank with locks has got. A reset does not clear it.
	requests      map[[2]uint64]bool
	firstItemOfC2 int64
	// pausedAt is when a bank that pauses once in its life has done so.
	pausedAt time.Time
}

type modelCluster struct {
	nodes []*modelNode
	// log has the balances of the cluster's items at first, and after each entry.
	log                       []map[int64]int64
	leader, firstLeader       *modelNode
	elected, finished, queued time.Time
	firstUsed, lastVote       time.Time
	ballot                    int
	hadMajority               bool // at any instant since the reset
}

type modelNode struct {
	pb.UnimplementedBankServer
	pb.UnimplementedControlServer
	pb.UnimplementedInspectServer
	pb.UnimplementedShardsServer
	bank      *modelBank
	cluster   *modelCluster
	id        string
	server    *grpc.Server
	live      bool
	ended     bool // its process
	asleep    bool // it is lazy, and has seen no transfer since it was away
	applied   int
	appliedAt time.Time
	errors    map[int64]int64 // a mistake: what it shows too much, by item
}

// address is no TCP address, so the links look for no further ports.
func address(id string) string { return "unix:///" + id }

func startModelBank(top *topology.Topology, p pace, h habits, seed uint64, log *transcript) *modelBank {
	b := &modelBank{pace: p, habits: h, seed: seed, top: top, nodes: map[string]*modelNode{}, log: log}
	b.requests = map[[2]uint64]bool{}
	b.firstItemOfC2 = slices.Min(slices.Collect(top.Items.Of(1)))
	for _, cluster := range top.Clusters {
		c := &modelCluster{}
		for i, member := range cluster.Nodes {
			cluster.Nodes[i].Address = address(member.ID)
			n := &modelNode{bank: b, cluster: c, id: member.ID}
			n.server = grpc.NewServer(append(log.interceptors(member.ID), grpc.ChainUnaryInterceptor(n.travel))...)
			pb.RegisterBankServer(n.server, n)
			pb.RegisterControlServer(n.server, n)
			pb.RegisterInspectServer(n.server, n)
			pb.RegisterShardsServer(n.server, n)
			go n.server.Serve(b.network.Listen(n.id))
			b.nodes[n.id], c.nodes = n, append(c.nodes, n)
		}
		b.clusters = append(b.clusters, c)
	}
	b.reset(0)
	return b
}

// travel delays a call to a staggered bank by less than 10 µs, which depend only on the node and on what is asked.
func (n *modelNode) travel(ctx context.Context, q any, call *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	if !n.bank.staggered {
		return handle(ctx, q)
	}

	key := n.id + call.FullMethod
	switch q := q.(type) {
	case *pb.TransactionRequest:
		key += fmt.Sprint(q.Transfer.From, q.Transfer.To, q.Transfer.Amount)
	case *pb.ReadRequest:
		key += fmt.Sprint(q.Item)
	}
	time.Sleep(time.Duration(crc32.ChecksumIEEE([]byte(key)) % 10_000))
	return handle(ctx, q)
}

func (b *modelBank) reset(epoch uint64) {
	b.epoch, b.results = epoch, map[[2]uint64]pb.Result{}
	remembered := b.remembered
	b.lockState = newLockState()
	if b.has(staleLeaderOutlivesReset) && remembered != nil {
		b.remembered = remembered
	}
	for at, c := range b.clusters {
		initial := map[int64]int64{}
		for item := range b.top.Items.Of(at) {
			initial[item] = b.top.Balance(item)
		}
		for _, n := range c.nodes {
			left := map[int64]int64{}
			if b.has(downNodeIsNotReset) && !n.live && c.log != nil {
				for item, balance := range c.log[n.applied] {
					left[item] = balance + n.errors[item] - initial[item]
				}
			}
			n.live, n.applied, n.errors = false, 0, left
		}
		*c = modelCluster{nodes: c.nodes, queued: c.queued, log: []map[int64]int64{initial}}
	}
}

func (b *modelBank) has(mistake lockMistake) bool {
	return b.locking != nil && b.locking.mistake == mistake
}

func (b *modelBank) dial(ctx context.Context, address string) (net.Conn, error) {
	return b.network.Dial(ctx, path.Base(address))
}

func (b *modelBank) stop() {
	for _, n := range b.nodes {
		n.server.Stop()
	}
}

func (b *modelBank) Kill(id string) error {
	b.log.arrive(id, "is killed")
	defer b.enter()()
	n := b.nodes[id]
	n.live, n.ended = false, true
	if b.replays {
		n.applied = 0
	}
	return nil
}

func (b *modelBank) Restart(_ context.Context, id string) (string, error) {
	b.log.arrive(id, "is restarted")
	defer b.enter()()
	b.nodes[id].ended = false
	if b.losesPort {
		return address("other/" + id), nil
	}
	return address(id), nil
}

func (b *modelBank) Ended() map[string]string {
	defer b.enter()()
	ended := map[string]string{}
	for id, n := range b.nodes {
		if n.ended {
			ended[id] = "signal: killed"
		}
	}
	return ended
}

func (b *modelBank) Freeze(id string, frozen bool) error {
	b.log.arrive(id, fmt.Sprint("is frozen: ", frozen))
	return nil
}

// enter locks the bank, and lets it do what the time has allowed.
func (b *modelBank) enter() (leave func()) {
	b.mu.Lock()
	if b.links != nil {
		b.cuts = b.links.Faults()
	}
	for _, c := range b.clusters {
		b.elect(c)
		for _, n := range c.nodes {
			n.follow()
		}
	}
	for _, a := range b.attempts {
		b.advance(a)
	}
	b.expireLocks()
	return b.mu.Unlock
}

func (n *modelNode) follow() {
	b, c := n.bank, n.cluster
	reached := c.leader.reaches(n)
	n.asleep = b.lazy && !n.current() && (n.asleep || !reached)
	if !reached || n.asleep || n.current() || n.heldUp() {
		n.appliedAt = time.Now()
		return
	}
	for !n.current() {
		if changes := !maps.Equal(c.log[n.applied], c.log[n.applied+1]); changes {
			if time.Since(n.appliedAt) <= b.catchUp { // never at once, or the order of concurrent calls would count
				return
			}
			n.appliedAt = n.appliedAt.Add(b.catchUp)
		}
		n.applied++
	}
}

func (n *modelNode) current() bool { return n.applied == len(n.cluster.log)-1 }

// reaches reports whether a node can lead another. Either may be nil.
func (n *modelNode) reaches(other *modelNode) bool {
	if n == nil || other == nil || !n.live || !other.live {
		return false
	}
	return !slices.ContainsFunc(n.bank.cuts, func(f links.Fault) bool {
		if n.bank.streams {
			return f.From == min(n.id, other.id) && f.To == max(n.id, other.id)
		}
		return f.From == n.id && f.To == other.id || !n.bank.oneWay && f.From == other.id && f.To == n.id
	})
}

func (c *modelCluster) where(holds func(*modelNode) bool) []*modelNode {
	return slices.DeleteFunc(slices.Clone(c.nodes), func(n *modelNode) bool { return !holds(n) })
}

func (n *modelNode) canLead() bool { return len(n.cluster.where(n.reaches)) >= 2 }

// elect chooses by the seed and the log alone, so that the order of concurrent calls makes no difference.
func (b *modelBank) elect(c *modelCluster) {
	switch candidates := c.where((*modelNode).canLead); {
	case len(candidates) == 0 || c.leader != nil && !c.leader.canLead():
		c.leader, c.elected = nil, time.Now().Add(time.Millisecond)
		if len(c.log) > 1 {
			c.elected = c.elected.Add(b.election)
		}
	case c.leader == nil && !time.Now().Before(c.elected):
		c.leader = candidates[(int(b.seed)+len(c.log))%len(candidates)]
		c.leader.applied = len(c.log) - 1
		c.ballot++
		c.firstLeader = cmp.Or(c.firstLeader, c.leader)
	}
}

// heldUpFor is the number of slow answers to Status.
const heldUpFor = 5

func (n *modelNode) heldUp() bool {
	return n.id == "n3" && n.cluster.leader != n && time.Since(n.cluster.firstUsed) < heldUpFor*n.bank.status
}

// works reports whether a majority can take the next entry. The attempt wakes the nodes that are lazy.
func (b *modelBank) works(c *modelCluster) bool {
	for _, n := range c.where(c.leader.reaches) {
		n.asleep = false
	}
	current := c.where(func(n *modelNode) bool { return c.leader.reaches(n) && n.current() })
	return len(current) >= 2 && !b.isStalled(c)
}

func (b *modelBank) isStalled(c *modelCluster) bool {
	return c == b.clusters[1] && time.Since(c.firstUsed) < b.stall
}

// balances returns those after the last entry.
func (c *modelCluster) balances() map[int64]int64 { return c.log[len(c.log)-1] }

// append commits an entry, and returns its balances for the caller to change.
func (c *modelCluster) append() map[int64]int64 {
	if len(c.log) == 1 {
		c.firstUsed = time.Now()
	}
	for _, n := range c.where(c.leader.reaches) {
		if n.current() && !n.heldUp() {
			n.applied++
		}
	}
	c.log = append(c.log, maps.Clone(c.balances()))
	return c.balances()
}

func (b *modelBank) owner(item int64) *modelCluster {
	return b.clusters[slices.IndexFunc(b.clusters, func(c *modelCluster) bool {
		_, has := c.balances()[item]
		return has
	})]
}
