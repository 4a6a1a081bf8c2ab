package expect

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/rowkind"
	"paxbank/client/input/testset"
	"paxbank/client/judge/oracle"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// This file finds the rows of an expected file about speed that no bank can meet, because the set gives nothing to
// measure. For example, a row limits the latency of reads, and the set has only transfers.

// whyNotMeasurable returns why no bank can meet a row about speed in a set, or "" if one can. predicted may be nil.
func whyNotMeasurable(set *record.Set, predicted *oracle.Expectation, row *testset.Expectation) string {
	if reason := row.Unmeasurable(); reason != "" {
		return reason
	}

	isMeasured := func(command testset.Command) bool { return mayGiveCallOfKind(set.Topology, &command, row.Target) }
	if !slices.ContainsFunc(set.Set.Commands, isMeasured) {
		return "the set has no " + rowkind.Selected(row.Target)
	}

	wantsThroughput := row.Check == testset.CheckThroughput && !row.Holds(0) // a throughput of 0 would miss the row
	maySucceed := func(command oracle.Expected) bool {
		return slices.ContainsFunc(command.Outcomes, outcome.Outcome.Succeeded)
	}
	if wantsThroughput && predicted != nil && !slices.ContainsFunc(predicted.Commands, maySucceed) {
		return "no command of the set can commit, so the throughput is 0"
	}
	return ""
}

// mayGiveCallOfKind reports whether a command may lead to a call of a kind: "read", "intra" for a transfer within a
// cluster, "cross" for a transfer between clusters, or "" for any.
func mayGiveCallOfKind(bank *topology.Topology, command *testset.Command, kind string) bool {
	switch {
	case command.Kind == testset.Read:
		return kind == "" || kind == "read"
	case kind == "read":
		return false
	case command.Kind.MovesItems():
		return true // after a move, any transfer may be of either kind
	case command.Kind != testset.Transfer:
		return false
	}

	sender, _ := bank.Items.Cluster(command.From)
	receiver, _ := bank.Items.Cluster(command.To)
	isCrossShard, wantsCrossShard := sender != receiver, kind == "cross"
	return kind == "" || isCrossShard == wantsCrossShard
}
