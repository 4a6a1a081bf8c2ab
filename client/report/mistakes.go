package report

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// A run tells each mistake once, after its tables. The one to begin with comes last, where the eye rests: see Advise.

// maxCauses is the number of mistakes that are printed for a set.
const maxCauses = 3

// maxOthers is the number of mistakes, and that of other missed rows, that are printed for a run.
const maxOthers = 10

// told is a mistake on the screen: the cause of a set, by their positions, and further sets that have the same.
type told struct {
	set, cause int
	alsoIn     []string
}

// mistakesOf returns the mistakes of a run. first is the position of the set to begin with, or -1; its first mistake
// leads the list.
func mistakesOf(sets []result.SetVerdict, first int) (list []*told) {
	earlier := map[string]*told{}
	add := func(set int) {
		v := &sets[set]
		findings := result.Findings(v)
		for i, f := range findings[:min(len(findings), maxCauses)] {
			key := sameness(v, i, &f)
			switch same := earlier[key]; {
			case same == nil:
				earlier[key] = &told{set: set, cause: i}
				list = append(list, earlier[key])
			case same.set != set:
				same.addSet(v.Set)
			}
		}
	}

	if first >= 0 {
		add(first)
	}
	for set := range sets {
		if set != first {
			add(set)
		}
	}
	return list
}

func (t *told) addSet(number int) {
	if text := strconv.Itoa(number); len(t.alsoIn) == 0 || t.alsoIn[len(t.alsoIn)-1] != text {
		t.alsoIn = append(t.alsoIn, text)
	}
}

// sameness returns a text that is equal for findings of the same mistake. f is the i-th finding of a set.
func sameness(v *result.SetVerdict, i int, f *result.Finding) string {
	switch {
	case rowsOfCause(v, i) != nil: // each row has to be corrected
		return fmt.Sprint(v.Set, i)
	case f.Name != "": // another error in a log is another fact, and is told too
		return fmt.Sprint(v.Verdict, f.Name, f.Title, v.Causes[i].Logged)
	}
	return string(v.Verdict) + f.Title + f.Evidence
}

// setToBeginWith returns the position of the set whose first mistake Advise prints, or -1.
func setToBeginWith(run *record.Run, rv *result.RunVerdict) int {
	i := judge.Clearest(rv.Sets)
	if i >= 0 && run.Interrupted && rv.Sets[i].Verdict != result.Fail {
		return -1
	}
	return i
}

// otherMistakes prints the mistakes that Advise leaves out, and then the missed rows that no mistake quotes. It
// prints only the first ones, and names the file that has all.
func (s *Screen) otherMistakes(run *record.Run, rv *result.RunVerdict, expectedFile, fileWithAll string) {
	first := setToBeginWith(run, rv)
	all := slices.DeleteFunc(mistakesOf(rv.Sets, first), func(m *told) bool {
		// To press Ctrl-C is no mistake. Advise names the set.
		return run.Sets[m.set].EndedBy == record.ByUser && rv.Sets[m.set].Verdict != result.Fail
	})

	leftOut := max(len(all)-maxOthers, 0)
	all = all[:len(all)-leftOut]

	headed := false
	for _, m := range all {
		v := &rv.Sets[m.set]
		if m.set == first && m.cause == 0 {
			continue
		}
		if !headed {
			headed = true
			s.title("Other mistakes")
		}
		s.cause(v, m.cause)
		s.alsoIn(m)
		if m.cause == 0 {
			s.deadlineHint(&run.Sets[m.set], v)
		}
	}

	s.restIsIn(leftOut, "more mistake", fileWithAll)

	if !s.Quiet {
		t := rowTable(untold(rv.Sets, all), isMismatch)
		leftOut = max(len(t.rows)-maxOthers, 0)
		t.rows = t.rows[:len(t.rows)-leftOut]
		s.titled("Other missed rows of "+expectedFile, t)
		s.restIsIn(leftOut, "more missed row", fileWithAll)
	}
}

// restIsIn names the file that has the things which the screen has left out, if there are any.
func (p *printer) restIsIn(leftOut int, noun, file string) {
	if leftOut > 0 {
		p.text("", 0, 2, fmt.Sprintf("%s: see %s", textfmt.Count(leftOut, noun), file))
	}
}

// alsoIn names the further sets that have a mistake.
func (p *printer) alsoIn(m *told) {
	const named = 12 // the lines of the sets show all that failed
	switch {
	case len(m.alsoIn) == 1:
		p.printf("  The same in set %s.\n", m.alsoIn[0])
	case len(m.alsoIn) > named:
		p.printf("  The same in %d more sets.\n", len(m.alsoIn))
	case len(m.alsoIn) > 1:
		p.text("  ", 2, 4, "The same in sets "+strings.Join(m.alsoIn, ", ")+".")
	}
}

// deadlineHint says why a set whose commands were late has not failed.
func (p *printer) deadlineHint(set *record.Set, v *result.SetVerdict) {
	if len(v.Causes) > 0 && v.Verdict == result.Unknown && late(set) {
		p.text("  ", 2, 4, "unknown, not fail: commands reached their deadline, but a correct bank can be that slow; "+
			"--deadline gives them more time")
	}
}
