package onnodes

import (
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/testset"
)

const stateRule = "every node shows a state that it could have reached in one execution of the set"

const commitRule = "a fault can let nodes lag, but a committed transfer stays on the node that has executed it"

// The checks of nodes.
var (
	KindSituation        = &finding.Kind{Source: result.SourceInvariant, Name: result.CheckSituation}
	KindContract         = &finding.Kind{Source: result.SourceInvariant, Name: "contract", UnderAnyRules: true}
	KindReplication      = &finding.Kind{Source: result.SourceInvariant, Name: "replication"}
	kindReachable        = &finding.Kind{Source: result.SourceInvariant, Name: "reachable"}
	kindResolved         = &finding.Kind{Source: result.SourceInvariant, Name: "resolved"}
	KindCommittedBalance = &finding.Kind{Source: result.SourceInvariant, Name: "balance"}
	KindAgreement        = &finding.Kind{Source: result.SourceInvariant, Name: "agreement"}
	KindCleanEnd         = &finding.Kind{Source: result.SourceInvariant, Name: result.CheckCleanEnd}
	KindAuditRead        = &finding.Kind{Source: result.SourceInvariant, Name: "claims"}
	KindAuditUnanswered  = &finding.Kind{Source: result.SourceInvariant, Name: "claims"}
	kindCounters         = &finding.Kind{Source: result.SourceInvariant, Name: "claims"}
	KindSerialisable     = &finding.Kind{Source: result.SourceInvariant, Name: "serialisable"}
	KindProgress         = &finding.Kind{Source: result.SourceInvariant, Name: result.CheckProgress}
	KindState            = &finding.Kind{Source: result.SourceInvariant, Name: "state", Rule: stateRule}
	KindLostCommit       = &finding.Kind{Source: result.SourceInvariant, Name: "state", Rule: commitRule}
	kindValue            = &finding.Kind{Source: result.SourceOracle, Name: testset.CheckValue, SameAs: onboth.KindOutcome}
	KindLevels           = &finding.Kind{Source: result.SourceOracle, Name: "levels"}
)

// The checks of items that move. They share a name, and differ in their rule.
var (
	KindOneOwner    = &finding.Kind{Source: result.SourceInvariant, Name: "moves", Rule: sentence.RuleOneOwner, NamesNodes: true}
	kindPlan        = &finding.Kind{Source: result.SourceInvariant, Name: "moves", Rule: sentence.RulePlan}
	kindPlanWorth   = &finding.Kind{Source: result.SourceInvariant, Name: "moves", Rule: sentence.RuleWorth}
	kindPlanEven    = &finding.Kind{Source: result.SourceInvariant, Name: "moves", Rule: sentence.RuleEven}
	kindMoveRefused = &finding.Kind{Source: result.SourceInvariant, Name: "moves", Rule: sentence.RuleMoves}
	kindNoShards    = &finding.Kind{Source: result.SourceInvariant, Name: "moves", Rule: sentence.RuleShards}
)

// The counters of KindCleanEnd.
const (
	leftUndoRecords finding.Leftover = "undo records"
	leftPrepared    finding.Leftover = "prepared"
	leftDecided     finding.Leftover = "decided"
	LeftLocks       finding.Leftover = "locks"
)
