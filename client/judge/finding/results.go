package finding

import (
	"cmp"
	"slices"

	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
)

// Results are the findings of some checks, together with what these checks could not judge.
type Results struct {
	Findings []Finding
	Gaps     []gap.Gap
	// Disputed are the items that were left out on some node, because an earlier set has already failed for them.
	Disputed []int64
}

// Add appends findings.
func (r *Results) Add(findings ...Finding) { r.Findings = append(r.Findings, findings...) }

// NotJudged notes that count things of a kind, such as reads without an answer, could not be judged. It does nothing if
// count is 0.
func (r *Results) NotJudged(kind gap.Kind, count int) {
	if count > 0 {
		r.Gaps = append(r.Gaps, kind.Count(count))
	}
}

// Merge appends what other has: its findings, its counts of what was not judged, and the items that it has skipped
// because an earlier set has failed for them.
func (r *Results) Merge(other Results) {
	r.Add(other.Findings...)
	r.Gaps = append(r.Gaps, other.Gaps...)
	r.Disputed = append(r.Disputed, other.Disputed...)
}

// Verdict returns the most severe verdict of the findings. Without findings it is Pass.
func (r *Results) Verdict() result.Verdict {
	verdict := result.Pass
	for i := range r.Findings {
		verdict = result.MoreSevere(verdict, r.Findings[i].Verdict)
	}
	return verdict
}

// MaxListed is how many findings of one kind a report lists one by one.
const MaxListed = 20

// Limit sorts findings with the most severe first, and keeps the first MaxListed. It replaces the others by one finding
// that counts them. With the plural "wrong items", the message of that finding is "7 more wrong items".
func Limit(findings []Finding, plural string) []Finding {
	slices.SortStableFunc(findings, func(a, b Finding) int { return result.Compare(a.Verdict, b.Verdict) })
	if len(findings) <= MaxListed {
		return findings
	}

	omitted := findings[MaxListed:]
	summary := Finding{Kind: omitted[0].Kind, Verdict: omitted[0].Verdict, Omitted: len(omitted), WhyUnknown: omitted[0].WhyUnknown}
	summary.Delay = slices.MinFunc(omitted, compareByHarm).Delay
	summary.Explain("%d more %s", len(omitted), plural)
	return append(slices.Clip(findings[:MaxListed]), summary.Got("%d", len(omitted)))
}

// compareByHarm orders findings with the most severe verdict first, and then with those that a delay excuses least.
func compareByHarm(a, b Finding) int {
	return cmp.Or(result.Compare(a.Verdict, b.Verdict), cmp.Compare(a.Delay, b.Delay))
}
