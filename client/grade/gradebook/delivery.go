package gradebook

import (
	"cmp"
	"strings"

	"paxbank/client/grade/identity"
	"paxbank/client/grade/roster"
	"paxbank/client/grade/score"
)

// This file decides who gets which report, and names the files as a course site takes them back. It is pure.

// File is a report in the archive.
type File struct {
	Name       string
	Submission string
	Packed     bool // the report is in a zip file of its own
}

// Plan is the content of the archive.
type Plan struct {
	Site  identity.Site // that takes it back, or ""
	Files []File
	// Without names the students who get no report from the archive, by the reason.
	Without map[string][]string
}

// Use says what staff do with the archive.
func (p *Plan) Use() string {
	switch p.Site {
	case identity.Canvas:
		return `for Canvas's "Re-Upload Submissions"`
	case identity.Moodle:
		return `for Moodle's "Upload multiple feedback files in a zip"`
	case identity.Brightspace:
		return `for Brightspace's "Add Feedback Files"`
	}
	return "a file for each student"
}

// The reasons of Plan.Without.
const (
	noSubmission = "no report, since they have no submission"
	notInClass   = "no report, since they are not in the download"
	noScore      = "no report, since they have no score yet"
	unconfirmed  = "no report until their submission is confirmed"
	marked       = "no report, since their cell has a mark or another number"
	noRow        = "no report, since they are not in the roster"
	unreachable  = "no report, since the site has no file of theirs to attach it to"
	onlyInGroup  = "no report, unless Canvas has their team as a group"
)

var reasons = map[roster.Status]string{
	roster.NoSubmission: noSubmission, roster.NoScore: noScore, roster.Proposed: unconfirmed, roster.Marked: marked,
	roster.NoRow: noRow,
}

// newDelivery plans the archive. A report goes only to those whom the matches give its score.
func newDelivery(grades map[string]*score.Grade, matches []roster.Match) Plan {
	p := Plan{Site: siteOf(grades), Without: map[string][]string{}}
	reached := map[string]bool{} // submissions
	served := map[int]bool{}     // rows, by their line
	for _, m := range matches {
		reached[m.Submission] = reached[m.Submission] || m.Scored() && m.Reachable
		served[m.Line] = served[m.Line] || m.Line > 0 && m.Scored()
	}
	owners := map[string]string{} // of the names so far, in lower case
	for _, m := range matches {
		who := cmp.Or(m.Row, m.Submission)
		if m.Status == roster.NoSubmission && m.SiteStatus != "" {
			p.leaveOut(who, notInClass)
			continue
		}
		if !m.Scored() {
			if why := reasons[m.Status]; why != "" && !served[m.Line] {
				p.leaveOut(who, why)
			}
			continue
		}
		f := p.fileFor(grades[m.Submission], &m, owners)
		owner, taken := owners[strings.ToLower(f.Name)]
		switch {
		case f.Name == "" && p.Site == identity.Canvas && reached[m.Submission] && canvasFile(grades[m.Submission]).Name != "":
			p.leaveOut(who, onlyInGroup)
		case f.Name == "" || taken && owner != m.Submission:
			p.leaveOut(who, unreachable)
		case !taken: // otherwise the site gives that file to the whole group
			f.Submission, owners[strings.ToLower(f.Name)] = m.Submission, m.Submission
			p.Files = append(p.Files, f)
		}
	}
	return p
}

func (p *Plan) leaveOut(who, why string) {
	if names := p.Without[why]; len(names) == 0 || names[len(names)-1] != who { // a row may have several proposals
		p.Without[why] = append(names, who)
	}
}

// siteOf returns the site that most submissions are from, if it takes feedback in an archive.
func siteOf(grades map[string]*score.Grade) identity.Site {
	counts := map[identity.Site]int{}
	for _, g := range grades {
		counts[g.Who().Site]++
	}
	for _, site := range []identity.Site{identity.Canvas, identity.Moodle, identity.Brightspace} {
		if counts[site] > 0 && 2*counts[site] >= len(grades) {
			return site
		}
	}
	return ""
}

// fileFor returns the file that brings a report to a row. It has no name if the site cannot do that.
func (p *Plan) fileFor(g *score.Grade, m *roster.Match, taken map[string]string) File {
	id := g.Who()
	switch {
	case p.Site == "":
		return accountFile(m.Account, taken)
	case p.Site == identity.Moodle && m.Participant != "":
		return moodleFile(cmp.Or(m.Student, "Participant"), m.Participant)
	case id.Site != p.Site || !m.Reachable || id.ID.Value == "":
		return File{}
	case p.Site == identity.Moodle:
		return moodleFile(id.Name, id.ID.Value)
	case p.Site == identity.Canvas:
		return canvasFile(g)
	}
	return brightspaceFile(g)
}
