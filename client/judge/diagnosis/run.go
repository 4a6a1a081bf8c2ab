package diagnosis

import (
	"slices"

	"paxbank/client/judge/examine"
	"paxbank/client/judge/result"
	"paxbank/client/judge/statement"
	"paxbank/client/record"
)

// Revise brings the diagnoses of a run up to date, after one more set was judged. Verdicts and points do not change.
// There are two reasons to explain a set again:
//   - The last set may have begun with balances that an earlier set has left.
//   - One set may refute the cause of another, by showing that the bank does not have that mistake.
//
// judged returns the judgement of the set at a position. It is called only for sets that have causes.
func Revise(sets []record.Set, judged func(position int) *examine.Judgement, verdicts []result.SetVerdict) {
	last := len(sets) - 1
	if last < 0 {
		return
	}

	// The last set was explained without the earlier ones, so its diagnosis cannot have blamed the reset.
	earlier := sets[:last]
	if verdicts[last].Causes != nil && statement.LeftoversFit(verdicts[last].Statements, &sets[last], earlier) {
		Of(judged(last), earlier).Store(&verdicts[last])
	}

	run := NewRun(sets, verdicts)
	// testCauses tests the causes of one set against the sets from a position on, and replaces the refuted ones.
	testCauses := func(doubted, from int) {
		refuted := Refuted{}
		for other := from; other <= last; {
			if run.Refute(doubted, other, refuted) {
				diagnose(judged(doubted), sets[:doubted], refuted).Store(&verdicts[doubted])
				other = 0 // the new causes have been tested against no set yet
			} else {
				other++
			}
		}
	}

	for doubted := range earlier {
		testCauses(doubted, last) // the earlier sets have been tested against each other already
	}
	testCauses(last, 0)
}

// NeedsSetsBefore reports whether a set with some causes has or may have failed because of what earlier sets have
// left. Alone it may pass, so a command that repeats it must run these sets too.
func NeedsSetsBefore(list []result.Cause) bool {
	return slices.ContainsFunc(list, func(c result.Cause) bool {
		return c.Name == NotReset || slices.Contains(c.Suspects, NotReset)
	})
}
