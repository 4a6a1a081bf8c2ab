package lists

import (
	"cmp"
	"slices"
)

// Filtered returns the elements that meet a condition, in a new list.
func Filtered[T any](list []T, is func(T) bool) (found []T) {
	for _, x := range list {
		if is(x) {
			found = append(found, x)
		}
	}
	return found
}

// Count returns how many elements meet a condition.
func Count[T any](list []T, is func(T) bool) (n int) {
	for _, x := range list {
		if is(x) {
			n++
		}
	}
	return n
}

// All reports whether every element meets a condition.
func All[T any](list []T, is func(T) bool) bool {
	return !slices.ContainsFunc(list, func(x T) bool { return !is(x) })
}

// Including appends a value that a list does not have yet.
func Including[T comparable](list []T, x T) []T {
	if slices.Contains(list, x) {
		return list
	}
	return append(list, x)
}

// Merged returns the union of two lists, ascending.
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

// NextCombination advances positions in lists, the first one fastest. It returns false after the last combination.
func NextCombination[T any](at []int, lists [][]T) bool {
	for i := range at {
		if at[i]++; at[i] < len(lists[i]) {
			return true
		}
		at[i] = 0
	}
	return false
}

// Lazy returns a function that computes a value on its first call.
func Lazy[T any](compute func() T) func() T {
	var value *T
	return func() T {
		if value == nil {
			value = new(compute())
		}
		return *value
	}
}
