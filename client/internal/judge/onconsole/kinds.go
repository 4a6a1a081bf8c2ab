package onconsole

import (
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/result"
)

// The checks of consoles.
var (
	KindLocalExecution = &finding.Kind{Source: result.SourceInvariant, Name: result.CheckRules}
	kindWitness        = &finding.Kind{Source: result.SourceOracle, Name: result.CheckWitness}
)

// rulePrinted is the rule that a wrong balance of a console breaks.
const rulePrinted = "a transfer is committed exactly if its sender has the money; then it changes both balances by its amount, once"
