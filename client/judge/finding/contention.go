package finding

import (
	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
)

// Under the lenient rules, a bank may abort a transfer that finds an item locked. If many transfers share items, that
// excuses nearly all of them, and a bank that does almost nothing passes. So a pass says how few transfers committed,
// and a course can require a minimum share.

// minContended is the number of transfers from which a pass says that locks excuse most of them.
const minContended = 4

// Contention counts what became of the transfers that had enough money and a majority.
type Contention struct {
	Committed int
	// Locked counts the transfers that did not commit, and that a lock excuses.
	Locked int
	// CertainlyLocked counts those among the Locked that have no other explanation. The others may have lacked
	// the money. On a console they may have committed unseen, since (1, 2, 5) and (2, 1, 5) together change no balance.
	CertainlyLocked int
}

// Check compares the share of committed transfers with the percentage that the course requires.
//
// Say that the course requires 50 %, and 3 of 10 transfers committed. If the other 7 were certainly locked, the check
// fails. If only 5 of them certainly were, the other 2 may make up the share, so the verdict is unknown.
func (c Contention) Check(requiredPercent int) (results Results) {
	all := c.Committed + c.Locked
	if all >= minContended && c.Locked > c.Committed {
		results.Gaps = append(results.Gaps, gap.Locked.Share(c.Locked, all))
	}

	isEnough := func(committed int) bool { return committed*100 >= requiredPercent*all }
	if isEnough(c.Committed) {
		return results
	}

	f := Fail(KindFewCommitted).Want("at least %d %% committed", requiredPercent).
		Got("%d of %d", c.Committed, all)
	f.Explain("only %d of the %d transfers with money and a majority committed, and the course requires %d %%",
		c.Committed, all, requiredPercent)
	if isEnough(all - c.CertainlyLocked) {
		f.Verdict = result.Unknown
		f.Add("; but transfers that cancel out may have committed too")
	}

	results.Add(f)
	return results
}
