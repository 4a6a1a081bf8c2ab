package testset

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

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

// NodeNamed returns the node that has a role in a set at whose start these nodes lead. Any other name stays as it is.
func (s *Set) NodeNamed(name string, t *topology.Topology, leaders []string) string {
	if !strings.Contains(name, ".") {
		return name
	}
	holder := cmp.Or(holders(name, t, s.rolesUnder(t, leaders))...)
	return cmp.Or(holder, name)
}

// RoleOf is the inverse of NodeNamed. A node that is not live at the start has no role, and keeps its name.
func (s *Set) RoleOf(node string, t *topology.Topology, leaders []string) string {
	_, c, _ := t.Lookup(node)
	cluster := &t.Clusters[c]
	switch place := slices.Index(lineUp(cluster, s.rolesUnder(t, leaders).Live, leaders), node); place {
	case -1:
		return node
	case 0:
		return cluster.ID + "." + leaderRole
	default:
		return cluster.ID + "." + followerRole + strconv.Itoa(place)
	}
}

// maxElections bounds the combinations of leaders. It is enough for three clusters of five nodes.
const maxElections = 125

// Elections returns the choices of first leaders that can make a difference to a set, beginning with the first live nodes.
// If the combinations are too many, each node still leads in one.
func (s *Set) Elections(t *topology.Topology) [][]string {
	assumed := s.rolesUnder(t, nil)
	elections := [][]string{assumed.Leaders}
	for c := range t.Clusters {
		cluster := &t.Clusters[c]
		live := lineUp(cluster, assumed.Live, nil)
		dependsOnLeader := func(c Command) bool {
			return (c.ByRole() || c.Kind == LeaderFail || c.Kind == Partition) && c.Touches(cluster)
		}
		if len(live) <= len(cluster.Nodes)/2 || !slices.ContainsFunc(s.Commands, dependsOnLeader) {
			continue
		}
		combined := elections
		if len(elections)*len(live) > maxElections {
			combined = elections[:1]
		}
		for _, others := range combined {
			for _, id := range live[1:] {
				leaders := slices.Clone(others)
				leaders[c] = id
				elections = append(elections, leaders)
			}
		}
	}
	return elections
}

// Touches reports whether a fault command acts on a node of a cluster.
func (c Command) Touches(cluster *topology.Cluster) bool {
	named := append(slices.Concat(c.Groups...), c.Node)
	isNamed := func(n topology.Node) bool { return slices.Contains(named, n.ID) }
	return c.Kind == LeaderFail && c.Concerns(cluster.ID) || slices.ContainsFunc(cluster.Nodes, isNamed)
}

// CommandsUnder returns the commands of a checked set as they are meant if these nodes lead at its start.
func (s *Set) CommandsUnder(t *topology.Topology, leaders []string) []Command {
	return s.Reelected(t, nil, leaders)
}

// Reelected is CommandsUnder for a set whose commands are already those under some leaders.
func (s *Set) Reelected(t *topology.Topology, before, leaders []string) []Command {
	if !slices.ContainsFunc(s.Commands, Command.ByRole) {
		return s.Commands
	}
	live, elected := s.rolesUnder(t, nil).Live, map[string]string{}
	for c := range t.Clusters {
		actual := lineUp(&t.Clusters[c], live, leaders)
		for i, assumed := range lineUp(&t.Clusters[c], live, before) {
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
		e.role, e.Node = name, s.NodeNamed(name, t, leaders)
	}
	if e.TargetNth > 0 && e.TargetLine == 0 {
		e.findNth(s)
	}
	return e
}

// roleWithoutCluster matches guesses such as leader, Leader1 and c1_leader.
var roleWithoutCluster = regexp.MustCompile(`^(?i:[^.]*(?:leader|follower|primary)[^.]*)$`)

// unknownNode says why a name does not stand for one node.
func unknownNode(name string, t *topology.Topology) string {
	if selector, _ := ParseSelector(name, t); selector.role != "" {
		return name + " is not one live node at the start of a set (write a role such as c1.leader or c1.follower1)"
	}
	if roleWithoutCluster.MatchString(name) {
		return fmt.Sprintf("unknown node %s (name the cluster and the role, as in %[2]s.leader or %[2]s.follower1)", name, t.Clusters[0].ID)
	}
	return "unknown node " + name + " (nodes are " + namesOfNodes(t) + ")"
}
