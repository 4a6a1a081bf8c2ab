// Package compat has only tests: of the promises in docs/internals/compatibility.md, and of make install.
//
// testdata has a run, a benchmark and a graded class as each release wrote them. testdata/record.sh
// adds those of a new release.
package compat
