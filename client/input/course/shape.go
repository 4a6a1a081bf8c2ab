package course

import "slices"

// shape is a number of clusters and their size.
type shape struct{ clusters, nodes int }

func (s shape) bank() Bank { return Bank{Clusters: &s.clusters, NodesPerCluster: &s.nodes} }

// usualSizes are those of clusters that survive f failed nodes: 2f + 1, or 3f + 1 in courses that compare protocols.
var usualSizes = []int{3, 4, 5, 7}

// fits reports whether a set has a contact node for each cluster or, without such a list, a live majority in each.
func (s *setEvidence) fits(of shape) bool {
	if len(s.contacts) > 1 {
		return len(s.contacts) == of.clusters
	}

	live, majorities := map[int]int{}, 0 // live is by cluster
	for _, n := range s.live {
		cluster := (n - 1) / of.nodes
		live[cluster]++
		if cluster < of.clusters && live[cluster] == of.nodes/2+1 {
			majorities++
		}
	}
	return majorities == of.clusters
}

// shapes returns the smallest bank of each usual cluster size that has a node. It prefers those that some set fits,
// and among these the ones that end at that node.
func shapes(sets []setEvidence, node int) (all []shape) {
	for _, size := range usualSizes {
		all = append(all, shape{(node-1)/size + 1, size})
	}
	all = preferring(all, func(of shape) bool {
		return slices.ContainsFunc(sets, func(s setEvidence) bool { return s.fits(of) })
	})
	return preferring(all, func(of shape) bool { return of.clusters*of.nodes == node })
}

// preferring returns the shapes that are good, or all if none is.
func preferring(all []shape, isGood func(shape) bool) []shape {
	if !slices.ContainsFunc(all, isGood) {
		return all
	}
	return slices.DeleteFunc(all, func(s shape) bool { return !isGood(s) })
}
