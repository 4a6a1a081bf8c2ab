package shrink

import "slices"

// Minimise is the algorithm ddmin. It returns a sublist of items, in the same order,
// that fails and from which no single item can be removed. It assumes that items fails
// and that the empty list does not, without calling fails for them.
//
// fails may keep its argument but must not modify it. An error of fails ends the search;
// Minimise returns it with the shortest failing list so far.
func Minimise[T any](items []T, fails func([]T) (bool, error)) ([]T, error) {
	for n := 2; len(items) >= 2; {
		next, granularity, err := reduce(items, n, fails)
		switch {
		case err != nil:
			return items, err
		case next != nil:
			items, n = next, granularity
		case n >= len(items):
			return items, nil
		default:
			n = min(2*n, len(items))
		}
	}
	return items, nil
}

// reduce tries each of the n parts of items, then the rest without each part. It returns
// the first list that fails and the number of parts to divide it into, or nil if none
// fails.
func reduce[T any](items []T, n int, fails func([]T) (bool, error)) ([]T, int, error) {
	part := func(i int) (from, to int) { return i * len(items) / n, (i + 1) * len(items) / n }
	for i := range n {
		from, to := part(i)
		only := slices.Clone(items[from:to])
		if failed, err := fails(only); failed || err != nil {
			return only, 2, err
		}
	}
	if n == 2 {
		return nil, 0, nil // with two parts, the rest is the other part
	}
	for i := range n {
		from, to := part(i)
		rest := slices.Delete(slices.Clone(items), from, to)
		if failed, err := fails(rest); failed || err != nil {
			return rest, max(n-1, 2), err
		}
	}
	return nil, 0, nil
}
