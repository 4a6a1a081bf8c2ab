package gradebook

import (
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

// rosterScore returns a submission's score as the roster gets it, or "".
func (c *Class) rosterScore(g *score.Grade) string {
	from, to := c.Suite.Max(), suite.RosterMax(c.Suite)
	if g.Score == nil || from == to {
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
	stated, isStated := table.Maximum()
	switch {
	case isStated && score.Format(stated) != full:
		lines = append(lines, fmt.Sprintf("warning: its maximum is %s, but the scores are out of %s", table.Max, full))
		if stated > 0 {
			lines = append(lines, fmt.Sprintf("to scale them, write `scale_to: %s` in the suite", score.Format(stated)))
		}
	case !isStated && table.Importer().HidesMax:
		lines = append(lines, fmt.Sprintf("the export has no maximum; if it is not %s, set `scale_to` in the suite", full))
	}
	return lines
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
		case m.Scored() && hasLimit && points > limit:
			lines = append(lines, fmt.Sprintf("above the maximum: %s has %s; %s", m.Row, m.Score, importer.AboveMax))
		}
	}
	return lines
}

// uploadSteps says how the scores get to the site.
func (c *Class) uploadSteps() string {
	if !slices.ContainsFunc(c.Roster.matches, func(m roster.Match) bool { return m.Scored() }) {
		return "There is no score to upload yet.\n"
	}
	text := "Upload this file, which changes no other column:\n"
	text += "  " + disk.Shown(disk.Abs(filepath.Join(c.Dir, UploadFile))) + "\n"
	for _, step := range c.Roster.filled.Importer().Steps {
		text += report.Wrap("  - "+step, textfmt.Columns) + "\n"
	}
	return text + "  This also overwrites a grade that a teacher has changed on the site.\n" +
		"  To keep such a grade, first put it into the suite's `overrides`.\n"
}
