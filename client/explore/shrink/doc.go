// Package shrink reduces a failing test set to a smaller one that still fails. It does not
// run test sets itself: the caller provides a function that reports whether a candidate
// fails.
//
//	failure, seen, ok := shrink.FailureOf(&verdict, "")    // the failure to reproduce
//	best, err := shrink.Set(set, topology, shrink.Options{Simplify: true}, fails)
//	files, err := shrink.Write("small.csv", head, best, expected, topology)
//
// The search uses delta debugging (A. Zeller and R. Hildebrandt, Simplifying and Isolating
// Failure-Inducing Input, IEEE Transactions on Software Engineering 28(2), 2002). It applies
// ddmin to the commands, including fault commands, and to the live nodes, until neither
// list gets shorter. Then it reduces amounts and item numbers. Unless the search was
// interrupted, no single command and no single live node can be removed from the result.
//
// # Files
//
//	ddmin.go      the algorithm
//	set.go        the stages of the search
//	simplify.go   reducing amounts and items
//	failure.go    comparing failures
//	write.go      the result as a test set and an expected file
package shrink
