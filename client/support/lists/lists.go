package lists

import (
	"cmp"
	"slices"
)

// Filtered returns the elements that meet a condition, in a new list.
func Filtered[T any](list []T, meets func(T) bool) (found []T) {
	for _, x := range list {
		if meets(x) {
			found = append(found, x)
		}
	}
	return found
}

// Count returns how many elements meet a condition.
func Count[T any](list []T, meets func(T) bool) (n int) {
	for _, x := range list {
		if meets(x) {
			n++
		}
	}
	return n
}

// All reports whether every element meets a condition.
func All[T any](list []T, meets func(T) bool) bool {
	return !slices.ContainsFunc(list, func(x T) bool { return !meets(x) })
}

// Including returns the list with x appended, unless the list has x already.
func Including[T comparable](list []T, x T) []T {
	if slices.Contains(list, x) {
		return list
	}
	return append(list, x)
}

// Merged returns the union of two lists, ascending and without duplicates. The list a must be ascending. It may be
// extended in place.
func Merged[T cmp.Ordered](a, b []T) []T {
	if len(a) > 0 && len(b) == 1 && b[0] > a[len(a)-1] {
		return append(a, b[0]) // the usual case, without a copy
	}
	out := slices.Concat(a, b)
	slices.Sort(out)
	return slices.Compact(out)
}

// Intersection returns the elements of a that b has too.
func Intersection[T comparable](a, b []T) []T {
	inB := make(map[T]bool, len(b))
	for _, x := range b {
		inB[x] = true
	}
	return slices.DeleteFunc(slices.Clone(a), func(x T) bool { return !inB[x] })
}

// NextCombination steps through all ways to pick one element from each list. at[i] is the position picked in lists[i].
// For two lists of two elements, at goes [0 0], [1 0], [0 1], [1 1]. The result is false after the last combination.
func NextCombination[T any](at []int, lists [][]T) bool {
	for i := range at {
		at[i]++
		if at[i] < len(lists[i]) {
			return true
		}
		at[i] = 0
	}
	return false
}

// Lazy returns a function that computes a value on its first call, and returns that value from then on.
func Lazy[T any](compute func() T) func() T {
	var value *T
	return func() T {
		if value == nil {
			value = new(compute())
		}
		return *value
	}
}

// First returns the first n elements of a list, or the whole list if it is shorter.
func First[T any](list []T, n int) []T { return list[:min(len(list), n)] }

// Map returns the results of a function for the elements of a list, in their order.
func Map[T, R any](list []T, convert func(T) R) (results []R) {
	for _, element := range list {
		results = append(results, convert(element))
	}
	return results
}

// GroupBy groups the elements of a list that have the same key. The groups are in the order of their first elements.
func GroupBy[T any, K comparable](list []T, keyOf func(T) K) (groups [][]T) {
	positionOf := map[K]int{}
	for _, element := range list {
		key := keyOf(element)
		if _, known := positionOf[key]; !known {
			positionOf[key] = len(groups)
			groups = append(groups, nil)
		}
		groups[positionOf[key]] = append(groups[positionOf[key]], element)
	}
	return groups
}
