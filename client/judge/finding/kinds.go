package finding

import (
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
)

// The invariants that are checked on nodes and on consoles.
var (
	// KindNotRun: the set was skipped, or could not be run.
	KindNotRun = &Kind{Source: result.SourceInvariant, Name: "run"}
	// KindProblem: something kept the set from running as written, such as a wait that timed out.
	KindProblem = &Kind{Source: result.SourceInvariant, Name: "run"}
	// KindProcess: no process of the bank exits by itself.
	KindProcess = &Kind{Source: result.SourceInvariant, Name: result.CheckProcess, UnderAnyRules: true}
	// KindTotal: no money is created or lost.
	KindTotal = &Kind{Source: result.SourceInvariant, Name: "money"}
	// KindOverdraft: no balance is negative.
	KindOverdraft = &Kind{Source: result.SourceInvariant, Name: "overdraft", UnderAnyRules: true}
)

// The comparisons with the oracle's prediction that are made on nodes and on consoles.
var (
	// KindOutcome: a command has an outcome that the oracle allows. Its Delay depends on the answer.
	KindOutcome = &Kind{Source: result.SourceOracle, Name: testset.CheckOutcome, WhyUnknown: result.AnswersMissing}
	// KindPredictedBalance: an item ends with a balance that the oracle allows, on every node.
	KindPredictedBalance = &Kind{
		Source: result.SourceOracle, Name: testset.CheckBalance, NamesNodes: true, Delay: AfterDelay,
		WhyUnknown: result.BalancesMissing,
	}
	// KindFewCommitted: the share of transfers that committed is at least what the course requires.
	KindFewCommitted = &Kind{Source: result.SourceOracle, Name: "committed", Delay: Delayed, WhyUnknown: result.OpenEvidence}
	// KindStuck: the bank makes progress when nothing is in its way.
	KindStuck = &Kind{
		Source: result.SourceOracle, Name: result.CheckProgress, Rule: result.ElectionRule, Delay: Delayed,
	}
	// kindNotComparable: the set has no prediction that the record could be compared with.
	kindNotComparable = &Kind{Source: result.SourceOracle, Name: "set", WhyUnknown: result.OpenEvidence}
)
