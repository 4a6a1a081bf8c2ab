package onboth

import (
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/gap"
	"paxbank/client/internal/judge/result"
)

// Locks can excuse nearly every transfer of a contended set. A pass then says how few committed, and a course
// may require a share.

// minContended is the number of transfers from which a set says that locks excuse most of them.
const minContended = 4

// Contention has the transfers that had money and a majority.
type Contention struct {
	Committed, Locked int
	// Certain are the locked ones that no witness commits.
	Certain int
}

// Judge adds what follows from the share of committed transfers to a set that passes otherwise.
func (c Contention) Judge(j *finding.Sheet) {
	all, percent := c.Committed+c.Locked, j.Set.Rules.MinCommitted
	if all >= minContended && c.Locked > c.Committed {
		j.Gaps = append(j.Gaps, gap.Locked.Share(c.Locked, all))
	}
	if c.Committed*100 >= percent*all {
		return
	}
	f := finding.New(KindFewCommitted, result.Fail, finding.Words("at least %d %% committed", percent), finding.Words("%d of %d", c.Committed, all),
		"only %d of the %d transfers with money and a majority committed, and the course requires %d %%", c.Committed, all, percent)
	if (all-c.Certain)*100 >= percent*all {
		f.Verdict = result.Unknown
		f.Add("; but transfers that cancel out may have committed too")
	}
	j.Findings = append(j.Findings, f)
}
