package launch

import (
	"fmt"
	"maps"
	"slices"
)

// DirectConnection names two nodes that have a TCP connection to each other, or returns "". Unlike Elsewhere, it
// reports only what it has seen, so a node's connections to its own helpers or to a database do not count.
func (f *Processes) DirectConnection() string { return directConnection(f.socketsByNode()) }

func directConnection(byNode map[string][]openSocket) string {
	owners := map[openSocket]string{}
	for _, id := range slices.Sorted(maps.Keys(byNode)) {
		for _, s := range byNode[id] {
			other := owners[openSocket{protocol: "tcp", port: s.peer, peer: s.port}]
			if other != "" && other != id {
				return fmt.Sprintf("nodes %s and %s have a direct connection", other, id)
			}
			owners[s] = id
		}
	}
	return ""
}

// FurtherPorts returns the TCP ports on which the nodes are seen to listen, other than those that they were given.
func (f *Processes) FurtherPorts() (further []int) {
	byNode := f.socketsByNode()
	for _, n := range f.Topology().Nodes() {
		further = append(further, furtherPorts(byNode[n.ID], n.Address)...)
	}
	return further
}

// socketsByNode returns the sockets of the running nodes and their children, as far as the system tells.
func (f *Processes) socketsByNode() map[string][]openSocket {
	children, _ := childrenOf()
	f.mu.Lock()
	defer f.mu.Unlock()
	byNode, tables := map[string][]openSocket{}, socketTables{}
	for id, n := range f.nodes {
		if !hasEnded(n.process) {
			byNode[id], _, _ = tables.of(family(children, n.process.pid()))
		}
	}
	return byNode
}
