package testset

import (
	"cmp"
	"slices"
	"strings"

	"paxbank/internal/topology"
)

// In F, R, P, H and in the rows of an expected file, a role such as c1.leader names the node that has it when the set
// begins. Check assumes that the first live node of each cluster leads. A run then puts in the nodes that were elected.

// rolesUnder returns the roles at the start of a set. In a cluster without one of the leaders, the first live node leads.
func (s *Set) rolesUnder(t *topology.Topology, leaders []string) *Roles {
	roles := &Roles{Live: s.Live, Leaders: make([]string, len(t.Clusters)), Successors: make([]string, len(t.Clusters))}
	if s.Live == nil {
		roles.Live = topology.IDs(t.Nodes())
	}
	for c := range t.Clusters {
		roles.Leaders[c] = cmp.Or(lineUp(&t.Clusters[c], roles.Live, leaders)...)
	}
	return roles
}

// lineUp returns the live nodes of a cluster, with its leader first.
func lineUp(cluster *topology.Cluster, live, leaders []string) []string {
	ids := slices.DeleteFunc(topology.IDs(cluster.Nodes), func(id string) bool { return !slices.Contains(live, id) })
	slices.SortStableFunc(ids, func(a, b string) int { return slices.Index(leaders, b) - slices.Index(leaders, a) })
	return ids
}

// holders returns the nodes that have a role; none if the name is no role.
func holders(name string, t *topology.Topology, roles *Roles) []string {
	selector, err := ParseSelector(name, t)
	if err != nil || selector.role == "" || roles == nil {
		return nil
	}
	return selector.Nodes(roles)
}

// ByRole reports whether a fault command names its nodes by their roles. Before a run, Node and Groups are then only assumed.
func (c Command) ByRole() bool { return c.Role }

// CommandsUnder returns the commands of a checked set as they are meant if these nodes lead at its start.
func (s *Set) CommandsUnder(t *topology.Topology, leaders []string) []Command {
	if !slices.ContainsFunc(s.Commands, Command.ByRole) {
		return s.Commands
	}
	live, elected := s.rolesUnder(t, nil).Live, map[string]string{}
	for c := range t.Clusters {
		actual := lineUp(&t.Clusters[c], live, leaders)
		for i, assumed := range lineUp(&t.Clusters[c], live, nil) {
			elected[assumed] = actual[i]
		}
	}
	commands := slices.Clone(s.Commands)
	for i := range commands {
		if commands[i].ByRole() {
			commands[i].replaceNodes(elected)
		}
	}
	return commands
}

func (c *Command) replaceNodes(by map[string]string) {
	assumed := c.Groups
	c.Node, c.Groups = by[c.Node], nil
	for _, group := range assumed {
		var ids []string
		for _, id := range group {
			ids = append(ids, cmp.Or(by[id], id))
		}
		c.Groups = append(c.Groups, ids)
	}
}

// Under returns a checked row as it is meant in a set at whose start these nodes lead.
func (e Expectation) Under(s *Set, t *topology.Topology, leaders []string) Expectation {
	if name := cmp.Or(e.role, e.Node); strings.Contains(name, ".") {
		holder := cmp.Or(holders(name, t, s.rolesUnder(t, leaders))...)
		e.Node = cmp.Or(holder, name)
	}
	return e
}

// unknownNode says why a name does not stand for one node.
func unknownNode(name string, t *topology.Topology) string {
	if selector, _ := ParseSelector(name, t); selector.role != "" {
		return name + " is not one live node at the start of a set (write a role such as c1.leader or c1.follower1)"
	}
	return "unknown node " + name + " (nodes are " + namesOfNodes(t) + ")"
}
