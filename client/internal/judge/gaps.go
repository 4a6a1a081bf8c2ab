package judge

import (
	"slices"

	"paxbank/client/internal/judge/gap"
	"paxbank/client/internal/judge/lists"
)

// NoCrossShardCommit reports whether a gap is that of a pass which a bank without two-phase commit gets too.
func NoCrossShardCommit(g Gap) bool { return gap.Kind(g.Kind) == gap.CrossShard }

// WithoutFault reports whether a gap is that of a set in which a fault did not happen, or had no transfer to meet.
func WithoutFault(g Gap) bool {
	return slices.Contains([]gap.Kind{gap.Situation, gap.NoEffect, gap.Refused}, gap.Kind(g.Kind))
}

// NotConfirmed is the gap of a generated test whose failure is void.
func NotConfirmed() Gap { return gap.NotConfirmed.Count(1) }

// combineGaps combines the gaps of sets by kind, in the order in which they first show.
func combineGaps(sets []SetVerdict) (all []Gap) {
	for i := range sets {
		for _, g := range sets[i].NotJudged {
			k := slices.IndexFunc(all, func(o Gap) bool { return o.Kind == g.Kind })
			if k < 0 {
				k, all = len(all), append(all, Gap{})
			}
			count := all[k].Count + g.Count
			if gap.Kind(g.Kind) == gap.Disputed { // the same items stay disputed from set to set
				count = max(all[k].Count, g.Count)
			}
			sum := gap.Kind(g.Kind).Share(count, all[k].Of+g.Of)
			sum.Sets = lists.Merged(all[k].Sets, []int{sets[i].Set})
			all[k] = sum
		}
	}
	return all
}
