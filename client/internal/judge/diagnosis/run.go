package diagnosis

import (
	"slices"

	"paxbank/client/internal/judge/causes"
	"paxbank/client/internal/judge/examine"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/statement"
	"paxbank/client/record"
)

// Revise brings the diagnoses of a run up to date, after one more set was judged. The last set may have begun with
// what an earlier one has left, and any set may refute a cause of another. Verdicts and points do not change.
//
// judged returns the judgement of the set at a position. It is called only for sets that have causes.
func Revise(sets []record.Set, judged func(position int) *examine.Judgement, verdicts []result.SetVerdict) {
	last := len(sets) - 1
	if last < 0 {
		return
	}
	if verdicts[last].Causes != nil && statement.LeftoversFit(verdicts[last].Statements, &sets[last], sets[:last]) {
		Of(judged(last), sets[:last]).Store(&verdicts[last])
	}

	run := causes.NewRun(sets, verdicts)
	for doubted := range sets {
		other := last // the earlier sets have been tested against each other already
		if doubted == last {
			other = 0
		}

		refuted := causes.Refuted{}
		for other <= last {
			if run.Refute(doubted, other, refuted) {
				diagnose(judged(doubted), sets[:doubted], refuted).Store(&verdicts[doubted])
				other = 0 // the new causes have met no set yet
			} else {
				other++
			}
		}
	}
}

// NeedsSetsBefore reports whether a set with some causes has or may have failed because of what earlier sets have
// left. Alone it may pass, so a command that repeats it must run these sets too.
func NeedsSetsBefore(list []result.Cause) bool {
	return slices.ContainsFunc(list, func(c result.Cause) bool {
		return c.Name == causes.NotReset || slices.Contains(c.Suspects, causes.NotReset)
	})
}
