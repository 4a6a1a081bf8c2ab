package shrink

import (
	"slices"

	"paxbank/client/harness/repeat"
)

// Among many candidates, some fail by chance, above all on a busy machine. So the smallest is measured in runs of its
// own, and gives way to a larger one if it fails rarely. This file decides that, and runs nothing.

// maxMeasured bounds the sets that are measured. The last is the whole set.
const maxMeasured = 4

// finalists returns the sets to measure, the smallest first. failed has the whole set, and then ever smaller ones.
func finalists(failed []candidate) []candidate {
	whole := failed[0]
	list := []candidate{failed[len(failed)-1]}
	for _, f := range slices.Backward(failed[1:]) {
		last := list[len(list)-1]
		// A set with only a few more commands mostly fails as rarely.
		differs := f.size() >= 2*last.size() || hasFault(f.set) && !hasFault(last.set)
		if differs && len(list) < maxMeasured-1 {
			list = append(list, f)
		}
	}
	if whole.size() > list[len(list)-1].size() {
		list = append(list, whole)
	}
	return list
}

// preferred returns which of the measured finalists is the result: the smallest that fails about as often as any. One
// failure more is chance, and not worth a longer set. If none has failed, it is the largest.
func preferred(tallies []repeat.Tally) int {
	enough := 1
	for _, t := range tallies {
		enough = max(enough, t.Fail-1)
	}
	at := slices.IndexFunc(tallies, func(t repeat.Tally) bool { return t.Fail >= enough })
	if at < 0 {
		return len(tallies) - 1
	}
	return at
}

// isDependable reports whether a set has failed in most of its runs.
func isDependable(t repeat.Tally) bool { return 2*t.Fail > t.Runs() }
