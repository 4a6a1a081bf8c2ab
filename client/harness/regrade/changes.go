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

// changes compares the checks of one set. Checks correspond if they have the same
// source, name and target; if there are several of these, they correspond by position.
func changes(before, now []result.Check) []Change {
	type key struct{ source, check, target string }
	keyOf := func(c *result.Check) key { return key{c.Source, c.Check, c.Target} }
	left := map[key][]*result.Check{}
	for i := range before {
		k := keyOf(&before[i])
		left[k] = append(left[k], &before[i])
	}
	list := []Change{}
	for i := range now {
		n := &now[i]
		c := Change{Source: n.Source, Check: n.Check, Target: n.Target, New: n.Verdict, NewPoints: n.Points, Message: n.Message}
		k := keyOf(n)
		if of := left[k]; len(of) > 0 {
			c.Old, c.OldPoints = of[0].Verdict, of[0].Points
			left[k] = of[1:]
		}
		if c.Old != c.New || c.OldPoints != c.NewPoints {
			list = append(list, c)
		}
	}
	for i := range before {
		b := &before[i]
		if of := left[keyOf(b)]; len(of) > 0 && of[0] == b {
			left[keyOf(b)] = of[1:]
			list = append(list, Change{Source: b.Source, Check: b.Check, Target: b.Target, Old: b.Verdict, OldPoints: b.Points, Message: b.Message})
		}
	}
	return list
}
