package witness

// positionsIn returns the position of each element in a list without duplicates.
func positionsIn[T comparable](list []T) map[T]int {
	positions := make(map[T]int, len(list))
	for i, element := range list {
		positions[element] = i
	}
	return positions
}

// disjointSets is a union-find structure over the numbers from 0. It has the parent of each number.
type disjointSets []int

// newDisjointSets returns the numbers from 0 to n-1, each in a set of its own.
func newDisjointSets(n int) disjointSets {
	parents := make(disjointSets, n)
	for i := range parents {
		parents[i] = i
	}
	return parents
}

// find returns the number that represents the set of i.
func (parents disjointSets) find(i int) int {
	for parents[i] != i {
		parents[i] = parents[parents[i]] // halve the path for later calls
		i = parents[i]
	}
	return i
}

// union joins the sets of two numbers, and reports whether they were different sets.
func (parents disjointSets) union(a, b int) bool {
	rootA, rootB := parents.find(a), parents.find(b)
	parents[rootA] = rootB
	return rootA != rootB
}

// abs returns the absolute value of a number.
func abs(n int64) int64 { return max(n, -n) }
