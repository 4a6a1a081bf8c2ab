package faults

import (
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// State says which nodes are live and which links are cut, at some point of a set.
type State struct {
	Cuts Partition

	set *testset.Set
	// switched has the nodes that a command has stopped or started, and whether they are live.
	switched map[string]bool
}

// AtStart returns the state before the first command.
func AtStart(set *testset.Set) *State { return &State{set: set, switched: map[string]bool{}} }

// Ordered returns the state that a set orders for its end.
func Ordered(set *testset.Set) *State { return OrderedBefore(set, len(set.Commands)) }

// OrderedBefore returns the state that a set orders for the command at a position.
func OrderedBefore(set *testset.Set, position int) *State {
	s := AtStart(set)
	for i := range position {
		s.Order(&set.Commands[i])
	}
	return s
}

// Order follows a command as it is written. The nodes of LF and of mid-flight commands are known only in a run, so these
// change nothing.
func (s *State) Order(c *testset.Command) { s.Apply(c, Named(c)) }

// Named returns the node that a command names, if there is one.
func Named(c *testset.Command) []string {
	if c.Node == "" {
		return nil
	}
	return []string{c.Node}
}

// Apply follows a command that has acted on some nodes. It returns those that it has stopped or started.
func (s *State) Apply(c *testset.Command, nodes []string) (switched []string) {
	s.Cuts = CutsAfter(s.Cuts, c)
	if !Does(c.Kind, Switches) {
		return nil
	}
	for _, id := range nodes {
		s.switched[id] = Does(c.Kind, Starts)
	}
	return nodes
}

// CutsAfter returns the links that do not work after a command.
func CutsAfter(cuts Partition, c *testset.Command) Partition {
	switch {
	case Does(c.Kind, Cuts):
		return cuts.With(Links(c))
	case Does(c.Kind, Heals):
		return cuts.Healed(c.Node)
	}
	return cuts
}

// Live reports whether a node is live.
func (s *State) Live(node string) bool {
	if live, switched := s.switched[node]; switched {
		return live
	}
	return s.set.StartsLive(node)
}

// View returns what the faults leave of a cluster.
func (s *State) View(cluster *topology.Cluster) View {
	return s.Cuts.Look(topology.IDs(cluster.Nodes), func(i int) bool { return s.Live(cluster.Nodes[i].ID) })
}

// HasMajority reports whether some node of a cluster can lead it.
func (s *State) HasMajority(cluster *topology.Cluster) bool { return len(s.View(cluster).Hubs) > 0 }
