package regrade

import (
	"slices"

	"paxbank/client/judge/result"
	"paxbank/client/report"
)

// Absent is the verdict of a check that does not exist in one of the two results.
const Absent result.Verdict = ""

// SetChange compares the old and the new verdict of one set.
type SetChange struct {
	Set int    `json:"set"`
	Old *Score `json:"old"` // nil if the old summary lacks the set
	New *Score `json:"new"` // nil if the history lacks the set
	// Changes are the checks whose verdict or points changed: first those of the new
	// result, in its order, then those that exist only in the old one.
	Changes []Change `json:"changes"`
}

// Score is a verdict and its points.
type Score struct {
	Verdict  result.Verdict `json:"verdict"`
	Score    float64        `json:"score"`
	MaxScore float64        `json:"max_score"`
}

// Change is a check whose verdict or points changed. Old or New is Absent if the check
// exists in only one of the results.
type Change struct {
	Source    string         `json:"source"`
	Check     string         `json:"check"`
	Target    string         `json:"target"`
	Old       result.Verdict `json:"old"`
	New       result.Verdict `json:"new"`
	OldPoints float64        `json:"old_points"`
	NewPoints float64        `json:"new_points"`
	// Message is that of the new check, or of the old one if there is no new one.
	Message string `json:"message"`

	demand string
}

// Minor reports whether the change is only that a passing check without points was added
// or removed.
func (c *Change) Minor() bool {
	return c.Old == Absent && c.New == result.Pass && c.NewPoints == 0 || c.Old == result.Pass && c.New == Absent && c.OldPoints == 0
}

// Changed reports whether the verdict, the points or any check changed.
func (c *SetChange) Changed() bool {
	return len(c.Changes) > 0 || c.Old == nil || c.New == nil || *c.Old != *c.New
}

// OldScore returns the old verdict of the run, or nil if there is none.
func (r *Regrade) OldScore() *Score {
	if r.Old == nil {
		return nil
	}
	return &Score{r.Old.Verdict, r.Old.Score, r.Old.MaxScore}
}

// NewScore returns the new verdict of the run.
func (r *Regrade) NewScore() *Score {
	rv := r.Verdict()
	return &Score{rv.Verdict, rv.Score, rv.MaxScore}
}

// Sets compares all sets of the history, followed by those that only the old summary
// has.
func (r *Regrade) Sets() []SetChange {
	var old []report.Set // that no set of the history has been compared with
	if r.Old != nil {
		old = slices.Clone(r.Old.Sets)
	}
	var out []SetChange
	for i := range r.Verdicts {
		v := &r.Verdicts[i]
		c := SetChange{Set: v.Set, New: &Score{v.Verdict, v.Score, v.MaxScore}}
		var before []result.Check
		if j := slices.IndexFunc(old, func(s report.Set) bool { return s.Set == v.Set }); j >= 0 {
			c.Old, before = &Score{old[j].Verdict, old[j].Score, old[j].MaxScore}, old[j].Checks
			old = slices.Delete(old, j, j+1)
		}
		c.Changes = changes(before, v.Checks)
		out = append(out, c)
	}
	for _, s := range old {
		out = append(out, SetChange{Set: s.Set, Old: &Score{s.Verdict, s.Score, s.MaxScore}, Changes: changes(s.Checks, nil)})
	}
	return out
}

// changes compares the checks of one set.
func changes(before, now []result.Check) []Change {
	// Failed checks are listed first, so the position tells nothing until those with equal values have been paired.
	counterparts := map[*result.Check]*result.Check{}
	pair(counterparts, before, now, func(c *result.Check) checkKey { return checkKey{c.Source, c.Check, c.Target, c.Expected} })
	pair(counterparts, before, now, func(c *result.Check) checkKey { return checkKey{c.Source, c.Check, c.Target, ""} })

	list := []Change{}
	for i := range now {
		c := changeOf(&now[i])
		c.New, c.NewPoints = now[i].Verdict, now[i].Points
		if old := counterparts[&now[i]]; old != nil {
			c.Old, c.OldPoints = old.Verdict, old.Points
		}
		if c.Old != c.New || c.OldPoints != c.NewPoints {
			list = append(list, c)
		}
	}
	for i := range before {
		if old := &before[i]; counterparts[old] == nil {
			c := changeOf(old)
			c.Old, c.OldPoints = old.Verdict, old.Points
			list = append(list, c)
		}
	}
	return list
}

// changeOf returns a change that names a check, and has no verdicts yet.
func changeOf(c *result.Check) Change {
	return Change{Source: c.Source, Check: c.Check, Target: c.Target, Message: c.Message, demand: c.Demand()}
}

type checkKey struct{ source, check, target, expected string }

// pair makes counterparts of the checks that have none yet and have the same key. Several with one key are paired by
// position. counterparts has each pair in both directions.
func pair(counterparts map[*result.Check]*result.Check, before, now []result.Check, keyOf func(*result.Check) checkKey) {
	unpaired := map[checkKey][]*result.Check{}
	for i := range before {
		if old := &before[i]; counterparts[old] == nil {
			unpaired[keyOf(old)] = append(unpaired[keyOf(old)], old)
		}
	}
	for i := range now {
		c, key := &now[i], keyOf(&now[i])
		if candidates := unpaired[key]; counterparts[c] == nil && len(candidates) > 0 {
			counterparts[c], counterparts[candidates[0]] = candidates[0], c
			unpaired[key] = candidates[1:]
		}
	}
}
