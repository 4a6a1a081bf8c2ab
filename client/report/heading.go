package report

import (
	"fmt"
	"slices"

	"paxbank/client/judge/result"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// heading returns what a report begins with: the score, and how its parts have ended, as in
// "90 of 100 points" and "9 of 10 sets passed, 1 failed".
func (g *Grade) heading() (score, tally string) {
	score, tally = points(g.Score)+" of "+points(g.Max)+" points", g.tally()
	switch open := g.notGradedPoints(); {
	case open > 0 && g.Override != nil && *g.Override == g.Score: // unless sections are hidden
		return points(g.Score) + " of " + points(g.Max+open) + " points", "set by staff"
	case open > 0 && g.Max == 0:
		return notGraded, "no score yet, of " + points(open) + " points"
	case open > 0:
		tally += "; another " + points(open) + " points have no score yet"
	}
	return score, tally
}

// tally counts the sections by how they ended, or returns "" if there are none. The sections of
// a run are its sets.
func (g *Grade) tally() string {
	sections := slices.DeleteFunc(slices.Clone(g.Sections), func(s Section) bool { return s.Name == endOfRun })
	if len(sections) == 0 {
		return ""
	}
	parts, all, noun := sections, textfmt.Count(len(sections), "section"), "set"
	if len(parts) == 1 && !parts[0].NotGraded && len(parts[0].Sets) > 1 { // "0 of 1 section" would say little
		parts = lists.Map(parts[0].Sets, func(set GradedSet) Section { return Section{Verdict: set.Verdict} })
	}
	if g.Submission == "" || len(parts) != len(sections) {
		all, noun = textfmt.Count(len(parts), "set"), ""
	}

	ended := map[string]int{}
	for i := range parts {
		switch s := &parts[i]; {
		case s.NotGraded: // heading names their points
		case s.notRun():
			ended["not run"]++
		case s.Verdict == result.Pass:
			ended["passed"]++
		case s.Verdict == result.Fail:
			ended["failed"]++
		default:
			ended["unknown"]++
		}
	}
	if len(parts) > 1 && ended["unknown"] == len(parts) { // "0 of 3 sets passed" would read as three failures
		return "no verdict for " + all
	}
	text := fmt.Sprintf("%d of %s passed", ended["passed"], all)
	for _, how := range []string{"failed", "unknown", "not run"} {
		if ended[how] > 0 {
			text += fmt.Sprintf(", %d %s", ended[how], how)
		}
	}
	return text + withoutFaults(g.verdicts(), noun)
}

// notRun reports whether the section was skipped, or was never reached.
func (s *Section) notRun() bool {
	if len(s.Sets) == 1 {
		return s.Sets[0].Skipped
	}
	return s.NotReached && len(s.Sets) == 0 && s.Verdict == result.Unknown
}
