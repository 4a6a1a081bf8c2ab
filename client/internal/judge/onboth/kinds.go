package onboth

import (
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/testset"
)

// The checks of both nodes and consoles.
var (
	KindNotRun           = &finding.Kind{Source: result.SourceInvariant, Name: "run"}
	KindProblem          = &finding.Kind{Source: result.SourceInvariant, Name: "run"}
	kindNotComparable    = &finding.Kind{Source: result.SourceOracle, Name: "set"}
	KindProcess          = &finding.Kind{Source: result.SourceInvariant, Name: result.CheckProcess, UnderAnyRules: true}
	KindTotal            = &finding.Kind{Source: result.SourceInvariant, Name: "money"}
	KindOverdraft        = &finding.Kind{Source: result.SourceInvariant, Name: "overdraft", UnderAnyRules: true}
	KindOutcome          = &finding.Kind{Source: result.SourceOracle, Name: testset.CheckOutcome}
	KindPredictedBalance = &finding.Kind{Source: result.SourceOracle, Name: testset.CheckBalance, NamesNodes: true}
	KindFewCommitted     = &finding.Kind{Source: result.SourceOracle, Name: "committed"}
	KindStuck            = &finding.Kind{Source: result.SourceOracle, Name: result.CheckProgress, Rule: sentence.ElectionRule}
)
