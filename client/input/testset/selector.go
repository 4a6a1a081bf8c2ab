package testset

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/topology"
)

// Selector names nodes in a mid-flight command: a node, a cluster, * for all nodes, or a role:
// c1.leader, c1.followers, c1.follower2, c1.successor, c1.others.
type Selector struct {
	among    []string
	cluster  int
	role     string
	follower int // from 1
}

// Roles says who has which role, by the position of the cluster. "" is nobody.
type Roles struct {
	Leaders, Successors []string
	// Live are the nodes that can be followers.
	Live []string
}

const (
	leaderRole    = "leader"
	followersRole = "followers"
	followerRole  = "follower"
	successorRole = "successor"
	othersRole    = "others" // followers but the successor
)

func namesSuccessor(name string) bool {
	return strings.HasSuffix(strings.ToLower(name), "."+successorRole)
}

// ParseSelector resolves a name in a topology.
func ParseSelector(name string, t *topology.Topology) (Selector, error) {
	if id, ok := nodeName(name, t); ok {
		return Selector{among: []string{id}}, nil
	}
	if name == everyOther {
		return Selector{among: topology.IDs(t.Nodes())}, nil
	}
	whole, _ := clusterName(name, t)
	for c, cl := range t.Clusters {
		s := Selector{among: topology.IDs(cl.Nodes), cluster: c}
		if whole == cl.ID {
			return s, nil
		}
		dot := strings.LastIndexByte(name, '.')
		if id, _ := clusterName(name[:max(dot, 0)], t); id != cl.ID {
			continue
		}
		if s.role = strings.ToLower(name[dot+1:]); s.role == leaderRole || s.role == followersRole || s.role == successorRole || s.role == othersRole {
			return s, nil
		}
		digits, ok := strings.CutPrefix(s.role, followerRole)
		n, err := strconv.Atoi(digits)
		if !ok || err != nil {
			return s, fmt.Errorf("unknown role %s (roles are leader, followers, follower1, follower2, …, successor and others)", s.role)
		}
		if n < 1 || n >= len(cl.Nodes) {
			return s, fmt.Errorf("%s has %d followers, numbered from 1", cl.ID, len(cl.Nodes)-1)
		}
		s.role, s.follower = followerRole, n
		return s, nil
	}
	return Selector{}, fmt.Errorf("unknown node or cluster %s (nodes are %s; clusters are %s)", name, namesOfNodes(t), clusterList(t))
}

// single reports whether the selector names at most one node.
func (s *Selector) single() bool {
	return len(s.among) == 1 || s.role != "" && s.role != followersRole && s.role != othersRole
}

// ClusterOfRole returns the position of the cluster whose role the selector names, if it names one.
func (s *Selector) ClusterOfRole() (cluster int, isRole bool) { return s.cluster, s.role != "" }

// Nodes returns the selected nodes in the order of the topology; none if nobody has the role.
func (s *Selector) Nodes(r *Roles) []string {
	ids := slices.DeleteFunc(slices.Clone(s.among), func(id string) bool {
		switch s.role {
		case "":
			return false
		case leaderRole:
			return id != r.Leaders[s.cluster]
		case successorRole:
			return id != r.Successors[s.cluster]
		}
		return id == r.Leaders[s.cluster] || !slices.Contains(r.Live, id) || s.role == othersRole && id == r.Successors[s.cluster]
	})
	if s.role == followerRole {
		return ids[min(s.follower-1, len(ids)):min(s.follower, len(ids))]
	}
	return ids
}
