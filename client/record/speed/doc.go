// Package speed computes the throughput and the latencies of recorded sets. Tables, result files and the rows of
// expected files all take their figures from it. It is pure. [Measure] is the place to begin reading.
package speed
