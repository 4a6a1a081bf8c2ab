package grade

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/feedback"
	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/report"
	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
	"paxbank/internal/version"
)

// gradeFile owns grade.json of one submission, and the reports beside it. Nothing else changes a grade: the stages hand
// it their results. gradefile_plan.go says which sections have to run, and gradefile_merge.go adds another grading.
type gradeFile struct {
	class  *grader
	folder *store.Folder
	grade  *score.Grade
	last   *score.Grade // of the last grading, or nil
	// reported is the grade that the reports on the disk are about, or nil. Unlike last, no merge replaces it.
	reported *score.Grade
	// announce, if set, stores a grade with save, and keeps the files of the class from contradicting it.
	announce func(g *score.Grade, save func() error) error
}

// load returns the file of an entry of Submissions with its stored grade, if there is one, as the current suite sees it.
func (g *grader) load(entry string) (*gradeFile, error) {
	folder, last, err := store.OpenFolder(g.resultDir(entry))
	if err != nil {
		return nil, err
	}
	return &gradeFile{class: g, folder: folder, grade: g.newGrade(filepath.Base(entry), last), last: last, reported: last}, nil
}

// current returns the grade, which the caller must not change.
func (f *gradeFile) current() *score.Grade { return f.grade }

func (f *gradeFile) wasStored() bool { return f.last != nil }

// enrol stores what the files of the class are about to say of a submission, even if its grading is never reached.
func (f *gradeFile) enrol() error {
	switch {
	case f.last == nil:
		return f.save()
	case score.Text(f.last.Score) != score.Text(f.grade.Score):
		return f.publish()
	}
	return nil
}

// noteStart notes that this grading runs something.
func (f *gradeFile) noteStart() {
	f.grade.Started, f.grade.Seconds = time.Now().UTC(), 0
	f.grade.Version = version.Number
}

// noteFactor notes the speed of the machine on which it does.
func (f *gradeFile) noteFactor() { f.grade.Factor = score.Tidy(f.class.factor) }

// noteDuration notes how long that has taken.
func (f *gradeFile) noteDuration(d time.Duration) { f.grade.Seconds = score.Tidy(d.Seconds()) }

// noteBuild notes how a build has ended. key is the hash of what it depends on.
func (f *gradeFile) noteBuild(result score.Build, key string) {
	result.Key = key
	f.grade.Build = &result
}

// offer puts the present state of an attempt into the grade.
func (f *gradeFile) offer(a *attempt) {
	outdated := f.grade.Sections[a.index].Outdated != nil
	a.section.Score(&a.result)
	if score.Offer(f.grade, a.index, a.result) && outdated {
		f.grade.Majority = nil
	}
	f.grade.Majority = cmp.Or(a.majority, f.grade.Majority)
}

// offerWithNote is offer for an attempt whose note holds for the whole submission.
func (f *gradeFile) offerWithNote(a *attempt) {
	f.grade.Note = a.result.Note
	f.offer(a)
}

// checkpoint stores the grade while the submission is being graded.
func (f *gradeFile) checkpoint() error {
	if err := f.save(); err != nil || f.class.Gradescope == "" {
		return err
	}
	return feedback.Gradescope(f.grade, f.class.Suite, "", f.class.Gradescope)
}

// finish stores the grade at the end of a grading.
func (f *gradeFile) finish() error {
	if err := f.publish(); err != nil || f.class.Gradescope == "" {
		return err
	}
	return feedback.Gradescope(f.grade, f.class.Suite, f.folder.Dir, f.class.Gradescope)
}

// update stores an earlier grade as the current suite sees it, without running anything.
func (f *gradeFile) update(ctx context.Context) error {
	all := f.class.Again && len(f.class.Submissions) == 0
	for i := range f.grade.Sections {
		r := &f.grade.Sections[i]
		due := slices.Contains(r.Outdated, expectedPart) || all && r.Status.Final() && canScore(r)
		if !due || ctx.Err() != nil {
			continue
		}
		if err := f.recheck(i); err != nil {
			return err
		}
	}
	if err := f.publish(); err != nil {
		return err
	}
	if was, is := score.Text(f.last.Score), score.Text(f.grade.Score); was != is {
		f.class.Progress("")
		points := textfmt.If(is != "", "%s of %s points", is, score.Format(f.grade.Max))
		f.class.Note("%s: %s by the current suite (before: %s); nothing was run",
			escape.Text(f.grade.Submission), textfmt.OrNoScore(points), textfmt.OrNoScore(was))
	}
	return nil
}

// recheck judges the stored runs of the i-th section again. If they are damaged, the result stays as it is.
func (f *gradeFile) recheck(i int) error {
	r, sec := &f.grade.Sections[i], &f.class.Suite.Sections[i]
	// After a kill, nobody knows by which file the runs were judged last.
	judgedBy := r.Expected
	r.Expected = ""
	err := f.save()
	r.Expected = judgedBy
	if err != nil {
		return err
	}
	switch err := store.Recheck(r, sec, f.folder.Dir); {
	case disk.IsMachineError(err):
		r.Expected = ""
		return err
	case err != nil:
		f.class.Progress("")
		f.class.Note("%s", escape.Text(fmt.Sprintf("%s, %s: the stored runs cannot be checked again: %v", f.grade.Submission, sec.Name, err)))
	case slices.Equal(r.Outdated, []string{expectedPart}):
		r.Outdated = nil
	default:
		r.Outdated = slices.DeleteFunc(r.Outdated, func(part string) bool { return part == expectedPart })
	}
	return nil
}

// save stores the grade, as one whose reports have yet to be written.
func (f *gradeFile) save() error {
	f.class.total(f.grade, f.last)
	f.grade.Reports = 0
	if f.announce != nil {
		return f.announce(f.grade, f.saveWithoutOldReports)
	}
	if gradebook.Replaces(f.grade, f.last) {
		if err := f.class.suspendClass(); err != nil {
			return err
		}
	}
	return f.saveWithoutOldReports()
}

// saveWithoutOldReports first removes the reports if the score has changed, so that a kill cannot leave the old one there.
func (f *gradeFile) saveWithoutOldReports() error {
	if f.reported != nil && score.Text(f.grade.Score) != score.Text(f.reported.Score) {
		notes, err := feedback.Withdraw(f.folder.Dir)
		f.noteEach(notes)
		if err != nil {
			return err
		}
	}
	return f.folder.Save(f.grade)
}

func (f *gradeFile) noteEach(notes []string) {
	for _, note := range notes {
		f.class.Note("%s: %s", escape.Text(f.grade.Submission), note)
	}
}

// publish stores the grade with its reports, unless nothing has changed. The grade vouches for the reports only once
// all are written. So after a kill in between the next command writes them again, also if an edit was undone.
func (f *gradeFile) publish() error {
	f.class.total(f.grade, f.last)
	_, noReport := os.Stat(f.folder.Path(report.HTMLFile))
	if noReport == nil && f.grade.Reports == feedback.Version && f.grade.Equal(f.last) {
		return f.folder.Sweep() // after a merge that was killed
	}
	if err := f.save(); err != nil {
		return err
	}
	var homes []string
	for i := range f.class.Suite.Sections {
		homes = append(homes, f.class.Suite.Sections[i].Directory(i))
	}
	if err := f.folder.Tidy(f.grade, homes); err != nil {
		return err
	}
	notes, err := feedback.Write(f.grade, f.class.Suite, f.folder.Dir)
	if f.folder.Rescued > 0 {
		notes = append(notes, report.RescueNote(f.folder.Rescued, disk.Shown(f.folder.Path(store.KeptDir))))
		f.folder.Rescued = 0
	}
	f.noteEach(notes)
	if err != nil {
		return err
	}
	f.grade.Reports = feedback.Version
	return f.folder.Save(f.grade)
}
