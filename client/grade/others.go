package grade

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"paxbank/client/escape"
)

// suiteFile is a file in the directory of a class with the path of its suite, relative to
// that directory.
const suiteFile = ".suite"

// ForeignError reports that the directory of a class belongs to another suite.
type ForeignError struct{ dir, suite string }

func (e *ForeignError) Error() string {
	return fmt.Sprintf("%s has the grades of another suite, %s: choose another directory with --results, or give one of the two files another name", e.dir, e.suite)
}

// claim makes the directory that of the suite. Otherwise two assignments whose suites have
// the same file name would share a gradebook. A suite that was moved together with the
// directory, or away from its old place, is the same.
func claim(dir, suite string) error {
	path := filepath.Join(dir, suiteFile)
	data, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("the class directory %s cannot be used: %w", dir, reason(err))
	}
	now, err := os.Stat(suite)
	if err != nil {
		return fmt.Errorf("suite %s: %w", suite, reason(err))
	}
	if len(data) > 0 {
		owner := filepath.Join(dir, string(data))
		if info, err := os.Stat(owner); err == nil && !os.SameFile(info, now) {
			return &ForeignError{dir, owner}
		}
	}
	relative, err := filepath.Rel(abs(dir), abs(suite))
	if err != nil {
		return err
	}
	return replace(path, 0o644, func(w io.Writer) error {
		_, err := io.WriteString(w, relative)
		return err
	})
}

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
		old, err := readGrade(filepath.Join(dir, GradeFile))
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
	grade.Sections, grade.Override = nil, g.Suite.overrideOf(old)
	for i := range g.Suite.Sections {
		sec := &g.Suite.Sections[i]
		r := g.openSection(sec, "")
		last := old.section(sec.Name)
		last.adoptInputs(sec, dir)
		switch {
		case last == nil:
			r.Note = "the suite did not have this section when the submission was graded"
		case last.Status.final() && last.Inputs != sec.inputs:
			// The runs say nothing about another test set. The old score stays.
			r = *last
			grade.outdated = append(grade.outdated, sec.Name)
			grade.Sections = append(grade.Sections, r)
			continue
		default:
			r = *last
			again := r.Expected != sec.expected || g.Again && len(g.Submissions) == 0
			if !r.Status.final() || !again || !check {
				break
			}
			if err := r.recheck(sec, dir); err != nil {
				g.Note("%s, %s: the stored runs cannot be checked again: %s", escape.Text(old.Submission), sec.Name, escape.Text(err.Error()))
				grade.outdated = append(grade.outdated, sec.Name)
			}
		}
		sec.score(&r)
		grade.Sections = append(grade.Sections, r)
	}
	grade.score()
	if grade.equal(old) {
		return &grade, nil
	}
	if was, is := scoreText(old.Score), scoreText(grade.Score); was != is {
		g.Note("%s: %s of %s points by the current suite (before: %s); nothing was run", escape.Text(old.Submission), orNone(is), number(grade.Max), orNone(was))
	}
	if err := grade.write(dir); err != nil {
		return nil, err
	}
	return &grade, grade.render(g.Suite, dir)
}

func orNone(score string) string {
	if score == "" {
		return "no score"
	}
	return score
}
