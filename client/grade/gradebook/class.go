package gradebook

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"paxbank/client/grade/identity"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/judge/result"
)

// Class is the result of grading a class.
type Class struct {
	Suite       *suite.Suite
	Dir         string
	Grades      []*score.Grade // in the order of Options.Submissions
	Others      []*score.Grade // of other submissions that were graded before, by name
	Board       *score.Board   // nil if the suite has no leaderboard
	Interrupted bool
	Spent       bool // the budget is used up
	// Kept says where the files are that a person had changed.
	Kept []string

	Roster *Roster // nil if the class has none
	// Elsewhere are the identities of the whole class, if this is a shard.
	Elsewhere map[string]identity.Identity

	reports *Plan // nil until the archive is written
}

// All returns the grades of the whole class by name.
func (c *Class) All() []*score.Grade {
	all := slices.Concat(c.Grades, c.Others)
	slices.SortFunc(all, func(a, b *score.Grade) int { return cmp.Compare(a.Submission, b.Submission) })
	return all
}

func (c *Class) byName() map[string]*score.Grade {
	grades := map[string]*score.Grade{}
	for _, g := range c.All() {
		grades[g.Submission] = g
	}
	return grades
}

// shown returns the grades that the caller asked for: all, if no submission was named.
func (c *Class) shown() []*score.Grade {
	if len(c.Grades) == 0 {
		return c.Others
	}
	return c.Grades
}

// ExitCode returns 0 if every submission has a final grade, whatever its score; 130
// after an interrupt, 70 if the grader failed, and 2 if the budget was not sufficient, a review is needed, a score
// of the class is outdated, an expected row is wrong, or the site has another maximum.
func (c *Class) ExitCode() int {
	code := result.ExitPass
	lacksUpload := c.HasOtherMaximum() && c.Elsewhere == nil // a shard leaves the upload to the merge
	hasOutdated := slices.ContainsFunc(c.All(), isOutdated)
	if suite.WrongRows(c.Suite) != nil || lacksUpload || hasOutdated {
		code = result.ExitUnknown
	}
	for _, g := range c.shown() {
		status := g.Status
		if next := Unreplaced(g); next != nil && len(c.Grades) > 0 && status != score.Broken {
			status = score.Open
			if next.Status == score.Broken {
				status = score.Broken
			}
		}
		switch {
		case status == score.Broken:
			code = result.ExitInternal
		case status == score.Open && code == result.ExitPass:
			code = result.ExitUnknown
		}
	}
	if c.Interrupted {
		return result.ExitInterrupted
	}
	return code
}

// Unreplaced returns an attempt that has not taken the place of a section's earlier result, or nil.
func Unreplaced(g *score.Grade) *score.SectionResult {
	for i := range g.Sections {
		if next := g.Sections[i].Replacement; next != nil && g.Override == nil {
			return next
		}
	}
	return nil
}

// UnknownNames returns the names in the suite's overrides that no submission has. Groups of failed builds may
// have been mended, and are left out.
func (c *Class) UnknownNames() []string {
	names := slices.Concat(slices.Collect(maps.Keys(c.Suite.Overrides)), slices.Collect(maps.Keys(c.Suite.Adjustments)))
	slices.Sort(names)
	grades := c.byName()
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		return grades[name] != nil || name == score.AllWaiting || score.IsLineForReason(name) || strings.HasPrefix(name, "build-")
	})
}
