package finding

import (
	"slices"

	"paxbank/client/input/outcome"
)

// Delay says whether a failure can come from too little processor time. The values are ordered: a higher one excuses
// more.
type Delay int

const (
	// NeverDelayed is for a failure that a right bank does not have at any speed, such as created money.
	NeverDelayed Delay = iota
	// AfterDelay is for a result that differs from the prediction once an earlier command was given up.
	AfterDelay
	// Delayed is for what expired timeouts cause: a command that is aborted, refused or late.
	Delayed
)

// SetDelayByAnswer says whether a delay can explain an answer that is none of the allowed ones. A refusal can come from
// a timeout, and then changes the balances that later commands meet. It gives no cluster a majority.
func (f *Finding) SetDelayByAnswer(answer outcome.Outcome, allowed []outcome.Outcome) {
	dependsOnBalances := func(o outcome.Outcome) bool { return o.Succeeded() || o == outcome.InsufficientFunds }

	switch {
	case answer.Refused():
		f.Delay = Delayed
	case dependsOnBalances(answer) && slices.ContainsFunc(allowed, dependsOnBalances):
		f.Delay = AfterDelay
	}
}
