package feedback

import (
	"bytes"
	"strings"
	"time"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/report"
	"paxbank/client/support/userfile"
)

// Pending writes results.json for Gradescope in its state before any run: every section
// with no points. why is the reason if the suite cannot be run; if it is empty, grading
// is about to start.
func Pending(path string, s *suite.Suite, why string) error {
	g := &score.Grade{Suite: s.Name, Status: score.Open, Started: time.Now().UTC(), Note: why}
	for i := range s.Sections {
		r := score.SectionResult{Name: s.Sections[i].Name, Status: score.Open}
		s.Sections[i].Score(&r)
		g.Sections = append(g.Sections, r)
	}
	g.Total()
	return Gradescope(g, s, "", path)
}

// Unfinished is shown to students if the grader was killed.
const Unfinished = "Grading is in progress. If this message stays, the grader was stopped early. Tests that were not run yet do not count as failures of the submission."

// Gradescope writes results.json for Gradescope to the given path. dir has the results of
// the submission; if it is "", the file has no tables.
func Gradescope(g *score.Grade, s *suite.Suite, dir, path string) error {
	m := *forStudents(g, s, Model(g, s, dir))
	if g.Status == score.Open && g.Note == "" && g.Review() == nil {
		m.Note = strings.TrimSpace(m.Note + "\n" + Unfinished)
	}
	var text bytes.Buffer
	if err := report.Gradescope(&text, &m); err != nil {
		return err
	}
	isKept := func([]byte) bool { return true } // by the command, before its first writing
	_, err := disk.Update(userfile.File{Path: path, Mode: disk.Private, Private: true, Expendable: isKept}, text.Bytes())
	return err
}
