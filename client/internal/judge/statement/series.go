package statement

import (
	"cmp"
	"slices"
)

// This file explains a wrong balance by a series: the latest transfers of an item, which all went wrong in the same
// way. Say a replica has stopped, and lacks the last 20 commits. No combination of a few transfers explains that.

// seriesKind says which mistakes belong to one series.
type seriesKind struct {
	rightTimes, extraTimes int64
	direction              int    // -1 for debits, +1 for credits, 0 for both
	scope                  string // "intra" within a cluster, "cross" between clusters, or "" for both
}

// seriesKindsOf returns the kinds of series that a mistake belongs to, the widest first. A bank may have the bug for
// all transfers, only for debits or only for credits, or only for those of them within or between clusters.
func seriesKindsOf(mistake transferMistake) []seriesKind {
	transfer := mistake.side.transfer
	all := seriesKind{rightTimes: transfer.timesToApply, extraTimes: mistake.extraTimes}

	sameDirection := all
	sameDirection.direction = cmp.Compare(mistake.side.change, 0)

	sameScope := sameDirection
	sameScope.scope = transfer.call.Kind
	return slices.Compact([]seriesKind{all, sameDirection, sameScope})
}

// trySeries offers, for each kind of series, the shortest one that adds up to the wrong balance. candidates must have
// the latest transfer first.
func (s *search) trySeries(candidates []transferMistake) {
	series := map[seriesKind]explanation{}
	sums := map[seriesKind]int64{}
	offered := map[seriesKind]bool{}
	for _, mistake := range candidates {
		tooOddToRecur := mistake.timesApplied() < 0 || mistake.extraTimes > 1
		if tooOddToRecur {
			continue
		}

		for _, kind := range seriesKindsOf(mistake) {
			if offered[kind] {
				continue
			}
			series[kind] = append(series[kind], mistake)
			sums[kind] += mistake.amount()
			if s.difference.explainedBy(sums[kind]) {
				offered[kind] = true
				s.offer(series[kind], s.maxCharged(kind))
			}
		}
	}
}

// maxCharged returns how many transfers of a series add to its cost. A read or a replica that lacks the last 20 commits
// has made one mistake, not 20: it shows an earlier state. So that series costs as much as one transfer. Any other
// series is charged for up to maxTransfersCombined.
func (s *search) maxCharged(kind seriesKind) int {
	lacksLatestCommits := kind == seriesKind{rightTimes: once, extraTimes: -1}
	mayShowEarlierState := s.wrong.read != nil || s.account.replicasDiffer
	if lacksLatestCommits && mayShowEarlierState {
		return 1
	}
	return maxTransfersCombined
}
