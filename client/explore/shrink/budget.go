package shrink

import "time"

// budget is the time for all three parts of the work: to find the failure, to search for smaller sets, and to run the
// result again.
type budget struct {
	whole time.Duration
	began time.Time
}

func (b budget) left(now time.Time) time.Duration { return b.whole - now.Sub(b.began) }

// forSearch returns the time of the search, once the failure is found. The runs of the result get a quarter of the budget,
// or less if runs have been quick so far. The search gets a quarter even if the failure has taken longer than the rest.
func (b budget) forSearch(now time.Time) time.Duration {
	quarter := b.whole / 4
	forResult := min(verifyRuns*now.Sub(b.began), quarter)
	return max(b.left(now)-forResult, quarter)
}
