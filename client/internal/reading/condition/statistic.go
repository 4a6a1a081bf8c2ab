package condition

// Latencies are the statistics of latency that can be limited: every one that a table shows.
var Latencies = []string{"mean", "p50", "p90", "p95", "p99", "p99.9", "max"}

// Failover is the check of the longest failover. It has a time, like a latency.
const Failover = "failover"

var permille = map[string]int{"p50": 500, "p90": 900, "p95": 950, "p99": 990, "p99.9": 999, "max": 1000, "mean": 1000}

// Rank returns the position, from 1, of the slowest of n sorted latencies that a statistic depends on: the nearest
// rank of a percentile, and n for the mean.
func Rank(statistic string, n int) int { return (n*permille[statistic] + 999) / 1000 }
