package judge

import (
	"paxbank/client/internal/judge/causes"
	"paxbank/client/internal/judge/examine"
	"paxbank/client/internal/judge/expect"
	"paxbank/client/internal/judge/gap"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/judge/statement"
	"paxbank/client/oracle"
	"paxbank/client/record"
)

// This file passes on what the rest of the client needs from the packages below this one, so that most of the client
// imports only package judge.

// Types of results.
type (
	Feasibility = expect.Feasibility
	Gap         = gap.Gap
	Verdict     = result.Verdict
	Check       = result.Check
	MissedRow   = sentence.MissedRow
	NodeBalance = result.NodeBalance
	SetVerdict  = result.SetVerdict
	Cause       = result.Cause
	Statement   = result.Statement
	Row         = result.Row
	Mark        = result.Mark
	RunVerdict  = result.RunVerdict
	Carry       = onconsole.Carry
	Weakness    = onconsole.Weakness
)

// Verdicts, and the names of checks and rules.
const (
	MaxCauses       = causes.MaxCauses
	CheckRules      = result.CheckRules
	CheckSituation  = result.CheckSituation
	CheckProgress   = result.CheckProgress
	RuleOneOwner    = sentence.RuleOneOwner
	RulePlan        = sentence.RulePlan
	RuleWorth       = sentence.RuleWorth
	RuleEven        = sentence.RuleEven
	RuleMoves       = sentence.RuleMoves
	RuleShards      = sentence.RuleShards
	RuleCatchUp     = sentence.RuleCatchUp
	CheckProcess    = result.CheckProcess
	CheckCleanEnd   = result.CheckCleanEnd
	Pass            = result.Pass
	Fail            = result.Fail
	Unknown         = result.Unknown
	SourceOracle    = result.SourceOracle
	SourceExpected  = result.SourceExpected
	SourceInvariant = result.SourceInvariant
	CheckWitness    = result.CheckWitness
	Unsettled       = onboth.Unsettled
	ReplicasDiffer  = onboth.ReplicasDiffer
	WrongTotal      = onboth.WrongTotal
	WrongBalances   = onboth.WrongBalances
	WrongLag        = onboth.WrongLag
	WrongAnswer     = onboth.WrongAnswer
	WithoutMajority = onboth.WithoutMajority
	WithoutReason   = onboth.WithoutReason
	NotReset        = causes.NotReset
)

// Predict returns the oracle's prediction for a set as it ran, or nil if the record cannot be compared with one.
func Predict(set *record.Set) *oracle.Expectation { return examine.Predict(set) }

// NewFeasibility returns a value that says which expected rows a correct bank can meet in a set. predicted may be nil.
func NewFeasibility(set *record.Set, predicted *oracle.Expectation) *Feasibility {
	return expect.NewFeasibility(set, predicted)
}

// Choose looks for a subset of effects, each a change by item, that adds up to target. chosen[i] says whether
// effects[i] is in it. The search gives up after maxSteps steps, and modifies target.
func Choose(effects []map[int64]int64, target map[int64]int64, maxSteps int) (chosen []bool, ok bool) {
	return lists.Choose(effects, target, maxSteps)
}

// Excerpt returns about limit rows of a statement: the marked ones, the first and the last, and those near a mark.
func Excerpt(rows []Row, limit int) []Row { return statement.Excerpt(rows, limit) }

// Fold replaces the rows of a statement that do not explain its marks by rows that count them.
func Fold(rows []Row) []Row { return statement.Fold(rows) }

// WithConduct returns a copy of a set that ran on a submission's own console, with conduct attached: what the program
// has printed in earlier sets, such as its views and leaders. It returns the set itself if conduct is nil, or if the
// set has no console or has a conduct already.
func WithConduct(conduct *record.Conduct, set *record.Set) *record.Set {
	return onconsole.WithConduct(conduct, set)
}

// MayStillPass reports whether transfers and messages that are under way could still make a console's set right.
func MayStillPass(set *record.Set) bool { return onconsole.MayStillPass(set) }

// CountPrintedBalances counts how many balances that a console has printed are allowed by the prediction, and how many
// are not.
func CountPrintedBalances(set *record.Set) (right, wrong int) {
	return onconsole.CountPrintedBalances(set)
}

// LeftOut returns the positions of the transfers that do not commit in the execution which explains a console's set.
func LeftOut(set *record.Set) (commands []int) { return onconsole.LeftOut(set) }

// Prepared returns the prepare entries in a node's log that are neither committed nor aborted.
func Prepared(node *record.Node) []record.LogRow { return onnodes.PreparedEntries(node) }

// NotIdleAtEnd reports whether the nodes were still busy when the wait at the end of a set timed out.
func NotIdleAtEnd(set *record.Set) bool { return indexed.NotIdleAtEnd(set) }

// FoundStuck reports whether the runner has confirmed that the bank was stuck at some time of a set.
func FoundStuck(set *record.Set) bool { return indexed.FoundStuck(set) }

// RowSubject says in words what a row of an expected file is about, such as "balance of item 3 on n1".
func RowSubject(check, target string) string { return expect.Subject(check, target) }
