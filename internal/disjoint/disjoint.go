// Package disjoint groups items by union-find.
package disjoint

// Sets maps an item to its parent. An item without one is the root of its set.
type Sets map[int64]int64

// Find returns the root of an item's set.
func (s Sets) Find(item int64) int64 {
	parent, ok := s[item]
	if !ok {
		return item
	}
	root := s.Find(parent)
	s[item] = root
	return root
}

// Union joins the sets of two items. The root of the second stays.
func (s Sets) Union(a, b int64) {
	if a, b = s.Find(a), s.Find(b); a != b {
		s[a] = b
	}
}
