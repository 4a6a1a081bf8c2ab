package check

import (
	"time"

	"paxbank/client/internal/judge"
	"paxbank/client/internal/judge/speed"
	"paxbank/client/oracle"
	"paxbank/client/record"
	"paxbank/client/testset"
)

type (
	// Verdict of a check, a set or a run.
	Verdict = judge.Verdict
	// Check is the result of one check. Its fields are those of summary.json (docs/reference/run-formats.md).
	Check = judge.Check
	// NodeBalance is a wrong balance on one node.
	NodeBalance = judge.NodeBalance
	// SetVerdict is the verdict of one set, with its points, checks and causes.
	SetVerdict = judge.SetVerdict
	// Cause is one mistake that explains checks of a set.
	Cause = judge.Cause
	// Gap is something that a verdict does not cover.
	Gap = judge.Gap
	// RunVerdict is the verdict of a run.
	RunVerdict = judge.RunVerdict
	// Carry follows a console's bank whose balances are kept from set to set.
	Carry = judge.Carry
	// Latency summarises latencies, in microseconds.
	Latency = speed.Latency
)

// The verdicts.
const (
	Pass    = judge.Pass
	Fail    = judge.Fail
	Unknown = judge.Unknown
)

// Where a check comes from.
const (
	SourceOracle    = judge.SourceOracle
	SourceExpected  = judge.SourceExpected
	SourceInvariant = judge.SourceInvariant
)

// Names of checks.
const (
	CheckProgress  = judge.CheckProgress
	CheckRules     = judge.CheckRules
	CheckSituation = judge.CheckSituation
	CheckWitness   = judge.CheckWitness
)

// The field Actual of a CheckWitness that did not pass.
const (
	ReplicasDiffer  = judge.ReplicasDiffer
	Unsettled       = judge.Unsettled
	WithoutMajority = judge.WithoutMajority
	WithoutReason   = judge.WithoutReason
	WrongAnswer     = judge.WrongAnswer
	WrongBalances   = judge.WrongBalances
	WrongLag        = judge.WrongLag
	WrongTotal      = judge.WrongTotal
)

// The rules of moving items.
const (
	RuleEven     = judge.RuleEven
	RuleMoves    = judge.RuleMoves
	RuleOneOwner = judge.RuleOneOwner
	RulePlan     = judge.RulePlan
	RuleShards   = judge.RuleShards
	RuleWorth    = judge.RuleWorth
)

// HistoryBudget has no effect.
//
// Deprecated: searches are limited in steps, so that a verdict does not depend on the machine.
const HistoryBudget = 10 * time.Second

// Set checks one set: the invariants, the predictions of the oracle, and the rows of the expected
// file for this set. It does not modify the set.
func Set(set *record.Set, expected []testset.Expectation) SetVerdict { return judge.Set(set, expected) }

// Quick is Set without the search for a serial order, which can take long.
//
// Deprecated: use [Set].
func Quick(set *record.Set, expected []testset.Expectation) SetVerdict {
	return judge.Quick(set, expected)
}

// Combine combines the verdicts of sets into that of the run. A run without sets is unknown.
func Combine(sets []SetVerdict) RunVerdict { return judge.Combine(sets) }

// Total is Combine for a run, with the sets that it did not get to.
func Total(run *record.Run, sets []SetVerdict) RunVerdict { return judge.Total(run, sets) }

// Predict returns the prediction that Set compares a set with, or nil if there is none.
//
// Deprecated: use [oracle.Expect].
func Predict(set *record.Set) *oracle.Expectation { return judge.Predict(set) }

// Prepared returns the prepare entries in the log of a node that are neither committed nor aborted.
//
// Deprecated: use the Log of the node, or the checks of [Set].
func Prepared(n *record.Node) []record.LogRow { return judge.Prepared(n) }

// Printed returns how many of the balances that a console showed are right, and how many are not.
//
// Deprecated: use [Set], whose checks have the result.
func Printed(set *record.Set) (right, wrong int) { return judge.CountPrintedBalances(set) }

// MayStillPass reports whether transfers that are under way could still make a console's balances right.
//
// Deprecated: use [Set], whose checks have the result.
func MayStillPass(set *record.Set) bool { return judge.MayStillPass(set) }

// LeftOut returns the positions of the transfers that the witness of a console's set does not commit.
//
// Deprecated: use [Set], whose checks have the result.
func LeftOut(set *record.Set) (commands []int) { return judge.LeftOut(set) }

// Choose finds a subset of effects, each a change by item, that adds up to lack for every
// item. It gives up after most steps.
//
// Deprecated: use [Set], whose checks have the result.
func Choose(effects []map[int64]int64, lack map[int64]int64, most int) (chosen []bool, ok bool) {
	return judge.Choose(effects, lack, most)
}

// Latencies summarises the calls of one kind ("intra", "cross" or "read"), or of all kinds ("").
// Calls without an answer are the slowest.
//
// Deprecated: use the Performance of report.Summarize.
func Latencies(set *record.Set, kind string) Latency { return speed.Latencies(set, kind) }

// HistogramLatency computes the same statistics from the histogram of a node.
//
// Deprecated: use the Performance of report.Summarize.
func HistogramLatency(h *record.Histogram) Latency { return speed.HistogramLatency(h) }

// Throughput returns the committed transactions per second, over the time with any command
// in flight. It returns false if there was none.
//
// Deprecated: use the Performance of report.Summarize.
func Throughput(set *record.Set) (tps float64, ok bool) { return speed.Throughput(set) }
