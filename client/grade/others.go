package grade

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/escape"
	"paxbank/client/internal/grading/feedback"
	"paxbank/client/internal/grading/fingerprint"
	"paxbank/client/internal/grading/score"
	"paxbank/client/internal/grading/source"
	"paxbank/client/internal/grading/store"
	"paxbank/client/internal/grading/wording"
	"paxbank/client/report"
)

// others returns the grades of the submissions in the class directory that the caller did
// not name, by the current suite. Their stored runs are checked again if the expected file has
// changed, since all submissions of a class are graded by the same values.
func (g *grader) others(ctx context.Context) ([]*Grade, error) {
	named := map[string]bool{}
	for _, dir := range g.Submissions {
		named[strings.ToLower(filepath.Base(dir))] = true
	}
	entries, err := os.ReadDir(filepath.Join(g.Dir, "submissions"))
	if err != nil {
		return nil, err
	}
	var list []*Grade
	for i, e := range entries {
		if named[strings.ToLower(e.Name())] || e.Type().IsRegular() {
			continue
		}
		dir := g.resultDir(e.Name())
		old, err := store.Read(filepath.Join(dir, store.GradeFile))
		if err != nil {
			return nil, err
		}
		if old == nil {
			continue
		}
		g.Progress(fmt.Sprintf("reading earlier grades: %d of %d", i+1, len(entries)))
		grade, err := g.update(old, dir, ctx.Err() == nil)
		if err != nil {
			return nil, err
		}
		list = append(list, grade)
	}
	g.Progress("")
	return list, nil
}

// update returns an earlier grade by the current suite, without running anything. It writes
// the grade if it has changed.
func (g *grader) update(old *Grade, dir string, check bool) (*Grade, error) {
	grade := *old
	grade.Sections, grade.Override, grade.Adjustments = nil, g.Suite.OverrideOf(old), g.Suite.Adjustments[old.Submission]
	for i := range g.Suite.Sections {
		sec := &g.Suite.Sections[i]
		r := g.openSection(sec)
		r.Note = "the suite did not have this section when the submission was graded"
		if last := old.Section(sec.Name); last != nil {
			r = *last
			store.AdoptInputs(&r, sec, dir)
		}
		scored := g.rescore(old, &r, sec)
		again := r.Expected != sec.Expected || g.Again && len(g.Submissions) == 0
		if scored && r.Status.Final() && again && check {
			g.recheck(old.Submission, &r, sec, dir)
		}
		grade.Sections = append(grade.Sections, r)
	}
	grade.BindOverride(old)
	grade.Total()
	grade.Reports = feedback.Version
	_, noReport := os.Stat(filepath.Join(dir, report.HTMLFile))
	if grade.Equal(old) && (noReport == nil || grade.Score == nil) {
		return &grade, nil
	}
	if was, is := score.Text(old.Score), score.Text(grade.Score); was != is {
		g.Note("%s: %s of %s points by the current suite (before: %s); nothing was run", escape.Text(old.Submission), wording.OrNone(is), score.Format(grade.Max), wording.OrNone(was))
	}
	// The reports come first: once the grade is stored, they count as current.
	if err := feedback.Write(&grade, g.Suite, dir); err != nil {
		return nil, err
	}
	return &grade, store.Write(&grade, dir)
}

// rescore marks a stored result if the suite has changed in what its runs depend on, and scores it by the current
// suite. It returns false if the runs say nothing about that suite: then the old score stays.
func (g *grader) rescore(grade *Grade, r *SectionResult, sec *Section) bool {
	r.Outdated, r.Visibility, r.Commands = g.changes(grade, r, sec), sec.Visibility, sec.Commands
	if slices.Contains(r.Outdated, fingerprint.TestSetPart) || slices.Contains(r.Outdated, fingerprint.TimedPart) {
		return false
	}
	sec.Score(r)
	return true
}

// changes names what has changed in the suite since a section of a stored grade ran.
func (g *grader) changes(grade *Grade, r *SectionResult, sec *Section) []string {
	if !r.Status.Final() {
		return nil
	}
	supplied, _ := source.SuppliedConsole(g.Suite, grade.Submission) // grading it reports the error
	return g.rules.Changes(grade, r, sec, supplied, g.resultDir(grade.Submission))
}

// recheck judges the stored runs of a section again, or marks their score if that fails.
func (g *grader) recheck(name string, r *SectionResult, sec *Section, dir string) {
	if err := store.Recheck(r, sec, dir); err != nil {
		g.Note("%s, %s: the stored runs cannot be checked again: %s", escape.Text(name), sec.Name, escape.Text(err.Error()))
		if r.Expected != sec.Expected {
			r.Outdated = append(r.Outdated, "the expected file")
		}
	}
}

// noteUnusedOverrides points out misspelled names. A shard leaves that to the merge.
func (g *grader) noteUnusedOverrides(c *Class) {
	if g.shard != nil {
		return
	}
	names, groups := map[string]bool{}, map[string]bool{}
	for _, grade := range c.All() {
		names[grade.Submission] = true
		if failure := grade.BuildFailure(); failure != nil {
			groups[failure.Group] = true
		}
	}
	for _, name := range wording.SortedKeys(g.Suite.Overrides) {
		if !names[name] && !groups[name] {
			g.Note("%s: the class has no submission %q", g.Suite.OverridesPath, name)
		}
	}
	for _, name := range wording.SortedKeys(g.Suite.Adjustments) {
		if !names[name] {
			g.Note("%s: the class has no submission %q, whose points could be changed", g.Suite.OverridesPath, name)
		}
	}
}
