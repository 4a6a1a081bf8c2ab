package gradebook

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/roster"
	"paxbank/client/grade/score"
	"paxbank/client/support/textfmt"
)

// PrintRoster says what was filled into the roster, and what is left for a person. It prints nothing for a class
// without a roster.
func (c *Class) PrintRoster(w io.Writer) error {
	r := c.Roster
	if r == nil || r.filled == nil {
		return nil
	}
	filled := map[string]bool{}
	for _, m := range r.matches {
		if m.Scored() {
			filled[m.Submission] = true
		}
	}
	text := fmt.Sprintf("\nRoster with %d of %d submissions: %s\n", len(filled), len(c.All()), disk.Shown(disk.Abs(filepath.Join(c.Dir, MatchesFile))))
	lines := slices.Concat(c.aboutColumn(), c.aboutMaximum(), c.notTaken(), r.notes, r.findings(c.byName()))
	for _, line := range lines {
		text += "  " + textfmt.OneLine(line) + "\n"
	}
	text += MatchesFile + " has every row with its submission and the reason.\n"
	if slices.ContainsFunc(r.matches, func(m roster.Match) bool {
		return m.Doubt || m.Status == roster.Proposed || m.Status == roster.Invalid || m.Status == roster.NoRow
	}) {
		text += "Confirm or correct matches in " + ConfirmedFile + ", and grade again.\n"
	}
	if slices.ContainsFunc(r.matches, r.keepsNumber) {
		text += "paxbank has not given the numbers that it left as they were. To replace one,\nconfirm that in " + ConfirmedFile + ", and grade again.\n"
	}
	text += c.uploadSteps()
	_, err := io.WriteString(w, text)
	return err
}

func (c *Class) aboutColumn() []string {
	table := c.Roster.filled
	lines := []string{fmt.Sprintf("the scores are in the column %q", table.Column)}
	if table.Added {
		lines[0] = fmt.Sprintf("added the column %q (--roster-column names an existing one)", table.Column)
	}
	if table.Unread() {
		lines = append(lines, "warning: Moodle reads no added column; give the heading of its grades with --roster-column")
	}
	for _, similar := range table.Similar {
		lines = append(lines, fmt.Sprintf("the column %q is left as it was", similar))
	}
	if table.LacksGradingTime() {
		lines = append(lines, `warning: Moodle needs the column "Last modified (grade)"; export again`)
	}
	return lines
}

// findings returns a line for each match that staff should know of, the most important first.
func (r *Roster) findings(grades map[string]*score.Grade) (lines []string) {
	list := func(is roster.Status, format func(roster.Match) string) {
		for _, m := range r.matches {
			if m.Status == is {
				lines = append(lines, format(m))
			}
		}
	}
	withReason := func(m roster.Match) string {
		return fmt.Sprintf("%s: %s", m.Status, strings.TrimSuffix(m.Submission+" ("+m.Reason+")", " ()"))
	}
	list(roster.Invalid, withReason)
	list(roster.Proposed, func(m roster.Match) string {
		return fmt.Sprintf("to confirm: %s for %s (%s)", m.Submission, m.Row, m.Reason)
	})
	list(roster.Replaced, func(m roster.Match) string { return fmt.Sprintf("replaced: %s of %s by %s", m.Before, m.Row, m.Score) })
	list(roster.Marked, func(m roster.Match) string {
		return fmt.Sprintf("left as it was: %s of %s (the submission has %s)", m.Before, m.Row, textfmt.OrNoScore(m.Score))
	})
	list(roster.NoRow, withReason)
	list(roster.NoScore, func(m roster.Match) string {
		if g := grades[m.Submission]; g != nil && g.Score != nil {
			return fmt.Sprintf("outdated: %s (%s); left out", m.Submission, whyEarlier(g))
		}
		return "no score yet: " + m.Submission
	})
	list(roster.NotCounted, withReason)
	for _, m := range r.matches {
		if m.Doubt {
			lines = append(lines, fmt.Sprintf("check: %s is entered for %s only, whose name differs", m.Submission, m.Row))
		}
		if m.SiteStatus != "" && m.Status == roster.NoSubmission {
			lines = append(lines, fmt.Sprintf("not in the download: %s is %q", m.Row, m.SiteStatus))
		} else if m.SiteStatus != "" {
			lines = append(lines, fmt.Sprintf("check: %s counts, but is %q", m.Submission, m.SiteStatus))
		}
		if m.Late && m.Status != roster.Proposed {
			lines = append(lines, "handed in late: "+m.Submission)
		}
	}
	for _, m := range r.matches {
		if r.given && m.Status == roster.NoSubmission && m.SiteStatus == "" {
			lines = append(lines, "no submission: "+m.Row)
		}
	}
	seen := map[string]bool{} // a team has several rows
	return slices.DeleteFunc(lines, func(line string) bool {
		twice := seen[line]
		seen[line] = true
		return twice
	})
}
