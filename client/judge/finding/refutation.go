package finding

import (
	"cmp"

	"paxbank/client/judge/result"
)

// Items that share no transfer are independent, so each group of connected items has a witness of its own, or lacks
// one.

// OneExecution is what a check for a witness wants, in the words of a report.
const OneExecution = "one execution that explains all"

// Unsettled is what a check for a witness has seen if its search ran out of steps.
const Unsettled = "not settled"

// The reasons why a group of items has no witness. Result files store them as what the check has seen.
const (
	ReplicasDiffer  = "replicas that differ"
	WrongTotal      = "money made or lost"
	WrongBalances   = "impossible balances"
	WrongLag        = "a state that a node never had"
	WrongAnswer     = "an answer against the balances"
	WithoutMajority = "a commit without a majority"
	WithoutReason   = "transfers left out without a reason"
)

// kindOfReason has the kind of finding for each reason. The first three are invariants, so they cost all points.
var kindOfReason = map[string]*Kind{
	ReplicasDiffer:  {Source: result.SourceInvariant, Name: result.CheckWitness, Reason: ReplicasDiffer},
	WrongTotal:      {Source: result.SourceInvariant, Name: result.CheckWitness, Reason: WrongTotal},
	WrongBalances:   {Source: result.SourceInvariant, Name: result.CheckWitness, Reason: WrongBalances},
	WrongLag:        {Source: result.SourceOracle, Name: result.CheckWitness, Reason: WrongLag},
	WrongAnswer:     {Source: result.SourceOracle, Name: result.CheckWitness, Reason: WrongAnswer},
	WithoutMajority: {Source: result.SourceOracle, Name: result.CheckWitness, Reason: WithoutMajority},
	WithoutReason:   {Source: result.SourceOracle, Name: result.CheckWitness, Reason: WithoutReason, Delay: Delayed},

	// Its finding is made unknown.
	Unsettled: {Source: result.SourceOracle, Name: result.CheckWitness, WhyUnknown: result.SearchLimit},
}

// NoWitness returns a failed finding that says that no execution of the set explains what was seen. reason, such as
// WrongBalances or WrongAnswer, selects the kind of finding. The caller adds the message.
func NoWitness(reason string) Finding {
	kind := kindOfReason[reason]
	return Fail(kind).Want(OneExecution).Got("%s", reason).Because(cmp.Or(kind.WhyUnknown, result.OpenEvidence))
}
