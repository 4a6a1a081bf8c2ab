package harness

import (
	"time"

	"paxbank/client/internal/consoles/operator"
	"paxbank/client/internal/consoles/operator/rest"
	"paxbank/client/internal/judge"
	"paxbank/client/plan"
	"paxbank/client/transcript"
)

// consoleBank is what paxbank remembers from set to set about the bank behind a console.
type consoleBank struct {
	// reader turns the output of a set into a record. With kept balances, it knows the balances of the sets before.
	reader transcript.Bank
	// freshReader is the reader as it was before the first set.
	freshReader transcript.Bank

	// unchangedSince is the number of the first set, if no balance has changed in it or any later set. Otherwise it
	// is 0. The command that should run a set may then be wrong.
	unchangedSince int
	// failedSets has, with kept balances, how the sets ended that did not pass, by position.
	failedSets map[int]*failedSetEnd
}

// failedSetEnd is the state in which a set that did not pass has ended. A replay of that set waits for this state, and
// not for the right balances, which will never come.
type failedSetEnd struct {
	balances map[rest.Balance]bool
	// lastChange is how long after the first reading the balances last changed.
	lastChange time.Duration
}

// newConsoleBank returns the state before the first set.
func newConsoleBank(p *plan.Plan, o *Options) *consoleBank {
	reader := transcript.Bank{Order: o.Order, Semantics: o.Semantics, Keep: p.KeepState, Rules: p.Rules}
	return &consoleBank{reader: reader, freshReader: reader, failedSets: map[int]*failedSetEnd{}}
}

// noteEndOf remembers the final balances of a set that will not be executed again on this bank.
func (b *consoleBank) noteEndOf(set *consoleSet) {
	b.reader.Ended(&set.record)
	if !b.reader.Keep || set.isReplay {
		return
	}

	delete(b.failedSets, set.position) // the end of an earlier attempt
	if set.assessment().Verdict != judge.Pass {
		balances := operator.Balances(set.record.Console.Balances)
		b.failedSets[set.position] = &failedSetEnd{balances: balances, lastChange: set.run.Changed}
	}
}

// forgetBalances returns to the initial balances, because the sets will be replayed on a new bank. It keeps failedSets,
// which the replay needs.
func (b *consoleBank) forgetBalances() {
	b.reader = b.freshReader
	b.unchangedSince = 0
}
