package judge

import (
	"paxbank/client/internal/judge/causes"
	"paxbank/client/internal/judge/examine"
	"paxbank/client/internal/judge/expect"
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/oracle"
	"paxbank/client/record"
)

// Other packages import only this one. These are the names that they need of the packages below it.

// Types of results.
type (
	Prospect    = expect.Prospect
	Gap         = finding.Gap
	Verdict     = finding.Verdict
	Check       = finding.Check
	NodeBalance = finding.NodeBalance
	SetVerdict  = finding.SetVerdict
	Cause       = finding.Cause
	RunVerdict  = finding.RunVerdict
	Carry       = onconsole.Carry
	Weakness    = onconsole.Weakness
)

// Verdicts, and the names of checks and rules.
const (
	MaxCauses       = causes.MaxCauses
	CheckRules      = finding.CheckRules
	CheckSituation  = finding.CheckSituation
	CheckProgress   = finding.CheckProgress
	RuleOneOwner    = finding.RuleOneOwner
	RulePlan        = finding.RulePlan
	RuleWorth       = finding.RuleWorth
	RuleEven        = finding.RuleEven
	RuleMoves       = finding.RuleMoves
	RuleShards      = finding.RuleShards
	RuleCatchUp     = finding.RuleCatchUp
	CheckProcess    = finding.CheckProcess
	CheckCleanEnd   = finding.CheckCleanEnd
	Pass            = finding.Pass
	Fail            = finding.Fail
	Unknown         = finding.Unknown
	SourceOracle    = finding.SourceOracle
	SourceExpected  = finding.SourceExpected
	SourceInvariant = finding.SourceInvariant
	CheckWitness    = finding.CheckWitness
	Unsettled       = finding.Unsettled
	ReplicasDiffer  = finding.ReplicasDiffer
	WrongTotal      = finding.WrongTotal
	WrongBalances   = finding.WrongBalances
	WrongLag        = finding.WrongLag
	WrongAnswer     = finding.WrongAnswer
	WithoutMajority = finding.WithoutMajority
	WithoutReason   = finding.WithoutReason
	NotReset        = causes.NotReset
)

// Predict is [examine.Predict].
func Predict(set *record.Set) *oracle.Expectation { return examine.Predict(set) }

// NewProspect is [expect.NewProspect].
func NewProspect(set *record.Set, predicted *oracle.Expectation) *Prospect {
	return expect.NewProspect(set, predicted)
}

// NoCrossShardCommit is [finding.NoCrossShardCommit].
func NoCrossShardCommit(g Gap) bool { return finding.NoCrossShardCommit(g) }

// WithoutFault is [finding.WithoutFault].
func WithoutFault(g Gap) bool { return finding.WithoutFault(g) }

// NotConfirmed is [finding.NotConfirmed].
func NotConfirmed() Gap { return finding.NotConfirmed() }

// Choose is [lists.Choose].
func Choose(effects []map[int64]int64, lack map[int64]int64, most int) (chosen []bool, ok bool) {
	return lists.Choose(effects, lack, most)
}

// With is [onconsole.With].
func With(conduct *record.Conduct, set *record.Set) *record.Set { return onconsole.With(conduct, set) }

// MayStillPass is [onconsole.MayStillPass].
func MayStillPass(set *record.Set) bool { return onconsole.MayStillPass(set) }

// Printed is [onconsole.Printed].
func Printed(set *record.Set) (right, wrong int) { return onconsole.Printed(set) }

// LeftOut is [onconsole.LeftOut].
func LeftOut(set *record.Set) (commands []int) { return onconsole.LeftOut(set) }

// Prepared is [onnodes.Prepared].
func Prepared(n *record.Node) []record.LogRow { return onnodes.Prepared(n) }

// EndedRestless is [onnodes.EndedRestless].
func EndedRestless(set *record.Set) bool { return onnodes.EndedRestless(set) }

// FoundStuck is [onnodes.FoundStuck].
func FoundStuck(set *record.Set) bool { return onnodes.FoundStuck(set) }
