package score

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/judge"
	"paxbank/client/record"
)

// OtherAttempt is an attempt of a run besides the one that its directory shows.
type OtherAttempt struct {
	// Name is that of its directory, which lies beside the run's.
	Name string `json:"name"`
	// Why says in fixed words why it is not the only attempt.
	Why  string   `json:"reason"`
	Sets []SetRun `json:"sets"` // without their checks
}

// AddOther notes a further attempt of the run.
func (r *SectionRun) AddOther(name, why string, sets []SetRun) {
	other := OtherAttempt{Name: name, Why: why, Sets: slices.Clone(sets)}
	for i := range other.Sets {
		other.Sets[i].Checks = nil
	}
	r.Others = append(r.Others, other)
}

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
	var attempts []record.Try
	for _, other := range r.Others {
		for _, same := range other.Sets {
			if same.Set == set.Set {
				attempts = slices.Concat(attempts, same.Earlier, []record.Try{{Verdict: string(same.Verdict)}})
			}
		}
	}
	if set.Carried && set.Verdict == judge.Fail { // it is one of these
		failures--
	} else {
		attempts = append(attempts, set.Earlier...)
	}
	for _, attempt := range attempts {
		if attempt.Verdict == string(judge.Fail) {
			failures++
		}
	}
	return failures
}
