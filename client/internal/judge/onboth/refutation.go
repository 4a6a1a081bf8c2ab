package onboth

import (
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/result"
)

// OneExecution is what the checks of witnesses and states want.
const OneExecution = "one execution that explains all"

// Unsettled is the field Actual of a CheckWitness whose search reached its limit.
const Unsettled = "not settled"

// Why a group of items has no witness: the field Actual of a failed CheckWitness.
const (
	ReplicasDiffer  = "replicas that differ"
	WrongTotal      = "money made or lost"
	WrongBalances   = "impossible balances"
	WrongLag        = "a state that a node never had"
	WrongAnswer     = "an answer against the balances"
	WithoutMajority = "a commit without a majority"
	WithoutReason   = "transfers left out without a reason"
)

// kinds has the kind of each reason.
var kinds = map[string]*finding.Kind{
	ReplicasDiffer:  {Source: result.SourceInvariant, Name: result.CheckWitness, Reason: ReplicasDiffer},
	WrongTotal:      {Source: result.SourceInvariant, Name: result.CheckWitness, Reason: WrongTotal},
	WrongBalances:   {Source: result.SourceInvariant, Name: result.CheckWitness, Reason: WrongBalances},
	WrongLag:        {Source: result.SourceOracle, Name: result.CheckWitness, Reason: WrongLag},
	WrongAnswer:     {Source: result.SourceOracle, Name: result.CheckWitness, Reason: WrongAnswer},
	WithoutMajority: {Source: result.SourceOracle, Name: result.CheckWitness, Reason: WithoutMajority},
	WithoutReason:   {Source: result.SourceOracle, Name: result.CheckWitness, Reason: WithoutReason},
}

// NoWitness returns the failed finding for one of the reasons.
func NoWitness(reason, format string, args ...any) finding.Finding {
	return finding.New(kinds[reason], result.Fail, finding.Words(OneExecution), finding.Words("%s", reason), format, args...)
}
