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
	"paxbank/client/internal/grading/score"
	"paxbank/client/internal/grading/store"
	"paxbank/client/internal/grading/wording"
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
	grade.Sections, grade.Override = nil, g.Suite.OverrideOf(old)
	for i := range g.Suite.Sections {
		sec := &g.Suite.Sections[i]
		r := g.openSection(sec, "")
		last := old.Section(sec.Name)
		store.AdoptInputs(last, sec, dir)
		switch {
		case last == nil:
			r.Note = "the suite did not have this section when the submission was graded"
		case last.Status.Final() && last.Inputs != sec.Inputs:
			// The runs say nothing about another test set. The old score stays.
			r = *last
			grade.Outdated = append(grade.Outdated, sec.Name)
			grade.Sections = append(grade.Sections, r)
			continue
		default:
			r = *last
			again := r.Expected != sec.Expected || g.Again && len(g.Submissions) == 0
			if !r.Status.Final() || !again || !check {
				break
			}
			if err := store.Recheck(&r, sec, dir); err != nil {
				g.Note("%s, %s: the stored runs cannot be checked again: %s", escape.Text(old.Submission), sec.Name, escape.Text(err.Error()))
				grade.Outdated = append(grade.Outdated, sec.Name)
			}
		}
		sec.Score(&r)
		grade.Sections = append(grade.Sections, r)
	}
	grade.Total()
	if grade.Equal(old) {
		return &grade, nil
	}
	if was, is := score.Text(old.Score), score.Text(grade.Score); was != is {
		g.Note("%s: %s of %s points by the current suite (before: %s); nothing was run", escape.Text(old.Submission), wording.OrNone(is), score.Format(grade.Max), wording.OrNone(was))
	}
	if err := store.Write(&grade, dir); err != nil {
		return nil, err
	}
	return &grade, feedback.Write(&grade, g.Suite, dir)
}

// noteUnusedOverrides points out misspelled names. A shard leaves that to the merge.
func (g *grader) noteUnusedOverrides(c *Class) {
	all := c.All()
	for _, name := range wording.SortedKeys(g.Suite.Overrides) {
		if g.shard == nil && !slices.ContainsFunc(all, func(g *Grade) bool {
			return g.Submission == name || g.BuildFailure() != nil && g.BuildFailure().Group == name
		}) {
			g.Note("%s: the class has no submission %q", g.Suite.OverridesPath, name)
		}
	}
}
