package judge

import (
	"paxbank/client/input/testset"
	"paxbank/client/judge/examine"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// A console does not say when a set has ended. So paxbank reads its balances again and again, and judges each reading,
// until more time can no longer change the verdict.

// Reading is the verdict on what a console has shown so far, and says whether more time can change it.
type Reading struct {
	Verdict result.Verdict
	// MayStillPass is true if the set does not pass, but transfers or messages that are under way could still make it
	// right.
	MayStillPass bool
	// LoadCouldExplain is true if the set does not pass, and could pass through a later attempt if other sets have
	// slowed it down.
	LoadCouldExplain bool
	// AssumedUncommitted are the positions of the transfers that a pass takes as not committed. The pass holds only if
	// they never commit.
	AssumedUncommitted []int
}

// Read judges what a submission's own console has printed for a set so far. For a pass, it also returns the transfers
// that are taken as not committed. Otherwise it says whether messages under way could still make the set right, and
// whether slowness could explain the result.
func Read(set *record.Set, expected []testset.Expectation) Reading {
	judgement := examine.Set(set, expected, examine.HistorySteps)
	if judgement.Verdict == result.Pass {
		return Reading{Verdict: result.Pass, AssumedUncommitted: judgement.Console.LeftOut()}
	}

	verdict := &result.SetVerdict{Verdict: judgement.Verdict, DelayExplains: judgement.DelayExplains()}
	return Reading{
		Verdict:          judgement.Verdict,
		MayStillPass:     onconsole.MayStillPass(set),
		LoadCouldExplain: !StayedWrong(verdict) && ShouldRepeatAttempt(set, verdict, OwnLoad),
	}
}
