package judge

import (
	"slices"

	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/support/lists"
)

// A gap is something that a verdict does not cover, such as a read whose answer a console has not printed.

// NoCrossShardCommit reports whether g, a note on what a pass does not cover, says that no cross-shard transfer has
// committed. A bank without two-phase commit gets such a pass too.
func NoCrossShardCommit(g gap.Gap) bool { return gap.Kind(g.Kind) == gap.CrossShard }

// WithoutFault reports whether g, a note on what a pass does not cover, says that a fault of the set did not happen, or
// met no transfer.
func WithoutFault(g gap.Gap) bool {
	return slices.Contains([]gap.Kind{gap.Situation, gap.NoEffect, gap.Refused}, gap.Kind(g.Kind))
}

// NotConfirmed returns the note, for a report's list of what was not judged, that a generated test has failed once and
// has passed when it was run again.
func NotConfirmed() gap.Gap { return gap.NotConfirmed.Count(1) }

// combineGaps adds up the sets' counts of what was not judged, into one entry for each kind with the numbers of its
// sets. The kinds are in the order in which they first occur.
func combineGaps(sets []result.SetVerdict) (combined []gap.Gap) {
	for i := range sets {
		for _, next := range sets[i].NotJudged {
			position := slices.IndexFunc(combined, func(g gap.Gap) bool { return g.Kind == next.Kind })
			if position < 0 {
				position = len(combined)
				combined = append(combined, gap.Gap{})
			}
			combined[position] = addGap(combined[position], next, sets[i].Set)
		}
	}
	return combined
}

// addGap returns the sum of two counts of things that were not judged, with set added to its list of sets. For items
// that are skipped because an earlier set has failed for them, it takes the larger count, since the same items recur.
func addGap(sum, next gap.Gap, set int) gap.Gap {
	kind := gap.Kind(next.Kind)
	count := sum.Count + next.Count
	if kind == gap.Disputed { // the same items stay disputed from set to set
		count = max(sum.Count, next.Count)
	}

	added := kind.Share(count, sum.Of+next.Of)
	added.Sets = lists.Merged(sum.Sets, []int{set})
	return added
}
