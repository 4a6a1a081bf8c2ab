package finding

import (
	"paxbank/client/internal/judge/gap"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// Sheet collects the findings of a set, and what they leave out.
type Sheet struct {
	Set      *record.Set // as it is judged
	Rows     []testset.Expectation
	Findings []Finding
	Gaps     []gap.Gap
	// Disputed are the items that were not judged on some node, since an earlier set has paid for them.
	Disputed []int64
}

// Skip notes that some things of a kind were not judged.
func (j *Sheet) Skip(kind gap.Kind, count int) {
	if count > 0 {
		j.Gaps = append(j.Gaps, kind.Count(count))
	}
}
