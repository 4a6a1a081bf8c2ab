package course

import "slices"

// shape is a number of clusters and their size.
type shape struct{ clusters, nodes int }

func (s shape) bank() Bank { return Bank{Clusters: &s.clusters, NodesPerCluster: &s.nodes} }

// byContacts returns the shape whose clusters begin at the contact nodes, such as 3 × 3 for
// n1, n4, n7.
func (s *setEvidence) byContacts() (shape, bool) {
	c := s.contacts
	if len(c) < 2 || c[0] != 1 {
		return shape{}, false
	}
	step := c[1] - c[0]
	for i := 1; i < len(c); i++ {
		if c[i]-c[i-1] != step {
			return shape{}, false
		}
	}
	return shape{len(c), step}, step > 1 && s.node <= len(c)*step
}

// quorums reports whether the live nodes of the set have a majority in every cluster.
func (s *setEvidence) quorums(of shape) bool {
	live := make([]int, of.clusters)
	for _, n := range s.live {
		if c := (n - 1) / of.nodes; c < len(live) {
			live[c]++
		}
	}
	return !slices.ContainsFunc(live, func(n int) bool { return n <= of.nodes/2 })
}

// symmetric reports whether some nodes are down, and at the same positions in every cluster.
func (s *setEvidence) symmetric(of shape) bool {
	live := make([]int, of.nodes) // by position
	for _, n := range s.live {
		live[(n-1)%of.nodes]++
	}
	return slices.Contains(live, 0) && !slices.ContainsFunc(live, func(n int) bool { return n != 0 && n != of.clusters })
}

// vote returns how much the live nodes of the set speak for a shape. Majorities can fit by chance,
// and symmetry hardly does.
func (s *setEvidence) vote(of shape) int {
	switch {
	case s.live == nil || !s.quorums(of):
		return 0
	case s.symmetric(of):
		return 3
	}
	return 1
}

// shapes returns the shapes that fit sets of which one names the given node, the likeliest ones
// if there are several.
func shapes(sets []setEvidence, node int) []shape {
	votes := map[shape]int{}
	for i := range sets {
		if s, ok := sets[i].byContacts(); ok && node <= s.clusters*s.nodes {
			votes[s]++
		}
	}
	if len(votes) > 0 {
		return most(votes)
	}
	// Clusters that survive f failed nodes have 2f + 1, or 3f + 1 in courses that compare
	// protocols. The last nodes may never be live, so a larger bank comes first if far more sets have all
	// their majorities in it.
	ranked, best := []shape{{1, node}}, -1
	for total := node; total <= node+maxUnnamed; total++ {
		clear(votes)
		for clusters := 2; clusters <= total/3; clusters++ {
			nodes := total / clusters
			if s := (shape{clusters, nodes}); total%clusters == 0 && (nodes%2 == 1 || nodes%3 == 1) {
				votes[s] = 0
				for i := range sets {
					votes[s] += sets[i].vote(s)
				}
			}
		}
		if top := most(votes); top != nil && votes[top[0]] > 2*best {
			if best <= 0 {
				ranked = nil
			}
			ranked, best = append(top, ranked...), votes[top[0]]
		}
	}
	return ranked
}

// maxUnnamed is how many nodes of a bank may be missing in its test set.
const maxUnnamed = 4

// most returns the shapes with the most votes, those with many clusters first.
func most(votes map[shape]int) []shape {
	best := -1
	var all []shape
	for s, n := range votes {
		if n > best {
			best, all = n, nil
		}
		if n == best {
			all = append(all, s)
		}
	}
	slices.SortFunc(all, func(a, b shape) int { return b.clusters - a.clusters })
	return all
}
