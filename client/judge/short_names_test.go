package judge_test

import (
	"paxbank/client/judge/diagnosis"
	"paxbank/client/judge/expect"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/result"
	"paxbank/client/judge/statement"
)

// The tests of this package use these names so often that they leave out the package.

type (
	Verdict    = result.Verdict
	Check      = result.Check
	MissedRow  = result.MissedRow
	SetVerdict = result.SetVerdict
	Cause      = result.Cause
	Statement  = result.Statement
	Row        = result.Row
	Mark       = result.Mark
	Carry      = onconsole.Carry
	Weakness   = onconsole.Weakness
)

const (
	MaxCauses       = diagnosis.MaxCauses
	CheckProgress   = result.CheckProgress
	Pass            = result.Pass
	Fail            = result.Fail
	Unknown         = result.Unknown
	SourceOracle    = result.SourceOracle
	SourceExpected  = result.SourceExpected
	SourceInvariant = result.SourceInvariant
	ReplicasDiffer  = finding.ReplicasDiffer
	WrongTotal      = finding.WrongTotal
	WrongLag        = finding.WrongLag
	WithoutMajority = finding.WithoutMajority
	WithoutReason   = finding.WithoutReason
)

var (
	NewFeasibility = expect.NewFeasibility
	Excerpt        = statement.Excerpt
	Fold           = statement.Fold
	WithConduct    = onconsole.WithConduct
	MayStillPass   = onconsole.MayStillPass
)
