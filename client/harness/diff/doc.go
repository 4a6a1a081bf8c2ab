// Package diff compares the results of two implementations, A and B, for the same sets. It
// classifies each difference as a bug of one or both of them, as a freedom that the protocol
// permits, or as undecidable. It is a pure function of the records and verdicts.
//
//	d := diff.Sets(diff.Side{Result: &a, Verdict: &va}, diff.Side{Result: &b, Verdict: &vb})
//	diff.Worst(d)  // Bug, Undecidable, Freedom or "" if there is no difference
//	diff.Groups(d) // the differences, grouped by cause
//
// The comparison itself does not decide which side is right. Each side has a verdict of its
// own from package judge, which includes the predictions of the oracle. If both sides make
// the same error, both have a bug, although they do not differ. If the results of both are
// allowed, the difference is a freedom: which node leads, which nodes LF fails, which of two
// conflicting transfers comes first.
//
// compare.go runs a test set on two implementations and keeps their differences in diff.json, and stored.go compares two
// stored runs. The comparison itself, in diff.go, is a function of the two records.
package diff
