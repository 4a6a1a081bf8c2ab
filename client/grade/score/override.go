package score

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"paxbank/client/support/textfmt"
)

// Override is a total score that staff have set.
type Override struct {
	Score  float64 `json:"score"`
	Reason string  `json:"reason"`
	// Certain: staff have accepted the points that are certain, so Score follows the runs and the suite.
	Certain bool `json:"certain,omitempty"`
	// Line is the name in the overrides by which certain points were accepted. Release 0.7.0 stored none.
	Line string `json:"line,omitempty"`
}

// AllWaiting is the name in the overrides for all submissions that have run, and wait for staff.
const AllWaiting = "all-waiting"

// IsLineForReason reports whether a name in the overrides stands for all submissions that wait for one reason.
func IsLineForReason(name string) bool {
	return slices.ContainsFunc(Reasons, func(m Meaning) bool { return m.Effect != Final && m.Reason.Line() == name })
}

// CertainPoints returns the total of a grade if staff accept the points that are certain. ok is false unless every
// section without a score waits for staff, and one does. ran is true if all of these have run.
func (g *Grade) CertainPoints() (total float64, ran, ok bool) {
	ran = true
	for i := range g.Sections {
		r := &g.Sections[i]
		switch {
		case r.Score != nil:
			total += *r.Score
		case r.Review == nil:
			return 0, false, false
		default:
			total += r.Certain
			ran = ran && r.Status == Graded
			ok = true
		}
	}
	return Tidy(total), ran, ok
}

// LostToLimit reports whether a grade keeps a score of an earlier release, in which the line for all has counted as
// lost what paxbank cannot judge.
func (g *Grade) LostToLimit() bool {
	return g.Override != nil && g.Override.Certain && g.Override.Line == ""
}

// String returns the override as a note.
func (o Override) String() string {
	if o.Certain {
		return fmt.Sprintf("staff have accepted the %s points that are certain: %s", Format(o.Score), textfmt.OneLine(o.Reason))
	}
	return fmt.Sprintf("score set to %s by staff: %s", Format(o.Score), textfmt.OneLine(o.Reason))
}

// Adjustment is a number of points that staff have added to a total, or taken from it if it is negative.
type Adjustment struct {
	Points float64 `json:"add"`
	Reason string  `json:"reason"`
}

// String returns the adjustment as a note.
func (a Adjustment) String() string {
	points, verb := Format(math.Abs(a.Points)), "added"
	if a.Points < 0 {
		verb = "taken"
	}
	unit := "points"
	if points == "1" {
		unit = "point"
	}
	return fmt.Sprintf("%s %s %s by staff: %s", points, unit, verb, textfmt.OneLine(a.Reason))
}

// BindOverride records for which files staff have set the score. Those are the files of the last grading before the
// line appeared, since staff have read its report. old is that grading, or nil.
func (g *Grade) BindOverride(old *Grade) {
	switch {
	case g.Override == nil || g.Override.Certain:
		g.OverrideFor = nil
	case old == nil || !WasRead(old):
		g.OverrideFor = nil
		if WasRead(g) {
			g.OverrideFor = new(g.Content)
		}
	case old.Override != nil && *old.Override == *g.Override && old.OverrideFor != nil:
		g.OverrideFor = old.OverrideFor
	default:
		g.OverrideFor = new(old.Content)
	}
}

// WasRead reports whether a grading has looked at the submission's files, even if it could not unpack them.
func WasRead(g *Grade) bool {
	decided := func(r SectionResult) bool { return r.Status.Final() || r.Review != nil }
	return g.Content != "" || slices.ContainsFunc(g.Sections, decided)
}

// OverrideOutlived reports whether the submission has changed since staff set its score.
func (g *Grade) OverrideOutlived() bool {
	return g.Override != nil && g.OverrideFor != nil && *g.OverrideFor != g.Content
}

// Marks returns what has to stand beside the total wherever it shows: whether it is from other files or rules than
// today's, and what staff have decided. They name no section, since a section may be hidden.
func (g *Grade) Marks() (marks []string) {
	if doubt := g.Stale(); doubt != "" {
		marks = append(marks, doubt)
	}
	if g.Override != nil {
		marks = append(marks, g.Override.String())
	}
	for _, a := range g.Adjustments {
		marks = append(marks, a.String())
	}
	return marks
}

// Stale says why the total may not be what a new grading would give, or returns "".
func (g *Grade) Stale() string {
	if g.OverrideOutlived() {
		return "the submission has changed since staff set its score"
	}
	changes := g.Changes()
	if g.Override != nil && !g.Override.Certain || changes == nil {
		return ""
	}
	for i, name := range changes {
		if isField := !strings.Contains(name, " "); isField {
			changes[i] = "`" + name + "`"
		}
	}
	return "graded before a change of " + strings.Join(changes, ", ")
}

// Changes names what has changed in the suite since sections of the grade ran.
func (g *Grade) Changes() (names []string) {
	for i := range g.Sections {
		names = append(names, g.Sections[i].Outdated...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
