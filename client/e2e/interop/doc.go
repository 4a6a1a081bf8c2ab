// Package interop tests the client with a bank in another language, examples/node-bank.
// The bank has correct variants, which behave differently from our own nodes and must get
// full points, and variants with a bug, which must fail with a message that names the bug.
//
// examples/node-bank/variants.csv lists the variants. For each it contains the test set and
// the sets to run, the expected exit code, the kind of the first check that fails, words
// that must appear in the message of a check that did not pass, and the name of the cause
// that must come first in every set that fails. Column when says when a row is tested: usual
// rows always, ci rows also by make e2e (INTEROP=ci), and all rows, correct variants with both
// kinds of fault, by
//
//	INTEROP=all go test -tags long ./client/e2e/interop
//
// which takes some minutes on an idle machine, and none with INTEROP=none. A run with the
// verdict unknown is repeated, because the machine may have been too slow.
//
// Give a bug a set whose commands force it to show. A set that shows it only if a message happens
// to be late fails the test now and then. BenchmarkMidflightRate measures the rows with mid-flight
// faults, which the test repeats after a miss.
//
// The test is skipped with -short, without Node.js, and if the packages of the bank are not
// installed:
//
//	npm ci --prefix examples/node-bank
package interop
