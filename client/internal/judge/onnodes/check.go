package onnodes

import (
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// Contention counts by the answers of nodes.
func (f *Evidence) Contention() (c onboth.Contention) {
	for i, call := range f.Index.CallOfCommand {
		switch {
		case call == nil || call.Command.Kind != testset.Transfer || f.Predicted == nil || f.Strict.LacksQuorum(i):
		case call.Outcome == outcome.Committed:
			c.Committed++
		case f.Strict.MayBeLocked(i) && call.Outcome.GivenUp():
			// Such an answer may also stand for a lack of money.
			if c.Locked++; !f.Strict.Commands[i].Allows(outcome.InsufficientFunds, 0) {
				c.Certain++
			}
		}
	}
	return c
}

// Predict returns the prediction that the outcomes of a set are compared with, or nil if there is none.
func Predict(set *record.Set) *oracle.Expectation {
	f := Gather(set)
	if f.predict() != nil {
		return nil
	}
	return f.Predicted.Oracle
}

// Check enters the findings of the invariants and of the prediction. history limits the search for a serial order.
func Check(j *finding.Sheet, history int) *Evidence {
	f := Gather(j.Set)
	f.historyBudget = history
	if j.Set.Set.Midflight() {
		j.Findings = f.midflight()
	} else {
		f.checkOrderEarly()
		predicted := f.oracle() // the invariants use it
		j.Findings = slices.Concat(f.invariants(), predicted)
		f.excuseDelay(j.Findings)
	}
	if indexed.FoundStuck(j.Set) {
		f.Fair = nil // the timeouts were the bank's fault, so they excuse no row of the expected file
	}
	if finding.VerdictOf(j.Findings) != result.Fail {
		j.Findings = append(j.Findings, f.lostCommits()...)
	}
	if finding.VerdictOf(j.Findings) != result.Fail {
		judgeStates(j, f)
	}
	return f
}
