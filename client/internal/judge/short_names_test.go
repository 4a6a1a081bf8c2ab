package judge

import (
	"paxbank/client/internal/judge/causes"
	"paxbank/client/internal/judge/expect"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/judge/statement"
)

// The tests of this package use these names so often that they leave out the package.

type (
	Verdict    = result.Verdict
	Check      = result.Check
	MissedRow  = sentence.MissedRow
	SetVerdict = result.SetVerdict
	Cause      = result.Cause
	Statement  = result.Statement
	Row        = result.Row
	Mark       = result.Mark
	Carry      = onconsole.Carry
	Weakness   = onconsole.Weakness
)

const (
	MaxCauses       = causes.MaxCauses
	CheckProgress   = result.CheckProgress
	Pass            = result.Pass
	Fail            = result.Fail
	Unknown         = result.Unknown
	SourceOracle    = result.SourceOracle
	SourceExpected  = result.SourceExpected
	SourceInvariant = result.SourceInvariant
	ReplicasDiffer  = onboth.ReplicasDiffer
	WrongTotal      = onboth.WrongTotal
	WrongLag        = onboth.WrongLag
	WithoutMajority = onboth.WithoutMajority
	WithoutReason   = onboth.WithoutReason
)

var (
	NewFeasibility = expect.NewFeasibility
	Excerpt        = statement.Excerpt
	Fold           = statement.Fold
	WithConduct    = onconsole.WithConduct
	MayStillPass   = onconsole.MayStillPass
)
