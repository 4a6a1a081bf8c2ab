package runner

import (
	"context"
	"slices"

	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/rpc"
	"paxbank/client/nodes/session"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// nodeControl makes the calls that configure, connect, disconnect and query the nodes.
type nodeControl struct {
	// bank has the calls that the runner shares with the commands bench and doctor.
	bank        *readiness.Bank
	connections *session.Nodes
	session     *session.Session
	nodes       *nodeStates
	proxy       *proxy

	// epoch counts the resets of the bank. Every request carries it, so that a node can refuse one from before a reset.
	epoch uint64
	// fingerprint is the nodes' hash of the topology that they were configured with. It is 0 if they need a new one.
	fingerprint uint64
	// epochIsUnused says that the nodes have been reset, and have neither been connected since nor need a new topology.
	epochIsUnused bool
	// owesReset says that the last set has ended without its reset. Configure alone may not clear a new process's files.
	owesReset bool
}

// newNodeControl returns the control of nodes that have not been configured yet.
func newNodeControl(options Options, client *session.Session, nodes *nodeStates, proxy *proxy) *nodeControl {
	c := &nodeControl{connections: options.Nodes, session: client, nodes: nodes, proxy: proxy, owesReset: options.OwesReset}
	c.bank = &readiness.Bank{
		Topology:      nodes.topology,
		Node:          options.Nodes.Control,
		TopologyFor:   c.topologyFor,
		Limits:        options.Limits,
		StatusTimeout: statusTimeout,
	}

	// A leader that turns a request away may have lost its leadership. That begins the timing of a failover.
	options.Nodes.OnUnserved = c.bank.NoteUnserved
	return c
}

// topologyFor returns the topology to send to a node. If the proxy is in use, it has the proxy's addresses for the
// peers.
func (c *nodeControl) topologyFor(id string) *topology.Topology {
	if c.proxy.inUse {
		return c.proxy.links.Topology(id)
	}
	return c.nodes.topology
}

// resetBank begins a new epoch, in which all nodes have the initial balances and are disconnected.
func (c *nodeControl) resetBank(ctx context.Context) error {
	if c.owesReset {
		c.owesReset = false
		if err := c.beginEpoch(ctx); err != nil {
			return err
		}
		if c.beginEpoch(ctx) == nil {
			return nil
		}
		c.fingerprint = 0 // a Reset that fails is held against the set that it follows, and not against this one
	}
	return c.beginEpoch(ctx)
}

// beginEpoch resets the nodes that have the topology, and configures the others.
func (c *nodeControl) beginEpoch(ctx context.Context) error {
	c.bank.Topology = c.nodes.topology
	epoch, err := c.bank.Reset(ctx, readiness.Epoch{Number: c.epoch, Fingerprint: c.fingerprint})
	if err != nil {
		return rpc.Readable(err)
	}

	c.epoch = epoch.Number
	c.fingerprint = epoch.Fingerprint
	c.closeTransferStreams()
	c.session.SetEpoch(c.epoch, c.fingerprint)
	return nil
}

// closeTransferStreams closes the long-lived gRPC streams on which transfers are sent, so that the next transfers open
// new ones. A node may drop an old stream at any time now, which would leave the outcome of a new transfer unknown.
func (c *nodeControl) closeTransferStreams() { c.connections.CloseStreams() }

// sendTopologyWithNextReset makes the next reset configure the nodes anew, because their peers' addresses have changed.
func (c *nodeControl) sendTopologyWithNextReset() {
	c.fingerprint = 0
	c.epochIsUnused = false
}

// configureAgain sends a node the topology and the present epoch. The node goes on with the balances on its disk, and
// is disconnected afterwards.
func (c *nodeControl) configureAgain(ctx context.Context, id string) error {
	const configuredBefore = true
	_, err := c.bank.Configure(ctx, id, c.epoch, configuredBefore)
	return err
}

// announceAddresses tells some nodes the present addresses of their peers. That disconnects them, so it then connects
// the live ones again.
func (c *nodeControl) announceAddresses(ctx context.Context, ids []string) error {
	return callNodes(ctx, ids, resetTimeout, func(ctx context.Context, _ int, id string) error {
		err := c.configureAgain(ctx, id)
		if err != nil || !c.nodes.live[id] {
			return err
		}
		return c.callSetLive(ctx, id, true)
	})
}

// connect calls SetLive(true) on some nodes at the same time. It does not change nodeStates: see markLive.
func (c *nodeControl) connect(ctx context.Context, ids ...string) error {
	return callNodes(ctx, ids, statusTimeout, func(ctx context.Context, _ int, id string) error {
		return c.callSetLive(ctx, id, true)
	})
}

// disconnect calls SetLive(false) on some nodes at the same time. It does not change nodeStates: see markLive.
func (c *nodeControl) disconnect(ctx context.Context, ids ...string) error {
	return callNodes(ctx, ids, statusTimeout, func(ctx context.Context, _ int, id string) error {
		return c.callSetLive(ctx, id, false)
	})
}

// callSetLive connects or disconnects one node. Before it connects a node, it lets the proxy pass the node's messages.
func (c *nodeControl) callSetLive(ctx context.Context, id string, live bool) error {
	if live {
		c.proxy.unblockMessagesOf(id)
	}
	return c.bank.SetLive(ctx, id, live)
}

// markLive notes that a node is now live or not live, and tells the session which nodes it can ask. It calls no node.
func (c *nodeControl) markLive(id string, live bool) {
	c.nodes.markLive(id, live)

	// The session keeps two lists. Transfers and ordinary reads need a node that is not cut off from its majority. A
	// read with a weaker consistency level can go to any live node.
	nodesForTransfers := c.nodes.nodesThatClientsShouldAsk()
	nodesForWeakReads := c.nodes.where(c.nodes.isLive)
	c.session.SetLive(nodesForTransfers)
	c.session.SetReachable(nodesForWeakReads)
}

// statuses asks several nodes for their status at the same time. The status of a node that does not answer is nil.
func (c *nodeControl) statuses(ctx context.Context, ids []string) []*pb.StatusReply {
	return c.bank.Statuses(ctx, ids)
}

// leaderOf returns the node that says that it leads a cluster and is ready for requests, or "" if there is none. Nodes
// that do not reach a majority are not asked.
func (c *nodeControl) leaderOf(ctx context.Context, cluster int) string {
	return c.bank.Leader(ctx, c.nodes.possibleLeaders(cluster))
}

// currentLeaders returns the leader of each cluster, with "" for a cluster that has none. It does not wait for one.
func (c *nodeControl) currentLeaders(ctx context.Context) []string {
	leaders := make([]string, len(c.nodes.topology.Clusters))
	for cluster := range leaders {
		leaders[cluster] = c.leaderOf(ctx, cluster)
	}
	return leaders
}

// firstWithoutLeader returns the first of some clusters that has no leader. found is false if all have one.
func (c *nodeControl) firstWithoutLeader(ctx context.Context, clusters []int) (cluster int, found bool) {
	position := slices.IndexFunc(clusters, func(cluster int) bool { return c.leaderOf(ctx, cluster) == "" })
	if position < 0 {
		return 0, false
	}
	return clusters[position], true
}

// allHaveLeaders reports whether each of some clusters has a leader now.
func (c *nodeControl) allHaveLeaders(ctx context.Context, clusters []int) bool {
	_, found := c.firstWithoutLeader(ctx, clusters)
	return !found
}

// storedBalances returns the balances that one node has stored for some items. The map is empty if it does not answer.
func (c *nodeControl) storedBalances(ctx context.Context, id string, items []int64) map[int64]int64 {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()

	// After an error the reply is nil, and has no items.
	reply, _ := c.connections.Inspect(id).Balance(ctx, &pb.BalanceRequest{Items: items})

	balances := map[int64]int64{}
	copyBalances(balances, reply.GetItems())
	return balances
}

// copyBalances adds the balances from a node's answer to a map from item to balance.
func copyBalances(into map[int64]int64, from []*pb.BalanceReply_Item) {
	for _, item := range from {
		into[item.GetItem()] = item.GetBalance()
	}
}

// isReadyLeader reports whether a node says that it leads its cluster and takes requests. status may be nil.
func isReadyLeader(status *pb.StatusReply) bool { return status.GetReady() }
