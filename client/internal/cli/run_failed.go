package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"

	"paxbank/client/harness"
	"paxbank/client/internal/judge"
	"paxbank/client/internal/support/format"
	"paxbank/client/plan"
	"paxbank/client/report"
)

// maxEarlierRuns bounds how far --failed looks back for a set that has not run of late.
const maxEarlierRuns = 50

// selectFailed leaves the sets that --failed asks for. If there are none it leaves all, since a run of nothing would
// look like a pass.
func (r *runOfFiles) selectFailed() error {
	if !r.Failed {
		return nil
	}
	var left []*plan.Plan
	for _, p := range r.plans {
		if sets := failedSets(p, lastVerdicts(r.Results, p)); len(sets) > 0 {
			r.d.note("--failed: %d of %s of %s", len(sets), format.Count(len(p.Sets), "set"), p.Path)
			p.Sets = sets
			left = append(left, p)
		}
	}
	if left == nil {
		r.d.note("--failed: no set failed last time, so all sets run")
		return nil
	}
	r.plans = left
	return nil
}

// failedSets returns the sets whose last verdict is no pass, and the earlier ones on which they depend.
func failedSets(p *plan.Plan, last map[int]*judge.SetVerdict) (sets []plan.Set) {
	needed := false
	for _, set := range slices.Backward(p.Sets) {
		v := last[set.Number]
		failed := v != nil && v.Verdict != judge.Pass
		if failed || needed {
			sets = append(sets, set)
			needed = needed || p.KeepState || judge.NeedsSetsBefore(v)
		}
	}
	slices.Reverse(sets)
	return sets
}

// lastVerdicts returns the verdict that each set of a plan got when it last ran, by its number.
func lastVerdicts(results string, p *plan.Plan) map[int]*judge.SetVerdict {
	last := map[int]*judge.SetVerdict{}
	runs := subdirectories(filepath.Join(results, harness.Stem(p.Path))) // their names are their times
	for _, dir := range slices.Backward(runs[max(0, len(runs)-maxEarlierRuns):]) {
		for number, v := range worstVerdicts(dir, p.Path) {
			if last[number] == nil {
				last[number] = v
			}
		}
		if !slices.ContainsFunc(p.Sets, func(s plan.Set) bool { return last[s.Number] == nil }) {
			break
		}
	}
	return last
}

// worstVerdicts returns the verdicts of a run directory. After --repeat, a set has passed only if it always has.
func worstVerdicts(dir, testSet string) map[int]*judge.SetVerdict {
	runs := []string{dir}
	if exists(filepath.Join(dir, "repeat.json")) {
		runs = subdirectories(dir)
	}
	worst := map[int]*judge.SetVerdict{}
	for _, run := range runs {
		for _, s := range storedSets(run, testSet) {
			if !s.Skipped && (worst[s.Set] == nil || s.Verdict != judge.Pass) {
				worst[s.Set] = &judge.SetVerdict{Verdict: s.Verdict, Causes: s.Causes}
			}
		}
	}
	return worst
}

// storedSet is the part of report.Set that --failed reads.
type storedSet struct {
	Set     int
	Verdict judge.Verdict
	Skipped bool
	Causes  []judge.Cause
}

// storedSets returns nil if the directory has no summary, or that of another file with the same name.
func storedSets(run, testSet string) []storedSet {
	var summary struct {
		TestSet string
		Sets    []storedSet
	}
	data, _ := os.ReadFile(filepath.Join(run, report.SummaryFile)) // no data is no JSON
	if json.Unmarshal(data, &summary) != nil || filepath.Clean(summary.TestSet) != filepath.Clean(harness.Relative(testSet)) {
		return nil
	}
	return summary.Sets
}
