package gradebook

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/roster"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/report"
	"paxbank/client/support/textfmt"
)

// isPresent reports whether a grade has a score that is final, and for today's files and suite.
func isPresent(g *score.Grade) bool { return g.Score != nil && whyEarlier(g) == "" }

// isOutdated reports whether a grade has a score that the upload leaves out.
func isOutdated(g *score.Grade) bool { return g.Score != nil && !isPresent(g) }

// whyEarlier says why a score is only an earlier one, or returns "".
func whyEarlier(g *score.Grade) string {
	if Unreplaced(g) != nil {
		return cmp.Or(g.Stale(), "its last grading was not completed")
	}
	return g.Stale()
}

// rosterScore returns a submission's score as the roster gets it, or "".
func (c *Class) rosterScore(g *score.Grade) string {
	if !isPresent(g) {
		return ""
	}
	from, to := c.Suite.Max(), suite.RosterMax(c.Suite)
	if from == to {
		return score.Text(g.Score)
	}
	return score.Format(score.Tidy(*g.Score * to / from))
}

// aboutMaximum says whether the scores are scaled, and whether that fits the column.
func (c *Class) aboutMaximum() (lines []string) {
	table := c.Roster.filled
	own, full := score.Format(c.Suite.Max()), score.Format(suite.RosterMax(c.Suite))
	if own != full {
		lines = append(lines, fmt.Sprintf("the scores are scaled from %s to %s points; the reports are not", own, full))
	}
	if _, isStated := table.Maximum(); !isStated && table.Importer().HidesMax {
		lines = append(lines, fmt.Sprintf("the export has no maximum; if it is not %s, set `scale_to` in the suite", full))
	}
	return lines
}

// HasOtherMaximum reports whether the site's maximum differs from that of the scores. There is no upload then.
func (c *Class) HasOtherMaximum() bool {
	if c.Roster == nil || c.Roster.filled == nil {
		return false
	}
	stated, isStated := c.Roster.filled.Maximum()
	return isStated && score.Format(stated) != score.Format(suite.RosterMax(c.Suite))
}

// aboutOtherMaximum says why there is no upload, and what mends it.
func (c *Class) aboutOtherMaximum() string {
	stated, _ := c.Roster.filled.Maximum()
	text := fmt.Sprintf("There is no %s: the site's maximum is %s, and the suite's %s.\n",
		UploadFile, score.Format(stated), score.Format(suite.RosterMax(c.Suite)))
	if stated > 0 {
		const advice = "To multiply all scores by %.3g, write `scale_to: %s` in the suite.\n"
		text += fmt.Sprintf(advice, stated/c.Suite.Max(), score.Format(stated))
	}
	return text + "To keep them, correct the maximum on the site or in the export.\n"
}

// notTaken names every student whose score the site will not take as it is.
func (c *Class) notTaken() (lines []string) {
	importer := c.Roster.filled.Importer()
	limit, hasLimit := c.Roster.filled.Maximum()
	if !hasLimit && importer.HidesMax {
		limit, hasLimit = score.Round(suite.RosterMax(c.Suite)), true
	}
	for _, m := range c.Roster.matches {
		points, _ := strconv.ParseFloat(m.Score, 64) // from rosterScore
		switch {
		case m.Locked:
			lines = append(lines, fmt.Sprintf("grade cannot be changed: %s has %s; Moodle will drop it", m.Row, m.Score))
		case m.Scored() && hasLimit && points > limit && !c.HasOtherMaximum():
			lines = append(lines, fmt.Sprintf("above the maximum: %s has %s; %s", m.Row, m.Score, importer.AboveMax))
		}
	}
	return lines
}

// uploadSteps says how the scores get to the site.
func (c *Class) uploadSteps() string {
	if c.HasOtherMaximum() {
		return c.aboutOtherMaximum()
	}
	if !slices.ContainsFunc(c.Roster.matches, func(m roster.Match) bool { return m.Scored() }) {
		return "There is no score to upload yet.\n"
	}
	text := "Upload this file, which changes no other column:\n"
	text += "  " + disk.Shown(disk.Abs(filepath.Join(c.Dir, UploadFile))) + "\n"
	for _, step := range c.Roster.filled.Importer().Steps {
		text += report.Wrap("  - "+step, textfmt.Columns) + "\n"
	}
	return text + "  It overwrites a grade that a teacher has changed since the export.\n" +
		"  So export again first, and name that file with --roster.\n"
}
