package gradebook

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/escape"
	"paxbank/client/internal/grading/gradebook/overview"
	"paxbank/client/internal/grading/score"
	"paxbank/client/internal/grading/wording"
)

// This file tells staff what paxbank could not judge or check.

// fitsLineForAll reports whether `all-waiting` would give a submission a score.
func fitsLineForAll(g *score.Grade) bool { return hasCertainPoints(g) && !g.MeetsLimit() }

// limits says whom the line for all leaves waiting, and whom it has cost points before it did so.
func (c *Class) limits() []string {
	waits := func(g *score.Grade) bool { return hasCertainPoints(g) && g.MeetsLimit() }
	return slices.Concat(
		c.naming(waits, "A limit of paxbank must cost no points, so all-waiting leaves these waiting. "+
			"A person has to give each its score: %s"),
		c.naming((*score.Grade).LostToLimit, "Warning: all-waiting has counted as lost what paxbank cannot judge. "+
			"These scores stay, and are probably too low. Read the reports, and set each score in the overrides: %s"),
	)
}

// naming returns a paragraph that ends with the names of some submissions, or nil if there are none.
func (c *Class) naming(applies func(*score.Grade) bool, format string) []string {
	var names []string
	for _, g := range c.All() {
		if applies(g) {
			names = append(names, escape.Text(g.Submission))
		}
	}
	if names == nil {
		return nil
	}
	text := fmt.Sprintf(format, strings.Join(names, ", "))
	return []string{strings.Join(wording.Wrapped(text, wording.Columns, reviewLines), "\n")}
}

// notSearched names the first section in which the search for the reference server could not be made.
func notSearched(g *score.Grade) []overview.Doubt {
	for _, r := range g.Sections {
		if slices.ContainsFunc(r.Runs, func(run score.SectionRun) bool { return run.NotSearched }) {
			return []overview.Doubt{{Title: score.NotSearched.Cause, Next: score.NotSearched.Next, Where: r.Name}}
		}
	}
	return nil
}
