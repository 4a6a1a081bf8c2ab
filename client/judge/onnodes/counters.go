package onnodes

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// A node may count its own answers and measure its own latencies, and report them through the call Inspect.Performance.
// This file checks these figures for plausibility. For example, if the client has received 10 commits, the nodes
// together must count at least 10. A mismatch gives a remark, which is a finding that is shown but passes.

// checkPerformanceCounters compares the counters that nodes report (Inspect.Performance) with what the client has sent
// and received. The counters are not graded, so a wrong one is only a remark, for readers who want to use its figures.
func checkPerformanceCounters(ev *Evidence) (remarks []finding.Finding) {
	nodes := slices.Concat(ev.Index.NodesOfCluster...)
	if !countersMustMatch(ev.Set, nodes) {
		return nil
	}

	for _, answer := range []outcome.Outcome{outcome.Committed, outcome.InsufficientFunds, outcome.Aborted} {
		remarks = append(remarks, checkCountOfAnswers(ev.Set, nodes, answer)...)
	}

	var slowest, longestLock record.Duration
	for _, node := range nodes {
		slowest = max(slowest, node.Counters.Slowest)
		longestLock = max(longestLock, node.Counters.LockHeld)
	}
	remarks = append(remarks, checkLongestTime(ev.Set, "latency", time.Duration(slowest))...)
	return append(remarks, checkLongestTime(ev.Set, "lock hold", time.Duration(longestLock))...)
}

// countersMustMatch reports whether the counters of the nodes can be compared with the calls of this set. That needs a
// new bank that keeps counters, and a run in which nothing can have reset them.
func countersMustMatch(set *record.Set, nodes []*record.Node) bool {
	wasReset := set.StartBalances == nil
	ranSmoothly := len(set.Crashed) == 0 && len(set.Problems) == 0

	// A node may restart its counters after a fault, and it may or may not count a move as a transaction.
	hasFaultsOrMoves := slices.ContainsFunc(set.Set.Commands, func(c testset.Command) bool {
		isFaultOrBarrier, isMidflight := c.Marker(), c.Step != nil
		return isFaultOrBarrier || isMidflight || c.Kind == testset.Move
	})
	allReport := lists.All(nodes, func(node *record.Node) bool { return node.Counters != nil && node.Complete() })
	if !wasReset || !ranSmoothly || hasFaultsOrMoves || !allReport {
		return false
	}

	// If all counters are 0, the bank does not keep any.
	return slices.ContainsFunc(nodes, func(node *record.Node) bool {
		counters := node.Counters
		return max(counters.Committed, counters.InsufficientFunds, counters.Aborted, counters.Reads) > 0
	})
}

// checkCountOfAnswers returns a remark if the nodes count too few or too many answers with an outcome. They may count
// more than the client has received, because an answer can be lost and requested again. They may not count more than
// the client has sent.
func checkCountOfAnswers(set *record.Set, nodes []*record.Node, answer outcome.Outcome) []finding.Finding {
	var counted uint64
	var byNode []string
	for _, node := range nodes {
		if count := countOf(node.Counters, answer); count > 0 {
			counted += count
			byNode = append(byNode, fmt.Sprintf("%s: %d", node.ID, count))
		}
	}

	f := finding.Remark(kindCounters).Got("%d", counted).Titled("performance %s", answer)
	f.Explain("the nodes together count %d answers %s (Performance), but the client ", counted, answer)

	switch received, sent, sentIsExact := clientCounts(set, answer); {
	case counted < received:
		f = f.Want(">=%d", received)
		f.Add("received %d", received)
	case sentIsExact && counted > sent:
		f = f.Want("<=%d", sent)
		f.Add("sent at most %d requests that can have this outcome", sent)
	default:
		return nil
	}

	f.Add(": the counters are wrong")
	if len(byNode) > 0 {
		f.Add("; %s", strings.Join(byNode, ", "))
	}
	return []finding.Finding{f}
}

// countOf returns a node's counter for Committed, InsufficientFunds or Aborted.
func countOf(counters *record.Counters, answer outcome.Outcome) uint64 {
	switch answer {
	case outcome.Committed:
		return counters.Committed
	case outcome.InsufficientFunds:
		return counters.InsufficientFunds
	}
	return counters.Aborted
}

// clientCounts returns how many answers with an outcome the client has received, and how many requests it has sent
// that can have had this outcome. sentIsExact is false if it may have sent more than the record shows.
func clientCounts(set *record.Set, answer outcome.Outcome) (received, sent uint64, sentIsExact bool) {
	sentIsExact = true
	for i := range set.Calls {
		call := &set.Calls[i]
		if answeredLate := call.Resolved || !call.Outcome.Definite(); answeredLate {
			sentIsExact = false
			continue
		}

		if call.Outcome == answer {
			received++
		}
		// An aborted transfer may be sent again, and then end with another outcome.
		mayHaveBeenAborted := answer == outcome.Aborted && call.Kind != record.ReadCall
		if call.Outcome == answer || mayHaveBeenAborted {
			sent += uint64(max(call.Attempts, 1))
		}
	}
	return received, sent, sentIsExact
}

// clockSlack is how far the clocks of a node and of the client may drift apart in a set, besides a tenth of its
// duration.
const clockSlack = 100 * time.Millisecond

// checkLongestTime returns a remark if the longest time that a node reports for something is longer than the whole set.
func checkLongestTime(set *record.Set, what string, longest time.Duration) []finding.Finding {
	duration := set.Ended - set.Started
	longestPlausible := duration + duration/10 + clockSlack
	if duration <= 0 || longest <= longestPlausible {
		return nil
	}

	rounded := duration.Round(time.Millisecond)
	f := finding.Remark(kindCounters).Want("<=%s", rounded).Got("%s", longest).Titled("performance %s", what)
	f.Explain("a node reports a maximum %s of %s (Performance), but the whole set, reset included, took %s",
		what, longest, rounded)
	return []finding.Finding{f}
}
