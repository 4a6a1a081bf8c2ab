package gradebook

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/grade/gradebook/overview"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
)

// This file tells staff what paxbank could not judge or check.

// fitsLineForAll reports whether `all-waiting` would give a submission a score.
func fitsLineForAll(g *score.Grade) bool { return hasCertainPoints(g) && !g.NeedsOwnLine() }

// limits says which expected rows cost every submission points, whom the line for all leaves waiting, and whom it has
// cost points before it did so.
func (c *Class) limits() []string {
	waits := func(g *score.Grade) bool { return hasCertainPoints(g) && g.NeedsOwnLine() }
	wouldWait := func(g *score.Grade) bool { return g.WouldWait() != "" }
	isOutdatedUnseen := func(g *score.Grade) bool { return isOutdated(g) && !slices.Contains(c.shown(), g) }
	return slices.Concat(
		suite.WrongRows(c.Suite),
		c.naming(isOutdatedUnseen, "These scores are outdated, so the upload leaves them out. Name them to grade them again: %s"),
		c.naming(waits, "You must score these by hand, or by their reason. The override `all-waiting` skips them: %s"),
		c.naming((*score.Grade).LostToLimit, "Warning: all-waiting has counted as lost what paxbank cannot judge. "+
			"These scores stay, and are probably too low. Read the reports, and set each score in the overrides: %s"),
		c.naming(wouldWait, "Warning: an earlier release has given these a final score, and today they would wait for you. "+
			"The scores stay, and their notes say why. Check them, or name them with --again: %s"),
		c.naming(c.lostToSharedTime, "Warning: an earlier release has counted sets as lost because other sets had used up their time. "+
			"These scores stay, and may be too low. Grade them with --again: %s"),
	)
}

// lostToSharedTime reports whether a release up to 0.9.0 has made a loss final at a default limit, or at one that
// several sections share.
func (c *Class) lostToSharedTime(g *score.Grade) bool {
	ofSubmission := machine.ErrSubmissionTime.Error()
	for i := range min(len(g.Sections), len(c.Suite.Sections)) {
		r := &g.Sections[i]
		cutOff := func(run score.SectionRun) bool {
			shared := suite.LimitsEachSet(&c.Suite.Sections[i])
			if run.Note == ofSubmission {
				shared = len(g.Sections) > 1 || !suite.LimitsSubmission(c.Suite)
			}
			return run.OutOfTime && !run.Untested && shared
		}
		lost := g.Override == nil && r.Score != nil && *r.Score < r.Max
		if lost && (r.Note == ofSubmission || slices.ContainsFunc(r.Runs, cutOff)) {
			return true
		}
	}
	return false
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
	return []string{strings.Join(textfmt.Wrapped(text, textfmt.Columns, reviewLines), "\n")}
}

// notSearched names the first section in which the search for the reference server could not be made.
func notSearched(g *score.Grade) []overview.Doubt {
	for _, r := range g.Sections {
		if slices.ContainsFunc(r.Runs, func(run score.SectionRun) bool { return run.NotSearched }) {
			return []overview.Doubt{{Title: score.NotSearched.Cause(), Next: score.NotSearched.Review().Next, Where: r.Name}}
		}
	}
	return nil
}
