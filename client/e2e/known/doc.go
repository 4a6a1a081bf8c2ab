// Package known holds the figures of bench and of the table Performance against a bank whose true figures can be
// calculated. testdata/figures.txt has the scenarios. A test plays them in virtual time, and a benchmark with paxbank as
// a real process. PAXBANK=PROGRAM lets the benchmark measure another paxbank.
//
//	go test ./client/e2e/known -run '^$' -bench . -benchtime 1x
package known
