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

// Other packages reach verdicts and causes through this package. These are the names that they need of the packages
// below it. They import speed, rows, replicas and blocking directly.

// Types of results.
type (
	Prospect    = expect.Prospect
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

// Predict is [examine.Predict].
func Predict(set *record.Set) *oracle.Expectation { return examine.Predict(set) }

// NewProspect is [expect.NewProspect].
func NewProspect(set *record.Set, predicted *oracle.Expectation) *Prospect {
	return expect.NewProspect(set, predicted)
}

// Choose is [lists.Choose].
func Choose(effects []map[int64]int64, lack map[int64]int64, most int) (chosen []bool, ok bool) {
	return lists.Choose(effects, lack, most)
}

// Excerpt is [statement.Excerpt].
func Excerpt(rows []Row, limit int) []Row { return statement.Excerpt(rows, limit) }

// Fold is [statement.Fold].
func Fold(rows []Row) []Row { return statement.Fold(rows) }

// With is [onconsole.With].
func With(conduct *record.Conduct, set *record.Set) *record.Set { return onconsole.With(conduct, set) }

// MayStillPass is [onconsole.MayStillPass].
func MayStillPass(set *record.Set) bool { return onconsole.MayStillPass(set) }

// Printed is [onconsole.Printed].
func Printed(set *record.Set) (right, wrong int) { return onconsole.Printed(set) }

// LeftOut is [onconsole.LeftOut].
func LeftOut(set *record.Set) (commands []int) { return onconsole.LeftOut(set) }

// Prepared is [onnodes.Prepared].
func Prepared(n *record.Node) []record.LogRow { return onnodes.PreparedEntries(n) }

// EndedRestless is [indexed.NotIdleAtEnd].
func EndedRestless(set *record.Set) bool { return indexed.NotIdleAtEnd(set) }

// FoundStuck is [indexed.FoundStuck].
func FoundStuck(set *record.Set) bool { return indexed.FoundStuck(set) }

// RowSubject says in words what a row of an expected file is about, such as "balance of item 3 on n1".
func RowSubject(check, target string) string { return expect.Subject(check, target) }
