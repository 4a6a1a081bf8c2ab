// Package pace decides how fast a bank is that can only be watched from outside: which sets it gets, when
// one has ended, and what their times say. It is pure; package stopwatch runs the sets.
//
// A program's time for a set is a fixed part, such as its sleeps, plus a part for each transfer. So it runs
// sets of two sizes, and the throughput is the difference of their commits over the difference of their times.
package pace
