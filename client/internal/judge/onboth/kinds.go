package onboth

import (
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/testset"
)

// The invariants that are checked on nodes and on consoles.
var (
	// KindNotRun: the set was skipped, or could not be run.
	KindNotRun = &finding.Kind{Source: result.SourceInvariant, Name: "run"}
	// KindProblem: something kept the set from running as written, such as a wait that timed out.
	KindProblem = &finding.Kind{Source: result.SourceInvariant, Name: "run"}
	// KindProcess: no process of the bank exits by itself.
	KindProcess = &finding.Kind{Source: result.SourceInvariant, Name: result.CheckProcess, UnderAnyRules: true}
	// KindTotal: no money is created or lost.
	KindTotal = &finding.Kind{Source: result.SourceInvariant, Name: "money"}
	// KindOverdraft: no balance is negative.
	KindOverdraft = &finding.Kind{Source: result.SourceInvariant, Name: "overdraft", UnderAnyRules: true}
)

// The comparisons with the oracle's prediction that are made on nodes and on consoles.
var (
	// KindOutcome: a command has an outcome that the oracle allows. Its Delay depends on the answer.
	KindOutcome = &finding.Kind{Source: result.SourceOracle, Name: testset.CheckOutcome}
	// KindPredictedBalance: an item ends with a balance that the oracle allows, on every node.
	KindPredictedBalance = &finding.Kind{
		Source: result.SourceOracle, Name: testset.CheckBalance, NamesNodes: true, Delay: finding.AfterDelay,
	}
	// KindFewCommitted: the share of transfers that committed is at least what the course requires.
	KindFewCommitted = &finding.Kind{Source: result.SourceOracle, Name: "committed", Delay: finding.Delayed}
	// KindStuck: the bank makes progress when nothing is in its way.
	KindStuck = &finding.Kind{
		Source: result.SourceOracle, Name: result.CheckProgress, Rule: sentence.ElectionRule, Delay: finding.Delayed,
	}
	// kindNotComparable: the set has no prediction that the record could be compared with.
	kindNotComparable = &finding.Kind{Source: result.SourceOracle, Name: "set"}
)
