package score

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// OtherAttempt is an attempt of a run besides the one that its directory shows.
type OtherAttempt struct {
	// Name is the path of its directory from that of the section.
	Name string `json:"name"`
	// Why says in fixed words why it is not the only attempt.
	Why  string   `json:"reason"`
	Sets []SetRun `json:"sets"` // without their checks
}

// NewOtherAttempt returns an attempt with the verdicts of some sets.
func NewOtherAttempt(name, why string, sets []SetRun) OtherAttempt {
	other := OtherAttempt{Name: name, Why: why, Sets: slices.Clone(sets)}
	for i := range other.Sets {
		other.Sets[i].Checks = nil
	}
	return other
}

// AddOther notes a further attempt of the run, whose files are in the directory of that name.
func (r *SectionRun) AddOther(name, why string, attempt *SectionRun) {
	r.Others = append(r.Others, NewOtherAttempt(name, why, attempt.Sets))
	for _, inner := range attempt.Inner {
		_, within, _ := strings.Cut(inner.Name, "/")
		inner.Name = path.Join(name, within)
		r.Others = append(r.Others, inner)
	}
}

// AddInner notes an attempt whose name is a path from the run's directory.
func (r *SectionRun) AddInner(inner OtherAttempt) {
	inner.Name = path.Join(path.Base(r.Dir), inner.Name)
	r.Inner = append(r.Inner, inner)
}

// FurtherAttempts returns all besides the one that counts.
func (r *SectionRun) FurtherAttempts() []OtherAttempt { return slices.Concat(r.Others, r.Inner) }

// String returns the verdicts and the kinds of mistakes. It quotes no command and no output, so that students may
// see it of any section.
func (o OtherAttempt) String() string {
	var sets []string
	for _, set := range o.Sets {
		text := fmt.Sprintf("set %d ", set.Set)
		for _, earlier := range set.Earlier {
			text += earlier.Verdict + ", then "
		}
		text += string(set.Verdict)
		if len(set.Causes) > 0 && set.Causes[0].Name != "" {
			text += " (" + set.Causes[0].Title + ")"
		}
		sets = append(sets, text)
	}
	return fmt.Sprintf("Another attempt (%s), %s: %s", o.Name, o.Why, strings.Join(sets, "; "))
}

// FailuresSetAside counts the attempts of a set that have failed, besides the one that counts.
func (r *SectionRun) FailuresSetAside(set *SetRun) (failures int) {
	var attempts []record.Attempt
	for _, other := range r.Others {
		for _, same := range other.Sets {
			if same.Set == set.Set {
				attempts = slices.Concat(attempts, same.Earlier, []record.Attempt{{Verdict: string(same.Verdict)}})
			}
		}
	}
	if set.FromOtherAttempt && set.Verdict == result.Fail { // it is one of these
		failures--
	} else {
		attempts = append(attempts, set.Earlier...)
	}
	for _, attempt := range attempts {
		if attempt.Verdict == string(result.Fail) {
			failures++
		}
	}
	return failures
}
