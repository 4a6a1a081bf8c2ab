package grade

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/feedback"
	"paxbank/client/grade/fingerprint"
	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/report"
	"paxbank/client/support/escape"
	"paxbank/internal/version"
)

// expectedPart marks a result whose runs have not been judged by the present expected file.
const expectedPart = "the expected file"

// load returns a submission with its stored grade, if there is one, as the current suite sees it.
func (g *grader) load(dir string) (s *submission, err error) {
	s = &submission{grader: g, dir: dir}
	if s.folder, s.last, err = store.OpenFolder(g.resultDir(dir)); err != nil {
		return nil, err
	}
	s.grade, s.reported = g.newGrade(filepath.Base(dir), s.last), s.last
	return s, nil
}

// enrol stores what the files of the class are about to say of a submission, even if its grading is never reached.
func (s *submission) enrol() error {
	switch {
	case s.last == nil:
		return s.save()
	case score.Text(s.last.Score) != score.Text(s.grade.Score):
		return s.publish()
	}
	return nil
}

// newGrade returns a grade by the current suite, with the results of the last grading. old may be nil.
func (g *grader) newGrade(name string, old *score.Grade) *score.Grade {
	grade := &score.Grade{Schema: score.Schema, Factor: score.Tidy(g.factor), Started: g.started.UTC(), Version: version.Number, HasCodes: true}
	if old != nil {
		grade = score.Clone(old)
	}
	grade.Submission, grade.Pseudonym, grade.Suite = name, store.Pseudonym(g.secret, name), g.Suite.Name
	for i := range g.Suite.Sections {
		sec := &g.Suite.Sections[i]
		store.AdoptInputs(grade.Section(sec.Name), sec, g.resultDir(name))
		g.rules.Adopt(grade.Section(sec.Name), sec)
	}
	g.identify(grade, old)
	g.arrange(grade, g.changesOfSuite(grade))
	g.total(grade, old)
	return grade
}

// openSection returns a section without results.
func (g *grader) openSection(sec *suite.Section) score.SectionResult {
	return score.SectionResult{
		Name: sec.Name, Inputs: sec.Inputs, BareInputs: sec.Gist, Expected: sec.Expected, Status: score.Open,
		Factor: score.Tidy(g.factor), Machine: g.Machine.Kind(),
	}
}

// changes names what a run of a section would depend on that differs for a result.
type changes func(r *score.SectionResult, sec *suite.Section) []string

// changesOfSuite compares without a look at the submission's files.
func (g *grader) changesOfSuite(grade *score.Grade) changes {
	supplied, _ := intake.SuppliedConsole(g.Suite, grade.Submission) // grading it reports the error
	return func(r *score.SectionResult, sec *suite.Section) []string {
		return g.rules.Changes(grade, r, sec, supplied, g.resultDir(grade.Submission))
	}
}

// arrange gives each section its result, scored by the current suite or marked as outdated.
func (g *grader) arrange(grade *score.Grade, changed changes) {
	sections := g.Suite.Sections
	empty := make([]score.SectionResult, len(sections))
	for i := range sections {
		empty[i] = g.openSection(&sections[i])
		if grade.Content != "" {
			empty[i].Note = "the suite did not have this section when the submission was graded"
		}
	}
	score.Arrange(grade, empty, func(r *score.SectionResult, i int) bool { return changed(r, &sections[i]) == nil })
	for i := range sections {
		r := &grade.Sections[i]
		r.Outdated = nil
		if r.Status.Final() {
			r.Outdated = changed(r, &sections[i])
		}
		rescore(r, &sections[i])
	}
}

// canScore reports whether the runs of a result say anything about the current suite. If not, its old score stays.
func canScore(r *score.SectionResult) bool {
	return !slices.Contains(r.Outdated, fingerprint.TestSetPart) && !slices.Contains(r.Outdated, fingerprint.TimedPart)
}

// rescore scores a result by the current suite.
func rescore(r *score.SectionResult, sec *suite.Section) {
	r.Visibility, r.Commands = sec.Visibility, sec.Commands
	if !canScore(r) {
		return
	}
	next := r.Replacement
	forUndoneEdit := next != nil && next.Key != "" && next.Key != r.Key && r.Outdated == nil && r.Status.Final()
	if forUndoneEdit {
		r.Replacement = nil
	}
	if r.Status.Final() && r.Expected != sec.Expected {
		r.Outdated = append(r.Outdated, expectedPart)
	}
	sec.Score(r)
}

// total brings up to date what follows from the sections of a grade. old is the last grading, or nil.
func (g *grader) total(grade, old *score.Grade) {
	grade.HoldForConduct()
	grade.Override, grade.Adjustments = g.Suite.OverrideOf(grade), g.Suite.Adjustments[grade.Submission]
	grade.BindOverride(old)
	grade.Total()
	summarize(grade)
}

// summarize makes the note and the conditions of a grade those of the results that it shows.
func summarize(grade *score.Grade) {
	if !slices.ContainsFunc(grade.Sections, func(r score.SectionResult) bool { return r.Note == grade.Note }) {
		grade.Note = ""
	}
	for i := range grade.Sections {
		r := &grade.Sections[i]
		if r.Status == score.Failed && grade.Note == "" {
			grade.Note = r.Note
		}
		if c := r.Conditions; c != nil && (i == 0 || isCurrent(r)) {
			grade.Repairs, grade.Containment = c.Repairs, c.Containment
		}
	}
}

// recheck judges the stored runs of the i-th section again. If they are damaged, the result stays as it is.
func (s *submission) recheck(i int) error {
	r, sec := &s.grade.Sections[i], &s.Suite.Sections[i]
	// After a kill, nobody knows by which file the runs were judged last.
	judgedBy := r.Expected
	r.Expected = ""
	err := s.save()
	r.Expected = judgedBy
	if err != nil {
		return err
	}
	switch err := store.Recheck(r, sec, s.folder.Dir); {
	case disk.MachineFault(err):
		r.Expected = ""
		return err
	case err != nil:
		s.Progress("")
		s.Note("%s", escape.Text(fmt.Sprintf("%s, %s: the stored runs cannot be checked again: %v", s.grade.Submission, sec.Name, err)))
	case slices.Equal(r.Outdated, []string{expectedPart}):
		r.Outdated = nil
	default:
		r.Outdated = slices.DeleteFunc(r.Outdated, func(part string) bool { return part == expectedPart })
	}
	return nil
}

// save stores the grade, as one whose reports have yet to be written.
func (s *submission) save() error {
	s.total(s.grade, s.last)
	s.grade.Reports = 0
	if s.announce != nil {
		return s.announce(s.grade, s.saveWithoutOldReports)
	}
	if gradebook.Replaces(s.grade, s.last) {
		if err := s.suspendClass(); err != nil {
			return err
		}
	}
	return s.saveWithoutOldReports()
}

// saveWithoutOldReports first removes the reports if the score has changed, so that a kill cannot leave the old one there.
func (s *submission) saveWithoutOldReports() error {
	if s.reported != nil && score.Text(s.grade.Score) != score.Text(s.reported.Score) {
		notes, err := feedback.Withdraw(s.folder.Dir)
		s.noteEach(notes)
		if err != nil {
			return err
		}
	}
	return s.folder.Save(s.grade)
}

func (s *submission) noteEach(notes []string) {
	for _, note := range notes {
		s.Note("%s: %s", escape.Text(s.grade.Submission), note)
	}
}

// publish stores the grade with its reports, unless nothing has changed. The grade vouches for the reports only once
// all are written. So after a kill in between the next command writes them again, also if an edit was undone.
func (s *submission) publish() error {
	s.total(s.grade, s.last)
	_, noReport := os.Stat(s.folder.Path(report.HTMLFile))
	if noReport == nil && s.grade.Reports == feedback.Version && s.grade.Equal(s.last) {
		return s.folder.Sweep() // after a merge that was killed
	}
	if err := s.save(); err != nil {
		return err
	}
	var homes []string
	for i := range s.Suite.Sections {
		homes = append(homes, s.Suite.Sections[i].Directory(i))
	}
	if err := s.folder.Tidy(s.grade, homes); err != nil {
		return err
	}
	notes, err := feedback.Write(s.grade, s.Suite, s.folder.Dir)
	if s.folder.Rescued > 0 {
		notes = append(notes, report.RescueNote(s.folder.Rescued, disk.Shown(s.folder.Path(store.KeptDir))))
		s.folder.Rescued = 0
	}
	s.noteEach(notes)
	if err != nil {
		return err
	}
	s.grade.Reports = feedback.Version
	return s.folder.Save(s.grade)
}
