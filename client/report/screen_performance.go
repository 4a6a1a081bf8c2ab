package report

import (
	"fmt"

	"paxbank/client/check"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// wholeRun adds figures of all sets to the Performance table of one. A single timeout can fill a
// small set, whose throughput then says nothing about the bank.
func (s *Screen) wholeRun(run *record.Run) {
	var committed record.Set
	largest := &run.Sets[0]
	for i := range run.Sets {
		set := &run.Sets[i]
		if len(set.Calls) > len(largest.Calls) {
			largest = set
		}
		for k := range set.Calls {
			if c := &set.Calls[k]; c.Outcome == outcome.Committed && !c.Resolved {
				committed.Calls = append(committed.Calls, *c)
			}
		}
	}
	l := check.Latencies(&committed, "")
	tps, measured := check.Throughput(largest)
	if len(run.Sets) < 2 || l.Count == 0 || !measured {
		return
	}
	s.text("", 0, 2, fmt.Sprintf("whole run: %s, p50 %s, p99 %s", count(l.Count, "committed transfer", "committed transfers"), micros(l.P50), micros(l.P99)))
	s.text("", 0, 2, fmt.Sprintf("largest set: %s committed transactions/s (set %d, %s)", rate(tps), largest.Set.Number, count(len(largest.Calls), "transaction", "transactions")))
}
