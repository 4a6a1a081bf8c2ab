package onnodes

import (
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
)

// This file lists the kinds of finding that the checks of nodes report. The kind of a finding says which rule was
// checked. Name is what the report calls the check, and several kinds may share one. Source says whether the rule is an
// invariant, which holds in every run, or comes from the oracle's prediction for the test set.

// The invariants that only nodes can show.
var (
	// KindContract: answers follow docs/reference/protocol.md.
	KindContract = &finding.Kind{Source: result.SourceInvariant, Name: "contract", UnderAnyRules: true}
	// KindReplication: a majority can know of a transfer before it is answered.
	KindReplication = &finding.Kind{Source: result.SourceInvariant, Name: "replication"}
	// kindReachable: every live node reports its state at the end.
	kindReachable = &finding.Kind{Source: result.SourceInvariant, Name: "reachable"}
	// kindResolved: every transfer has a known outcome at the end.
	kindResolved = &finding.Kind{Source: result.SourceInvariant, Name: "resolved"}
	// KindCommittedBalance: the balance of an item matches the committed transfers.
	KindCommittedBalance = &finding.Kind{Source: result.SourceInvariant, Name: "balance"}
	// KindAgreement: the live replicas of a cluster have the same state.
	KindAgreement = &finding.Kind{Source: result.SourceInvariant, Name: "agreement"}
	// KindCleanEnd: no lock or undecided transfer is left at the end.
	KindCleanEnd = &finding.Kind{Source: result.SourceInvariant, Name: result.CheckCleanEnd}
	// KindFinalRead: a read at the end returns the balance that the nodes report.
	KindFinalRead = &finding.Kind{Source: result.SourceInvariant, Name: "claims"}
	// KindFinalReadUnanswered: the reads at the end are answered.
	KindFinalReadUnanswered = &finding.Kind{Source: result.SourceInvariant, Name: "claims"}
	// kindCounters: the performance counters of the nodes match what the client has seen.
	kindCounters = &finding.Kind{Source: result.SourceInvariant, Name: "claims"}
	// KindSerialisable: one serial order that respects real time explains all answers.
	KindSerialisable = &finding.Kind{Source: result.SourceInvariant, Name: "serialisable", WhyUnknown: result.SearchLimit}

	// KindState: one execution explains the balances of all nodes, including those that lag.
	KindState = &finding.Kind{
		Source: result.SourceInvariant, Name: "state",
		Rule: "every node shows a state that it could have reached in one execution of the set",
	}
	// KindLostCommit: no committed transfer has disappeared.
	KindLostCommit = &finding.Kind{
		Source: result.SourceInvariant, Name: "state",
		Rule: "a fault can let nodes lag, but a committed transfer stays on the node that has executed it",
	}
)

// The checks of mid-flight sets, which inject faults while requests are under way.
var (
	// KindSituation: the set has reached the situation that it was written for. It never fails.
	KindSituation = &finding.Kind{Source: result.SourceInvariant, Name: result.CheckSituation}
	// KindProgress: the bank executes the commands that no fault hinders.
	KindProgress = &finding.Kind{Source: result.SourceInvariant, Name: result.CheckProgress, Delay: finding.Delayed}
)

// The checks of reads.
var (
	// kindValue: a read returns a balance that the oracle allows.
	kindValue = &finding.Kind{Source: result.SourceOracle, Name: testset.CheckValue, SameAs: finding.KindOutcome}
	// KindLevels: reads of the weaker consistency levels keep the promises of their levels.
	KindLevels = &finding.Kind{Source: result.SourceOracle, Name: "levels", WhyUnknown: result.SearchLimit}
)

// The checks of items that move to another cluster. They share a name, and differ in their rule.
var (
	KindOneOwner = &finding.Kind{
		Source: result.SourceInvariant, Name: "moves", Rule: result.RuleOneOwner, NamesNodes: true,
	}
	kindPlan        = &finding.Kind{Source: result.SourceInvariant, Name: "moves", Rule: result.RulePlan}
	kindPlanWorth   = &finding.Kind{Source: result.SourceInvariant, Name: "moves", Rule: result.RuleWorth}
	kindPlanEven    = &finding.Kind{Source: result.SourceInvariant, Name: "moves", Rule: result.RuleEven}
	kindMoveRefused = &finding.Kind{Source: result.SourceInvariant, Name: "moves", Rule: result.RuleMoves}
	kindNoShards    = &finding.Kind{Source: result.SourceInvariant, Name: "moves", Rule: result.RuleShards}
)

// What a finding of KindCleanEnd can say is left on a node.
const (
	leftUndoRecords finding.Leftover = "undo records"
	leftPrepared    finding.Leftover = "prepared"
	leftDecided     finding.Leftover = "decided"
	LeftLocks       finding.Leftover = "locks"
)
