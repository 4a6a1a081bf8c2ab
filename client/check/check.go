package check

import (
	"time"

	"paxbank/client/internal/judge"
	"paxbank/client/internal/judge/examine"
	"paxbank/client/internal/judge/gap"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/judge/speed"
	"paxbank/client/oracle"
	"paxbank/client/record"
	"paxbank/client/testset"
)

type (
	// Verdict of a check, a set or a run.
	Verdict = result.Verdict
	// Check is the result of one check. Its fields are those of summary.json (docs/reference/run-formats.md).
	Check = result.Check
	// NodeBalance is a wrong balance on one node.
	NodeBalance = result.NodeBalance
	// SetVerdict is the verdict of one set, with its points, checks and causes.
	SetVerdict = result.SetVerdict
	// Cause is one mistake that explains checks of a set.
	Cause = result.Cause
	// Gap is something that a verdict does not cover.
	Gap = gap.Gap
	// RunVerdict is the verdict of a run.
	RunVerdict = result.RunVerdict
	// Carry follows a console's bank whose balances are kept from set to set.
	Carry = onconsole.Carry
	// Latency summarises latencies, in microseconds.
	Latency = speed.Latency
)

// The verdicts.
const (
	Pass    = result.Pass
	Fail    = result.Fail
	Unknown = result.Unknown
)

// Where a check comes from.
const (
	SourceOracle    = result.SourceOracle
	SourceExpected  = result.SourceExpected
	SourceInvariant = result.SourceInvariant
)

// Names of checks.
const (
	CheckProgress  = result.CheckProgress
	CheckRules     = result.CheckRules
	CheckSituation = result.CheckSituation
	CheckWitness   = result.CheckWitness
)

// The field Actual of a CheckWitness that did not pass.
const (
	ReplicasDiffer  = onboth.ReplicasDiffer
	Unsettled       = onboth.Unsettled
	WithoutMajority = onboth.WithoutMajority
	WithoutReason   = onboth.WithoutReason
	WrongAnswer     = onboth.WrongAnswer
	WrongBalances   = onboth.WrongBalances
	WrongLag        = onboth.WrongLag
	WrongTotal      = onboth.WrongTotal
)

// The rules of moving items.
const (
	RuleEven     = sentence.RuleEven
	RuleMoves    = sentence.RuleMoves
	RuleOneOwner = sentence.RuleOneOwner
	RulePlan     = sentence.RulePlan
	RuleShards   = sentence.RuleShards
	RuleWorth    = sentence.RuleWorth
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
func Predict(set *record.Set) *oracle.Expectation { return examine.Predict(set) }

// Prepared returns the prepare entries in the log of a node that are neither committed nor aborted.
//
// Deprecated: use the Log of the node, or the checks of [Set].
func Prepared(n *record.Node) []record.LogRow { return onnodes.PreparedEntries(n) }

// Printed returns how many of the balances that a console showed are right, and how many are not.
//
// Deprecated: use [Set], whose checks have the result.
func Printed(set *record.Set) (right, wrong int) { return onconsole.CountPrintedBalances(set) }

// MayStillPass reports whether transfers that are under way could still make a console's balances right.
//
// Deprecated: use [Set], whose checks have the result.
func MayStillPass(set *record.Set) bool { return onconsole.MayStillPass(set) }

// LeftOut returns the positions of the transfers that the witness of a console's set does not commit.
//
// Deprecated: use [Set], whose checks have the result.
func LeftOut(set *record.Set) (commands []int) { return onconsole.LeftOut(set) }

// Choose finds a subset of effects, each a change by item, that adds up to lack for every
// item. It gives up after most steps.
//
// Deprecated: use [Set], whose checks have the result.
func Choose(effects []map[int64]int64, lack map[int64]int64, most int) (chosen []bool, ok bool) {
	return lists.Choose(effects, lack, most)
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
