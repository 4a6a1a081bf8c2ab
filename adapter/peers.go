package adapter

import (
	"net"

	"paxbank/internal/links"
	"paxbank/internal/ports"
	"paxbank/internal/topology"
)

// peerOffset is the distance between the port of a node's contract and the one at which the others
// reach it. It is the same for all nodes, by which the client finds it.
const peerOffset = 500

// others stands for all nodes that connect to this one.
const others = "others"

// peers relays between the author's node and the other nodes.
type peers struct {
	*links.Links
	self  string
	nodes []string
}

// ownPorts returns the ports that this node may use besides that of its contract. A sandbox may
// forbid all others. They are odd, since the even ones may belong to a node that is being restarted.
func (a *adapter) ownPorts() ports.Range {
	port, _ := ports.Of(a.listen) // newAdapter has checked it
	return ports.Range{First: port + 1, Last: port + ports.Above, Step: 2}
}

// connect opens the relays to the other nodes of a bank, in place of those of an earlier one.
func (a *adapter) connect(c *Config, addresses map[string]string) (err error) {
	if a.peers != nil {
		_ = a.peers.Close() // only its connections count
		if a.in, err = ports.ListenAt(ports.Add(a.listen, peerOffset)); err != nil {
			return err
		}
	}
	p := &peers{self: a.id}
	// The address of the author's node follows when it is started.
	nodes := []topology.Node{{ID: a.id, Address: "127.0.0.1:0"}, {ID: others, Address: "127.0.0.1:0"}}
	for _, peer := range c.Peers {
		p.nodes = append(p.nodes, peer.ID)
		nodes = append(nodes, topology.Node{ID: peer.ID, Address: ports.Add(addresses[peer.ID], peerOffset)})
	}
	p.Links, err = links.New(&topology.Topology{Clusters: []topology.Cluster{{ID: "all", Nodes: nodes}}}, links.Options{
		// Many projects have no timeouts: in their course, a call of a node that is down fails.
		Reset: true,
		Only:  func(from, to string) bool { return from == a.id && to != others || from == others && to == a.id },
		Listen: func(from, _ string) (net.Listener, error) {
			if from == others {
				return a.in, nil
			}
			return a.ownPorts().Listen()
		},
	})
	if err == nil {
		a.peers = p
	}
	return err
}

// newPort returns where the author's node is to listen. Each start gets a port that was free a moment
// ago, and another one than the last start, whose connections may still linger on it.
func (a *adapter) newPort() (string, error) {
	p, err := a.ownPorts().Reserve()
	if err != nil {
		return "", err
	}
	if a.port != nil {
		a.port.Release()
	}
	a.port = p
	a.peers.Moved(a.id, p.Address())
	return p.Address(), nil
}

// moved tells where the other nodes are now.
func (p *peers) moved(addresses map[string]string) {
	for _, id := range p.nodes {
		p.Moved(id, ports.Add(addresses[id], peerOffset))
	}
}

// setOpen cuts all relays, or opens them again.
func (p *peers) setOpen(open bool) {
	const reason = "not live"
	if open {
		p.Heal(reason)
		return
	}
	if len(p.Faults()) > 0 {
		return
	}
	p.Cut(others, p.self, reason)
	for _, id := range p.nodes {
		p.Cut(p.self, id, reason)
	}
}
